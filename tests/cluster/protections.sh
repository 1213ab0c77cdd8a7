#!/bin/bash
# A protection that is added counts while the spec is refused, and its removal waits. The daemon has no state file, as in a pod.
# The topics are those of a real broker.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/../stack/tenants.sh"

forgetful() { daemon_state=:memory: daemon_config "$KUBECONFIG"; }
has_condition() { gets "$1" "any(.status.conditions[]?; .type == \"$2\" or .reason == \"$2\")"; } # OBJECT TYPE-OR-REASON
is_unknown() { { millctl get "$1" 2>&1 || true; } | contains "there is no"; }

pool_of() { # CLUSTER NAME ROLES DELETE-CLAIM
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $2, labels: {strimzi.io/cluster: $1}},
 spec: {replicas: 1, roles: [$3], storage: {type: persistent-claim, size: 1Gi, deleteClaim: $4}}}"
}
cluster() { # NAME DELETE-CLAIM
        pool_of "$1" "$1" "controller, broker" "$2"
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: $1},
 spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}"
}
delete_claim() { merge "kafkanodepool/$1" "{\"spec\": {\"storage\": {\"deleteClaim\": $2}}}"; }
is_kept() { gets "pvc/data-$1-$1-0" '.metadata | .ownerReferences == null and .deletionTimestamp == null'; }
refuse() { merge "$1" "$2" && has_condition "$1" "${3:-InvalidResource}"; } # OBJECT PATCH [REASON]

# Each cluster is named after its case.
test_claims() {
        local name twice='{"spec": {"roles": ["broker", "broker"]}}' masked='{"spec": {"jvmOptions": {"javaSystemProperties": [{"name": "a", "value": "(masked for the role view)"}]}}}'
        must "the daemon starts" eval 'forgetful && restart_daemon'
        for name in known pool kafka unplanned plain; do cluster "$name" true; done | kubectl apply -f - >/dev/null
        cluster removed false | kubectl apply -f - >/dev/null
        for name in known pool kafka unplanned plain removed; do must "the cluster $name gets a node" soon kubectl get "sts/$name-$name-0"; done
        must "the specs are refused" eval 'refuse knp/known "$twice" && refuse knp/pool "$twice" && refuse knp/plain "$masked" &&
                refuse knp/removed "$masked" && delete_claim removed true &&
                refuse kafka/kafka "{\"spec\": {\"kafka\": {\"version\": \"9.9.9\"}}}" &&
                refuse knp/unplanned "{\"spec\": {\"roles\": [\"controller\"]}}" Error'
        check "deleteClaim: false of a refused pool reaches its claim" eval 'delete_claim known false && is_kept known'
        check "deleteClaim: false reaches the claim of a cluster that cannot be planned" eval 'delete_claim unplanned false && is_kept unplanned'
        check "a refused cluster can be paused" eval 'kubectl annotate kafka/kafka strimzi.io/pause-reconciliation=true && has_condition kafka/kafka ReconciliationPaused'
        check "the end of a pause waits for a valid spec" eval 'kubectl annotate kafka/kafka strimzi.io/pause-reconciliation- &&
                unready kafka/kafka "pause-reconciliation=true stays in force" && has_condition kafka/kafka ReconciliationPaused'
        must "the daemon restarts, and forgets the valid specs" restart_daemon
        check "a new daemon applies deleteClaim: false of a pool that it cannot decode" eval 'delete_claim pool false && is_kept pool'
        check "a new daemon applies deleteClaim: false in a cluster that it cannot decode" eval 'delete_claim kafka false && is_kept kafka'
        must "the refused clusters are deleted" kubectl delete kafka --all --cascade=foreground --timeout=120s
        check "the unprotected claim of a refused pool goes with its cluster" goes pvc/data-plain-plain-0
        for name in known pool kafka unplanned removed; do
                check "the claim of the cluster $name outlives it" eval "soon is_unknown kafka/$name && is_kept $name"
        done
        kubectl delete kafkanodepool --all >/dev/null
}

# The ConfigMap of resources is such a directory.
test_files() {
        local files=$scratch/resources.d
        forgetful
        cluster filed true >"$files/cluster.yaml"
        pool_of filed more broker true >"$files/more.yaml"
        must "a cluster from files gets its nodes" eval 'restart_daemon && soon kubectl get sts/filed-more-1'
        pool_of filed more brokr false >"$files/more.yaml"
        check "deleteClaim: false in a refused file reaches the claim" gets pvc/data-filed-more-1 '.metadata.annotations["strimzi.io/delete-claim"] == "false"'
        must "the daemon restarts with a refused file" restart_daemon
        check "a new daemon leaves a cluster alone whose pool is in a refused file" soon eval 'millctl get kafka/filed -o json | contains "one of its pools is refused"'
        daemon_down
        rm "$files"/*.yaml
}

# The edit of the state file stands for an earlier release that accepted the value.
test_applied() {
        daemon_config "$KUBECONFIG"
        must "a topic is applied with millctl" eval 'restart_daemon && tenant KafkaTopic old "config: {retention.ms: 2}" | millctl apply -f -'
        daemon_down
        python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1], isolation_level=None).execute(
                "UPDATE resources SET json = replace(json, ?, ?)", ("retention.ms", "partitions"))' "$scratch/state.db"
        must "the daemon starts with a stored spec that it would refuse" restart_daemon
        check "millctl protects a stored spec that it would refuse" millctl annotate kafkatopic old strimzi.io/managed=false
        check "millctl removes no protection from such a spec" contains "is not an option of a topic" < <(millctl annotate kafkatopic old strimzi.io/managed- 2>&1)
}

topics_with() { # FINALIZERS
        local topic
        export STRIMZI_USE_FINALIZERS=$1
        must "the daemon starts with finalizers=$1" restart_daemon
        for topic in {unmanaged,declined,plain}-"$1"; do
                must "the topic $topic is made, and then refused" eval 'put KafkaTopic "$topic" "partitions: 1" &&
                        refuse "kafkatopic/$topic" "{\"spec\": {\"config\": {\"partitions\": 2}}}"'
        done
        check "the topic unmanaged-$1 outlives its refused resource" eval "kubectl annotate kafkatopic/unmanaged-$1 strimzi.io/managed=false && outlives unmanaged-$1"
        check "the status of declined-$1 says that its removed protection stays" eval "kubectl annotate kafkatopic/declined-$1 millrace.io/confirm-deletion=false &&
                kubectl annotate kafkatopic/declined-$1 millrace.io/confirm-deletion- && unready kafkatopic/declined-$1 'confirm-deletion=false stays in force'"
        check "the topic declined-$1 outlives its resource under a new daemon" eval "restart_daemon && outlives declined-$1"
        check "the topic plain-$1 goes with its refused resource" eval "remove kafkatopic/plain-$1 && partitions_get plain-$1 length 0"
}
outlives() { remove "kafkatopic/$1" && soon is_unknown "kafkatopic/$1" && partitions_have "$1" length 1; }

test_topics() {
        local i
        broker_up
        export STRIMZI_KAFKA_BOOTSTRAP_SERVERS=$bootstrap STRIMZI_RESOURCE_LABELS=strimzi.io/cluster=my-cluster
        forgetful
        topics_with true
        topics_with false
        for i in 1 2 3 4 5; do must "the topic t$i is made" put KafkaTopic "t$i" "partitions: 1"; done
        remove kafkatopic/t{1..5} >/dev/null
        check "a held deletion without a finalizer is logged" soon is_logged "millctl annotate -n default kafkatopics t5 millrace.io/confirm-deletion=true"
        check "the logged command deletes the topic" eval 'millctl annotate -n default kafkatopics t5 millrace.io/confirm-deletion=true && partitions_get t5 length 0'
}

# As the kubectl plugin, for a daemon outside a pod.
# shellcheck disable=SC2094
relayed() { # ARGUMENT...
        local mark plural name json line
        [ -p "$scratch/answers" ] || mkfifo "$scratch/answers"
        "$MILLRACE_BUILD/millctl" --relay "kubectl millrace" default mark --socket "$scratch/api.sock" "$@" <"$scratch/answers" 2>&1 |
                while read -r line; do
                        read -r mark _ plural name json <<<"$line"
                        if [ "$mark" = mark ]; then merge "$plural/$name" "$json" && printf y >&7; else echo "$line"; fi
                done 7>"$scratch/answers"
        return "${PIPESTATUS[0]}"
}
asks_to_stop() { gets kafka/night "(.metadata.annotations[\"millrace.io/stop\"] != null) == $1"; }

test_stops() {
        local bad='{"spec": {"kafka": {"version": "9.9.9"}}}' good='{"spec": {"kafka": {"version": "4.3.1"}}}'
        must "a cluster gets its nodes" eval 'forgetful && restart_daemon && cluster night true | sed "s/replicas: 1/replicas: 3/" | kubectl apply -f - &&
                soon kubectl get pod/night-night-{0,1,2}-0'
        must "its spec is refused" refuse kafka/night "$bad"
        check "a stop of a refused cluster leaves no request" eval 'refuses 9.9.9 relayed stop kafka night && asks_to_stop false'
        check "the corrected cluster stops" eval 'merge kafka/night "$good" && soon lacks 9.9.9 -- millctl get kafka/night -o json &&
                relayed stop kafka night --timeout 1m'
        check "its budget needs no pod" gets pdb/night-kafka '.status.observedGeneration == .metadata.generation and .status.desiredHealthy == 0'
        must "its spec is refused, and a new daemon starts" eval 'refuse kafka/night "$bad" && restart_daemon'
        check "a start removes the request, and names the refusal" eval 'refuses 9.9.9 relayed start kafka night && asks_to_stop false'
        check "a stop takes that start back" eval 'relayed stop kafka night --no-wait && asks_to_stop true'
        check "a start restores the budget" eval 'merge kafka/night "$good" && kubectl annotate kafka/night millrace.io/stop- &&
                gets pdb/night-kafka ".status.desiredHealthy == 2"'
}

control_plane_up
for part in claims stops files applied topics; do "test_$part"; done
