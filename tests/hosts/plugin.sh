#!/bin/bash
# The example plugin is built against the installed development package, by the manual's commands, and runs a real producer.
# level: gate-hosts
KAFKA_VERSION=4.3.2
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/manual.sh"

export MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")}
plugin=/usr/lib/millrace/plugins/heartbeat.so

heartbeat() { # FIELDS
        echo "{apiVersion: example.com/v1, kind: Heartbeat, metadata: {name: pulse}, spec: {version: 4.3.2, bootstrapServers: 'h1:9092', $1}}"
}
has_messages() { same "0 1 2" "$(h1 timeout 20 kcat -C -q -c 3 -b h1:9092 -t "$1" | xargs)"; } # TOPIC
producer_pid() { h1 systemctl show -P MainPID connect@pulse-heartbeat-0; }

world_up
example kraft-single-node | sed '$a\  entityOperator: {userOperator: {}}
        s/^    listeners:/&\n    - {name: scram, port: 9095, type: internal, tls: true, authentication: {type: scram-sha-512}}/' | ctl apply -f - >/dev/null
cp "${MILLRACE_PACKAGE%/*}"/optional/millrace-dev_*.deb "$(root_of h1)/var/tmp/dev.deb"
check "the main package has no headers" lacks /usr/include -- h1 dpkg -L millrace
check "the development package installs" h1 dpkg -i /var/tmp/dev.deb
check "each installed header compiles alone" h1 sh -ec \
        'for h in /usr/include/millrace/*; do cc -fsyntax-only -xc -include $h $(pkg-config --cflags millrace) /dev/null; done'
check "the manual's commands build the example platform, which then plans" says my-cluster-kafka-2 h1 sh -ec "cd /var/tmp
$(manual_block reference/plugin-details platform)"
must "a single-node KRaft cluster becomes ready" settled 300

check "the manual's commands build and start the example plugin" h1 sh -ec "cd /var/tmp
$(manual_block plugins plugin)" || bail "there is no plugin"
check "the example plugin's messages reach Kafka" wait_for 120 "messages" has_messages heartbeat
check "apply names the invalid field of a Heartbeat" contains spec.rate < <(heartbeat "rate: 0" | ctl apply -f - 2>&1)
check "the Kubernetes plan of a Heartbeat has a StatefulSet" contains StatefulSet < <(heartbeat "" | ctl plan --platform kubernetes -o manifests -f -)

pid=$(producer_pid)
check "the daemon starts although a plugin is world-writable" h1 sh -c "chmod o+w $plugin && systemctl restart millraced"
check "the daemon logs how to fix a world-writable plugin" wait_for 30 "the log" eval 'h1 journalctl -u millraced | contains "chmod go-w $plugin"'
check "the cluster stays managed without the plugin" settled 120
check "the plugin's resource is ready when the plugin is back" h1 sh -c \
        "chmod o-w $plugin && systemctl restart millraced && millctl wait heartbeat/pulse"
check "the plugin's producer did not restart while the plugin was refused" same "$pid" "$(producer_pid)"

check "a changed Heartbeat is accepted" ctl apply -f - < <(heartbeat "topic: other")
check "the plugin's producer writes to the new topic" wait_for 120 "messages" has_messages other
check "the manual's Heartbeat with a KafkaAccess is accepted" apply manual_block plugins access
check "the producer writes with the Secret of the KafkaAccess" wait_for 120 "messages" has_messages signed
check "that producer uses the listener with passwords" says "pid=$(producer_pid)," h1 ss -Htnp dport 9095
check "the Heartbeat is deleted" ctl delete heartbeat pulse
check "the producer of a deleted Heartbeat has stopped" same 0 "$(producer_pid)"
