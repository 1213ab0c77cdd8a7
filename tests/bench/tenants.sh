#!/bin/bash
# tenants.sh [N...]: (t) N topics (default: 1000 10000) with a real API server and a real broker. The last N also gets N users, half
# of them with certificates and half with passwords. The daemon is standalone and keeps its state in memory, as in a pod. Resources
# exist before it starts. Its writes are counted and timed in the server's audit log.
# MILLRACE_BENCH_SAMPLE=1000 shortens the references: they write to only that many resources, and their time is scaled up.
# MILLRACE_BENCH_IDLE=0 leaves out the restart and the idle time.
set -uo pipefail
MILLRACE_STACK=${MILLRACE_STACK:-bench}
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"
server_prepare
. "$(dirname "$0")/lib.sh"
. "$bench/kubernetes-lib.sh"
trap 'end; rm -rf "$scratch"' EXIT

load() { "$bench/tenants-load" "$directory" "$@"; }
sample() { echo $((${MILLRACE_BENCH_SAMPLE:-$1} < $1 ? ${MILLRACE_BENCH_SAMPLE:-$1} : $1)); } # N

metric_now() { curl -s --unix-socket "$scratch/api.sock" 'http://localhost/metrics?traffic=false' | sed -n "s/^millrace_$1 //p"; }

end() {
        daemon_down
        broker_down
        "$kube/kube" down "$MILLRACE_STACK"
        rm -rf "$scratch/broker" "$scratch/addresses"
}

begin() { # TOPICS
        end
        fresh_server
        broker_up 2>/dev/null
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=clients -days 900 \
                -keyout "$scratch/ca.key" -out "$scratch/ca.crt" 2>/dev/null
        kubectl create secret generic clients "--from-file=$scratch/ca.key" >/dev/null
        kubectl create secret generic clients-cert "--from-file=$scratch/ca.crt" >/dev/null
        daemon_config "$directory/daemon.conf"
        echo "standalone: {bootstrap_servers: '$bootstrap', clients_ca: clients, topic_sync: two-way}" >>"$scratch/millraced.yaml"
        load make topic "$1" || die "the topics cannot be created"
}

# A list of all resources would slow the server down, so it is read only when the writes pause. Events do not count.
is_writing() { [ "$(tail -n 10 "$directory/audit.log" | grep -c '"resource":"\(kafka\|secrets\)')" -gt 0 ] && [ -n "$(find "$directory/audit.log" -newermt '-2 seconds')" ]; }
has_settled() { [ "$(metric_now resources_settled)" -ge "$1" ] 2>/dev/null; } # RESOURCES
is_done() { has_settled "$3" && ! is_writing && [ "$(load ready "$1")" = "$2" ]; }

until_done() { # PLURAL READY RESOURCES
        local limit=$((SECONDS + 900))
        until is_done "$@"; do
                [ "$SECONDS" -lt "$limit" ] && kill -0 "$(daemon_pid)" || die "only $(load ready "$1") of $2 $1 are ready"
                sleep 2
        done
}

# Starts the daemon. Sets $took to the seconds until the last status, which follows its finalizer.
run_until_ready() { # PLURAL READY RESOURCES
        daemon_down
        first=$EPOCHREALTIME
        daemon_up || die "the daemon does not start"
        until_done "$@"
        read -r statuses last < <(load writes "$first" "$1/status")
        took=$(difference "$first" "$last")
        read -r finalizers last < <(load writes "$first" "$1")
        note "$statuses statuses in $took s, $finalizers finalizers in $(difference "$first" "$last") s; the daemon used $(cpu) s of CPU"
}

topics() { # N
        begin "$1"
        run_until_ready kafkatopics "$1" "$1"
        topics_took=$took
        told "(t) topics a second, $1" "$(rate "$1" "$took")" ""
        told "(t) resident memory, $1 topics" "$(resident)" MiB
        load save "$scratch/statuses"
        ! is_quick || return 0
        load change 21 "$bootstrap" >"$scratch/figures" || die "no change reaches Kafka"
        told "(t) one change among $1 until visible" "$(cut -d' ' -f1 "$scratch/figures" | median)" ms
        told "(t) the same without Kafka's own time" "$(awk '{print $1 - $2}' "$scratch/figures" | median)" ms
}

# The same finalizers, topics and statuses on a fresh server and broker, by a client that sends 16 requests at a time.
by_plain_requests() { # N
        local created written
        begin "$(sample "$1")"
        read -r created written < <(load raw "$scratch/statuses" "$bootstrap" "$(sample "$1")") || die "plain requests fail"
        note "CreateTopics took $created s, the finalizers and statuses $written s"
        figure_against "(t) $1 topics to Ready" "$topics_took" s "$(difference "-$created" "$written")" 1.5 0
}

# The running daemon is paused while users are created, so its start is not part of the time.
users() { # tls|scram N READY RESOURCES
        kill -STOP "$(daemon_pid)"
        load make "$1" "$2" || die "the users cannot be created"
        first=$EPOCHREALTIME spent=$(cpu)
        kill -CONT "$(daemon_pid)"
        until_done kafkausers "$3" "$4"
        read -r statuses last < <(load writes "$first" kafkausers/status)
        took=$(difference "$first" "$last")
        read -r secrets _ < <(load writes "$first" secrets)
        [ "$secrets" -ge "$2" ] || die "only $secrets of $2 Secrets were written in the measured time"
        note "$statuses statuses and $secrets Secrets in $took s; the daemon used $(difference "$spent" "$(cpu)") s of CPU"
}

users_and_idle() { # N
        local half=$(($1 / 2)) idle=${MILLRACE_BENCH_IDLE:-600}
        users tls $half $half $(($1 + half))
        told "(t) users with EC keys a second, $half" "$(rate $half "$took")" ""
        users scram $half "$1" $((2 * $1))
        told "(t) SCRAM users a second" "$(rate $half "$took")" ""
        figure "(t) resident memory, $1 topics and $1 users" "$(resident)" MiB 200
        told "(t) peak resident memory, with libraries" "$(awk '/^VmHWM/ {print $2 / 1024}' "/proc/$(daemon_pid)/status")" MiB
        [ "$idle" -gt 0 ] || return 0

        daemon_down
        first=$EPOCHREALTIME
        daemon_up || die "the daemon does not start"
        until_true 600 has_settled $((2 * $1)) || die "the resources do not settle"
        told "(t) start beside $((2 * $1)) to all settled" "$(difference "$first" "$EPOCHREALTIME")" s
        sleep 5
        figure "(t) its writes, to the server and to Kafka" $(($(load writes "$first" | cut -d' ' -f1) + $(metric_now steps_total))) "" 0
        figure "(t) its resident memory" "$(resident)" MiB 200

        first=$EPOCHREALTIME spent=$(cpu)
        sleep "$idle"
        figure "(t) CPU, idle for $idle s" "$(rate "$(difference "$spent" "$(cpu)")" "$(rate "$idle" 100)")" % 1
        figure "(t) resident memory, idle" "$(resident)" MiB 200
        figure "(t) writes, idle" $(($(load writes "$first" | cut -d' ' -f1) + $(metric_now steps_total))) "" 0
}

[ $# -gt 0 ] || set -- 1000 10000
for n; do
        topics "$n"
        [ "$n" != "${*: -1}" ] || users_and_idle "$n"
        by_plain_requests "$n"
done
