#!/bin/bash
# On a real API server: the annotation of an old pod loses its secret value, policies name the daemon's namespace, and writes that
# would let anyone in are refused.
# shellcheck disable=SC2016
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

world_up
set_of=my-cluster-dual-role-0 pod=pod/my-cluster-dual-role-0-0 option=delegation.token.secret.key
with_secret() { { cat "$single_node" && echo "    config: {$option: $1}"; } | kubectl apply -f -; } # VALUE
annotations() { kubectl get "$pod" "sts/$set_of" -o json | jq -c '.items[] | .metadata.annotations, .spec.template.metadata.annotations'; }
fingerprint() { jsonpath "sts/$set_of" '{.spec.template.metadata.annotations.millrace\.io/fingerprint}'; }
peers() { kubectl get networkpolicies -o json | jq -c '[.. | .namespaceSelector? | values] | unique'; }

must "a cluster with a secret option gets a pod" eval 'with_secret hunter2 && soon kubectl get "$pod"'
check "no annotation has the value" lacks hunter2 -- annotations
check "a daemon outside of the cluster admits no pod of another namespace" same '[]' "$(peers)"

uid=$(uid_of "$pod") before=$(fingerprint)
daemon_down
former=$(jsonpath "$pod" '{.metadata.annotations.millrace\.io/settings}' | jq -c --arg key "$option" '{metadata: {annotations: {"millrace.io/settings": (.[$key] = "hunter2" | tojson)}}}')
must "the pod and its set get the annotation of release 0.8" eval 'merge "$pod" "$former" &&
        merge "sts/$set_of" "{\"spec\": {\"template\": $former}}" --field-manager=millrace && says hunter2 annotations'
STRIMZI_OPERATOR_NAMESPACE=operators must "the daemon starts again, and knows its namespace" daemon_up
check "both lose the value" soon lacks hunter2 -- annotations
check "the pod and its fingerprint stay" same "$uid $before" "$(uid_of "$pod") $(fingerprint)"
check "the policy admits the daemon's namespace, although no node answers" soon \
        eval 'same "[{\"matchLabels\":{\"kubernetes.io/metadata.name\":\"operators\"}}]" "$(peers)"'
restarts() { millctl plan | grep -E "^restart +$set_of"; }
check "the mask plans no restart" lacks -E '^restart ' -- millctl plan
check "a new value plans one" eval 'with_secret gatherer3 && soon restarts'
check "no annotation, status, event or log has either value" lacks -e hunter2 -e gatherer3 -- \
        eval 'annotations; jsonpath kafka/my-cluster "{.status}"; kubectl get events -o json; millctl plan; cat "$scratch/log"'

check "rules for teams are refused, although they change no generation" eval 'kubectl annotate kafka my-cluster "millrace.io/teams=shop: {prefixes: [shop.]}" &&
        soon status_has kafka/my-cluster "would use no ACLs"'
check "they stay refused after a restart of the daemon" eval 'restart_daemon && kubectl label kafka my-cluster a=b &&
        soon is kafka/my-cluster .metadata.labels.a b && another_pass && status_has kafka/my-cluster "would use no ACLs"'
check "the cluster goes on without them" eval 'kubectl annotate kafka my-cluster millrace.io/teams- && soon lacks "would use no ACLs" -- conditions_of kafka/my-cluster'

echo '{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: open}, spec: {kafka: {listeners: [{name: t, port: 9093, type: internal,
        tls: true, authentication: {type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: OAUTHBEARER}}}]}}}' >"$scratch/open.yaml"
check "the daemon's API refuses a listener for unsigned tokens" refuses unsigned millctl apply -f "$scratch/open.yaml"
check "a file with it is refused" eval 'cp "$scratch/open.yaml" "$scratch/resources.d/" && soon grep -q "open.yaml.*unsigned" "$scratch/log"'
