# Three brokers and three controllers in three zones, with mTLS and ACLs. The cluster survives the loss of any one zone.
# production.md in the manual prepares the hosts. On Kubernetes, the machines need the label of the zone.
#
#   millctl apply -f kraft-production.yaml
#   millctl wait kafka/my-cluster --timeout 10m
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: my-cluster
  annotations: {millrace.io/safe-drain: "true"}        # kubectl drain waits for the replicas
spec:
  kafka:
    version: 4.3.2
    rack: {topologyKey: topology.kubernetes.io/zone}   # replicas go to different zones
    listeners:
    - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}
    authorization: {type: simple}                      # clients need ACLs
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 2
      auto.create.topics.enable: false
      max.decompressed.message.bytes: 16777216         # or one crafted batch stops a broker
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: brokers, labels: {strimzi.io/cluster: my-cluster}}
spec:
  replicas: 3
  roles: [broker]
  jvmOptions: {-Xmx: 4g}
  storage:
    type: jbod                                         # lets you add or replace volumes later
    volumes:
    - {id: 0, type: persistent-claim, size: 500Gi}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: controllers, labels: {strimzi.io/cluster: my-cluster}}
spec:
  replicas: 3
  roles: [controller]
  jvmOptions: {-Xmx: 1g}
  storage: {type: persistent-claim, size: 10Gi}
