#!/bin/bash
# A cluster is created on an old release and upgraded, with its messages, topics and users: from Kafka 3.4 through each release
# with ZooKeeper, and from 3.7 with KRaft.
# patience: 3000
. "$(dirname "$0")/../worlds/one-host.sh"

export MILLRACE_VERSIONS="3.4.1 3.5.2 3.6.2 3.7.2 3.9.1" MILLRACE_CLASSES=no
node="replicas: 1, storage: {type: persistent-claim, size: 1Gi}, jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}"
limit=50000

resource() { printf -- '---\n{apiVersion: kafka.strimzi.io/v1beta2, kind: %s, metadata: {name: %s}, spec: {%s}}\n' "$@"; } # KIND NAME SPEC
member() { resource "$1" "$2, labels: {strimzi.io/cluster: my-cluster}" "$3"; }
# A new message.max.bytes gives the log cleaner a second buffer, which must fit the small heap.
server() { # VERSION
        echo "version: $1, authorization: {type: simple},
  config: {log.cleaner.dedupe.buffer.size: 4194304, message.max.bytes: $limit, log.retention.hours: 1000},
  listeners: [{name: scram, port: 9092, type: internal, tls: false, authentication: {type: scram-sha-512}}]"
}
operators="entityOperator: {topicOperator: {}, userOperator: {}}"
ZooKeeper() { resource Kafka my-cluster "kafka: {$(server "$1"), $node}, zookeeper: {$node}, $operators"; }
KRaft() { member KafkaNodePool kafka "roles: [controller, broker], $node" && resource Kafka my-cluster "kafka: {$(server "$1")}, $operators"; }
apply() { "$mode" "$1" | ctl apply -f - && settled 200; } # VERSION

# Each release gets a topic and a user of its own.
add_tenants() { # NAME
        {
                member KafkaTopic "$1" "partitions: 1, replicas: 1"
                member KafkaUser "$1" "authentication: {type: scram-sha-512},
  authorization: {type: simple, acls: [{resource: {type: topic, name: $1}, operations: [All]}]}"
        } | ctl apply -f - && ctl wait "kafkatopic/$1" --timeout=3m && ctl wait "kafkauser/$1" --timeout=3m
}
kcat_as() { # NAME OPTION...
        h1 kcat -b h1:9092 -t "$1" -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-512 -X "sasl.username=$1" \
                -X "sasl.password=$(ctl get secret "$1" -o json | jq -r '.data.password | @base64d')" "${@:2}"
}
send() { head -c $((limit - 1000)) /dev/zero | kcat_as "$1" -P -X message.timeout.ms=60000; } # NAME
has_retention() { ctl kafka topics config "$1" | grep -E "^retention.ms +3600000000 "; } # TOPIC

test_release() { # VERSION
        local before tenant=t${1//./}
        check "Kafka $1 with $mode becomes ready" apply "$1" || bail "the cluster is not ready"
        check "the broker runs Kafka $1" contains "kafka-$1/libs" < <(command_line "$(kafka 0)")
        check "Kafka $1 gets a topic and a user" add_tenants "$tenant"
        before=$(all_pids) limit=$((limit + 10000))
        check "Kafka $1 takes a dynamic option without a restart" eval "apply $1"' && send "$tenant" && kept_running "$before"'
        check "Kafka $1 keeps the retention of its file after a dynamic change" has_retention "$tenant"
        first=${first:-$tenant} size=${size:-$((limit - 1000))}
        check "Kafka $1 serves the first message to the first user" prints "$size" kcat_as "$first" -C -q -e -f %S
}

migration_waits() {
        ctl annotate kafka my-cluster strimzi.io/kraft=migration &&
                wait_for 15 "the reason" eval 'ctl describe kafka my-cluster | contains "upgrade to the latest 3.9 first"' &&
                ctl annotate kafka my-cluster strimzi.io/kraft-
}

test_mode() { # MODE VERSION...
        local mode=$1 version first='' size=''
        host_with_package h1
        for version in "${@:2}"; do
                test_release "$version"
                check "the status calls Kafka $version old" warning "Kafka $version is old"
        done
        [ "$mode" = KRaft ] || check "a migration to KRaft waits for the upgrade" migration_waits
        test_release 3.9.1
        check "the upgrade to 3.9.1 ends the OldRelease warning" lacks OldRelease -- ctl get kafka my-cluster -o json
}

test_mode KRaft 3.7.2
test_mode ZooKeeper 3.4.1 3.5.2 3.6.2 3.7.2
