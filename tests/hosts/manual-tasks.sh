#!/bin/bash
# Follows the manual's common tasks and their ways back. The cluster has one node until a task needs more.
export MILLRACE_VERSIONS="4.3.2 4.4.0" MILLRACE_CLASSES=no CHECK_LINES=80
. "$(dirname "$0")/../stack/lib.sh"

doc=$MILLRACE_REPOSITORY/packaging/doc
shell=("$MILLRACE_REPOSITORY/tests/stack/host" exec h1 env -C /root sh -ec)

typed() { "$MILLRACE_REPOSITORY/tests/stack/manual.py" "$2" "$doc/$1.md" -- "${shell[@]}"; } # PAGE MARK
save() { manual_block "$1" "$2" >"$(root_of h1)/root/$2"; }                                  # PAGE FILE
edit() { "${shell[@]}" "sed -i '$1' kafka.yaml"; }                                           # SCRIPT
applied() { "${shell[@]}" 'millctl apply -f kafka.yaml; millctl wait kafka/my-cluster --timeout 10m'; }

add_brokers() {
        cat >>"$(root_of h1)/root/kafka.yaml" <<END
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: brokers, labels: {strimzi.io/cluster: my-cluster}}
spec: {replicas: 1, roles: [broker], storage: {type: persistent-claim, size: 10Gi}}
END
        applied && "${shell[@]}" 'millctl kafka topics create numbers --partitions 6 --replicas 2; seq 1000 | millctl kafka produce numbers'
}

# The registry drops the prefix of these options, and gives them to Kafka's Java client.
creates_schemas_topic() {
        "${shell[@]}" "$(manual_block clients registry-options)
                sed s/^kafkastore.// schema-registry.properties >client.properties
                java -XX:TieredStopAtLevel=1 -cp '$MILLRACE_TEST_CACHE/dist/kafka-4.3.2/libs/*' org.apache.kafka.tools.TopicCommand --create --topic _schemas \
                        --command-config client.properties --bootstrap-server \$(sed -n s/^bootstrap.servers=//p client.properties)" |
                contains "Created topic _schemas"
}

loses_disk() { # NODE
        "${shell[@]}" "millctl hold $1; systemctl stop kafka@$1; rm -r /var/lib/millrace-data/data-$1; millctl release $1" &&
                wait_for 30 "the status" eval 'on h1 millctl describe kafka my-cluster | contains start-empty'
}

host_with_package h1
sed -e '/^    listeners:/i\    authorization: {type: simple}' \
        -e '/^    listeners:/i\    jvmOptions: {-Xms: 64m, -Xmx: 384m, -XX: {TieredStopAtLevel: 1}}' \
        -e '/tls: true/a\      authentication: {type: tls}' \
        -e '/^    listeners:/a\    - {name: scram, port: 9095, type: internal, tls: true, authentication: {type: scram-sha-512}}' \
        "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$(root_of h1)/root/kafka.yaml"
set_up "the cluster" applied

edit 's/^    version: 4.3.2/    version: 4.4.0/'
check "an upgrade keeps the metadata version" typed upgrades upgrade
edit 's/version: 4.4.0/version: 4.3.2/'
check "the upgrade goes back" typed upgrades upgrade-back
edit 's/version: 4.3.2/version: 4.4.0\n    metadataVersion: 4.4-IV2/'
check "the metadata version rises at once with a pin" typed upgrades upgrade-end
check "a node restarts on request" typed changes restart

save users shop.yaml
check "a user gets its credentials" typed users user
check "a user's certificate shows its end date" typed certificates renew
check "a user is deleted" typed users user-back
save clients registry.yaml
check "a KafkaAccess has the registry's settings" typed clients registry
check "a Java client creates the registry's topic with these settings" creates_schemas_topic

set_up "a pool of brokers" add_brokers
check "a broker is added and gets partitions" typed scaling add-broker
save topics orders.yaml
check "a topic is created" typed topics topic
check "a topic is deleted" typed topics topic-back
set_up "a lost disk" loses_disk my-cluster-brokers-2
check "a broker with a lost disk starts empty" typed recovery lost-disk
check "a broker is removed" typed scaling remove-broker
check "the topic still has all messages" same "$(seq 1000)" "$(on h1 millctl kafka consume numbers | sort -n)"
