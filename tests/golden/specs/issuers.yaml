apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: my-cluster
spec:
  kafka:
    version: 4.3.1
    authorization: {type: simple}
    listeners:
      - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}
  clusterCa:
    generateCertificateAuthority: false
    type: cert-manager
    certManager:
      issuerRef: {name: kafka-nodes, kind: Issuer}
      caCertRef: {secretName: kafka-nodes-ca, certificate: ca.crt}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: dual
  labels: {strimzi.io/cluster: my-cluster}
spec:
  replicas: 1
  roles: [controller, broker]
  storage: {type: ephemeral}
