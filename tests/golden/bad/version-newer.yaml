apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: my-cluster}
spec: {kafka: {version: 5.0.0, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
spec: {replicas: 1, roles: [broker, controller], storage: {type: persistent-claim, size: 1Gi}}
