# What tests of Connect's workers and of mirrors share, beside tenants.sh.

heap='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1, UseSerialGC: true}}'
# Small internal topics, and no search through all jars at each start.
light='config.storage.replication.factor: 1, offset.storage.replication.factor: 1, status.storage.replication.factor: 1,
  offset.storage.partitions: 1, status.storage.partitions: 1, offset.flush.interval.ms: 1000, plugin.discovery: service_load'

object() { echo "---
{apiVersion: ${4:-kafka.strimzi.io/v1}, kind: $1, metadata: {name: $2}, $3}"; } # KIND NAME MEMBERS [VERSION]

# One node with the listeners 9092, 9094 (mTLS) and 9095 (SCRAM over TLS), and the users NAME-tls and NAME-scram.
secured_kafka() { # NAME VERSION
        {
                tenant KafkaNodePool "$1-pool" "replicas: 1, roles: [controller, broker], $heap, storage: {type: ephemeral}"
                tenant KafkaUser "$1-tls" "authentication: {type: tls}"
                tenant KafkaUser "$1-scram" "authentication: {type: scram-sha-512}"
        } | sed "s/cluster: my-cluster/cluster: $1/"
        object Kafka "$1" "spec: {entityOperator: {userOperator: {}}, kafka: {version: $2,
  config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 0},
  listeners: [{name: plain, port: 9092, type: internal, tls: false},
    {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
    {name: scram, port: 9095, type: internal, tls: true, authentication: {type: scram-sha-512}}]}}"
}

# The fields of a client of such a cluster.
trusts() { echo "tls: {trustedCertificates: [{secretName: $1-cluster-ca-cert, pattern: '*.crt'}]}"; }
by_mtls() { echo "bootstrapServers: '$1-kafka-bootstrap:9094', $(trusts "$1"),
  authentication: {type: tls, certificateAndKey: {secretName: $1-tls, certificate: user.crt, key: user.key}}"; }
by_scram() { echo "bootstrapServers: '$1-kafka-bootstrap:9095', $(trusts "$1"),
  authentication: {type: scram-sha-512, username: $1-scram, passwordSecret: {secretName: $1-scram, password: password}}"; }
group() { echo "groupId: $1, configStorageTopic: $1-configs, offsetStorageTopic: $1-offsets, statusStorageTopic: $1-status"; }

settles_as() { # KIND/NAME
        wait_for 90 "$1" has "$1" '.status.observedGeneration == .metadata.generation and
                any(.status.conditions[]?; .type == "Ready" and .status == "True") and
                all(.status.conditions[]?; .type != "Reconciling" or .status != "True")'
}

# Connect "c" of the Kafka "a". Its workers have the file /opt/kafka/external-configuration/in/lines, the variable TOPIC, and the
# file /mnt/where/file.
file_connect() { # VERSION REPLICAS CLIENT [OPTIONS]
        object ConfigMap in "data: {lines: \"$(printf '%s\\n' {1..100})\"}" v1
        object Secret where "stringData: {topic: lines, file: out}" v1
        object KafkaConnect c "spec: {version: $1, replicas: $2, $3, $heap, $(group c),
  config: {$light, ${4:+$4,} key.converter: org.apache.kafka.connect.storage.StringConverter,
    value.converter: org.apache.kafka.connect.storage.StringConverter},
  externalConfiguration: {volumes: [{name: in, configMap: {name: in}}],
    env: [{name: TOPIC, valueFrom: {secretKeyRef: {name: where, key: topic}}}]},
  template: {pod: {volumes: [{name: where, secret: {secretName: where}}]},
    connectContainer: {volumeMounts: [{name: where, mountPath: /mnt/where}]}}}"
}

bridge_install() {
        "$worlds/../stack/bridge" "$(root_of h1)/opt/bridge/libs" && configure hostd "- software: kafka-bridge" "  version: 1.0.0" "  directory: /opt/bridge"
}
