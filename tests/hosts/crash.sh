#!/bin/bash
# The daemon, and the host service, die after each step of each plan: every time what was wanted comes about all the
# same, nothing is done twice that must not be, and nothing is left behind. A producer loses nothing by it. At the end,
# the daemon hangs, and the bus dies.
# level: gate-hosts
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"

spec=$scratch/spec.yaml
nodes="my-cluster-zookeeper-0 my-cluster-kafka-0"

# The daemon may die before it answers; what it was told holds all the same, or is told again.
change() { sed -i "$1" "$spec" && again apply_spec; } # SED
again() { "$@" || { sleep 1; "$@"; } || { sleep 3; "$@"; }; }

# --- dying

preload() {
        local unit
        gcc -std=gnu11 -O2 -shared -fPIC -o "$root/usr/lib/millrace-crash.so" "$MILLRACE_REPOSITORY/tests/stack/crash.c" ||
                bail "crash.c does not build"
        for unit in millraced millrace-hostd; do
                mkdir -p "$root/etc/systemd/system/$unit.service.d"
                printf '[Unit]\nStartLimitIntervalSec=0\n[Service]\nEnvironment=LD_PRELOAD=/usr/lib/millrace-crash.so\nRestartSec=100ms\n' \
                        >"$root/etc/systemd/system/$unit.service.d/crash.conf"
        done
        h1 systemctl daemon-reload
        h1 systemctl try-restart millrace-hostd
        h1 systemctl restart millraced
}
die_after() { # PID|PROGRAM STEPS SIGNAL [UNIT]; a program's next process dies, too
        echo "$*" >"$root/etc/millrace/.crash" && mv "$root/etc/millrace/.crash" "$root/etc/millrace/crash"
}
live() { rm -f "$root/etc/millrace/crash"; }
pid() { property "$1" MainPID; }
hostd() { # its pid; it runs while the daemon does
        wait_for 60 "the host service" eval '[ "$(pid millrace-hostd)" != 0 ]' >&2
        pid millrace-hostd
}
deaths() { h1 journalctl -u "$1" --no-pager -o cat --since "@$mark" | grep -c 'code=killed, status=9/KILL'; }

# It hears of the steps of a batch together, when all of them are done, so this is one death for each batch.
daemon_dies_always() { die_after millraced 1 9; }
# And this one for each step of a batch: the host service goes on when the next daemon runs.
daemon_dies_within() { die_after millrace-hostd 1 9 millraced; }
# A case in which nothing died has shown nothing.
died() { # UNIT TIMES
        check "the daemon was killed at least $2 times" wait_for 10 "the deaths" eval '[ "$(deaths '"$1"')" -ge '"$2"' ]'
        note "$1 died $(deaths "$1") times"
}

# --- what came about

# With both nodes held, everything is made but the processes: a first start without the time that java takes.
# If hostd dies just before its reload of systemd, that reload waits for the hold too. So does the enabling of their units.
is_made() {
        ctl plan -o json | jq -e '[.. | objects | select(.verb?)] | all(.waits | startswith("it is held")) and
                map(select(.reason | test("^systemd has not loaded|enabled") | not).verb) == ["start", "start"]'
}
made() { wait_for 240 "everything to be made" is_made; }
is_gone() { ctl get kafka,kafkauser -o json | jq -e '.items == []' && prints_nothing things; }
gone() { wait_for 240 "everything to be gone" is_gone || { things; return 1; }; }
# Names, owners and modes of all there is; digests change with each certificate.
things() {
        h1 sh -c 'cd / && find etc/millrace/nodes var/lib/millrace-data etc/systemd/system \( -path "*my-cluster*" -o -name ".*" \) \
                -printf "%P %y %u:%g %m\n" | sort' || return
        ctl secret list | awk '/my-/ {print $1, $2, $3}'
}
as_expected() { same "$expected" "$(things)"; }
# Said again it is an error, because some of it is gone already.
remove() { again ctl_delete || again ctl delete --no-wait kafkauser my-user || true; }
ctl_delete() { ctl delete --no-wait -f - <"$spec"; }

started_once() { same 1 "$(starts "$1")"; }

# --- plans without a process

test_creation_and_deletion() {
        local steps removals k
        mark
        check "without a crash, all files, claims and units are created" eval 'apply_spec && made'
        steps=$(hostd_steps)
        expected=$(things)
        mark
        check "without a crash, a deletion removes everything" eval 'remove && gone'
        removals=$(hostd_steps)
        note "$steps steps of the host service to create, $removals to delete"

        mark
        daemon_dies_always
        check "creation completes when the daemon dies after each batch" eval 'again apply_spec && made && as_expected'
        died millraced 2 # secrets are no steps of the host service
        mark
        check "deletion completes when the daemon dies after each batch" eval 'remove && gone'
        died millraced 1
        mark
        daemon_dies_within
        check "creation completes when the daemon dies after each step of hostd" eval 'again apply_spec && made && as_expected'
        died millraced "$steps"
        mark
        check "deletion completes when the daemon dies after each step of hostd" eval 'remove && gone'
        died millraced "$removals"
        live

        for ((k = 1; k <= steps; k++)); do
                check "creation completes when hostd dies after step $k of $steps" dies_at "$k" apply_spec made as_expected
                check "deletion completes when hostd dies after step $((k % removals + 1)) of $removals" \
                        dies_at $((k % removals + 1)) remove gone true
        done
        for k in 1 $((steps / 2)) "$steps"; do
                check "creation completes when the daemon dies while hostd is at step $k" orphaned "$k"
                check "deletion completes after the daemon died in the middle of a batch" eval 'remove && gone'
        done
}
hostd_steps() { h1 journalctl -u millrace-hostd --no-pager -o json --since "@$mark" | jq -r 'select(.CODE_FUNC == "step_log") | .MESSAGE' | wc -l; }

dies_at() { # STEP BEGIN END CHECK
        local before
        before=$(hostd) || return
        die_after "$before" "$1" 9
        $2 && wait_for 120 "its death" eval '[ "$(pid millrace-hostd)" != '"$before"' ]' && $3 && live && $4
}

# The host service stands still in the middle of a batch, and goes on when a new daemon has come.
orphaned() { # STEP
        local service daemon
        service=$(hostd) && daemon=$(pid millraced) || return
        die_after "$service" "$1" 19
        apply_spec && wait_for 120 "the host service to stand still" eval 'h1 grep -q "^State:.*T" /proc/'"$service"'/status' || return
        h1 kill -KILL "$daemon"
        wait_for 60 "a new daemon" started_anew millraced "$daemon" || return
        h1 kill -CONT "$service"
        made && live && as_expected
}

# --- plans with processes

test_processes() {
        local k before
        for node in $nodes; do ctl hold "$node"; done
        apply_spec && made
        mark
        daemon_dies_always
        check "the nodes start when the daemon dies after each batch" eval 'for node in $nodes; do release "$node"; done; settled'
        died millraced 2 # ZooKeeper, Kafka
        live
        calm "the cluster settles after a start with crashes"
        must "a producer starts" eval 'find_bootstrap && ctl kafka topics create load -p 3 -r 1 && load_start load'

        mark
        daemon_dies_always
        check "a static setting restarts the broker when the daemon dies after each batch" eval 'change "s/^    config:/&\n      queued.max.requests: 400/" && restarted && settled'
        died millraced 1
        live
        check "a static setting starts the broker only once despite the crashes" started_once "$(kafka 0)"
        check "a static setting of the broker does not restart ZooKeeper" same 0 "$(starts "$(zookeeper 0)")"
        calm "the cluster settles after a static change with crashes"

        before=$(all_pids)
        mark
        daemon_dies_always
        check "the cluster settles on a dynamic setting when the daemon dies after each batch" eval 'change "s/^    config:/&\n      log.retention.ms: 7200000000/" && settled'
        died millraced 1
        live
        check "a dynamic setting restarts no node despite the crashes" kept_running "$before"
        calm "the cluster settles after a dynamic change with crashes"

        mark
        daemon_dies_always
        check "damaged files and drop-ins are repaired when the daemon dies after each batch" eval 'damage && wait_for 60 "the repair" undamaged && settled'
        died millraced 1
        live
        mark
        daemon_dies_within
        check "damaged files are repaired when the daemon dies after each step of hostd" eval 'damage && wait_for 60 "the repair" undamaged && settled'
        died millraced 8
        live
        check "a repair of files restarts no node when the daemon dies" kept_running "$before"
        calm "the cluster settles after repairs with daemon crashes"

        mark
        daemon_dies_always
        check "a requested restart completes when the daemon dies after each batch" eval 'again ctl restart my-cluster-zookeeper-0 --reason crash && wait_for 120 "the restart" started_once "$(zookeeper 0)" && settled'
        died millraced 1
        live
        check "a requested restart starts ZooKeeper only once despite the crashes" started_once "$(zookeeper 0)"
        calm "the cluster settles after a requested restart with crashes"

        for k in 1 2 3; do
                mark
                sed -i "s/queued.max.requests: .*/queued.max.requests: 40$k/" "$spec"
                check "the broker comes back when hostd dies after step $k of a restart" dies_at "$k" apply_spec restarted settled
                live
                check "the broker starts only once when hostd dies during a restart" started_once "$(kafka 0)"
        done
        calm "the cluster settles after restarts with hostd crashes"
        before=$(all_pids)
        sed -i '0,/jvmOptions/s/^    jvmOptions/    resources: {limits: {memory: 900Mi}}\n&/' "$spec"
        check "a new memory limit takes effect when hostd dies before systemd has read it" dies_at 1 apply_spec settled limited
        undamaged=$(files)
        for k in 1 3 5 7; do
                check "damaged files are repaired when hostd dies after step $k of the repair" dies_at "$k" damage settled undamaged
        done
        check "a new limit and repairs restart no node when hostd dies" kept_running "$before"
        calm "the cluster settles after repairs with hostd crashes"
}
release() { wait_for 30 "the release of $1" released "$1"; } # NODE
released() { # by this request, or by an earlier one whose answer never came
        local held
        ctl release "$1" || { held=$(ctl hold) && ! grep "$1" <<<"$held"; }
}
restarted() { wait_for 180 "a restart" started_once "$(kafka 0)"; }
limited() { same "943718400 no" "$(property "$(kafka 0)" MemoryMax) $(property "$(kafka 0)" NeedDaemonReload)"; }
files() { h1 sh -c 'cd /etc && find millrace/nodes systemd/system/*my-cluster*.d -type f -exec sha256sum {} + | sort'; }
damage() {
        undamaged=$(files)
        h1 sh -c "rm $(directory kafka 0)/*.pem $(directory kafka 0)/*.crt $(directory zookeeper 0)/zoo.cfg
                rm /etc/systemd/system/*my-cluster*.d/50-millrace.conf
                for file in $(directory kafka 0)/server.properties $(directory zookeeper 0)/*.pem $(directory kafka 0)/log4j.properties; do
                        echo x >>\$file; done"
}
undamaged() { same "$undamaged" "$(files)"; }

# systemd ends a daemon that stands still after WatchdogSec=, which is 30 s.
test_surroundings() {
        local before daemon
        before=$(all_pids) daemon=$(pid millraced)
        mark
        h1 kill -STOP "$daemon"
        check "a daemon that hangs is restarted" wait_for 50 "a new daemon" started_anew millraced "$daemon"
        check "the journal names the watchdog" journal_says "Watchdog timeout"
        h1 systemctl kill -s KILL dbus
        check "damaged files are repaired after the bus is killed" eval 'damage && wait_for 60 "the repair" undamaged && settled'
        check "neither restarts a node" kept_running "$before"
}

world_up
root=$(root_of h1)
preload
{ example kafka-single && user my-user tls; } >"$spec"
for node in $nodes; do ctl hold "$node" --reason "no process yet"; done
test_creation_and_deletion
test_processes
test_surroundings
load_stop may-fail
