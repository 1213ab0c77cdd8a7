#!/bin/bash
# Two clusters on a host. MirrorMaker 2 copies a topic under load, and a group moves over; then the first MirrorMaker copies another.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/workers.sh"

res() { ctl "$@"; }
plain_of() { ctl get kafka "$1" -o json | jq -r '.status.listeners[] | select(.name == "plain") | .bootstrapServers'; }
produce() { seq "$2" "$3" | h1 kcat -P -b "$a" -t "$1" -p 0; } # TOPIC FIRST LAST
copies() { same "$(seq "$2" | md5sum)" "$(h1 kcat -C -q -e -o beginning -b "$b" -t "$1" | sort -un | md5sum)"; }
copied() { wait_for 90 "$2 messages in $1" copies "$@"; } # TOPIC LAST
# Ten messages at a time until $scratch/stop exists. $scratch/last has the last one that was acknowledged.
load() { # FIRST
        local n=$1
        until [ -e "$scratch/stop" ]; do
                produce orders "$n" $((n + 9)) && echo $((n + 9)) >"$scratch/last" && n=$((n + 10))
                sleep .5
        done
}
has_offset() { same "$1" "$(ctl kafka -c b groups describe readers -o json | jq '.[0].committed')"; }

often='offset.lag.max: 0, refresh.topics.interval.seconds: 2, refresh.groups.interval.seconds: 2'
mirror_spec() { # SOURCE-CLIENT
        object KafkaMirrorMaker2 m "spec: {version: 4.3.1, replicas: 1, $heap,
  target: {alias: b, $(by_mtls b), $(group m), config: {$light}},
  mirrors: [{source: {alias: a, $1}, topicsPattern: orders, groupsPattern: readers,
    sourceConnector: {config: {$often, replication.factor: 1, offset-syncs.topic.replication.factor: 1, sync.topic.acls.enabled: false}},
    checkpointConnector: {config: {$often, checkpoints.topic.replication.factor: 1, emit.checkpoints.interval.seconds: 1,
      sync.group.offsets.enabled: true, sync.group.offsets.interval.seconds: 1}}}]}"
}

test_mirror() {
        local before loader
        produce orders 1 100
        mirror_spec "$(by_scram a)" | ctl apply -f - >/dev/null
        check "MirrorMaker 2 is ready" settles_as kafkamirrormaker2/m || { ctl describe kafkamirrormaker2 m; return; }
        check "it reads with SCRAM and writes with mTLS" copied a.orders 100
        check "its status has both connectors" gets kafkamirrormaker2/m '[.status.connectors[].connector.state] == ["RUNNING", "RUNNING"]'
        check "a group has read everything in the source" ctl kafka -c a groups reset readers --topic orders --to 100 --yes
        check "its offset arrives in the target" wait_for 60 "the offset" has_offset 100
        load 101 &
        loader=$!
        before=$(property connect@m-mirrormaker2-0.service MainPID)
        mirror_spec "$(by_mtls a)" | ctl apply -f - >/dev/null
        check "new credentials for the source restart the worker under load" wait_for 60 "a restart" started_anew connect@m-mirrormaker2-0.service "$before"
        check "it is ready again" settles_as kafkamirrormaker2/m
        touch "$scratch/stop"
        wait "$loader"
        check "no message is missing" copied a.orders "$(cat "$scratch/last")"
        check "the group reads on in the target where it was" same 101 "$(h1 timeout 120 kcat -q -c 1 -b "$b" -G readers a.orders)"
        check "the mirror is deleted" ctl delete kafkamirrormaker2 m
}

test_first_mirror() {
        produce old 1 50
        object KafkaMirrorMaker old "spec: {replicas: 1, $heap, include: old, producer: {$(by_mtls b)},
  consumer: {$(by_scram a), groupId: old, config: {auto.offset.reset: earliest}}}" kafka.strimzi.io/v1beta2 | ctl apply -f - >/dev/null
        check "the first MirrorMaker is ready" settles_as kafkamirrormaker/old
        check "it copies a topic" copied old 50
        check "a second pass plans nothing" second_pass
}

host_with_package h1
{ secured_kafka a 4.3.1; secured_kafka b 4.3.1; } | ctl apply -f - >/dev/null
check "both clusters are ready" eval 'settles_as kafka/a && settles_as kafka/b' || bail "there is nothing to mirror"
a=$(plain_of a) b=$(plain_of b)
test_mirror
test_first_mirror
