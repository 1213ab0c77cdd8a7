# The owner's file: one node, and the rules for two teams. See teams.md in the manual.
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: dual-role
  namespace: kafka
  labels:
    strimzi.io/cluster: shared
spec:
  replicas: 1
  roles: [controller, broker]
  storage: {type: persistent-claim, size: 10Gi}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: shared
  namespace: kafka
  annotations:
    millrace.io/teams: |
      shop:
        prefixes: [shop.]
        reads: [billing.invoices]
        streams: [shop.totals-]
        maxPartitions: 200
        maxUsers: 10
        maxRetention: 30d
        quotas: {producerByteRate: 5242880}
      billing:
        prefixes: [billing.]
        maxPartitions: 50
spec:
  kafka:
    version: 4.3.2
    # Only ACLs separate the teams' clients.
    authorization:
      type: simple
    listeners:
    - {name: scram, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}
    - {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}
