#!/bin/bash
# Connectors on two real workers of a host: from a file to a file, states, restarts, offsets, failures, and one that hangs.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"

version=${KAFKA_VERSION:-4.3.1}
export MILLRACE_VERSIONS=$version
res() { ctl "$@"; }
worker() { echo "connect@c-connect-$1.service"; }
rest() { h1 curl -sf -H 'Content-Type: application/json' "${@:2}" "http://h1:8083$1"; } # PATH [OPTION...]
# The sink writes into the working directory of the worker that has its task.
arrived() { for i in 0 1; do h1 cat "/proc/$(property "$(worker $i)" MainPID)/cwd/out" 2>/dev/null; done; }
workers_log() { h1 journalctl -u 'connect@*' --no-pager -o cat; }
target() { echo "{apiVersion: v1, kind: Secret, metadata: {name: target}, stringData: {path: $1}}" | ctl apply -f - >/dev/null; }
# It keeps its placeholder, because the workers would roll without it.
other_spec() { echo "class: $sink_class, config: {topics: $1, file: '\${strimzisecrets:default/target:path}'}"; } # TOPIC

host_with_package h1
root=$(root_of h1)
mark
try_connectors "$version"

target /nowhere/hunter2
write_connector other "$(other_spec none)" >/dev/null
check "the status has a mask for the value of a Secret" unready kafkaconnector/other "NoSuchFileException: [hidden]"
# The plan is not empty while a connector fails.
check "the workers have rolled for the new file" settles_as kafkaconnect/c
pids=$(pids "$(worker 0)" "$(worker 1)")
target healed
check "a changed Secret heals it" ready kafkaconnector/other
check "without a restart of the workers" same "$pids" "$(pids "$(worker 0)" "$(worker 1)")"
check "the journal does not have the value" fails journal_says hunter2

# Connect waits for the other end of the pipe when it resolves the placeholder.
mkfifo -m 644 "$root/srv/pipe"
write_connector hanging "class: $sink_class, config: {topics: '\${strimzifile:/srv/pipe:topics}'}" >/dev/null
check "a connector hangs" unready kafkaconnector/hanging "create connector hanging"
check "another is changed meanwhile" put_connector other "$(other_spec second)"
check "the first still hangs" eval 'lists "other sink source" && unready kafkaconnector/hanging "create connector hanging"'
mv "$root/srv/pipe" "$root/srv/former" && echo topics=none >"$root/srv/pipe"
echo topics=none 1<>"$root/srv/former"
check "then it goes on" ready kafkaconnector/hanging

connector filed "class: $sink_class, config: {topics: none}" "strimzi.io/restart: 'true'" >"$root/etc/millrace/resources.d/.filed"
mv "$root/etc/millrace/resources.d/"{.filed,filed.yaml}
check "an annotation in a file is served" eval 'gets kafkaconnector/filed ".status.sync.filed.serial == 1" && ready kafkaconnector/filed && settled'
before=$(logged "Stopping \(connector\|task\)")
check "a new daemon changes nothing" eval 'h1 systemctl restart millraced && settles && same "0 $before" "$(metric steps_total) $(logged "Stopping \(connector\|task\)")"'

check "the first worker goes away" eval 'ctl hold c-connect-0 && h1 systemctl stop "$(worker 0)"'
check "the other takes a change" put_connector other "$(other_spec third)"
check "and all tasks" gets kafkaconnector/source '.status.connectorStatus.tasks[0] | .state == "RUNNING" and (.worker_id | endswith(":8083") | not)'
