#!/bin/bash
# The manual's tasks that need more than their page's commands: a disk that is really lost, and a client for the registry's settings.
export MILLRACE_VERSIONS=4.3.2 CHECK_LINES=80
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/pages.sh"

shell=("$MILLRACE_REPOSITORY/tests/stack/host" exec h1 env -C /root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash -ec)

loses_disk() { # NODE
        "${shell[@]}" "millctl hold $1; systemctl stop kafka@$1; rm -r /var/lib/millrace-data/data-0-$1; millctl release $1" &&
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
tiny_example hosts >"$(root_of h1)/root/kafka.yaml"
must "the example cluster takes messages" "${shell[@]}" 'millctl apply -f kafka.yaml
        millctl wait kafka/my-cluster kafkatopic/orders --timeout 10m; seq 1000 | millctl kafka produce orders'

sed '/^## Go back/,$d' "$doc/schema-registry.md" >"$scratch/schema-registry.md"
doc=$scratch follow_page hosts "$(root_of h1)/root" schema-registry "${shell[@]}" &&
        check "a Java client creates the registry's topic with these settings" creates_schemas_topic

set_up "a lost disk" loses_disk my-cluster-brokers-2
follow_page lost-disk "$(root_of h1)/root" lost-disk "${shell[@]}"
check "the topic still has all messages" same "$(seq 1000)" "$(on h1 millctl kafka consume orders | sort -n)"
