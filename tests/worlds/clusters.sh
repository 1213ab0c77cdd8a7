# The clusters that a scenario can name in "# needs:". Each function cluster_NAME prints the resources of my-cluster.

jvm='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}'
claim='type: persistent-claim, size: 1Gi, deleteClaim: true'
plain_listener='{name: plain, port: 9092, type: internal, tls: false}'
# Kafka's defaults cost memory and seconds that no scenario needs.
small_options='offsets.topic.num.partitions: 3, group.initial.rebalance.delay.ms: 0, log.cleaner.dedupe.buffer.size: 4194304'
# For a cluster that goes between one and two brokers. The default factors would follow, and restart its nodes.
single_factors=$(printf '%s.replication.factor: 1, ' default offsets.topic transaction.state.log)'share.coordinator.state.topic.replication.factor: 1'

pool() { resource KafkaNodePool "$1" "replicas: $2, roles: [$3], $jvm, storage: {${4:-$claim}}"; } # NAME REPLICAS ROLES [STORAGE]

kafka_resource() { # OPTIONS [FIELDS-OF-KAFKA [FIELDS-OF-SPEC]]
        local zookeeper=
        ! has_zookeeper || zookeeper=", zookeeper: {replicas: ${zookeepers:-1}, $jvm, storage: {$claim}}"
        resource Kafka my-cluster "kafka: {version: $release, listeners: [${listeners:-$plain_listener}],
                config: {$small_options${1:+, $1}}${2:+, $2}}${3:+, $3}$zookeeper"
}

# The pool "kafka" in one rack, with the ids from 0, and one controller or ZooKeeper. Small fetches let a throttle act soon.
cluster_brokers() { # NUMBER [MIN-INSYNC-REPLICAS [FIELDS-OF-SPEC]]
        pool kafka "$1" broker
        has_zookeeper || resource KafkaNodePool voter "replicas: 1, roles: [controller], $jvm, storage: {$claim}" "strimzi.io/next-node-ids: '[100]'"
        kafka_resource "offsets.topic.replication.factor: $(($1 < 3 ? $1 : 3)), min.insync.replicas: ${2:-2},
                auto.leader.rebalance.enable: false, replica.fetch.max.bytes: 65536" "rack: {topologyKey: kubernetes.io/hostname}" "${3:-}"
}

# Two brokers with the listeners plain, mtls and scram, and the topic orders. Anonymous clients are super users.
cluster_tenants() {
        local listeners="$plain_listener, {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
                {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}" brokers=
        if has_zookeeper; then
                brokers="replicas: 2, $jvm, storage: {$claim},"
        else
                pool dual 1 "controller, broker" && pool more 1 broker
        fi
        kafka_resource "auto.create.topics.enable: false, default.replication.factor: 1, offsets.topic.replication.factor: 1, min.insync.replicas: 1" \
                "$brokers authorization: {type: simple, superUsers: [ANONYMOUS]}" \
                "entityOperator: {topicOperator: {reconciliationIntervalMs: 2000}, userOperator: {}}"
        resource KafkaTopic orders "partitions: 2, replicas: 1, config: {retention.ms: 7200000, min.cleanable.dirty.ratio: '0.50'}"
}

user() { # NAME AUTHENTICATION [TOPIC]
        local rules="authorization: {type: simple, acls: [{resource: {type: topic, name: ${3:-}}, operations: [Write]}]}"
        resource KafkaUser "$1" "authentication: {type: $2}${3:+, $rules}"
}

# One node with the listeners plain, mtls and scram, and a user for each of the last two.
cluster_secured() { . "$worlds/connect.sh" && secured_kafka my-cluster "$release"; }

# The quickstart's cluster, on which the manual's first examples build.
cluster_quickstart() { example kraft-persistent | sed "s/^  replicas: 3/&\n  $jvm/"; }

# The pool "dual", whose claims outlast it.
cluster_combined() { # NUMBER [FIELDS-OF-KAFKA]
        pool dual "$1" "controller, broker" "type: persistent-claim, size: 1Gi"
        kafka_resource "" "${2:-}"
}

# The pool "dual" with one node on each machine. As with local disks, an evicted node returns only with its machine.
cluster_spread() {
        resource KafkaNodePool dual "replicas: 3, roles: [controller, broker], $jvm, storage: {$claim}, template: {pod: {affinity: {podAntiAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname,
                labelSelector: {matchLabels: {strimzi.io/cluster: my-cluster}}}]}}}}"
        kafka_resource "replica.fetch.max.bytes: 65536"
}

# The cluster of the last scenario is changed into this one, if it has the same name.
cluster_up() { # NAME [ARGUMENT...]
        local from=$SECONDS
        must "the cluster '$*' becomes ready" settle apply "cluster_$1" "${@:2}"
        find_bootstrap
        note "the cluster took $((SECONDS - from)) s"
}
find_bootstrap() { bootstrap=$(status 'listeners[0].bootstrapServers'); }
