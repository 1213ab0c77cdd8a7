# A broker with a rack can start without the daemon after Kubernetes has gone from 1.34 to 1.35, and back. The server stays at 1.34.
# The daemon is told another version, and the pool's template stands in for the label that 1.35 gives a pod.
# worlds: pods
# needs: nothing
# leaves: nothing

zone=topology.kubernetes.io/zone
only=my-cluster-dual-0
binding=clusterrolebinding/strimzi-default-my-cluster-kafka-init

cluster_racked() { # [POD-LABELS]
        resource KafkaNodePool dual "replicas: 1, roles: [controller, broker], $jvm, storage: {$claim}, template: {pod: {metadata: {labels: {${1:-}}}}}"
        kafka_resource "" "rack: {topologyKey: $zone}"
}
daemon_believes() { daemon_kill && STRIMZI_KUBERNETES_VERSION="major=1"$'\n'"minor=$1" daemon_up && settled 120; } # MINOR
has_rack() { node exec 1 ctr -n k8s.io tasks exec --exec-id "rack$RANDOM" "$(processes | cut -d' ' -f2)" cat /run/millrace/server.properties | contains "broker.rack=$1"; } # RACK
is_back() { has_restarted "$1" && kubectl wait "pod/$only-0" --for=condition=Ready --timeout=2s && has_rack "$2"; } # PROCESS RACK
returns() { # RACK CMD...
        local before
        before=$(processes)
        "${@:2}" && wait_for 150 "the broker" is_back "$before" "$1"
}
asks() { kubectl get "$1" -o 'jsonpath={..initContainers[*].name}' | contains place; } # OBJECT
end_pod() { kubectl delete pod "$only-0" --timeout=90s; }

must "the machine gets a zone" kubectl label --overwrite node node1 "$zone=a"
cluster_up racked
running=$(processes)

must "the daemon sees 1.35" daemon_believes 35
check "the upgrade restarts no broker" still_run "$running"
check "the binding stays under a pod from before the upgrade" kubectl get "$binding"
daemon_kill
check "after the upgrade, a killed broker returns with its rack" returns a signal_node KILL "$only"

must "the daemon runs again" daemon_believes 35
must "the next pod has the zone as a label" settle apply cluster_racked "$zone: a"
check "the set stops asking once its pod has the label" wait_for 30 "the template" lacks place -- kubectl get "sts/$only" -o 'jsonpath={.kind} {..initContainers[*].name}'
check "the binding stays while that pod has the init container" eval "asks pod/$only-0 && kubectl get $binding"
check "a pod without the init container has its rack" returns a end_pod
check "the binding goes with the last pod that asks" wait_for 30 "the removal" is_absent kubectl get "$binding"

running=$(processes)
must "the daemon sees 1.34 again" daemon_believes 34
check "the rollback restarts no broker" still_run "$running"
daemon_kill
check "after the rollback, a killed broker returns with its rack" returns a signal_node KILL "$only"
must "the machine gets a zone that only the API tells" kubectl label --overwrite node node1 "$zone=b"
check "after the rollback, a new pod reads its zone from the API" returns b end_pod

must "the daemon starts" daemon_up
must "the cluster is deleted" eval 'cluster_racked | kubectl delete -f - && wait_for 120 "its end" prints_nothing kubectl get pods,pvc,secrets -o name'
