# A ZooKeeper ensemble goes from one member to three and back by `replicas` alone, and the daemon is killed on the way. A load and a
# group count, and topics are created in ZooKeeper all the time.
# worlds: one-host pods
# releases: 3.9.1
# needs: brokers 1 1
# leaves: changed

resize() { zookeepers=$1 apply cluster_brokers 1 1; } # MEMBERS
members_run() { same "$1" "$(nodes | grep -c zookeeper)"; } # NUMBER
all_know() { # NUMBER
        members_run "$1" && same "$1" "$(node_file my-cluster-zookeeper-0 zoo.cfg | grep -c '^server\.')" &&
                same "$1" "$(node_file my-cluster-kafka-0 server.properties | grep ^zookeeper.connect= | tr , '\n' | wc -l)"
}
# Only ZooKeeper knows these topics after a restart of the broker.
create_topics() {
        local i=0
        while [ -e "$scratch/creating" ]; do
                i=$((i + 1))
                kcat -P -t "made-$i" -X message.timeout.ms=20000 <<<x 2>/dev/null && echo "made-$i"
                sleep 5
        done >"$scratch/created"
}
topics_remain() {
        [ -s "$scratch/created" ] && partitions 'made-.*' '.[].topic' >"$scratch/topics" &&
                prints_nothing matching -vxFf "$scratch/topics" "$scratch/created"
}

id=$(status clusterId)
must "the load starts, and a group reads its first messages" eval 'new_topic counted 3 1 && load_start counted && group_read counted -c 10 >"$scratch/group"'
touch "$scratch/creating"
at_exit 'rm -f "$scratch/creating"'
create_topics &
creator=$!

must "the daemon is killed when the second of three members runs" eval 'resize 3 && wait_for 200 "that member" processes_of zookeeper-1 && kill_daemon'
must "the next daemon grows the ensemble to three" settled 600
check "three ZooKeeper members run, and the first member and the broker list three" all_know 3
check "the load goes on with three members" load_goes_on
must "the ensemble shrinks to one" eval 'resize 1 && wait_for 600 "one member" members_run 1 && settles'
check "one ZooKeeper member runs, and its config and the broker's list no other" all_know 1
check "the claims of the removed members are deleted, as the spec says" wait_for 60 "their end" lacks "zookeeper-[12]" -- claims

rm "$scratch/creating"
wait "$creator"
check "the cluster has kept its id" status_is clusterId "$id"
check "each topic that was created during the changes exists" topics_remain
load_stop may-fail
check "the group reads each message once" eval 'group_read counted -e >>"$scratch/group" && holds counted "$(wc -l <"$scratch/group")"'
