#!/bin/bash
# Four real brokers become three while an administrator has cordoned one that stays. Kafka 4.4 refuses every move that lists it.
# millrace cordons the leaving broker, and the next broker with that id gets partitions again.
. "$(dirname "$0")/../worlds/one-host.sh"

export KAFKA_VERSION=4.4.0
export MILLRACE_VERSIONS=$KAFKA_VERSION
node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1beta2' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
brokers() { resource KafkaNodePool kafka "replicas: $1, roles: [broker], $node"; } # NUMBER
cluster() {
        resource KafkaNodePool dual "replicas: 1, roles: [controller, broker], $node"
        brokers 3
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {log.cleaner.dedupe.buffer.size: 4194304, replica.fetch.max.bytes: 65536}}"
}
status() { ctl get kafka my-cluster -o json | jq -c ".status.$1"; } # PATH
topic() { apply resource KafkaTopic "$1" "partitions: 12, replicas: 2" && ctl wait kafkatopic "$1" --timeout 120s; } # NAME
brokers_of() { h1 kcat -L -J -m 20 -b "$bootstrap" -t "$1" | jq -c '[.topics[].partitions[].replicas[].id] | unique'; } # TOPIC
write_to_each() { h1 sh -ec "for p in \$(seq 0 11); do seq -f %01000g 3000 | kcat -P -b $bootstrap -t early -p \$p -X batch.size=50000; done"; }
cordon() { # ID
        java_tool org.apache.kafka.tools.ConfigCommand --bootstrap-server "$bootstrap" --alter --entity-type brokers --entity-name "$1" \
                --add-config 'cordoned.log.dirs=*'
}

world_up
check "four brokers are applied" apply cluster
check "the four brokers become ready" settled 600
bootstrap=$(status 'listeners[0].bootstrapServers' | tr -d '"' | cut -d, -f1)
check "a topic is created" topic early
check "the first topic has replicas on all four brokers" same '[0,1,2,3]' "$(brokers_of early)"
check "the first topic takes 36 MB" write_to_each
check "broker 1 is cordoned by hand" cordon 1

check "the replication throttle is set to 20 KiB/s" ctl annotate kafka my-cluster millrace.io/replication-throttle=20Ki
check "a scale-down by one broker is applied" apply brokers 2
check "the status names the throttled rate of the move" wait_for 240 "a move" eval 'condition Reconciling | contains "at up to 20.0 KiB/s"'
check "the status records that millrace has cordoned the leaving broker" same '[3]' "$(status cordonedBrokers)"
check "a warning names the broker that was cordoned by hand" eval 'status conditions | contains "my-cluster-kafka-1 is cordoned"'
check "the leaving broker reports its cordon" wait_for 60 "that" eval 'ctl kafka log-dirs list | grep -E "^3 .*cordoned"'
check "a topic is created during the scale-down" topic late
check "a topic created during the scale-down is on neither cordoned broker" same '[0,2]' "$(brokers_of late)"
check "the replication throttle is raised" ctl annotate kafka my-cluster millrace.io/replication-throttle=20Mi
check "the leaving broker goes" wait_for 400 "its removal" lacks kafka-3 -- units
check "the first topic has all records after the scale-down" same 36000 "$(h1 kcat -C -q -e -b "$bootstrap" -t early | wc -l)"

check "a new broker with the id of the removed one is applied" apply brokers 3
check "millrace lifts its cordon when the broker id is used again" wait_for 400 "that" eval 'same null "$(status cordonedBrokers)"'
check "the cluster is ready after the scale-up" settled 300
check "a topic is created after the scale-up" topic last
check "the last topic is on all brokers but the one that was cordoned by hand" same '[0,2,3]' "$(brokers_of last)"
