# Apply this file, and each change of it, at both sites. The mirror copies no users, ACLs or changed options.
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: {name: orders, labels: {strimzi.io/cluster: my-cluster}}
spec: {partitions: 3}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: shop, labels: {strimzi.io/cluster: my-cluster}}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
    - {resource: {type: topic, name: orders}, operations: [Read, Write]}
    - {resource: {type: group, name: shop}, operations: [Read]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: billing, labels: {strimzi.io/cluster: my-cluster}}
spec:
  authentication:
    type: scram-sha-512
    # A generated password would differ between the sites.
    password: {valueFrom: {secretKeyRef: {name: passwords, key: billing}}}
  authorization:
    type: simple
    acls:
    - {resource: {type: topic, name: orders}, operations: [Read]}
    - {resource: {type: group, name: billing}, operations: [Read]}
---
# The mirror needs the rest.
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: {name: heartbeats, labels: {strimzi.io/cluster: my-cluster}}
spec:
  partitions: 1
  config: {cleanup.policy: compact}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: mirror, labels: {strimzi.io/cluster: my-cluster}}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
    - {resource: {type: topic, name: "*"}, operations: [Read, Write, Create, Alter, DescribeConfigs]}
    - {resource: {type: group, name: "*"}, operations: [Read]}
