apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaConnect
metadata: {name: c}
spec:
  bootstrapServers: k:9092
  authentication: {type: oauth, clientId: c, tokenEndpointUri: "https://sso/token"}
