#!/bin/bash
# One node goes through the newest patch of each minor release that has KRaft. Each takes the metadata's version along, gets a topic and
# a user, and keeps the first messages. hosts/adopt-zookeeper.sh begins with the oldest release.
# level: gate-hosts
releases=$(grep -v '^3\.[4-68]\.' "$(dirname "$0")/../stack/releases" | tac | awk -F. '!seen[$1, $2]++' | tac)
export MILLRACE_VERSIONS=$(cut -d' ' -f1 <<<"$releases" | xargs) MILLRACE_CLASSES=no
. "$(dirname "$0")/../worlds/one-host.sh"

cluster() { # RELEASE [FIELDS-OF-KAFKA]
        pool dual 1 "controller, broker"
        release=$1 kafka_resource "" "authorization: {type: simple, superUsers: [ANONYMOUS]}${2:+, $2}" | sed 's,strimzi.io/v1$,&beta2,'
}
becomes_release() { apply cluster "$1" "metadataVersion: $2" && ctl wait kafka/my-cluster --timeout 10m && settles; } # RELEASE METADATA
add_tenants() { new_topic "$1" 1 1 && apply user "$1" scram-sha-512 "$1" && ctl wait "kafkauser/$1" && says "User:$1" ctl kafka acls; } # NAME

world_up
# An archive of classes would take longer than the one start of each release.
h1 systemctl mask -q millrace-fetch@.service
first=
while read -r version metadata <&3; do
        must "the cluster runs Kafka $version" becomes_release "$version" "$metadata"
        check "$version: the node has its jars" says "kafka-$version/libs" command_line "$(unit dual-0)"
        check "$version: the status has the release and its metadata" status_becomes 'kafkaVersion + " " + .status.kafkaMetadataVersion' "$version $metadata"
        check "$version: a topic and a user are created" add_tenants "t${version//./}"
        [ -n "$first" ] || { first=t${version//./} && find_bootstrap && must "messages are written" fill "$first" 100; }
        check "$version: the first messages are there" holds "$first" 100
done 3<<<"$releases"

before=$(processes) older=$(tail -n 2 <<<"$releases" | sed 's/ .*//; q')
check "a release that cannot read the metadata is applied" apply cluster "$older"
check "the status says that it cannot" wait_for 60 "the reason" says "which Kafka $older cannot read" condition Ready
check "the refused downgrade does not restart the node" still_run "$before"
