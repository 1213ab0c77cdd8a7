# A user recovers a lost quorum from a machine that has only kubectl and millctl. One controller has lost its claim and one its
# data, and the survivor has crashed. The command is interrupted twice, and the daemon loses its state in between.
# worlds: installed
# needs: combined 3
# leaves: cluster

# With a /run that has only the kubeconfig, millctl finds no daemon's socket, as on a user's machine.
outside=(unshare --mount sh -ec 'cd "${KUBECONFIG%/*}" && mount -t tmpfs run /run && mkdir -p "$PWD" && mount --no-canonicalize --bind . "$PWD"
        cd / && exec "$@"' - "$MILLRACE_BUILD/millctl" recover-quorum my-cluster)
sets() { kubectl get statefulsets -o json | jq -cS '[.items[].spec]'; }
write() { partitions_get orders 'map(.isrs | length)' '[3,3,3]' && fill orders 100; }
interrupt_at() { # REGEX
        local pid status=0
        : >"$scratch/said"
        "${outside[@]}" --yes >"$scratch/said" 2>&1 &
        pid=$!
        wait_for 600 "'$1'" eval "grep -qzE ${1@Q} $scratch/said || ! kill -0 $pid" || status=$?
        kill "$pid" || status=1
        cat "$scratch/said"
        return $status
}

# Both freeze first, so that Kafka still lists each as in sync.
lose_majority() {
        signal_node STOP my-cluster-dual-1 && signal_node STOP my-cluster-dual-2 &&
                in_claim data-my-cluster-dual-2 "rm -r kafka-log2" && kubectl delete --wait=false pvc/data-my-cluster-dual-1 &&
                signal_node KILL my-cluster-dual-2 && signal_node KILL my-cluster-dual-0 &&
                kubectl delete --grace-period=1 pod/my-cluster-dual-1-0 && kubectl wait --for=delete --timeout=5m pvc/data-my-cluster-dual-1
}

must "a topic with three replicas takes messages" eval 'millctl kafka topics create orders -p 3 -r 3 --set min.insync.replicas=2 && write'
check "recover-quorum says that a working quorum needs no recovery" refuses "needs no recovery" "${outside[@]}" --yes
check "in the daemon's pod, recover-quorum asks for the user's kubectl" refuses "needs your own kubectl" millctl recover-quorum my-cluster
before=$(sets)
must "two of three controllers lose their disks, and the survivor crashes" lose_majority
must "a warning reports the lost majority" wait_for 120 "the warning" warns "QuorumLost: 2 of 3"
check "without --yes, recover-quorum names the best survivor" refuses "The log of my-cluster-dual-0 ends" "${outside[@]}"
check "without --yes, recover-quorum changes no StatefulSet" same "$before" "$(sets)"

must "a recovery is interrupted while a pod is replaced" interrupt_at "only sleeps"
must "a recovery is interrupted while temporary controllers run" interrupt_at "temporary controllers.*Waiting"
sed 's/^/# /' "$scratch/said"
must "the daemon loses its state" kill_daemon
check "the lost nodes stay held after the daemon loses its state" wait_for 60 "the holds" eval 'same 2 "$(millctl list holds | grep -c "recover has not finished")"'
CHECK_LINES=60 must "a repeated recover-quorum recovers the quorum" "${outside[@]}" --yes
sed 's/^/# /' "$scratch/check"
must "the cluster settles after the recovery" settles 600
check "no node is held after the recovery" says "No node is held" millctl list holds
check "the StatefulSets after the recovery are as before the loss" same "$before" "$(sets)"
check "all 300 messages can be read after the recovery" holds orders 300
check "the recovered cluster takes new messages" eval 'write && holds orders 600'
must "the scenario's topic is deleted" millctl kafka topics delete orders --yes
