#!/bin/bash
# A user makes slips in a seeded order, while nodes crash and a client writes with acks=all to topics of one, two and three replicas.
# The user takes each slip back and never approves a loss. The cluster must then recover, with every acknowledged message.
# Unless a step crashes a node, or stops a voter or two brokers, the topic with three replicas must take writes without a gap.
# The second step of every twelve adds a broker and rebalances, and the sixth scales down again.
#
#   MILLRACE_SLIPS=N            the number of steps
#   MILLRACE_SLIPS_SEED=N       their order, and the nodes and faults that they meet
#   MILLRACE_SLIPS_ONLY=STEPS   these steps instead, separated by semicolons: "discard holder stopped; resize"
#   KAFKA_VERSION               the release. One before Kafka 4 runs with ZooKeeper
#
# For a run of more than an hour, start this script directly.
# patience: 3600
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=${KAFKA_VERSION:-4.3.1}
export MILLRACE_VERSIONS=$KAFKA_VERSION
. "$(dirname "$0")/../stack/slips.sh"

# --- chance. Bash's RANDOM differs between its versions.

seed=${MILLRACE_SLIPS_SEED:-10768}
draws=0
draw() { draws=$((draws + 1)) && drawn=$((16#$(sha256sum <<<"$seed $draws" | cut -c1-8) % $1)); } # LIMIT: sets $drawn below it
pick() { draw $# && picked=${*:drawn+1:1}; } # WORD...: sets $picked

# --- slips

# A refusal is as good as a wait.
try() { "$@" || echo "refused: $*"; }

# Gives millrace time to act on a slip. How long that is decides only how much a run can find.
linger() { sleep 8 && { ctl wait kafka my-cluster --timeout 12s || :; }; }

# "holder" has the topic with one replica, "other" is another broker, and "voter" is the controller or ZooKeeper.
choose() { # WHO: sets $victim
        local holder
        holder=my-cluster-brokers-$(partitions '.[] | select(.topic == "one").replicas[0].id') || return
        # shellcheck disable=SC2046
        case $1 in
        holder) victim=$holder ;;
        other) pick $(broker_nodes | grep -vx "$holder") && victim=$picked ;;
        voter) victim=$(units | sed -n 's/.*@\(.*-\(voter\|zookeeper\)-[0-9]*\)\.service/\1/p') ;;
        esac
}

bring_into() { # STATE
        local name
        case $1 in
        running) ;;
        stopped) stop "$victim" ;;
        crashed) forbid "$victim" && crash "$victim" ;;
        # It stops as the last one in sync, and the others return.
        last)
                for name in $(broker_nodes | grep -vx "$victim") "$victim"; do
                        stop "$name" || return
                done
                h1 find /run/down -type f ! -name "$victim" -delete &&
                        wait_for 120 "the other brokers" eval 'same $((brokers - 1)) "$(broker_count "$bootstrap")"'
                ;;
        esac
}

slip_discard() { choose "$1" && bring_into "$2" && try ctl discard "$victim"; } # WHO STATE
slip_renew() { choose "$1" && bring_into "$2" && try ctl renew "$victim"; }     # WHO STATE
slip_annotate() { choose "$1" && bring_into "$2" && try ctl annotate kafka my-cluster "strimzi.io/delete-pod-and-pvc=$victim"; }
slip_discard_then() { slip_discard "$1" running && linger && bring_into "$2"; } # WHO STATE
slip_discard_all() { for victim in $(broker_nodes); do try ctl discard "$victim"; done; }
# A plain renew gives up partitions without another replica, so the holder gets none.
slip_lose_disk() { choose "$1" && bring_into "$2" && unplug "$victim" && linger; } # WHO STATE
slip_lose_disk_and_renew() { slip_lose_disk other "$1" && try ctl renew "$victim"; } # STATE

edited() { "spec_$1" | sed -E "$2"; } # RESOURCE EXPRESSION
slip_change() { # RESOURCE EXPRESSION...
        [ "$(edited "$1" "${*:2}")" != "$("spec_$1")" ] || { echo "the expression changes nothing"; return 1; }
        [[ $* != "three "*replicas* ]] || allow_gap
        try apply edited "$1" "${*:2}"
}

# A second node with the same id takes over only while the first is down.
lose_a_broker() { linger && bring_into stopped; }
slip_delete_pools() { choose holder && try ctl delete --no-wait kafkanodepool "$@" && lose_a_broker; } # POOL...
slip_mislabel_pool() { choose holder && slip_change "$1" s/my-cluster/my-clutser/ && lose_a_broker; }  # POOL
slip_rename_pools() { # POOL...
        local pool
        choose holder && try ctl delete --no-wait kafkanodepool "$@" || return
        for pool; do
                slip_change "$pool" 's/name: /&new-/' || return
        done
        lose_a_broker
}

slip_power_cut() { allow_gap && host crash h1 && host boot h1 && client_start; }

# It is no slip, so it is not taken back. A fault meets it while it runs.
slip_resize() {
        brokers=$((7 - brokers))
        apply spec_brokers || return
        [ "$brokers" = 4 ] || return 0
        settled 300 && ctl rebalance my-cluster --timeout 10m && ctl annotate kafkarebalance my-cluster-rebalance strimzi.io/rebalance=approve
}
is_resized() {
        [ "$brokers" = 3 ] || ctl wait kafkarebalance my-cluster-rebalance --timeout 10m || return
        wait_for 300 "replicas on $brokers brokers" eval 'same $brokers "$(broker_nodes | wc -l)"' &&
                wait_for 300 "$brokers brokers" eval 'same $brokers "$(units | grep -c brokers)"'
}

all_slips() {
        printf '%s\n' {discard,renew}\ {holder,other}\ {running,stopped,crashed,last} "discard voter "{running,stopped} \
                "annotate "{holder,other}\ {running,stopped} "discard_then holder "{stopped,crashed} discard_all \
                "lose_disk "{holder,other,voter}" running" "lose_disk_and_renew "{running,crashed,last} power_cut \
                {delete_pools,rename_pools,mislabel_pool}" brokers" \
                "change brokers s/"{"$claim/type: ephemeral","$claim/type: jbod, volumes: [{id: 0, &}]",1Gi/1Mi,"1Gi/&, class: typo"}/ \
                "change brokers s/"{"replicas: ./replicas: "{0,1},"\[broker/[controller",256m/300m}/ \
                "change kafka s/"{"ms: 2592000000/minutes: 43200","config: \{/&min.insync.replicas: 3, ","version: ./version: 2"}/ \
                "change three s/"{"replicas: 3/replicas: 1","partitions: 3/partitions: 1","partitions/topicName: other, &"}/ \
                "change one s/"{my-cluster/my-clutser,"replicas: 1/replicas: 5"}/
        if has_zookeeper; then
                printf '%s\n' "change kafka /zookeeper/s/"{"$claim/type: ephemeral","replicas: 1/replicas: 0"}/ "change kafka s/, zookeeper.*/}/"
        else
                printf '%s\n' {delete_pools,rename_pools}" voter"{," brokers"} "mislabel_pool voter" \
                        "change voter s/"{"$claim/type: ephemeral","replicas: 1/replicas: 0","\[controller/[broker"}/
        fi
}

# No slip comes twice before all have come once.
steps() {
        local i deck=()
        for ((i = 0; i < ${MILLRACE_SLIPS:-10}; i++)); do
                [[ $((i % 12)) != [15] ]] || { echo resize; continue; }
                [ ${#deck[@]} != 0 ] || mapfile -t deck < <(all_slips)
                draw ${#deck[@]}
                echo "${deck[drawn]}"
                deck=("${deck[@]:0:drawn}" "${deck[@]:drawn+1}")
        done
}

add_fault() { # NODE...
        pick none none daemon node
        case $picked in
        daemon) h1 systemctl kill -s KILL millraced && wait_for 60 "the daemon" ctl get kafka my-cluster ;;
        node) pick "$@" && crash "$picked" ;;
        esac
        echo "fault: $picked"
}

take_back() {
        local name
        try ctl withdraw kafka my-cluster
        plug_in && h1 rm -rf /run/down && ctl annotate kafka my-cluster strimzi.io/delete-pod-and-pvc- || return
        for name in $(ctl get kafkanodepools -o json | jq -r '.items[].metadata.name | select(startswith("new-"))'); do
                ctl delete --no-wait kafkanodepool "$name" || return
        done
        apply spec
}

recovers() {
        settled 300 && ctl wait kafkatopic "${topics[@]}" --timeout 10m && wait_for 120 "all replicas to be in sync" is_in_sync && takes_writes
}

play() { # SLIP ARGUMENT...
        local nodes
        mapfile -t nodes < <(units | sed 's/.*@//; s/\.service//')
        "slip_$1" "${@:2}" && add_fault "${nodes[@]}" || return
        if [ "$1" = resize ]; then is_resized; else linger && take_back; fi
}

step() { # NUMBER WORDS
        local words status=0 start=$SECONDS
        read -ra words <<<"$2"
        mark
        begin_service
        check "step $1 is played: $2" play "${words[@]}" || status=1
        grep -aE '^(fault|refused): |disk( back)?$' "$scratch/check" | cut -c1-200 | sed 's/^/# /'
        check "step $1: the cluster recovers" recovers || status=1
        check "step $1: every acknowledged message is read" wait_for 30 "the messages" reads_all || status=1
        note "$((SECONDS - start)) s. $(tail -n 1 "$scratch/wait")"
        if [ ! -e "$scratch/gap" ]; then
                note "$(had_no_gap)"
                check "step $1: a topic that can spare a broker took writes all the time" had_no_gap || status=1
        fi
        [ "$status" = 0 ] || journal_says . | uniq | tail -n 60 | cut -c1-300 | sed 's/^/# /'
        return "$status"
}

if [ -n "${MILLRACE_SLIPS_ONLY:-}" ]; then IFS=';' read -ra chosen <<<"$MILLRACE_SLIPS_ONLY"; else mapfile -t chosen < <(steps); fi
note "seed $seed, Kafka $KAFKA_VERSION"
host_with_package h1
set_up "the client" client_build
set_up "the faults" faults_prepare
check "the cluster is applied" apply spec
check "the cluster and its topics become ready" eval 'settled 300 && ctl wait kafkatopic "${topics[@]}" --timeout 10m' || bail "there is no cluster"
check "the client starts, and the cluster takes its writes" eval 'client_start && recovers' || bail "nothing is written"
for i in "${!chosen[@]}"; do
        step $((i + 1)) "${chosen[i]# }" || bail "repeat this with MILLRACE_SLIPS_SEED=$seed MILLRACE_SLIPS=$((i + 1))"
done
