#!/bin/bash
# Connect's workers on a host: credentials, mounts and variables, the closed REST port, a roll, a group that is taken; and a bridge.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/workers.sh"

version=${KAFKA_VERSION:-4.3.1}
export MILLRACE_VERSIONS=$version
res() { ctl "$@"; }
worker() { echo "connect@c-connect-$1.service"; }
put_json() { h1 curl -s --fail-with-body -X PUT -H 'Content-Type: application/json' -d "$2" "http://h1:8083/connectors/$1/config"; }
create() { wait_for 60 "the connector $1" put_json "$@"; } # NAME CONFIG
# A sink writes into the working directory of the worker that has its task.
written() { for i in 0 1; do h1 cat "/proc/$(property "$(worker $i)" MainPID)/cwd/$1" 2>/dev/null; done; }
has_written() { same "$2" "$(written "$1" | sort -un | xargs)"; }
writes() { wait_for 60 "lines in $1" has_written "$@"; } # FILE LINES
produce() { seq "$1" "$2" | h1 kcat -P -b h1:9092 -t lines; }
has_last() { same "$1" "$(written out | sort -n | tail -n 1)"; }
flows() { produce "$1" "$1" && wait_for 60 "line $1" has_last "$1"; }
# Starts and stops of the workers, from the mark on.
jobs_done() { h1 journalctl -u 'connect@c-*' --since "@$mark" --no-pager -o cat | sed -n 's/^\(Stopping\|Started\) connect@c-connect-\(.\).*/\1 \2/p' | xargs; }
has_rolled() { [[ $(jobs_done) =~ ^Stopping\ (.)\ Started\ (.)\ Stopping\ (.)\ Started\ (.)$ && ${BASH_REMATCH[1]} = "${BASH_REMATCH[2]}" ]] || { jobs_done; false; }; }
rolls() { wait_for 90 "a roll" has_rolled && settles_as kafkaconnect/c; }
hides() { # TEXT
        local node=/etc/millrace/nodes/c-connect-0
        { h1 cat $node/{connect.properties,launch,manifest.json} && h1 journalctl -u 'connect@*' -u millraced; } >"$scratch/all" &&
                [ -n "$1" ] && ! grep -F -- "$1" "$scratch/all"
}

test_runs() {
        file_connect "$version" 2 "$(by_mtls a)" | ctl apply -f - >/dev/null
        check "workers wait for their Kafka" gets kafkaconnect/c 'any(.status.conditions[]?; .message // "" | contains("there is no Kafka a"))'
        secured_kafka a "$version" | ctl apply -f - >/dev/null
        check "two workers join over mTLS" settles_as kafkaconnect/c || { ctl describe kafkaconnect c; bail "there are no workers"; }
        check "the status has their address" has kafkaconnect/c '.status.url == "http://h1:8083" and .status.replicas == 2'
        check "a source names a variable and a mounted ConfigMap" create source "$file_source"
        check "a sink names a mounted Secret" create sink "$file_sink"
        check "lines go from one file to the other" writes out "$(seq -s ' ' 100)"
        check "a second pass plans nothing" second_pass
}

test_closed() {
        check "another host reaches Kafka" on h2 kcat -L -m 20 -b h1:9092
        check "but not the REST port" fails on h2 curl -s -m 3 http://h1:8083/
        check "a worker sees no broker's files" same c-connect-0 "$(h1 ls "/proc/$(property "$(worker 0)" MainPID)/root/etc/millrace/nodes")"
        object KafkaConnect twin "spec: {replicas: 1, bootstrapServers: 'a-kafka-bootstrap.default.svc:9092', groupId: c}" | ctl apply -f - >/dev/null
        check "a second cluster with the same group is refused" gets kafkaconnect/twin \
                'any(.status.conditions[]?; .message // "" | contains("the KafkaConnect c already uses c"))'
        check "it has no worker, and can be deleted" eval 'is_state connect@twin-connect-0.service inactive && ctl delete kafkaconnect twin'
}

test_changes() {
        local before placeholder='${strimzisecrets:default/second:file}'
        mark
        { object Secret second "stringData: {file: more}" v1; file_connect "$version" 2 "$(by_scram a)" "my.file: '$placeholder'"; } | ctl apply -f - >/dev/null
        check "a change to SCRAM restarts one worker at a time" rolls
        check "the tasks go on" flows 101
        check "a sink names a Secret as in Strimzi" create second "{\"connector.class\": \"FileStreamSink\", \"topics\": \"lines\", \"file\": \"$placeholder\"}"
        check "and writes there" writes more "$(seq -s ' ' 101)"
        check "no option, argument or log has the password" hides "$(secret a-scram password)"
        before=$(property "$(worker 0)" MainPID)
        h1 kill -KILL "$before"
        check "a killed worker comes back" wait_for 60 "the worker" started_anew "$(worker 0)" "$before"
        check "and the tasks go on" flows 102
        mark
        { object Secret own "stringData: {password: another-password}" v1
          tenant KafkaUser a-scram "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: own, key: password}}}}" | sed 's/my-cluster/a/'
        } | ctl apply -f - >/dev/null
        check "a new password restarts one worker at a time" rolls
        check "and the tasks go on with it" flows 103
        check "one worker less" ctl scale kafkaconnect c --replicas 1
        check "its unit and files go" wait_for 60 "the worker to go" fails h1 ls -d /etc/millrace/nodes/c-connect-1
        check "the other has all tasks" flows 104
        check "the cluster is deleted" ctl delete kafkaconnect c
        check "its workers are gone" wait_for 30 "the workers to go" fails h1 ls -d /etc/millrace/nodes/c-connect-0
}

test_bridge() {
        local dist=$MILLRACE_TEST_CACHE/dist/kafka-$version/libs libs
        libs=$(root_of h1)/opt/bridge/libs
        mkdir -p "$libs" && cp "$dist"/{kafka-clients,slf4j-api}-[0-9]*.jar "$libs"
        javac -proc:none -cp "$libs/*" -d "$scratch/classes" "$MILLRACE_REPOSITORY/tests/stack/Bridge.java" && jar cf "$libs/bridge.jar" -C "$scratch/classes" .
        printf '%s\n' "- software: kafka-bridge" "  version: 1.0.0" "  directory: /opt/bridge" >>"$(root_of h1)/etc/millrace/hostd.yaml"
        h1 systemctl reload-or-restart millrace-hostd
        object KafkaBridge b "spec: {$(by_mtls a), $heap, http: {port: 8090}}" | ctl apply -f - >/dev/null
        check "a stand-in for the bridge runs from its distribution" settles_as kafkabridge/b
        check "another host lists topics at the address in its status" eval \
                'on h2 curl -sf "$(ctl get kafkabridge b -o json | jq -r .status.url)/topics" | contains lines'
}

host up h2 || bail "the second host does not boot"
host_with_package h1
test_runs
test_closed
test_changes
test_bridge
