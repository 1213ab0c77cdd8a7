#!/bin/bash
# One node of both roles goes through every release of Kafka that Maven Central has whole, from 3.8 without ZooKeeper to
# the newest: each follows by a change of the spec, takes the metadata's version along, and keeps what was written first.
# A broker and a ZooKeeper do the same as far as there is one: releases-zookeeper.sh.
. "$(dirname "$0")/../worlds/one-host.sh"

# Each line a release, and the version its metadata gets.
releases=$scratch/releases
grep -v '^3\.[4-7]\.' "$MILLRACE_REPOSITORY/tests/stack/releases" >"$releases" # releases-old.sh has those
MILLRACE_VERSIONS=$(cut -d' ' -f1 "$releases" | xargs)
export MILLRACE_VERSIONS
# Archives of classes would be made for each, and take longer than they save.
export MILLRACE_CLASSES=no
node=my-cluster-dual-role-0
unit=kafka@$node.service
spec=$scratch/spec.yaml

release_is() { same "$1 $2" "$(status kafkaVersion) $(status kafkaMetadataVersion)"; } # VERSION METADATA
read_all() { h1 kcat -C -q -e -o beginning -b h1:9092 -t demo | wc -l; }
runs() { command_line "$unit" | contains "kafka-$1/libs"; } # VERSION

# A cluster that began with a metadata version that takes no changed voters keeps its static quorum.
test_release() { # VERSION METADATA
        sed -i "/^    metadataVersion:/d; s/^    version: .*/    version: $1\n    metadataVersion: $2/" "$spec"
        check "$1 is applied" apply_spec
        calm "the cluster settles on Kafka $1"
        check "$1 runs" runs "$1"
        check "$1: the status has this release and metadata version $2" wait_for 60 "the version" release_is "$1" "$2"
        check "$1: the first 100 messages are still there" same 100 "$(read_all)"
}

test_back() {
        local before
        before=$(property "$unit" MainPID)
        sed -i "/^    metadataVersion:/d; s/^    version: .*/    version: 4.2.0/" "$spec"
        check "a spec with a release that cannot read the metadata is applied" apply_spec
        check "the status says that Kafka 4.2.0 cannot read the metadata" wait_for 60 "the reason" eval 'condition Ready | contains "which Kafka 4.2.0 cannot read; use a version that can"'
        check "the refused downgrade does not restart the node" same "$before" "$(property "$unit" MainPID)"
}

# --- with ZooKeeper

zookeeper_runs() { # VERSION: both of them, from the libraries of the release
        command_line "$(kafka 0)" | contains "kafka-$1/libs" && command_line "$(zookeeper 0)" | contains "kafka-$1/libs"
}
protocol_is() { h1 cat "$(directory kafka 0)/server.properties" | contains "inter.broker.protocol.version=$1"; } # VERSION
# Ports are remembered, so a cluster that follows another one has others.
bootstrap() { ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers'; }

begin() {
        example kafka-single | sed 's/^\( *\)type: ephemeral/\1type: persistent-claim\n\1size: 1Gi/; /^  kafka:/a\    version: 3.8.0' |
                grep -v '^    version: 3.9' >"$spec"
        check "3.8.0 with ZooKeeper is applied" apply_spec
        calm "3.8.0 with ZooKeeper becomes ready"
        check "messages are produced and consumed on 3.8.0 with ZooKeeper" passes "$(bootstrap)" demo
}
test_zookeeper() { # VERSION METADATA
        sed -i "s/^    version: .*/    version: $1/; /inter.broker.protocol.version/d; /^    config:/a\      inter.broker.protocol.version: \"${2%-*}\"" "$spec"
        check "$1 with ZooKeeper is applied" apply_spec
        calm "the cluster with ZooKeeper settles on Kafka $1"
        check "the broker and ZooKeeper run $1" zookeeper_runs "$1"
        check "inter.broker.protocol.version follows the release" wait_for 60 "the protocol" protocol_is "${2%-*}"
        calm "$1 with ZooKeeper settles on the new protocol version"
        check "the first 100 messages are still there after an upgrade with ZooKeeper" same 100 "$(h1 kcat -C -q -e -o beginning -b "$(bootstrap)" -t demo | wc -l)"
}
through_zookeeper() {
        local version metadata
        begin
        while read -r version metadata <&3; do
                [[ $version == 4.* ]] || test_zookeeper "$version" "$metadata"
        done 3<"$releases"
        test_mixed
}

# Three and three from one line to the next under load: for a while members of both are one quorum.
test_mixed() {
        local from
        deleted_soon "one broker with ZooKeeper"
        check "the daemon restarts with its state and data wiped" h1 sh -c "systemctl stop millraced; rm -rf /var/lib/millrace/* /var/lib/millrace-data/*; systemctl start millraced"
        sed 's/^    version: .*/    version: 3.8.1/; s/protocol.version: "3.9"/protocol.version: "3.8"/' "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" >"$spec"
        check "3.8.1 with three brokers and three ZooKeeper members is applied" apply_spec
        calm "three brokers and three ZooKeeper members become ready"
        check "a producer starts" load_begin load
        from=$(seconds)
        check "3.9.2 is applied to the cluster of six nodes" eval 'sed -i "s/3\.8\.1/3.9.2/; s/\"3\.8\"/\"3.9\"/" "$spec" && apply_spec'
        check "ZooKeeper members run from Kafka 3.8 and 3.9 at the same time" wait_for 300 "both at once" both_lines
        calm "the cluster of six nodes settles on 3.9.2"
        note "six nodes followed in $(since "$from") s"
        check "all brokers and ZooKeeper members run 3.9.2" eval 'for n in 0 1 2; do command_line "$(kafka $n)" | contains kafka-3.9.2/libs && command_line "$(zookeeper $n)" | contains kafka-3.9.2/libs || return; done'
        load_end "upgrade from 3.8.1 to 3.9.2"
}
both_lines() {
        local n seen=
        for n in 0 1 2; do seen+=$(command_line "$(zookeeper $n)" | grep -o 'kafka-3\.[89]' | head -n 1)" "; done
        [[ $seen == *kafka-3.8* && $seen == *kafka-3.9* ]]
}

through_all() {
        local version metadata
        sed 's/^    version: .*/    version: 3.8.0\n    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}/' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$spec"
        check "3.8.0 is applied" apply_spec
        calm "3.8.0 with KRaft becomes ready"
        check "messages are produced and consumed on 3.8.0 with KRaft" passes h1:9092 demo
        while read -r version metadata <&3; do
                test_release "$version" "$metadata"
        done 3<"$releases"
        test_back
        deleted_soon "the newest release"
}

world_up
[ "${MILLRACE_RELEASES:-}" != through_zookeeper ] || host up h2 || bail "there is no second host"
"${MILLRACE_RELEASES:-through_all}"
