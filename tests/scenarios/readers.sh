# What holds consumers back while all replicas are in sync: a hanging transaction, and the lag of a share group.
# worlds: one-host
# needs: nothing
# leaves: changed

cluster_readers() {
        pool dual 1 "controller, broker"
        kafka_resource "offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1, transaction.state.log.min.isr: 1,
                transaction.state.log.num.partitions: 1, transaction.max.timeout.ms: 15000, transaction.partition.verification.enable: false,
                transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000, share.coordinator.state.topic.num.partitions: 1,
                share.coordinator.state.topic.replication.factor: 1, share.coordinator.state.topic.min.isr: 1" \
                "authorization: {type: simple, superUsers: [ANONYMOUS]}" "kafkaExporter: {}"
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
        h1 "${words[@]}"
}

test_transactions() {
        must "two topics are made" eval 'new_topic busy 1 1 "retention.ms: -1" && new_topic stuck 1 1 "retention.ms: -1"'
        transactions busy busy >"$scratch/commits" 2>&1 &
        at_exit '[ ! -e "$scratch/busy.pid" ] || kill "$(cat "$scratch/busy.pid")"'
        must "a pipeline commits transactions with old timestamps" wait_for 90 "a commit" grep committed "$scratch/commits"
        check "a busy pipeline gives no warning" prints_nothing hanging
        must "the daemon's clock jumps by an hour" daemon_clock 3600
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
        daemon_clock 0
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

must "the daemon's clock can be set" daemon_clock 0
cluster_up readers
test_transactions
test_share_group
