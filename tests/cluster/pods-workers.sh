#!/bin/bash
# Connect's workers and MirrorMaker 2 in pods. The daemon is a pod with the rights of its installation.
# patience: 3000
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/workers.sh"

nodes_up 1 4.3.1
res() { kubectl "$@"; }
plain=a-kafka-bootstrap:9092
connector() { # NAME CONFIG
        jq --arg name "$1" '{apiVersion: "kafka.strimzi.io/v1", kind: "KafkaConnector",
                metadata: {name: $name, labels: {"strimzi.io/cluster": "c"}},
                spec: {class: .["connector.class"], config: del(.["connector.class"])}}' <<<"$2" | kubectl apply -f - && settles_as "kafkaconnector/$1"
}
has_written() { same "$1" "$(for i in 0 1; do kubectl exec "c-connect-$i-0" -- cat /run/millrace/work/out 2>/dev/null; done | sort -un | xargs)"; }
has_copied() { same "$1" "$(within kcat -C -q -e -o beginning -b "$plain" -t a.lines | sort -un | xargs)"; }
has_last() { same "$1" "$(for i in 0 1; do kubectl exec "c-connect-$i-0" -- cat /run/millrace/work/out 2>/dev/null; done | sort -n | tail -n 1)"; }
flows() { in_clients "echo $1 | kcat -P -b $plain -t lines" && wait_for 60 "line $1" has_last "$1"; }
uids() { kubectl get pods -l strimzi.io/name=c-connect -o 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}'; }
are_new() { [ "$(uids | grep -cvF "$1")" = 2 ]; } # UIDS
connect() { file_connect 4.3.1 2 "$1" | kubectl apply -f - && kubectl annotate --overwrite kafkaconnect c strimzi.io/use-connector-resources=true; }
nothing_planned() { lacks -vxE '#.*|waits  .*|Nothing to do( now)?\.|' -- millctl plan; }

check "the settings of the daemon" daemon_config
check "the daemon starts" daemon_up
secured_kafka a 4.3.1 | kubectl apply -f - >/dev/null
check "Kafka is ready" settles_as kafka/a || bail "there is no cluster"
check "two workers join over mTLS" eval 'connect "$(by_mtls a)" && settles_as kafkaconnect/c' ||
        { kubectl logs c-connect-0-0 | tail -n 40 | cut -c1-300; bail "there are no workers"; }
check "a source names a variable and a mounted ConfigMap" connector source "$file_source"
check "a sink names a mounted Secret" connector sink "$file_sink"
check "lines go from one file to the other" wait_for 60 "100 lines" has_written "$(seq -s ' ' 100)"
before=$(uids)
check "a change to SCRAM replaces both pods" eval 'connect "$(by_scram a)" && wait_for 120 "new pods" are_new "$before" && settles_as kafkaconnect/c'
check "the tasks go on" flows 101
check "kubectl scales the cluster" eval 'kubectl scale kafkaconnect c --replicas=1 && wait_for 60 "one pod to go" is_gone pod/c-connect-1-0'
check "the last worker has all tasks" flows 102
check "nothing is left to do" wait_for 30 "an empty plan" nothing_planned
check "the cluster is deleted with its pods" eval 'kubectl delete kafkaconnect c && wait_for 60 "the pod to go" is_gone pod/c-connect-0-0'

object KafkaMirrorMaker2 m "spec: {version: 4.3.1, replicas: 1, $heap, target: {alias: b, $(by_mtls a), $(group m), config: {$light}},
  mirrors: [{source: {alias: a, $(by_scram a)}, topicsPattern: lines,
    sourceConnector: {config: {replication.factor: 1, offset-syncs.topic.replication.factor: 1, sync.topic.acls.enabled: false}}}]}" |
        kubectl apply -f - >/dev/null
check "MirrorMaker 2 is ready" settles_as kafkamirrormaker2/m
check "it copies a topic" wait_for 60 "the copy" has_copied "$(seq -s ' ' 102)"
check "the daemon never restarted" daemon_down
