#!/bin/bash
# A resource that cannot be planned says why in its status, and large resources and long names do not stop the daemon.
# The daemon writes in v1 only where the API server stores v1.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

export MILLRACE_KUBE_AUDIT=yes
control_plane_up

is_not_ready() { conditions_of "$1" | grep "^Ready False " | contains "$2"; } # OBJECT TEXT
apply_with() { sed "$1" "$single_node" | kubectl apply -f -; } # SED

daemon_config "$KUBECONFIG" 'images: {kafka: {"4.3.2": localhost/kafka}}'
check "the daemon starts" daemon_up

check "a cluster with a Kafka version that has no image is applied" apply_with 's/version: 4.3.2/version: 4.1.1/'
check "the cluster is not ready, and its status names the missing image" soon is_not_ready kafka/my-cluster "no image of kafka 4.1.1"
check "the pool is not ready, and its status names the missing image" soon is_not_ready knp/dual-role "no image of kafka 4.1.1"
check "Argo CD and Flux see the failure" same "Ready NotReady Stalled" "$(jsonpath kafka/my-cluster '{.status.conditions[0:3].type}')"
logged=$(grep -c "no image of kafka" "$scratch/log") || bail "the missing image is not logged"
check "another pass does not log the missing image again" eval 'another_pass && prints "$logged" count_of "no image of kafka" daemon_entries'

check "a pool with a typo in its cluster label is applied" apply_with 's/dual-role/stray/; s/cluster: my-cluster/cluster: shpo/; s/my-cluster/shop/'
check "the cluster's status names the pool's mistyped label" soon is_not_ready kafka/shop shpo
check "the pool's status names its mistyped label" soon is_not_ready knp/stray shpo

check "a cluster with its own CA is applied without the CA's Secrets" apply_with \
        's/dual-role/own/; s/my-cluster/own/; s/^  kafka:/  clusterCa: {generateCertificateAuthority: false}\n&/'
check "the cluster's status names the missing CA Secret" soon is_not_ready kafka/own own-cluster-ca-cert

# A page of 50 of these is larger than the limit of 4 MiB for a response.
large_users() {
        jq -n '{apiVersion: "v1", kind: "List", items: [range(50) | {apiVersion: "kafka.strimzi.io/v1", kind: "KafkaUser",
                metadata: {name: "user-\(.)", labels: {"strimzi.io/cluster": "later"}}, spec: {authorization: {type: "simple",
                acls: [range(350) | {resource: {type: "topic", name: "\("t" * 220)-\(.)"}, operations: ["Read"]}]}}}]}' | kubectl create -f -
}
check "the daemon stops" daemon_down
check "50 KafkaUsers with 350 ACL rules each are created" large_users
check "the cluster's version is changed to one that has an image" kubectl apply -f "$single_node"
check "the daemon starts with 50 large KafkaUsers" daemon_up
check "the daemon creates the corrected cluster's StatefulSet" soon kubectl get sts my-cluster-dual-role-0
check "the status of the last large KafkaUser names its missing cluster" soon is_not_ready kafkauser/user-9 "no Kafka later"

# --- each kind has the longest name that Strimzi can run

named() { printf "%s%0$(($2 - 1))d" "$1" 0; } # LETTER LENGTH
long=$(named k 47)
long_names() {
        local worker="replicas: 1, image: localhost/none" servers="bootstrapServers: 'k:9092'"
        local group="groupId: g, configStorageTopic: c, offsetStorageTopic: o, statusStorageTopic: s"
        resource KafkaNodePool "$(named p 13)" "replicas: 1, roles: [controller, broker], storage: {$claim}"
        resource Kafka "$long" "kafka: {version: 4.3.2, listeners: [$plain_listener]}"
        resource KafkaConnect "$(named c 51)" "$worker, $servers, $group"
        resource KafkaBridge "$(named b 48)" "$worker, $servers"
        resource KafkaMirrorMaker2 "$(named m 46)" "$worker, target: {alias: b, $servers, ${group//: /: m}},
                mirrors: [{source: {alias: a, $servers}, sourceConnector: {}}]"
}
must "resources with long names are applied" eval 'long_names | sed "s/my-cluster/$long/" | kubectl apply -f -'
for name in "$long" "$(named c 51)" "$(named b 48)" "$(named m 46)"; do
        check "the resource ${name:0:1}0… of ${#name} characters gets its pod" soon says pod/ kubectl get pods -l "strimzi.io/cluster=$name" -o name
done
check "the API server has refused nothing" lacks "answers 422" -- daemon_log

# --- the stored version. A topic needs no cluster to get a status.

add_topic() { resource KafkaTopic "$1" "" | sed s/my-cluster/absent/ | kubectl create -f -; } # NAME
status_writes() { grep "/kafkatopics/$1/status" "$directory/audit.log" | jq -r .objectRef.apiVersion | xargs; } # NAME
stored_hash() { api GET /apis/kafka.strimzi.io/v1 | jq -r '.resources[] | select(.name == "kafkatopics").storageVersionHash'; }
is_stored_anew() { differs "$before" "$(stored_hash)"; }
store_v1beta2() {
        kubectl get crd/kafkatopics.kafka.strimzi.io -o json | jq '.spec.versions[] |= (.storage = (.name == "v1beta2"))' | kubectl replace -f - &&
                soon is_stored_anew
}
check "a topic gets one write, in v1, where v1 is stored" eval 'add_topic first && soon prints v1 status_writes first'
before=$(stored_hash)
must "the CRD stores v1beta2" eval 'daemon_down && store_v1beta2 && restart_daemon'
check "a topic gets one write, in v1beta2, where v1 is only served" eval 'add_topic second && soon prints v1beta2 status_writes second'
check "another stored version causes no write" prints v1 status_writes first
check "the daemon ends cleanly" daemon_down
