#!/bin/bash
# A broker keeps its disk, or stays down, while no other broker leads its partitions. Every step counts messages.
# MILLRACE_LAST_COPY=zookeeper runs it on Kafka 3.9 with ZooKeeper, where the in-sync set is never empty.
MILLRACE_VERSIONS=$([ "${MILLRACE_LAST_COPY:-}" = zookeeper ] && echo 3.9.1 || echo 4.3.1)
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/majority.sh"

client() { h1 sh -c "$1"; }
if [ "$MILLRACE_VERSIONS" = 3.9.1 ]; then
        first=0 second=1 third=2
        spec() {
                kafka_spec 3.9.1 | sed 's|/v1$|/v1beta2|'
                printf '%s\n' "    replicas: 3" "    storage: {type: persistent-claim, size: 1Gi}" "  zookeeper:" "    replicas: 1" \
                        "    jvmOptions: {-Xms: 64m, -Xmx: 128m, -XX: {TieredStopAtLevel: 1}}" "    storage: {type: persistent-claim, size: 1Gi}"
        }
else
        first=1 second=2 third=3
        spec() { pool_spec a 1 controller && pool_spec kafka 3 broker && kafka_spec 4.3.1; }
fi
apply() { spec | ctl apply -f -; }
node() { echo "my-cluster-kafka-$1"; }
data() { echo "/var/lib/millrace-data/data-$(node "$1")/data/kafka-log$1"; }
plan_says() { ctl plan | contains "$1"; }
bytes_on() { h1 sh -c "cat $(data "$1")/orders-?/*.log | wc -c"; }
keep_down() { ctl hold "$(node "$1")" && h1 systemctl stop "$(kafka "$1")"; }
approval() { ctl get kafka my-cluster -o json | jq -r '.status.approvals[]? | "\(.reason) \(.subject)"' | contains "$1"; }

# The broker cannot start, and no hold keeps the discard from going on.
test_discard() {
        local dropin=/run/systemd/system/$(kafka "$first").d
        check "a topic has one replica" ctl kafka topics create orders -p 3 -r 1
        check "messages are written" orders_write
        check "a preview names the partition without another copy" eval 'ctl delete-data "$(node "$first")" --dry-run | contains "no other replica"'
        h1 sh -c "mkdir -p $dropin; printf '[Service]\nExecStartPre=/bin/false\n' >$dropin/broken.conf; systemctl daemon-reload"
        h1 touch "$(data "$first")/trace"
        h1 systemctl stop "$(kafka "$first")"
        check "a broker that is down is told to give its data up" ctl delete-data "$(node "$first")" --yes
        check "the plan names the partition" wait_for 40 "the plan" plan_says "1 partition is in sync on no other broker: orders-"
        check "the status lists the loss" wait_for 20 "the approval" approval "LoseMessages $(node "$first")"
        check "the broker keeps its disk" h1 test -e "$(data "$first")/trace"
        h1 sh -c "rm -r $dropin; systemctl daemon-reload; systemctl reset-failed; systemctl start $(kafka "$first")"
        check "every message is there" orders_are 300
        mark
        check "the topic is deleted" ctl kafka topics delete orders --yes
        check "now the disk goes" tells "Normal Removed $(node "$first"): *data-$(node "$first")*"
        check "the cluster is ready" settled 120
        check "the broker was stopped once" same 1 "$(events | grep -c "Stopped $(node "$first")")"
}

# The brokers stop one by one, so they have 300, 600 and 900 messages. The last one loses its disk.
test_renew() {
        local id before
        check "a topic has three replicas" ctl kafka topics create orders -p 3 -r 3
        check "a preview finds another copy of each partition" eval 'ctl delete-data "$(node "$first")" --dry-run | contains "Every partition has a copy"'
        for id in "$second" "$third" "$first"; do
                check "messages are written" orders_write
                check "broker $id stops" keep_down "$id"
        done
        before=$(bytes_on "$third")
        h1 rm -rf "$(data "$first")"
        for id in "$second" "$third" "$first"; do ctl release "$(node "$id")" >/dev/null; done
        check "the broker that was last in sync is renewed" wait_for 60 "the loss to be seen" ctl renew "$(node "$first")"
        h1 systemctl start "$(kafka "$second")" "$(kafka "$third")"
        check "it waits, and the plan says what would be lost" wait_for 90 "the plan" \
                eval 'plan_says "3 of them keep only what the best running replica has; to approve"'
        check "it stays down" fails is_state "$(kafka "$first")" active
        check "the best survivor keeps its messages" same "$before" "$(bytes_on "$third")"
        check "the user gives up the rest" ctl start-empty "$(node "$first")" --yes --lose-data
        check "the cluster is ready" settled 150
        check "every message of the best survivor is there" orders_are 600
        check "and on the renewed broker" same "$before" "$(bytes_on "$first")"
}

host_with_package h1
check "three brokers are applied" apply
check "they become ready" settled 300 || bail "there is no cluster"
bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
test_discard
test_renew
