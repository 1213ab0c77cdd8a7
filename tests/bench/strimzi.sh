#!/bin/bash
# strimzi.sh [N [scram|tls|rsa|topic...]]: (s) millrace and the topic and user operators of Strimzi 1.x take turns on one real API
# server and one real broker. Each makes N resources ready (default: 1000 each of scram, tls and topic), under its own CRDs. The
# reference of each figure is Strimzi's. With tls, each has the kind of CA that it generates by default. With rsa, both have Strimzi's.
#
# An operator first makes N/10 resources ready. It is paused while the N are created, and the time runs from the end of that pause
# until a watch has seen each of them ready. Processor time counts until the operator is idle again, with its child processes.
#
#   MILLRACE_STRIMZI=DIR    has Strimzi's jars in lib/, as /opt/strimzi of its operator's image, and the install/ of its release.
#                           Without it, only millrace is measured
#   MILLRACE_STRIMZI_JAVA   the program that runs them: Java 21 or later
set -uo pipefail
MILLRACE_STACK=${MILLRACE_STACK:-bench}
# Strimzi's watches would otherwise need a newer etcd.
export MILLRACE_KUBE_FEATURES=WatchList=false
. "$(dirname "$0")/../worlds/api-server.sh"
server_prepare
. "$(dirname "$0")/lib.sh"
. "$bench/kubernetes-lib.sh"
trap 'operator_down; broker_down; "$kube/kube" down "$MILLRACE_STACK"; rm -rf "$scratch"' EXIT

# Java ends with the status of the signal.
operator_down() { daemon_signal TERM >/dev/null; }
load() { "$bench/tenants-load" "$directory" "$@"; }
spent() { awk -v tick="$(getconf CLK_TCK)" '{sum += $14 + $15 + $16 + $17} END {print sum / tick}' "$@"; } # STAT-FILE...
spent_by_server() { spent "/proc/$(<"$directory/apiserver.pid")/stat" "/proc/$(<"$directory/etcd.pid")/stat"; }
spent_by_all() { spent "/proc/$(daemon_pid)/stat" "/proc/$(<"$directory/apiserver.pid")/stat" "/proc/$(pgrep -P "$broker")/stat"; }
# While millrace has records of new users, their finalizers are still to come.
is_idle() {
        local before
        before=$(spent_by_all) && sleep 1.5 && awk -v a="$before" -v b="$(spent_by_all)" 'BEGIN {exit b - a > 0.15}' &&
                [ -z "$(kubectl -n kube-system get configmaps -l app.kubernetes.io/component=new-resources -o name)" ]
}

kafka() { "$MILLRACE_BUILD/millctl" kafka "$@" --bootstrap-server "$bootstrap"; }
in_kafka() { kafka "$1" list -o json | matching -o '\(User:\(CN=\)\?\)\?\(topic\|scram\|tls\)-[0-9]\+' | sort -u | matching "${2:-}"; } # topics|users|acls [REGEX]
has_in_kafka() { # WHAT N
        if [ "$1" = topic ]; then prints "$2" count_of . in_kafka topics; else prints "$2" count_of . in_kafka acls ^User; fi &&
                { [ "$1" != scram ] || prints "$2" count_of . in_kafka users; }
}
# shellcheck disable=SC2046
empty_kafka() {
        [ -z "$(in_kafka users)" ] || kafka users delete --yes $(in_kafka users)
        [ -z "$(in_kafka acls ^User)" ] || kafka acls remove --all $(in_kafka acls ^User)
}

put_ca() { # ARGUMENT... of openssl's -newkey
        openssl req -x509 -newkey "$@" -nodes -subj /CN=clients -days 900 -keyout "$scratch/ca.key" -out "$scratch/ca.crt" 2>/dev/null &&
                kubectl create secret generic clients "--from-file=$scratch/ca.key" &&
                kubectl create secret generic clients-cert "--from-file=$scratch/ca.crt"
}

# As in a pod, the daemon has its state in memory, a namespace and a Lease. That Lease outlasts the pause.
millrace_up() { # WHAT
        established "$crds"/kafka{topics,users}.*.yaml || return
        if [ "$1" = rsa ]; then put_ca rsa:4096; else put_ca ec -pkeyopt ec_paramgen_curve:P-256; fi || return
        daemon_config "$directory/daemon.conf" "lease: {namespace: kube-system, duration_seconds: 600, renew_deadline_seconds: 300}"
        echo "standalone: {bootstrap_servers: '$bootstrap', clients_ca: clients}" >>"$scratch/millraced.yaml"
        STRIMZI_OPERATOR_NAMESPACE=kube-system daemon_up
}

# The options are those of its image. Its queues hold 1,024 entries by default, and it drops what does not fit.
strimzi_up() { # WHAT
        local main=user.Main size=20000
        [ "$1" != topic ] || main=topic.Main
        established "$MILLRACE_STRIMZI"/install/{topic,user}-operator/*Crd*.yaml && put_ca rsa:4096 || return
        daemon_run env -i PATH="$PATH" MALLOC_ARENA_MAX=2 KUBECONFIG="$directory/daemon.conf" STRIMZI_NAMESPACE=default STRIMZI_KAFKA_BOOTSTRAP_SERVERS="$bootstrap" \
                STRIMZI_CA_KEY_NAME=clients STRIMZI_CA_CERT_NAME=clients-cert STRIMZI_ACLS_ADMIN_API_SUPPORTED=true \
                STRIMZI_MAX_QUEUE_SIZE=$size STRIMZI_WORK_QUEUE_SIZE=$size STRIMZI_BATCH_QUEUE_SIZE=$size \
                "${MILLRACE_STRIMZI_JAVA:-java}" -Xmx512m -XX:+ExitOnOutOfMemoryError -Djava.security.egd=file:/dev/./urandom \
                -Djava.io.tmpdir="$scratch" -cp "$MILLRACE_STRIMZI/lib/io.strimzi.${main%.*}-operator-$(strimzi_release).jar:$MILLRACE_STRIMZI/lib/*" \
                "io.strimzi.operator.$main"
        until_true 10 test -s "$scratch/daemon.pid"
}
strimzi_release() { basename "$MILLRACE_STRIMZI"/lib/io.strimzi.user-operator-*.jar .jar | sed 's/.*operator-//'; }

# Sets the seconds until ready, the processor seconds of the operator and of the API server with etcd, and the operator's MiB.
measure() { # WHAT FROM TO
        local operator server took
        kill -STOP "$(daemon_pid)" && load make "$1" "$3" "$2" || return
        operator=$(spent "/proc/$(daemon_pid)/stat") server=$(spent_by_server)
        took=$(load resume "$1" "$3" "$(daemon_pid)") && until_true 300 is_idle && has_in_kafka "$1" "$3" || return
        measured="$took $(difference "$operator" "$(spent "/proc/$(daemon_pid)/stat")") $(difference "$server" "$(spent_by_server)") $(resident)"
}

# The next operator finds the same broker and API server.
turn() { # millrace|strimzi WHAT
        local what=${2/rsa/tls} first=$((n / 10 + 1))
        "$1_up" "$2" >/dev/null && measure "$what" 0 "$first" && measure "$what" "$first" $((first + n)) ||
                die "$1 does not make the resources ready: $(tail -n 5 "$scratch/log")"
        # Strimzi's users have no finalizer, and it would wait for a garbage collector to delete their Secrets.
        [ "$1" = millrace ] || [ "$what" = topic ] || operator_down
        load delete "$what" && until_true 300 prints_nothing kubectl get kafkatopics,kafkausers -o name >/dev/null || die "$1 does not delete the resources"
        operator_down
        empty_kafka >/dev/null && until_true 20 has_in_kafka "$what" 0 || die "Kafka is not empty"
        { kubectl delete --raw /api/v1/namespaces/default/secrets && kubectl delete crd --all; } >/dev/null
}

n=${1:-1000} kinds=${*:2}
names=("until ready" "CPU of the operator" "CPU of the API server" "memory") units=(s s s MiB) aims=(0.5 0.1 1 1)
bare_server
broker_up
for what in ${kinds:-scram tls topic}; do
        turn millrace "$what"
        read -ra ours <<<"$measured"
        [ -z "${MILLRACE_STRIMZI:-}" ] || turn strimzi "$what"
        read -ra theirs <<<"$measured"
        for i in "${!names[@]}"; do
                if [ -n "${MILLRACE_STRIMZI:-}" ]; then
                        figure_against "(s) $n $what, ${names[i]}" "${ours[i]}" "${units[i]}" "${theirs[i]}" "${aims[i]}" 0
                else
                        told "(s) $n $what, ${names[i]}" "${ours[i]}" "${units[i]}"
                fi
        done
done
