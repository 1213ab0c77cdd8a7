# A network without its prefix length.
apiVersion: kafka.strimzi.io/v1
kind: KafkaBridge
metadata:
  name: my-bridge
  annotations: {millrace.io/allowed-networks: "10.0.0.0/8,192.0.2.7"}
spec:
  replicas: 1
  bootstrapServers: my-cluster-kafka-bootstrap:9092
  http:
    port: 8080
