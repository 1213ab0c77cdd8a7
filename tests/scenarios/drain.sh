# A machine has a broker and a controller, and both return only with it. Its drain ends, and the next machine's drain waits,
# also when the pods return while the daemon is down.
# worlds: three-machines
# needs: nothing
# leaves: changed

one_on_each_machine() { # POOL ROLE
        resource KafkaNodePool "$1" "replicas: 3, roles: [$2], $jvm, storage: {$claim}, template: {pod: {affinity: {podAntiAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname,
                labelSelector: {matchLabels: {strimzi.io/pool-name: $1}}}]}}}}"
}
separate() { one_on_each_machine kafka broker && one_on_each_machine voter controller && kafka_resource "min.insync.replicas: 2"; }
drain() { kubectl drain "$1" --pod-selector "strimzi.io/cluster=my-cluster${3:+,strimzi.io/pool-name=$3}" --delete-emptydir-data --timeout "$2"; } # MACHINE TIME [POOL]
drainable() { status_becomes 'conditions[] | select(.type == "Drainable").status' "$1" 180; }

must "three brokers and three controllers become ready" settle apply separate
find_bootstrap
must "a topic with three replicas is created" new_topic counted 3 3
must "the cluster becomes drainable" drainable True
check "no stock alert fires on a drainable cluster" wait_for 60 "the end of all alerts" prints_nothing stock_alerts
must "the load starts" load_start counted

must "the broker of the first machine is evicted, and finds no other" eval 'drain node1 120s kafka && drainable False'
check "the controller beside that broker is evicted too" drain node1 120s
check "the next machine keeps its broker" refuses "disruption budget" drain node2 8s kafka
check "the next machine keeps its controller" refuses "disruption budget" drain node2 8s voter
check "writes go on beside the drained machine" load_goes_on
must "the pods return while the daemon is down" eval 'daemon_kill && kubectl uncordon node1 node2 && wait_for 180 "six ready pods" slowly are_ready 6'
check "a ready pod does not free the next broker before the daemon has seen it catch up" refuses "disruption budget" drain node2 8s kafka
must "the cluster is drainable again with the daemon" eval 'kubectl uncordon node2 && daemon_up && settles && drainable True'
check "the next machine is drained then" drain node2 120s
check "writes go on beside the second drained machine" load_goes_on
load_stop
