# What tests of connectors share, beside cluster.sh and tenants.sh: a Kafka of one node, and the KafkaConnect "c".

small='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}'
file_source=org.apache.kafka.connect.file.FileStreamSourceConnector
file_sink=org.apache.kafka.connect.file.FileStreamSinkConnector

kafka_spec() { # VERSION
        tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], $small, storage: {type: ephemeral}"
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: my-cluster}, spec: {kafka: {version: $1,
  config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 0},
  listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}"
}

connect_spec() { # VERSION REPLICAS USES-RESOURCES [FIELDS]
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c, annotations: {strimzi.io/use-connector-resources: '$3'}},
  spec: {version: $1, replicas: $2, bootstrapServers: 'my-cluster-kafka-bootstrap:9092', ${4:-$small},
    groupId: c, configStorageTopic: c-configs, offsetStorageTopic: c-offsets, statusStorageTopic: c-status,
    config: {config.storage.replication.factor: 1, offset.storage.replication.factor: 1, status.storage.replication.factor: 1,
      offset.storage.partitions: 1, status.storage.partitions: 1, offset.flush.interval.ms: 1000,
      key.converter: org.apache.kafka.connect.storage.StringConverter, value.converter: org.apache.kafka.connect.storage.StringConverter}}}"
}

connector() { tenant KafkaConnector "$@" | sed 's/strimzi.io\/cluster: my-cluster/strimzi.io\/cluster: c/'; } # NAME SPEC [ANNOTATIONS]
write_connector() { connector "$@" | res apply -f -; }
put_connector() { write_connector "$@" && ready "kafkaconnector/$1"; }
is_in() { gets "kafkaconnector/$1" "[.status.connectorStatus | .connector, .tasks[]? | .state] == $2"; } # NAME STATES
warns() { gets "$1" "any(.status.conditions[]?; .type == \"Warning\" and (.message | contains(\"$2\")))"; } # KIND/NAME WORDS
is_answered() { gets "$1" ".metadata.annotations[\"$2\"] == null"; } # KIND/NAME ANNOTATION
asks() { res annotate --overwrite kafkaconnector "$1" "$2=$3" && is_answered "kafkaconnector/$1" "$2"; } # NAME ANNOTATION VALUE
