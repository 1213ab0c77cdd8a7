#!/bin/bash
# (p) A roll of three combined nodes in real pods, with aliases against without. A client writes 100 messages a second to three
# partitions. The longest wait for an acknowledgement is 0 if none took over a second.
MILLRACE_STACK=${MILLRACE_STACK:-bench}
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/lib.sh"
poll_pauses=(.2) # the waits are timed
declare -A took waits

is_busy() { ! is_ready my-cluster; }
rests() { wait_for 300 "the cluster" is_ready my-cluster; }

roll() { # ALIASES ROUND
        local before begin
        # The last start must not delay this roll.
        sleep 25
        before=$(processes) begin=$EPOCHREALTIME
        merge kafka/my-cluster "{\"spec\": {\"kafka\": {\"config\": {\"queued.max.requests\": $((600 + $2))}}}}" &&
                wait_for 60 "the roll" is_busy && rests || return
        took[$1]+=" $(difference "$begin" "$EPOCHREALTIME")"
        has_restarted "$before" && load_goes_on && note "aliases $1: rolls of${took[$1]} s; load $(cut -d' ' -f1 /proc/loadavg)"
}

measure() { # ALIASES
        local round
        machines_up && pods_config && sed -i "s/^platform_config:/&\n  aliases: $1/" "$scratch/millraced.yaml" && daemon_up &&
                apply cluster_combined 3 && rests && find_bootstrap && new_topic load 3 3 && load_start load -r 100 || return
        for ((round = 1; round <= ${MILLRACE_BENCH_ROUNDS:-2}; round++)); do
                roll "$1" "$round" || return
        done
        waits[$1]=$(longest_wait)
        load=(load)
        load_is_kept && load_never_failed && daemon_down
}

{ measure true && measure false; } >&2 || die "the rolls could not be measured"
figure_against "(p) roll of three pods with aliases" "$(xargs -n1 <<<"${took[true]}" | median)" s "$(xargs -n1 <<<"${took[false]}" | median)" 0.5 0
figure "(p) longest wait of a client" "${waits[true]}" s "${waits[false]}"
