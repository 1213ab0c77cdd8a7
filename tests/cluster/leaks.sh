#!/bin/bash
# On a real API server: the annotation of an old pod loses its secret value, policies name the daemon's namespace, and writes that
# would let anyone in are refused.
# shellcheck disable=SC2016
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
set_of=my-cluster-dual-role-0 pod=pod/my-cluster-dual-role-0-0 option=delegation.token.secret.key
example=$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml
with_secret() { { cat "$example" && echo "    config: {$option: $1}"; } | kubectl apply -f -; } # VALUE
status() { jsonpath kafka/my-cluster '{.status.conditions[*].message}'; }
annotations() { kubectl get "$pod" "sts/$set_of" -o json | jq -c '.items[] | .metadata.annotations, .spec.template.metadata.annotations'; }
fingerprint() { jsonpath "sts/$set_of" '{.spec.template.metadata.annotations.millrace\.io/fingerprint}'; }
peers() { kubectl get networkpolicies -o json | jq -c '[.. | .namespaceSelector? | values] | unique'; }

must "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
must "the CRDs are installed" established "$crds"/*.yaml
daemon_config "$KUBECONFIG"
must "the daemon starts" daemon_up
must "a cluster with a secret option gets a pod" eval 'with_secret hunter2 && wait_for 40 "the pod" kubectl get "$pod"'
check "no annotation has the value" lacks hunter2 -- annotations
check "a daemon outside of the cluster admits no pod of another namespace" same '[]' "$(peers)"

uid=$(uid_of "$pod") before=$(fingerprint)
daemon_down
former=$(jsonpath "$pod" '{.metadata.annotations.millrace\.io/settings}' | jq -c --arg key "$option" '{metadata: {annotations: {"millrace.io/settings": (.[$key] = "hunter2" | tojson)}}}')
must "the pod and its set get the annotation of release 0.8" eval 'merge "$pod" "$former" &&
        merge "sts/$set_of" "{\"spec\": {\"template\": $former}}" --field-manager=millrace && says hunter2 annotations'
STRIMZI_OPERATOR_NAMESPACE=operators must "the daemon starts again, and knows its namespace" daemon_up
check "both lose the value" wait_for 30 "the annotations" lacks hunter2 -- annotations
check "the pod and its fingerprint stay" same "$uid $before" "$(uid_of "$pod") $(fingerprint)"
check "the policy admits the daemon's namespace, although no node answers" wait_for 10 "the policy" \
        eval 'same "[{\"matchLabels\":{\"kubernetes.io/metadata.name\":\"operators\"}}]" "$(peers)"'
restarts() { millctl plan | grep -E "^restart +$set_of"; }
check "the mask plans no restart" lacks -E '^restart ' -- millctl plan
check "a new value plans one" eval 'with_secret gatherer3 && wait_for 5 "the plan" restarts'
check "no annotation, status, event or log has either value" lacks -e hunter2 -e gatherer3 -- \
        eval 'annotations; field kafka/my-cluster "{.status}"; kubectl get events -o json; millctl plan; cat "$scratch/log"'

check "rules for teams are refused, although they change no generation" eval 'kubectl annotate kafka my-cluster "millrace.io/teams=shop: {prefixes: [shop.]}" &&
        wait_for 10 "the status" says "would use no ACLs" status'
check "they stay refused after a restart of the daemon" eval 'daemon_down && daemon_up && sleep 3 && kubectl label kafka my-cluster a=b && sleep 2 && says "would use no ACLs" status'
check "the cluster goes on without them" eval 'kubectl annotate kafka my-cluster millrace.io/teams- && wait_for 10 "the status" lacks "would use no ACLs" -- status'

echo '{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: open}, spec: {kafka: {listeners: [{name: t, port: 9093, type: internal,
        tls: true, authentication: {type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: OAUTHBEARER}}}]}}}' >"$scratch/open.yaml"
check "the daemon's API refuses a listener for unsigned tokens" refuses unsigned millctl apply -f "$scratch/open.yaml"
check "a file with it is refused" eval 'cp "$scratch/open.yaml" "$scratch/resources.d/" && wait_for 10 "the log" grep -q "open.yaml.*unsigned" "$scratch/log"'
