#!/bin/bash
# A real ZooKeeper ensemble goes from 1 to 3 to 5 members and back to 1 by `replicas` alone, and the daemon is killed on the way.
# A producer and a consumer group count, and topics are created in ZooKeeper all the time. Nothing is lost.
# patience: 2100
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/quorums.sh"

export KAFKA_VERSION=3.9.1 MILLRACE_VERSIONS=3.9.1

cluster() { resource Kafka my-cluster "kafka: {version: 3.9.1, replicas: 1, $server, $node}, zookeeper: {replicas: $1, $node}"; } # MEMBERS
has_members() { # NUMBER
        same "$1" "$(units | grep -c zookeeper@)" && same "$1" "$(h1 grep -c '^server\.' "$(directory zookeeper 0)/zoo.cfg")" &&
                same "$1" "$(h1 grep ^zookeeper.connect= "$(directory kafka 0)/server.properties" | tr , '\n' | wc -l)"
}
# Only ZooKeeper knows these topics after a restart of the broker.
create_topics() {
        local i=0
        while [ -e "$scratch/creating" ]; do
                echo "$((++i))" | h1 kcat -P -b "$bootstrap" -t "made-$i" -X message.timeout.ms=20000 2>/dev/null && echo "made-$i"
                sleep 5
        done >"$scratch/created"
}
topics_remain() {
        [ -s "$scratch/created" ] && h1 kcat -L -J -b "$bootstrap" | jq -r '.topics[].topic' >"$scratch/topics" &&
                prints_nothing matching -vxFf "$scratch/topics" "$scratch/created"
}
grow_and_kill() {
        apply cluster 5 && wait_for 300 "the roll" h1 grep -qs '^server\.4' "$(directory zookeeper 0)/zoo.cfg" &&
                h1 systemctl kill -s KILL millraced && wait_for 60 "the daemon" ctl get kafka my-cluster
}

host_with_package h1
change "one member becomes ready" apply cluster 1
id=$(status clusterId)
clients_begin
check "a group reads the first records" group_reads -c 10
touch "$scratch/creating"
create_topics &
creator=$!

change "the ensemble grows to three" apply cluster 3
check "members and broker know three" has_members 3
change "it grows to five although the daemon is killed" grow_and_kill
check "members and broker know five" has_members 5
change "it shrinks to one" apply cluster 1
check "member and broker know one" has_members 1
check "the other claims are deleted, as the spec says" lacks "zookeeper-[1-4]" -- h1 ls /var/lib/millrace-data

rm "$scratch/creating"
wait "$creator"
check "the cluster has its id" same "$id" "$(status clusterId)"
check "every topic that was created meanwhile exists" topics_remain
note "$(wc -l <"$scratch/created") topics"
clients_end
calm "one member"
