# Three brokers become four under load, and autoRebalance fills the new one. One rebalance then empties a broker, and another
# balances all again while the daemon is killed. A reassignment with Kafka's own tool leaves the cluster ready.
# worlds: one-host pods
# needs: brokers 3
# leaves: cluster

request=my-cluster-rebalance
rebalance=kafkarebalance/$request
replicas_on() { partitions "${2:-.*}" "[.[].replicas[] | select(. == $1)] | length"; } # BROKER [TOPIC]
places() { partitions '.*' '.[] | "\(.topic)-\(.partition) \(.replicas | join(","))"' | sort; }
proposed() { field "$rebalance" '.status.proposal.moves | to_entries[] | "\(.key)-\(.value | split(" ")[] | sub(":.*>"; " "))"' | sort; }
moves() { partitions_get filled 'any(.replicas | length > 2)' true; }
preferred_lead() { partitions_have '.*' 'map(select(.leader != .replicas[0]))' '[]'; }
map_gets() { wait_for 60 "the ConfigMap" eval "same $2 \"\$(res get configmap $request -o json | jq -r ${1@Q})\""; } # FILTER VALUE
by_command() { millctl rebalance my-cluster "$@" --timeout 480s; }
reaches() { res wait "$rebalance" "--for=condition=$1" --timeout 480s; } # CONDITION

# On Kubernetes the user writes the resource, and on hosts the command does.
propose() { # [MODE BROKER]
        if on_hosts; then
                by_command "$@"
        else
                apply resource KafkaRebalance "$request" "${1:+mode: $1, brokers: [$2]}" && reaches ProposalReady
        fi
}
approve() { annotate kafkarebalance "$request" strimzi.io/rebalance=approve; }
run_proposal() { if on_hosts; then by_command approve; else approve && reaches Ready; fi; }

reassign() { # ARGUMENT...
        kafka_tool org.apache.kafka.tools.reassign.ReassignPartitionsCommand --reassignment-json-file "$scratch/move.json" "$@"
}
under_replicated_is() { same "$1" "$(metrics | awk '/^millrace_partitions_under_replicated/ {print $NF}')"; }

must "two topics with two replicas are created" eval 'new_topic counted 6 2 && new_topic filled 6 2'
must "a topic takes 30 MB" fill filled 5000
must "a group reads the topic of 30 MB" group_reads filled 30000
must "the load starts" load_start counted

# A host refuses it at once.
on_hosts || check "an invalid rebalance says what it lacks" eval 'apply resource KafkaRebalance invalid "mode: add-brokers" &&
        wait_for 30 "its status" eval "kubectl get kr invalid -o wide | contains \"needs brokers\""'
must "autoRebalance is turned on" settle apply cluster_brokers 3 2 "cruiseControl: {autoRebalance: [{mode: add-brokers}]}"
must "a fourth broker is added" res scale kafkanodepool kafka --replicas=4
check "the status announces the automatic rebalance" status_becomes autoRebalance.state RebalanceOnScaleUp
must "millctl wait returns after the scale-up" millctl wait kafka my-cluster --timeout 800s
check "the automatic rebalance has ended when millctl wait returns" status_is autoRebalance.state Idle
check "the new broker has about a quarter of 33 replicas" test "$(replicas_on 3)" -ge 6
check "the preferred leaders lead after the automatic rebalance" preferred_lead

if on_hosts; then
        check "millctl rebalance approve fails without a proposal" refuses "no proposal to approve" by_command approve
        check "millctl rebalance fails for an unknown broker" refuses "has no broker 7" by_command remove-brokers 7
fi
before=$(places)
must "a proposal to empty broker 1 becomes ready" propose remove-brokers 1
# A partition has 4.8 MiB.
check "the proposal counts the megabytes to move off broker 1" is "$rebalance" "(.status.optimizationResult.dataToMoveMB - 4.8 * $(replicas_on 1 filled)) | fabs < 2" true
check "the proposal's ConfigMap shows broker 1 without replicas afterwards" map_gets '.data["brokerLoad.json"] | fromjson["1"].replicas.after' 0
check "nothing moves before the approval" same "$before" "$(places)"
must "the approved proposal runs" run_proposal
check "broker 1 is empty after the rebalance" same 0 "$(replicas_on 1)"
must "the finished rebalance is deleted" res delete kafkarebalance "$request"
on_hosts || kubectl delete kafkarebalance invalid >/dev/null
check "a rebalance's ConfigMap is deleted with the rebalance" wait_for 120 "its end" is_absent res get configmap "$request"

places >"$scratch/before"
must "a full rebalance is proposed" propose
approved=$(proposed)
must "an annotation limits the replication rate" throttle 20Ki
must "an annotation approves the full rebalance" approve
must "the full rebalance moves partitions" moves
check "the approving annotation is removed" becomes "$rebalance" '.metadata.annotations["strimzi.io/rebalance"]' null
must "the daemon is killed during the rebalance" kill_daemon
check "the next daemon goes on with the rebalance" becomes "$rebalance" .status.state Rebalancing
must "an annotation raises the replication rate" throttle 20Mi
must "the full rebalance becomes ready" reaches Ready
check "exactly the approved moves ran" same "$approved" "$(places | comm -13 "$scratch/before" -)"
check "the preferred leaders lead after the full rebalance" preferred_lead
check "the rebalance's ConfigMap has the progress" map_gets .data.completedByteMovementPercentage 100
check "no throttle or lowered min.insync.replicas remains after the rebalances" moves_left_nothing

partitions filled '{version: 1, partitions: [.[0] | {topic, partition, replicas: (.replicas + ([range(4)] - .replicas)[:1])}]}' >"$scratch/move.json"
must "an administrator adds a replica with Kafka's tool" eval 'reassign --execute --throttle 10000 && moves'
check "the cluster stays ready during the administrator's copy" millctl wait kafka my-cluster --for=condition=Ready --timeout 60s
check "no partition counts as under-replicated during the administrator's copy" wait_for 70 "the metric" under_replicated_is 0
check "the administrator's copy is still running" partitions_have filled 'any((.isrs | length) < (.replicas | length))' true
must "the administrator cancels the copy" reassign --cancel

check "the group goes on from its offsets" eval 'fill filled 10 && group_reads filled 60'
check "the moved topic has every message" holds filled 30060
load_stop
must "the scenario's resources are deleted" eval 'res delete kafkarebalance "$request" && delete_topics counted filled &&
        annotate kafka my-cluster millrace.io/replication-throttle-'
