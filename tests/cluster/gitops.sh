#!/bin/bash
# What tools around a cluster rely on: prepared Secrets of users, rollouts that end, protections that outlive a reconcile of Flux or
# Argo CD, and namespaces that can be deleted. The daemon has the rights of its installation, first for all namespaces and then for two.
# No Kafka runs.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/../stack/tenants.sh"

enter() { kubectl create namespace "$1" && kubectl config set-context --current --namespace "$1"; }
scram="authentication: {type: scram-sha-512}"
populate() { # [SED-SCRIPT]: a cluster, and enough topics for a mass deletion
        { sed "${1-}" "$single_node" && tenant KafkaUser ann "$scram" &&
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

control_plane_up
# kubectl rewrites the file when the namespace changes.
cp "$KUBECONFIG" "$scratch/kubeconfig" && export KUBECONFIG=$scratch/kubeconfig
must "a daemon for all namespaces starts" eval 'grant_installed_rights && daemon_config "$directory/daemon.conf" && daemon_up'
check "a cluster with racks, its topics and its user get finalizers" eval 'enter wide && populate "s|^  kafka:|&\n    rack: {topologyKey: shelf}|" &&
        gets kafka/my-cluster ".metadata.finalizers != null"' || bail "there is no cluster"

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
must "the node has a pod" soon uid_of "pod/$node-0"
uid=$(uid_of "pod/$node-0")
check "a new launcher changes the StatefulSet" eval 'MILLRACE_LAUNCHER_IMAGE=registry.invalid/newer:1 restart_without_state &&
        gets "sts/$node" "(.spec | tostring | contains(\"newer:1\")) and .status.observedGeneration == .metadata.generation"'
check "the rollout ends with the same pod" eval 'wait_for 30 "the rollout" lacks NotRolledOut -- eval "echo alerts; stock_alerts" && prints "$uid" uid_of "pod/$node-0"'

check "the cluster and a topic are paused" kubectl annotate kafka/my-cluster kafkatopic/t1 strimzi.io/pause-reconciliation=true
check "a daemon for all namespaces lets a namespace go" kubectl delete namespace wide --timeout=120s
check "the cluster's ClusterRoleBinding has gone with it" prints_nothing kubectl get clusterrolebindings -l strimzi.io/cluster -o name

check "a daemon with the chart's Roles manages another namespace" eval 'enter shop &&
        helm template millrace "$MILLRACE_REPOSITORY/packaging/helm/millrace" -n default --set "namespaces={shop}" -s templates/rights.yaml |
        sed "s/kind: ServiceAccount/kind: User/" | kubectl apply -f - && "$kube/kube" certificate "$MILLRACE_STACK" millrace /CN=millrace &&
        daemon_config "$directory/millrace.conf" "namespaces: [default, shop]" && restart_without_state && populate' || bail "there is no cluster"
check "the manual's order deletes that namespace" timeout 180 "$MILLRACE_REPOSITORY/tests/stack/manual.py" namespace \
        "$MILLRACE_REPOSITORY/packaging/doc/kubernetes-uninstall.md" -- sh -c

# --- kubectl imitates the requests of Flux and Argo CD. The daemon is a process, so a script stands for its pod.

in_git() { cat "$single_node" && tenant KafkaTopic orders "partitions: 1"; }
# Flux takes over the fields of each manager whose name begins with "kubectl". Its apply then removes those that Git lacks.
flux() {
        local object
        for object in $(kubectl get kafkas,kafkatopics -o name); do
                kubectl get "$object" -o json --show-managed-fields | jq 'def taken: .manager | test("^(kubectl|kustomize-controller)");
                        .metadata.managedFields | {metadata: {managedFields: (map(select(taken | not)) + [map(select(taken)) |
                        reduce .[] as $one ({}; . * $one) | .manager = "kustomize-controller" | .operation = "Apply"])}}' |
                        kubectl patch "$object" --type=merge --patch-file=/dev/stdin || return
        done
        in_git | kubectl apply --server-side --force-conflicts --field-manager=kustomize-controller -f -
}
argo() { in_git | kubectl apply --field-manager=argocd-controller "$@" -f -; }
plugin() { PATH=$scratch/pod:$PATH "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" "$@"; }
keeps() { has "$1" ".metadata.annotations | has(\"$2\")"; } # OBJECT ANNOTATION

kubectl config set-context --current --namespace default >/dev/null
mkdir "$scratch/pod"
cat >"$scratch/pod/kubectl" <<T
#!/bin/bash
[ "\$1 \$2" != "get pods" ] || exec echo millrace/daemon
[ "\$1" = exec ] || exec $(command -v kubectl) "\$@"
while [ "\$1" != --relay ]; do shift; done
exec $MILLRACE_BUILD/millctl "\${@:1:4}" --socket $scratch/api.sock "\${@:5}"
T
chmod +x "$scratch/pod/kubectl"
must "the daemon has the resources of Git" eval 'flux && soon millctl get kafka my-cluster && soon millctl get kafkatopic orders'
must "the plugin sets two protections" eval 'plugin pause kafka my-cluster && plugin annotate kafkatopic orders strimzi.io/managed=false'
must "the manual's command asks for a stop" \
        sh -ec "$(grep -m 1 '^kubectl annotate' "$MILLRACE_REPOSITORY/packaging/doc/stopping.md" | sed s/my-project/default/g)"
check "Flux takes back a plain annotation" eval 'kubectl annotate kafka my-cluster plain=yes && flux && has kafka/my-cluster ".metadata.annotations.plain == null"'
must "Argo CD applies in both its ways" eval 'argo && argo --server-side --force-conflicts'
check "the pause stays" keeps kafka/my-cluster strimzi.io/pause-reconciliation
check "the topic stays unmanaged" keeps kafkatopic/orders strimzi.io/managed
check "the stop stays" keeps kafka/my-cluster millrace.io/stop
check "the daemon goes on in its own namespace" soon status_has kafka/my-cluster "ReconciliationPaused True"
