# What holds consumers back while all replicas are in sync: a hanging transaction, the lag of a share group, and remote segments
# on a broker without tiered storage.
# worlds: one-host installed
# needs: nothing
# leaves: changed
. "$MILLRACE_REPOSITORY/tests/stack/extras.sh"

tiers=$MILLRACE_TEST_CACHE/dist/extras-tiers
data=/var/lib/millrace-data/data-my-cluster-dual-0/data
tiered="tieredStorage: {type: custom, remoteStorageManager: {classPath: '$tiers/*', config: {dir: $data/elsewhere},
        className: org.apache.kafka.server.log.remote.storage.LocalTieredStorage}}"

cluster_readers() { # [FIELDS-OF-KAFKA]
        pool dual 1 "controller, broker"
        kafka_resource "offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1,
                transaction.state.log.num.partitions: 1, transaction.max.timeout.ms: 15000, transaction.partition.verification.enable: false,
                transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000, share.coordinator.state.topic.num.partitions: 1,
                share.coordinator.state.topic.replication.factor: 1, share.coordinator.state.topic.min.isr: 1,
                rlmm.config.remote.log.metadata.topic.replication.factor: 1, rlmm.config.remote.log.metadata.topic.num.partitions: 1,
                rlmm.config.remote.log.metadata.topic.min.isr: 1, remote.log.manager.task.interval.ms: 1000,
                log.retention.check.interval.ms: 1000, log.initial.task.delay.ms: 0" \
                "authorization: {type: simple, superUsers: [ANONYMOUS]}${1:+, $1}" "kafkaExporter: {}"
}

transactions() { client sh -c 'echo $$ >"$0" && exec python3 -B "$@"' "$scratch/$1.pid" "$MILLRACE_REPOSITORY/tests/stack/transactions.py" "$1" "$bootstrap" "$2"; }
# A wait makes the daemon probe at once, and not within a minute.
hanging() {
        millctl wait kafka my-cluster -n default --for=condition=Ready >/dev/null &&
                status 'conditions[] | select(.reason == "HangingTransaction") | .message' | tee -a "$scratch/warnings"
}
follow_advice() {
        local words
        read -ra words < <(hanging | cut -d"'" -f2)
        if on_hosts; then h1 "${words[@]}"; else env "PATH=$MILLRACE_REPOSITORY/packaging:$PATH" "${words[@]}"; fi
}

test_transactions() {
        must "two topics are made" eval 'new_topic busy 1 1 "retention.ms: -1" && new_topic stuck 1 1 "retention.ms: -1"'
        transactions busy busy >"$scratch/commits" 2>&1 &
        at_exit '[ ! -e "$scratch/busy.pid" ] || kill "$(cat "$scratch/busy.pid")"'
        must "a pipeline commits transactions with old timestamps" wait_for 90 "a commit" grep committed "$scratch/commits"
        check "a busy pipeline gives no warning" prints_nothing hanging
        ! on_hosts || must "the daemon's clock jumps by an hour" daemon_clock 3600
        must "a transaction hangs between plain messages" eval 'fill stuck 3 && transactions hang stuck && fill stuck 4'
        check "a warning names the partition of the hanging transaction" wait_for 180 "the warning" says "in stuck-0 " hanging
        note "$(tail -n 1 "$scratch/warnings")"
        check "a consumer with read_committed stops at the hanging transaction" holds stuck 3
        check "the command of the warning aborts the transaction" says aborted follow_advice
        check "the consumer then reads all messages but the aborted one" holds stuck 7
        check "the warning ends after the abort" wait_for 90 "its end" prints_nothing hanging
        check "the busy pipeline still has an open transaction" says busy millctl kafka transactions -n default
        check "the busy pipeline has run all the time" kill "$(cat "$scratch/busy.pid")"
        rm "$scratch/busy.pid"
        check "no warning has named the busy pipeline" lacks busy -- cat "$scratch/warnings"
        ! on_hosts || daemon_clock 0
}

exports_lag() { metrics | grep "^$1{.*consumergroup=\"queue\".*} 30\$"; } # METRIC
test_share_group() {
        must "a share group starts before 30 messages" eval 'new_topic jobs 2 1 && fill jobs 15 && wait_for 90 "its offsets" says jobs \
                kafka_tool org.apache.kafka.tools.consumer.group.ShareGroupCommand --reset-offsets --to-earliest --group queue --topic jobs --execute'
        check "millctl shows the lag of a share group" same '["share",30]' \
                "$(millctl kafka groups list queue -n default -o json | jq -c '.[] | [.type, .lag]')"
        for name in millrace_group_lag kafka_consumergroup_lag_sum; do
                check "the alert's metric $name has the lag of a share group" wait_for 60 "the metric" exports_lag "$name"
        done
}

approve_and_fail() {
        for token in $(status 'approvals[]?.token'); do millctl approve kafka my-cluster "$token"; done
        status_is verdict.state Failed
}
test_remote_segments() {
        must "a topic's first segment moves to tiered storage" eval 'new_topic older 1 1 "remote.storage.enable: true, segment.bytes: 1048576,
                local.retention.ms: 1000, file.delete.delay.ms: 1000" && fill older 3000 &&
                wait_for 90 "the move" h1 test ! -e "$data/kafka-log0/older-0/00000000000000000000.log"'
        check "a cluster with remote segments is Healthy" eval 'millctl wait kafka my-cluster && status_becomes verdict.state Healthy'
        must "tiered storage is removed" apply cluster_readers
        check "the verdict is Failed without tiered storage" wait_for 180 "the verdict" approve_and_fail
        note "$(status verdict)"
        check "the verdict names only the topic with remote segments" status_is verdict.affected '["older"]'
        check "the topic with remote segments is listed as Failed" says Failed millctl get kafkatopic older
        must "tiered storage is set as it was" settle apply cluster_readers "$tiered"
        check "the verdict is Healthy when tiered storage is back" status_becomes verdict.state Healthy
        check "all messages can be read when tiered storage is back" wait_for 60 "the messages" holds older 3000
}

# The image of the pods has no plugin for tiered storage.
if on_hosts; then
        set_up "a plugin for tiered storage" maven_once "$tiers" dependency:copy -Dartifact=org.apache.kafka:kafka-storage:4.3.1:jar:test
        must "the daemon's clock can be set" daemon_clock 0
else
        tiered=
fi
must "a cluster with one node becomes ready" settle apply cluster_readers "$tiered"
find_bootstrap
test_transactions
! on_hosts || test_remote_segments
test_share_group
