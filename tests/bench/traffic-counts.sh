#!/bin/bash
# The daemon's count of writes is close to the broker's own, from JMX: on a plain, a compacted and a short-lived topic.
# millctl top and the metrics show it, with a group that falls behind. The readings end when nobody asks.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/extras.sh"

cluster() {
        cat <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: metrics}
data:
  rules: |
    includeObjectNames: ["kafka.server:type=BrokerTopicMetrics,name=*InPerSec,topic=*"]
    rules: [{pattern: 'name=(Bytes|Messages)InPerSec, topic=(.+)><>Count', name: jmx_$1_$2}]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
spec:
  replicas: 1
  roles: [controller, broker]
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}
  storage: {type: persistent-claim, size: 1Gi}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: my-cluster}
spec:
  kafka:
    version: 4.3.1
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
    config:
      log.cleaner.dedupe.buffer.size: 4194304
      log.cleaner.backoff.ms: 17000
      log.retention.check.interval.ms: 17000
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 1
    metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: metrics, key: rules}}}
END
        topic_with plain ""
        topic_with compacted "cleanup.policy: compact, segment.ms: 4000, min.cleanable.dirty.ratio: 0.01"
        topic_with brief "retention.ms: 4000, segment.ms: 4000"
}
topic_with() { resource KafkaTopic "$1" "partitions: 2, replicas: 1, config: {$2}"; } # NAME CONFIG
reports() { own traffic | jq -e "$1"; } # FILTER
ours() { own traffic | jq -e ".topics[] | select(.name == \"$1\") | .$2"; } # TOPIC KEY
theirs() { h1 curl -sf "$target/metrics" | awk -v name="jmx_$2_$1" '$1 == name {printf "%d\n", $2}'; } # TOPIC Bytes|Messages
write() { # SECONDS: 200 keys, with values of 100 to 500 bytes
        local end=$((SECONDS + $1))
        while ((SECONDS < end)); do
                h1 sh -c 'for topic in plain compacted brief; do
                        awk "BEGIN {srand(); for (i = 0; i < 600; i++) printf \"%d:%0\" int(100 + rand() * 400) \"d\n\", i % 200, i}" |
                                kcat -P -K: -b h1:9092 -t $topic || exit
                done' && own traffic >/dev/null && sleep 1 || return
        done
}
has_all_messages() { same "$(theirs "$1" Messages)" "$(ours "$1" messagesWritten)"; } # TOPIC
is_close() { # TOPIC PERCENT
        local counted true
        counted=$(ours "$1" bytesWritten) && true=$(theirs "$1" Bytes) && ((true > 0)) || return
        echo "$1: $counted bytes against $true of JMX; $(ours "$1" size) are left" >>"$scratch/figures"
        ((counted * 100 > true * (100 - $2) && counted * 100 < true * (100 + $2)))
}
has_lost_data() { (($(ours "$1" size) * 2 < $(ours "$1" bytesWritten))); } # TOPIC

set_up "the agent" extras_fetch extras
world_up
extras_use
check "the cluster is applied" eval 'cluster | ctl apply -f -' || bail "there is no cluster"
check "the cluster becomes ready" settled 400 || bail "there is no cluster"
check "the topics exist" ctl wait kafkatopic plain compacted brief --timeout 120s
target=http://$(api /targets | jq -r '.[0].targets[0]')
check "a scrape with traffic=false returns the other metrics" eval 'api "/metrics?traffic=false" | contains millrace_nodes && sleep 3'
check "no traffic is read before the first request" reports '.pending and (.time | not)'
check "idle topics get a rate of zero after the first request" wait_for 60 "two readings" reports '.topics | length >= 3 and all(.bytesPerSecond == 0)'
check "messages are written" write 10
check "a consumer group reads 100 messages" h1 kcat -q -b h1:9092 -G readers -X auto.offset.reset=earliest -c 100 plain
check "messages are written for another minute" write 60
check "the lag of the idle consumer group grows" reports '.groups[0] | .name == "readers" and .lag > 0 and .lagPerSecond > 0'
ctl top | sed 's/^/# /'
# Where Kafka deletes, bytes are an estimate. Its error depends on when the readings fall.
declare -A percent=([plain]=1 [compacted]=10 [brief]=5)
for name in plain compacted brief; do
        check "topic $name: the count of written messages equals that of JMX" wait_for 60 "the last reading" has_all_messages $name
        check "topic $name: the count of written bytes is within ${percent[$name]}% of that of JMX" is_close $name "${percent[$name]}"
done
sed 's/^/# /' "$scratch/figures"
check "the compacted topic holds less than half of what was written" has_lost_data compacted
check "the topic with short retention holds less than half of what was written" has_lost_data brief
check "millctl top names the group" eval 'ctl top groups | contains readers'
check "the traffic report has the broker's disk capacity and usage" reports '.brokers[0] | .capacity > .available and .size > 0'
check "the traffic readings end a minute after the last request" eval 'sleep 75 && reports ".pending and (.time | not)"'
check "a scrape includes the lag of consumer groups" wait_for 60 "a reading" eval 'api /metrics | contains "millrace_group_lag{"'
check "a scrape with traffic=false leaves out the lag of consumer groups" lacks millrace_group_lag -- api "/metrics?traffic=false"
