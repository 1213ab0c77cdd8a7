# A mirror whose REST API needs a client certificate.
apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata:
  name: m
  annotations: {millrace.io/rest-mtls: "true"}
spec:
  version: 4.3.2
  replicas: 1
  target:
    alias: west
    bootstrapServers: west.example.com:9092
    groupId: m
    configStorageTopic: m-configs
    offsetStorageTopic: m-offsets
    statusStorageTopic: m-status
  mirrors:
  - source: {alias: east, bootstrapServers: "east.example.com:9092"}
    sourceConnector: {}
