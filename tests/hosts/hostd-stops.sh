#!/bin/bash
# Under a real systemd, a slow stop ends its batch and holds no other. No JVM runs.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

verb() { echo "{\"op\":\"$1\",\"instance\":\"a-$2\",\"class\":\"kafka\"${3:-}}"; } # OP N [MEMBERS]
unit_step() { # N SECONDS [READY-PORT]
        verb unit.write "$1" ",\"properties\":$(jq -nc "{software: \"kafka\", version: \"3.9.1\", main_class: \"kafka.Kafka\",
                fingerprint: \"f\", arguments: [\"910$1\"], ready_ports: [${3:-910$1}], stop_timeout_sec: $2}")"
}
node_is() { observes ".instances[\"a-$1\"].state" "$2"; }
node_becomes() { comes_to ".instances[\"a-$1\"].state" "$2" "${3:-60}"; }
runs() { batch "$(unit_step "$@")" "$(verb start "$1")" && node_becomes "$1" running; }
was_killed() { comes_to ".instances[\"a-$1\"] | \"\(.state) \(.killed > 0)\"" "$2" 60; }

fresh
listen
slow=$root/opt/fake/slow
touch "$slow"
set_up "three nodes" eval 'runs 0 900 && runs 1 900 && runs 2 900'

check "a slow stop ends its batch" ends_early 1 "$(verb stop 0)" "$(verb stop 1)"
check "its node is stopping, and the next step has not run" eval 'node_is 0 stopping && node_is 1 running'
check "another batch runs meanwhile" runs 3 4
check "the stop outlasts hostd" eval 'h1 systemctl restart millrace-hostd && node_is 0 stopping && : >"$root/run/said"'

check "a slow removal is not done" ends_early 0 "$(verb unit.remove 0)" "$(verb unit.remove 1)"
check "its nodes keep their units, which are disabled" observes '[.instances["a-0", "a-1"] | "\(.unit.fingerprint) \(.enabled)"] | join(" ")' "f false f false"
check "a final stop begins" ends_early 1 "$(verb stop 2 ',"final":true')"
check "removed nodes that still listen are killed after their batch" eval 'node_becomes 0 failed && node_becomes 1 failed'
check "their removal is then done" eval 'batch_once "$(verb unit.remove 0)" "$(verb unit.remove 1)" && observes ".instances | keys | join(\" \")" "a-2 a-3"'
# hostd would give the final stop five minutes.
must "the node of the final stop still stops, and is killed by hand" eval 'node_is 2 stopping && h1 systemctl kill -s KILL kafka@a-2 && node_becomes 2 failed'

check "a node that never stopped reports no kill" was_killed 3 "running false"
check "a restart that timed out reports the kill" eval 'batch "$(verb restart 3)" && was_killed 3 "running true"'
check "a node that does not end in time is killed" eval 'batch "$(verb stop 3)" && node_is 3 failed && was_killed 3 "failed true"'
must "a node starts, and never becomes ready" eval 'batch "$(unit_step 4 7 9199)" "$(verb start 4)" &&
        comes_to ".instances[\"a-4\"].message" "waiting for port 9199" 60 && wait_for 60 "its process" says :9104 h1 ss -ltn'
check "the timeout of its stop is not extended" eval 'h1 systemctl stop --no-block kafka@a-4 && node_becomes 4 failed 30'
rm "$slow"
check "a clean stop ends that report" eval 'runs 3 60 && batch "$(verb restart 3)" && was_killed 3 "running false"'

check "hostd reports a missing Java" eval 'rm "$root/opt/fake/bin/java" && observes .host.java.missing true'
