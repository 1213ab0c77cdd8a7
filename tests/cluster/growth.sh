#!/bin/bash
# A size that the API server or the provider refuses can be corrected, and holds no other change. The script writes the status of the
# claim as the external resizer does. With MILLRACE_KUBERNETES=1.25, the server lowers no request.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
claim=pvc/data-0-my-cluster-dual-role-0
soon() { wait_for 20 "$1" "$@"; }

set_size() { # SIZE [DELETE-CLAIM]
        sed "s/size: 10Gi/size: $1\n      class: grows/; s/deleteClaim: .*/deleteClaim: ${2:-false}/" \
                "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | kubectl apply -f -
}
add_disk() {
        kubectl apply -f - <<-YAML
		{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: grows}, provisioner: example.com/disks}
		---
		{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk},
		  spec: {capacity: {storage: 10Gi}, accessModes: [ReadWriteOnce], storageClassName: grows, hostPath: {path: /nonexistent}}}
	YAML
}
requests() { prints "$1" jsonpath "$claim" '{.spec.resources.requests.storage}'; } # SIZE
owners() { jsonpath "$claim" '{.metadata.ownerReferences[*].kind}'; }
is_owned() { prints Kafka owners; }
conditions() { kubectl get kafka my-cluster -o json | jq -r '.status.conditions[] | "\(.reason) \(.message)"'; }
status_says() { conditions | contains "$1"; } # TEXT
set_status() { merge "$claim" "{\"status\": $1}" --subresource=status; }
provider_refuses() {
        set_status '{"conditions": [{"type": "ControllerResizeError", "status": "True", "message": "the largest disk has 64 TiB"}]}'
}
lowers_requests() { printf '%s\n' 1.32 "${MILLRACE_KUBERNETES:-1.34}" | sort -CV; }

daemon_config "$KUBECONFIG"
must "the daemon starts" eval 'established "$crds"/*.yaml && "$kube/kube" manage "$MILLRACE_STACK" && daemon_up'
must "a claim of 10Gi is bound" eval 'add_disk && set_size 10Gi && wait_for 40 "the claim" prints Bound jsonpath "$claim" "{.status.phase}"'
uid=$(uid_of "$claim")

check "the status quotes a server that allows no expansion" eval 'set_size 200Ti true && soon status_says "must support resize"'
check "the claim keeps its request, and gets its other change" eval 'requests 10Gi && is_owned'
check "the claim grows once its class allows that" eval 'merge storageclass/grows "{\"allowVolumeExpansion\": true}" &&
        wait_for 100 "the request" requests 200Ti'
check "the status quotes the provider" eval 'provider_refuses && soon status_says "the largest disk has 64 TiB"'

check "the former size is refused" eval 'set_size 10Gi && soon status_says "keeps its request of 200Ti"'
check "the claim keeps its request at the former size, and gets its other change" eval 'requests 200Ti && soon prints_nothing owners'
if lowers_requests; then
        check "the status names a size that works" status_says "such as 11Gi"
        check "the claim takes that size" eval 'set_size 11Gi && soon requests 11Gi'
        check "the warnings go when the disk has grown" eval 'set_status "{\"conditions\": null, \"capacity\": {\"storage\": \"11Gi\"}}" &&
                soon lacks -e DiskTooSmall -e StorageChange -- conditions'
else
        check "the status names no smaller size" lacks "such as" -- conditions
        check "the status quotes a server that lowers no request" eval 'set_size 11Gi true && soon status_says "less than previous value"'
        check "the claim keeps the higher request, and gets its other change" eval 'requests 200Ti && is_owned'
fi
check "the claim was never recreated" same "$uid" "$(uid_of "$claim")"
check "no step has failed" lacks "a step failed" -- cat "$scratch/log"
