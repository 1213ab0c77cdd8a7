# MirrorMaker 2 as Strimzi 0.45 has it, beside the first MirrorMaker.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata:
  name: m
spec:
  version: 3.9.1
  replicas: 1
  connectCluster: west
  clusters:
  - alias: east
    bootstrapServers: east.example.com:9093
    tls: {}
    authentication: {type: plain, username: mirror, passwordSecret: {secretName: east, password: password}}
  - alias: west
    bootstrapServers: west-kafka-bootstrap:9092
  mirrors:
  - sourceCluster: east
    targetCluster: west
    topicsPattern: orders.*
    sourceConnector: {tasksMax: 2}
    heartbeatConnector: {}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker
metadata:
  name: m
spec:
  replicas: 1
  include: orders|payments
  consumer: {bootstrapServers: "east.example.com:9092", groupId: m, numStreams: 2}
  producer: {bootstrapServers: "west-kafka-bootstrap:9092", abortOnSendFailure: false}
