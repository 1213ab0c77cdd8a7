# The slips of a user with disks, pools and fields, for slips.sh. None destroys a disk that has the only copy of a message.

crash() { allow_gap; exempt "$1"; kill_node "$1" || :; } # NODE
stop() { # NODE
        [[ $1 == *-brokers-* && ! -e $scratch/stopped ]] || allow_gap
        touch "$scratch/stopped" && exempt "$1"
        forbid "$1" && end_node "$1"
}

# "holder" has the topic with one replica, "other" is another broker, and "voter" is the controller or ZooKeeper.
choose() { # WHO: sets $victim
        local holder
        holder=my-cluster-brokers-$(partitions one '.[0].replicas[0]' 2>/dev/null) || return
        case $1 in
        holder) victim=$holder ;;
        other) victim=$(broker_nodes | grep -vx "$holder" | tail -n 1) ;;
        voter) victim=$(nodes | grep -E -- '-(voter|zookeeper)-') ;;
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
                permit_all_but "$victim" && wait_for 120 "the other brokers" eval 'same $((brokers - 1)) "$(brokers_listed)"'
                ;;
        esac
}

request() { remedy try ctl withdraw kafka my-cluster && try ctl "$@"; } # VERB ARGUMENT...
slip_discard() { choose "$1" && bring_into "$2" && request delete-data --yes "$victim"; } # WHO STATE
slip_renew() { choose "$1" && bring_into "$2" && request start-empty --yes "$victim"; }     # WHO STATE
slip_annotate() { choose "$1" && bring_into "$2" && try ask_for_new_disk "$victim"; }
slip_discard_then() { slip_discard "$1" running && linger && bring_into "$2"; } # WHO STATE
slip_discard_all() { for victim in $(broker_nodes); do request delete-data --yes "$victim"; done; }
# A plain start-empty gives up partitions without another replica, so the holder gets none.
slip_lose_disk() { choose "$1" && bring_into "$2" && stop "$victim" && unplug "$victim" && linger; } # WHO STATE
slip_lose_disk_and_renew() { slip_lose_disk other "$1" && request start-empty --yes "$victim"; } # STATE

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
                remedy try ctl delete --no-wait kafkanodepool "new-$pool"
                slip_change "$pool" 's/name: /&new-/' || return
        done
        lose_a_broker
}

slip_power_cut() { allow_gap && exempt all && cut_power; }

# Kafka cannot start or serve with this limit. The first broker can still send heartbeats, and then keeps its partitions.
slip_low_limit() { allow_gap && slip_change brokers 's/storage:/resources: {limits: {cpu: 20m}}, &/' && sleep 60; }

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
                wait_for 300 "$brokers brokers" eval 'same $brokers "$(nodes | grep -c brokers)"'
}

user_slips() {
        local ephemeral="persistent-claim[^}]*/ephemeral"
        printf '%s\n' {discard,renew}\ {holder,other}\ {running,stopped,crashed,last} "discard voter "{running,stopped} \
                "annotate "{holder,other}\ {running,stopped} "discard_then holder "{stopped,crashed} discard_all \
                "lose_disk "{holder,other,voter}" running" "lose_disk_and_renew "{running,crashed,last} power_cut low_limit \
                {delete_pools,rename_pools,mislabel_pool}" brokers" \
                "change brokers s/"{"$ephemeral","$claim/type: jbod, volumes: [{id: 0, &}]",1Gi/1Mi,"1Gi/&, class: typo"}/ \
                "change brokers s/"{"replicas: ./replicas: "{0,1},"\[broker/[controller","Xmx: [0-9]*/Xmx: 300"}/ \
                "change kafka s/"{"(ms: 2592000000|hours: [0-9]+)/minutes: 43200","config: \{/&min.insync.replicas: 3, ","version: ./version: 2"}/ \
                "change three s/"{"replicas: 3/replicas: 1","partitions: 3/partitions: 1","partitions/topicName: other, &"}/ \
                "change one s/"{my-cluster/my-clutser,"replicas: 1/replicas: 5"}/
        if has_zookeeper; then
                printf '%s\n' "change kafka /zookeeper/s/"{"$ephemeral","replicas: 1/replicas: 0"}/ "change kafka s/, zookeeper.*/}/"
        else
                printf '%s\n' {delete_pools,rename_pools}" voter"{," brokers"} "mislabel_pool voter" \
                        "change voter s/"{"$ephemeral","replicas: 1/replicas: 0","\[controller/[broker"}/
        fi
}

# No slip comes twice before all have come once.
deck=()
draw_user_slip() { # sets $step
        [ ${#deck[@]} != 0 ] || mapfile -t deck < <(user_slips)
        draw ${#deck[@]}
        step=${deck[drawn]}
        deck=("${deck[@]:0:drawn}" "${deck[@]:drawn+1}")
}
