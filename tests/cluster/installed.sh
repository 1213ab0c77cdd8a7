#!/bin/bash
# The daemon as it is installed: a pod of its own image, from packaging/kubernetes, with the rights that are given there and
# no other. The namespace takes none but the most restricted pods. It makes a cluster, survives its own end, and does
# nothing twice.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"

nodes_up 1 4.3.2

# What is copied, and the libraries that Containerfile.daemon asks for by name. What these need in turn the base has.
library_sizes() {
        local name
        for name in jansson archive curl microhttpd rdkafka yaml-0 crypto ssl sqlite3 systemd; do
                stat -L -c %s "$(ldconfig -p | sed -n "s|^\tlib$name\.so.* => ||p" | head -n 1)"
        done
}
small() { { awk '/COPY/ {print $3 * 1e6}' "$scratch/sizes" && library_sizes; } | awk '{n += $1} END {print n / 1e6 " MB"; exit NR < 11 || n > 30e6}'; }
check "the image has no more than 30 MB beyond its base" small
note "the image: $(cat "$scratch/check")"

installation=kubernetes/namespaced
installed() { daemon_config && kubectl apply --server-side -k "$scratch/overlay"; }
daemon_pod() { in_millrace get pods -l app.kubernetes.io/name=millrace -o 'jsonpath={.items[0].metadata.name}'; }
resources() { kubectl -n millrace create configmap millrace-resources --from-file="$1" --dry-run=client -o yaml | kubectl apply --server-side -f -; }
is_settled() { millctl get kafka -n millrace my-cluster -o json | jq -e '[.status.conditions[] | select(.status == "True").type] | contains(["Ready"]) and (contains(["Reconciling"]) | not)' && millctl plan -n millrace | contains "Nothing to do."; }
steps() { daemon_log | grep -c '"MILLRACE_STATION": "apply"' || true; }
check "it is installed for a namespace" installed || { cat "$scratch/check"; bail "it cannot be installed"; }
sed '/^metadata:/a\  namespace: millrace' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$scratch/spec.yaml"
check "a file for it" resources "$scratch/spec.yaml"
check "it runs" wait_for 60 "the deployment" is_up || kubectl -n millrace describe pods | tail -n 20
check "a cluster is made of the file" wait_for 150 "the cluster" is_settled || { daemon_log | tail -n 10 | cut -c1-300; kubectl get pods -A; }
check "its pod is ready" kubectl -n millrace wait --for=condition=Ready pod/my-cluster-dual-role-0-0 --timeout=5s
# What is its own, and no page of a library.
memory() { node exec 1 sh -c 'sed -n "s/^RssAnon:[^0-9]*//p" "/proc/$(pgrep -x millraced | head -n 1)/status"'; }
is_modest() { awk -v n="$(memory)" 'BEGIN {print n; exit !(n > 0 && n + 0 <= 8 * 1024)}'; }
check "the daemon has no more than 8 MiB of its own" is_modest
note "$(cat "$scratch/check")"
let_in() { kubectl -n millrace get networkpolicy my-cluster-network-policy-kafka -o json |
        jq -r '[.spec.ingress[].from[]? | select(.namespaceSelector) | .podSelector.matchLabels | to_entries | map(.key + "=" + .value) | join(",")][0]'; }
check "the cluster's network policy lets it in" same "$(daemon_pod)" "$(kubectl get pods -A -l "$(let_in)" -o 'jsonpath={.items[*].metadata.name}')"
check "nothing it needs is forbidden" lacks forbidden -- daemon_log
check "it may not read what is elsewhere" same no "$(kubectl auth can-i list secrets -n default --as=system:serviceaccount:millrace:millrace 2>/dev/null)"
check "it may not run anything in pods" same no "$(kubectl auth can-i create pods --subresource=exec -n millrace --as=system:serviceaccount:millrace:millrace 2>/dev/null)"

broker=$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")
before=$(daemon_pod)
is_replaced() { [ "$(daemon_pod)" != "$before" ] && is_up; }
check "the daemon's pod is deleted" kubectl -n millrace delete pod "$before"
check "another one runs" wait_for 60 "the deployment" is_replaced
check "it has nothing to do" wait_for 60 "the plan" is_settled
sleep 5
check "it has done nothing" same 0 "$(steps)"
check "the broker is the one it was" same "$broker" "$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")"

# --- two of them

holder() { kubectl -n millrace get lease millrace -o 'jsonpath={.spec.holderIdentity}'; }
leads_alone() { [ "$(kubectl -n millrace get pods -l app.kubernetes.io/name=millrace --no-headers | grep -c ' 1/1 ')" = 2 ] && [ "$(holder)" = "$leader" ]; }
another_leads() { [ -n "$(holder)" ] && [ "$(holder)" != "$leader" ]; }
words_of() { kubectl -n millrace logs "pod/$1"; }
leader=$(holder)
check "it holds the lease" same "$(daemon_pod)" "$leader"
check "there are to be two of them" kubectl -n millrace scale deployment/millrace --replicas=2
check "the second one waits, and is ready" wait_for 60 "both pods" leads_alone
start=$(seconds)
check "the first one is deleted" kubectl -n millrace delete pod "$leader"
check "the second one leads" wait_for 30 "the lease" another_leads
note "deleted → the other leads: $(since "$start") s"
check "and has a first pass" wait_for 30 "its log" eval 'words_of "$(holder)" | contains "The first pass over"'
sleep 3
check "it has done nothing" eval 'same 0 "$(words_of "$(holder)" | grep -c "\"MILLRACE_STATION\": \"apply\"" || true)"'
check "the broker is the one it was, still" same "$broker" "$(uid_of "-n millrace pod/my-cluster-dual-role-0-0")"
check "one is enough" eval 'kubectl -n millrace scale deployment/millrace --replicas=1 && wait_for 60 "the deployment" is_settled'

is_taken_away() { same 0 "$(kubectl -n millrace get statefulsets --no-headers 2>/dev/null | wc -l)"; }
check "the file goes" kubectl -n millrace delete configmap millrace-resources
check "its cluster gets a grace time" wait_for 60 "the warning" eval 'millctl get kafka -n millrace my-cluster -o json | contains FileRemoved'
check "a deletion ends the grace time" eval 'millctl delete -n millrace kafka my-cluster --no-wait && millctl delete -n millrace kafkanodepool dual-role --no-wait'
check "the cluster is removed" wait_for 150 "the end" is_taken_away

# --- a newer version of it

pod="-n millrace pod/my-cluster-dual-role-0-0"
last_version() { kubectl -n millrace get kafka my-cluster -o 'jsonpath={.status.operatorLastSuccessfulVersion}'; }
scaled() { kubectl -n millrace scale deployment/millrace --replicas="$1" && wait_for 60 "the daemons" eval "same $1 \"\$(kubectl -n millrace get pods -l app.kubernetes.io/name=millrace --no-headers | grep -c .)\""; }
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
check "the same, of the API server" with_logging
check "its kept data may get new CAs" kubectl -n millrace annotate kafka my-cluster millrace.io/new-secrets=true
check "it is ready" wait_for 150 "the cluster" is_settled
version=$(last_version)
wanted=$(fingerprint)
broker=$(uid_of "$pod")
check "the daemon is away" scaled 0
check "as if an earlier version had been here" came_from 0.0.1
check "the daemon is back" scaled 1
check "it takes over" wait_for 60 "the cluster" goes_on
check "and once more" eval 'scaled 0 && scaled 1 && wait_for 60 "the deployment" is_up && wait_for 60 "the cluster" goes_on'
sleep 5
check "the broker is the one it was" same "$broker" "$(uid_of "$pod")"
check "a spec that wants something else" kubectl -n millrace patch kafka my-cluster --type=merge -p '{"spec":{"kafka":{"config":{"queued.max.requests":400}}}}'
check "replaces it" wait_for 60 "another broker" is_another "$pod" "$broker"
check "which is ready" wait_for 150 "the cluster" is_settled
check "it is deleted" eval 'kubectl delete -f "$scratch/spec.yaml" --wait=false && wait_for 150 "the end" is_taken_away'
check "it is removed" kubectl delete -k "$scratch/overlay" --timeout=60s
