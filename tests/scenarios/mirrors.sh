# MirrorMaker 2 copies a topic under load through a roll and a crash, and a group moves over. Then the first MirrorMaker copies another
# topic. The source is the Kafka "a" on a host, so in pods the messages change platforms. There, a worker's node also loses power.
# worlds: one-host installed
# needs: secured
# leaves: changed
# releases: 4.3.1 3.9.1
. "$worlds/connect.sh"

often='offset.lag.max: 0, refresh.topics.interval.seconds: 2, refresh.groups.interval.seconds: 2'
replicas=1 pod='' source_host=a-kafka-bootstrap
if ! on_hosts; then
        replicas=2 source_host=h1
        pod="hostAliases: [{ip: 10.77.0.11, hostnames: [h1]}], affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
                [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {strimzi.io/kind: KafkaMirrorMaker2}}}]}}"
        client() { with_etc "$scratch/resolv.conf" sh -c 'mount --bind "$0" /etc/hosts && exec "$@"' "$(root_of h1)/etc/hosts" "$@"; }
        host_with_package h1
        set_up "a route between the host and the nodes" way
        set_up "a second node" node add 2
fi

from_source() { "$1" a | sed "s/a-kafka-bootstrap/$source_host/"; } # by_mtls|by_scram
mirror() { # by_mtls|by_scram
        object KafkaMirrorMaker2 m "spec: {version: $release, replicas: $replicas, $heap, template: {pod: {$pod}},
  target: {alias: b, $(by_mtls my-cluster), $(group m), config: {$light}},
  mirrors: [{source: {alias: a, $(from_source "$1")}, topicsPattern: orders, groupsPattern: readers,
    sourceConnector: {config: {$often, $single_copies}},
    checkpointConnector: {config: {$often, checkpoints.topic.replication.factor: 1, emit.checkpoints.interval.seconds: 1,
      sync.group.offsets.enabled: true, sync.group.offsets.interval.seconds: 1}}}]}"
}
source_up() {
        secured_kafka a "$release" | admit_clients | h1 millctl apply -f - && h1 millctl wait kafka/a kafkauser/a-tls kafkauser/a-scram --timeout=6m &&
                origin=$(h1 millctl get kafka a -o json | jq -r '.status.listeners[0].bootstrapServers')
}
hand_over() { h1 millctl get secret "$1" -o json | jq '{apiVersion, kind, metadata: {name: .metadata.name}, data}' | kubectl apply -f -; } # SECRET

at_source() { bootstrap=$origin "$@"; } # CMD...
produce() { seq "$2" "$3" | at_source kcat -P -t "$1" -p 0; } # TOPIC FIRST LAST
has_copies() { read_all "$1" | sort -u | prints_nothing comm -23 "$scratch/wanted" -; }
copies() { sort >"$scratch/wanted" && wait_for 90 "the copies in $1" has_copies "$1"; } # TOPIC: of the messages on stdin
copies_load() { cut -d' ' -f2 "$scratch/acked" | copies a.orders; }
goes_on_copying() { load_goes_on && copies_load; }
has_offset() { same "$1" "$(millctl kafka -n default -c my-cluster groups describe readers -o json | jq '.[0].committed')"; }
tasks_run_on() { # NUMBER of workers
        wait_for 90 "the tasks" has kafkamirrormaker2/m "[.status.connectors[]? | .connector, .tasks[]?] |
                map(.state) == [range(4) | \"RUNNING\"] and (map(select(.id).worker_id) | unique | length) == $1"
}
recovers() { wait_for 120 "the workers" has_restarted "$1" && settles_as kafkamirrormaker2/m && tasks_run_on "$replicas"; } # PROCESSES

worker_on() { kubectl get pods -l strimzi.io/kind=KafkaMirrorMaker2 --field-selector "spec.nodeName=$1" -o name | sed 's|^pod/||; s/-0$//'; } # NODE

test_power_loss() {
        local lost=$(worker_on node2)
        must "a worker's node loses power" eval 'node kill 2 && wait_for 40 "the node to be missed" is_missed node2'
        check "the other worker gets the tasks of a lost node" tasks_run_on 1
        check "the mirror keeps copying without the lost node" goes_on_copying
        check "the mirror's status names the worker of the lost node" unready kafkamirrormaker2/m "$lost"
        check "the mirror is ready again when the node is back" eval 'node start 2 && settles_as kafkamirrormaker2/m'
}

apply mirror by_scram >/dev/null
! on_hosts || check "a mirror says that it waits for its source" status_says kafkamirrormaker2/m "there is no Kafka a"
must "the source cluster runs and takes 100 messages" eval 'source_up && produce orders 1 100'
# The checkpoint connector has no task until there is a group.
must "a group has read everything in the source" h1 millctl kafka -c a groups reset readers --topic orders --to 100 --yes
on_hosts || must "the source's CA and users become Secrets" eval 'hand_over a-cluster-ca-cert && hand_over a-tls && hand_over a-scram'
must "MirrorMaker 2 runs both connectors" eval 'settles_as kafkamirrormaker2/m && tasks_run_on "$replicas"'
check "MirrorMaker 2 reads with SCRAM and writes with mTLS" copies a.orders < <(seq 100)
check "the group's offset arrives in the target" wait_for 60 "the offset" has_offset 100

must "a load starts on the source" eval 'produce orders 101 101 && at_source load_start orders'
before=$(workers)
check "new credentials for the source restart the mirror's workers" eval 'apply mirror by_mtls && recovers "$before"'
check "the mirror keeps copying after the change to mTLS" goes_on_copying
before=$(workers | grep "^$(on_hosts && echo m || worker_on node1)")
check "a killed worker of the mirror comes back and gets a task" eval 'signal_node KILL "${before% *}" && recovers "$before"'
check "the mirror keeps copying after a worker was killed" goes_on_copying
on_hosts || test_power_loss
at_source load_stop
check "the target has each message that the source acknowledged" copies_load
check "the group resumes in the target at its position in the source" prints 101 kcat -q -c 1 -G readers a.orders
must "MirrorMaker 2 is deleted" res delete kafkamirrormaker2 m

apply object KafkaMirrorMaker old "spec: {replicas: 1, $heap, template: {pod: {$pod}}, include: old, producer: {$(by_mtls my-cluster)},
  consumer: {$(from_source by_scram), groupId: old, config: {auto.offset.reset: earliest}}}" kafka.strimzi.io/v1beta2 >/dev/null
check "MirrorMaker 1 copies a topic" eval 'produce old 1 50 && settles_as kafkamirrormaker/old && seq 50 | copies old'
check "the target cluster settles while a mirror runs" settles
on_hosts || check "the daemon has never crashed" daemon_never_crashed
