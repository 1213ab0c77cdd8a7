# Owners and modes change under a running broker. It comes back without the daemon, or the status had said that it cannot. It also
# comes back after the package is purged, and takes compressed messages with a java.io.tmpdir that it cannot write.
# worlds: one-host
# needs: nothing
# leaves: changed

node=my-cluster-dual-0
unit=kafka@$node
files=/etc/millrace/nodes/$node
data=/var/lib/millrace-data/data-$node/data

cluster() {
        local jvm='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}, javaSystemProperties: [{name: java.io.tmpdir, value: /opt/ktmp}]}'
        cluster_combined 1 "jmxOptions: {authentication: {type: password}}"
}
modes() { h1 sh -c "stat -c '%n %U %G %a' $files $files/.known $files/* $data"; }
is_repaired() { wait_for 60 "the repair" eval 'same "$intact" "$(modes)"'; }
warnings() { status 'conditions[] | select(.type == "Warning") | .reason'; }
may_start() { wait_for 60 "the warning to go" lacks CannotStart -- warnings; }
serves() { wait_for 120 "the messages" eval 'client timeout 10 kcat -b "$bootstrap" -C -q -e -o beginning -t kept | wc -l | grep -x 2'; }
returns() {
        local before
        before=$(processes) && signal_node KILL $node && wait_for 60 "the next process" has_restarted "$before" && serves
}
returns_alone() { h1 systemctl stop millraced millrace-hostd && returns && h1 systemctl start millraced; }
stop_is_refused() { outputs "$node could not start again" ctl host ok-to-stop h1; }
change_id() { h1 sed -i "s/^kafka:x:[0-9]*/kafka:x:$1/" /etc/passwd; } # UID

# The world's own Kafka is on a read-only mount.
h1 sh -c 'own=$(sed -n "s/^ *directory: //p" /etc/millrace/hostd.yaml) && cp -rs "$own" /opt/release && mkdir /opt/ktmp &&
        sed -i "s|$own|/opt/release|" /etc/millrace/hostd.yaml'
must "the host is added" ctl host add root@h1
must "a broker with JMX and a tmpdir in /opt becomes ready" settle apply cluster
find_bootstrap
must "a topic is created" new_topic kept 1 1
for codec in snappy zstd; do
        check "the broker takes $codec with a tmpdir that it cannot write" eval \
                "printf '%0500d\n' 0 | kcat -P -z $codec -X message.timeout.ms=20000 -t kept"
done
check "a warning names the tmpdir" warns "java.io.tmpdir is /opt/ktmp"
must "an intact node has no warning" may_start
intact=$(modes) before=$(processes)

for damage in "chmod -R go-rwx /etc/millrace/nodes" "chown -R root /etc/millrace/nodes" "chown -R root:root /etc/millrace/nodes" "chown root $data"; do
        h1 sh -c "$damage"
        check "'$damage' is repaired" is_repaired
done
check "the repairs restart nothing" still_run "$before"
check "a repair is an event" says "permissions $node" ctl describe kafka my-cluster
check "the repaired node comes back without the daemon" returns_alone

ctl hold $node --reason test
h1 chmod -R go-rwx $files
check "a held node gets a warning" warns "CannotStart: $node could not start again"
check "the host of a held node with wrong modes is not ok to stop" stop_is_refused
check "a held node is not repaired" differs "$intact" "$(modes)"
ctl release $node
check "a released node is repaired" is_repaired

java=$(h1 readlink -f /usr/bin/java)
before=$(processes)
for path in /opt/release "${java%/bin/java}"; do
        h1 chmod go-rwx "$path"
        check "a warning names the unreadable $path" warns "run: chmod -R a+rX $path"
        check "the host is not ok to stop without $path" stop_is_refused
        h1 chmod a+rX "$path"
        check "the warning about $path ends with its cause" may_start
done

change_id 4711
check "the host is not ok to stop after the id of kafka has changed" stop_is_refused
check "a warning says what to do about the new id" warns "chown -R kafka: $data"
ctl restart kafka my-cluster
check "a restart waits while the node could not start" plan_says "could not start again"
check "the node still runs with its former id" eval 'still_run "$before" && serves'
h1 sh -c "systemctl stop $unit && chown -R kafka: $data"
h1 systemctl start --no-block $unit
check "the node comes back under the new id after the advice" eval 'serves && may_start && settled'

h1 chown -R root /var/lib/millrace-data
check "a warning names data that belongs to root" warns "run: chown -R kafka: $data"
h1 systemctl kill -s KILL $unit
check "a node that cannot start is no change" status_becomes verdict.state Offline
h1 chown -R kafka: $data
check "the node comes back when its data is given back" eval 'serves && may_start'

check "the package is purged beside a running node" h1 dpkg -P millrace
check "the node comes back after the purge" returns
check "the node starts after a stop, without the package" eval "h1 systemctl daemon-reload && h1 systemctl restart $unit && serves"
check "the kept files stay while a node is left" refuses "this host has nodes" h1 sh /var/lib/millrace-host/kept/millrace-keep remove
h1 sh -c "systemctl kill -s KILL $unit; systemctl disable --now $unit && rm /etc/systemd/system/$unit.service.d/50-millrace.conf"
check "the kept files can be removed after the last node" h1 sh -c \
        "sh /var/lib/millrace-host/kept/millrace-keep remove && test ! -e /usr/libexec/millrace && test ! -e /usr/lib/systemd/system/kafka@.service"
