#!/bin/bash
# Each kind has the longest name that Strimzi can run. The broker runs in a real pod, whose name is shortened. The workers only get pods.
. "$(dirname "$0")/../worlds/pods.sh"

nodes_up 1 4.3.1

named() { printf "%s%0$(($2 - 1))d" "$1" 0; } # LETTER LENGTH
kafka=$(named k 47) pool=$(named p 13) user=$(named u 64) access=$(named a 253)
broker=$kafka-$pool-0
document() { # KIND NAME SPEC
        echo "---
{apiVersion: ${api:-kafka.strimzi.io/v1}, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: $kafka}}, spec: {$3}}"
}
resources() {
        local worker="replicas: 1, image: localhost/none" servers="bootstrapServers: '$kafka-kafka-bootstrap:9092'"
        local group="groupId: g, configStorageTopic: c, offsetStorageTopic: o, statusStorageTopic: s"
        document KafkaNodePool "$pool" "replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi},
                jvmOptions: {-Xmx: 256m, -XX: {TieredStopAtLevel: '1'}}"
        document Kafka "$kafka" "kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}"
        document KafkaUser "$user" "authentication: {type: tls}"
        document KafkaTopic "$(named t 249)" "partitions: 1"
        api=access.strimzi.io/v1alpha1 document KafkaAccess "$access" "kafka: {name: $kafka}"
        document KafkaConnect "$(named c 51)" "$worker, $servers, $group"
        document KafkaBridge "$(named b 48)" "$worker, $servers"
        document KafkaMirrorMaker2 "$(named m 46)" "$worker, target: {alias: b, $servers, ${group//: /: m}},
                mirrors: [{source: {alias: a, $servers}, sourceConnector: {}}]"
}
pod_of() { kubectl get pods -l "$1" -o name | grep .; } # LABEL
rests() { wait_for 240 "the cluster" eval 'kubectl wait --for=condition=Ready "kafka/$kafka" --timeout=5s && says "Nothing to do" millctl plan kafka "$kafka"'; }

must "a daemon with aliases gets the resources" eval 'daemon_config && sed -i "/^platform_config:/a\  aliases: true" "$scratch/millraced.yaml" &&
        daemon_up && resources | kubectl apply -f -'
for kind in KafkaConnect KafkaBridge KafkaMirrorMaker2; do
        check "the $kind gets its pod" wait_for 60 "the pod" pod_of "strimzi.io/kind=$kind"
done
must "the cluster settles" rests
check "the user, the topic and the access become ready" kubectl wait --for=condition=Ready kafkausers,kafkatopics,kafkaaccesses --all --timeout=60s
check "a client writes and reads" passes in_clients "$kafka-kafka-bootstrap:9092" "$(named t 249)" ""
pod=$(pod_of "strimzi.io/pod-name=$broker")
uid=$(uid_of "$pod")
check "the plugin finds the node's log" says Kafka "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" logs "$broker"
check "a daemon without state keeps the pod" eval 'daemon_down && rm "$scratch"/state.db* && daemon_up && rests && prints "$uid" uid_of "$pod"'
check "the node restarts on request" eval 'replaced "$pod" kubectl annotate sts -l strimzi.io/kind=Kafka strimzi.io/manual-rolling-update=true && rests'
check "the API server has refused nothing" lacks "answers 422" -- daemon_log
check "a scale-down removes the set" eval 'kubectl scale "kafkaconnect/$(named c 51)" --replicas=0 &&
        wait_for 60 "its end" prints_nothing kubectl get sts -l strimzi.io/kind=KafkaConnect -o name'
