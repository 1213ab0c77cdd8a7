#!/bin/bash
# What the kubectl plugin and the manual's commands set outlives a reconcile. kubectl imitates the requests of Flux and Argo CD.
# The daemon is a process, so a script stands for its pod. No Kafka runs.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/../stack/tenants.sh"

in_git() { cat "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" && tenant KafkaTopic orders "partitions: 1"; }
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

server_up
mkdir "$scratch/pod"
cat >"$scratch/pod/kubectl" <<T
#!/bin/bash
[ "\$1 \$2" != "get pods" ] || exec echo millrace/daemon
[ "\$1" = exec ] || exec $(command -v kubectl) "\$@"
while [ "\$1" != --relay ]; do shift; done
exec $MILLRACE_BUILD/millctl "\${@:1:4}" --socket $scratch/api.sock "\${@:5}"
T
chmod +x "$scratch/pod/kubectl"
must "the daemon has the resources of Git" eval 'established "$crds"/kafka{s,nodepools,topics}.*.yaml && flux && daemon_config "$KUBECONFIG" &&
        daemon_up && wait_for 30 "the resources" eval "millctl get kafka my-cluster && millctl get kafkatopic orders"'
must "the plugin sets two protections" eval 'plugin pause kafka my-cluster && plugin annotate kafkatopic orders strimzi.io/managed=false'
must "the manual's command asks for a stop" \
        sh -ec "$(grep -m 1 '^kubectl annotate' "$MILLRACE_REPOSITORY/packaging/doc/stopping.md" | sed s/my-project/default/g)"
check "Flux takes back a plain annotation" eval 'kubectl annotate kafka my-cluster plain=yes && flux && has kafka/my-cluster ".metadata.annotations.plain == null"'
must "Argo CD applies in both its ways" eval 'argo && argo --server-side --force-conflicts'
check "the pause stays" keeps kafka/my-cluster strimzi.io/pause-reconciliation
check "the topic stays unmanaged" keeps kafkatopic/orders strimzi.io/managed
check "the stop stays" keeps kafka/my-cluster millrace.io/stop
