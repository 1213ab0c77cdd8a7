# An edit that would hide remote segments waits for an approval. Their messages stay readable meanwhile, also after restarts of the
# daemon and the broker, and after a stop.
# worlds: one-host
# needs: nothing
# leaves: nothing
. "$worlds/../stack/extras.sh"

broker=my-cluster-kafka-0
data=/var/lib/millrace-data/data-$broker/data
# Kafka's own example of a plugin keeps segments in a directory.
tiers=$MILLRACE_TEST_CACHE/dist/extras-tiers

cluster_tiers() { # [DIRECTORY [OPTION]]: without a directory, it has no tiered storage
        local tiered="tieredStorage: {type: custom, remoteStorageManager: {classPath: '$tiers/*',
                className: org.apache.kafka.server.log.remote.storage.LocalTieredStorage, config: {dir: $data/${1:-}}}},"
        resource KafkaNodePool kafka "replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}"
        resource Kafka my-cluster "entityOperator: {topicOperator: {}}, kafka: {version: $release, ${1:+$tiered}
                jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {offsets.topic.replication.factor: 1, remote.log.manager.task.interval.ms: 1000, log.retention.check.interval.ms: 1000,
                log.initial.task.delay.ms: 0, rlmm.config.remote.log.metadata.topic.num.partitions: 1,
                rlmm.config.remote.log.metadata.topic.min.isr: 1, ${2:-}}}"
}
all_are_read() { wait_for 120 "all messages" eval 'cmp <(seq -f %01000g 4000) <(client timeout 30 kcat -b "$bootstrap" -C -q -e -o beginning -t older)'; }
token() { status 'approvals[] | select(.reason == "HideState") | .token'; }
losses_told() { events | grep -c " Loss .*$1"; } # TEXT
restarts_after() { # CMD...
        local before=$(processes)
        "$@" && wait_for 180 "a restart" has_restarted "$before"
}

set_up "a plugin for tiered storage" maven_once "$tiers" dependency:copy -Dartifact=org.apache.kafka:kafka-storage:4.3.1:jar:test
mark
cluster_up tiers remote
check "without a remote topic, the removal of tiered storage needs no approval" lacks approve -- eval 'cluster_tiers | millctl plan -f -'
must "a topic with tiered storage takes four segments of messages" eval 'new_topic older 1 1 "remote.storage.enable: true,
        segment.bytes: 1048576, local.retention.ms: 1000, file.delete.delay.ms: 1000" && fill older 4000'
must "the first segment leaves the broker" wait_for 120 "its move" h1 test ! -e "$data/kafka-log0/older-0/00000000000000000000.log"
check "the preview of another directory asks for an approval" previews "rsm.config.dir changes from" cluster_tiers other

before=$(processes)
check "apply says that the removal of tiered storage needs an approval" outputs "millctl approve" apply cluster_tiers
check "the removal waits, and names the topic" warns "remote storage is on for older"
check "millctl wait names the approval" outputs "millctl approve" millctl wait kafka my-cluster --timeout 5s
must "the daemon is killed" kill_daemon
check "the broker does not restart while the removal waits" eval 'another_pass && another_pass && still_run "$before"'
check "the broker restarts on request while the removal waits" restarts_after millctl restart $broker
check "all messages are read after that restart" all_are_read

check "the cluster stops while the removal waits" millctl stop kafka my-cluster
must "the stopped cluster gets a shorter retention" apply cluster_tiers "" "log.retention.ms: 86400000"
check "the plan of the stopped cluster names the loss" plan_says "older than 1 day are deleted"
check "the cluster starts while the removal waits" millctl start kafka my-cluster
check "all messages are read after that start" all_are_read

check "the approval restarts the broker" restarts_after millctl approve kafka my-cluster "$(token)"
check "the broker then has no tiered storage" lacks remote.log.storage.system.enable -- node_file $broker server.properties
check "the removal has one event" wait_for 120 "the event" prints 1 losses_told "tiered storage is turned off"
check "the shorter retention has one event" wait_for 60 "the event" prints 1 losses_told "older than 1 day"
check "tiered storage returns without an approval" restarts_after apply cluster_tiers remote
check "all messages are read after its return" all_are_read
must "the topic is deleted" delete_topics older
cluster_down cluster_tiers remote
