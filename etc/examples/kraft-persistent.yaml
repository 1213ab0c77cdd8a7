# Three nodes that are both broker and controller, with persistent storage. One of them may be down.
#
#   millctl apply -f kraft-persistent.yaml
#   millctl wait kafka/my-cluster
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  # The nodes are named my-cluster-kafka-0 to my-cluster-kafka-2.
  name: kafka
  labels:
    strimzi.io/cluster: my-cluster
spec:
  replicas: 3
  roles:
  - controller
  - broker
  storage:
    type: persistent-claim
    size: 10Gi
    deleteClaim: false
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: my-cluster
spec:
  kafka:
    version: 4.3.2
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
  # On Strimzi this looks after the KafkaUser below; millrace does so by itself.
  entityOperator:
    userOperator: {}
---
# A client. Its certificate and key end up in the secret my-user: millctl secret get my-user -o DIRECTORY
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: my-user
  labels:
    strimzi.io/cluster: my-cluster
spec:
  authentication:
    type: tls
