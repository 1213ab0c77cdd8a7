# Connectors on two workers: from a file to a file, states, restarts, offsets and failures. Also Secrets in options, a connector
# that hangs, and a worker that goes away.
# worlds: one-host
# needs: secured
# leaves: cluster
. "$worlds/connect.sh"

rest() { h1 curl -sf -H 'Content-Type: application/json' "${@:2}" "http://h1:8083$1"; } # PATH [OPTION...]

source_spec="class: $source_class, tasksMax: 1, config: {file: /opt/kafka/external-configuration/in/lines, topic: lines},
  listOffsets: {toConfigMap: {name: offsets}}, alterOffsets: {fromConfigMap: {name: offsets}}"
sink_spec="class: $sink_class, config: {file: out, topics: lines}"

is_in() { gets "kafkaconnector/$1" "[.status.connectorStatus | .connector, .tasks[]? | .state] == $2"; } # NAME STATES
connector_warns() { gets "$1" "any(.status.conditions[]?; .type == \"Warning\" and (.message | contains(\"$2\")))"; } # KIND/NAME WORDS
is_answered() { gets "$1" ".metadata.annotations[\"$2\"] == null"; } # KIND/NAME ANNOTATION
asks() { annotate kafkaconnector "$1" "$2=$3" && is_answered "kafkaconnector/$1" "$2"; } # NAME ANNOTATION VALUE
lists() { same "$1" "$(rest /connectors | jq -r 'sort | join(" ")')"; } # NAMES
gets_listed() { wait_for 30 "the connectors $1" lists "$1"; }
has_lines() { same "$1" "$(written out | wc -l)"; }
gets_lines() { wait_for 30 "$1 lines" has_lines "$1"; }
logged() { workers_log | grep -c -- "$1"; } # REGEX
is_logged_more() { [ "$(logged "$1")" -gt "$2" ]; }
offsets() { res get configmap offsets -o json | jq -r '.data["offsets.json"]'; }

restarts() { # LOGGED NAME ANNOTATION VALUE
        local before
        before=$(logged "$1")
        asks "${@:2}" && wait_for 30 "the worker to log it" is_logged_more "$1" "$before" && ready "kafkaconnector/$2"
}

test_ownership() {
        must "two workers are ready" eval 'apply connect_spec "$release" 2 false && settles_as kafkaconnect/c'
        check "the status of the workers lists their plugins" gets kafkaconnect/c "any(.status.connectorPlugins[]?; .class == \"$sink_class\")"
        check "a connector is made by hand" rest /connectors -d "{\"name\": \"manual\", \"config\": {\"connector.class\": \"$sink_class\", \"topics\": \"none\"}}"
        write_connector source "$source_spec" >/dev/null
        check "a KafkaConnector says which annotation its KafkaConnect lacks" unready kafkaconnector/source use-connector-resources
        check "a connector that was made by hand stays without use-connector-resources" lists manual
        apply connect_spec "$release" 2 true >/dev/null
        check "a KafkaConnector is ready with use-connector-resources" ready kafkaconnector/source
        check "a connector that was made by hand waits for an approval" eval 'gets kafkaconnect/c ".status.approvals[0].reason == \"Prune\"" && lists "manual source"'
        annotate kafkaconnect c "millrace.io/approve=$(field kafkaconnect/c '.status.approvals[0].token')" >/dev/null
        check "the approval removes a connector that was made by hand" gets_listed source
}

test_states() {
        check "a sink is made paused" put_connector sink "$sink_spec, state: paused"
        check "a paused sink resumes" put_connector sink "$sink_spec"
        check "lines go from the source to the sink" gets_lines 100
        check "the status of a connector has its tasks" is_in sink '["RUNNING", "RUNNING"]'
        check "the status has the topics of a connector" gets kafkaconnector/source '.status.topics == ["lines"]'
        check "the sink pauses with its task" eval 'put_connector sink "$sink_spec, state: paused" && is_in sink "[\"PAUSED\", \"PAUSED\"]"'
        check "a sink runs again after a pause" put_connector sink "$sink_spec"
        check "an annotation restarts a connector" restarts "Stopping connector sink" sink strimzi.io/restart true
        check "an annotation restarts a task" restarts "Stopping task sink-0" sink strimzi.io/restart-task 0
        annotate kafkaconnector sink strimzi.io/restart-task=9 >/dev/null
        check "the restart of a task that does not exist gives a warning" eval 'connector_warns kafkaconnector/sink sink-9 && ready kafkaconnector/sink'
        annotate kafkaconnector sink strimzi.io/restart-task- >/dev/null
}

# Each line has four bytes.
test_offsets() {
        annotate kafkaconnector source strimzi.io/connector-offsets=reset >/dev/null
        check "offsets of a running connector are not reset" connector_warns kafkaconnector/source "set its state to stopped"
        check "offsets are listed in a new ConfigMap" asks source strimzi.io/connector-offsets list
        check "the listed offset is the end of the file" same 400 "$(offsets | jq '.offsets[0].offset.position')"
        check "the source stops" eval 'put_connector source "$source_spec, state: stopped" && is_in source "[\"STOPPED\"]"'
        offsets | jq '.offsets[0].offset.position -= 40 | {apiVersion: "v1", kind: "ConfigMap", metadata: {name: "offsets"},
                data: {"offsets.json": tojson, other: "stays"}}' | res apply -f - >/dev/null 2>&1
        check "offsets are altered from a ConfigMap" asks source strimzi.io/connector-offsets alter
        check "the last ten lines come again after the offset was lowered" eval 'put_connector source "$source_spec" && gets_lines 110'
        check "the offsets of a stopped connector are reset" eval 'put_connector source "$source_spec, state: stopped" && asks source strimzi.io/connector-offsets reset'
        check "the list of offsets is empty after a reset, and the ConfigMap keeps other keys" eval 'asks source strimzi.io/connector-offsets list &&
                has configmap/offsets ".data.other == \"stays\" and (.data[\"offsets.json\"] | fromjson) == {offsets: []}"'
        check "all lines come again after a reset" eval 'put_connector source "$source_spec" && gets_lines 210'
}

test_failures() {
        write_connector failing "class: $sink_class, autoRestart: {maxRestarts: 1}, config: {topics: lines, file: /nowhere/x}" >/dev/null
        check "a failed task is restarted by itself" gets kafkaconnector/failing '.status.autoRestart.count == 1'
        check "the status has the cause of a failed task" unready kafkaconnector/failing "task 0 has failed: java.nio.file.NoSuchFileException: /nowhere/x"
        write_connector wrong "class: org.example.None" >/dev/null
        check "the status has Connect's refusal of an unknown class" unready kafkaconnector/wrong "Failed to find any class"
        write_connector wrong "class: $sink_class, config: {topics: lines, errors.tolerance: some}" >/dev/null
        check "the refusal of a connector names the wrong option" unready kafkaconnector/wrong "option errors.tolerance: "
        write_connector wrong "class: $sink_class, version: '[99,)', config: {topics: lines}" >/dev/null
        # Connect 4.3 names the range, or fails with a NullPointerException when it lists the available versions.
        check "the status has the refusal of a version" unready kafkaconnector/wrong "ersion"
        check "failed and refused connectors are deleted" eval 'res delete kafkaconnector wrong failing && gets_listed "sink source"'
        check "a connector that is deleted by hand comes back" eval 'rest /connectors/sink -X DELETE && gets_listed "sink source"'
}

target() { apply object Secret target "stringData: {path: $1}" v1 >/dev/null; }
# It keeps its placeholder, because the workers would roll without it.
other_spec() { echo "class: $sink_class, config: {topics: $1, file: '\${strimzisecrets:default/target:path}'}"; } # TOPIC

test_troubles() {
        local before root=$(root_of h1)
        target /nowhere/hunter2
        write_connector other "$(other_spec none)" >/dev/null
        check "the status has a mask for the value of a Secret" unready kafkaconnector/other "NoSuchFileException: [hidden]"
        # The plan is not empty while a connector fails.
        check "the workers roll for the file of a new Secret" settles_as kafkaconnect/c
        before=$(processes)
        target healed
        check "a changed Secret heals a failed connector" ready kafkaconnector/other
        check "a changed Secret restarts no worker" still_run "$before"
        check "the journal does not have the value of a Secret" lacks hunter2 -- daemon_log

        # Connect waits for the other end of the pipe when it resolves the placeholder.
        mkfifo -m 644 "$root/srv/pipe"
        write_connector hanging "class: $sink_class, config: {topics: '\${strimzifile:/srv/pipe:topics}'}" >/dev/null
        check "the status names the request that hangs" unready kafkaconnector/hanging "create connector hanging"
        check "a connector is changed while another hangs" put_connector other "$(other_spec second)"
        check "the hanging connector still hangs after the change of another" eval 'lists "other sink source" && unready kafkaconnector/hanging "create connector hanging"'
        mv "$root/srv/pipe" "$root/srv/former" && echo topics=none >"$root/srv/pipe"
        echo topics=none 1<>"$root/srv/former"
        check "the hanging connector is ready once its file can be read" ready kafkaconnector/hanging

        connector filed "class: $sink_class, config: {topics: none}" "strimzi.io/restart: 'true'" >"$root/etc/millrace/resources.d/.filed"
        mv "$root/etc/millrace/resources.d/"{.filed,filed.yaml}
        check "a connector from a file with a restart annotation is synced and ready" eval 'gets kafkaconnector/filed ".status.sync.filed.serial == 1" && ready kafkaconnector/filed && settled'
        before=$(logged "Stopping \(connector\|task\)")
        check "a new daemon restarts no connector and changes nothing" eval 'h1 systemctl restart millraced && settles && same "0 $before" "$(metric steps_total) $(logged "Stopping \(connector\|task\)")"'

        check "the first worker is held and stopped" eval 'ctl hold c-connect-0 && h1 systemctl stop connect@c-connect-0'
        check "the second worker takes a change without the first" put_connector other "$(other_spec third)"
        check "the second worker takes over the tasks" gets kafkaconnector/source '.status.connectorStatus.tasks[0] | .state == "RUNNING" and (.worker_id | endswith(":8083") | not)'
        rm "$root/etc/millrace/resources.d/filed.yaml"
        must "the hold ends, and the host's connectors are deleted" eval 'ctl release c-connect-0 && ctl delete kafkaconnector other hanging'
}

test_ownership
test_states
test_offsets
test_failures
test_troubles
must "the connectors and their workers are deleted" \
        eval 'res delete kafkaconnector source sink && res delete kafkaconnect c && worker_goes c-connect-0 && worker_goes c-connect-1'
connect_end
