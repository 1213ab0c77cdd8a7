#!/bin/bash
# Moves on real JBOD brokers. A copy between disks is cancelled, and retention must still run. Then a disk of a broker fails, and a
# scale-down empties that broker. Its replicas go to a broker whose emptiest volume is too small for them.
# KAFKA_VERSION chooses the release. Before 4.2, Kafka needs a restart after the cancelled copy.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/disks.sh"

export KAFKA_VERSION=${KAFKA_VERSION:-3.9.1}
export MILLRACE_VERSIONS=$KAFKA_VERSION
data=/var/lib/millrace-data

brokers() { pool kafka "$1" broker "{id: 0, $claim}, {id: 1, $claim}"; } # REPLICAS
cluster() {
        pool dual 1 "controller, broker" "{id: 0, $claim, kraftMetadata: shared}, {id: 1, class: small, $claim}"
        brokers 2
        kafka_resource
}
topics() { java_tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(status 'listeners[0].bootstrapServers')" "$@"; }
fill() { for partition in 0 1 2 3; do write "$1" "$partition" "$2" || return; done; } # TOPIC LINES
is_in_state() { ctl get kafkarebalance "$1" -o json | jq -e --arg state "$2" '.status.state == $state'; }
folders() { h1 find "$data" "$small" -mindepth 4 -maxdepth 4 -type d; }
is_copying() { folders | grep 'old-.*-future'; }
first_segments() { h1 find "$data" -path '*/old-?/00000000000000000000.log'; }
retention_ran() { prints_nothing first_segments; }
is_gone() { lacks "$(kafka "$1")" -- units; }

host_with_package h1
check "the host gets a class with a disk of 12 MiB" add_small_class 12m
check "three brokers with two volumes are applied" apply cluster
check "they become ready" settled 400 || exit

check "a topic is created on broker 1" topics --create --topic old --replica-assignment 1,1,1,1
check "it gets 12 MB" fill old 3000
check "a slow rebalance empties a volume" apply resource KafkaRebalance empty \
        'mode: remove-disks, replicationThrottle: 10240, moveReplicasOffVolumes: [{brokerId: 1, volumeIds: [1]}]'
check "it is proposed" wait_for 60 "the proposal" is_in_state empty ProposalReady
check "it is approved" ctl annotate kafkarebalance empty strimzi.io/rebalance=approve
check "replicas are copied" wait_for 60 "a copy" is_copying
others=$(pids kafka@my-cluster-dual-0 "$(kafka 2)") before=$(pids "$(kafka 1)")
check "the rebalance is stopped" ctl annotate kafkarebalance empty strimzi.io/rebalance=stop
check "the topic gets a short retention" ctl kafka topics alter old --set retention.ms=1000
check "retention deletes the old segments of every partition" wait_for 100 "retention" retention_ran
check "the cluster settles" settled
check "the other brokers kept running" same "$others" "$(pids kafka@my-cluster-dual-0 "$(kafka 2)")"
[[ $KAFKA_VERSION =~ ^(3|4\.[01])\. ]] || check "a newer Kafka is not restarted" same "$before" "$(pids "$(kafka 1)")"

check "a topic is created on brokers 1 and 2" topics --create --topic big --replica-assignment 1:2,2:1,1:2,2:1
check "it gets 32 MB" fill big 8000
before=$(pids kafka@my-cluster-dual-0)
check "a volume of broker 2 fails" h1 chmod 000 "$data/data-1-my-cluster-kafka-2/data/kafka-log2"
check "the status names node and volume" wait_for 90 "the warning" warning "volume 1 of my-cluster-kafka-2 is offline"
check "that broker still runs" is_state "$(kafka 2)" active
check "the pool shrinks" apply brokers 1
check "the scale-down removes the broker" wait_for 150 "its removal" is_gone 2
check "the cluster settles on two brokers" settled
note "$(folders | grep 'dual-0.*/big-' | xargs)"
check "the small volume did not fail" lacks "No space left" -- ctl logs my-cluster-dual-0
check "its broker kept running" same "$before" "$(pids kafka@my-cluster-dual-0)"
check "the topic has all records" same 32000 "$(count big)"
