#!/bin/bash
# The daemon dies after each step of each plan, and then at any moment, while it makes three brokers in pods, rolls them, puts right what
# others have done, and takes all of it away. Whoever runs it starts it again, what was wanted comes about, no broker restarts
# twice for one reason, and a producer that counts loses nothing.
# patience: 3000
. "$(dirname "$0")/../worlds/pods.sh"

# Who was asked to leave is in the server's audit log.
export MILLRACE_KUBE_AUDIT=yes
nodes_up 3 4.3.1

# --- somebody who starts it again, as systemd or a Deployment does

keeper=
# A short life lasts up to two seconds at first. Later ones are longer, so that the work also ends on a busy machine.
keep() {
        local life=0
        while [ ! -e "$scratch/enough" ]; do
                [ ! -e "$scratch/short" ] || life=$(awk -v n="$(deaths)" '{print (.2 + (n * 37 % 100) / 50) * (1 + int((n - $1) / 15))}' "$scratch/short")
                [ -e "$scratch/short" ] || life=0
                timeout -s KILL "$life" env "LD_PRELOAD=$scratch/crash.so" "MILLRACE_CRASH=$scratch/crash" \
                        "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml" >>"$scratch/log" 2>&1 &
                echo $! >"$scratch/pid"
                wait $!
                [ $? != 137 ] || note_death
        done 2>/dev/null
}
note_death() { # and after which step, where it was a step
        echo >>"$scratch/deaths"
        [ -e "$scratch/short" ] || grep -o '"MILLRACE_ACTION": "[a-z]*"' "$scratch/log" | tail -n 1 | cut -d'"' -f4 >>"$scratch/last"
}
deaths() { wc -l <"$scratch/deaths"; }
daemon_up() {
        : >"$scratch/deaths"
        gcc -std=gnu11 -O2 -shared -fPIC -o "$scratch/crash.so" "$MILLRACE_REPOSITORY/tests/stack/crash.c" || return
        keep &
        keeper=$!
        wait_for 10 "the local API" test -S "$scratch/api.sock"
}
daemon_down() {
        local it=$keeper
        keeper=
        [ -n "$it" ] || return 0
        lives && touch "$scratch/enough" && kill "$(cat "$scratch/pid")" && wait "$it"
}

after_each_step() { echo "millraced 1 9" >"$scratch/crash"; }
at_any_moment() { deaths >"$scratch/first" && mv "$scratch/first" "$scratch/short" && kill "$(cat "$scratch/pid")"; }
lives() { rm -f "$scratch/crash" "$scratch/short"; }

# A case in which nothing died has shown nothing.
dying() { # WHAT HOW TIMES CMD...: all of it comes about meanwhile
        local before what=$1 times=$3
        line=$([ ! -e "$scratch/acks" ] || wc -l <"$scratch/acks")
        before=$(deaths)
        "$2"
        shift 3
        check "$what" "$@"
        lives
        check "$what: the daemon died at least $times times" eval "[ $(($(deaths) - before)) -ge $times ]"
        note "$what: died $(($(deaths) - before)) times"
}

made() { spec_use "$specs/kraft-combined.yaml" && settled 600 && are_ready 3; }
gone() { kubectl delete -f "$spec" --wait=false && wait_for 180 "the end" is_nothing; }
is_nothing() { # but the claims and their CAs
        prints "$(printf 'secret/my-cluster-%s\n' {clients,cluster}-ca{,-cert})" \
                kubectl get sts,pods,svc,cm,secret,pdb,networkpolicy,sa -l app.kubernetes.io/managed-by=millrace -o name
}
asked_to_leave() { jq -r 'select(.objectRef.resource == "pods" and .responseStatus.code < 300 and (.objectRef.subresource == "eviction" or
        (.verb == "delete" and .userAgent != null and (.userAgent | startswith("millrace"))))) | .objectRef.name' "$directory/audit.log" | wc -l; }
rolled_once() { # NUMBER
        local before
        before=$(asked_to_leave)
        roll_begin "$1" && roll_end && settled 300 && same $((before + 3)) "$(asked_to_leave)"
}
# The daemon logs a batch when it has ended, and dies at its first line. In a roll, that is an update.
restarted_once() {
        local before
        before=$(asked_to_leave)
        replaced pod/my-cluster-dual-2-0 kubectl annotate pod my-cluster-dual-2-0 strimzi.io/manual-rolling-update=true &&
                settled 120 && are_ready 3 && same $((before + 1)) "$(asked_to_leave)"
}
damaged() {
        kubectl delete svc/my-cluster-kafka-brokers cm/my-cluster-dual-1 secret/my-cluster-dual-2 pdb/my-cluster-kafka &&
                kubectl patch sts my-cluster-dual-0 --type=json -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "other"}]' &&
                settled 120 && kubectl get svc/my-cluster-kafka-brokers cm/my-cluster-dual-1 secret/my-cluster-dual-2 pdb/my-cluster-kafka
}
# No life lasts longer than that.
damaged_often() { damaged && sleep 2.2 && damaged; }
started_again() { replaced pod/my-cluster-dual-1-0 kubectl scale sts my-cluster-dual-1 --replicas=0 && settled 120 && are_ready 3; }

kubectl apply --server-side -f "$MILLRACE_REPOSITORY/packaging/kubernetes/cluster-wide/machines.yaml" >/dev/null
check "the daemon's settings are written" daemon_config
check "the daemon starts" daemon_up
dying "three brokers are created while the daemon crashes after each step" after_each_step 5 made
dying "a cluster is deleted while the daemon crashes after each step" after_each_step 2 gone
check "the claims that the deleted cluster kept are deleted" kubectl delete pvc --all --timeout=30s
dying "three brokers are created while the daemon crashes at any moment" at_any_moment 10 made
check "the producer starts" load_begin

dying "a roll restarts each broker once while the daemon crashes after each step" after_each_step 3 rolled_once 401
check "messages are acknowledged after a roll with a crash after each step" goes_on
check "no write waits for a session timeout in a roll with a crash after each step" is_gentle
dying "a broker restarts once on request while the daemon crashes after each step" after_each_step 1 restarted_once
dying "a stopped broker is started while the daemon crashes after each step" after_each_step 1 started_again
before=$(uids)
dying "damaged objects are repaired while the daemon crashes after each step" after_each_step 2 damaged
dying "damaged objects are repaired while the daemon crashes at any moment" at_any_moment 1 damaged_often
check "no broker's pod is replaced by repairs during which the daemon crashes" same "$before" "$(uids)"
dying "a roll restarts each broker once while the daemon crashes at any moment" at_any_moment 10 rolled_once 402
check "messages are acknowledged after a roll with crashes at any moment" goes_on
check "no write waits for a session timeout in a roll with crashes at any moment" is_gentle
note "longest gap $(gap 1) s"

# Of a cluster that is made, changed, repaired and removed, there is nothing else to do.
check "the daemon has crashed after steps of every kind" same "create remove restart start update" "$(sort -u "$scratch/last" | xargs)"
sort "$scratch/last" | uniq -c | sed 's/^/# /'

brokers_down
