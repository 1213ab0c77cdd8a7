#!/bin/bash
# millctl pauses and resumes a resource from a file, and warns about an annotation without effect. sim/overrides-test.c shows
# what the daemon does meanwhile.
# level: ci
. "$(dirname "$0")/lib.sh"

pause=strimzi.io/pause-reconciliation
paused_is() { same "$1" "$(millctl get kafka my-cluster -o json | jq -r ".metadata.annotations[\"$pause\"]")"; }
ctl_prints() { { millctl "${@:2}" 2>&1 || true; } | contains "$1"; } # TEXT ARGUMENT...

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-one.yaml" resources/
check "the daemon reads a Kafka from a resource file" eval 'start_daemon && wait_for 10 "the file" millctl get kafka my-cluster' || bail "there is no resource"
check "millctl pause annotates a Kafka that comes from a file" eval 'millctl pause kafka my-cluster && paused_is true'
check "a pause outlasts a restart of the daemon and a new version of the file" eval 'stop_daemon && sed -i "s/port: 9093/port: 9094/" resources/*.yaml &&
        start_daemon && wait_for 10 "the file" ctl_prints 9094 get kafka my-cluster -o json && paused_is true'
check "millctl annotate removes the pause annotation" eval 'millctl annotate -n default kafkas my-cluster $pause- && paused_is null'
check "millctl resume removes the pause annotation" eval 'millctl pause kafka my-cluster && millctl resume kafka my-cluster && paused_is null'
check "millctl refuses another annotation on a Kafka that comes from a file" ctl_prints "change the file" annotate kafka my-cluster millrace.io/scale-down=manual

sed 's|my-cluster|other|; s|dual-role|other|; s|strimzi.io/node-pools|millrace.io/procedur|' resources/kraft-one.yaml >other.yaml
check "apply warns about a misspelled annotation key" ctl_prints "write millrace.io/procedure" apply -f other.yaml

annotations() { millctl annotate kafka other "$@" >/dev/null && millctl get kafka other -o json | jq -c '.metadata.annotations | [.["x.io/a"], .b, .c]'; } # CHANGE...
check "millctl annotate sets several annotations" prints '["1","2=-",null]' annotations x.io/a=1 b=2=-
check "millctl annotate removes two annotations and sets a third" prints '[null,null,""]' annotations x.io/a- b- c=
check "millctl annotate refuses to set and remove one key" refuses "only once" annotations c- c=1
check "millctl annotate refuses a name after an annotation" refuses "name resources, then" annotations c- third
