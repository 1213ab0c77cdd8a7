# A share group gets its messages in the example of one node. The status warns of specs that cannot work.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2

. "$worlds/state.sh"

workers() {
        resource KafkaConnect pipes "replicas: 0, bootstrapServers: 'my-cluster-kafka-bootstrap:9093', groupId: pipes"
}
too_many_replicas() { example kraft-single-node | sed 's/^    config:/&\n      share.coordinator.state.topic.replication.factor: 3/'; }
says_of() { wait_for 60 "the warning" eval "ctl get $1 -o json | jq -r '.status.conditions[]?.message' | contains ${2@Q}"; } # RESOURCE TEXT

must "the example's cluster starts" settle apply example kraft-single-node
check "the example has no warning about replication" lacks Replication -- status 'conditions[].reason'
find_bootstrap
state_start 1 share
state_is_kept "in the example"

must "workers and a topic are applied" eval 'apply workers && apply resource KafkaTopic large "config: {max.message.bytes: 200000000}"'
check "the workers' status says that the listener needs TLS" says_of kafkaconnect/pipes "the listener tls of the Kafka my-cluster needs TLS"
check "the topic's status says that no request holds its largest message" says_of kafkatopic/large "more than socket.request.max.bytes"
must "the topic of share groups is given three replicas" apply too_many_replicas
check "the cluster's status names that option" warns "share.coordinator.state.topic.replication.factor is 3"
