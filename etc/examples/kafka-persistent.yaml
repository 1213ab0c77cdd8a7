# Three ZooKeeper nodes and three brokers whose data survives everything short of losing the disk.
# No release with ZooKeeper has Kafka's latest security fixes, so prefer kraft-persistent.yaml.
#
#   millctl apply -f kafka-persistent.yaml
#   millctl wait kafka/my-cluster
#
# It is written for Strimzi 0.45, and the same file works there: kubectl apply -f kafka-persistent.yaml
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata:
  name: my-cluster
spec:
  kafka:
    version: 3.9.1
    replicas: 3
    listeners:
    # No encryption and no authentication: for clients in a trusted network.
    - name: plain
      port: 9092
      type: internal
      tls: false
    # Encrypted, and every client shows a certificate of its own: see the KafkaUser below.
    - name: tls
      port: 9093
      type: internal
      tls: true
      authentication:
        type: tls
    config:
      inter.broker.protocol.version: "3.9"
    storage:
      type: persistent-claim
      size: 10Gi
      deleteClaim: false
  zookeeper:
    # Three keep a majority while one is down.
    replicas: 3
    storage:
      type: persistent-claim
      size: 1Gi
      deleteClaim: false
  # On Strimzi this looks after the KafkaUser below; millrace does so by itself.
  entityOperator:
    userOperator: {}
---
# A client. Its certificate and key end up in the secret my-user: millctl secret get my-user -o DIRECTORY
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaUser
metadata:
  name: my-user
  labels:
    strimzi.io/cluster: my-cluster
spec:
  authentication:
    type: tls
