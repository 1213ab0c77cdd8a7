#!/bin/bash
# "millctl delete" loses no topic before the guard acts, and says what it waits for. A token approves one loss, also for a
# resource from a file. A request can be withdrawn.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/tenants.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1
node=my-cluster-dual-0
res() { ctl "$@"; }
cluster() {
        tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi},
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}"
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: my-cluster, annotations: {millrace.io/topic-sync: one-way}},
  spec: {entityOperator: {topicOperator: {}}, kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}"
}
twelve() { for i in {1..12}; do tenant KafkaTopic "t$i" "partitions: 1, replicas: 1"; done; }
two() { for name in kept1 kept2; do tenant KafkaTopic "$name" "partitions: 1, replicas: 1"; done; }
has_topics() { same "$2" "$(ctl kafka topics list -o json | grep -o "\"$1[0-9]*\"" | sort -u | wc -l)"; } # PREFIX NUMBER
token() { ctl get "$1" -o json | jq -er '.status.approvals[0].token'; }
ctl_prints() { { ctl "${@:2}" 2>&1 || true; } | contains "$1"; } # TEXT ARGUMENT...

host_with_package h1
{ cluster && twelve; } | ctl apply -f - >/dev/null
check "the cluster is ready" settled 300 || bail "there is no cluster"
check "with twelve topics" wait_for 30 "the topics" has_topics t 12
check "which are ready" ctl wait kafkatopic t{1..12}

check "deleting them prints what waits" eval 'twelve | ctl_prints "waits for an approval: topic t1 would be deleted" delete -f - --timeout 15s'
check "no topic is lost" has_topics t 12
check "describe has the approval" ctl_prints "to approve: millctl approve kafkatopic t1 " describe kafkatopic t1
check "plan has it" ctl_prints "millctl approve kafkatopic t1 " plan kafkatopic t1
check "wait prints it" ctl_prints "millctl approve kafkatopic t1 " wait kafkatopic/t1 --for delete --timeout 2s
check "applying it again names it" eval 'twelve | ctl_prints "millctl approve kafkatopic t1 " apply -f -'
check "approve lists all" eval 'same 12 "$(ctl approve | grep -c "to approve:")"'
check "the token of another topic is refused" fails ctl approve kafkatopic t2 "$(token kafkatopic/t1)"
check "its own is accepted" ctl approve kafkatopic t1 "$(token kafkatopic/t1)"
check "and deletes that topic" eval 'goes kafkatopic/t1 && has_topics t 11'
check "the others are declined" ctl annotate kafkatopic t{2..12} millrace.io/confirm-deletion=false
check "and stay in Kafka" eval 'goes kafkatopic/t2 && goes kafkatopic/t12 && has_topics t 11'

file=$(root_of h1)/etc/millrace/resources.d/t2.yaml
tenant KafkaTopic t2 "config: {retention.ms: 60000}" >"$file.new" && mv "$file.new" "$file"
check "a shorter retention from a file waits" unready kafkatopic/t2 "millctl approve"
check "the command approves it" ctl approve kafkatopic/t2 "$(token kafkatopic/t2)"
check "then it is set" eval 'ready kafkatopic/t2 && ctl_prints 60000 kafka topics config t2'
check "and nothing waits any more" wait_for 30 "the list" ctl_prints "Nothing waits for an approval." approve

before=$(all_pids)
check "a discard of the only node waits" ctl discard "$node"
check "it is withdrawn" same "the request to discard $node is withdrawn" "$(ctl withdraw "$node")"
check "only once" fails ctl withdraw "$node"
check "and the node was left alone" eval 'settled && kept_running "$before"'

check "two more topics" eval 'two | ctl apply -f - && ctl wait kafkatopic kept1 kept2 && has_topics kept 2'
check "are deleted with their cluster" eval '{ cluster && two; } | ctl delete -f - --timeout 2m'
check "the cluster is applied again" eval 'cluster | ctl apply -f - && settled 300'
check "and its kept storage has them" has_topics kept 2
