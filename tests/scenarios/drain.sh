# kubectl drains three machines in a row, and each broker catches up slowly. No write fails, also if the daemon is down meanwhile.
# A broker that keeps exiting holds no drain, and millrace's own roll passes. With MILLRACE_SAFE_DRAIN=false, writes must fail.
# worlds: three-machines
# needs: spread
# leaves: changed

drain() { # MACHINE: the pods of DNS stay
        kubectl drain "$1" --pod-selector strimzi.io/cluster=my-cluster --delete-emptydir-data --timeout "${2:-300s}"
}
# The broker misses 8 MB. The throttle lets about 2 MB through in each of its windows of 11 seconds.
# It stays away for replica.lag.time.max.ms. If it returns sooner, the leader holds the high watermark for it, and writes wait.
maintain() { # MACHINE
        drain "$1" && seq -f %01000g 8000 | kcat -P -t counted -p 0 -X acks=1 -X batch.size=50000 && sleep 30 && kubectl uncordon "$1"
}
throttle_broker() { kafka_tool kafka.admin.ConfigCommand --alter --entity-type brokers --entity-name "$1" --add-config leader.replication.throttled.rate=100000; }
in_sync() { partitions_have counted '.[0].isrs | length' "$1"; }
pod_on() { kubectl get pods -l strimzi.io/cluster=my-cluster --field-selector "spec.nodeName=$1" -o 'jsonpath={.items[0].metadata.name}'; }
may_evict() { # MACHINE
        local pod
        pod=$(pod_on "$1") && kubectl create --raw "/api/v1/namespaces/default/pods/$pod/eviction?dryRun=All" -f - 2>&1 \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}}"
}
is_kept() { { may_evict "$1" || true; } | contains "disruption budget"; } # MACHINE
drainable() { status_becomes 'conditions[] | select(.type == "Drainable").status' "$1" 180; }
is_back() { wait_for 180 "three ready pods" are_ready 3; }

# millrace would clear the throttle of a KafkaTopic.
must "a topic with throttled replication is created" kafka_tool org.apache.kafka.tools.TopicCommand --create --topic counted --replication-factor 3 \
        --partitions 1 --config min.insync.replicas=2 --config 'leader.replication.throttled.replicas=*'
must "a topic with one replica and one with no spare replica are created" eval 'new_topic single 3 1 && new_topic pairs 3 2 "min.insync.replicas: 2"'
must "the brokers get a replication throttle" eval 'throttle_broker 0 && throttle_broker 1 && throttle_broker 2'
[ "${MILLRACE_SAFE_DRAIN:-}" != false ] || must "safe drains are turned off" annotate kafka my-cluster millrace.io/safe-drain=false
[ "${MILLRACE_SAFE_DRAIN:-}" = false ] || must "the cluster's condition Drainable becomes True" drainable True
must "the load starts" load_start counted -X message.timeout.ms=15000

must "the first machine is drained" maintain node1
must "the evicted broker's pod is ready again" is_back
check "the evicted broker is still out of sync when its pod is ready" in_sync 2
if [ "${MILLRACE_SAFE_DRAIN:-}" != false ]; then
        check "the status says what a drain waits for" eval "status 'conditions[] | select(.type == \"Drainable\").message' | contains 'is not ready'"
        check "millrace_drainable is 0 while a broker lags" eval 'metrics | grep "^millrace_drainable.* 0$"'
fi
must "the second machine is drained" maintain node2
must "the third machine is drained" maintain node3
must "the cluster settles after the drains" settles
load_stop
[ "${MILLRACE_SAFE_DRAIN:-}" != false ] || exit 0

must "Drainable becomes True again after the drains" drainable True
must "the daemon stops" daemon_kill
must "a machine is drained without the daemon" maintain node1
must "the evicted broker's pod becomes ready without the daemon" is_back
check "the budget refuses the next broker's eviction without the daemon" is_kept node2
check "the budget refuses the returned broker's eviction without the daemon" is_kept node1
must "the daemon starts again" daemon_up
check "the next machine may be drained once the broker has caught up" eval 'wait_for 180 "an eviction" may_evict node2 && in_sync 3'

pod=$(pod_on node3)
junk="kafka-log$(cut -d- -f4 <<<"$pod")/junk"
must "a stray directory keeps a broker from starting" eval 'in_claim "data-${pod%-0}" "mkdir $junk" && kubectl delete pod "$pod"'
must "the broker with the stray directory exits and is restarted" wait_for 180 "a restart" eval 'kubectl get pod "$pod" -o json | jq -e ".status.containerStatuses[0].restartCount > 0"'
check "the budget refuses another broker's eviction while one keeps exiting" is_kept node1
check "the machine of the broker that keeps exiting is drained" drain node3 90s
must "the cluster is drainable again once the stray directory is removed" eval 'in_claim "data-${pod%-0}" "rmdir $junk" && kubectl uncordon node3 && settles && drainable True'

before=$(processes)
must "an annotation asks for a roll" annotate kafka my-cluster strimzi.io/manual-rolling-update=true
must "all brokers restart in a roll with safe drains on" wait_for 400 "the roll" has_restarted "$before"
check "the cluster may be drained after the roll" eval 'settles && drainable True && may_evict node1'
check "no budget has refused a restart, and no step was slowed" lacks -e "disruption budget" -e "undoing each other" -- daemon_log
