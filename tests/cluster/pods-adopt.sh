#!/bin/bash
# A running cluster of Strimzi 1.2 is adopted while clients count over mTLS and SCRAM. It first goes back after one node. The daemon
# has the rights of an installation. MILLRACE_SHAPE names another shape of strimzi-live-lib.sh.
# level: gate-kubernetes
# patience: 2400
shape=${MILLRACE_SHAPE:-1.2} KAFKA_VERSION=3.9.1
[ "$shape" != 1.2 ] || KAFKA_VERSION=4.3.1
export KAFKA_VERSION MILLRACE_VERSIONS=strimzi-$KAFKA_VERSION
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/strimzi-live-lib.sh"
. "$(dirname "$0")/adoption-lib.sh"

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

machines_up
must "Strimzi runs a cluster with counting clients" eval 'strimzi_up "$shape" && counting_begin && kept >"$scratch/kept"'
must "the daemon starts beside Strimzi" eval 'grant_installed_rights && KUBECONFIG=$directory/daemon.conf pods_config && daemon_up'
check "the cluster passes the inspection" eval 'request kafka/my-cluster =inspect && gets_event my-cluster TakeOverPossible "nothing blocks its adoption"'
all=$(listed | wc -w)
check "a pod stays while its eviction is refused" eval 'kubectl create pdb strict --selector=strimzi.io/name=my-cluster-kafka --min-available=3 &&
        request kafka/my-cluster =start && reports PodDisruptionBudget 100 && listed | wc -w | grep -x "$all" && kubectl delete pdb strict'
check "one node is adopted from Strimzi" takes_one || bail "$(adoption .)"
check "undo hands the one adopted node back to Strimzi" undoes || bail "$(adoption .)"

check "all nodes are adopted, despite a crash of the daemon" eval 'request kafka/my-cluster =start &&
        wait_for 200 "a stop" eval "listed | wc -w | grep -x $((all - 1))" && kill_daemon && reaches Adopted 400' || bail "$(adoption .)"
check "millrace manages the users in place of the Entity Operator" eval 'lacks entity-operator -- kubectl get pods -o name &&
        wait_for 60 "the users" eval "finalizers | contains millrace.io/user" && is_unchanged'

pods=$(kubectl get pods -l strimzi.io/name=my-cluster-kafka -o 'jsonpath={.items[*].metadata.uid}')
check "finish waits while Strimzi sees the cluster" eval 'request kafka/my-cluster =finish && reports "must ignore the cluster"'
check "the adoption finishes without Strimzi" eval 'strimzi_scale 0 && ends 200 && settled 200 && binds millrace-machine-reader &&
        prints_nothing kubectl get strimzipodsets,deployments -l strimzi.io/cluster=my-cluster -o name'
# With ZooKeeper, a roll closes the port of the control plane.
[[ $shape == *zookeeper* ]] || check "the finish restarts no node" prints "$pods" kubectl get pods -l strimzi.io/name=my-cluster-kafka -o 'jsonpath={.items[*].metadata.uid}'
check "no send has failed, and no message is lost" counting_end
check "ids, offsets, credentials, claims, addresses and node keys are unchanged" is_unchanged
check "the log has no error but the refused eviction" prints_nothing eval 'errors | sed /PodDisruptionBudget/d'
check "the daemon never logs a user as having no resource" lacks "no resource manages" -- cat "$scratch/log"
check "the daemon stops" daemon_down
