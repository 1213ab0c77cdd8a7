#!/bin/bash
# A real static quorum of Kafka 3.9 is upgraded and made dynamic. It grows from one controller to three, and its first one is
# replaced without a restart of another node. A producer and a consumer group count, and nothing is lost.
# KAFKA_VERSION chooses the new release. From 4.4 on, the removed controller is also unregistered.
# patience: 2100
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/quorums.sh"

export KAFKA_VERSION=${KAFKA_VERSION:-4.3.1}
export MILLRACE_VERSIONS="3.9.1 $KAFKA_VERSION"

controllers() { resource KafkaNodePool "$1" "replicas: $2, roles: [controller], $node"; } # POOL NUMBER
cluster() { # VERSION
        resource KafkaNodePool kafka "replicas: 1, roles: [broker], $node"
        controllers old 1
        resource Kafka my-cluster "kafka: {version: $1, $server}"
}
replacement() { controllers old 0 && controllers new 3; }
votes() { same "$1" "$(status 'quorum.voters | map(select(.directoryId).nodeId) | sort')"; } # IDS

world_up
change "a static quorum becomes ready" apply cluster 3.9.1
clients_begin
check "a group reads the first records" group_reads -c 10
change "Kafka is upgraded" apply cluster "$KAFKA_VERSION"
check "the quorum is still static after the upgrade of Kafka" votes '[]'
check "the annotation millrace.io/quorum=static is refused" refuses "has an unknown value" ctl annotate kafka my-cluster millrace.io/quorum=static
change "the quorum is made dynamic" ctl annotate kafka my-cluster millrace.io/quorum=dynamic
check "the dynamic quorum's voter has a directory id" votes '[1]'
check "the broker has no controller.quorum.voters once the quorum is dynamic" lacks controller.quorum.voters -- h1 cat "$(directory kafka 0)/server.properties"

before=$(pids "$(unit old-1)")
change "two controllers are added" apply controllers new 2
check "the quorum has three voters after two controllers are added" votes '[1,2,3]'
check "adding controllers does not restart the first controller" same "$before" "$(pids "$(unit old-1)")"

mark
before=$(pids "$(kafka 0)" "$(unit new-2)" "$(unit new-3)")
change "the first controller is replaced" apply replacement
check "the three new controllers are the quorum's voters" votes '[2,3,4]'
check "the replaced controller's unit is gone" lacks old-1 -- units
check "replacing a controller restarts no other node" same "$before" "$(pids "$(kafka 0)" "$(unit new-2)" "$(unit new-3)")"
check "the broker finds the new leader and creates a topic" passes "$bootstrap" afterwards
[[ $KAFKA_VERSION == 4.[123].* ]] || check "the daemon logs the unregistration of the replaced controller" wait_for 120 "that" journal_says registration//controller-1
clients_end
calm "the cluster settles with three new controllers"
