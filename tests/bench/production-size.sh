#!/bin/bash
# A large cluster under load is rolled, loses a broker's process, has a host patched, and moves data to a new broker.
# No write fails, nothing is lost, and leaders return. The log has the times, and what the daemon used. It needs an idle machine.
. "$(dirname "$0")/../stack/large.sh"

daemon() { h1 cat "/proc/$(property millraced MainPID)/$1"; } # FILE
daemon_ticks() { daemon stat | awk '{print $14 + $15}'; }
node_log() { on "$1" journalctl -q -o cat -u 'kafka@*' --since "@$mark"; } # HOST
all_logs() { node_log h1 && node_log h2 && node_log h3; }

kill_broker() { # HOST
        on "$1" systemctl kill -s KILL "$(broker_on "$1")" && sleep 3 && ready >"$scratch/progress" 2>&1
}

patch_host() { # HOST
        ctl host ok-to-stop "$1" --wait --timeout 10m && ctl host maintain "$1" --wait --timeout 10m &&
                host poweroff "$1" && host boot "$1" && ctl host undrain "$1" && ready
}

add_broker() { sed -i '0,/replicas: 3/s//replicas: 4/' "$spec" && apply_spec && ready; }
replicas_on() { load replicas | grep -oP "\b$1=\K\d+"; } # BROKER

# Three of the 30 topics move. All would take ten minutes.
move_slowly() {
        throttle 200Ki && ctl apply -f - <<'END' && sleep 60
apiVersion: kafka.strimzi.io/v1
kind: KafkaRebalance
metadata: {name: spread, labels: {strimzi.io/cluster: my-cluster}, annotations: {strimzi.io/rebalance-auto-approval: "true"}}
spec: {mode: add-brokers, brokers: [6], excludedTopics: "load-([0-6]|..)|__.*"}
END
}
move_fast() { throttle 50Mi && ctl wait kafkarebalance/spread --timeout 15m && ready; }

large_up
ticks=$(daemon_ticks)
under_load "half a minute without a change" sleep 30
note "the daemon at rest: $(($(daemon_ticks) - ticks))0 ms of CPU in $took s"
ticks=$(daemon_ticks) began=$SECONDS

mark
under_load "a roll" roll_brokers
check "each partition has its preferred leader after a roll" prints 0 load unpreferred
check "the roll has started each broker once" same 3 "$(all_logs | grep -c 'Kafka Server started')"
check "no broker recovers its logs after a roll" lacks "no clean shutdown file" -- all_logs
note "a host logged $(node_log h2 | wc -l) lines during the roll"

mark
before=$(pids_on h1 h3)
under_load "the recovery of a killed broker" kill_broker h2
check "the log of a killed broker shows its recovery" eval 'node_log h2 | contains "no clean shutdown file"'
check "millctl wait shows how far the recovery is" grep -E 'loading logs: [0-9]+ of [0-9]+' "$scratch/progress"
check "a killed broker starts only once" same 1 "$(node_log h2 | grep -c 'Kafka Server started')"
check "a killed broker restarts no node on another host" same "$before" "$(pids_on h1 h3)"

under_load "the patching of a host" patch_host h3
check "all replicas are in sync after a host was patched" prints 0 load lagging

under_load "the start of a fourth broker" add_broker
under_load "a minute of moves at 200 KiB/s" move_slowly
# The status has no rate between two batches.
check "partitions move at the given rate" wait_for 20 "the rate" eval 'ctl describe kafka my-cluster | grep -E "200(\.0)? KiB/s"'
under_load "a rebalance" move_fast
check "the fourth broker has more than 100 replicas" test "$(replicas_on 6)" -gt 100

note "the daemon during the changes: $(($(daemon_ticks) - ticks))0 ms of CPU in $((SECONDS - began)) s; $(daemon status | grep -E 'VmHWM|VmRSS' | xargs)"
check "every acknowledged message and every committed offset is read" load verify
note "$(cat "$scratch/check"); the journey took $SECONDS s"
