# What tests of connectors share, beside tenants.sh: a Kafka of one node, and the KafkaConnect "c".

. "$(dirname "${BASH_SOURCE[0]}")/workers.sh"

source_class=org.apache.kafka.connect.file.FileStreamSourceConnector
sink_class=org.apache.kafka.connect.file.FileStreamSinkConnector

kafka_spec() { # VERSION
        tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], $heap, storage: {type: ephemeral}"
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: my-cluster}, spec: {kafka: {version: $1,
  config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 0},
  listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}"
}

connect_spec() { # VERSION REPLICAS USES-RESOURCES [FIELDS]
        echo "---
{apiVersion: v1, kind: ConfigMap, metadata: {name: in}, data: {lines: \"$(printf '%s\\n' {100..199})\"}}
---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c, annotations: {strimzi.io/use-connector-resources: '$3'}},
  spec: {version: $1, replicas: $2, bootstrapServers: 'my-cluster-kafka-bootstrap:9092', ${4:-$heap},
    externalConfiguration: {volumes: [{name: in, configMap: {name: in}}]},
    $(group c), config: {$light,
      key.converter: org.apache.kafka.connect.storage.StringConverter, value.converter: org.apache.kafka.connect.storage.StringConverter}}}"
}

connector() { tenant KafkaConnector "$@" | sed 's/strimzi.io\/cluster: my-cluster/strimzi.io\/cluster: c/'; } # NAME SPEC [ANNOTATIONS]
write_connector() { connector "$@" | res apply -f -; }
put_connector() { write_connector "$@" && ready "kafkaconnector/$1"; }
