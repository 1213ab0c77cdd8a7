#!/bin/bash
# Three brokers in pods serve a producer that counts. Each pod gets a sidecar that shares its processes. Then an autoscaler resizes a
# pod, a quota has no room for larger ones, a policy lets only controllers create pods, and all brokers are asked to restart while their
# sidecars keep crashing.
. "$(dirname "$0")/../worlds/pods.sh"

nodes_up 1 4.3.1

# The sidecar ends when the file /dev/shm/end appears, and at each start once its ConfigMap sets BROKEN.
inject() {
        kubectl apply -f - <<'END'
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: sidecar}
spec:
  reinvocationPolicy: Never
  failurePolicy: Fail
  matchConstraints:
    objectSelector: {matchLabels: {strimzi.io/cluster: my-cluster}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        [JSONPatch{op: 'add', path: '/spec/shareProcessNamespace', value: true},
         JSONPatch{op: 'add', path: '/spec/containers/-', value: {'name': 'shipper', 'image': 'localhost/clients:1'}},
         JSONPatch{op: 'add', path: '/spec/containers/1/command',
           value: ['sh', '-c', 'trap exit TERM; until [ "$BROKEN" ] || [ -e /dev/shm/end ]; do sleep 1; done; exit 1']},
         JSONPatch{op: 'add', path: '/spec/containers/1/envFrom', value: [{'configMapRef': {'name': 'shipper'}}]},
         JSONPatch{op: 'add', path: '/spec/containers/1/resources', value: {'requests': {'cpu': '1m'}}}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: sidecar}
spec: {policyName: sidecar}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: shipper}}
END
}
pods() { kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -c "$1"; } # FILTER
status_says() { kubectl get kafka my-cluster -o json | jq -r '.status.conditions[].message' | contains "$1"; } # TEXT

check "a policy that injects a sidecar is applied" inject
sed -e '/tls: true/d' -e '/^  storage:/{a\  resources: {requests: {cpu: 10m}}' -e 'q}' "$specs/kraft-combined.yaml" >"$scratch/three.yaml"
brokers_up "$scratch/three.yaml"
check "the broker pods share their process namespace with the sidecar" same "[true,true,true]" "$(pods '[.items[].spec.shareProcessNamespace]')"
check "a broker has mapped the class-data archive of its image" kubectl exec my-cluster-dual-0-0 -c kafka -- \
        sh -c 'grep -q /opt/kafka/kafka.jsa "/proc/$(cat /run/millrace/pid)/maps"'
before=$(uids)

# --- an autoscaler

resize() { # CPU
        kubectl patch pod my-cluster-dual-0-0 --subresource=resize --field-manager=vpa \
                -p "{\"spec\": {\"containers\": [{\"name\": \"kafka\", \"resources\": {\"requests\": {\"cpu\": \"$1\"}}}]}}"
}
is_resize_pending() { pods '.items[0].status.conditions' | contains PodResizePending; }
check "a resize to more CPU than the machine has stays pending" eval 'resize 900 && wait_for 30 "the kubelet" is_resize_pending'
check "the cluster stays settled while a pod's resize is pending" is_settled
check "the pending resize is reverted" eval 'resize 10m && wait_for 30 "the kubelet" lacks PodResizePending -- pods ".items[0].status.conditions"'

# --- a quota

has_quota() { same 33m "$(kubectl get quota full -o 'jsonpath={.status.used.requests\.cpu}')"; }
check "a CPU quota is created and is fully used" eval 'kubectl create quota full --hard=requests.cpu=33m && wait_for 30 "the quota" has_quota'
check "the status says that a resize exceeds the quota" eval 'change "s/cpu: 10m/cpu: 20m/" && wait_for 30 "the status" status_says "exceeded quota"'
check "the status says that a roll's next pod would not be admitted" eval 'roll_begin 400 && wait_for 60 "the status" status_says "its next pod is not admitted"'

# --- a policy about who creates pods

only_controllers() { # [EXCEPTION]
        kubectl apply -f - <<END
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: callers}, spec: {
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]},
  validations: [{expression: "request.userInfo.username.contains('controller')${1:+ || $1}", message: no bare pods}]}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: callers},
  spec: {policyName: callers, validationActions: [Deny]}}
END
}
check "the status says what to do about a policy that refuses the daemon's dry run" eval 'only_controllers && wait_for 90 "the status" status_says request.dryRun'
check "the admission policy is changed to admit dry runs" only_controllers request.dryRun
check "the cluster settles when the refused changes are reverted" eval 'change "s/cpu: 20m/cpu: 10m/; /queued.max.requests/d" && settled 60'
check "no pod is replaced for the resize, the quota or the admission policy" same "$before" "$(uids)"

# --- sidecars that crash

break_sidecars() {
        local i
        kubectl patch configmap shipper -p '{"data": {"BROKEN": "yes"}}' || return
        for i in 0 1 2; do kubectl exec "my-cluster-dual-$i-0" -c shipper -- sh -c ": >/dev/shm/end" || return; done
        wait_for 60 "the sidecars" are_ready 0
}
serving() { pods '[.items[] | select(.metadata.deletionTimestamp == null and any(.status.containerStatuses[]?; .started and .name == "kafka"))] | length'; }
are_replaced() { serving >>"$scratch/serving" && [ "$(tail -n 1 "$scratch/serving")" = 3 ] && lacks -xF "$before" -- uids; }

check "all sidecars crash" break_sidecars
check "the status names the sidecar that is not ready" wait_for 30 "the status" status_says "its container shipper is not ready"
line=$(wc -l <"$scratch/acks")
check "all brokers are asked to restart" kubectl annotate pods -l strimzi.io/cluster=my-cluster strimzi.io/manual-rolling-update=true
check "all brokers restart although the quota has no room for a fourth pod" eval 'wait_for 600 "the roll" are_replaced || { daemon_log | tail; false; }'
check "two brokers run at all times during the roll with crashing sidecars" same 2 "$(sort -n "$scratch/serving" | head -n 1)"
check "messages are still acknowledged after the roll with crashing sidecars" goes_on
note "the longest gap was $(gap "$line") s"

# The bootstrap Service leads only to ready pods.
bootstrap=my-cluster-kafka-brokers
brokers_down
