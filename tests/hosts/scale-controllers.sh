#!/bin/bash
# A real static quorum of Kafka 3.9 is upgraded and made dynamic. It grows from one controller to three, and its first one is
# replaced without a restart of another node. A producer counts, and nothing is lost.
# KAFKA_VERSION chooses the new release. From 4.4 on, the removed controller is also unregistered.
# level: gate-hosts
export MILLRACE_VERSIONS="3.9.1 ${KAFKA_VERSION:-4.3.1}"
. "$(dirname "$0")/../worlds/one-host.sh"

controllers() { pool "$1" "$2" controller; } # POOL NUMBER
cluster() { pool kafka 1 broker && controllers old 1 && release=$1 kafka_resource ""; } # RELEASE
replacement() { controllers old 0 && controllers new 3; }
completes() { "$@" && ctl wait kafka/my-cluster --timeout 15m; } # CMD...
votes() { same "$1" "$(status 'quorum.voters | map(select(.directoryId).nodeId) | sort')"; } # IDS

world_up
must "a static quorum becomes ready" completes apply cluster 3.9.1
find_bootstrap
must "a producer starts" eval 'new_topic counted 3 1 && load_start counted'
must "Kafka is upgraded" completes apply cluster "$release"
check "the quorum is still static after the upgrade of Kafka" votes '[]'
check "the annotation millrace.io/quorum=static is refused" refuses "has an unknown value" ctl annotate kafka my-cluster millrace.io/quorum=static
must "the quorum is made dynamic" completes ctl annotate kafka my-cluster millrace.io/quorum=dynamic
check "the dynamic quorum's voter has a directory id" votes '[1]'
check "the broker has no controller.quorum.voters once the quorum is dynamic" lacks controller.quorum.voters -- h1 cat "$(directory kafka 0)/server.properties"

before=$(pids "$(unit old-1)")
must "two controllers are added" completes apply controllers new 2
check "the quorum has three voters after two controllers are added" votes '[1,2,3]'
check "adding controllers does not restart the first controller" same "$before" "$(pids "$(unit old-1)")"

mark
before=$(pids "$(kafka 0)" "$(unit new-2)" "$(unit new-3)")
must "the first controller is replaced" completes apply replacement
check "the three new controllers are the quorum's voters" votes '[2,3,4]'
check "the replaced controller's unit is gone" lacks old-1 -- units
check "replacing a controller restarts no other node" same "$before" "$(pids "$(kafka 0)" "$(unit new-2)" "$(unit new-3)")"
check "the broker finds the new leader and creates a topic" passes "$bootstrap" afterwards
[[ $release == 4.[123].* ]] || check "the daemon logs the unregistration of the replaced controller" wait_for 120 "that" journal_says registration//controller-1
load_stop
calm "the cluster settles with three new controllers"
