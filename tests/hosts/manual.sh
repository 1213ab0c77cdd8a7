#!/bin/bash
# Follows install.md on a host that has only the package and Kafka, up to a client with a password. Then come the tasks that need more
# than their page's commands: a client for the registry's settings, and a disk that is really lost.
# level: gate-hosts
export KAFKA_VERSION=4.3.2 MILLRACE_START=no CHECK_LINES=80
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/pages.sh"

shell=("$MILLRACE_REPOSITORY/tests/stack/host" exec h1 env -C /root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash -c)

loses_disk() { # NODE
        "${shell[@]}" "millctl hold $1 && systemctl stop kafka@$1 && rm -r /var/lib/millrace-data/data-0-$1 && millctl release $1" &&
                wait_for 30 "the status" eval 'on h1 millctl describe kafka my-cluster | contains start-empty'
}

# The registry drops the prefix of these options, and gives them to Kafka's Java client.
creates_schemas_topic() {
        "${shell[@]}" "sed s/^kafkastore.// schema-registry.properties >client.properties
                kafka-topics.sh --create --topic _schemas --command-config client.properties \
                        --bootstrap-server \$(sed -n s/^bootstrap.servers=//p client.properties)" | contains "Created topic _schemas"
}

world_up
set_up "Kafka's scripts" kafka_scripts "$(root_of h1)/usr/local/bin"
follow_page first-host "$(root_of h1)/root" install "${shell[@]}" || exit
must "the topic takes more messages" "${shell[@]}" 'seq 1000 | millctl kafka produce orders'

sed '/^## Go back/,$d' "$doc/schema-registry.md" >"$scratch/schema-registry.md"
doc=$scratch follow_page hosts "$(root_of h1)/root" schema-registry "${shell[@]}" &&
        check "a Java client creates the registry's topic with these settings" creates_schemas_topic

set_up "a lost disk" loses_disk my-cluster-brokers-2
follow_page lost-disk "$(root_of h1)/root" lost-disk "${shell[@]}"
check "the topic still has all messages" same "$(echo hello && seq 1000)" "$(on h1 millctl kafka consume orders | sort -n)"
check "the page's command deletes the trial cluster" eval 'h1 millctl delete -f /root/kafka.yaml && is_absent h1 millctl get kafka my-cluster'
