#!/bin/bash
# Three ZooKeeper nodes and three brokers stay as their spec wants them, whatever happens to them, while a producer with
# acks=all runs on another host and loses nothing.
. "$(dirname "$0")/../worlds/one-host.sh"

spec=$scratch/spec.yaml
first="$(kafka 0) $(kafka 1) $(kafka 2)"

change() { sed -i "$1" "$spec" && ctl apply -f - <"$spec"; } # SED

# --- what is watched during a roll

watch_begin() { # PORT...
        h1 systemd-run -q --unit=sampler -p "StandardOutput=truncate:/var/lib/samples" \
                "$MILLRACE_REPOSITORY/tests/stack/sampler.py" "$@"
        h1 systemd-run -q --unit=isr -p "StandardOutput=truncate:/var/lib/isr" sh -c \
                "while sleep .2; do kcat -L -J -m 5 -b h1:9092,h1:9102,h1:9112 -t load 2>/dev/null |
                jq '[.topics[0].partitions[].isrs | length] | min'; done"
}
watch_end() { h1 systemctl stop isr sampler; cat "$root/var/lib/samples"; }
sampled() { sed -n "s/.*$1=\([0-9,]*\).*/\1/p" "$root/var/lib/samples"; } # FIELD
one_at_a_time() { cat "$root/var/lib/samples"; [ "$(sampled samples)" -gt 20 ] && same 1 "$(sampled worst)"; }
restarted_ports() { sampled order | tr ',' '\n'; }
each_once() { same "$*" "$(restarted_ports | sort -n | xargs)"; } # PORT...
controller_port() { echo $((9091 + 10 * $(h1 kcat -L -J -m 5 -b h1:9092 | jq .controllerid))); }
in_sync() { # never fewer than min.insync.replicas, which is 2
        [ "$(grep -c '[0-9]' "$root/var/lib/isr")" -gt 5 ] || { cat "$root/var/lib/isr"; return 1; }
        sort -n "$root/var/lib/isr" | uniq -c
        [ "$(grep '[0-9]' "$root/var/lib/isr" | sort -n | head -n 1)" -ge 2 ]
}

roll() { # WHAT SECONDS REASON CMD...: CMD makes all three brokers restart, for this reason
        local what=$1 reason=$2 before controller n
        shift 2
        before=$(pids $first)
        controller=$(controller_port)
        zookeepers=$(pids $(zookeeper 0) $(zookeeper 1) $(zookeeper 2))
        mark
        watch_begin 9091 9101 9111
        check "$what" "$@"
        calm "$what: the cluster settles"
        note "$what: $(watch_end)"
        for n in 0 1 2; do
                check "$what: the daemon logs the restart of broker $n with its reason" \
                        journal_says "restart my-cluster-kafka-$n: .*$reason"
        done
        check "$what: every broker has a new process" differ $before
        check "$what: two brokers are never down at once" one_at_a_time
        check "$what: each broker restarts once" each_once 9091 9101 9111
        check "$what: the active controller restarts last" same "$controller" "$(restarted_ports | tail -n 1)"
        check "$what: in-sync replicas never fall below min.insync.replicas" in_sync
        check "$what: no ZooKeeper node restarted" same "$zookeepers" "$(pids $(zookeeper 0) $(zookeeper 1) $(zookeeper 2))"
}
differ() { # PIDS of before
        local n now
        now=($(pids $first))
        for n in 0 1 2; do [ "${now[n]}" != "${*:n + 1:1}" ] || { echo "broker $n still is ${now[n]}"; return 1; }; done
}

# --- what is done to the cluster

test_killed() { # UNIT NODE
        local pid
        pid=$(property "$1" MainPID)
        mark
        h1 kill -KILL "$pid"
        check "$2 runs again after it is killed" wait_for 120 "$2" started_anew "$1" "$pid"
        check "a Warning event names $2 after it is killed" tells "Warning * $2: *"
        calm "the cluster settles after $2 is killed"
}

test_stopped() {
        local others
        others=$(pids $(kafka 0) $(kafka 2) $(zookeeper 0))
        mark
        h1 systemctl stop "$(kafka 1)"
        check "the plan suggests millctl hold for a broker that was stopped by hand" \
                wait_for 20 "the words" plan_says "'millctl hold my-cluster-kafka-1' keeps it down"
        check "an event reports the start of a broker stopped by hand, and suggests a hold" \
                tells "Warning Repaired my-cluster-kafka-1: start my-cluster-kafka-1: *stopped by hand*millctl hold my-cluster-kafka-1*"
        calm "the cluster settles after a broker is stopped by hand"
        check "the repair of a stopped broker restarts no other broker, nor ZooKeeper 0" same "$others" "$(pids $(kafka 0) $(kafka 2) $(zookeeper 0))"
}
plan_says() { ctl plan | contains "$1"; }

test_hold() {
        mark
        check "a node can be held" ctl hold my-cluster-kafka-1 --reason "a new disk"
        h1 systemctl stop "$(kafka 1)"
        sleep $((grace + 4))
        check "a held node that was stopped stays down" is_state "$(kafka 1)" inactive
        check "the plan gives the reason for a hold" plan_says "it is held: a new disk"
        check "no Repaired event names a held node" tells_not "* Repaired my-cluster-kafka-1: *"
        ctl release my-cluster-kafka-1
        check "a stopped node is started when its hold is released" wait_for 120 "broker 1" is_state "$(kafka 1)" active
        calm "the cluster settles after a hold is released"
}

# Everything at once: each repair is on its own, and none restarts anything.
test_files() {
        local before sums d=/etc/systemd/system
        before=$(all_pids)
        sums=$(file_sums)
        mark
        h1 sh -c "echo MemoryMax=1 >>$d/$(kafka 0).d/50-millrace.conf; rm $d/$(kafka 1).d/50-millrace.conf
                echo log.retention.hours=1 >>$(directory kafka 0)/server.properties; rm $(directory kafka 2)/server.properties
                sed -i 's/^tickTime=.*/tickTime=1/' $(directory zookeeper 0)/zoo.cfg; rm $(directory zookeeper 1)/zoo.cfg
                rm $(directory kafka 1)/my-cluster-kafka-1.pem; rm -r $(directory zookeeper 2)
                rm -r $(directory zookeeper 1)/log4j.properties; echo junk >$(directory kafka 2)/manifest.json
                systemctl disable -q $(zookeeper 0)"
        check "an event reports the repair of an edited drop-in" \
                tells "Warning Repaired my-cluster-kafka-0: update unit my-cluster-kafka-0: 50-millrace.conf was edited and is written again*"
        check "an event reports the repair of a removed drop-in" \
                tells "Warning Repaired my-cluster-kafka-1: update unit my-cluster-kafka-1: 50-millrace.conf was removed and is written again*"
        check "an event reports the repair of an edited server.properties" \
                tells "Warning Repaired my-cluster-kafka-0: update file my-cluster-kafka-0/server.properties: its content differs*"
        check "an event reports the repair of a removed server.properties" \
                tells "Warning Repaired my-cluster-kafka-2: create file my-cluster-kafka-2/server.properties: it was removed"
        check "an event reports the repair of an edited zoo.cfg" \
                tells "Warning Repaired my-cluster-zookeeper-0: update file my-cluster-zookeeper-0/zoo.cfg: its content differs*"
        check "an event reports the repair of a removed zoo.cfg" \
                tells "Warning Repaired my-cluster-zookeeper-1: create file my-cluster-zookeeper-1/zoo.cfg: it was removed"
        check "an event reports the repair of a node's deleted key and certificate" \
                tells "Warning Repaired my-cluster-kafka-1: create file my-cluster-kafka-1/my-cluster-kafka-1.pem: it was removed"
        check "an event reports the repair of a node's deleted directory" \
                tells "Warning Repaired my-cluster-zookeeper-2: create file my-cluster-zookeeper-2/cluster-ca.crt: it was removed"
        check "an event reports the repair of a unit with a damaged manifest" tells "Warning Repaired my-cluster-kafka-2: * unit my-cluster-kafka-2: *"
        check "an event reports the repair of a disabled unit" \
                tells "Warning Repaired my-cluster-zookeeper-0: update unit my-cluster-zookeeper-0: *enabled false → true*"
        calm "the cluster settles after files are edited and removed"
        check "the repaired files have their former contents, owners and modes" same "$sums" "$(file_sums)"
        check "the repair of files restarts no node" kept_running "$before"
}
file_sums() {
        h1 bash -c "cd /etc && find millrace/nodes systemd/system/{kafka,zookeeper}@*.d -type f -exec stat -c '%n %U:%G %a' {} + | sort
                find millrace/nodes systemd/system/{kafka,zookeeper}@*.d -type f -exec sha256sum {} + | sort" | sha256sum
}

test_dynamic() {
        local before
        before=$(all_pids)
        mark
        check "a spec with two new dynamic settings is applied" change 's/^    config:/&\n      background.threads: 11\n      log.retention.ms: 7200000/'
        check "a SpecChanged event names both new values, the retention first" \
                tells "Normal SpecChanged *: log.retention.ms: not set → 7200000, background.threads: not set → 11*"
        check "the daemon logs the step that sets log.retention.ms" wait_for 180 "the step" step_logged "* update setting broker/*/log.retention.ms: not set → 7200000*"
        calm "the cluster settles with new dynamic settings"
        check "all brokers have the new dynamic settings" brokers_have background.threads=11 log.retention.ms=7200000
        check "new dynamic settings restart no node" kept_running "$before"
        check "a spec that drops one dynamic setting and changes another is applied" change '/background.threads/d; s/log.retention.ms: .*/log.retention.ms: 3600000/'
        calm "the cluster settles after a dynamic setting is dropped"
        check "all brokers have the default for a dropped setting, and the changed value" brokers_have background.threads=10 log.retention.ms=3600000
        check "dropping a dynamic setting restarts no node" kept_running "$before"
}
brokers_have() { # KEY=VALUE...
        local n pair
        for n in 0 1 2; do
                java_tool kafka.admin.ConfigCommand --bootstrap-server h1:9092 --describe --all --entity-type brokers \
                        --entity-name "$n" >"$scratch/configs" || { cat "$scratch/configs"; return 1; }
                for pair; do contains "  $pair " <"$scratch/configs" >/dev/null || { echo "broker $n: no $pair"; return 1; }; done
        done
}

test_limits() {
        local before
        before=$(all_pids)
        mark
        check "a spec with memory and CPU limits is applied" change '0,/jvmOptions/s/^    jvmOptions/    resources: {limits: {memory: 900Mi, cpu: "1500m"}}\n&/'
        check "the daemon logs the step that sets the memory limit" wait_for 180 "the step" step_logged "* update unit my-cluster-kafka-0: *memory limit*"
        check "the brokers get the limits in turn, and a second pass plans nothing" settles 360
        check "the broker's unit has the new memory and CPU limits" eval 'same "943718400 1.500000s" "$(property $(kafka 0) MemoryMax) $(property $(kafka 0) CPUQuotaPerSecUSec)"'
        check "the broker's cgroup has the new memory limit" same 943718400 "$(memory_limit "$(kafka 0)")"
        check "new resource limits restart no node" kept_running "$before"
}

# The daemon dies as soon as the first broker was told to restart.
kill_in_roll() {
        local pid
        change 's/^    config:/&\n      queued.max.requests: 400/' &&
                wait_for 90 "the roll" event_says "Normal Restarted my-cluster-kafka-*: *queued.max.requests*" || return
        pid=$(property millraced MainPID)
        h1 kill -KILL "$pid" && wait_for 30 "the daemon" started_anew millraced "$pid"
}

# The spec changes again when the first broker runs with the change before.
test_edited_in_roll() {
        mark
        watch_begin 9091 9101 9111
        check "edited in a roll: a static setting changes, and again when one broker has it" edit_in_roll
        calm "edited in a roll: the cluster settles"
        note "edited in a roll: $(watch_end)"
        check "edited in a roll: all brokers have the second value" eval 'for n in 0 1 2; do h1 grep -qx queued.max.requests=402 "$(directory kafka $n)/server.properties" || return 1; done'
        check "edited in a roll: two brokers are never down at once" one_at_a_time
        check "edited in a roll: every broker restarts" same "9091 9101 9111" "$(restarted_ports | sort -nu | xargs)"
        check "edited in a roll: the two changes take only four or five restarts" eval '[[ $(restarted_ports | wc -l) == [45] ]]'
        check "edited in a roll: in-sync replicas never fall below min.insync.replicas" in_sync
}
edit_in_roll() {
        change 's/queued.max.requests: 400/queued.max.requests: 401/' &&
                wait_for 90 "the roll" event_says "Normal Restarted my-cluster-kafka-*: *queued.max.requests*400 → 401*" || return
        broker=$(events | sed -n 's/^Normal Restarted my-cluster-\(kafka-.\): .*400 → 401.*/\1/p' | head -n 1)
        wait_for 60 "$broker" is_state "kafka@my-cluster-$broker" active && change 's/queued.max.requests: 401/queued.max.requests: 402/'
}

test_ensemble() {
        local before
        before=$(pids $first)
        mark
        watch_begin 2181 2191 2201
        check "a static setting of ZooKeeper changes" change '/^  zookeeper:/a\    config: {snapCount: 90000}'
        check "an event reports a restart of ZooKeeper for the changed snapCount" tells "Normal Restarted my-cluster-zookeeper-0: *snapCount*"
        calm "a roll of ZooKeeper: the cluster settles"
        note "a roll of ZooKeeper: $(watch_end)"
        check "a roll of ZooKeeper: two nodes are never down at once" one_at_a_time
        check "a roll of ZooKeeper: each node restarts once" each_once 2181 2191 2201
        check "a roll of ZooKeeper: no broker restarted" same "$before" "$(pids $first)"
}

# A value that millrace lets through and Kafka refuses.
test_broken() {
        local n broken unit others=()
        mark
        declare -A before
        for n in 0 1 2; do before[$n]=$(property "$(kafka $n)" MainPID); done
        check "a setting that Kafka refuses is applied" change 's/^    config:/&\n      create.topic.policy.class.name: nowhere.Policy/'
        check "a broker is restarted with the setting that Kafka refuses" tells "Normal Restarted my-cluster-kafka-*: *create.topic.policy.class.name*"
        broken=$(events | sed -n 's/^Normal Restarted my-cluster-kafka-\(.\): .*/\1/p' | head -n 1)
        unit=$(kafka "$broken")
        check "the broker with the refused setting fails at least three times" wait_for 240 "three failures" eval '[ "$(property "$unit" NRestarts)" -ge 3 ]'
        check "the Ready condition names the failing broker" wait_for 90 "the status" not_ready "my-cluster-kafka-$broken"
        check "the Ready condition quotes the error in the failing broker's log" wait_for 60 "the cause" not_ready "Class nowhere.Policy could not be found"
        check "the plan names the failing broker" plan_says "my-cluster-kafka-$broken"
        for n in 0 1 2; do
                [ "$n" = "$broken" ] || others+=("$n")
        done
        for n in "${others[@]}"; do
                check "the first failure stopped the roll: broker $n is untouched" same "${before[$n]}" "$(property "$(kafka "$n")" MainPID)"
        done
        check "a spec without the refused setting is applied" change '/create.topic.policy.class.name/d'
        calm "the cluster settles after the refused setting is removed"
        for n in "${others[@]}"; do
                check "broker $n has not restarted after the refused setting is removed" same "${before[$n]}" "$(property "$(kafka "$n")" MainPID)"
        done
}
not_ready() { condition Ready | contains "False" && condition Ready | contains "$1"; }

test_asked() {
        local pid others
        pid=$(property "$(zookeeper 1)" MainPID)
        others=$(pids $(zookeeper 0) $(zookeeper 2) $first)
        mark
        check "millctl restart accepts a request for one ZooKeeper node" ctl restart my-cluster-zookeeper-1 --reason "an errand"
        check "the ZooKeeper node restarts on request" wait_for 120 "the restart" started_anew "$(zookeeper 1)" "$pid"
        check "an event gives the reason for the requested restart" tells "Normal Restarted my-cluster-zookeeper-1: *asked for: an errand*"
        calm "the cluster settles after a requested restart"
        check "a requested restart of one node restarts no other" same "$others" "$(pids $(zookeeper 0) $(zookeeper 2) $first)"
}

test_daemon() {
        local before
        before=$(all_pids)
        h1 systemctl stop millraced
        h1 systemctl stop millrace-hostd
        check "stopping the daemon and the host service stops no node" kept_running "$before"
        h1 systemctl start millraced
        calm "the cluster settles after the daemon is started again"
        check "starting the daemon again restarts no node" kept_running "$before"
}

test_deleted() {
        local claims
        claims=$(h1 ls /var/lib/millrace-data | wc -l)
        check "the cluster is deleted" ctl delete -f - <"$spec"
        check "the deleted cluster's Kafka and KafkaUser resources are gone" wait_for 120 "the end" eval 'ctl get kafka,kafkauser -o json | jq -e ".items == []"'
        check "the deleted cluster leaves no unit" prints_nothing units
        check "the deleted cluster leaves no node files" prints_nothing h1 find /etc/millrace/nodes -mindepth 1
        check "the deleted cluster leaves no drop-in" prints_nothing h1 find /etc/systemd/system -name '*my-cluster*'
        check "the deleted cluster leaves only the CAs' Secrets, for the kept claims" same "$(echo my-cluster-{clients,cluster}-ca{,-cert})" \
                "$(ctl secret list | grep -o '^my-[^ ]*' | xargs)"
        check "the deleted cluster's six claims are kept" eval 'same 6 $claims && same 6 "$(h1 ls /var/lib/millrace-data | wc -l)"'
        check "a kept claim still has the broker's data" h1 test -e /var/lib/millrace-data/data-my-cluster-kafka-0/data/kafka-log0/meta.properties
}

memory() { h1 sed -n "s/^$1: *\([0-9]*\) kB/\1/p" "/proc/$(property millraced MainPID)/smaps_rollup"; } # FIELD: KiB

grace=6
world_up
host up h2 || bail "the second host does not boot"
root=$(root_of h1)
setting "grace_seconds: $grace"
example kafka-persistent >"$spec"
from=$(seconds)
check "a cluster with ZooKeeper is applied" ctl apply -f - <"$spec"
check "the cluster with ZooKeeper becomes ready" settled 300
note "Ready after $(since "$from") s"
check "a producer starts" load_begin load
calm "the cluster stays settled under load"
check "the daemon has at most 8 MiB of private memory" test "$(memory Anonymous)" -le 8192
note "the daemon takes $(memory Pss) KiB, $(memory Anonymous) of them its own"

check "the API refuses to delete a node's Secret with status 409" \
        same 409 "$(h1 curl -s -o /dev/null -w '%{http_code}' -X DELETE --unix-socket /run/millrace/api.sock http://localhost/api/v1/namespaces/default/secrets/my-cluster-kafka-0)"
test_killed "$(kafka 1)" my-cluster-kafka-1
test_killed "$(zookeeper 2)" my-cluster-zookeeper-2
test_stopped
test_hold
test_files
test_dynamic
test_limits
roll "a larger heap is applied" -Xmx change '0,/-Xmx: 256m/s//-Xmx: 272m/'
check "the broker's command line has the larger heap" eval 'command_line "$(kafka 2)" | contains -Xmx272m'
roll "the daemon is killed in a roll for a static setting" queued.max.requests kill_in_roll
test_edited_in_roll
test_ensemble
test_broken
test_asked
test_daemon
note "after all of this the daemon takes $(memory Pss) KiB, $(memory Anonymous) of them its own"
load_end "repairs and rolls"
test_deleted
