#!/bin/bash
# The daemon as it is installed: a pod of its own image, from packaging/kubernetes, with the rights that are given there and
# no other. The namespace takes none but the most restricted pods. It makes a cluster, survives its own end, and does
# nothing twice.
. "$(dirname "$0")/../worlds/installed.sh"

nodes_up 1 4.3.2

# What is copied, and the libraries that Containerfile.daemon asks for by name. What these need in turn the base has.
library_sizes() {
        local name
        for name in jansson archive curl microhttpd rdkafka yaml-0 crypto ssl sqlite3 systemd pcre2-8 unistring; do
                stat -L -c %s "$(ldconfig -p | sed -n "s|^\tlib$name\.so.* => ||p" | head -n 1)"
        done
}
small() { { awk '/COPY/ {print $3 * 1e6}' "$scratch/sizes" && library_sizes; } | awk '{n += $1} END {print n / 1e6 " MB"; exit NR < 13 || n > 32e6}'; }
check "the image has no more than 32 MB beyond its base" small
note "the image: $(cat "$scratch/check")"

installation=kubernetes/namespaced
installed() { daemon_config && kubectl apply --server-side -k "$scratch/overlay"; }
daemon_pod() { in_millrace get pods -l app.kubernetes.io/name=millrace -o 'jsonpath={.items[0].metadata.name}'; }
resources() { kubectl -n millrace create configmap millrace-resources --from-file="$1" --dry-run=client -o yaml | kubectl apply --server-side -f -; }
is_settled() { millctl get kafka -n millrace my-cluster -o json | jq -e '[.status.conditions[] | select(.status == "True").type] | contains(["Ready"]) and (contains(["Reconciling"]) | not)' && millctl plan -n millrace | contains "Nothing to do."; }
check "the daemon is installed for one namespace" installed || { cat "$scratch/check"; bail "it cannot be installed"; }
sed '/^metadata:/a\  namespace: millrace' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$scratch/spec.yaml"
check "a spec file is put into the ConfigMap millrace-resources" resources "$scratch/spec.yaml"
check "the daemon's Deployment comes up" wait_for 60 "the deployment" is_up || kubectl -n millrace describe pods | tail -n 20
check "the cluster of the spec file becomes ready" wait_for 150 "the cluster" is_settled || { daemon_log | tail -n 10 | cut -c1-300; kubectl get pods -A; }
check "the broker's pod is ready" kubectl -n millrace wait --for=condition=Ready pod/my-cluster-dual-role-0-0 --timeout=5s
# What is its own, and no page of a library.
memory() { node exec 1 sh -c 'sed -n "s/^RssAnon:[^0-9]*//p" "/proc/$(pgrep -x millraced | head -n 1)/status"'; }
is_modest() { awk -v n="$(memory)" 'BEGIN {print n; exit !(n > 0 && n + 0 <= 8 * 1024)}'; }
check "the daemon uses at most 8 MiB of anonymous memory" is_modest
note "$(cat "$scratch/check")"
let_in() { kubectl -n millrace get networkpolicy my-cluster-network-policy-kafka -o json |
        jq -r '[.spec.ingress[].from[]? | select(.namespaceSelector) | .podSelector.matchLabels | to_entries | map(.key + "=" + .value) | join(",")][0]'; }
check "the cluster's NetworkPolicy selects the daemon's pod as a peer" same "$(daemon_pod)" "$(kubectl get pods -n "$(jsonpath networkpolicy/my-cluster-network-policy-kafka '{.spec.ingress[0].from[*].namespaceSelector.matchLabels.*}' -n millrace)" -l "$(let_in)" -o 'jsonpath={.items[*].metadata.name}')"
check "the first daemon pod has logged its steps" says "$step_entry" daemon_log
check "the daemon's log has no forbidden request" lacks forbidden -- daemon_log
check "the daemon may not list Secrets in another namespace" same no "$(kubectl auth can-i list secrets -n default --as=system:serviceaccount:millrace:millrace 2>/dev/null)"
check "the daemon may not exec into pods" same no "$(kubectl auth can-i create pods --subresource=exec -n millrace --as=system:serviceaccount:millrace:millrace 2>/dev/null)"

broker=$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")
before=$(daemon_pod)
is_replaced() { [ "$(daemon_pod)" != "$before" ] && is_up; }
check "the daemon's pod is deleted" kubectl -n millrace delete pod "$before"
check "a new daemon pod comes up" wait_for 60 "the deployment" is_replaced
check "the plan of the new daemon pod is empty" wait_for 60 "the plan" is_settled
sleep 5
check "the new daemon pod has applied no step" lacks "$step_entry" -- daemon_log
check "the broker's pod survives the replacement of the daemon's pod" same "$broker" "$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")"

# --- two of them

holder() { kubectl -n millrace get lease millrace -o 'jsonpath={.spec.holderIdentity}'; }
leads_alone() { [ "$(kubectl -n millrace get pods -l app.kubernetes.io/name=millrace --no-headers | grep -c ' 1/1 ')" = 2 ] && [ "$(holder)" = "$leader" ]; }
another_leads() { [ -n "$(holder)" ] && [ "$(holder)" != "$leader" ]; }
words_of() { kubectl -n millrace logs "pod/$1"; }
leader=$(holder)
check "the daemon's pod holds the lease" same "$(daemon_pod)" "$leader"
check "the daemon's Deployment is scaled to two replicas" kubectl -n millrace scale deployment/millrace --replicas=2
check "both replicas are ready, and the first keeps the lease" wait_for 60 "both pods" leads_alone
start=$(seconds)
check "the leader's pod is deleted" kubectl -n millrace delete pod "$leader"
check "another replica takes the lease" wait_for 30 "the lease" another_leads
note "deleted → the other leads: $(since "$start") s"
check "the new leader logs its first pass" wait_for 30 "its log" eval 'words_of "$(holder)" | contains "The first pass over"'
sleep 3
check "the new leader has applied no step" lacks "$step_entry" -- words_of "$(holder)"
check "the broker's pod survives the change of leader" same "$broker" "$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")"
check "the cluster is ready after the daemon is scaled back to one replica" eval 'kubectl -n millrace scale deployment/millrace --replicas=1 && wait_for 60 "the deployment" is_settled'

is_taken_away() { prints_nothing kubectl -n millrace get statefulsets -o name; }
check "the ConfigMap with the spec file is deleted" kubectl -n millrace delete configmap millrace-resources
check "the cluster of the removed file reports FileRemoved" wait_for 60 "the warning" eval 'millctl get kafka -n millrace my-cluster -o json | contains FileRemoved'
check "millctl deletes the Kafka and its pool during the grace period" eval 'millctl delete -n millrace kafka my-cluster --no-wait && millctl delete -n millrace kafkanodepool dual-role --no-wait'
check "the StatefulSet of the deleted cluster is removed" wait_for 150 "the end" is_taken_away

# --- a newer version of it

pod="-n millrace pod/my-cluster-dual-role-0-0"
last_version() { kubectl -n millrace get kafka my-cluster -o 'jsonpath={.status.operatorLastSuccessfulVersion}'; }
scaled() { kubectl -n millrace scale deployment/millrace --replicas="$1" && wait_for 60 "the daemons" prints "$1" count_of . in_millrace get pods -l app.kubernetes.io/name=millrace -o name; }
# shellcheck disable=SC2086
fingerprint() { kubectl get $pod -o 'jsonpath={.metadata.annotations.millrace\.io/fingerprint}'; }
# What an earlier version would have left: other words for the same spec.
# shellcheck disable=SC2086
came_from() {
        kubectl annotate --overwrite $pod millrace.io/fingerprint=0123abcd && kubectl -n millrace patch kafka my-cluster --subresource=status \
                --type=merge -p "{\"status\":{\"operatorLastSuccessfulVersion\":\"$1\"}}"
}
goes_on() { is_settled && same "$version" "$(last_version)" && same "$wanted" "$(fingerprint)"; }
# It refers to something, which is learned only when it was asked for.
with_logging() {
        sed -i 's/^    version: .*/&\n    logging: {type: external, valueFrom: {configMapKeyRef: {name: words, key: levels}}}/' "$scratch/spec.yaml" &&
                kubectl -n millrace create configmap words --from-literal=levels=rootLogger.level=INFO && kubectl apply -f "$scratch/spec.yaml"
}
check "the same cluster is applied with kubectl, with external logging" with_logging
check "the cluster applied with kubectl becomes ready" wait_for 150 "the cluster" is_settled
version=$(last_version)
wanted=$(fingerprint)
broker=$(uid_of "$pod")
check "the daemon is scaled to zero" scaled 0
check "the pod and the status are marked as written by an earlier version" came_from 0.0.1
check "the daemon is scaled back to one replica" scaled 1
check "the daemon updates the version and fingerprint of an earlier version" wait_for 60 "the cluster" goes_on
check "the version and fingerprint stay after another restart of the daemon" eval 'scaled 0 && scaled 1 && wait_for 60 "the deployment" is_up && wait_for 60 "the cluster" goes_on'
sleep 5
check "the broker's pod survives the upgrade of the daemon" same "$broker" "$(uid_of "$pod")"
check "queued.max.requests is changed in the spec" kubectl -n millrace patch kafka my-cluster --type=merge -p '{"spec":{"kafka":{"config":{"queued.max.requests":400}}}}'
check "the changed option replaces the broker's pod" wait_for 60 "another broker" is_another "$pod" "$broker"
check "the cluster is ready after the broker's pod is replaced" wait_for 150 "the cluster" is_settled
check "deleting the cluster with kubectl removes its StatefulSet" eval 'kubectl delete -f "$scratch/spec.yaml" --wait=false && wait_for 150 "the end" is_taken_away'
check "the daemon is uninstalled" kubectl delete -k "$scratch/overlay" --timeout=60s
