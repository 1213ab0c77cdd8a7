#!/bin/bash
# Under a real systemd, a slow stop ends its batch and holds no other. No JVM runs.
# MILLRACE_QUICK leaves out the last check, which takes five minutes.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

verb() { echo "{\"op\":\"$1\",\"instance\":\"a-$2\",\"class\":\"kafka\"${3:-}}"; } # OP N [MEMBERS]
unit() { # N SECONDS [READY-PORT]
        verb unit.write "$1" ",\"properties\":$(jq -nc "{software: \"kafka\", version: \"3.9.1\", main_class: \"kafka.Kafka\",
                fingerprint: \"f\", arguments: [\"910$1\"], ready_ports: [${3:-910$1}], stop_timeout_sec: $2}")"
}
is() { observes ".instances[\"a-$1\"].state" "$2"; }
becomes() { comes_to ".instances[\"a-$1\"].state" "$2" "${3:-60}"; }
runs() { apply "$(unit "$@")" "$(verb start "$1")" && becomes "$1" running; }
was_killed() { comes_to ".instances[\"a-$1\"] | \"\(.state) \(.killed > 0)\"" "$2" 60; }

fresh
listen
slow=$root/opt/fake/slow
touch "$slow"
set_up "three nodes" eval 'runs 0 900 && runs 1 900 && runs 2 900'

check "a slow stop ends its batch" ends_early 1 "$(verb stop 0)" "$(verb stop 1)"
check "its node is stopping, and the next step has not run" eval 'is 0 stopping && is 1 running'
check "another batch runs meanwhile" runs 3 4
check "the stop outlasts hostd" eval 'h1 systemctl restart millrace-hostd && is 0 stopping && : >"$root/run/said"'

check "a slow removal is not done" ends_early 0 "$(verb unit.remove 0)" "$(verb unit.remove 1)"
check "its nodes keep their units, which are disabled" observes '[.instances["a-0", "a-1"] | "\(.unit.fingerprint) \(.enabled)"] | join(" ")' "f false f false"
check "a final stop begins" ends_early 1 "$(verb stop 2 ',"final":true')"
check "removed nodes that still listen are killed after their batch" eval 'becomes 0 failed && becomes 1 failed'
check "their removal is then done" eval 'apply_once "$(verb unit.remove 0)" "$(verb unit.remove 1)" && observes ".instances | keys | join(\" \")" "a-2 a-3"'

check "a node that never stopped reports no kill" was_killed 3 "running false"
check "a restart that timed out reports the kill" eval 'apply "$(verb restart 3)" && was_killed 3 "running true"'
check "a node that does not end in time is killed" eval 'apply "$(verb stop 3)" && is 3 failed && was_killed 3 "failed true"'
must "a node starts, and never becomes ready" eval 'apply "$(unit 4 7 9199)" "$(verb start 4)" &&
        comes_to ".instances[\"a-4\"].message" "waiting for port 9199" 60 && wait_for 60 "its process" says :9104 h1 ss -ltn'
check "the timeout of its stop is not extended" eval 'h1 systemctl stop --no-block kafka@a-4 && becomes 4 failed 30'
rm "$slow"
check "a clean stop ends that report" eval 'runs 3 60 && apply "$(verb restart 3)" && was_killed 3 "running false"'

check "hostd reports a missing Java" eval 'rm "$root/opt/fake/bin/java" && observes .host.java.missing true'
[ -n "${MILLRACE_QUICK:-}" ] || check "a final stop is killed before its unit's timeout" wait_for 400 "the kill" eval 'sleep 5; is 2 failed'
