#!/bin/bash
# The standalone mode on a host: the daemon of h2 manages topics and users over mTLS and TLS, in a Kafka that h1 runs.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"

# Without an entityOperator, the daemon of h1 leaves the topics and users of others alone.
cluster_foreign() {
        local listeners="$plain_listener, {name: tls, port: 9093, type: internal, tls: true},
                {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}"
        pool dual 1 "controller, broker"
        kafka_resource "auto.create.topics.enable: false" "authorization: {type: simple, superUsers: [ANONYMOUS]}"
        resource KafkaUser operator "authentication: {type: tls}, authorization: {type: simple, acls: [
                {resource: {type: cluster}, operations: [All]}, {resource: {type: topic, name: '*'}, operations: [All]}]}"
}
copy_secret() { brain=h1 field "secret/$1" "{apiVersion, kind, metadata: {name: \"$2\"}, data}" | ctl apply -f -; } # NAME-ON-H1 NAME-ON-H2
is_refused() { wait_for 30 "$1" says "$2" field "$1" '.status.conditions[]? | select(.status == "False").message'; } # KIND/NAME TEXT
acls() { kafka_tool org.apache.kafka.tools.AclCommand --list; }

host_with_package h1 h2
cluster_up foreign
settings=$(root_of h2)/etc/millrace/millraced.yaml
brain=h2
cat >>"$settings" <<EOF
standalone:
  bootstrap_servers: h1:9094
  trust_secret: trust
  certificate_secret: login
  certificate_name: user.crt
  key_name: user.key
  sweep_ms: 1000
EOF
must "the daemon of h2 starts standalone" on h2 systemctl restart millraced
topic orders 2 1 >/dev/null
check "a KafkaTopic's status names the missing trust Secret" is_refused kafkatopic/orders "create the Secret default/trust"
check "the trust and login Secrets are copied to the standalone daemon" eval 'copy_secret my-cluster-cluster-ca-cert trust && copy_secret operator login'
check "the standalone daemon creates a topic over mTLS" eval 'new_topic orders 2 1 && partitions_get orders length 2'

check "a KafkaUser with a password and an ACL becomes ready" eval 'apply user ann scram-sha-512 orders && ctl wait kafkauser/ann'
apply user operator tls-external orders >/dev/null
check "a user with the daemon's own name is refused" is_refused kafkauser/operator "millraced itself logs in as CN=operator"
check "the refused KafkaUser with the daemon's name can be deleted" ctl delete kafkauser operator --timeout=60s
check "Kafka has the ACL of the user ann" says "principal=User:ann, host=*, operation=WRITE" acls
check "the daemon can still alter a topic after the user with its name is deleted" eval 'new_topic orders 3 1 && partitions_get orders length 3'

check "the standalone daemon restarts" on h2 systemctl restart millraced
check "a KafkaTopic and a KafkaUser are deleted after the restart" eval 'delete_topics orders && ctl delete kafkauser ann --timeout=60s'
check "the deleted KafkaTopic's topic is gone from Kafka" partitions_get orders length 0
check "only the daemon's own ACLs are left in Kafka" eval 'same User:CN=operator "$(acls | grep -o "User:[^,]*" | sort -u)"'

sed -i -e 's/h1:9094/h1:9093/' -e '/^  \(certificate_\|key_name\)/d' "$settings"
check "the standalone daemon starts without a client certificate" eval 'ctl delete secret login && on h2 systemctl restart millraced'
check "the standalone daemon creates a topic over TLS without a client certificate" eval 'new_topic payments 2 1 && partitions_get payments length 2'
