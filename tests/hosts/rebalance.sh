#!/bin/bash
# Two real brokers become three, and autoRebalance fills the new one. `millctl rebalance` then empties a broker and balances all
# again, and the daemon is killed meanwhile. A counting acks=all producer and a consumer group lose nothing, the approved moves are
# the ones that ran, the preferred leaders lead, and no throttle remains. A reassignment with Kafka's own tool leaves the cluster ready.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1
node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
cluster() {
        resource KafkaNodePool both "replicas: 1, roles: [controller, broker], $node"
        resource KafkaNodePool kafka "replicas: 1, roles: [broker], $node"
        resource Kafka my-cluster "cruiseControl: {autoRebalance: [{mode: add-brokers}]},
                kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {offsets.topic.replication.factor: 2, min.insync.replicas: 1, offsets.topic.num.partitions: 3,
                auto.leader.rebalance.enable: false, log.cleaner.dedupe.buffer.size: 4194304, replica.fetch.max.bytes: 65536}}"
        resource KafkaTopic counted "partitions: 6, replicas: 2"
        resource KafkaTopic filled "partitions: 6, replicas: 2"
}
auto_is() { same "$1" "$(ctl get kafka my-cluster -o json | jq -r .status.autoRebalance.state)"; }
status() { ctl get kafkarebalance my-cluster-rebalance -o json | jq -r ".status | $1"; } # FILTER
rebalance() { ctl rebalance my-cluster "$@" --timeout 240s; }
layout() { h1 kcat -L -J -m 20 -b "$bootstrap" | jq -r "[.topics[] | .topic as \$t | .partitions[] | .topic = \$t] | $1"; } # FILTER
replicas_on() { layout "[.[].replicas[] | select(.id == $1)] | length"; }
places() { layout '.[] | "\(.topic)-\(.partition) \([.replicas[].id] | join(","))"' | sort; }
proposed() { status '.proposal.moves | to_entries[] | "\(.key)-\(.value | split(" ")[] | sub(":.*>"; " "))"' | sort; }
is_moving() { [ "$(layout '[.[].replicas | length] | max')" -gt 2 ]; }
write_to_each() { # LINES: of a kilobyte
        h1 sh -ec "for p in 0 1 2 3 4 5; do seq -f %01000g $1 | kcat -P -b $bootstrap -t filled -p \$p -X acks=all -X batch.size=50000; done"
}
options() { java_tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --describe --entity-type "$1"; } # TYPE
layout_has() { same true "$(layout "$1")"; } # FILTER
reassign() { # ARGUMENT...
        echo '{"version": 1, "partitions": [{"topic": "filled", "partition": 0, "replicas": [0, 1, 2]}]}' >"$(root_of h1)/var/tmp/move.json"
        java_tool org.apache.kafka.tools.reassign.ReassignPartitionsCommand --bootstrap-server "$bootstrap" \
                --reassignment-json-file /var/tmp/move.json "$@"
}
under_replicated_is() { # NUMBER
        same "$1" "$(api /metrics | awk '/^millrace_partitions_under_replicated/ {print $NF}')"
}
group_reads() { same "$1" "$(h1 timeout 120 kcat -q -e -b "$bootstrap" -X auto.offset.reset=earliest -G readers filled | wc -l)"; }

host_with_package h1
check "two brokers are applied" eval 'cluster | ctl apply -f -'
check "they become ready" settled 400 || bail "there is no cluster"
check "the topics exist" ctl wait kafkatopic counted filled --timeout 120s
bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
check "a topic gets 30 MB" write_to_each 5000
check "a group reads them" group_reads 30000
KEYS=16 check "the producer starts" producer start h1 "$bootstrap" counted 50

check "a third broker is added" ctl scale kafkanodepool kafka --replicas 2
check "the status announces its rebalance" wait_for 60 "the status" auto_is RebalanceOnScaleUp
check "millctl wait returns" ctl wait kafka my-cluster --timeout 400s || bail "the scale-up does not end"
check "the rebalance has ended by then" auto_is Idle
check "the new broker has about a third of 30 replicas" test "$(replicas_on 2)" -ge 8
check "the preferred leaders lead" same 0 "$(layout 'map(select(.leader != .replicas[0].id)) | length')"

check "an approval without a proposal fails" fails rebalance approve
check "a proposal for an unknown broker fails" fails rebalance remove-brokers 7
check "a proposal empties broker 1" rebalance remove-brokers 1 || bail "there is no proposal"
check "it is approved and runs" rebalance approve
check "broker 1 is empty" same 0 "$(replicas_on 1)"

places >"$scratch/before"
check "a full rebalance is proposed" rebalance
sed 's/^/# /' "$scratch/check"
approved=$(proposed)
check "the rate is limited" ctl annotate kafka my-cluster millrace.io/replication-throttle=20Ki
check "the annotation approves it" ctl annotate kafkarebalance my-cluster-rebalance strimzi.io/rebalance=approve
check "partitions move" wait_for 120 "a move" is_moving
check "the daemon is killed" h1 systemctl kill -s KILL millraced
check "the next daemon goes on" wait_for 60 "the daemon" eval 'same Rebalancing "$(status .state)"'
check "the rate is raised" ctl annotate kafka my-cluster millrace.io/replication-throttle=20Mi
check "the rebalance becomes ready" ctl wait kafkarebalance my-cluster-rebalance --timeout 300s
check "exactly the approved moves ran" same "$approved" "$(places | comm -13 "$scratch/before" -)"
check "the preferred leaders lead again" same 0 "$(layout 'map(select(.leader != .replicas[0].id)) | length')"
check "its ConfigMap has the progress" same 100 "$(ctl get configmap my-cluster-rebalance -o json | jq -r .data.completedByteMovementPercentage)"

check "no broker has a throttle" lacks throttled -- options brokers
check "no topic has one" lacks throttled -- options topics

check "an administrator adds a replica with Kafka's tool" reassign --execute --throttle 10000
check "the copy begins" wait_for 60 "the move" is_moving
check "the cluster stays ready during the copy" ctl wait kafka my-cluster --timeout 30s
check "no partition counts as under-replicated" wait_for 70 "the metric" under_replicated_is 0
check "the copy is still running" layout_has 'any((.isrs | length) < (.replicas | length))'
check "the administrator cancels the copy" reassign --cancel

check "more records are written" write_to_each 10
check "the group goes on where it was" group_reads 60
check "the producer ends" producer stop h1
check "nothing was lost" producer report h1
note "$(tail -n 1 "$scratch/check")"
note "$(producer gaps h1 | xargs)"
