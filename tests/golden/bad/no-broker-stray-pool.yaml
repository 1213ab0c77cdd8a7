apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: my-cluster}
spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: controller, labels: {strimzi.io/cluster: my-cluster}}
spec: {replicas: 1, roles: [controller], storage: {type: persistent-claim, size: 1Gi}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: brokers, labels: {strimzi.io/cluster: typo}}
spec: {replicas: 1, roles: [broker], storage: {type: ephemeral}}
