# Runs in the west, and copies the topics and groups of the east under their own names.
#
# Never run it together with west-to-east.yaml: the two would copy each message back and forth without end.
apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: east-to-west}
spec:
  version: 4.3.2
  replicas: 1
  jvmOptions: {-Xmx: 512m}
  metricsConfig:
    type: jmxPrometheusExporter
    valueFrom: {configMapKeyRef: {name: mirror-metrics, key: rules.yaml}}
  target:
    alias: west
    bootstrapServers: my-cluster-kafka-bootstrap:9093
    tls: {trustedCertificates: [{secretName: my-cluster-cluster-ca-cert, certificate: ca.crt}]}
    authentication: {type: tls, certificateAndKey: {secretName: mirror, certificate: user.crt, key: user.key}}
    # A later mirror in the other direction leaves out a group and topics with such names.
    groupId: connect-mirror
    configStorageTopic: mm2-configs.east.internal
    offsetStorageTopic: mm2-offsets.east.internal
    statusStorageTopic: mm2-status.east.internal
    config:
      # -1 is the default of the brokers.
      config.storage.replication.factor: -1
      offset.storage.replication.factor: -1
      status.storage.replication.factor: -1
      # After a crash, a worker copies the messages of this time again.
      offset.flush.interval.ms: 10000
  mirrors:
  - source:
      alias: east
      bootstrapServers: east.example.com:9094
      tls: {trustedCertificates: [{secretName: my-cluster-cluster-ca-cert, certificate: ca.crt}]}
      authentication: {type: tls, certificateAndKey: {secretName: mirror, certificate: user.crt, key: user.key}}
    topicsPattern: ".*"
    groupsPattern: ".*"
    sourceConnector:
      config:
        replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy
        replication.factor: -1
        offset-syncs.topic.location: target
        offset-syncs.topic.replication.factor: -1
        refresh.topics.interval.seconds: 30
        # The resources of each site set its ACLs.
        sync.topic.acls.enabled: false
    checkpointConnector:
      config:
        replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy
        checkpoints.topic.replication.factor: -1
        offset-syncs.topic.location: target
        refresh.groups.interval.seconds: 30
        emit.checkpoints.interval.seconds: 5
        sync.group.offsets.enabled: true
        sync.group.offsets.interval.seconds: 5
    heartbeatConnector:
      config:
        # Heartbeats go to the source, and return as east.heartbeats. So an idle mirror differs from a dead one.
        producer.override.bootstrap.servers: east.example.com:9094
        heartbeats.topic.replication.factor: -1
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mirror-metrics}
data:
  rules.yaml: |
    includeObjectNames: ["kafka.connect.mirror:*"]
    rules:
    - pattern: 'kafka.connect.mirror<type=MirrorSourceConnector, .*topic=(.+), partition=(\d+)><>replication-latency-ms-max'
      name: mirror_delay_seconds
      type: GAUGE
      valueFactor: 0.001
      labels: {topic: $1, partition: $2}
