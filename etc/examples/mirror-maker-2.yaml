# Copies all topics of the cluster my-cluster to the cluster my-backup, with the offsets of consumer groups.
apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata:
  name: my-mirror
spec:
  version: 4.3.2
  replicas: 1
  target:
    alias: backup
    bootstrapServers: my-backup-kafka-bootstrap:9092
    groupId: my-mirror
    configStorageTopic: my-mirror-configs
    offsetStorageTopic: my-mirror-offsets
    statusStorageTopic: my-mirror-status
    config:
      # -1 is the default of the brokers.
      config.storage.replication.factor: -1
      offset.storage.replication.factor: -1
      status.storage.replication.factor: -1
  mirrors:
  - source:
      # The topic orders becomes main.orders.
      alias: main
      bootstrapServers: my-cluster-kafka-bootstrap:9092
    topicsPattern: ".*"
    groupsPattern: ".*"
    sourceConnector:
      config:
        replication.factor: -1
        offset-syncs.topic.replication.factor: -1
    checkpointConnector:
      config:
        checkpoints.topic.replication.factor: -1
        sync.group.offsets.enabled: true
