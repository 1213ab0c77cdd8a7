apiVersion: kafka.strimzi.io/v1
kind: KafkaRebalance
metadata: {name: r, labels: {strimzi.io/cluster: c}}
spec: {excludedTopics: '*'}
