#!/bin/bash
# packaging/quickstart on a machine whose first process is systemd, from a clone of its own: from nothing to messages
# that come back, and a second time, which restarts nothing.
# What it needs is installed there already, as it is on this machine.
# alone: it compiles the package and runs three nodes
# The stack "quickstart" is that of packaging/quickstart itself.
# level: gate-code
MILLRACE_STACK=${MILLRACE_STACK:-test-quickstart}
. "$(dirname "$0")/../worlds/one-host.sh"

units="millraced kafka@my-cluster-kafka-{0,1,2}"
pids() { h1 bash -c "systemctl show -P MainPID $units"; }

# The clone and the cache of this machine are read-only there.
clone() {
        local root
        root=$(root_of h1)
        mkdir -p "$root/root/millrace" "$root/root/cache/dist"
        tar -C "$MILLRACE_REPOSITORY" --exclude='./build*' --exclude=./.git -cf - . | tar -C "$root/root/millrace" -xf -
        cp -r "$MILLRACE_TEST_CACHE/dist/kafka-4.3.2" "$root/root/cache/dist/"
}

quickstart() {
        local start=$SECONDS status=0
        h1 env MILLRACE_TEST_CACHE=/root/cache /root/millrace/packaging/quickstart "$@" >"$scratch/said" 2>&1 || status=$?
        took=$((SECONDS - start))
        cat "$scratch/said"
        return "$status"
}

compiled_at() { h1 stat -c %y /root/millrace/build/millraced; }

set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" 4.3.2
host up h1 || bail "the host does not boot"
clone
check "the first run of the quickstart succeeds" quickstart || bail "there is no cluster"
note "$took s"
check "the quickstart says that it starts three KRaft nodes" contains "starting 3 nodes of Kafka with KRaft" <"$scratch/said"
check "the quickstart's output fits on one screen" test "$(wc -l <"$scratch/said")" -le 24
check "the quickstart says that it reads its messages back and compares them" contains "reading them back, and comparing" <"$scratch/said"
check "the quickstart suggests millctl describe" contains "millctl describe kafka my-cluster" <"$scratch/said"
check "the quickstart says how to open the console" contains "packaging/quickstart console" <"$scratch/said"
check "the quickstart does not open the console's port" lacks -w 9089 -- h1 ss -ltn
check "the Kafka command that the quickstart suggests works" contains "Topic: quickstart-" < <(h1 sh -c "$(grep kafka-topics.sh "$scratch/said")")
check "the millctl command that the quickstart suggests reads the messages" contains "message 1000" < <(h1 sh -c "$(grep 'kafka consume' "$scratch/said")")
check "the quickstart's cluster is ready" h1 millctl wait kafka/my-cluster --timeout=30s
check "only root can read the quickstart's credentials" same "700" "$(h1 stat -c %a /root/my-user)"
before=$(pids) compiled=$(compiled_at) || bail "there is no build"
check "a second run of the quickstart succeeds" quickstart
note "$took s"
check "a second run of the quickstart does not rebuild the daemon" same "$compiled" "$(compiled_at)"
check "a second run of the quickstart restarts neither the daemon nor a node" same "$before" "$(pids)"
check "quickstart enter says that there is nothing to enter on a systemd host" contains "nothing to enter" < <(quickstart enter)
