# In the layout of "millctl init", a machine is lost with the local volumes of a broker and a controller. One approval replaces them.
# Then a second machine is lost, and the annotation does the same, but only when its Node is deleted.
# worlds: pods
# needs: nothing
# leaves: changed
# builds: confluent-kafka
. "$worlds/../stack/tenants.sh"

listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"

cluster_split() {
        pool kafka 3 broker
        resource KafkaNodePool voter "replicas: 3, roles: [controller], $jvm, storage: {$claim}" "strimzi.io/next-node-ids: '[100-102]'"
        kafka_resource "min.insync.replicas: 2" "" "entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaUser ann "authentication: {type: scram-sha-512}"
}
start_empty_advises() { wait_for 60 "the advice" refuses "$1" millctl start-empty my-cluster-kafka-2 --yes; } # TEXT
volumes() { kubectl get pvc "data-my-cluster-kafka-$1" "data-my-cluster-voter-10$1" -o 'jsonpath={.items[*].spec.volumeName}'; } # INDEX
keeps_volumes() { same "local-data-my-cluster-kafka-$1 local-data-my-cluster-voter-10$1" "$(volumes "$1")"; }                  # INDEX
check_recovery() { # INDEX
        local began=$SECONDS
        must "both claims are replaced" wait_for 400 "new claims" eval "volumes $1 | grep -v local- | grep '. .'"
        must "the cluster recovers" eval 'settled 400 && status_becomes verdict.state Healthy 120'
        note "that took $((SECONDS - began)) s"
        check "each partition has three replicas in sync" partitions_get kept 'map(.isrs | length)' '[3,3,3]'
        check "the quorum has three voters that follow" eval 'kafka_tool org.apache.kafka.tools.MetadataQuorumCommand describe --replication |
                grep -c "Leader\|Follower" | grep -x 3'
        check "the load goes on" load_goes_on
}

for i in 1 2; do set_up "another machine" node add $((i + 1)); done
for i in 0 1 2; do
        set_up "a local volume" local_volume "data-my-cluster-kafka-$i" $((i + 1)) "$scratch/broker-$i"
        set_up "a local volume" local_volume "data-my-cluster-voter-10$i" $((i + 1)) "$scratch/voter-$i"
done
cluster_up split
must "a topic takes messages" eval 'ready kafkauser/ann && new_topic kept 3 3'
must "the load starts" load_start_as ann kept
check "start-empty advises no replacement for a node that runs" start_empty_advises "is known to have lost its data"

# --- with the approval

must "the third machine loses its power" node kill 3
check "start-empty names the machine that does not report" start_empty_advises "'kubectl delete node node3'; only if its volume is tied to a machine"
check "its node is not shown as running" eval 'millctl describe kafka my-cluster | grep "my-cluster-kafka-2  unknown"'
# No new pod may come to the machine that is lost next.
must "the machine is deleted" eval 'kubectl cordon node2 && kubectl delete node node3'
must "the status offers one approval for both nodes" status_becomes \
        'approvals // [] | map(.reason + ": " + .loss | test("^StartEmpty: .*my-cluster-kafka-2 and my-cluster-voter-102"))' '[true]' 240
check "start-empty has the command for one node" start_empty_advises "statefulset my-cluster-kafka-2 strimzi.io/delete-pod-and-pvc=true"
check "nothing is replaced unasked" keeps_volumes 2
must "the user approves" annotate kafka my-cluster "millrace.io/approve=$(status 'approvals[0].token')"
check_recovery 2

# --- with the annotation

must "the user sets a time" annotate kafka my-cluster millrace.io/replace-machine-after=10s
must "the second machine loses its power, and its pods are deleted" eval 'node kill 2 &&
        kubectl delete pod my-cluster-kafka-1-0 my-cluster-voter-101-0 --force'
must "the scheduler blames the volumes" ready_says "the scheduler says"
sleep 30
check "a machine whose Node exists keeps its volumes" keeps_volumes 1
must "its Node is deleted" kubectl delete node node2
check "the status says what millrace does" status_becomes 'remedies["replace-machine"].request["my-cluster-kafka-1"]' node2 120
check_recovery 1
load_stop
