#!/bin/bash
# Moves on real JBOD brokers. A copy between disks is cancelled, and retention must still run. Then a disk of a broker fails, and a
# scale-down empties that broker. Its replicas go to a broker whose emptiest volume is too small for them.
# KAFKA_VERSION chooses the release. Before 4.2, Kafka needs a restart after the cancelled copy.
. "$(dirname "$0")/../worlds/one-host.sh"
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

world_up
check "the host gets a class with a disk of 12 MiB" add_small_class 12m
check "three brokers with two volumes are applied" apply cluster
check "the three JBOD brokers become ready" settled 400 || exit

check "a topic is created on broker 1" topics --create --topic old --replica-assignment 1,1,1,1
check "12 MB are written to the topic on broker 1" fill old 3000
check "a throttled remove-disks rebalance is applied" apply resource KafkaRebalance empty \
        'mode: remove-disks, replicationThrottle: 10240, moveReplicasOffVolumes: [{brokerId: 1, volumeIds: [1]}]'
check "the remove-disks rebalance reaches ProposalReady" wait_for 60 "the proposal" is_in_state empty ProposalReady
check "the remove-disks rebalance is approved" ctl annotate kafkarebalance empty strimzi.io/rebalance=approve
check "a copy of replicas between volumes starts" wait_for 60 "a copy" is_copying
others=$(pids kafka@my-cluster-dual-0 "$(kafka 2)") before=$(pids "$(kafka 1)")
check "the rebalance is stopped" ctl annotate kafkarebalance empty strimzi.io/rebalance=stop
check "the topic gets a short retention" ctl kafka topics alter old --set retention.ms=1000
check "retention deletes the old segments of every partition" wait_for 100 "retention" retention_ran
check "the cluster settles after the stopped rebalance" settled
check "the stopped rebalance does not restart brokers 0 and 2" same "$others" "$(pids kafka@my-cluster-dual-0 "$(kafka 2)")"
[[ $KAFKA_VERSION =~ ^(3|4\.[01])\. ]] || check "Kafka 4.2 or newer is not restarted after the cancelled copy" same "$before" "$(pids "$(kafka 1)")"

check "a topic is created on brokers 1 and 2" topics --create --topic big --replica-assignment 1:2,2:1,1:2,2:1
check "32 MB are written to the topic on brokers 1 and 2" fill big 8000
before=$(pids kafka@my-cluster-dual-0)
check "a volume of broker 2 fails" h1 chmod 000 "$data/data-1-my-cluster-kafka-2/data/kafka-log2"
check "the status names the offline volume and its node" wait_for 90 "the warning" warning "volume 1 of my-cluster-kafka-2 is offline"
check "the broker with the failed volume still runs" is_state "$(kafka 2)" active
check "the broker pool is scaled down to one replica" apply brokers 1
check "the scale-down removes the broker with the failed volume" wait_for 150 "its removal" is_gone 2
check "the cluster settles on two brokers" settled
note "$(folders | grep 'dual-0.*/big-' | xargs)"
check "the broker with the small volume logs no lack of space" lacks "No space left" -- ctl logs my-cluster-dual-0
check "the broker with the small volume kept running" same "$before" "$(pids kafka@my-cluster-dual-0)"
check "the topic has all records after the scale-down" same 32000 "$(count big)"
