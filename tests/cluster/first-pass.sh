#!/bin/bash
# A resource that cannot be planned says why in its status, and large resources do not stop the daemon.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
example=$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml

is_not_ready() { # OBJECT TEXT
        kubectl get "$1" -o json | jq -r '.status.conditions[] | select(.type == "Ready" and .status == "False").message' | contains "$2"
}
apply_with() { sed "$1" "$example" | kubectl apply -f -; } # SED

check "the CRDs are established" established "$crds"/*.yaml
daemon_config "$KUBECONFIG" 'images: {kafka: {"4.3.2": localhost/kafka}}'
check "the daemon starts" daemon_up

check "a cluster with a Kafka version that has no image is applied" apply_with 's/version: 4.3.2/version: 4.1.1/'
check "the cluster is not ready, and its status names the missing image" wait_for 10 "its status" is_not_ready kafka/my-cluster "no image of kafka 4.1.1"
check "the pool is not ready, and its status names the missing image" wait_for 10 "its status" is_not_ready knp/dual-role "no image of kafka 4.1.1"
check "Argo CD and Flux see the failure" same "Ready NotReady Stalled" "$(jsonpath kafka/my-cluster '{.status.conditions[0:3].type}')"
logged=$(grep -c "no image of kafka" "$scratch/log") || bail "the missing image is not logged"
check "the daemon gets SIGHUP to reconcile again" eval 'kill -HUP "$daemon" && sleep 3'
check "the missing image is not logged again after SIGHUP" same "$logged" "$(grep -c "no image of kafka" "$scratch/log")"

check "a pool with a typo in its cluster label is applied" apply_with 's/dual-role/stray/; s/cluster: my-cluster/cluster: shpo/; s/my-cluster/shop/'
check "the cluster's status names the pool's mistyped label" wait_for 10 "its status" is_not_ready kafka/shop shpo
check "the pool's status names its mistyped label" wait_for 10 "its status" is_not_ready knp/stray shpo

check "a cluster with its own CA is applied without the CA's Secrets" apply_with \
        's/dual-role/own/; s/my-cluster/own/; s/^  kafka:/  clusterCa: {generateCertificateAuthority: false}\n&/'
check "the cluster's status names the missing CA Secret" wait_for 10 "its status" is_not_ready kafka/own own-cluster-ca-cert

# A page of 50 of these is larger than the limit of 4 MiB for a response.
large_users() {
        jq -n '{apiVersion: "v1", kind: "List", items: [range(50) | {apiVersion: "kafka.strimzi.io/v1", kind: "KafkaUser",
                metadata: {name: "user-\(.)", labels: {"strimzi.io/cluster": "later"}}, spec: {authorization: {type: "simple",
                acls: [range(350) | {resource: {type: "topic", name: "\("t" * 220)-\(.)"}, operations: ["Read"]}]}}}]}' | kubectl create -f -
}
check "the daemon stops" daemon_down
check "50 KafkaUsers with 350 ACL rules each are created" large_users
check "the cluster's version is changed to one that has an image" kubectl apply -f "$example"
check "the daemon starts with 50 large KafkaUsers" daemon_up
check "the daemon creates the corrected cluster's StatefulSet" wait_for 30 "the set" kubectl get sts my-cluster-dual-role-0
check "the status of the last large KafkaUser names its missing cluster" wait_for 30 "its status" is_not_ready kafkauser/user-9 "no Kafka later"
check "the daemon stops with exit status 0 after reading the large KafkaUsers" daemon_down
