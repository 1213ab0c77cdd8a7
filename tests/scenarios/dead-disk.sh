# Nodes leave disks that never answer, by the printed advice: a broker by a move, beside a node that goes on, and a combined node by
# a drain. The load loses nothing. A held node stays down over a reboot.
# worlds: three-hosts
# needs: nothing
# leaves: changed

. "$worlds/../stack/loop-disks.sh"
extra=my-cluster-extra-9 second=/var/lib/millrace-disks/second

add_class() { # HOST
        echo "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: second, path: $second}]" >>"$(root_of "$1")/etc/millrace/hostd.yaml" &&
                on "$1" mkdir -p $second && on "$1" systemctl restart millrace-hostd
}
cluster_with_extra() {
        pool dual 3 "controller, broker"
        resource KafkaNodePool extra "replicas: 1, roles: [broker], $jvm, storage: {$claim, class: second}" "strimzi.io/next-node-ids: '[9]'"
        kafka_resource "min.insync.replicas: 2"
}
is_on() { same "$2" "$(host_of "$1")"; } # NODE HOST
is_whole() { settled 240 && partitions_get counted 'map(.isrs | length) | unique' '[3]'; }
unit_is() { same "$3" "$(on "$1" systemctl show -P ActiveState "kafka@$2")"; } # HOST NODE STATE
is_set_aside() { wait_for 90 "the old data" says "data-$1" ctl list set-aside; } # NODE

test_move() {
        local others=$(processes_of 'dual-.') before=$(processes)
        must "the disk of a broker is frozen" disk_freeze h2
        check "the status advises a move" warns "'millctl move $extra HOST'"
        check "no node is killed unasked" still_run "$before"
        must "another host gets the storage class" add_class h1
        must "the move is requested" ctl move $extra h1
        check "the broker is killed, and stays in the kernel" wait_for 60 "the kill" unit_is h2 $extra deactivating
        on h2 systemctl kill -s KILL millrace-hostd
        kill_daemon
        must "the broker moves although hostd and the daemon have crashed" wait_for 180 "the move" is_on $extra h1
        check "the load goes on beside the frozen disk" load_goes_on
        check "each partition has three replicas in sync again" is_whole
        check "the old process is still there" unit_is h2 $extra deactivating
        check "the other node of its host was never stopped" still_run "$others"
        check "the verdict is Healthy beside the frozen disk" status_becomes verdict.state Healthy
        before=$(running_units h1)
        must "the disk answers again" disk_thaw h2
        check "the data that the broker has left is set aside" is_set_aside $extra
        check "the old data attracts and restarts no node" eval 'settled && same "$before" "$(running_units h1)" && is_on $extra h1'
}

test_drain() {
        local node=$(on h3 ls /etc/millrace/nodes)
        must "the device of a combined node hangs" disk_freeze below
        check "the status advises a drain" warns "run 'millctl host drain h3'"
        check "host replace advises a new host and a drain" refuses "run 'millctl host add root@h4', and then 'millctl host drain h3'" \
                ctl host replace h3 root@h4
        check "without another host, the drain kills the node" ctl host drain h3 --wait --timeout 2m
        check "the load goes on without the combined node" load_goes_on
        check "host remove then advises a new host" refuses "'millctl host add'" ctl host remove h3
        machines+=(h4)
        must "a host is added" eval 'host_fresh h4 && ctl host add root@h4 --zones c'
        must "the drain ends" ctl host drain h3 --wait --timeout 3m
        check "the node runs on the new host when the drain has ended" eval 'is_on $node h4 && unit_is h4 $node active'
        check "the cluster is whole beside the hung device" is_whole
        check "the host with the hung device can be removed" ctl host remove h3
        must "the device answers again" disk_thaw below
}

test_hold() {
        local node=$(on h2 ls /etc/millrace/nodes)
        must "a node is held and stopped" eval 'ctl hold $node && on h2 systemctl stop kafka@$node'
        check "its unit is disabled" wait_for 30 "the unit" refuses disabled on h2 systemctl is-enabled "kafka@$node"
        must "its host reboots" eval 'host poweroff h2 && host boot h2'
        check "the held node stays down" unit_is h2 "$node" inactive
        check "it starts when it is released" eval 'ctl release $node && is_whole'
}

must "two hosts get disks" eval 'disk_new h2 3G && disk_mount h2 h2 $second && add_class h2 &&
        disk_new below 4G && disk_on=below disk_new h3 3G && disk_mount h3 h3 /var/lib/millrace-data'
cluster_up with_extra
must "the broker is on the host with its storage class" is_on $extra h2
must "the load starts" eval 'new_topic counted 8 3 && load_start counted'
test_move
test_drain
test_hold
load_stop
