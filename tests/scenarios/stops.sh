# A frozen broker is restarted as its livenessProbe says, and no other. Deleting the cluster does not wait for a stop timeout. A
# broker that starts or is unreachable is left alone, and a cluster without a quorum is deleted too.
# worlds: one-host
# needs: combined 3
# leaves: changed

probe='livenessProbe: {initialDelaySeconds: 0, timeoutSeconds: 1, periodSeconds: 2, failureThreshold: 2}'
unit=kafka@my-cluster-dual-0.service
freeze() { frozen=$(processes_of dual-0) && signal_node STOP my-cluster-dual-0; }
logged() { count_of "$1" h1 journalctl --no-pager -o cat --since "@$mark"; } # REGEX

test_probe() {
        must "the restarted broker is frozen again before it has recovered its logs" eval 'wait_for 30 Java \
                h1 sh -c "grep -x java /proc/\$(systemctl show -P MainPID $unit)/comm" && freeze && is_state $unit activating'
        check "the log says why the broker was restarted, with the threshold of the spec" same 1 "$(logged '^ERROR the node hangs.* after 2 failed')"
        must "a firewall drops new connections to the brokers" h1 nft 'add table inet test;
                add chain inet test in { type filter hook input priority 0; }; add rule inet test in tcp dport 9090-9199 tcp flags == syn drop'
        # A probe that fails all this time would have killed a node twice over.
        sleep 12
        check "the probe leaves a broker alone that recovers its logs" still_run "$frozen"
        h1 nft delete table inet test
        signal_node CONT my-cluster-dual-0
        check "an event tells of the frozen broker's restart" tells "Warning * the node hangs*"
}

is_deleted() { # WHICH
        mark
        must "a cluster $1 is deleted, and leaves no node" eval 'delete cluster_combined 3 && prints_nothing nodes'
        check "no node of a cluster $1 runs into its stop timeout" same 0 "$(logged "stop-sigterm' timed out\|Timed out waiting for the controller")"
}

test_deletion() {
        must "a topic takes messages" eval 'ctl kafka topics create kept -p 1 -r 3 && partitions_get kept ".[0].isrs | length" 3 && fill kept 100'
        is_deleted "with a quorum"
        check "a majority of the deleted nodes has shut down cleanly" test "$(logged 'BrokerServer.*shut down completed')" -ge 2
        cluster_up combined 3
        check "a deleted cluster that is applied again has its messages" wait_for 60 "the messages" holds kept 100
        must "the cluster is paused" annotate kafka my-cluster strimzi.io/pause-reconciliation=true
        h1 sh -c 'systemctl stop --no-block "$@"; systemctl kill -s KILL "$@"' - kafka@my-cluster-dual-{1,2}
        is_deleted "without a quorum"
        check "the deleted node that waited for the quorum was killed" same 1 "$(logged "$unit is killed")"
}

before=$(processes)
must "the cluster takes a strict livenessProbe" settle apply cluster_combined 3 "$probe"
check "a change of the livenessProbe restarts no node" still_run "$before"
mark

others=$(processes_of 'dual-[12]')
must "a frozen broker is restarted" eval 'freeze && wait_for 60 "a restart" has_restarted "$frozen"'
test_probe
must "the cluster settles after the frozen broker's restart" settled
check "the brokers that were not frozen kept running" still_run "$others"

test_deletion
