#!/bin/bash
# Two brokers of one rack restart together in pods, although their budget allows one. Then a topic gets a second replica while the
# CRD drops the record of the procedure, as Strimzi's does.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/majority.sh"

nodes_up 1 4.3.1
bootstrap=$bootstrap:9092
tool_pool=brokers
client() { in_clients "$1"; }
brokers() { kubectl get pods -l strimzi.io/pool-name=brokers -o json | jq -c "[.items[] | $1]"; } # FILTER
none_serves() { same "[]" "$(brokers 'select(.metadata.deletionTimestamp == null and .status.containerStatuses[0].ready)')"; }
topic() { # REPLICAS
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: KafkaTopic" "metadata: {name: orders, labels: {strimzi.io/cluster: my-cluster}}" \
                "spec: {partitions: 3, replicas: $1}" | kubectl apply -f -
}
in_sync() { same "[$1]" "$(client "kcat -L -J -m 20 -b $bootstrap -t orders" | jq -c '[.topics[].partitions[].isrs | length] | unique')"; }
drop_record() {
        kubectl get crd kafkas.kafka.strimzi.io -o json | jq '{spec: {versions: (.spec.versions |
                del(.[].schema.openAPIV3Schema.properties.status | .properties.procedure, ."x-kubernetes-preserve-unknown-fields"))}}' >"$scratch/patch" &&
                kubectl patch crd kafkas.kafka.strimzi.io --type=merge --patch-file "$scratch/patch"
}

check "the CRD drops status.procedure" drop_record
daemon_config
check "the daemon starts" daemon_up
{ pool_spec brokers 2 broker && pool_spec voter 1 controller && kafka_spec 4.3.1 && echo "    rack: {topologyKey: kubernetes.io/hostname}"; } >"$spec"
check "two brokers are applied" kubectl apply -f "$spec"
check "they become ready" settled 600 || bail "there is no cluster"
check "a topic has one replica" eval 'topic 1 && kubectl wait kafkatopic/orders --for=condition=Ready --timeout=120s'
check "it gets messages" orders_write
check "both brokers serve" same "[true,true]" "$(brokers '.status.containerStatuses[0].ready')"
check "batches are allowed" kubectl annotate kafka my-cluster millrace.io/roll-batch=rack
check "the brokers are asked to restart" kubectl annotate kafkanodepool brokers strimzi.io/manual-rolling-update=1
check "both are away at once" wait_for 120 "the batch" none_serves
check "they return" settled 400 || bail "there is no cluster"

check "the topic asks for two replicas" topic 2
check "it gets them" wait_for 180 "the move" in_sync 2
check "the change ends" wait_for 60 "the status" eval 'same null "$(kubectl get kafkatopic orders -o json | jq .status.replicasChange)"'
check "no broker has a throttle" lacks throttled -- tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --describe --entity-type brokers
check "the cluster is at rest" settled 120
check "every message is there" orders_are 300
