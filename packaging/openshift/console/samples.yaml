# What the console offers when somebody creates a resource: documents of /etc/examples.
apiVersion: console.openshift.io/v1
kind: ConsoleYAMLSample
metadata:
  name: millrace-kafka-zookeeper
spec:
  targetResource:
    apiVersion: kafka.strimzi.io/v1beta2
    kind: Kafka
  title: Three brokers with ZooKeeper
  description: Three ZooKeeper nodes and three brokers of Kafka 3.9, with persistent storage and certificates for clients.
  yaml: |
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
      # On Strimzi this looks after users; millrace does so by itself.
      entityOperator:
        userOperator: {}
---
apiVersion: console.openshift.io/v1
kind: ConsoleYAMLSample
metadata:
  name: millrace-kafka-kraft
spec:
  targetResource:
    apiVersion: kafka.strimzi.io/v1
    kind: Kafka
  title: A cluster of pools
  description: Kafka 4 without ZooKeeper. Its nodes are described by a KafkaNodePool, which is wanted, too.
  yaml: |
    apiVersion: kafka.strimzi.io/v1
    kind: Kafka
    metadata:
      name: my-cluster
      annotations:
        # Both belong to Strimzi 0.45; later versions know nothing else, and ignore them.
        strimzi.io/kraft: enabled
        strimzi.io/node-pools: enabled
    spec:
      kafka:
        version: 4.3.2
        listeners:
        - name: plain
          port: 9092
          type: internal
          tls: false
        - name: tls
          port: 9093
          type: internal
          tls: true
---
apiVersion: console.openshift.io/v1
kind: ConsoleYAMLSample
metadata:
  name: millrace-kafkanodepool
spec:
  targetResource:
    apiVersion: kafka.strimzi.io/v1
    kind: KafkaNodePool
  title: A node that is broker and controller
  description: One node with persistent storage for the cluster my-cluster.
  yaml: |
    apiVersion: kafka.strimzi.io/v1
    kind: KafkaNodePool
    metadata:
      name: dual-role
      labels:
        strimzi.io/cluster: my-cluster
    spec:
      replicas: 1
      roles:
      - controller
      - broker
      storage:
        type: jbod
        volumes:
        - id: 0
          type: persistent-claim
          size: 10Gi
          deleteClaim: false
          # The quorum's log lies on this volume, too.
          kraftMetadata: shared
---
apiVersion: console.openshift.io/v1
kind: ConsoleYAMLSample
metadata:
  name: millrace-kafkauser
spec:
  targetResource:
    apiVersion: kafka.strimzi.io/v1
    kind: KafkaUser
  title: A client with a certificate
  description: Its certificate and key end up in a Secret of the same name.
  yaml: |
    apiVersion: kafka.strimzi.io/v1
    kind: KafkaUser
    metadata:
      name: my-user
      labels:
        strimzi.io/cluster: my-cluster
    spec:
      authentication:
        type: tls
