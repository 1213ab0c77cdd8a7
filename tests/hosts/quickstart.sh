#!/bin/bash
# packaging/quickstart on a machine whose first process is systemd. A rerun keeps the cluster or the data that it finds. It gets the
# tests' package in place of a build; bare/quickstart compiles one.
# level: gate-code
# The stack "quickstart" is that of packaging/quickstart itself.
MILLRACE_STACK=${MILLRACE_STACK:-test-quickstart}
. "$(dirname "$0")/../worlds/one-host.sh"

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" 3.9.1 4.3.2

# The clone and the cache of this machine are read-only there.
fresh_host() {
        local root
        hosts_remove
        set_up "the host" host up h1
        root=$(root_of h1)/root
        mkdir -p "$root/millrace" "$root/cache/dist"
        tar -C "$MILLRACE_REPOSITORY" -cf - packaging etc tests/stack | tar -C "$root/millrace" -xf -
        cp "$package" "$root/millrace.deb"
        printf '#!/bin/sh\necho /root/millrace.deb\n' >"$root/millrace/packaging/build"
        cp -r "$MILLRACE_TEST_CACHE"/dist/kafka-{3.9.1,4.3.2} "$root/cache/dist/"
}
quickstart() { h1 env MILLRACE_TEST_CACHE=/root/cache /root/millrace/packaging/quickstart "$@" >"$scratch/said" 2>&1 || { cat "$scratch/said" && false; }; }
said() { contains "$1" <"$scratch/said"; }                  # TEXT
suggested() { h1 sh -c "$(grep "$1" "$scratch/said")" 2>&1; } # REGEX: runs that line
runs() { is kafka/my-cluster '.status | "\(.kafkaMetadataState) \(.kafkaVersion)"' "$1"; }

fresh_host
must "the quickstart succeeds without arguments" quickstart
check "the quickstart runs KRaft on the default release" runs "KRaft 4.3.2"
check "the cluster has no warning about its release" lacks_warning VulnerableRelease
check "the quickstart's output fits on one screen" test "$(wc -l <"$scratch/said")" -le 24
check "the quickstart says how to open the console" said "packaging/quickstart console"
check "the quickstart does not open the console's port" lacks -w 9089 -- h1 ss -ltn
check "the Kafka command that it suggests prints its answer first" eval 'suggested kafka-topics.sh | sed -n 1p | contains "Topic: quickstart-"'
check "the millctl command that it suggests reads the messages" says "message 1000" suggested 'kafka consume'
check "only root can read the quickstart's credentials" prints 700 h1 stat -c %a /root/my-user
check "the user changes the spec" settle eval 'sed "/^  kafka:/a\    config: {message.max.bytes: 999999}" "$MILLRACE_REPOSITORY/etc/examples/kraft-persistent.yaml" |
        h1 millctl apply -f -'
before=$(processes) daemon=$(property millraced MainPID)
check "a rerun that asks for ZooKeeper says that it keeps the cluster" eval 'quickstart zookeeper && said "is kept"'
check "a rerun restarts no node" still_run "$before"
check "a rerun does not restart the daemon" same "$daemon" "$(property millraced MainPID)"
check "a rerun keeps the user's change of the spec" is kafka/my-cluster '.spec.kafka.config["message.max.bytes"]' 999999
check "quickstart enter says that there is nothing to enter on a systemd host" refuses "nothing to enter" quickstart enter

fresh_host
must "the quickstart for ZooKeeper succeeds" quickstart zookeeper
check "the quickstart for ZooKeeper runs Kafka 3.9.1 with ZooKeeper" runs "ZooKeeper 3.9.1"
written=$(grep -o 'quickstart-[0-9]*' "$scratch/said")
check "the ZooKeeper cluster is deleted" ctl delete kafka my-cluster
check "a rerun without arguments starts ZooKeeper on the retained data" eval 'quickstart && runs "ZooKeeper 3.9.1"'
check "the first run's messages survive the deletion and the rerun" says "message 1000" ctl kafka consume "$written" --from -1
