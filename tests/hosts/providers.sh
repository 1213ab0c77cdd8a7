#!/bin/bash
# A broker on a host resolves Strimzi's placeholders for variables and Secrets.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1

apply() { # LIMIT
        ctl apply -f - <<END
{apiVersion: v1, kind: Secret, metadata: {name: values}, stringData: {partitions: "3"}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
spec: {replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi}}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: my-cluster}
spec:
  kafka:
    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: "1"}}
    template: {kafkaContainer: {env: [{name: LIMIT, value: "$1"}]}}
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
    config:
      message.max.bytes: \${strimzienv:LIMIT}
      num.partitions: \${strimzisecrets:default/values:partitions}
END
}
send() { h1 sh -c "head -c $1 /dev/zero | kcat -P -b h1:9092 -t demo -X message.timeout.ms=30000 2>&1"; } # BYTES

host_with_package h1
check "a cluster with placeholders becomes ready" eval 'apply 50000 && settled 120' || bail "there is no cluster"
check "the broker takes an option from a variable" contains "too large" < <(send 60000)
check "the broker takes an option from a Secret" contains "with 3 partitions" < <(h1 kcat -L -b h1:9092 -t demo)
check "a changed variable takes effect" eval 'apply 70000 && settled 120 && send 60000'
