#!/bin/bash
# Three nodes on three machines meet each real fault once, under a load that counts. No write fails, and no message is lost.
# The simulator has the combinations.
# level: gate-kubernetes
# patience: 2400
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/three-machines.sh"

pod_of() { echo "pod/my-cluster-dual-$1-0"; } # ID
on_machine() { kubectl get pods -l strimzi.io/cluster=my-cluster --field-selector "spec.nodeName=node$1" -o name; } # NUMBER
recovers() { wait_for 120 "the pods" are_ready 3 && settled && partitions_get load '[.[].isrs | length] | min' 3 && load_goes_on; }
set_kafka() { merge kafka/my-cluster "{\"spec\": {\"kafka\": {$1}}}"; } # FIELDS

world_up
cluster_up spread
check "each machine has one node" prints "node1 node2 node3" eval 'jsonpath pods "{..nodeName}" -l strimzi.io/cluster=my-cluster | xargs -n 1 | sort | xargs'
must "the load starts" eval 'new_topic load 3 3 && load_start load'

# --- others delete and edit what the nodes are made of

damaged=(service/my-cluster-kafka-{bootstrap,brokers} configmap/my-cluster-dual-1 secret/my-cluster-{dual-2,cluster-ca-cert} pdb/my-cluster-kafka)
image_of_set() { jsonpath sts/my-cluster-dual-0 '{.spec.template.spec.containers[0].image}'; }
before=$(processes)
check "deleted Services, files, Secrets and the budget come back" eval 'kubectl delete "${damaged[@]}" && wait_for 60 "the objects" kubectl get "${damaged[@]}"'
check "an edited StatefulSet is restored" eval 'kubectl set image sts/my-cluster-dual-0 kafka=other &&
        wait_for 60 "the image" prints "localhost/millrace/kafka:$release" image_of_set'
check "the cluster recovers from the damage without a restart" eval 'recovers && still_run "$before"'

# --- the API server is away

must "the API server goes away" "$kube/kube" away "$MILLRACE_STACK"
check "writes go on while the daemon misses the API server" eval 'wait_for 30 "the log" is_logged "cannot be reached" && load_goes_on'
must "the API server comes back" "$kube/kube" back "$MILLRACE_STACK"
check "the cluster recovers from the outage without a restart" eval 'recovers && still_run "$before"'

# --- a pod and a StatefulSet are deleted

check "a deleted pod comes back without the daemon" eval 'daemon_kill && replaced "$(pod_of 0)" kubectl delete "$(pod_of 0)" &&
        wait_for 120 "the pods" are_ready 3 && load_goes_on'
must "the next daemon finds the cluster settled" eval 'daemon_up && recovers'
check "a deleted StatefulSet comes back" eval 'replaced sts/my-cluster-dual-1 remove sts/my-cluster-dual-1 && recovers'

# --- the daemon dies in a roll

# The pods that the daemon has evicted or deleted.
stopped_pods() {
        jq -r 'select(.objectRef.resource == "pods" and .responseStatus.code < 300 and (.requestURI | contains("dryRun") | not) and
                (.objectRef.subresource == "eviction" or (.verb == "delete" and (.userAgent // "" | startswith("millrace"))))).objectRef.name' \
                "$directory/audit.log" | tail -n "+$((earlier + 1))"
}
earlier=0
earlier=$(stopped_pods | wc -l) before=$(processes)
must "the daemon is killed after the first stop of a roll" eval 'set_kafka "\"config\": {\"queued.max.requests\": 400}" &&
        wait_for 120 "the first stop" slowly says my-cluster stopped_pods && kill_daemon'
must "the next daemon ends the roll" eval 'wait_for 240 "the roll" has_restarted "$before" && recovers'
check "each node has restarted once" prints "$(printf 'my-cluster-dual-%s-0\n' 0 1 2)" eval 'stopped_pods | sort'

# --- an image that nobody has

pulling() { kubectl get pods -o json | jq '[.items[].status.containerStatuses[]?.state.waiting.reason | select(IN("ErrImagePull", "ImagePullBackOff"))] | length'; }
must "one pod fails to pull a missing image" eval 'set_kafka "\"image\": \"localhost/nobody/has:1\"" && wait_for 90 "the pod" prints 1 pulling'
check "the status names the failed pull" wait_for 60 "the status" says ImagePull status conditions
check "the two other nodes keep serving" eval 'another_pass && load_goes_on && prints 1 pulling && are_ready 2'
must "the cluster recovers when the image leaves the spec" eval 'set_kafka "\"image\": null" && recovers'

# --- a claim is deleted

lost=pvc/data-my-cluster-dual-2
check "the status reports the empty disk of a known node" eval 'remove "$lost" "$(pod_of 2)" && ready_says "the disk of a known node is empty"'
check "that node gets no new claim by itself, and writes go on" eval 'another_pass && load_goes_on && is_gone "$lost" && are_ready 2'
must "start-empty lets the node copy its data again" eval 'millctl start-empty --yes my-cluster-dual-2 && recovers'

# --- a machine is cut off, and another loses its power. The first machine has the DNS and the way to the Services.

check "Kubernetes misses a machine that is cut off" eval 'node cut 2 && wait_for 40 "the machine" is_missed node2'
check "writes go on with two nodes" eval 'wait_for 60 "the pods" are_ready 2 && partitions_get load "[.[].isrs | length] | max" 2 && load_goes_on'
must "the cluster recovers when the machine is connected again" eval 'node mend 2 && recovers'

before=$(uid_of "$(on_machine 1)")
check "Kubernetes misses a machine without power" eval 'node kill 3 && wait_for 40 "the machine" is_missed node3'
check "writes go on without that machine" eval 'wait_for 60 "the pods" are_ready 2 && load_goes_on'
must "the cluster recovers when the power is back" eval 'node start 3 && wait_for 120 "the machine" kubectl wait --for=condition=Ready node/node3 --timeout=10s && recovers'
check "the node of another machine was left alone" prints "$before" uid_of "$(on_machine 1)"

load_stop
check "the daemon ends cleanly" daemon_down
