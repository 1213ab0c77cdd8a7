# The control plane goes from Kubernetes 1.34 to 1.35 under brokers with racks. From 1.35 on, a new pod gets its zone as a label.
# Each broker then returns with its rack, after a killed container and after a deleted pod.
# worlds: pods
# needs: nothing
# leaves: changed
# builds: kube/source

zone=topology.kubernetes.io/zone
brokers=(my-cluster-dual-{0,1,2})

server_is() { same "$1" "$(kubectl get --raw /version | jq -r '"\(.emulationMajor).\(.emulationMinor)"')"; } # RELEASE
is_back() { # NODE PROCESS
        has_restarted "$2" && kubectl wait "pod/$1-0" --for=condition=Ready --timeout=2s &&
                kubectl exec "$1-0" -c kafka -- grep -x broker.rack=zone-1 /run/millrace/server.properties
}
returns() { # CMD... NODE
        local node=${*: -1} before
        before=$(processes_of "${node#my-cluster-}")
        "$@" && wait_for 150 "$node" is_back "$node" "$before" && partitions_get orders 'map(.isrs | length)' '[3,3,3]'
}
end_pod() { kubectl delete pod "$1-0" --timeout=180s; } # NODE
asks_for_no_zone() { lacks -w place -- kubectl get "$@" -o 'jsonpath={..initContainers[*].name}'; } # OBJECT...

must "the server is of 1.34" server_is 1.34
cluster_up combined 3 "rack: {topologyKey: $zone}"
must "a topic takes messages" eval 'millctl kafka topics create orders -p 3 -r 3 && fill orders 100'
running=$(processes)

must "the control plane is upgraded" eval '"$kube/kube" upgrade "$MILLRACE_STACK" 1.35 && server_is 1.35'
# A daemon reads the version at its start, and then only once a minute.
must "the daemon has seen the new version" settle kill_daemon
check "the upgrade restarts no broker" still_run "$running"

daemon_kill
for broker in "${brokers[@]}"; do
        must "without the daemon, $broker returns with its rack after a kill" returns signal_node KILL "$broker"
done
must "the daemon runs again" daemon_up
for broker in "${brokers[@]}"; do
        must "$broker returns with its rack after its pod is deleted" returns end_pod "$broker"
done
check "no StatefulSet asks the API for the zone any more" wait_for 30 "the templates" asks_for_no_zone statefulsets
check "a pod that has only the label gets its rack" eval 'returns end_pod "$broker" && asks_for_no_zone "pod/$broker-0"'
check "the cluster settles with all messages" eval 'settled && holds orders 300'
