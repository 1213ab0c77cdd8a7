# A policy that rewrites images to a mirror arrives after the pods. A new launcher then restarts nothing, and neither do safe drains.
# If the spec asks for those, their label restarts the pods by turns.
# worlds: pods
# needs: combined 3
# leaves: changed

pods() { kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -cr "$1"; } # FILTER
fill_mirror() {
        local image
        for image in $(pods '[.items[].spec | (.containers + .initContainers)[].image] | unique[]'); do
                node exec 1 ctr -n k8s.io images tag "$image" "mirror.test/$image" || return
        done
}
add_policy() {
        kubectl apply -f - <<'END'
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: mirror}
spec:
  reinvocationPolicy: Never
  failurePolicy: Fail
  matchConstraints:
    objectSelector: {matchLabels: {strimzi.io/cluster: my-cluster}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE, UPDATE]}]
  matchConditions: [{name: direct, expression: "!object.spec.containers[0].image.startsWith('mirror.test/')"}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: "[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'mirror.test/' + object.spec.containers[0].image}]"
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mirror}
spec: {policyName: mirror}
END
}
rewrites() {
        kubectl patch pod my-cluster-dual-0-0 -p '{"metadata": {"labels": {"a": "b"}}}' --dry-run=server -o json | jq -r '.spec.containers[0].image' |
                contains mirror.test
}
new_launcher() {
        local image
        image=mirror.test/$(pods '.items[0].spec.initContainers[-1].image')
        daemon_kill && MILLRACE_LAUNCHER_IMAGE=$image daemon_up
}
is_plain() { same 1 "$(kubectl get pdb -o name | wc -l)"; }
spares_all_pods() { same 3 "$(daemon_log | grep -c 'is not changed in place')"; }
# From each change of a pod, as the API server has reported it: the most pods that were down at once, and the restarts of containers.
worst() {
        jq -rs 'reduce .[] as $event ({}; $event.object as $pod | .down[$pod.metadata.name] = ($event.type == "DELETED" or
                        $pod.metadata.deletionTimestamp != null or $pod.status.containerStatuses[0].ready != true) |
                .most = ([.most, (.down | map(select(.)) | length)] | max) |
                .restarts = ([.restarts, $pod.status.containerStatuses[0].restartCount] | max)) | "\(.most) \(.restarts)"' "$scratch/pod-events"
}

must "the load starts" eval 'new_topic counted 3 3 "min.insync.replicas: 2" && load_start counted'
must "the pods are as an earlier release has left them" eval 'annotate kafka my-cluster millrace.io/safe-drain=false &&
        wait_for 60 "one budget" is_plain && kubectl label pods -l strimzi.io/cluster=my-cluster millrace.io/caught-up-'
must "the policy arrives" eval 'fill_mirror && add_policy && wait_for 30 "the policy" rewrites'
kubectl get pods -l strimzi.io/cluster=my-cluster --watch --output-watch-events -o json >"$scratch/pod-events" &
watcher=$!
at_exit "kill $watcher 2>/dev/null || true"
before=$(processes)

must "the daemon starts with another launcher" new_launcher
check "the log names each pod that is not written" wait_for 60 "the dry runs" spares_all_pods
check "the cluster is ready with nothing to do" settled 120
check "the stock alert for a rollout fires" says KubeStatefulSetUpdateNotRolledOut stock_alerts
check "no node has restarted for the launcher" eval 'load_goes_on && still_run "$before"'

must "the spec says nothing about drains" kubectl annotate kafka my-cluster millrace.io/safe-drain-
check "a warning says why drains do not wait" status_becomes 'conditions[] | select(.reason == "SafeDrainIgnored").type' Warning 60
check "the plain budget stays, and no node restarts for its label" eval 'settled 120 && is_plain && still_run "$before"'

must "the cluster gets the safe-drain annotation" annotate kafka my-cluster millrace.io/safe-drain=true
check "each node restarts for the label of safe drains" wait_for 420 "the roll" has_restarted "$before"
check "the cluster becomes drainable" status_becomes 'conditions[] | select(.type == "Drainable").status' True 180
check "the cluster settles with the images of the mirror" eval 'settled 120 && same true "$(pods "all(.items[].spec.containers[0].image; startswith(\"mirror.test/\"))")"'
check "the stock alert for a rollout ends" lacks NotRolledOut -- eval "echo alerts; stock_alerts"
kill "$watcher"
check "one pod was down at a time, and no container restarted in its pod" prints "1 0" worst
load_stop
