apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: b, annotations: {millrace.io/procedure: pause}, labels: {strimzi.io/cluster: c}}
spec: {replicas: 1, roles: [broker], storage: {type: ephemeral}}
