#!/bin/bash
# The quickstart starts KRaft, or ZooKeeper on request, and a rerun keeps the cluster or the data that it finds. The package is packed
# from the build; quickstart.sh compiles it.
# alone: it runs six nodes
MILLRACE_STACK=${MILLRACE_STACK:-test-quickstart-modes}
. "$(dirname "$0")/../stack/lib.sh"

h1() { on h1 "$@"; }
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
check "the quickstart ends well" quickstart || bail "there is no cluster"
check "it runs KRaft on the default release" runs "KRaft 4.3.2"
check "the cluster has no warning about its release" lacks VulnerableRelease -- cluster .status
check "its output fits on one screen" test "$(wc -l <"$scratch/said")" -le 24
check "the Kafka command that it suggests prints only its answer" eval 'h1 sh -c "$(grep kafka-topics.sh "$scratch/said")" 2>&1 | head -n 1 | contains "Topic: quickstart-"'
check "the user changes the spec" eval 'sed "/^    config:/a\      message.max.bytes: 999999" "$MILLRACE_REPOSITORY/etc/examples/kraft-persistent.yaml" |
        h1 millctl apply -f -'
before=$(pids)
check "a rerun that asks for ZooKeeper says that it keeps the cluster" eval 'quickstart zookeeper && said "is kept"'
check "no node has restarted" same "$before" "$(pids)"
check "the change is still there" same 999999 "$(cluster '.spec.kafka.config["message.max.bytes"]')"

fresh_host
check "the quickstart for ZooKeeper ends well" quickstart zookeeper || bail "there is no cluster"
check "it runs ZooKeeper" runs "ZooKeeper 3.9.1"
check "the cluster warns of its release" eval 'cluster .status | contains "migrate to KRaft"'
before=$(pids) written=$(topic)
check "a plain rerun keeps that cluster" eval 'quickstart && runs "ZooKeeper 3.9.1" && same "$before" "$(pids)"'
check "the cluster is deleted" h1 millctl delete kafka my-cluster
check "a plain rerun starts ZooKeeper on its retained data" eval 'quickstart && runs "ZooKeeper 3.9.1"'
check "the first messages are still there" eval 'h1 millctl kafka consume "$written" --from -1 | contains "message 1000"'
