# A broker keeps its disk, or stays down, while no other broker leads its partitions. Every step counts messages. It also runs with
# ZooKeeper, where the in-sync set is never empty.
# worlds: one-host
# needs: brokers 3 1
# leaves: nothing

first=my-cluster-kafka-0
in_log() { in_claim "data-my-cluster-kafka-$1" "cd kafka-log$1 && $2"; } # ID COMMAND
bytes_on() { in_log "$1" "cat orders-?/*.log | wc -c"; }                 # ID
in_sync() { partitions_get orders 'map(.isrs | length) | unique' "[$1]"; } # REPLICAS
new_orders() { ctl kafka topics create orders -p 3 -r "$1" && in_sync "$1"; } # REPLICAS
keep_down() { ctl hold "my-cluster-kafka-$1" && h1 systemctl stop "$(kafka "$1")"; } # ID
preview_says() { ctl delete-data "$first" --dry-run | contains "$1"; }
lists_approval() { status 'approvals[]? | "\(.reason) \(.subject)"' | contains "$1"; }

# The broker cannot start, and no hold keeps the discard from going on.
test_discard() {
        local dropin
        dropin=/run/systemd/system/$(kafka 0).d
        must "a topic with one replica takes 300 messages" eval 'new_orders 1 && fill orders 100'
        check "the preview of a discard names a partition without another copy" preview_says "no other replica"
        h1 sh -c "mkdir -p $dropin; printf '[Service]\nExecStartPre=/bin/false\n' >$dropin/broken.conf; systemctl daemon-reload"
        in_log 0 "touch trace"
        h1 systemctl stop "$(kafka 0)"
        must "a broker that is down is told to discard its data" ctl delete-data "$first" --yes
        check "the plan names the partition that only the stopped broker has" plan_says "1 partition is in sync on no other broker: orders-"
        check "the status lists the loss for approval" wait_for 20 "the approval" lists_approval "LoseMessages $first"
        check "a stopped broker with the last copy keeps its disk" in_log 0 "test -e trace"
        h1 sh -c "rm -r $dropin; systemctl daemon-reload; systemctl reset-failed; systemctl start $(kafka 0)"
        check "every message is there when the broker is back" holds orders 300
        mark
        must "the topic with one replica is deleted" ctl kafka topics delete orders --yes
        check "the disk goes when it has no last copy" tells "Normal Removed $first: *data-$first*"
        must "the cluster is ready after the discard" settled
        check "the discard stopped the broker once" same 1 "$(events | grep -c "Stopped $first")"
}

# The brokers stop one by one, so they have 300, 600 and 900 messages. The last one loses its disk.
test_renew() {
        local id before running=3
        must "a topic has three replicas" new_orders 3
        check "the preview of a discard finds another copy of each partition" preview_says "Every partition has a copy"
        for id in 1 2 0; do
                must "300 messages are written, and broker $id stops" eval 'in_sync "$running" && fill orders 100 && keep_down "$id"'
                running=$((running - 1))
        done
        before=$(bytes_on 2)
        in_claim "data-$first" "rm -r kafka-log0"
        for id in 1 2 0; do ctl release "my-cluster-kafka-$id" >/dev/null; done
        must "the broker that was last in sync is renewed" wait_for 60 "the loss to be seen" ctl start-empty --yes "$first"
        h1 systemctl start "$(kafka 1)" "$(kafka 2)"
        check "the plan says what an empty start would lose" plan_says "3 of them keep only what the best running replica has; to approve"
        check "the empty broker stays down without an approval" is_down "$(kafka 0)"
        check "the best survivor keeps its messages" same "$before" "$(bytes_on 2)"
        must "the cluster is ready after start-empty --lose-data" settle ctl start-empty "$first" --yes --lose-data
        check "every message of the best survivor can be read" holds orders 600
        check "the renewed broker has the best survivor's messages" same "$before" "$(bytes_on 0)"
}

test_discard
test_renew
cluster_down cluster_brokers 3 1
