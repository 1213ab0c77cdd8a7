#!/bin/bash
# The first example that comes with Strimzi 0.45, put into resources.d as it is: it becomes a cluster here, too.
. "$(dirname "$0")/../worlds/one-host.sh"

export MILLRACE_VERSIONS=3.9.2
shipped=$MILLRACE_REPOSITORY/tests/golden/parity/zk-kafka-persistent.yaml

# Leaves out the warnings about Kafka 3, and about the test's only host with its small disk.
without_effect() { condition Warning | matching -v -E '^True (SharedHost|DiskTooSmall|VulnerableRelease): '; }

world_up
root=$(root_of h1)
cp "$shipped" "$root/etc/millrace/resources.d/kafka-persistent.yaml"
check "Strimzi's unchanged example becomes ready" settles 600
check "Strimzi's example runs six units, for three brokers and three ZooKeeper nodes" same 6 "$(units | wc -l)"
check "a broker of Strimzi's example runs Kafka 3.9.2" eval 'command_line "$(kafka 0)" | contains kafka-3.9.2/libs'
check "Strimzi's example gets no warning about a field without effect" prints_nothing without_effect
check "messages are written and read over the example's plain listener" passes h1:9092 demo -X allow.auto.create.topics=true
h1 sh -c "umask 077 && millctl secret get my-cluster-cluster-ca-cert -o /root/ca" >/dev/null
check "messages are written and read over the example's TLS listener" passes h1:9093 demo -X security.protocol=ssl -X ssl.ca.location=/root/ca/ca.crt
