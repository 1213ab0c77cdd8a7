#!/bin/bash
# The role team with real kubectl and millctl. access.sh has its routes, and scenarios/every-verb.sh what needs a running cluster.
# level: ci
. "$(dirname "$0")/lib.sh"

program=$(downloading "$MILLRACE_REPOSITORY/tests/stack/programs")/kubectl || bail "there is no kubectl"
k() { "$program" --kubeconfig shop.kubeconfig --cache-dir cache --request-timeout 60s "$@"; }
errors_of() { { "$@" >/dev/null; } 2>&1; } # CMD...
forged() { echo "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: $1}, spec: {}, status: {topicId: FORGED}}" | sed '1i ---' | k "${@:2}" -f -; } # NAME VERB...
cluster=$MILLRACE_REPOSITORY/tests/specs/kraft-one.yaml

check "the daemon starts" start_daemon || bail "no daemon"
check "the role team needs a namespace" refuses "name them with -n" millctl kubeconfig shop --role team
must "a team gets its kubeconfig" prints_nothing errors_of millctl kubeconfig shop --role team -n shop
must "the owner has resources here and elsewhere" eval 'millctl apply -n shop -f "$cluster" && millctl apply -n billing -f "$here/team.yaml"'
check "a team in a cluster's namespace gets a warning" says "super user of the Kafka my-cluster" millctl kubeconfig near --role team -n shop

for verb in apply diff get describe "apply --server-side" "delete --dry-run=server"; do
        # shellcheck disable=SC2086 # a verb with its option
        check "kubectl $verb works for a team" prints_nothing errors_of k $verb -f "$here/team.yaml"
done
for words in "apply -f $here/team.yaml" "get all" "get kafkatopics -A" "describe kafkauser own" plan "list approvals" "annotate kafkatopic own a=b"; do
        # shellcheck disable=SC2086 # a command line
        check "millctl ${words%% -f*} works for a team" prints_nothing errors_of remotely shop $words
done
check "kubectl auth whoami names the role" says team k auth whoami
check "kubectl auth can-i allows a team topics" k auth can-i create kafkatopics
check "kubectl auth can-i denies a team a Kafka" refuses "role team" k auth can-i get kafkas

check "a team gets no Kafka of its namespace" refuses "role team" remotely shop get kafka
check "a team watches no Kafka" refuses Forbidden k get --raw '/apis/kafka.strimzi.io/v1/kafkas?watch=1'
check "a team has no dry run of a Kafka" refuses Forbidden k create --dry-run=server -f "$cluster"
check "a team has no plan of a Kafka" refuses "the role of shop" remotely shop plan -f "$cluster"
check "millctl get all fails in another team's namespace" refuses "is limited" remotely shop get all -n billing
check "a team's lists lack other namespaces" lacks billing -- k get kafkatopics,kafkausers,kafkaaccesses,secrets,namespaces -A -o yaml
for path in api/v1/secrets apis/kafka.strimzi.io/v1/kafkatopics; do
        check "a team's watch of ${path##*/} lacks other namespaces" lacks billing -- k get --raw "/$path?watch=1&timeoutSeconds=1"
done

check "a team may not write a status" refuses Forbidden k patch kafkatopic own --subresource=status --type=merge -p '{"status": {"topicId": "FORGED"}}'
must "a team sends a status with each kind of write" eval 'forged a create && forged a replace && forged b apply && forged c apply --server-side && forged c apply --server-side'
must "a team sends a status in a merge patch" k patch kafkatopic own --type=merge -p '{"status": {"topicId": "FORGED"}}'
must "a team sends a status in a JSON patch" k patch kafkatopic own --type=json -p '[{"op": "add", "path": "/status", "value": {"topicId": "FORGED"}}]'
check "no such status is stored" lacks FORGED -- k get kafkatopics -o 'jsonpath={.items[*].metadata.name} {.items[*].status}'
check "a made-up deletionTimestamp skips no check" refuses "one-way or two-way" k patch kafkatopic own --type=merge \
        -p '{"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z", "annotations": {"millrace.io/topic-sync": "never"}}}'
check "kubectl delete works for a team" k delete --wait=false -f "$here/team.yaml"
