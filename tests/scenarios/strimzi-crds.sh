# Strimzi's CRDs drop fields of millrace's statuses, so ConfigMaps keep them. An approval and the record of a move outlast a daemon
# there. The record goes back into the status when millrace's CRDs return.
# worlds: pods
# needs: brokers 3
# leaves: cluster
. "$worlds/../cluster/strimzi-lib.sh"

shape='map([(.replicas, .isrs) | length]) | unique'
has_topic() { partitions_have "$1" length 1; }
shown_token() { kubectl get kafkatopic logs -o 'jsonpath={.status.conditions}' | grep -oP "millrace.io/approve=\K\w+" | head -n 1 | grep .; }
imported() { resource KafkaTopic logs "partitions: 1, replicas: 1" "millrace.io/approve: '${token:-}'" | sed "s,labels: {,&millrace.io/imported: 'true'\, ,"; }
# The deletion of an imported topic needs an approval.
delete_imported() {
        apply imported && kubectl wait kafkatopic/logs --for=condition=Ready --timeout=120s && remove kafkatopic logs &&
                wait_for 60 "the token" shown_token
}
server_has_phase() { same "$1" "$(kubectl get kafka my-cluster -o json | jq -r .status.procedure.phase)"; }

must "a daemon starts under Strimzi's CRDs" eval 'daemon_kill && strimzi_crds v1 && daemon_up && settled'
check "a healthy topic has no ConfigMap for its status" eval 'new_topic orders 3 1 && is_absent kubectl get configmap "$(map_of kafkatopic/orders)"'
must "kubectl shows the token of an open approval" delete_imported
token=$(shown_token)
check "a ConfigMap has the open approval" wait_for 30 "the ConfigMap" eval 'same "$token" "$(saved ".approvals[0].token" kafkatopic/logs)"'
check "a topic stays while its deletion is not approved" has_topic logs
must "the approval token is set while no daemon runs" eval 'daemon_kill && annotate kafkatopic logs "millrace.io/approve=$token"'
must "a daemon without state deletes the approved topic" eval 'daemon_up && wait_for 90 "its end" is_gone kafkatopic/logs && partitions_get logs length 0'
check "a used token does not approve the next deletion" eval 'delete_imported && differs "$token" "$(shown_token)" && has_topic logs'
must "the new token approves the next deletion" eval 'annotate kafkatopic logs "millrace.io/approve=$(shown_token)" && wait_for 90 "its end" is_gone kafkatopic/logs'

must "a topic takes 15 MB" fill orders 5000
check "a topic gets a second replica under Strimzi's CRDs" eval 'topic orders 3 2 && partitions_get orders "$shape" "[[2,2]]" &&
        becomes kafkatopic/orders .status.replicasChange null'
must "a slow copy of a third replica begins" eval 'throttle 20Ki && topic orders 3 3 && partitions_get orders "$shape" "[[3,2]]"'
check "a ConfigMap has the record of the move" wait_for 30 "the record" eval 'same Moving "$(saved .procedure.phase kafka/my-cluster)"'
check "a daemon without state reads the record of the move from the ConfigMap" eval 'kill_daemon && status_becomes procedure.phase Moving'
must "millrace's CRDs are installed again" eval 'kubectl apply --server-side --force-conflicts -f "$crds" && crds_are_served'
check "the record of the move goes back into the status under millrace's CRDs" eval 'throttle 30Ki && wait_for 90 "the status" server_has_phase Moving'
must "a daemon without state finishes the move" eval 'daemon_kill && annotate kafka my-cluster millrace.io/replication-throttle- && daemon_up &&
        partitions_get orders "$shape" "[[3,3]]" && wait_for 60 "the status" server_has_phase null && settled'
check "no throttle or lowered min.insync.replicas remains after the move" moves_left_nothing
check "the moved topic has every message" holds orders 15000
must "the scenario's topic is deleted" delete_topics orders
