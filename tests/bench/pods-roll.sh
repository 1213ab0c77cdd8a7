#!/bin/bash
# (p) A roll of three combined nodes in real pods, with aliases against without. A Java client writes 100 messages a second to three
# partitions. A gap is the longest time for which one partition acknowledged nothing.
MILLRACE_STACK=${MILLRACE_STACK:-bench}
. "$(dirname "$0")/../cluster/nodes-lib.sh"
. "$(dirname "$0")/lib.sh"
poll_pauses=(.2) # the waits are timed
brokers=3 load_options='--repeating-keys, "30",'
declare -A took gaps

longest_gap() { # FROM-LINE
        tail -n "+$1" "$scratch/acks" | sed -n 's/.*"timestamp":\([0-9]*\),"name":"producer_send_success".*"partition":\([0-9]*\).*/\1 \2/p' |
                awk '$2 in last && $1 - last[$2] > gap {gap = $1 - last[$2]} {last[$2] = $1} END {printf "%.2f\n", gap / 1000}'
}
is_ready() { condition Ready | contains "True " && [[ $(condition Reconciling) != True* ]]; }
rests() { # SECONDS
        local limit=$((SECONDS + $1))
        until is_ready >/dev/null; do [ "$SECONDS" -lt "$limit" ] && sleep 1 || return; done
}

roll() { # ALIASES ROUND
        local line begin
        # The last start must not delay this roll.
        sleep 25
        line=$(wc -l <"$scratch/acks") begin=$EPOCHREALTIME
        roll_begin $((600 + $2)) && wait_for 60 "the roll" eval '! is_ready' && rests 600 || return
        took[$1]+=" $(difference "$begin" "$EPOCHREALTIME")"
        roll_end && goes_on && gaps[$1]+=" $(longest_gap "$line")"
        note "aliases $1: rolls of${took[$1]} s, gaps of${gaps[$1]} s; load $(cut -d' ' -f1 /proc/loadavg)"
}

measure() { # ALIASES
        local round
        daemon_config && sed -i "s/^platform_config:/&\n  aliases: $1/" "$scratch/millraced.yaml" && daemon_up || return
        sed '/name: \(tls\|mtls\|scram\|outside\),/d; s/^      default.replication/      num.partitions: 3\n&/' "$specs/kraft-combined.yaml" >"$spec"
        kubectl apply -f "$spec" && rests 600 && RATE=100 load_begin || return
        for ((round = 1; round <= ${MILLRACE_BENCH_ROUNDS:-2}; round++)); do
                roll "$1" "$round" || return
        done
        load_end && nothing_lost && cluster_end "after the measured rolls" && daemon_down
}

nodes_up 1 4.3.1
{ measure true && measure false; } >&2 || die "the rolls could not be measured"
figure_against "(p) roll of three pods with aliases" "$(xargs -n1 <<<"${took[true]}" | median)" s "$(xargs -n1 <<<"${took[false]}" | median)" 0.5 0
figure_against "(p) longest gap of a client" "$(xargs -n1 <<<"${gaps[true]}" | sort -g | tail -1)" s "$(xargs -n1 <<<"${gaps[false]}" | sort -g | tail -1)" 1 0
