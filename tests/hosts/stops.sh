#!/bin/bash
# Three combined nodes on two hosts. A frozen broker is restarted as its livenessProbe says, but not while it starts, and an
# unreachable one is left alone. Deleting the cluster does not wait for a stop timeout, even if the quorum is lost.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/several.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

export MILLRACE_VERSIONS=4.3.1
sed -e '/^  storage:/q' -e '/tls: true/d' "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" >"$spec"

journals() {
        local name
        for name in h1 h2; do on "$name" journalctl --no-pager -o cat --since "@$mark"; done
}
logged() { journals | grep -c -- "$1"; } # REGEX
pid() { on "$small" systemctl show -P MainPID "$unit"; }
is_new_java() { [ "$(pid)" != "$1" ] && same java "$(on "$small" cat "/proc/$(pid)/comm")"; } # FORMER-PID
# A probe that fails all this time would have killed a node twice over.
let_probes_run() { sleep 8; }
filter() { on "$large" nft "$*"; }

test_liveness() {
        local all others frozen
        all=$(pids_on h1 h2) others=$(pids_on "$large")
        sed -i '/^    version:/a\    livenessProbe: {initialDelaySeconds: 0, timeoutSeconds: 1, periodSeconds: 1, failureThreshold: 2}' "$spec"
        check "a strict livenessProbe is applied" eval 'ctl apply -f - <"$spec" && settled'
        check "that restarts no node" same "$all" "$(pids_on h1 h2)"
        mark
        frozen=$(pid)
        on "$small" kill -STOP "$frozen"
        check "a frozen broker is restarted" wait_for 30 "a new process" is_new_java "$frozen"
        frozen=$(pid)
        on "$small" kill -STOP "$frozen"
        check "its log says why, with the threshold of the spec" same 1 "$(logged '^ERROR the node hangs.* after 2 failed')"
        check "it is frozen again before it has recovered its logs" same activating "$(on "$small" systemctl show -P ActiveState "$unit")"
        check "a firewall drops new connections to the other brokers" filter \
                'add table inet test; add chain inet test in { type filter hook input priority 0; };' \
                'add rule inet test in tcp dport 9090-9199 tcp flags == syn drop'
        let_probes_run
        check "the broker that recovers is left alone" same "$frozen" "$(pid)"
        filter delete table inet test
        on "$small" kill -CONT "$frozen"
        check "the cluster becomes ready" settled
        check "the other brokers kept running" same "$others" "$(pids_on "$large")"
        check "an event tells of the restart" event_says "Warning * the node hangs*"
}

delete() { # WHAT
        local from
        from=$(seconds)
        mark
        check "$1: the cluster is deleted" ctl delete --timeout 700s -f - <"$spec"
        note "$1: gone after $(since "$from") s; $(logged 'still listens after') of the nodes were killed"
        check "$1: no node is left" prints_nothing eval 'units_on h1 && units_on h2'
        check "$1: no node ran into its stop timeout" same 0 "$(logged "stop-sigterm' timed out\|Timed out waiting for the controller")"
}

test_deletion() {
        local other
        delete "with a quorum"
        check "a majority has shut down cleanly" test "$(logged 'BrokerServer.*shut down completed')" -ge 2
        check "the cluster is applied again" eval 'ctl apply -f - <"$spec" && settled 300'
        check "it has its messages" wait_for 60 "the messages" eval 'same 100 "$(h1 kcat -C -q -e -b h1:9092 -t demo | wc -l)"'
        check "it is paused" ctl annotate kafka my-cluster strimzi.io/pause-reconciliation=true
        for other in $(units_on "$large"); do
                on "$large" sh -c "systemctl stop --no-block $other; systemctl kill -s KILL $other"
        done
        delete "without a quorum"
        check "the node that waited for the quorum was killed" same 1 "$(logged "$unit is killed")"
}

hosts_fresh h1 h2
check "two hosts are added" ctl host add root@h1 root@h2 || bail "there are no hosts"
check "the cluster becomes ready" eval 'ctl apply -f - <"$spec" && settled 300' || bail "there is no cluster"
check "it takes messages" passes h1:9092 demo
small=h1 large=h2
[ "$(units_on h1 | wc -l)" = 1 ] || small=h2 large=h1
unit=$(units_on "$small")
test_liveness
test_deletion
