#!/bin/bash
# The budgets of safe drains before the real disruption controller and eviction API, under a policy against maxUnavailable 0.
# The daemon has the rights of its installation. No Kafka runs, so the budgets stay closed.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

first=pdb/my-cluster-kafka second=pdb/my-cluster-kafka-returning
soon() { wait_for 90 "$*" "$@"; }
pod() { echo "my-cluster-dual-role-$1-0"; } # ID
holds() { kubectl get "$1" -o json | jq -e "(.kind != \"PodDisruptionBudget\" or .status.observedGeneration == .metadata.generation) and ($2)"; } # OBJECT FILTER
runs() { merge "pod/$(pod "$1")" "{\"status\": {\"phase\": \"Running\", \"conditions\": [{\"type\": \"Ready\", \"status\": \"$2\"}]}}" --subresource=status; } # ID READY
evict() { # ID
        kubectl create --raw "/api/v1/namespaces/default/pods/$(pod "$1")/eviction?dryRun=All" -f - \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$(pod "$1")\"}}"
}
is_kept() { refuses "disruption budget" evict "$1"; } # ID
warnings() { jsonpath kafka/my-cluster '{.status.conditions[*].reason} {.status.conditions[*].message}'; }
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

server_up
at_exit all_down
must "the CRDs and controllers are there" eval 'established "$crds"/*.yaml && "$kube/kube" manage "$MILLRACE_STACK"'
must "a policy refuses maxUnavailable 0" eval 'add_policy &&
        soon refuses "no zero" kubectl create pdb probe --selector=a=b --max-unavailable=0 --dry-run=server'
must "a daemon starts" eval 'prepare main "[default]" "" operators && give main && up main'
must "a cluster gets three ready pods" eval 'sed "s/^  replicas: 1/  replicas: 3/" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | kubectl apply -f - &&
        soon runs 0 True && soon runs 1 True && soon runs 2 True'
check "a cluster that the daemon has never reached can be drained" soon evict 0

must "a quota allows only one budget" eval 'kubectl create quota one --hard=count/poddisruptionbudgets.policy=1 && soon holds quota/one .status.used'
must "the spec asks for safe drains" kubectl annotate kafka/my-cluster millrace.io/safe-drain=true
check "a warning quotes the quota" soon says "my-cluster-kafka-returning cannot be created" warnings
check "the plain budget stays under the quota" evict 0
check "the second budget comes once the quota has gone" eval 'kubectl delete quota one && soon holds $second true && soon lacks SafeDrainIgnored -- warnings'

check "a closed budget without pods needs all nodes but one" soon holds $first '.spec.minAvailable == 2 and .status.expectedPods == 0'
check "the second budget has no bound" holds $second '.spec | keys == ["selector"]'
check "the second budget keeps a ready pod" is_kept 0
must "all pods have the label" kubectl label pods -l strimzi.io/cluster=my-cluster millrace.io/caught-up=true
check "a closed budget needs the pods that it selects" soon holds $first '.spec.minAvailable == 3 and .status.expectedPods == 3'
check "that budget keeps a ready pod" is_kept 0
must "a pod is replaced, and starts" eval 'kubectl delete "pod/$(pod 2)" --force && soon runs 2 False'
check "the closed budget needs one pod fewer" soon holds $first '.spec.minAvailable == 2 and .status.expectedPods == 2'
check "that budget still keeps a ready pod" is_kept 0
check "the second budget keeps the unready pod" is_kept 2

must "the cluster is stopped" kubectl annotate kafka/my-cluster millrace.io/stop=default/my-cluster
check "the first budget of a stopped cluster has no bound" soon holds $first '(.spec | keys == ["selector"]) and .status.desiredHealthy == 0'
check "the policy has refused nothing of the daemon" lacks "no zero" -- news main
