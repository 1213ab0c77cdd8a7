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
lists() { same "$1" "$(rest /connectors | jq -r 'sort | join(" ")')"; }
append() { seq "$1" "$2" >>"$root/srv/in"; }
# The sink writes into the working directory of the worker that has its task.
lines() { for i in 0 1; do h1 cat "/proc/$(property "$(worker $i)" MainPID)/cwd/out" 2>/dev/null; done; }
has_lines() { same "$1" "$(lines | wc -l)"; }
gets_lines() { wait_for 30 "$1 lines" has_lines "$1"; }
logged() { h1 journalctl -u 'connect@*' --no-pager -o cat | grep -c -- "$1"; } # REGEX
is_logged_more() { [ "$(logged "$1")" -gt "$2" ]; }
restarts() { # LOGGED NAME ANNOTATION VALUE
        local before
        before=$(logged "$1")
        asks "${@:2}" && wait_for 30 "the worker to log it" is_logged_more "$1" "$before" && ready "kafkaconnector/$2"
}
offsets() { ctl get configmap offsets -o json | jq -r '.data["offsets.json"]'; }
target() { echo "{apiVersion: v1, kind: Secret, metadata: {name: target}, stringData: {path: $1}}" | ctl apply -f -; }
source_spec="class: $file_source, tasksMax: 1, config: {file: /srv/in, topic: lines},
  listOffsets: {toConfigMap: {name: offsets}}, alterOffsets: {fromConfigMap: {name: offsets}}"
sink_spec="class: $file_sink, config: {file: out, topics: lines}"

[ -n "${MILLRACE_AGAIN:-}" ] || host_with_package h1
root=$(root_of h1)
mark
append 1 100
{ kafka_spec "$version"; connect_spec "$version" 2 false; } | ctl apply -f - >/dev/null
check "the workers are ready" ctl wait kafkaconnect/c --timeout=15m || bail "there are no workers"
check "their status lists the plugins" gets kafkaconnect/c "any(.status.connectorPlugins[]?; .class == \"$file_sink\")"

check "a connector is made by hand" rest /connectors -d "{\"name\": \"manual\", \"config\": {\"connector.class\": \"$file_sink\", \"topics\": \"none\"}}"
write_connector source "$source_spec" >/dev/null
check "a resource says which annotation its cluster lacks" unready kafkaconnector/source use-connector-resources
check "and the one made by hand stays" lists manual
connect_spec "$version" 2 true | ctl apply -f - >/dev/null
check "with the annotation the resource is ready" ready kafkaconnector/source
check "and the other is removed" wait_for 30 "the removal" lists source

check "a sink is ready" put_connector sink "$sink_spec"
check "lines go from one file to the other" gets_lines 100
check "the status has the tasks" is_in sink '["RUNNING", "RUNNING"]'
check "and the topics" gets kafkaconnector/source '.status.topics == ["lines"]'

check "the sink pauses" put_connector sink "$sink_spec, state: paused"
check "with its task" is_in sink '["PAUSED", "PAUSED"]'
append 101 150
check "it resumes" put_connector sink "$sink_spec"
check "and catches up" gets_lines 150

check "an annotation restarts a connector" restarts "Stopping connector sink" sink strimzi.io/restart true
check "another one a task" restarts "Stopping task sink-0" sink strimzi.io/restart-task 0
ctl annotate kafkaconnector sink strimzi.io/restart-task=9 >/dev/null
check "a task that does not exist is a warning" eval 'warns kafkaconnector/sink sink-9 && ready kafkaconnector/sink'
ctl annotate kafkaconnector sink strimzi.io/restart-task- >/dev/null

ctl annotate kafkaconnector source strimzi.io/connector-offsets=reset >/dev/null
check "offsets of a running connector are not reset" warns kafkaconnector/source "set its state to stopped"
check "offsets are listed" asks source strimzi.io/connector-offsets list
check "the source stops" eval 'put_connector source "$source_spec, state: stopped" && is_in source "[\"STOPPED\"]"'
check "the list has the end of the file" eval 'asks source strimzi.io/connector-offsets list &&
        same "$(stat -c %s "$root/srv/in")" "$(offsets | jq ".offsets[0].offset.position")"'
offsets | jq '.offsets[0].offset.position -= 40 | {apiVersion: "v1", kind: "ConfigMap", metadata: {name: "offsets"}, data: {"offsets.json": tojson}}' |
        ctl apply -f - >/dev/null
check "offsets are altered" asks source strimzi.io/connector-offsets alter
check "the last ten lines come again" eval 'put_connector source "$source_spec" && gets_lines 160'
check "offsets are reset" eval 'put_connector source "$source_spec, state: stopped" && asks source strimzi.io/connector-offsets reset'
check "all lines come again" eval 'put_connector source "$source_spec" && gets_lines 310'

target /nowhere/hunter2 >/dev/null
write_connector failing "class: $file_sink, autoRestart: {maxRestarts: 1}, config: {topics: lines, file: '\${strimzisecrets:default/target:path}'}" >/dev/null
check "a failed task is restarted by itself" gets kafkaconnector/failing '.status.autoRestart.count == 1'
check "the status has the cause, with a mask for the Secret's value" unready kafkaconnector/failing "NoSuchFileException: [hidden]"
check "neither status nor journal has the value" eval '! { ctl get kafkaconnector failing -o json; journal_says .; } | grep hunter2'
target healed >/dev/null
check "a changed Secret heals it" ready kafkaconnector/failing

write_connector wrong "class: org.example.None" >/dev/null
check "Connect's refusal is in the status" unready kafkaconnector/wrong "Failed to find any class"
write_connector wrong "class: $file_sink, version: '[99,)', config: {topics: lines}" >/dev/null
[[ $version == 3.* || $version == 4.0.* ]] || check "also that of a version" unready kafkaconnector/wrong "[99,)"
check "they are deleted" eval 'ctl delete kafkaconnector wrong failing && wait_for 30 "the removal" lists "sink source"'

# Connect waits for the other end of the pipe when it resolves the placeholder.
mkfifo -m 644 "$root/srv/pipe"
write_connector hanging "class: $file_sink, config: {topics: '\${strimzifile:/srv/pipe:topics}'}" >/dev/null
check "a connector hangs" unready kafkaconnector/hanging "create connector hanging"
check "another is made meanwhile" put_connector other "class: $file_sink, config: {topics: none}"
check "the first still hangs" lists "other sink source"
mv "$root/srv/pipe" "$root/srv/former" && echo topics=none >"$root/srv/pipe"
echo topics=none 1<>"$root/srv/former"
check "then it goes on" ready kafkaconnector/hanging

rest /connectors/other -X DELETE
check "a connector that is deleted by hand comes back" wait_for 30 "the connector" lists "hanging other sink source"
check "all are ready" eval 'ready kafkaconnector/other && ready kafkaconnector/sink && settled'
before=$(logged "Stopping \(connector\|task\)")
check "a new daemon changes nothing" eval 'h1 systemctl restart millraced && settles && same "0 $before" "$(metric steps_total) $(logged "Stopping \(connector\|task\)")"'

ctl hold c-connect-0 >/dev/null
h1 systemctl stop "$(worker 0)"
check "with the first worker away, the other takes a change" put_connector other "class: $file_sink, config: {topics: another}"
check "and all tasks" is_in source '["RUNNING", "RUNNING"]'
