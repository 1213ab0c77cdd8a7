#!/bin/bash
# A node's next pod can start: a failed pod follows its set, every quota is judged before an eviction, and the pod keeps its SCC.
# The API server and its controllers are real. This script plays the kubelet, and SCC admission is imitated.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up
platform=openshift

k() { kubectl -n shop "$@"; }
has() { k get "$1" -o json | jq -e "$2"; } # OBJECT CONDITION
with_launcher() { # IMAGE
        daemon_down && daemon_config "$KUBECONFIG" "namespaces: [shop], launcher_image: '$1'" && daemon_up
}
connect() { # MEMORY [POD-TEMPLATE]
        k apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c},
                spec: {replicas: 1, bootstrapServers: 'k:9092', resources: {limits: {memory: $1}}, template: {pod: {${2:-}}}}}"
}
set=statefulset/c-connect-0 worker=pod/c-connect-0-0
set_status() { k patch $worker --subresource=status --type=merge -p "{\"status\": {$1}}"; }
has_no_plan() { millctl plan kafkaconnect c -n shop | contains "Nothing to do"; }
worker_runs() { pod_runs c-connect-0-0 -n shop; }
status_says() { status_has kafkaconnect/c "$1" -n shop; }
launcher_fails() {
        set_status '"conditions": [], "initContainerStatuses": [{"name": "launcher", "image": "x", "imageID": "", "ready": false, "restartCount": 0,
                "state": {"waiting": {"reason": "ImagePullBackOff", "message": "'"$1"'"}}}]'
}
remember() { uid=$(uid_of "-n shop $worker"); }
is_same_pod() { prints "$uid" uid_of "-n shop $worker"; }
is_replaced() { soon is_another "-n shop $worker" "$uid" && remember; }
has_launcher() { has $worker ".spec.initContainers[-1].image == \"$1\""; }
is_admitted_as() { # SCC, for a pod that names none
        k run probe --image=x --dry-run=server -o json --overrides='{"spec": {"securityContext": {"seccompProfile": {"type": "RuntimeDefault"}},
                "containers": [{"name": "x", "image": "x", "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}}' |
                jq -e ".metadata.annotations[\"openshift.io/scc\"] == \"$1\""
}
runs_under() { has $worker ".metadata.annotations[\"openshift.io/scc\"] == \"$1\""; }
is_pinned_to() { has $set ".spec.template.metadata.annotations[\"openshift.io/required-scc\"] == \"$1\""; }

must "a project has SCC admission" eval 'kubectl apply --server-side -f "$kube/restricted-v2.yaml" && make_project shop &&
        soon is_admitted_as restricted-v2'
must "a worker gets its pod" eval 'with_launcher example.com/wrong:1 && connect 1Gi && soon k get $worker && remember'

# --- a wrong launcher

check "a pod that fails with its set's template is only reported" eval 'launcher_fails first && soon status_says "does not start: ImagePullBackOff: first" && is_same_pod'
check "the failed pod is replaced for another launcher" eval 'with_launcher example.com/wrong:2 && is_replaced && has_launcher example.com/wrong:2'
check "its successor fails too, and stays" eval 'launcher_fails second && soon status_says "does not start: ImagePullBackOff: second" && is_same_pod'
check "the corrected launcher reaches the pod" eval 'with_launcher example.com/right:1 && is_replaced && has_launcher example.com/right:1'

# --- the SCC

is_rolled_out() { has $set '.status.observedGeneration == .metadata.generation and .status.updatedReplicas == 1'; }
check "the set is pinned to the SCC of its running pod, without a restart" eval 'worker_runs && soon is_pinned_to restricted-v2 && soon has_no_plan && soon is_rolled_out && is_same_pod'
check "admission refuses the pin on a running pod" refuses "invalid change" k annotate $worker openshift.io/required-scc=restricted-v2
check "a running pod gets a newer launcher only when it fails" eval 'with_launcher example.com/right:2 && soon has $set ".spec | tostring | contains(\"right:2\")" &&
        soon is_rolled_out && is_same_pod && launcher_fails third && is_replaced && has_launcher example.com/right:2 && worker_runs && soon has_no_plan'
must "an SCC with a priority arrives" eval 'kubectl annotate namespace shop scc/anyuid=true && soon is_admitted_as anyuid'
check "a pod that is deleted without the daemon keeps its SCC" eval 'daemon_down && k delete $worker && is_replaced && runs_under restricted-v2'
check "a pod that the daemon evicts keeps its SCC" eval 'daemon_up && worker_runs && connect 1100Mi && is_replaced && runs_under restricted-v2 && worker_runs'
check "a pod that passes only without the pin gets the other SCC" eval 'connect 1100Mi "securityContext: {runAsUser: 1234}" && is_replaced && runs_under anyuid &&
        worker_runs && soon is_pinned_to anyuid'
check "a worker keeps running if the SCC that the user names refuses its next pod" eval 'connect 1100Mi "securityContext: {runAsUser: 1234},
        metadata: {annotations: {openshift.io/required-scc: restricted-v2}}" && soon status_says "next pod is not admitted" && is_same_pod'
check "the worker restarts without its own user" eval 'connect 1100Mi && is_replaced && worker_runs && soon is_pinned_to anyuid'
check "a deleted pod returns after its pinned SCC was withdrawn" eval 'kubectl annotate namespace shop scc/anyuid- && soon is_admitted_as restricted-v2 &&
        k delete $worker && is_replaced && runs_under restricted-v2 && worker_runs && soon has_no_plan'

# --- two full quotas

quota() { # NAME HARD
        k apply -f - <<<"{apiVersion: v1, kind: ResourceQuota, metadata: {name: $1}, spec: {hard: {$2}}}" &&
                soon has "resourcequota/$1" '.status.hard == .spec.hard and .status.used != null'
}
# The server names any one of them, so most of these are full only of pods.
must "several quotas are full" eval 'quota a "pods: 1" && quota b "pods: 1" && quota c "count/pods: 1" && quota memory "limits.memory: 1200Mi" && quota z "pods: 1"'
check "a worker keeps running if one of the quotas has no room for its next pod" eval 'connect 2Gi && soon status_says "the quota memory has no room" && is_same_pod'
check "the worker restarts when that quota is raised" eval 'quota memory "limits.memory: 2Gi" && is_replaced && has $worker ".spec.containers[0].resources.limits.memory == \"2Gi\""'
