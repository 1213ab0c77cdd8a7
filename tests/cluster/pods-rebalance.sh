#!/bin/bash
# A KafkaRebalance empties one of two brokers in pods. Nothing moves before its approval. The daemon loses its state during the
# move, and the next one finishes it from the API server's statuses. An invalid KafkaRebalance does not hold back the cluster.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/majority.sh"

nodes_up 1 4.3.1
bootstrap=$bootstrap:9092
client() { in_clients "$1"; }
replicas_are() { same "$1" "$(client "kcat -L -J -m 20 -b $bootstrap -t orders" | jq -c '[.topics[].partitions[].replicas[].id] | sort')"; }
throttle() { kubectl annotate --overwrite kafka my-cluster "millrace.io/replication-throttle=$1"; }
options() { tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --describe --entity-type "$1"; } # TYPE
request() { # NAME SPEC
        printf '%s\n' 'apiVersion: kafka.strimzi.io/v1' 'kind: KafkaRebalance' \
                "metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$2}" | kubectl apply -f -
}
has() { same "$3" "$(kubectl get "$1" -o json | jq -r "$2")"; } # OBJECT FILTER VALUE

daemon_config
check "the daemon starts" daemon_up
{ pool_spec dual 2 "controller, broker" && kafka_spec 4.3.1; } >"$spec"
check "an invalid rebalance is applied" request invalid "mode: add-brokers"
check "two combined nodes are applied" kubectl apply -f "$spec"
check "they become ready" settled 600 || bail "there is no cluster"
check "the invalid rebalance says what it lacks" eval 'kubectl get kr invalid -o wide | contains "needs brokers"'
check "a topic is created" millctl kafka topics create orders -p 2 -r 1
check "it gets 40 MB" client "set -e; for p in 0 1; do yes $(printf %01000d 0) | head -n 20000 |
        kcat -P -b $bootstrap -t orders -p \$p -X acks=all; done"

check "a rebalance is applied" request drain "mode: remove-brokers, brokers: [1]"
check "its proposal becomes ready" kubectl wait kr/drain --for condition=ProposalReady --timeout 120s || bail "there is no proposal"
check "it counts the bytes" has kr/drain .status.optimizationResult.dataToMoveMB 19
check "its ConfigMap has the load" wait_for 60 "that" has configmap/drain '.data["brokerLoad.json"] | fromjson["1"].replicas.after' 0
check "nothing has moved" replicas_are "[0,1]"
check "the rate is limited" throttle 20Ki
check "it is approved" kubectl annotate kr drain strimzi.io/rebalance=approve
check "the partition moves" wait_for 120 "a move" replicas_are "[0,0,1]"
check "the annotation is removed" wait_for 60 "that" has kr/drain '.metadata.annotations["strimzi.io/rebalance"]' null

daemon_down
rm -f "$scratch"/state.db*
check "the API server has the state" has kr/drain .status.state Rebalancing
check "the rate is raised" throttle 20Mi
check "a daemon without state starts" daemon_up
check "the rebalance becomes ready" kubectl wait kr/drain --for condition=Ready --timeout 240s
check "the broker is empty" replicas_are "[0,0]"
check "the ConfigMap has the progress" wait_for 60 "that" has configmap/drain .data.completedByteMovementPercentage 100
check "no broker has a throttle" lacks throttled -- options brokers
check "no topic has one" lacks throttled -- options topics
check "every message is there" orders_are 40000
check "the rebalance is deleted" kubectl delete kr drain
check "its ConfigMap goes with it" wait_for 120 "its end" is_gone configmap/drain
