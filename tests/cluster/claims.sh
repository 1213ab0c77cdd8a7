#!/bin/bash
# Claims on a real API server: they inherit no tracking label, deleteClaim: false reaches them during a roll that waits and in a
# paused cluster, and a pod whose claim is being deleted is not restarted. A size that the API server or the provider refuses can be
# corrected. The script plays the kubelet and the external resizer.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up
export STRIMZI_LABELS_EXCLUSION_PATTERN='(^app.kubernetes.io/(?!part-of).*|^helm.sh/.*)'
claim=pvc/data-c-dual-0
pod=pod/c-dual-0-0

has() { same "$3" "$(jsonpath "$1" "$2")"; }      # OBJECT PATH VALUE
plan_has() { millctl plan -o wide | contains "$1"; }
labels() { kubectl get statefulset,pvc,service,configmap,secret,pdb,networkpolicy,sa -l app.kubernetes.io/managed-by=millrace -o json |
        jq -r '.items[] | (.metadata, .spec.template.metadata).labels // {} | keys[]'; }
is_owned() { [ -n "$(jsonpath "$claim" '{.metadata.ownerReferences}')" ]; }
is_kept() { kubectl get "$claim" -o json | jq -e '.metadata | .ownerReferences == null and .deletionTimestamp == null'; }
delete_claim() { kubectl patch kafkanodepool/dual --type=merge -p "{\"spec\": {\"storage\": {\"deleteClaim\": $1}}}"; }
configure() { kubectl patch kafka/c --type=merge -p "{\"spec\": {\"kafka\": {\"config\": {\"queued.max.requests\": $1}}}}"; }
cluster() {
        local labels="argocd.argoproj.io/instance: shop, applyset.kubernetes.io/part-of: set, helm.sh/chart: c-1, team: a"
        kubectl apply -f - <<-YAML
		{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: dual, labels: {strimzi.io/cluster: c, $labels}},
		 spec: {replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}}
		---
		{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c, labels: {$labels}},
		 spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}
	YAML
}
# Kubernetes protects a claim only for a pod that is scheduled.
schedule() {
        api POST "/api/v1/namespaces/default/pods/${pod#pod/}/binding" <<<"{\"apiVersion\": \"v1\", \"kind\": \"Binding\",
                \"metadata\": {\"name\": \"${pod#pod/}\"}, \"target\": {\"kind\": \"Node\", \"name\": \"n\"}}"
}
is_same_pod() { has "$pod" '{.metadata.uid}{.metadata.deletionTimestamp}' "$uid"; }

must "a Node is created" kubectl create -f - <<<"{apiVersion: v1, kind: Node, metadata: {name: 'n'}}"
must "a PersistentVolume is created" add_volume disk 1Gi
daemon_config "$KUBECONFIG"
must "the daemon starts" daemon_up
must "the cluster is applied" cluster
must "the cluster gets a pod" soon kubectl get "$pod"
must "the pod's claim is bound" soon has "$claim" '{.status.phase}' Bound
must "the pod is scheduled" schedule
uid=$(uid_of "$pod")
must "the daemon starts again" restart_daemon

check "the claim is protected from pruning by Argo CD" soon has "$claim" '{.metadata.annotations.argocd\.argoproj\.io/sync-options}' Prune=false,Delete=false
check "the plan is empty after the daemon's restart" soon unplanned
for label in argocd applyset helm.sh; do
        check "no object has the label of $label" lacks "$label" -- labels
done
check "the claim inherits a label that is not excluded" has "$claim" '{.metadata.labels.team}' a
check "the pod is not replaced after the daemon's restart" is_same_pod

# A pod that is still starting is not restarted, so this roll waits.
must "a roll waits for a pod that is still starting" eval 'configure 400 && soon plan_has "still starting"'
check "deleteClaim: false reaches the claim while a roll waits" eval 'is_owned && delete_claim false && soon is_kept'
check "deleteClaim: true reaches the claim while a roll waits" eval 'delete_claim true && soon is_owned'
must "the cluster is paused" eval 'kubectl annotate kafka/c strimzi.io/pause-reconciliation=true && soon plan_has paused'
check "deleteClaim: false reaches the claim of a paused cluster" eval 'delete_claim false && soon is_kept'
check "deleteClaim: true does not reach the claim of a paused cluster" eval 'delete_claim true && soon plan_has "persistentVolumeClaim" && is_kept'
must "the cluster is resumed" eval 'delete_claim false && kubectl annotate kafka/c strimzi.io/pause-reconciliation-'

must "the deletion of a claim in use is requested" remove "$claim"
check "a ClaimTerminating warning says how to save the data" soon eval 'conditions_of kafka/c | grep " ClaimTerminating " | contains "of the volume disk to Retain"'
# A failed pod with an old template would be replaced at once.
must "the pod with the terminating claim fails" pod_fails "${pod#pod/}"
check "a failed pod's replacement waits while its claim is being deleted" soon eval 'millctl plan -o wide | grep -A1 "^start" | contains "waits: claim data-c-dual-0 is being deleted"'
check "the failed pod with the terminating claim is not deleted" is_same_pod
check "the terminating claim still exists" kubectl get "$claim"

# --- a disk that grows

claim=pvc/data-0-my-cluster-dual-role-0
set_size() { # SIZE [DELETE-CLAIM]
        sed "s/size: 10Gi/size: $1\n      class: grows/; s/deleteClaim: .*/deleteClaim: ${2:-false}/" "$single_node" | kubectl apply -f -
}
add_class() { kubectl create -f - <<<"{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: grows}, provisioner: example.com/disks}"; }
requests() { has "$claim" '{.spec.resources.requests.storage}' "$1"; } # SIZE
set_status() { merge "$claim" "{\"status\": $1}" --subresource=status; }
provider_refuses() { set_status '{"conditions": [{"type": "ControllerResizeError", "status": "True", "message": "the largest disk has 64 TiB"}]}'; }

must "a claim of 10Gi is bound" eval 'add_class && add_volume growing 10Gi grows && set_size 10Gi && soon has "$claim" "{.status.phase}" Bound'
uid=$(uid_of "$claim")
check "the status quotes a server that allows no expansion" eval 'set_size 200Ti true && soon status_has kafka/my-cluster "must support resize"'
check "the claim keeps its request, and gets its other change" eval 'requests 10Gi && soon is_owned'
check "the claim grows once its class allows that" eval 'merge storageclass/grows "{\"allowVolumeExpansion\": true}" && soon requests 200Ti'
check "the status quotes the provider" eval 'provider_refuses && soon status_has kafka/my-cluster "the largest disk has 64 TiB"'
check "the former size is refused" eval 'set_size 10Gi && soon status_has kafka/my-cluster "keeps its request of 200Ti"'
check "the claim keeps its request at the former size, and gets its other change" eval 'requests 200Ti && soon is_kept'
check "the claim takes the size that the status advises" eval 'status_has kafka/my-cluster "such as 11Gi" && set_size 11Gi && soon requests 11Gi'
check "the warnings go when the disk has grown" eval 'set_status "{\"conditions\": null, \"capacity\": {\"storage\": \"11Gi\"}}" &&
        soon lacks -e DiskTooSmall -e StorageChange -- conditions_of kafka/my-cluster'
check "the claim was never recreated" same "$uid" "$(uid_of "$claim")"
