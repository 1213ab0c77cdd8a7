# A machine has a broker and a controller, and both return only with it. Its drain ends, and the next machine's drain waits.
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
must "the load starts" load_start counted

must "the broker of the first machine is evicted, and finds no other" eval 'drain node1 120s kafka && drainable False'
check "the controller beside that broker is evicted too" drain node1 120s
check "the next machine keeps its broker" refuses "disruption budget" drain node2 8s kafka
check "the next machine keeps its controller" refuses "disruption budget" drain node2 8s voter
check "writes go on beside the drained machine" load_goes_on
must "the cluster is drainable again with that machine" eval 'kubectl uncordon node1 node2 && settles && drainable True'
load_stop
