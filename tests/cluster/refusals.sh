#!/bin/bash
# The API server refuses one object of a cluster. The script plays the kubelet.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

server_up
node=my-cluster-dual-role-0

soon() { wait_for 90 "$*" "$@"; }
status_says() { kubectl get kafka my-cluster -o json | jq -r '.status.conditions[] | "\(.reason) \(.message)"' | contains "$1"; } # TEXT
is_forbidden() { refuses "in this place" kubectl create serviceaccount probe --dry-run=server; }
comes_back() { # OBJECT
        local was
        was=$(uid_of "$1")
        remove "$1" && soon is_another "$1" "$was"
}
kubelet() { kubectl patch "pod/$node-0" --subresource=status --type=merge -p "{\"status\": $1}"; } # STATUS
runs() { kubelet '{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}'; }

check "the CRDs are installed" established "$crds"/*.yaml
check "the Kubernetes controllers run" "$kube/kube" manage "$MILLRACE_STACK"
kubectl create -f - >/dev/null <<<"{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk},
        spec: {capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /nonexistent}}}"
daemon_config "$KUBECONFIG"
check "the daemon starts" daemon_up
check "a cluster is applied" kubectl apply -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
check "the broker's pod is marked as running and ready" soon runs

check "a policy refuses ServiceAccounts" eval 'forbid default "" serviceaccounts && soon is_forbidden'
check "the status quotes the refusal to recreate a deleted ServiceAccount" eval 'remove serviceaccount/my-cluster-kafka && soon status_says "no serviceaccounts in this place"'
check "a deleted Service is recreated while the ServiceAccount is refused" comes_back service/my-cluster-kafka-bootstrap
check "a broker's deleted ConfigMap is recreated while the ServiceAccount is refused" comes_back "configmap/$node"
sed 's/my-cluster/new/; s/dual-role/fresh/' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | kubectl apply -f - >/dev/null
check "a new cluster gets its bootstrap Service while its ServiceAccount is refused" soon kubectl get service/new-kafka-bootstrap
check "a new broker gets no StatefulSet while its ServiceAccount is refused" is_absent kubectl get statefulset/new-fresh-0
check "the refused objects are created once the policy is gone" eval 'forbid_no_more && soon kubectl get serviceaccount/my-cluster-kafka statefulset/new-fresh-0'
