#!/bin/bash
# One real broker becomes four, under a counting acks=all producer and a consumer group. Two topics and __consumer_offsets get more
# replicas, with a cancellation and a killed daemon. Then the brokers of the one rack restart in pairs, once their window opens.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1
node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi}'

must() { check "$@" || bail "the rest depends on this"; }
resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
cluster() { # BROKERS
        resource KafkaNodePool kafka "replicas: $1, roles: [broker], $node"
        resource KafkaNodePool voter "replicas: 1, roles: [controller], $node"
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                rack: {topologyKey: kubernetes.io/hostname}, config: {min.insync.replicas: 2, offsets.topic.replication.factor: $1,
                offsets.topic.num.partitions: 7, log.cleaner.dedupe.buffer.size: 4194304, replica.fetch.max.bytes: 65536}}"
}
apply() { "$@" | ctl apply -f -; }
topic() { apply resource KafkaTopic "$1" "partitions: 4, replicas: $2"; } # NAME REPLICAS
annotate() { ctl annotate kafka my-cluster "$1"; }
status() { ctl get "$1" -o json | jq -r ".status.$2"; } # KIND/NAME PATH
has() { same "[$3]" "$(h1 kcat -L -J -m 20 -b "$bootstrap" -t "$1" | jq -c "[.topics[].partitions[].$2 | length] | unique")"; } # TOPIC LIST NUMBER
ends_with() { has "$1" replicas "$2" && has "$1" isrs "$2" && same null "$(status "kafkatopic/$1" replicasChange)"; } # TOPIC NUMBER
write_to_each() { # LINES: of a kilobyte, without a retry
        h1 sh -ec "for p in 0 1 2 3; do seq -f %01000g $1 |
                kcat -P -b $bootstrap -t large -p \$p -X acks=all -X retries=0 -X batch.size=50000; done"
}
group_reads() { same "$1" "$(h1 timeout 120 kcat -q -e -b "$bootstrap" -X auto.offset.reset=earliest -G readers large | wc -l)"; }
options() { java_tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --describe --entity-type "$1"; } # TYPE
brokers() { units | grep my-cluster-kafka-; }
broker_pids() { for unit in $(brokers); do pids "$unit"; done; }
all_restarted() { for pid in $(broker_pids); do [[ " 0 $1" != *" $pid "* ]] || return; done; } # PIDS
most_away() {
        for unit in $(brokers); do
                echo "$(property "$unit" ActiveExitTimestampMonotonic) 1"
                echo "$(property "$unit" ActiveEnterTimestampMonotonic) -1"
        done | sort -n | awk '{n += $2} n > most {most = n} END {print most}'
}

host_with_package h1
must "one broker is applied" apply cluster 1
must "it becomes ready" settled 400
must "two topics have one replica" eval 'topic counted 1 && topic large 1 && ctl wait kafkatopic counted large --timeout 120s'
bootstrap=$(status kafka/my-cluster 'listeners[0].bootstrapServers')
must "one gets 20 MB" write_to_each 5000
must "a group reads them" group_reads 20000
must "four brokers and as many replicas of the offsets are applied" apply cluster 4
must "__consumer_offsets gets them" wait_for 500 "the move" has __consumer_offsets isrs 4
must "the producer starts" producer start h1 "$bootstrap" counted 50

must "the rate of the large topic is limited" ctl annotate kafkatopic large millrace.io/replication-throttle=20Ki
must "it asks for two replicas" topic large 2
must "they are being copied" wait_for 120 "a move" has large replicas 2
check "Kafka's own tool shows exactly that rate" eval 'options brokers | contains "throttled.rate=20480 "'
check "the topic takes writes with acks=all meanwhile" write_to_each 10
must "the daemon is killed" h1 systemctl kill -s KILL millraced
must "the next one reports the change" wait_for 60 "the daemon" eval 'same ongoing "$(status kafkatopic/large replicasChange.state)"'
check "the copy is unfinished" eval 'has large replicas 2 && has large isrs 1'
must "the topic asks for one replica again" topic large 1
must "that cancels the change" wait_for 120 "its end" ends_with large 1
must "the limit is removed" ctl annotate kafkatopic large millrace.io/replication-throttle-
must "both topics ask for four replicas" eval 'topic counted 4 && topic large 4'
must "they get them" wait_for 200 "the move" eval 'ends_with counted 4 && ends_with large 4'

before=$(broker_pids)
must "batches are allowed" annotate millrace.io/roll-batch=rack
must "the window of requests is closed" annotate 'millrace.io/roll-windows.request=* * * * * ? 1999'
must "the brokers are asked to restart" ctl annotate kafkanodepool kafka strimzi.io/manual-rolling-update=1
must "the plan names the window" wait_for 60 "the plan" eval 'ctl plan kafka my-cluster | contains "no window of"'
check "no broker has restarted" same "$before" "$(broker_pids)"
must "the window opens" annotate 'millrace.io/roll-windows.request=* * * * * ?'
must "all brokers restart" wait_for 400 "the roll" all_restarted "$before"
must "the cluster is ready" settled 300
check "two were away at once, as four replicas with a minimum of two allow" same 2 "$(most_away)"

must "a topic asks for fewer replicas" topic counted 3
check "it drops one" wait_for 120 "the move" ends_with counted 3
calm "four brokers"
check "no broker has a throttle" lacks throttled -- options brokers
check "no topic has a throttle or a lowered minimum" eval 'options topics >"$scratch/options" &&
        lacks throttled -- cat "$scratch/options" && lacks "TOPIC_CONFIG:min.insync" -- cat "$scratch/options"'
check "the group goes on where it was" group_reads 40
check "the producer ends" producer stop h1
check "nothing was lost" producer report h1
note "$(tail -n 1 "$scratch/check")"
