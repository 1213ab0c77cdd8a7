#!/bin/bash
# Strimzi's first example, as it is, becomes three brokers and three members of ZooKeeper on three hosts. Each fault then meets it once,
# under load: a bad option, a cut link in a roll, a killed node, a lost network, a lost disk, a wrong clock, a move, and a cold start.
# level: gate-hosts
# patience: 2400
KAFKA_VERSION=3.9.2 quorum=zookeeper
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

# The example asks for 200 GiB on each host. This is only a limit, and takes no memory.
export MILLRACE_STACK_DISK=300g
shipped=$MILLRACE_REPOSITORY/tests/golden/parity/zk-kafka-persistent.yaml
small="s/^    config:/    $jvm\n&/"

recovers() { ctl wait kafka/my-cluster --timeout 10m && settles && load_goes_on; }
brokers() { processes_of 'kafka-[0-9]+'; }
untouched() { processes | matching -cxF "$1"; } # PROCESSES: prints how many of them still run
# Leaves out the warnings about Kafka 3, and about these hosts.
about_fields() { condition Warning | matching -v -E '^True (VulnerableRelease|NoStandby): '; }
peers_of() { node_file "my-cluster-zookeeper-$1" zoo.cfg | sed -n 's/^server\.[0-9]*=\(h[0-9]\).*/\1/p' | sort | xargs; } # NUMBER
# TLS 1.3 refuses a certificate only after the handshake, so the client sends something, and waits for the end.
handshake() { h1 sh -c "echo hello | timeout 20 openssl s_client -ign_eof -connect h2:$1"; } # PORT

test_example() {
        must "Strimzi's unchanged example becomes ready" eval 'ctl apply -f "$shipped" && ctl wait kafka/my-cluster --timeout 10m'
        check "each host has one broker and one member of ZooKeeper" is_spread h1 h2 h3
        check "the example gets no warning about a field" prints_nothing about_fields
        check "each member's configuration has all members" eval 'prints "h1 h2 h3" peers_of 0 && prints "h1 h2 h3" peers_of 1 && prints "h1 h2 h3" peers_of 2'
        check "ZooKeeper's port for elections refuses a client without a certificate" refuses "SSL alert" handshake 3888
        ctl secret get my-cluster-cluster-ca-cert -o /root/ca >/dev/null
        check "messages pass the example's TLS listener" passes "$(status 'listeners[1].bootstrapServers')" demo \
                -X allow.auto.create.topics=true -X security.protocol=ssl -X ssl.ca.location=/root/ca/ca.crt
        must "the load is admitted, and starts" eval 'settle apply cat "$shipped" && load_begin'
}

# millrace lets this value through, and Kafka refuses it.
test_bad_option() {
        local before
        before=$(processes)
        must "an option that Kafka refuses is applied" apply sed "$small; s/config:/&\n      create.topic.policy.class.name: nowhere.Policy/" "$shipped"
        check "the status quotes the error in the broker's log" wait_for 120 "the cause" says "Class nowhere.Policy could not be found" condition Ready
        check "the load goes on beside the failing broker" load_goes_on
        check "the roll has stopped at that broker" prints 5 untouched "$before"
}

test_roll() {
        local before members
        before=$(brokers) members=$(processes_of 'zookeeper-[0-9]+')
        must "the daemon's link to h3 is cut" eval 'link_cut h3 && host_becomes h3 Offline'
        must "the option is taken back, and the heap shrinks" apply sed "$small" "$shipped"
        check "the roll waits for the offline host" wait_for 120 "the reason" says "host h3 is offline" own describe
        check "the daemon is killed in the roll" kill_daemon
        check "at least two brokers keep their processes while the roll waits" test "$(untouched "$before")" -ge 2
        link_mend h3
        must "the roll ends when the link is back" eval 'host_becomes h3 Online && recovers'
        check "each broker runs with the new heap" on_each sh -c 'tr "\0" " " </proc/$(systemctl show -P MainPID "kafka@*")/cmdline | grep -e -Xmx256m'
        check "no member of ZooKeeper has restarted" still_run "$members"
}

test_nodes() {
        local victims others
        victims=$(processes_of 'kafka-1|zookeeper-2') others=$(processes | grep -vxF "$victims")
        mark
        signal_node KILL my-cluster-zookeeper-2
        on "$(host_of my-cluster-kafka-1)" systemctl stop "$(kafka 1)"
        check "an event reports the killed member" tells "Warning * my-cluster-zookeeper-2: *"
        check "an event reports the start of a broker that was stopped by hand" tells "Warning Repaired my-cluster-kafka-1: *"
        must "both nodes run again" eval 'recovers && has_restarted "$victims"'
        check "their repair restarts no other node" still_run "$others"
}

test_network() {
        host cut h2
        check "h2 is offline without its network" host_becomes h2 Offline
        check "its nodes are in the state 'unknown'" wait_for 30 "the nodes" are h2 unknown
        check "Kafka drops its broker" wait_for 60 "the brokers" prints 2 brokers_listed 5
        check "the load goes on without h2" load_goes_on
        host join h2
        must "the cluster recovers when h2 has its network again" eval 'host_becomes h2 Online && recovers'
}

test_disk_and_clock() {
        local node lost others root
        lost=$(nodes_on h3) others=$(pids_on h1 h2) root=$(root_of h3)
        host crash h3
        rm -rf "$root"/var/lib/millrace-data/*
        set_up "a wrong clock" cc -shared -fPIC -DSKEW_SEC=3600 -o "$root/usr/lib/skew.so" "$MILLRACE_REPOSITORY/tests/stack/skew.c" -ldl
        echo /usr/lib/skew.so >"$root/etc/ld.so.preload"
        must "h3 boots with an empty disk, and a clock that is an hour ahead" host boot h3
        check "the plan reports the empty disk of a known node" plan_says "the disk of a known node is empty"
        check "no node has started on the empty disk" prints_nothing find "$root/var/lib/millrace-data" -name meta.properties -o -name myid
        check "millctl get hosts shows the skew" wait_for 30 "the skew" eval "ctl get hosts | grep -E '^h3 .* \+(359.|360.)s '"
        for node in $lost; do check "$node may start empty" ctl start-empty --yes "$node"; done
        must "the cluster recovers with the empty nodes" recovers
        check "no node of another host has restarted" prints "$others" pids_on h1 h2
}

test_move() {
        local moving before
        moving=$(nodes_on h3) before=$(pids_on h1 h2 h3)
        host_fresh h4
        must "a fourth host is added" eval 'ctl host add root@h4 --zones c && settles'
        check "that restarts no node" prints "$before" pids_on h1 h2 h3
        must "h3 is drained" ctl host drain h3 --wait --timeout 10m
        must "its nodes move to the free host" eval 'wait_for 200 "the move" prints "$moving" nodes_on h4 && recovers'
        check "no data is left on h3" prints_nothing ls "$(root_of h3)/var/lib/millrace-data"
        check "the drained host is removed" ctl host remove h3
}

test_cold_start() {
        local before
        h1 systemctl disable -q millraced
        host crash h1 h2 h4
        must "all hosts lose their power, and boot without the daemon" host boot h4 h2 h1
        check "all replicas return without the daemon" wait_for 180 "the replicas" is_in_sync load
        check "the load goes on without the daemon" load_goes_on
        before=$(processes)
        h1 systemctl enable -q --now millraced
        must "the cluster settles with the daemon" recovers
        check "the daemon restarts no node" still_run "$before"
}

world_up
for part in example bad_option roll nodes network disk_and_clock move; do
        "test_$part"
        note "$part has ended after $SECONDS s"
done
check "no write of the load has failed so far" load_never_failed
# Then no broker knows its topics at first, and librdkafka gives up what it has queued.
test_cold_start
load_stop may-fail
