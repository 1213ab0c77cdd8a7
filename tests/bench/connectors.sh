#!/bin/bash
# (n) N connectors from nothing to running tasks, beside the same REST requests by a script, and what they cost at rest. Each turn has
# a new worker, because a warm JVM is faster.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"

n=${1:-500} version=${KAFKA_VERSION:-3.9.1}
load() { "$bench/connectors-load" "$@"; }
requests() { journalctl -u connect@c-connect-0 --no-pager -o cat --since "@$1" | grep -oE '"(GET|PUT|POST|DELETE) /[^ ]*'; } # SINCE
is_there() { millctl get kafkaconnect c >/dev/null 2>&1; }
is_gone() { [[ $(millctl get kafkaconnect c 2>&1) == *"there is no KafkaConnect c "* ]]; }
has_all_ready() { [ "$(millctl get kafkaconnector | grep -c True)" = "$n" ]; }

# Its own group and topics keep the connectors of one turn from the next.
begin() { # GROUP USES-RESOURCES
        connect_spec $version 1 "$2" "jvmOptions: {-Xmx: 1g}" | sed "s/groupId: c/groupId: $1/; s/Topic: c-/Topic: $1-/g" | place connect.yaml >/dev/null
        until_true 30 is_there && millctl wait kafkaconnect/c --timeout=10m >/dev/null || die "the worker does not come up"
}
end() {
        rm -f "$resources"/{connect,connectors}.yaml
        until_true 600 is_gone || die "the worker is not taken down"
}

: >/srv/empty
kafka_spec $version | place my-cluster.yaml >/dev/null
until_true 30 millctl get kafka my-cluster >/dev/null 2>&1 && millctl wait kafka/my-cluster --timeout=10m >/dev/null || die "Kafka does not come up"

begin "raw$$" false
start=$EPOCHREALTIME
load create raw "$n" && load await raw "$n" || die "the script's connectors do not run"
raw=$(difference "$start" "$EPOCHREALTIME")
end

begin "ours$$" true
start=$(load print ours "$n" | place connectors.yaml)
load await ours "$n" || die "the daemon's connectors do not run"
figure_against "(n) $n connectors, beside raw requests" "$(difference "$start" "$EPOCHREALTIME")" s "$raw" 1.2 0
until_true 300 has_all_ready || die "not all resources become ready"
told "(n) until all resources are ready" "$(difference "$start" "$EPOCHREALTIME")" s

sleep 90 # until the topics have been read, and looks are rare
start=$EPOCHSECONDS
sleep 60
looks=$(requests "$start" | grep -c 'expand=status')
figure "(n) requests a look at rest" "$(rate "$(requests "$start" | grep -v /topics | grep -c '/connectors[/?]')" "$looks")" "" 1
told "(n) all requests in a minute at rest" "$(requests "$start" | wc -l)" ""
end
take_down my-cluster
