#!/bin/bash
# Five real brokers become three by `replicas` alone, under a counting acks=all producer. The move is cancelled once, and the daemon
# and a broker are killed during it. Nothing is lost, a topic with one replica takes writes meanwhile, and no throttle remains.
# KAFKA_VERSION chooses the release. A release before Kafka 4 runs with ZooKeeper.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=${KAFKA_VERSION:-4.3.1}
export MILLRACE_VERSIONS=$KAFKA_VERSION
node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1beta2' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
brokers() { resource KafkaNodePool kafka "replicas: $1, roles: [broker], $node"; } # NUMBER
cluster() {
        local zookeeper=
        brokers 5
        if [[ $KAFKA_VERSION == 3.* ]]; then
                zookeeper=", zookeeper: {replicas: 1, $node}"
        else
                resource KafkaNodePool voter "replicas: 1, roles: [controller], $node"
        fi
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {default.replication.factor: 3, min.insync.replicas: 2, offsets.topic.num.partitions: 5,
                log.cleaner.dedupe.buffer.size: 4194304, replica.fetch.max.bytes: 65536}}$zookeeper"
        resource KafkaTopic counted "partitions: 5, replicas: 3"
        resource KafkaTopic single "partitions: 5, replicas: 1"
}
apply() { "$@" | ctl apply -f -; }
previews() { brokers "$1" | ctl plan -f - | tee /dev/stderr | contains "$2"; } # NUMBER TEXT
annotate() { ctl annotate kafka my-cluster "$1"; }
status() { ctl get kafka my-cluster -o json | jq -r ".status.$1"; } # PATH
in_phase() { same "$1" "$(status procedure.phase)"; }
# A partition has more replicas while it moves.
most_replicas() { same "$1" "$(h1 kcat -L -J -m 20 -b "$bootstrap" -t single | jq '[.topics[].partitions[].replicas | length] | max')"; }
write_to_each() { # LINES: of a kilobyte, without a retry
        h1 sh -ec "for p in 0 1 2 3 4; do seq -f %01000g $1 |
                kcat -P -b $bootstrap -t single -p \$p -X acks=all -X retries=0 -X batch.size=50000; done"
}
options() { java_tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --describe --entity-type "$1"; } # TYPE
is_throttled() { options brokers | contains throttled.rate && options topics | contains throttled.replicas; }
is_clean() { lacks throttled -- options brokers && lacks throttled -- options topics && lacks min.insync.replicas=1 -- options topics; }
group_reads() { same "$1" "$(h1 timeout 120 kcat -q -e -b "$bootstrap" -X auto.offset.reset=earliest -G readers single | wc -l)"; }

host_with_package h1
check "five brokers are applied" apply cluster
check "they become ready" settled 400
check "the topics exist" ctl wait kafkatopic counted single --timeout 120s
bootstrap=$(status 'listeners[0].bootstrapServers' | cut -d, -f1-3)
check "a topic with one replica gets 50 MB" write_to_each 10000
check "a group reads them" group_reads 50000
KEYS=16 check "the producer starts" producer start h1 "$bootstrap" counted 50
check "a preview of two brokers names the topics" previews 2 "too few brokers would remain for the replicas of __consumer_offsets, counted"
check "a preview of three shows the bytes" previews 3 "the scale-down moves 19."
note "$(grep moves "$scratch/check")"
check "the preview announces the procedure" previews 3 "More steps follow as the procedure 'Moves' runs"
before=$(pids "$(kafka 0)" "$(kafka 1)" "$(kafka 2)")

check "the rate is limited" annotate millrace.io/replication-throttle=20Ki
check "three brokers are applied" apply brokers 3
check "partitions move" wait_for 120 "a move" most_replicas 2
check "Kafka's own tool shows the throttles" is_throttled
check "the scale-down is cancelled" annotate millrace.io/procedure=cancel
check "the procedure ends" wait_for 120 "its end" in_phase null
check "no partition moves" most_replicas 1
check "millctl wait names a broker that stays" eval 'ctl wait kafka my-cluster --timeout 60s 2>&1 >/dev/null | grep "^warning: .*kafka-4 stays"'
check "the annotation is removed" annotate millrace.io/procedure-
check "partitions move again" wait_for 120 "a move" most_replicas 2
check "the topic with one replica takes writes with acks=all" write_to_each 10
check "the status counts bytes" wait_for 120 "progress" eval '[ "$(status procedure.progress.bytesDone)" -gt 0 ]'
note "$(condition my-cluster Reconciling)"
check "the daemon is killed" h1 systemctl kill -s KILL millraced
check "the next daemon has the record" wait_for 60 "the daemon" in_phase Moving
check "the move is still under way" most_replicas 2
check "a leaving broker is killed" h1 systemctl kill -s KILL "$(kafka 3)"
check "the rate is raised" annotate millrace.io/replication-throttle=20Mi
check "millctl wait returns" ctl wait kafka my-cluster --timeout 300s
check "the two brokers are gone by then" lacks "kafka-[34]" -- units
calm "three brokers"

check "Kafka lists three brokers" same 3 "$(broker_count "$bootstrap")"
[[ $KAFKA_VERSION == 3.* ]] ||
        check "the others are unregistered" wait_for 120 "that" eval 'same 3 "$(status "registeredNodeIds | length")"'
check "their claims are deleted, as the spec says" fails h1 test -e /var/lib/millrace-data/data-my-cluster-kafka-4
check "no remaining broker restarted" same "$before" "$(pids "$(kafka 0)" "$(kafka 1)" "$(kafka 2)")"
check "no throttle or lowered minimum remains" is_clean
check "the group goes on where it was" group_reads 50
check "the topic with one replica has all records" same 50050 "$(h1 kcat -C -q -e -b "$bootstrap" -t single | wc -l)"
check "the producer ends" producer stop h1
check "nothing was lost" producer report h1
note "$(tail -n 1 "$scratch/check")"
note "$(producer gaps h1 | xargs)"
