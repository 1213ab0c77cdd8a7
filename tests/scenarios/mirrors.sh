# MirrorMaker 2 copies a topic under load through a roll and a crash, and a group moves over. A copy keeps what its source keeps. Then the
# first MirrorMaker copies another topic. The source is a second Kafka, "a".
# worlds: one-host installed
# needs: secured
# leaves: changed
# releases: 4.3.1 3.9.1
. "$worlds/connect.sh"

often='offset.lag.max: 0, refresh.topics.interval.seconds: 2, refresh.groups.interval.seconds: 2'
failing='transforms: f, transforms.f.type: org.apache.kafka.connect.transforms.ExtractField$Value, transforms.f.field: x'

mirror() { # by_mtls|by_scram [SOURCE-OPTIONS]
        object KafkaMirrorMaker2 m "spec: {version: $release, replicas: 1, $heap,
  target: {alias: b, $(by_mtls my-cluster), $(group m), config: {$light}},
  mirrors: [{source: {alias: a, $("$1" a)}, topicsPattern: orders|state, groupsPattern: readers,
    sourceConnector: {autoRestart: {enabled: true}, config: {$often, $single_copies${2:+, $2}}},
    checkpointConnector: {config: {$often, checkpoints.topic.replication.factor: 1, emit.checkpoints.interval.seconds: 1,
      sync.group.offsets.enabled: true, sync.group.offsets.interval.seconds: 1}}}]}"
}
source_up() {
        apply secured_kafka a "$release" && settled 300 a && millctl wait kafkauser/a-{tls,scram} --timeout 2m &&
                origin=$(field kafka/a '.status.listeners[0].bootstrapServers')
}

at_source() { bootstrap=$origin "$@"; } # CMD...
produce() { seq "$2" "$3" | at_source kcat -P -t "$1" -p 0; } # TOPIC FIRST LAST
has_copies() { read_all "$1" | sort -u | prints_nothing comm -23 "$scratch/wanted" -; }
copies() { sort >"$scratch/wanted" && wait_for 90 "the copies in $1" has_copies "$1"; } # TOPIC: of the messages on stdin
copies_load() { cut -d' ' -f2 "$scratch/acked" | copies a.orders; }
goes_on_copying() { load_goes_on && copies_load; }
has_offset() { same "$1" "$(millctl kafka -n default -c my-cluster groups describe readers -o json | jq '.[0].committed')"; }
tasks_run() { wait_for 90 "the tasks" has kafkamirrormaker2/m '[.status.connectors[]? | .connector, .tasks[]? | .state] == [range(4) | "RUNNING"]'; }
has_logged() { [ "$(workers_log | grep -c -- "$2")" -ge "$1" ]; } # COUNT REGEX
recovers() { wait_for 120 "the worker" has_restarted "$1" && settles_as kafkamirrormaker2/m && tasks_run; } # PROCESSES

options() { kafka_tool kafka.admin.ConfigCommand --topic "$@"; } # TOPIC ARGUMENT...
source_gets() { at_source options state --alter --add-config "$1"; } # OPTIONS
copy_has() { says " $1 " options a.state --describe; }              # OPTION
copy_gets() { wait_for 90 "the copy's option" copy_has "$1"; }
token() { field kafkamirrormaker2/m ".status.approvals[]? | select(.loss | contains(\"$1\")).token" | grep .; } # WORDS
asks() { wait_for 90 "the approval" token "$1"; }
approves() { annotate kafkamirrormaker2 m "millrace.io/approve=$(token "$1")"; }
has_large() { read_all a.state -f '%S\n' | grep -x 2000000; }
# The daemon does not know the source by this address.
by_address() { by_scram "$1" | sed "s/a-kafka-bootstrap:9095'/127.0.0.1:$port', config: {ssl.endpoint.identification.algorithm: ''}/"; }
in_force() { h1 curl -sf "$(field kafkamirrormaker2/m .status.url)/connectors?expand=info"; }

test_copies() {
        must "the source keeps more, and takes larger messages" source_gets retention.ms=2592000000,max.message.bytes=3000000
        check "the copy keeps as much" copy_gets retention.ms=2592000000
        check "the copy takes messages as large" copy_has max.message.bytes=3000000
        must "the source takes a large message" eval 'head -c 2000000 /dev/zero | tr "\0" x | at_source kcat -P -t state -k key -X message.max.bytes=3000000'
        check "the mirror copies it" wait_for 60 "the message" has_large
        if on_hosts; then
                local port=$(field kafka/a '.status.listeners[2].addresses[0].port')
                check "an unknown address of the source waits for an approval" eval 'apply mirror by_address && asks "another Kafka"'
                check "the mirror keeps its source meanwhile" eval 'settles_as kafkamirrormaker2/m && lacks "127.0.0.1:$port" -- in_force'
                check "the mirror takes the address after the approval" eval 'approves "another Kafka" && wait_for 60 "the address" says "127.0.0.1:$port" in_force'
        fi
        must "the source keeps less, and takes still larger messages" source_gets retention.ms=3600000,max.message.bytes=4000000
        check "the copy's retention is not lowered" eval 'copy_gets max.message.bytes=4000000 && copy_has retention.ms=2592000000'
        must "the source becomes compacted" source_gets cleanup.policy=compact
        check "the copy keeps everything, and its compaction waits" eval 'asks compacted && copy_has retention.ms=-1 && lacks " cleanup.policy=compact" -- options a.state --describe'
        check "the copy is compacted after the approval" eval 'approves compacted && copy_gets cleanup.policy=compact'
        ! on_hosts || must "the source gets its name again" eval 'apply mirror by_scram && asks "another Kafka" && approves "another Kafka" &&
                wait_for 60 "the address" lacks "127.0.0.1:$port" -- in_force'
}

apply mirror by_scram >/dev/null
! on_hosts || check "a mirror says that it waits for its source" status_says kafkamirrormaker2/m "there is no Kafka a"
must "the source cluster runs and takes 100 messages" eval 'source_up && produce orders 1 100 && produce state 1 1'
# The checkpoint connector has no task until there is a group.
must "a group has read everything in the source" millctl kafka -n default -c a groups reset readers --topic orders --to 100 --yes
must "MirrorMaker 2 runs both connectors" eval 'settles_as kafkamirrormaker2/m && tasks_run'
check "MirrorMaker 2 reads with SCRAM and writes with mTLS" copies a.orders < <(seq 100)
check "the group's offset arrives in the target" wait_for 60 "the offset" has_offset 100
test_copies

must "a load starts on the source" eval 'produce orders 101 101 && at_source load_start orders'
before=$(workers)
check "new credentials for the source restart the mirror's worker" eval 'apply mirror by_mtls && recovers "$before"'
check "the mirror keeps copying after the change to mTLS" goes_on_copying
before=$(workers)
check "a killed worker of the mirror comes back and gets a task" eval 'signal_node KILL "${before% *}" && recovers "$before"'
check "the mirror keeps copying after a worker was killed" goes_on_copying
at_source load_stop
check "the target has each message that the source acknowledged" copies_load
check "the group resumes in the target at its position in the source" prints 101 kcat -q -c 1 -G readers a.orders
if on_hosts; then
        # A transform that needs a structure fails on each message. The second restart comes two minutes after the first.
        must "a mirror gets a transform that fails" eval 'apply mirror by_mtls "$failing" &&
                wait_for 60 "the transform" has_logged 1 "TransformationChain{.*ExtractField" && produce orders 102 102'
        check "a failed connector of a mirror restarts more than once" wait_for 60 "three failures" has_logged 3 "MirrorSourceConnector-0.*Task threw an uncaught"
        check "the status counts its restarts" gets kafkamirrormaker2/m 'any(.status.autoRestartStatuses[]; .count == 2)'
fi
must "MirrorMaker 2 is deleted" res delete kafkamirrormaker2 m

apply object KafkaMirrorMaker old "spec: {replicas: 1, $heap, include: old, producer: {$(by_mtls my-cluster)},
  consumer: {$(by_scram a), groupId: old, config: {auto.offset.reset: earliest}}}" kafka.strimzi.io/v1beta2 >/dev/null
check "MirrorMaker 1 copies a topic" eval 'produce old 1 50 && settles_as kafkamirrormaker/old && seq 50 | copies old'
check "the target cluster settles while a mirror runs" settles
on_hosts || check "the daemon has never crashed" daemon_never_crashed
