#!/bin/bash
# The ZooKeeper example goes from three brokers to five and back, then to KRaft and to Kafka 4, by the commands of the manual, under
# a counting acks=all producer and a consumer group. The daemon is killed during a first migration, which is undone from its last
# reversible step. The old file is refused afterwards.
MILLRACE_VERSIONS="3.9.1 4.3.2"
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

must() { check "$@" || { ctl describe kafka my-cluster | sed 's/^/# /'; bail "the next steps depend on that"; }; }
apply() { example kafka-persistent | ctl apply -f -; }
status() { ctl get kafka my-cluster -o json | jq -r ".status.$1"; } # PATH
has() { same "$2" "$(status "$1")"; }                               # PATH VALUE
scale() { ctl scale kafka my-cluster --replicas "$1" && ctl wait kafka my-cluster --timeout 10m; }
manual() { # BLOCKS
        "$MILLRACE_REPOSITORY/tests/stack/manual.py" "migration-$1" "$MILLRACE_REPOSITORY/packaging/doc/migration.md" -- \
                "$MILLRACE_REPOSITORY/tests/stack/host" exec h1 timeout 900 sh -c | tee /dev/stderr >"$scratch/manual"
        grep -q '^ok' "$scratch/manual" && ! grep -q '^not ok' "$scratch/manual"
}
# Each call goes on from the group's committed offsets.
consume() { h1 timeout 200 kcat -q -b "$bootstrap" -X auto.offset.reset=earliest -f '%p %o\n' "$@" -G readers counted >>"$scratch/read"; }
stage() { # WHAT
        check "$1: the group reads on" consume -c 100
        note "$1: $(since "$from") s, longest gap $(producer gap h1 "${from%.*}") s"
        from=$(seconds)
}
topic_is_kept() { h1 kcat -L -m 20 -b "$bootstrap" | contains '"meanwhile" with 2 partitions'; }

host_with_package h1
must "the example is applied" apply
must "the cluster becomes ready" settled 600
bootstrap=$(status 'listeners[0].bootstrapServers')
id=$(status clusterId)
must "it grows to five brokers" scale 5
must "a topic spreads over them" ctl kafka topics create counted -p 5 -r 3
KEYS=16 DELIVERY_TIMEOUT=900000 must "the producer starts" producer start h1 "$bootstrap" counted 20
from=$(seconds)
stage "five brokers"
must "it shrinks to three" scale 3
check "Kafka lists three brokers" same 3 "$(broker_count "$bootstrap")"
stage "three brokers"

check_fails "the last step cannot come first" ctl procedure finish kafka my-cluster
check_fails "the command is interrupted" ctl migrate kafka my-cluster --timeout 2s
for phase in CopyingMetadata SwitchingBrokers; do
        must "the daemon reaches $phase" wait_for 600 "$phase" has procedure.phase $phase
        check "it is killed" h1 systemctl kill -s KILL millraced
done
must "the next daemon reaches the last reversible step" wait_for 600 "that" has kafkaMetadataState KRaftPostMigration
stage "first migration"
check "KRaft creates a topic" ctl kafka topics create meanwhile -p 2 -r 3
must "the migration is undone" manual back
check "the state is ZooKeeper" has kafkaMetadataState ZooKeeper
check "no controller or claim of one remains" lacks controller -- h1 ls /etc/millrace/nodes /var/lib/millrace-data
check "ZooKeeper has that topic" topic_is_kept
stage "rollback"

must "a second migration runs" manual begin
must "it is finalized" manual end
before=$(all_pids)
calm "the printed spec is in force"
check "the state is KRaft" has kafkaMetadataState KRaft
check "ZooKeeper is gone" lacks zookeeper -- units
check "its claims stay" h1 test -d /var/lib/millrace-data/data-my-cluster-zookeeper-0
check "they can be discarded" ctl discard my-cluster-zookeeper-0
check "the old file is refused" contains "cannot go back" < <(apply 2>&1)
check_fails "so is a rollback" ctl procedure undo kafka my-cluster
calm "the cluster is unharmed"
check "no node has restarted" kept_running "$before"
stage "second migration"

must "it is upgraded" manual upgrade
check "it has the metadata of Kafka 4" wait_for 120 "that" has kafkaMetadataVersion 4.3-IV0
check "it has kept its id" has clusterId "$id"
check "it has the topic of the first migration" topic_is_kept
stage "Kafka 4"
check "the producer ends" producer stop h1
check "nothing was lost" producer report h1
note "$(tail -n 1 "$scratch/check")"
note "$(producer gaps h1 | xargs)"
check "the group reads the rest" consume -e
check "it has read each record once" same "$(h1 kcat -C -q -e -b "$bootstrap" -t counted -f '%p %o\n' | sort | cksum)" "$(sort "$scratch/read" | cksum)"
