#!/bin/bash
# What tools around a cluster rely on: prepared Secrets of users, rollouts that end, and namespaces that can be deleted. The daemon has the
# rights of its installation, first for all namespaces and then for two. No Kafka runs.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

soon() { wait_for 90 "$*" "$@"; }
enter() { kubectl create namespace "$1" && kubectl config set-context --current --namespace "$1"; }
scram="authentication: {type: scram-sha-512}"
fill() { # [SED-SCRIPT]: a cluster, and enough topics for a mass deletion
        { sed "${1-}" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" && tenant KafkaUser ann "$scram" &&
                for i in 1 2 3 4 5 6; do tenant KafkaTopic "t$i" ""; done; } | kubectl apply -f - &&
                soon eval 'kubectl get kafkatopics,kafkausers -o json | jq -e "[.items[].metadata.finalizers] | all"'
}
prepared() { # NAME LABELS [METADATA] [VALUES]
        kubectl create -f - <<<"{apiVersion: v1, kind: Secret, metadata: {name: $1, labels: {$2}, ${3-}}, stringData: {password: chosen, ${4-}}}" &&
                write KafkaUser "$1" "$scram"
}
is_refused() { # as prepared
        prepared "$@" && unready "kafkauser/$1" "does not belong to this resource" &&
                has "secret/$1" '.metadata.annotations == null and .data["sasl.jaas.config"] == null'
}

server_up
at_exit all_down
# kubectl rewrites the file when the namespace changes.
cp "$KUBECONFIG" "$scratch/kubeconfig" && export KUBECONFIG=$scratch/kubeconfig
check "the CRDs and controllers are there" eval 'established "$crds"/*.yaml && "$kube/kube" manage "$MILLRACE_STACK"'
check "a daemon for all namespaces starts" eval 'prepare all "[wide]" "" operators && sed -i /namespaces:/d "$scratch/all/millraced.yaml" && give all && up all'
check "a cluster with racks, its topics and its user get finalizers" eval 'enter wide && fill "s|^  kafka:|&\n    rack: {topologyKey: shelf}|" &&
        gets kafka/my-cluster ".metadata.finalizers != null"' || bail "$(news all | tail -n 5)"

ours="strimzi.io/cluster: my-cluster, strimzi.io/kind: KafkaUser"
check "a user gets the password of its prepared Secret" eval 'prepared till "$ours, app.kubernetes.io/instance: an-app" &&
        gets secret/till ".data[\"sasl.jaas.config\"] // \"\" | @base64d | contains(\"chosen\")"'
check "a Secret of another cluster is refused" is_refused a "${ours/my-cluster/other}"
check "a Secret of another kind is refused" is_refused b "${ours%User}"
check "a Secret with another owner is refused" is_refused c "$ours" "ownerReferences: [{apiVersion: v1, kind: Namespace, name: wide, uid: $(uid_of ns/wide)}]"
check "a restored Secret of another user is refused" is_refused d "$ours, app.kubernetes.io/part-of: strimzi-other"
check "a Secret with the key of a CA is refused" is_refused e "$ours" "" "ca.key: k"
check "a user without its Secret has no finalizer" has kafkauser/a '.metadata.finalizers == null'

node=my-cluster-dual-role-0
uid=$(soon uid_of "pod/$node-0" >/dev/null && uid_of "pod/$node-0")
check "a new launcher changes the StatefulSet" eval 'down all; up all MILLRACE_LAUNCHER_IMAGE=registry.invalid/newer:1 &&
        gets "sts/$node" "(.spec | tostring | contains(\"newer:1\")) and .status.observedGeneration == .metadata.generation"'
check "the rollout ends with the same pod" eval 'wait_for 30 "the rollout" lacks NotRolledOut -- eval "echo alerts; stock_alerts" && prints "$uid" uid_of "pod/$node-0"'

returning=pdb/my-cluster-kafka-returning
check "a budget allows no eviction of a pod that has not caught up" eval 'kubectl annotate kafka/my-cluster millrace.io/safe-drain=true &&
        gets $returning ".status | .observedGeneration > 0 and .disruptionsAllowed == 0"'
check "that budget needs no pod once this one has left it" eval 'kubectl label "pod/$node-0" millrace.io/caught-up=true &&
        gets $returning ".status | [.expectedPods, .desiredHealthy, .disruptionsAllowed] == [0, 0, 0]"'

check "the cluster and a topic are paused" kubectl annotate kafka/my-cluster kafkatopic/t1 strimzi.io/pause-reconciliation=true
check "a daemon for all namespaces lets a namespace go" kubectl delete namespace wide --timeout=120s
check "the cluster's ClusterRoleBinding has gone with it" prints_nothing kubectl get clusterrolebindings -l strimzi.io/cluster -o name
down all

check "a daemon with the chart's Roles manages another namespace" eval 'enter shop &&
        helm template millrace "$MILLRACE_REPOSITORY/packaging/helm/millrace" -n default --set "namespaces={shop}" -s templates/rights.yaml |
        sed "s/kind: ServiceAccount/kind: User/" | kubectl apply -f - && prepare millrace "[default, shop]" "" operators && up millrace && fill' || bail "$(news millrace)"
check "the manual's order deletes that namespace" timeout 180 "$MILLRACE_REPOSITORY/tests/stack/manual.py" namespace \
        "$MILLRACE_REPOSITORY/packaging/doc/kubernetes-uninstall.md" -- sh -c
check "the daemon goes on in its own namespace" eval 'kubectl config set-context --current --namespace default && fill'
