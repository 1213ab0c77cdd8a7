apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: c}
spec:
  connectCluster: b
  clusters: [{alias: a, bootstrapServers: "a:9092"}, {alias: b, bootstrapServers: "b:9092"}]
  mirrors: [{sourceCluster: b, targetCluster: a}]
