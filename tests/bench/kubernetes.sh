#!/bin/bash
# kubernetes.sh [CLUSTERS...]: (k) the daemon with an API server and its controllers, without machines: clusters of three
# controllers and three brokers, as many at once as each number says (default: 1 10 50), then 1,000 at once. The controllers may
# ask a thousand times a second, and then as often as they do by default. Requests are counted in the server's audit log.
# What stands beside a figure without a bound of its own is what Strimzi 1.2.0 took for the like, with its limits raised
# where it could not do it within its own; its clusters had pods, and were ready. Here no machine runs them, so that nothing is
# ever ready, and who is idle looks again and again whether it is now.
set -uo pipefail
MILLRACE_STACK=${MILLRACE_STACK:-bench}
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"
server_prepare
bench=$MILLRACE_REPOSITORY/tests/bench
. "$bench/lib.sh"
. "$bench/kubernetes-lib.sh"
# Beside a single cluster; beside several a tenth of it is enough.
idle=${MILLRACE_BENCH_IDLE:-600}
trap 'daemon_down; "$kube/kube" down "$MILLRACE_STACK"; rm -rf "$scratch"' EXIT

# --- a fresh server, and a daemon that is somebody of its own

# With few requests a second the controllers take seconds to begin, each after the other.
until_managed() {
        local container="{name: first, image: first}"
        local template="{metadata: {labels: {app: first}}, spec: {containers: [$container]}}"
        local spec="{serviceName: first, selector: {matchLabels: {app: first}}, template: $template}"
        kubectl create -f - >/dev/null <<<"{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: first}, spec: $spec}" ||
                die "no set can be made"
        until_made pods 1
        kubectl delete statefulset first >/dev/null
        until_true 60 are_gone pods || die "the first pod stays"
}

begin() { # [REQUESTS-A-SECOND]: of the controllers
        fresh_server
        "$kube/kube" manage "$MILLRACE_STACK" "$@" || die "the controllers do not start"
        until_managed
        daemon_config "$directory/daemon.conf" "namespaces: [default], lease: {namespace: default, identity: bench}"
}
load() { "$bench/kubernetes-load" "$directory" "$@"; }
are_gone() { prints_nothing kubectl get "$1" -A -o name >/dev/null; } # KIND
are_made() { [ "$(kubectl get "$1" -A --no-headers 2>/dev/null | wc -l)" -ge "$2" ]; } # KIND NUMBER
until_made() { until_true 900 are_made "$1" "$2" || die "$2 $1 are not made"; }
# Polling with kubectl would take a core from the server. The extra pod is that of until_managed.
until_all_pods() { load pods $((6 * $1 + 1)) || die "not all pods are made"; } # CLUSTERS

# What people are told of a start is written five times a second, and is not over with the last pod.
is_quiet() { [ "$(load count "$(difference 5 "$EPOCHREALTIME")" "$EPOCHREALTIME" other)" = 0 ]; }

# --- (a) from applying to the last pod, and (b) when nothing happens any more

against() { # NAME VALUE UNIT STRIMZI
        if [ -n "$4" ]; then figure "$@"; else told "$1" "$2" "$3"; fi
}

rest() { # CLUSTERS STRIMZI: CPU seconds a minute, requests a minute
        local n=$1 first last spent idle_cpu idle=$idle
        [ "$n" = 1 ] || idle=$((idle / 10))
        # No claim gets a disk here, and the daemon warns of that after 30 s.
        sleep 35
        until_true 300 is_quiet || note "it is not quiet after five minutes"
        first=$EPOCHREALTIME spent=$(cpu)
        sleep "$idle"
        last=$EPOCHREALTIME
        idle_cpu=$(awk -v a="$spent" -v b="$(cpu)" -v s="$idle" 'BEGIN {print (b - a) * 60 / s}')
        against "(k) CPU a minute, idle, $n" "$idle_cpu" s "$2"
        figure "(k) requests, idle, but watches and lease, $n" "$(load count "$first" "$last" other)" "" 0
        load others "$first" "$last"
        against "(k) requests a minute, idle, $n" "$(($(load count "$first" "$last") * 60 / idle))" "" "$3"
}

# Sets $took to the seconds until the last pod.
many_and_idle() { # CLUSTERS STRIMZI: seconds, requests, CPU seconds a minute, requests a minute, MiB; our target in MiB
        local n=$1 first last spent
        begin
        daemon_up || die "the daemon does not start"
        sleep 1
        spent=$(cpu)
        first=$(load make "$n" bench)
        until_all_pods "$n"
        sleep 2
        took=$(difference "$first" "$(load last "$first" pods)")
        against "(k) apply to last pod, $n" "$took" s "$2"
        last=$(load last "$first" statefulsets)
        told "(k) apply to last set, $n" "$(difference "$first" "$last")" s
        against "(k) requests for that, $n" "$(load count "$first" "$last")" "" "$3"
        told "(k) most requests in a second of it, $n" "$(load peak "$first" "$last")" ""
        told "(k) CPU for that, $n" "$(difference "$spent" "$(cpu)")" s
        is_quick || rest "$n" "$4" "$5"
        against "(k) RssAnon, $n" "$(anonymous)" MiB "${7:-}"
        against "(k) resident, with libraries, $n" "$(resident)" MiB "$6"
        rm -rf "$scratch/plain" && mkdir "$scratch/plain"
        note "$(load copy "$scratch/plain") objects were made"
}

# The same resources and objects on a fresh server, without the daemon. Prints the seconds until the last pod.
plain_seconds() { # CLUSTERS
        local first applied
        first=$(load make "$1" bench)
        applied=$(difference "$first" "$EPOCHREALTIME")
        first=$(load replay "$scratch/plain") || die "not all could be made by plain requests"
        until_all_pods "$1"
        awk -v a="$applied" -v b="$(difference "$first" "$(load last "$first" pods)")" 'BEGIN {print a + b}'
}

daemon_seconds() { # CLUSTERS
        local first
        daemon_up || die "the daemon does not start"
        sleep 1
        first=$(load make "$1" bench)
        until_all_pods "$1"
        difference "$first" "$(load last "$first" pods)"
        daemon_down
}

# Single runs differ by a third, so the daemon and the plain requests take turns.
by_plain_requests() { # CLUSTERS
        local i
        for i in 1 2 3 4 5; do
                begin >&2
                echo "$took $(plain_seconds "$1")"
                if is_quick || [ "$i" = 5 ]; then break; fi
                begin >&2
                took=$(daemon_seconds "$1") || exit
        done >"$scratch/figures"
        against_pairs "(k) apply to last pod, against plain, $1" s 1.5 <"$scratch/figures"
}

by_default() { # CLUSTERS STRIMZI: seconds, requests
        local first last
        begin 20
        daemon_up || die "the daemon does not start"
        sleep 1
        first=$(load make "$1" bench)
        until_all_pods "$1"
        sleep 2
        against "(k) the same by default, $1" "$(difference "$first" "$(load last "$first" pods)")" s "$2"
        last=$(load last "$first" statefulsets)
        against "(k) requests for that by default, $1" "$(load count "$first" "$last")" "" "$3"
        daemon_down
}

# --- (c) from the start to the first write, and (d) from a changed spec to the first write

# The controllers and the collector are done with the one before, and beside the new one there are as many as each time.
leave() { # CLUSTER
        kubectl delete kafka,kafkanodepools -l "strimzi.io/cluster=$1" >/dev/null 2>&1
        kubectl delete kafka "$1" >/dev/null
        until_true 120 is_without "$1" || die "what $1 has made stays"
        kubectl delete persistentvolumeclaims -l "strimzi.io/cluster=$1" >/dev/null
}
is_without() { # CLUSTER
        prints_nothing kubectl get statefulsets,pods,secrets,configmaps -l "strimzi.io/cluster=$1" -o name >/dev/null
}

ms_to_first() { awk -v a="$1" -v b="$(load first "$@")" 'BEGIN {printf "%.1f\n", (b - a) * 1e3}'; } # SINCE [KIND]

# The first write is a status. The first object follows when the cluster has its keys.
starts() { # CLUSTERS BOUND: beside so many that run
        local i before rounds=7
        ! is_quick || rounds=3
        : >"$scratch/objects"
        for i in $(seq $rounds); do
                daemon_down
                kubectl delete lease millrace >/dev/null
                load make 1 "start-$i" >/dev/null
                before=$EPOCHREALTIME
                daemon_up || die "the daemon does not start"
                # Even the start of a program would take a core from the daemon and the server.
                sleep 1
                load pods 6 "$before" || die "not all pods are made"
                ms_to_first "$before"
                ms_to_first "$before" serviceaccounts >>"$scratch/objects"
                leave "start-$i-1"
        done >"$scratch/figures"
        against "(k) start to first write, beside $1, median" "$(median <"$scratch/figures")" ms "$2"
        note "of $rounds, from $(sort -g "$scratch/figures" | head -n 1) to $(sort -g "$scratch/figures" | tail -n 1) ms"
        told "(k) start to first object, beside $1, median" "$(median <"$scratch/objects")" ms
}

changes() {
        load change bench-1 24 >"$scratch/figures" || die "no changes"
        told "(k) change to first write, median of 24" "$(median <"$scratch/figures")" ms
        note "beyond what a watch of somebody else takes; from $(sort -g "$scratch/figures" | head -n 1) to $(sort -g "$scratch/figures" | tail -n 1) ms"
}

# --- (e) a thousand at once, of which nothing is to be made yet

planned() { [ "$(load planned)" -ge "$1" ]; } # CLUSTERS
thousand() {
        local first last half
        begin
        daemon_up || die "the daemon does not start"
        sleep 1
        first=$(load make 500 early paused)
        until_true 600 planned 500 || die "500 are not planned"
        half=$(anonymous)
        load make 500 late paused >/dev/null
        until_true 600 planned 1000 || die "1,000 are not planned"
        last=$(load last "$first" kafkas)
        told "(k) 1,000 clusters applied to all planned" "$(difference "$first" "$last")" s
        told "(k) requests for that, statuses" "$(load count "$first" "$last")" ""
        told "(k) most requests in a second" "$(load peak "$first" "$last")" ""
        sleep 5
        told "(k) RssAnon, 500" "$half" MiB
        figure_against "(k) RssAnon, 1,000" "$(anonymous)" MiB "$half" 2 1
        kill -0 "$(daemon_pid)" || die "the daemon has ended"
}

# shellcheck disable=SC2048 # the default is three words
for n in ${*:-1 10 50}; do
        case $n in
        1) many_and_idle 1 3.79 110 0.65 150 250 8; is_quick || { starts 1 ""; changes; } ;;
        10) many_and_idle 10 "" "" 2.93 934 279; starts 10 "" ;;
        50) many_and_idle 50 "" "" 2.25 4414 455 56; starts 50 1500 ;;
        1000) ;;
        *) many_and_idle "$n" "" "" "" "" "" ;;
        esac
        daemon_down
        [ "$n" = 1 ] || [ "$n" = 1000 ] || by_plain_requests "$n"
        ! is_quick || continue
        case $n in
        1) by_default 1 3.79 110 ;;
        1000) ;;
        *) by_default "$n" "" "" ;;
        esac
done
[ $# -gt 0 ] && [[ " $* " != *" 1000 "* ]] || thousand
