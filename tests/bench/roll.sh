#!/bin/bash
# (g) Restarting three brokers after a static setting changed, a broker, against doing it by hand: stop, start, wait until it
# is in sync. Taken in turns.
. "$(dirname "$0")/lib.sh"

rounds=${1:-2}
by_daemon=()
by_hand=()
partitions=6

topic() {
        kcat -b h1:9092,h1:9102,h1:9112 -P -t bench <<<"first" && until_true 60 in_sync ||
                die "there is no topic to be in sync with"
}

all_are_new() { # PIDS before
        local now pid
        now=$(pids)
        for pid in $1; do
                [[ " $now " != *" $pid "* && " $now " != *" 0 "* ]] || return 1
        done
}

# Polling would take a processor from the broker that starts, and only in the daemon's turn. So this reads a watch.
wait_for_roll() {
        read -r _ < <(api -N --max-time 300 "http://localhost/apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkas?watch=true" |
                jq --unbuffered -c --argjson partitions "$partitions" '.object |
                        select(.spec.kafka.config["num.partitions"] == $partitions and .status.observedGeneration == .metadata.generation) |
                        [.status.conditions[] | select(.status == "True").type] | select(index("Ready") and (index("Reconciling") | not))')
}

roll_by_daemon() {
        local begin before
        before=$(pids)
        partitions=$((partitions + 1))
        begin=$("$bench/cluster.sh" "$partitions" | place bench.yaml)
        wait_for_roll && all_are_new "$before" && until_true 60 in_sync || die "the roll does not end"
        by_daemon+=("$(difference "$begin" "$EPOCHREALTIME")")
}

roll_by_hand() {
        local begin node
        systemctl stop millraced
        begin=$EPOCHREALTIME
        for node in $brokers; do
                systemctl restart "$(unit "$node")" && until_true 120 in_sync || die "$node does not come back"
        done
        by_hand+=("$(difference "$begin" "$EPOCHREALTIME")")
        systemctl start millraced
        sleep 1
}

settled 60 || note "the cluster does not settle"
topic
for ((round = 1; round <= rounds; round++)); do
        roll_by_daemon
        roll_by_hand
        note "roll: ${by_daemon[-1]} s, by hand ${by_hand[-1]} s"
        settled 60 || note "the cluster does not settle"
done
read -r value reference < <(paste <(printf '%s\n' "${by_daemon[@]}") <(printf '%s\n' "${by_hand[@]}") | middle_pair |
        awk '{printf "%.3f %.3f\n", $1 / 3, $2 / 3}')
figure_against "(g) roll of three brokers, a broker" "$value" s "$reference" 1.1 0.5
