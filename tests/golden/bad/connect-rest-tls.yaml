apiVersion: kafka.strimzi.io/v1
kind: KafkaConnect
metadata:
  name: c
  annotations: {millrace.io/rest-mtls: required}
spec:
  bootstrapServers: k:9092
