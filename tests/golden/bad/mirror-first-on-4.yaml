apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker
metadata: {name: c}
spec:
  version: 4.3.1
  include: a
  consumer: {bootstrapServers: "a:9092", groupId: g}
  producer: {bootstrapServers: "b:9092"}
