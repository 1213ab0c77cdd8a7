# A machine with the local volume of a broker is lost. The status and start-empty say how to replace it, and that works.
# worlds: pods
# needs: nothing
# leaves: changed

broker=my-cluster-kafka-2

start_empty_advises() { wait_for 60 "the advice" refuses "$1" millctl start-empty "$broker" --yes; } # TEXT

set_up "a second machine" node add 2
for i in 0 1 2; do
        set_up "a local volume" local_volume "data-my-cluster-kafka-$i" $((i / 2 + 1)) "$scratch/local-$i"
done
set_up "a local volume" local_volume data-my-cluster-voter-100 1 "$scratch/local-voter"
# The broker returns on the other machine, and so would change its rack.
must "three brokers and a controller become ready" eval 'cluster_brokers 3 | sed "s/, rack: {[^}]*}//" | res apply -f - && settled && find_bootstrap'
must "a topic takes messages" eval 'new_topic kept 3 3 && fill kept 100'
check "start-empty advises no replacement for a node that runs" start_empty_advises "is known to have lost its data"

must "the second machine loses its power" node kill 2
check "start-empty names the machine that does not report" start_empty_advises "'kubectl delete node node2'; only if its volume is tied to a machine"
check "its node is not shown as running" eval 'millctl describe kafka my-cluster | grep "$broker  unknown"'
must "the machine is deleted" kubectl delete node node2
check "the status has the command that replaces the volume" ready_says "delete-pod-and-pvc=true'; the scheduler says"
note "$(ready_message)"
check "start-empty has that command too" start_empty_advises "statefulset $broker strimzi.io/delete-pod-and-pvc=true"
must "the advised command replaces the claim" replaced "pvc/data-$broker" run_advised "kubectl annotate"
check "the cluster recovers" eval 'settled && status_becomes verdict.state Healthy'
check "each partition has three replicas in sync" partitions_get kept 'map(.isrs | length)' '[3,3,3]'
check "no message is lost" holds kept 300
