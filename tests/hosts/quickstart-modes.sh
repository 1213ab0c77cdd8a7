#!/bin/bash
# The quickstart starts KRaft, or ZooKeeper on request, and a rerun keeps the cluster or the data that it finds. The package is packed
# from the build; quickstart.sh compiles it.
# alone: it runs six nodes
MILLRACE_STACK=${MILLRACE_STACK:-test-quickstart-modes}
. "$(dirname "$0")/../worlds/one-host.sh"

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" 3.9.1 4.3.2

fresh_host() {
        local root
        set_up "the host" host up h1
        root=$(root_of h1)/root
        mkdir -p "$root/millrace" "$root/cache/dist"
        tar -C "$MILLRACE_REPOSITORY" -cf - packaging etc tests/stack | tar -C "$root/millrace" -xf -
        cp "$package" "$root/millrace.deb"
        printf '#!/bin/sh\necho /root/millrace.deb\n' >"$root/millrace/packaging/build"
        cp -r "$MILLRACE_TEST_CACHE"/dist/kafka-{3.9.1,4.3.2} "$root/cache/dist/"
}
quickstart() { h1 env MILLRACE_TEST_CACHE=/root/cache /root/millrace/packaging/quickstart "$@" >"$scratch/said" 2>&1 || { cat "$scratch/said" && false; }; }
said() { contains "$1" <"$scratch/said"; }
cluster() { h1 millctl get kafka my-cluster -o json | jq -r "$1"; } # FILTER
runs() { same "$1" "$(cluster '.status | "\(.kafkaMetadataState) \(.kafkaVersion)"')"; }
pids() { h1 systemctl show -P MainPID 'kafka@*' 'zookeeper@*' | sort | xargs; }
topic() { grep -o 'quickstart-[0-9]*' "$scratch/said"; }

fresh_host
check "the quickstart succeeds without arguments" quickstart || bail "there is no cluster"
check "the quickstart runs KRaft on the default release" runs "KRaft 4.3.2"
check "the KRaft cluster has no warning about its release" lacks VulnerableRelease -- cluster .status
check "the quickstart's output fits on one screen" test "$(wc -l <"$scratch/said")" -le 24
check "the Kafka command that the quickstart suggests prints its answer first" eval 'h1 sh -c "$(grep kafka-topics.sh "$scratch/said")" 2>&1 | head -n 1 | contains "Topic: quickstart-"'
check "a changed spec is applied to the quickstart's cluster" eval 'sed "/^  kafka:/a\    config: {message.max.bytes: 999999}" "$MILLRACE_REPOSITORY/etc/examples/kraft-persistent.yaml" |
        h1 millctl apply -f -'
before=$(pids)
check "a rerun that asks for ZooKeeper says that it keeps the cluster" eval 'quickstart zookeeper && said "is kept"'
check "a rerun of the quickstart restarts no node" same "$before" "$(pids)"
check "a rerun of the quickstart keeps the user's change of the spec" same 999999 "$(cluster '.spec.kafka.config["message.max.bytes"]')"

fresh_host
check "the quickstart for ZooKeeper succeeds" quickstart zookeeper || bail "there is no cluster"
check "the quickstart for ZooKeeper runs Kafka 3.9.1 with ZooKeeper" runs "ZooKeeper 3.9.1"
check "the ZooKeeper cluster's status advises a migration to KRaft" eval 'cluster .status | contains "migrate to KRaft"'
before=$(pids) written=$(topic)
check "a rerun without arguments keeps the ZooKeeper cluster running" eval 'quickstart && runs "ZooKeeper 3.9.1" && same "$before" "$(pids)"'
check "the ZooKeeper cluster is deleted" h1 millctl delete kafka my-cluster
check "a rerun without arguments starts ZooKeeper on the retained data" eval 'quickstart && runs "ZooKeeper 3.9.1"'
check "the first run's messages survive the deletion and the rerun" eval 'h1 millctl kafka consume "$written" --from -1 | contains "message 1000"'
