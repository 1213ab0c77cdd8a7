apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: c}
spec:
  mirrors: [{source: {alias: a, bootstrapServers: "a:9092"}}]
