# A KafkaTopic cannot break the state in Kafka's own topics, and a plan names what a changed option loses.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/extras.sh"

tiers=$MILLRACE_TEST_CACHE/dist/extras-tiers
data=/var/lib/millrace-data/data-my-cluster-dual-0/data
segments="segment.bytes: 1048576, local.retention.ms: 1000, file.delete.delay.ms: 1000"

cluster_tiered() { # [OPTIONS]
        pool dual 1 "controller, broker"
        kafka_resource "offsets.topic.replication.factor: 1, remote.log.manager.task.interval.ms: 1000, log.retention.check.interval.ms: 1000,
                log.initial.task.delay.ms: 0, rlmm.config.remote.log.metadata.topic.num.partitions: 2${1:+, $1}" \
                "tieredStorage: {type: custom, remoteStorageManager: {classPath: '$tiers/*',
                className: org.apache.kafka.server.log.remote.storage.LocalTieredStorage, config: {dir: $data/elsewhere}}}"
}
internal() { resource KafkaTopic "$1" "topicName: __${1//-/_}, $2"; } # NAME FIELDS
manage() { apply internal "$@" && wait_for 60 "the topic $1" is_resource_ready "kafkatopic/$1"; } # as internal
has_option() { millctl kafka topics config "$1" | grep -E "^ *$2[ =:]+$3( |\$)"; }           # TOPIC OPTION VALUE
untiered() { resource KafkaTopic older "partitions: 1, replicas: 1, config: {$segments, remote.storage.enable: false, remote.log.delete.on.disable: true}"; }
has_lost_messages() { read_all older >"$scratch/left" && [ "$(wc -l <"$scratch/left")" -lt 4000 ]; }

set_up "a plugin for tiered storage" maven_once "$tiers" dependency:copy -Dartifact=org.apache.kafka:kafka-storage:4.3.1:jar:test
cluster_up tiered
must "a topic with tiered storage takes messages" eval 'new_topic older 1 1 "remote.storage.enable: true, $segments" && fill older 4000'
check "its first segment leaves the disk" wait_for 120 "the segment" h1 test ! -e "$data/kafka-log0/older-0/00000000000000000000.log"
must "a group reads all messages" group_reads older 4000

before=$(processes)
check "the running spec has no loss and no warning about clients" lacks -e "changes from" -- eval 'cluster_tiered | millctl plan -f -'
check "a retention of zero hours is refused" refuses "Kafka refuses this value" eval 'cluster_tiered "log.retention.hours: 0" | millctl apply -f -'
check "a plan names a shorter life of offsets" previews "offsets of idle groups" cluster_tiered "offsets.retention.minutes: 60"
check "a plan names unclean elections" previews "loses acknowledged messages" cluster_tiered "unclean.leader.election.enable: true"
check "a plan names smaller messages" previews "from 1048588 to 1000" cluster_tiered "message.max.bytes: 1000"

check "a KafkaTopic with only replicas for the offsets becomes ready" manage consumer-offsets "replicas: 1"
check "the offsets are still compacted" has_option __consumer_offsets cleanup.policy compact
check "a plan says why the offsets get no more partitions" previews "Kafka keeps its state" internal consumer-offsets "partitions: 7"
check "the KafkaTopic stays ready with more partitions and another policy" manage consumer-offsets "partitions: 7, config: {cleanup.policy: delete}"
check "the offsets keep their partitions" partitions_have __consumer_offsets length 3
check "the offsets keep their policy" has_option __consumer_offsets cleanup.policy compact

check "a KafkaTopic for the index of remote segments becomes ready" manage remote-log-metadata "replicas: 1"
check "the index keeps its unlimited retention" has_option __remote_log_metadata retention.ms -1
check "the index outlasts its KafkaTopic" eval 'delete_topics remote-log-metadata && partitions_have __remote_log_metadata length 2'
check "the node has not stopped so far" still_run "$before"

must "the node restarts" eval 'millctl restart my-cluster-dual-0 && wait_for 240 "the restart" has_restarted "$before" && settled'
check "all tiered messages can still be read" wait_for 90 "the messages" holds older 4000
check "the group reads only what is new" eval 'fill older 10 && group_reads older 10'

check "a plan names the loss of remote segments" previews "only in remote storage are lost" untiered
check "Kafka then deletes those messages" eval 'apply untiered && wait_for 60 "the loss" has_lost_messages'
check "an event names that loss" wait_for 30 "the event" outputs "only in remote storage are lost" millctl describe kafkatopic older
