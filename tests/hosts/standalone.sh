#!/bin/bash
# The standalone mode on a host: the daemon of h2 manages topics and users over mTLS and TLS, in a Kafka that h1 runs.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/tenants.sh"

export KAFKA_VERSION=4.3.1
export MILLRACE_VERSIONS=$KAFKA_VERSION
plain=h1:9092
res() { on h2 millctl "$@"; }
client() { h1 sh -c "$1"; }

# Without an entityOperator, the daemon of h1 leaves the topics and users of others alone.
cluster_spec() {
        tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi},
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}"
        echo "---
{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: my-cluster}, spec: {
  kafka: {version: $KAFKA_VERSION, authorization: {type: simple, superUsers: [ANONYMOUS]},
    config: {auto.create.topics.enable: false, offsets.topic.replication.factor: 1, min.insync.replicas: 1},
    listeners: [{name: plain, port: 9092, type: internal, tls: false},
      {name: tls, port: 9093, type: internal, tls: true},
      {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}]}}}"
        tenant KafkaUser operator "authentication: {type: tls}, authorization: {type: simple, acls: [
  {resource: {type: cluster}, operations: [All]}, {resource: {type: topic, name: '*'}, operations: [All]}]}"
}
copy_secret() { # NAME-ON-H1 NAME-ON-H2
        ctl get secret "$1" -o json | jq --arg name "$2" '{apiVersion, kind, metadata: {name: $name}, data}' | res apply -f -
}
acls() { java_tool org.apache.kafka.tools.AclCommand --bootstrap-server "$plain" --list; }

host_with_package h1 h2
cluster_spec | ctl apply -f - >/dev/null
check "the cluster of h1 is ready" settled 300 || bail "there is no cluster"

cat >>"$(root_of h2)/etc/millrace/millraced.yaml" <<EOF
standalone:
  bootstrap_servers: h1:9094
  trust_secret: trust
  certificate_secret: login
  certificate_name: user.crt
  key_name: user.key
  sweep_ms: 1000
EOF
check "the daemon of h2 starts standalone" on h2 systemctl restart millraced || bail "there is no daemon"
write KafkaTopic orders "partitions: 2" >/dev/null
check "a KafkaTopic's status names the missing trust Secret" unready kafkatopic/orders "create the Secret default/trust"
check "the trust and login Secrets are copied to the standalone daemon" eval 'copy_secret my-cluster-cluster-ca-cert trust && copy_secret operator login'
check "the standalone daemon creates a topic over mTLS" eval 'ready kafkatopic/orders && gets_shape orders "2 1"'

check "a KafkaUser with a password and an ACL becomes ready" put KafkaUser ann "authentication: {type: scram-sha-512}, $(may Write)"
write KafkaUser operator "authentication: {type: tls-external}, $(may Read)" >/dev/null
check "a user with the daemon's own name is refused" unready kafkauser/operator "millraced itself logs in as CN=operator"
check "the refused KafkaUser with the daemon's name can be deleted" res delete kafkauser operator --timeout=60s
check "Kafka has the ACL of the user ann" eval 'acls | contains "principal=User:ann, host=*, operation=WRITE"'
check "the daemon can still alter a topic after the user with its name is deleted" eval 'put KafkaTopic orders "partitions: 3" && gets_shape orders "3 1"'

check "the standalone daemon restarts" on h2 systemctl restart millraced
check "a KafkaTopic and a KafkaUser are deleted after the restart" eval 'res delete kafkatopic orders --timeout=60s && res delete kafkauser ann --timeout=60s'
check "the deleted KafkaTopic's topic is gone from Kafka" gets_shape orders ""
check "only the daemon's own ACLs are left in Kafka" eval 'same User:CN=operator "$(acls | grep -o "User:[^,]*" | sort -u)"'

sed -i -e 's/h1:9094/h1:9093/' -e '/^  \(certificate_\|key_name\)/d' "$(root_of h2)/etc/millrace/millraced.yaml"
check "the standalone daemon starts without a client certificate" eval 'res delete secret login && on h2 systemctl restart millraced'
check "the standalone daemon creates a topic over TLS without a client certificate" eval 'put KafkaTopic payments "partitions: 2" && gets_shape payments "2 1"'
