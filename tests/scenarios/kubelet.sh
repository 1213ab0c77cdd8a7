# A requested restart waits for a node that is down. The kubelet restarts, then falls silent, and the daemon restarts meanwhile.
# None of that lets the restart through, and no write fails. From Kubernetes 1.35, a kubelet that restarts changes no status.
# worlds: pods
# needs: combined 3
# leaves: changed

pod=my-cluster-dual-0-0
of_pod() { kubectl get pod "$pod" -o json | jq -r "$1"; } # FILTER
is_kept() { same "$uid null" "$(of_pod '"\(.metadata.uid) \(.metadata.deletionTimestamp)"')"; }
restart_waits() { millctl plan -o wide | contains "my-cluster-dual-1 is not ready"; }
forgets() { [ "$(kubelet --version | cut -d. -f2)" -le 34 ]; }

# The kubelet is frozen when it has reported the container as not started, so that this status lasts.
catch_kubelet() {
        local watch caught
        timeout 30 kubectl wait "pod/$pod" --timeout 25s --for 'jsonpath={.status.containerStatuses[0].started}=false' &
        watch=$!
        sleep 1
        node kubelet 1 TERM && wait "$watch" && node kubelet 1 STOP || return
        sleep 1
        caught=$(of_pod '.status.containerStatuses[0].started')
        [ "$caught" = false ] || node kubelet 1 CONT
        same false "$caught"
}

uid=$(of_pod .metadata.uid)
must "a topic with three replicas is created" new_topic counted 3 3 "min.insync.replicas: 2"
must "a quota keeps a node down" eval 'kubectl create quota none --hard pods=0 &&
        kubectl wait quota none --for "jsonpath={.status.hard.pods}=0" && kubectl delete pod my-cluster-dual-1-0'
must "the load starts" load_start counted
must "the restart of another node is asked for, and waits" eval 'millctl restart my-cluster-dual-0 && wait_for 60 "the wait" restart_waits'
# A younger pod is spared as one that may still be starting.
sleep "$(of_pod '[.metadata.creationTimestamp | fromdate + 125 - now, 0] | max')"

if forgets; then
        must "a kubelet that restarts reports the running container as not started" wait_for 90 "that status" catch_kubelet
else
        must "the kubelet restarts, and falls silent" eval 'node kubelet 1 TERM && sleep 10 && node kubelet 1 STOP'
fi
sleep 10
must "the pod is not deleted" is_kept
check "the restart still waits for the node that is down" wait_for 30 "the wait" restart_waits
millctl describe kafka my-cluster
must "the daemon is killed" kill_daemon
check "the Node counts as not ready" wait_for 90 "the control plane" is_missed node1
check "for the new daemon, too, the restart waits for the node that is down" wait_for 30 "the wait" restart_waits
check "writes go on" load_goes_on
must "the kubelet goes on, and the pod becomes ready" eval 'node kubelet 1 CONT && kubectl wait "pod/$pod" --for condition=Ready --timeout 60s'
check "the pod is still not deleted" is_kept

before=$(processes_of dual-0)
must "the quota is removed" eval 'kubectl delete quota none && annotate statefulset my-cluster-dual-1 test/retry=now'
check "the restart happens when the other node is back" wait_for 240 "the restart" has_restarted "$before"
check "the cluster settles" settled 240
load_stop
