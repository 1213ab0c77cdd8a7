# An HTTP bridge to the cluster my-cluster. A host needs a distribution of the software kafka-bridge in hostd.yaml.
apiVersion: kafka.strimzi.io/v1
kind: KafkaBridge
metadata:
  name: my-bridge
spec:
  replicas: 1
  bootstrapServers: my-cluster-kafka-bootstrap:9092
  http:
    port: 8080
