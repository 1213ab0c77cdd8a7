#!/bin/bash
# From a host into pods. MirrorMaker 2 copies the host's Kafka under load while a worker is killed and a node loses power, and a group
# moves over. Then Debezium reads the host's PostgreSQL. Each side has its own daemon.
# patience: 3600
packaging=$(dirname "$0")/../../packaging
MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$packaging/build")} || { echo "not ok 1 - the package builds"; exit 1; }
"$packaging/dependencies" database >&2 || { echo "not ok 1 - PostgreSQL is installed"; exit 1; }
export MILLRACE_PACKAGE MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"
. "$(dirname "$0")/../stack/database.sh"

nodes_up 2 4.3.1 debezium-4.3.1
host_address=10.77.0.11
res() { kubectl "$@"; }
ctl() { h1 millctl "$@"; }
consume() { within kcat -C -q -e -o beginning -b "$bootstrap:9092" -t "$1"; }
produce() { seq "$1" "$2" | h1 kcat -P -b h1:9092 -t orders -p 0; } # FIRST LAST
has_copies() { same "$(seq "$1" | md5sum)" "$(consume a.orders | sort -un | head -n "$1" | md5sum)"; }
copied() { wait_for 90 "$1 messages" has_copies "$1"; } # LAST
# Ten messages at a time until $scratch/stop exists. $scratch/last has the last one that was acknowledged.
load() { # FIRST
        local n=$1
        while [ -d "$scratch" ] && [ ! -e "$scratch/stop" ]; do
                produce "$n" $((n + 9)) && echo $((n + 9)) >"$scratch/next" && mv "$scratch/next" "$scratch/last" && n=$((n + 10))
                sleep .5
        done
}
keeps_copying() { copied $(($(cat "$scratch/last") + 20)); }
has_offset() { same "$1" "$(millctl kafka -n default -c my-cluster groups describe readers -o json | jq '.[0].committed')"; }
hand_over() { # SECRET of the host
        ctl get secret "$1" -o json | jq '{apiVersion, kind, metadata: {name: .metadata.name}, data}' | kubectl apply -f -
}

# One worker on each node. Both get tasks, because the mirror has two connectors.
mirror_spec() {
        local often='offset.lag.max: 0, refresh.topics.interval.seconds: 2, refresh.groups.interval.seconds: 2'
        object KafkaMirrorMaker2 m "spec: {version: 4.3.1, replicas: 2, $heap,
  target: {alias: b, bootstrapServers: '$bootstrap:9092', $(group m), config: {$light}},
  template: {pod: {hostAliases: [{ip: $host_address, hostnames: [h1]}], affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
    [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {strimzi.io/kind: KafkaMirrorMaker2}}}]}}}},
  mirrors: [{source: {alias: a, $(by_mtls a | sed s/a-kafka-bootstrap/h1/)}, topicsPattern: orders, groupsPattern: readers,
    sourceConnector: {config: {$often, replication.factor: 1, offset-syncs.topic.replication.factor: 1, sync.topic.acls.enabled: false}},
    checkpointConnector: {config: {$often, checkpoints.topic.replication.factor: 1, emit.checkpoints.interval.seconds: 1,
      sync.group.offsets.enabled: true, sync.group.offsets.interval.seconds: 1}}}]}"
}
worker_on() { kubectl get pods -l strimzi.io/kind=KafkaMirrorMaker2 --field-selector "spec.nodeName=$1" -o 'jsonpath={.items[0].metadata.name}'; }
restarts_of() { kubectl get pod "$1" -o 'jsonpath={.status.containerStatuses[0].restartCount}'; }
kill_worker() { # NODE
        local pod id
        pod=$(worker_on "node$1") && id=$(kubectl get pod "$pod" -o 'jsonpath={.status.containerStatuses[0].containerID}') &&
                node exec "$1" ctr -n k8s.io tasks kill -s KILL "${id#*://}" &&
                wait_for 60 "its restart" eval '[ "$(restarts_of "$pod")" -gt 0 ]'
}
tasks_run_on() { # NUMBER of workers
        wait_for 90 "the tasks" has kafkamirrormaker2/m "[.status.connectors[]?.tasks[]?] |
                map(.state) == [\"RUNNING\", \"RUNNING\"] and (map(.worker_id) | unique | length) == $1"
}

test_mirror() {
        local loader
        produce 1 100
        check "a group has read everything on the host" ctl kafka -c a groups reset readers --topic orders --to 100 --yes
        check "the host's authority and user become Secrets" eval 'hand_over a-cluster-ca-cert && hand_over a-tls'
        mirror_spec | kubectl apply -f - >/dev/null
        check "MirrorMaker 2 is ready in two pods" settles_as kafkamirrormaker2/m || return
        check "it copies from the host over mTLS" copied 100
        check "the group's offset arrives" wait_for 60 "the offset" has_offset 100
        echo 100 >"$scratch/last"
        load 101 &
        loader=$!
        check "under load a worker is killed" kill_worker 1
        check "each worker has a task again" eval 'settles_as kafkamirrormaker2/m && tasks_run_on 2'
        check "and the copy goes on" keeps_copying
        check "the other worker's node loses power" eval 'node kill 2 && wait_for 40 "the node to be missed" is_missed node2'
        check "one worker gets all tasks" tasks_run_on 1
        check "and the copy goes on without that node" keeps_copying
        check "the status names the missing worker" unready kafkamirrormaker2/m "$(worker_on node2 | sed 's/-0$//')"
        check "with the node it is ready again" eval 'node start 2 && settles_as kafkamirrormaker2/m'
        touch "$scratch/stop"
        wait "$loader"
        check "no message is lost" copied "$(cat "$scratch/last")"
        note "$(cat "$scratch/last") messages, $(consume a.orders | wc -l) copies"
        check "the group reads on in pods where it was" same 101 "$(within timeout 120 kcat -q -c 1 -b "$bootstrap:9092" -G readers a.orders)"
}

test_debezium() {
        check "PostgreSQL runs on the host" database_up || return
        check "the workers' account may read the password" eval 'kubectl create role db --verb=get --resource=secrets --resource-name=db &&
                kubectl create rolebinding db --role=db --serviceaccount=default:c-connect'
        connect_spec 4.3.1 1 true "$heap, image: 'localhost/debezium:4.3.1'" | kubectl apply -f - >/dev/null
        try_debezium "$host_address"
}

host_with_package h1
check "a way between host and nodes" way
secured_kafka a 4.3.1 | ctl apply -f - >/dev/null
# The daemon and Kafka stay on the first node.
kubectl cordon node2 >/dev/null
check "the settings of the daemon" daemon_config
check "the daemon starts" daemon_up
kafka_spec 4.3.1 | kubectl apply -f - >/dev/null
check "Kafka is ready in a pod" settles_as kafka/my-cluster || bail "there is no target"
check "and on the host" ctl wait kafka/a --timeout=6m || bail "there is no source"
kubectl uncordon node2 >/dev/null
test_mirror
check "the mirror and its source are deleted" eval 'kubectl delete kafkamirrormaker2 m && ctl delete kafka a'
test_debezium
check "the daemon never restarted" daemon_down
