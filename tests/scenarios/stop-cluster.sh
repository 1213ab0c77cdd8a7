# A whole cluster stops under load, stays down, and starts with all its messages. Hosts run three combined nodes, lose their power
# meanwhile, and also start without the daemon. Pods run brokers beside a controller or ZooKeeper.
# worlds: one-host pods
# needs: nothing
# leaves: changed

stop_cluster() {
        if on_hosts; then
                millctl stop kafka my-cluster --timeout 8m
        else
                annotate kafka my-cluster "millrace.io/stop=$(field kafka/my-cluster .metadata.namespace)/my-cluster" &&
                        kubectl wait kafka/my-cluster --for=condition=Stopped --timeout=2m
        fi
}
start_cluster() {
        if on_hosts; then millctl start kafka my-cluster; else annotate kafka my-cluster millrace.io/stop- && settled; fi
}
stays_down() { millctl wait kafka/my-cluster --for=condition=Stopped --timeout 20s && prints_nothing processes; }
# Kafka writes this file once it has flushed all logs.
ended_cleanly() { # NODE
        local test='ls kafka-log*/.kafka_cleanshutdown'
        if on_hosts; then h1 sh -c "cd /var/lib/millrace-data/data-$1/data && $test"; else in_claim "data-$1" "$test"; fi
}
what_stays() { claims && status listeners && status clusterId; }

if on_hosts && ! has_zookeeper; then cluster_up combined 3; else cluster_up brokers 2 1; fi
must "the load starts" eval 'new_topic counted 6 2 && load_start counted'
brokers=$(nodes | grep -E 'kafka|dual') before=$(what_stays) from=$SECONDS

must "the cluster stops" stop_cluster
note "the stop took $((SECONDS - from)) s"
! on_hosts || note "$(h1 journalctl -u 'kafka@*' -o cat | grep -c 'Timed out waiting for the controller to approve') nodes waited in vain for the quorum"
for broker in $brokers; do
        check "$broker has shut down cleanly" ended_cleanly "$broker"
done
check "the verdict is Stopped" status_is verdict.state Stopped
if on_hosts; then
        must "the host loses its power, and boots" eval 'host crash h1 && host boot h1'
        check "no node has started at boot" prints_nothing h1 journalctl -q -b -u 'kafka@*' -u 'zookeeper@*'
else
        must "a new daemon starts" kill_daemon
fi
check "the cluster stays down" wait_for 60 "the daemon" stays_down
check "claims and addresses stay" same "$before" "$(what_stays)"
note "$(millctl describe kafka my-cluster)"

must "the cluster starts" start_cluster
check "the load goes on" load_goes_on
load_stop may-fail

if on_hosts; then
        mapfile -t units < <(running_units h1 | cut -d' ' -f1)
        check "the nodes start at boot again" same enabled "$(h1 systemctl is-enabled "${units[@]}" | sort -u)"
        from=$SECONDS
        must "the cluster stops again" stop_cluster
        note "the stop took $((SECONDS - from)) s"
        must "the nodes start without the daemon" eval 'h1 systemctl stop millraced && h1 systemctl enable --now "${units[@]}"'
        before=$(processes)
        must "the daemon returns" settle h1 systemctl start millraced
        check "the daemon reports the start" warns StartedByHand
        check "the daemon leaves the nodes running" still_run "$before"
fi
