#!/bin/bash
# A running cluster of Strimzi 1.2 is adopted while clients count over mTLS and SCRAM. It goes back after one node and after all,
# and gives way when Strimzi wakes up. The daemon has the rights of an installation. MILLRACE_SHAPE=0.45-kraft starts from 0.45.
# patience: 4000
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/strimzi-live-lib.sh"
. "$(dirname "$0")/adoption-lib.sh"

shape=${MILLRACE_SHAPE:-1.2}
nodes_up 1 "strimzi-$(kafka_of "$shape")"

kept() {
        identity && kubectl get pvc,services -l strimzi.io/cluster=my-cluster -o json |
                jq -r '.items[] | select(.metadata.name | endswith("-alias") | not) |
                        "\(.metadata.name) \(.metadata.uid) \(.spec.clusterIP) \([.spec.ports[]?.nodePort // empty])"' &&
                { [ "$shape" != 1.2 ] || kubectl get secrets my-cluster-dual-{0,2,5} -o json | jq -r '.items[] | .data["\(.metadata.name).key"]'; }
}
is_unchanged() { kept | diff "$scratch/kept" -; }
our_pod() { kubectl get pods -l app.kubernetes.io/managed-by=millrace -o name | grep -m 1 .; }
# Without the request, it takes no further node.
takes_one() {
        request kafka/my-cluster =start && wait_for 200 "a pod of ours" our_pod && request kafka/my-cluster - &&
                wait_for 200 "its turn to end" prints null adoption .procedure.data.node && counting_goes_on
}
undoes() { request kafka/my-cluster =undo && ends 400 && strimzi_is_ready && is_released && counting_goes_on; }
pod_returns() {
        local pod
        pod=$(our_pod) && kubectl delete "$pod" && wait_for 200 "the new pod" kubectl wait --for=condition=Ready "$pod" && counting_goes_on
}

check "Strimzi runs a cluster with counting clients" eval 'strimzi_up "$shape" && counting_begin && kept >"$scratch/kept"' || bail "there is no cluster"
"$kube/kube" certificate "$MILLRACE_STACK" daemon /CN=daemon
check "the daemon starts beside Strimzi" eval 'give daemon && KUBECONFIG=$directory/daemon.conf daemon_config && daemon_up'
check "the cluster passes the inspection" eval 'request kafka/my-cluster =inspect && gets_event my-cluster TakeOverPossible "nothing blocks its adoption"'
check "a pod stays while its eviction is refused" eval 'kubectl create pdb strict --selector=strimzi.io/name=my-cluster-kafka --min-available=3 &&
        request kafka/my-cluster =start && reports PodDisruptionBudget 100 && listed | wc -w | grep -x 3 && kubectl delete pdb strict'
check "one node is adopted from Strimzi" takes_one || bail "$(adoption .)"
check "undo hands the one adopted node back to Strimzi" undoes || bail "$(adoption .)"

check "one node is adopted again after the undo" takes_one || bail "$(adoption .)"
check "an adopted pod comes back while the daemon is down" eval 'daemon_down && pod_returns && daemon_up'
check "millrace gives up the adoption when Strimzi is unpaused" eval 'reports "1 of 3" && set_pause - && gets_event my-cluster TwoOperators "gives up" &&
        wait_for 120 "the end of our node" prints_nothing kubectl get sts -o name && strimzi_is_ready && counting_goes_on'
check "all nodes are adopted after a new pause, despite a crash of the daemon" eval 'set_pause =true && request kafka/my-cluster =start &&
        wait_for 200 "a stop" eval "listed | wc -w | grep -x 2" && crash_without_state && reaches Adopted 400' || bail "$(adoption .)"
check "millrace manages the users in place of the Entity Operator" eval 'lacks entity-operator -- kubectl get pods -o name &&
        wait_for 60 "the users" eval "finalizers | contains millrace.io/user" && is_unchanged'
check "undo hands all nodes back" undoes || bail "$(adoption .)"

check "the cluster is adopted again after a full undo" eval 'request kafka/my-cluster =start && reaches Adopted 400' || bail "$(adoption .)"
pods=$(kubectl get pods -l strimzi.io/name=my-cluster-kafka -o 'jsonpath={.items[*].metadata.uid}')
check "finish waits while Strimzi sees the cluster" eval 'request kafka/my-cluster =finish && reports "must ignore the cluster"'
check "the adoption finishes without Strimzi" eval 'strimzi_scale 0 && ends 200 && settled 200 && binds millrace-machine-reader &&
        prints_nothing kubectl get strimzipodsets,deployments -l strimzi.io/cluster=my-cluster -o name'
check "the finish restarts no node" prints "$pods" kubectl get pods -l strimzi.io/name=my-cluster-kafka -o 'jsonpath={.items[*].metadata.uid}'
check "no send has failed, and no message is lost" counting_end
check "ids, offsets, credentials, claims, addresses and node keys are unchanged" is_unchanged
check "the log has no error but the refused eviction" prints_nothing eval 'errors | sed /PodDisruptionBudget/d'
check "the daemon never logs a user as having no resource" lacks "no resource manages" -- cat "$scratch/log"
check "the daemon stops" daemon_down
