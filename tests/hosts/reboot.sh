#!/bin/bash
# What stands around a cluster ends: the host in good order, the host without warning, the daemon without ending. Three
# ZooKeeper nodes and three brokers are there again by themselves, and a producer with acks=all on another host loses
# nothing.
. "$(dirname "$0")/../worlds/one-host.sh"

spec=$scratch/spec.yaml

# A process that does not end and does nothing: systemd ends it after WatchdogSec=, which is 30 s.
test_watchdog() {
        local before pid
        before=$(all_pids)
        pid=$(property millraced MainPID)
        mark
        h1 kill -STOP "$pid"
        from=$(seconds)
        check "a daemon that hangs is restarted" wait_for 50 "a new daemon" started_anew millraced "$pid"
        note "a new daemon $(since "$from") s after the other stood still"
        check "the journal names the watchdog as the cause of the daemon's restart" journal_says "Watchdog timeout"
        calm "the cluster settles after the daemon hung"
        check "the daemon's hang has restarted no node" kept_running "$before"
}

# Brokers hand over before they go, which needs ZooKeeper: the stop timeout of a broker is 900 s, and nothing waits for it.
test_poweroff() {
        mark
        from=$(seconds)
        check "the host is shut down" host poweroff h1
        took=$(since "$from")
        note "the host was off after $took s"
        check "the host with brokers and ZooKeeper shuts down in under 90 s" [ "${took%.*}" -lt 90 ]
        check "the host boots after the shutdown" host boot h1
        calm "the cluster settles after the host was shut down"
        check "no node had to be killed during the shutdown" lacks "stop-sigterm.*timed out\|Main process exited, code=killed" -- nodes_log
        check "no ZooKeeper node began to stop before the last broker had stopped" zookeeper_went_last
        check "the daemon does not log the shutdown as a node stopped by hand" lacks "stopped by hand" -- journal_says .
        note "Ready $(since "$from") s after it was told to shut down"
}
nodes_log() { h1 journalctl -u 'kafka@*' -u 'zookeeper@*' --no-pager -o cat --since "@$mark"; }
stopped() { h1 journalctl -u "$1" --no-pager -o short-unix --since "@$mark" | sed -n "s/^\([0-9.]*\) .* systemd\[1\]: $2 .*/\1/p" | sort -n; } # UNITS WORD
zookeeper_went_last() {
        local last first
        last=$(stopped 'kafka@*' Stopped | head -n 3 | tail -n 1)
        first=$(stopped 'zookeeper@*' Stopping | head -n 1)
        echo "the last broker had stopped at $last, the first ZooKeeper node began to at $first"
        awk -v a="$last" -v b="$first" 'BEGIN {exit !(a > 0 && a <= b)}'
}

test_reboot() {
        check "the host loses its power, and boots" eval 'host crash h1 && host boot h1'
        calm "the cluster settles after the host lost power"
        note "Ready $(since "$from") s after the power failure"
}

test_reboot_alone() {
        h1 systemctl disable -q millraced
        check "the host loses its power again, with the daemon disabled" eval 'host crash h1 && host boot h1'
        check "the disabled daemon does not run after the boot" is_state millraced inactive
        check "all three brokers serve without the daemon" wait_for 180 "the brokers" eval 'same 3 "$(broker_count h1:9092)"'
        check "the load goes on without the daemon" wait_for 180 "acknowledgements" acked_more
        before=$(property "$(kafka 1)" MainPID)
        h1 kill -KILL "$before"
        check "systemd restarts a killed broker without the daemon" wait_for 120 "broker 1" started_anew "$(kafka 1)" "$before"
        before=$(all_pids)
        mark
        h1 systemctl enable -q --now millraced
        calm "the cluster settles after the daemon is enabled again"
        check "the daemon restarts no node when it is enabled again" kept_running "$before"
        check "the daemon reports the broker that restarted while it was not running" tells \
                "Warning Repaired my-cluster-kafka-1: my-cluster-kafka-1 ended by itself and was started again: *while millraced was not running; see the log of kafka@my-cluster-kafka-1.service"
}

grace=6
world_up
host up h2 || bail "the second host does not boot"
setting "grace_seconds: $grace"
example kafka-persistent >"$spec"
check "a cluster is applied" ctl apply -f - <"$spec"
check "the cluster becomes ready" settled 300
check "a producer starts" load_begin load
test_watchdog
test_poweroff
from=$(seconds)
test_reboot
test_reboot_alone
load_end "shutdowns and reboots"
