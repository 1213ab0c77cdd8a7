#!/bin/bash
# The admin client and `millctl kafka` against the newest patch of each minor release. Those that have ZooKeeper run with it, too.
# patience: 5400
. "$(dirname "$0")/../worlds/one-host.sh"

stack=$MILLRACE_REPOSITORY/tests/stack

newest_patches() { cut -d' ' -f1 "$stack/releases" | sort -V | awk -F. '{last[$1 "." $2] = $0} END {for (minor in last) print last[minor]}' | sort -V; }
# Only what failed is shown, so that it fits into the lines that check prints.
admin() { python3 -B "$stack/admin.py" "$@" --brokers 2 2>&1 | sed '/^ok /d'; } # VERSION [OPTION]

CHECK_LINES=200
for version in $(newest_patches); do
        check "the distribution of Kafka $version is assembled" "$stack/distribution" "$version" || continue
        [[ $version == 3.[4-6].* ]] || check "the admin client tests pass against $version with KRaft" admin "$version"
        [[ $version != 3.* ]] || check "the admin client tests pass against $version with ZooKeeper" admin "$version" --zookeeper
done
