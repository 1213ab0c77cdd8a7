apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata: {name: c}
spec:
  bootstrapServers: k:9092
  version: 2.8.0
