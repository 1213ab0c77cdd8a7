#!/bin/bash
# A ZooKeeper ensemble in pods goes from 1 to 3 members and back by `kubectl patch`. The daemon loses its state on the way, and the
# next one goes on from the pods and the status. The topic and its messages remain.
# patience: 1800
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/majority.sh"

nodes_up 1 3.9.1
bootstrap=$bootstrap:9092
client() { in_clients "$1"; }
small='replicas: 1, jvmOptions: {-Xms: 32m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}},
        storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'
scale() { kubectl patch kafkas.v1beta2.kafka.strimzi.io my-cluster --type=merge -p "{\"spec\": {\"zookeeper\": {\"replicas\": $1}}}"; }
there_are() { same "$1" "$(kubectl get "$2" -o name | grep -c zookeeper)"; } # NUMBER KIND

daemon_config
check "the daemon starts" daemon_up
printf '%s\n' "apiVersion: kafka.strimzi.io/v1beta2" "kind: Kafka" "metadata: {name: my-cluster}" \
        "spec: {zookeeper: {$small}, kafka: {version: 3.9.1, $small," \
        "  listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}" >"$spec"
check "one member is applied" kubectl apply -f "$spec"
check "it becomes ready" settled 600 || bail "there is no cluster"
check "a topic is created" millctl kafka topics create orders -p 3 -r 1
check "messages are written" orders_write

check "three members are asked for" scale 3
check "the second one is made" wait_for 120 "its pod" there_are 2 pods
daemon_down
rm -f "$scratch"/state.db*
check "a daemon without state starts" daemon_up
check "the cluster becomes ready" settled 600 || bail "the ensemble does not grow"
check "three members run" there_are 3 pods
check "more messages are written" orders_write

check "one member is asked for" scale 1
check "the others go" wait_for 600 "their end" there_are 1 pods
check "the cluster is ready again" settled 300
check "their claims are deleted, as the spec says" wait_for 60 "that" there_are 1 pvc
check "every message is there" orders_are 600
