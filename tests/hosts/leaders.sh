#!/bin/bash
# Two real brokers with auto.leader.rebalance.enable: false. Broker 0 leads both busy partitions, and a rebalance of leaders shares
# them by their estimated writes. The preferred leaders return after a roll, and a demoted broker leads nothing. No replica moves.
. "$(dirname "$0")/../worlds/one-host.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1
node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
cluster() {
        resource KafkaNodePool both "replicas: 1, roles: [controller, broker], $node"
        resource KafkaNodePool kafka "replicas: 1, roles: [broker], $node"
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {offsets.topic.replication.factor: 2, min.insync.replicas: 1, auto.leader.rebalance.enable: false,
                log.cleaner.dedupe.buffer.size: 4194304}}"
}
status() { ctl get kafkarebalance my-cluster-rebalance -o json | jq -r ".status | $1"; } # FILTER
rebalance() { ctl rebalance my-cluster "$@" --timeout 240s; }
layout() { h1 kcat -L -J -m 20 -b "$bootstrap" -t busy | jq -r ".topics[0].partitions | $1"; } # FILTER
layout_has() { same true "$(layout "$1")"; }                                                   # FILTER
write_to() { # PARTITION...: 15 MB to each
        h1 sh -ec "for p in $*; do seq -f %01000g 15000 | kcat -P -b $bootstrap -t busy -p \$p -X acks=all; done"
}

world_up
check "two brokers are applied" eval 'cluster | ctl apply -f -'
check "the two brokers become ready" settled 600 || bail "there is no cluster"
# Kafka gives no partition to lead to a broker that is still starting.
check "a topic is applied" eval 'resource KafkaTopic busy "partitions: 4, replicas: 2" | ctl apply -f -'
check "the topic exists" ctl wait kafkatopic busy --timeout 120s
bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
busy=$(layout 'map(select(.leader == 0).partition) | join(" ")')
check "broker 0 leads two partitions" same 2 "$(wc -w <<<"$busy")" || bail "the topic is not placed evenly"
check "30 MB are written to the partitions that broker 0 leads" write_to "$busy"

check "a rebalance of leaders is proposed" rebalance leaders
sed 's/^/# /' "$scratch/check"
# A log that is younger than a minute counts as a minute old, which gives 493 KiB/s.
check "the proposal estimates the write rate of broker 0" same true "$(status '.brokerLoad["0"].leaderWritesKB.before | . > 150 and . < 520')"
check "the proposal moves no replica" same 0 "$(status .optimizationResult.numReplicaMovements)"
check "the rebalance of leaders is approved and runs" rebalance approve
check "each broker leads one busy partition" layout_has "map(select(.partition | IN(${busy// /,})).leader) | sort == [0, 1]"

check "a roll is requested" ctl restart kafka my-cluster
check "the roll ends" settled 600
check "the preferred leaders lead after the roll" wait_for 60 "the elections" layout_has 'all(.leader == .replicas[0].id)'

check "broker 1 is demoted" ctl annotate kafka my-cluster 'millrace.io/demoted-brokers=[1]'
check "the demoted broker keeps its replicas and leads no partition" wait_for 120 "the demotion" layout_has 'all(.leader == 0 and [.replicas[].id] == [0, 1])'
check "the cluster settles after the demotion" settled 120
