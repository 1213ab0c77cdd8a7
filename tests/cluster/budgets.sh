#!/bin/bash
# The budgets of safe drains before the real disruption controller and eviction API, under a policy against maxUnavailable 0.
# The daemon has the rights of its installation. No Kafka runs, so the budgets stay closed.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

first=pdb/my-cluster-kafka second=pdb/my-cluster-kafka-returning
pod() { echo "my-cluster-dual-role-$1-0"; } # ID
has_counted() { kubectl get "$1" -o json | jq -e "(.kind != \"PodDisruptionBudget\" or .status.observedGeneration == .metadata.generation) and ($2)"; } # OBJECT FILTER
runs() { merge "pod/$(pod "$1")" "{\"status\": {\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"$2\"}]}}" --subresource=status; } # ID READY
evict() { # ID
        kubectl create --raw "/api/v1/namespaces/default/pods/$(pod "$1")/eviction?dryRun=All" -f - \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$(pod "$1")\"}}"
}
is_kept() { refuses "disruption budget" evict "$1"; } # ID
add_policy() {
        kubectl apply -f - <<'END'
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: no-zero}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [policy], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [poddisruptionbudgets]}]}
  validations: [{expression: "!has(object.spec.maxUnavailable) || object.spec.maxUnavailable != 0", message: "no zero"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: no-zero}
spec: {policyName: no-zero, validationActions: [Deny]}
END
}

control_plane_up
must "a policy refuses maxUnavailable 0" eval 'add_policy &&
        soon refuses "no zero" kubectl create pdb probe --selector=a=b --max-unavailable=0 --dry-run=server'
must "a daemon starts" eval 'grant_installed_rights && daemon_config "$directory/daemon.conf" && daemon_up'
must "a cluster gets three ready pods" eval 'sed "s/^  replicas: 1/  replicas: 3/" "$single_node" | kubectl apply -f - &&
        soon runs 0 True && soon runs 1 True && soon runs 2 True'
check "a cluster that the daemon has never reached can be drained" soon evict 0

must "a quota allows only one budget" eval 'kubectl create quota one --hard=count/poddisruptionbudgets.policy=1 && soon has_counted quota/one .status.used'
must "the spec asks for safe drains" kubectl annotate kafka/my-cluster millrace.io/safe-drain=true
check "a warning quotes the quota" soon status_has kafka/my-cluster "my-cluster-kafka-returning cannot be created"
check "the plain budget stays under the quota" evict 0
check "the second budget comes once the quota has gone" eval 'kubectl delete quota one && soon has_counted $second true && soon lacks SafeDrainIgnored -- conditions_of kafka/my-cluster'

check "a closed budget without pods needs all nodes but one" soon has_counted $first '.spec.minAvailable == 2 and .status.expectedPods == 0'
check "the second budget has no bound" has_counted $second '.spec | keys == ["selector"]'
check "the second budget keeps a ready pod" is_kept 0
must "all pods have the label" kubectl label pods -l strimzi.io/cluster=my-cluster millrace.io/caught-up=true
check "a closed budget needs the pods that it selects" soon has_counted $first '.spec.minAvailable == 3 and .status.expectedPods == 3'
check "that budget keeps a ready pod" is_kept 0
must "a pod is replaced, and starts" eval 'kubectl delete "pod/$(pod 2)" --force && soon runs 2 False'
check "the closed budget needs one pod fewer" soon has_counted $first '.spec.minAvailable == 2 and .status.expectedPods == 2'
check "that budget still keeps a ready pod" is_kept 0
check "the second budget keeps the unready pod" is_kept 2

must "the cluster is stopped" kubectl annotate kafka/my-cluster millrace.io/stop=default/my-cluster
check "the first budget of a stopped cluster has no bound" soon has_counted $first '(.spec | keys == ["selector"]) and .status.desiredHealthy == 0'
check "the policy has refused nothing of the daemon" lacks "no zero" -- daemon_log
