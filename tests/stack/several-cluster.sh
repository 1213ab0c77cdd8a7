# A cluster my-cluster on several hosts, under load from the host "client"; sourced after lib.sh, cluster.sh and several.sh.
# $brain is the host with the daemon, and $spec the cluster's file.

brain=h1 outside_clients=yes
spec=$scratch/spec.yaml
h1() { on "$brain" "$@"; }

# --- where nodes are

described() { own describe | jq -r "$@"; } # JQ-ARGUMENT...
nodes_on() { described --arg host "$1" '[.nodes[] | select(.host == $host) | .name] | sort | join(" ")'; } # HOST
states_on() { described --arg host "$1" '[.nodes[] | select(.host == $host) | .state] | unique | join(" ")'; } # HOST
are() { same "$2" "$(states_on "$1")"; } # HOST STATE
units_on() { on "$1" systemctl list-units --plain --no-legend --state=active,activating 'kafka@*' 'zookeeper@*' | cut -d' ' -f1; } # HOST
pids_on() { # HOST...
        local name unit
        for name; do
                for unit in $(units_on "$name"); do on "$name" systemctl show -P MainPID "$unit"; done
        done | xargs
}
host_state() { host_field "$brain" "$1" '.status.conditions[]? | select(.type == "Ready") | .reason'; } # HOST
host_is() { same "$2" "$(host_state "$1")"; } # HOST STATE
becomes() { wait_for 60 "$1 to be $2" host_is "$1" "$2"; } # HOST STATE
survives() { wait_for 60 "the verdict" eval 'ctl describe kafka my-cluster | contains "survives the loss of any one host"'; }
# Each of these hosts has one node of each role.
is_spread() { # HOST...
        same "$(described --arg hosts "$*" '[(.nodes | map(.role) | unique[]) as $role | $hosts | split(" ")[] | "\($role) \(.)"] | sort[]')" \
                "$(described '[.nodes[] | "\(.role) \(.host)"] | sort[]')"
}

# --- load

load_begin() { # HOST...
        host up client && REBOOTSTRAP=yes REPLICATION=3 DELIVERY_TIMEOUT=$(((700 + 2 * ${MILLRACE_APART:-100}) * 1000)) \
                producer start client "$(printf '%s:9092\n' "$@" | paste -sd,)" load "${RATE:-}"
}
acked_more() {
        local n
        n=$(producer acked client)
        sleep 1
        [ "$(producer acked client)" -gt "$n" ]
}
load_goes_on() { wait_for 90 "acknowledgements" acked_more; }
note_gap() { note "$1: longest gap $(producer gap client "$mark") s"; } # WHAT
load_end() {
        check "the producer ends" producer stop client
        check "no acknowledged message was lost" producer report client
        note "$(tail -n 1 "$scratch/check")"
}

# --- scenarios

scenario_first_commands() {
        local from
        from=$(seconds)
        check "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c || bail "there are no hosts"
        check "millctl get hosts shows an added host as online, with its zone" eval 'ctl get hosts | grep -E "^h2 +True +Online +b +0 +ok +[0-9]"'
        check "the plan names the host that a node goes to" eval 'ctl plan -f - <"$spec" | contains "it goes to h3: "'
        check "the cluster is applied" ctl apply -f - <"$spec"
        check "the cluster on three hosts becomes ready" settled 300
        note "from fresh machines to Ready: $(since "$from") s"
        check "each host has one node of each role" is_spread h1 h2 h3
        check "a client of the standard port on h3 finds three brokers" eval 'same 3 "$(broker_count h3:9092)"'
        check "millctl describe says that the new cluster survives the loss of a host" survives
        check "a second pass plans nothing" second_pass
}

scenario_power() { # HOST OTHER...: not the brain
        local before
        before=$(pids_on "${@:2}")
        mark
        host crash "$1"
        check "$1 is Offline after it loses power" becomes "$1" Offline
        check "the nodes of a host without power are in the state 'unknown'" wait_for 30 "the nodes" are "$1" unknown
        check "the load goes on while a host has no power" load_goes_on
        check "the daemon restarts while a host has no power" h1 systemctl restart millraced
        check "the restarted daemon still lists the nodes of $1 as unknown" wait_for 30 "the nodes" are "$1" unknown
        check "the daemon plans nothing while a host has no power" wait_for 30 "an empty plan" unplanned
        check "$1 boots after a power loss" host boot "$1"
        calm "the cluster settles after $1 has power again"
        check "a host's power loss restarts no node on the other hosts" same "$before" "$(pids_on "${@:2}")"
        note_gap "$1 without power"
}

scenario_power_of_brain() {
        mark
        host crash "$brain"
        check "the load goes on while the control host has no power" load_goes_on
        check "the control host boots after a power loss" host boot "$brain"
        calm "the cluster settles after the control host has power again"
        note_gap "$brain without power"
}

scenario_network() { # HOST
        mark
        host cut "$1"
        [ "$1" = "$brain" ] || check "$1 is Offline after it loses its network" becomes "$1" Offline
        sleep 12 # longer than a broker's session
        check "the load goes on while $1 has no network" load_goes_on
        host join "$1"
        calm "the cluster settles after $1 has its network again"
        note_gap "$1 without network"
}

scenario_clock() { # HOST
        local root
        root=$(root_of "$1")
        cc -shared -fPIC -DSKEW_SEC=3600 -o "$root/usr/lib/skew.so" "$MILLRACE_REPOSITORY/tests/stack/skew.c" -ldl || bail "skew.c"
        echo /usr/lib/skew.so >"$root/etc/ld.so.preload"
        check "$1 boots with a clock that is an hour ahead" eval "host poweroff $1 && host boot $1"
        calm "the cluster settles with one host's clock an hour ahead"
        [ "$1" = "$brain" ] || check "millctl get hosts shows a clock skew of an hour" eval "ctl get hosts | grep -E '^$1 .* \+(3599|360[01])s '"
        rm "$root/etc/ld.so.preload"
        check "$1 boots with the right time" eval "host poweroff $1 && host boot $1"
        calm "the cluster settles after the host's clock is corrected"
}

scenario_disk() { # HOST
        local node nodes
        nodes=$(nodes_on "$1")
        host crash "$1"
        rm -rf "$(root_of "$1")"/var/lib/millrace-data/*
        check "$1 boots with an empty disk" host boot "$1"
        check "the plan reports the empty disk of a known node" wait_for 60 "the reason" eval 'plans | contains "the disk of a known node is empty"'
        for node in $nodes; do
                check "$node is renewed" ctl start-empty --yes "$node"
        done
        calm "the cluster settles after nodes with empty disks are renewed"
}

# Only the daemon's link is cut, so the nodes of that host keep serving.
link_filter() { on "$1" nft "$2" table inet cut; } # HOST add|delete
link_cut() { link_filter "$1" add && on "$1" nft 'add chain inet cut in { type filter hook input priority 0; tcp dport 22 drop; }'; }
has_restarted() { differs "$1" "$(pids_on h1 h2 h3)"; } # PIDS
scenario_partition_in_roll() { # HOST
        local before
        before=$(pids_on h1 h2 h3)
        mark
        sed -i 's/^    config:/&\n      queued.max.requests: 400/' "$spec"
        check "a spec with a new static setting is applied" ctl apply -f - <"$spec"
        check "the roll for the static setting restarts a first node" wait_for 60 "the first restart" has_restarted "$before"
        check "the daemon's link to $1 is cut during a roll" link_cut "$1"
        check "$1 is Offline after its link is cut during a roll" becomes "$1" Offline
        check "the roll waits for the offline host, and describe names the host" wait_for 120 "the reason" eval "condition Reconciling | contains True && own describe | contains 'host $1 is offline'"
        sleep 5 # the restart that had begun
        before=$(pids_on h1 h2 h3)
        sleep 30
        check "no node restarts while the roll waits for the offline host" same "$before" "$(pids_on h1 h2 h3)"
        link_filter "$1" delete
        calm "the roll ends after the host's link is restored"
        note_gap "the roll"
}

scenario_roll() {
        mark
        sed -i 's/-Xms: 64m/-Xms: 72m/' "$spec"
        check "a spec with a new initial heap size is applied" ctl apply -f - <"$spec"
        check "an event reports the first restart for the new heap size" tells "Normal Restarted *"
        calm "the roll for the new heap size ends"
        note_gap "the roll"
}

scenario_drain_without_room() { # HOST
        local nodes
        nodes=$(nodes_on "$1")
        mark
        check "the drain of $1 is accepted while no other host is free" ctl host drain "$1"
        check "a drained host reaches the state Drained without a free host" wait_for 120 "the drain" host_is "$1" Drained
        check "the nodes of a drained host stay assigned to it when no host is free" same "$nodes" "$(nodes_on "$1")"
        check "a drained host keeps its nodes' data when no host is free" eval "ls $(root_of "$1")/var/lib/millrace-data/*/data/* >/dev/null"
        check "the load goes on while a host is drained" load_goes_on
        check "millctl host undrain succeeds on the drained host" ctl host undrain "$1"
        calm "the cluster settles after the host is undrained"
        note_gap "the drain of $1"
}

scenario_drain_to() { # HOST NEW
        local nodes before
        nodes=$(nodes_on "$1")
        before=$(pids_on $(described '[.nodes[].host] | unique[]'))
        host_fresh "$2"
        check "$2 is added" ctl host add "root@$2" --zones "$(host_field "$brain" "$1" .status.zone)"
        calm "the cluster settles after a host is added"
        check "adding a host restarts no node" same "$before" "$(pids_on $(described '[.nodes[].host] | unique[]'))"
        mark
        check "the drain of $1 is accepted while another host is free" ctl host drain "$1"
        check "the nodes of the drained host move to $2" wait_for 400 "the move" eval "same '$nodes' \"\$(nodes_on $2)\""
        check "the cluster settles after the nodes move to a new host" settles 400
        check "no data is left on $1 after its nodes have moved" prints_nothing ls "$(root_of "$1")/var/lib/millrace-data"
        note_gap "the move from $1 to $2"
        check "the drained host $1 is removed" ctl host remove "$1"
}

second_replacement_waits() { # HOST
        link_cut "$1"
        check "$1 is Offline after its link is cut during a replacement" becomes "$1" Offline
        check "a second host replacement is refused while the first runs" refuses "one host at a time" on "$brain" millctl host replace "$1" root@client
        link_filter "$1" delete
}

scenario_replace() { # LOST NEW OTHER
        local nodes
        nodes=$(nodes_on "$1")
        mark
        host crash "$1"
        check "$1 is Offline after a crash, before it is replaced" becomes "$1" Offline
        host_fresh "$2"
        ctl hold "${nodes%% *}" >/dev/null
        check "$2 replaces the lost host" wait_for 30 "the brokers to notice" ctl host replace "$1" "root@$2"
        check "the nodes of the lost host are assigned to $2" wait_for 60 "the nodes" eval "same '$nodes' \"\$(nodes_on $2)\""
        second_replacement_waits "$3"
        ctl release "${nodes%% *}" >/dev/null
        check "the cluster settles after a host is replaced" settles 400
        check "describe says that the cluster survives a host's loss after a replacement" survives
        note_gap "the replacement of $1"
}

scenario_lost_host_returns() { # LOST
        check "the replaced host $1 boots again" host boot "$1"
        check "the old nodes on a replaced host are stopped when it returns" wait_for 120 "the units to go" prints_nothing units_on "$1"
        check "a replaced host that returns keeps its old data" eval "ls $(root_of "$1")/var/lib/millrace-data/*/data/* >/dev/null"
        calm "the cluster settles after a replaced host returns"
        check "the replaced host $1 is removed" ctl host remove "$1"
}

# The hosts boot MILLRACE_APART seconds apart. The default stands for ten minutes: it is longer than every timeout of a start.
scenario_cold_start() { # HOST...
        local name
        h1 systemctl disable -q millraced
        host crash "$@"
        for name; do
                check "$name is powered on, without the daemon" host boot "$name"
                [ "$name" = "${*: -1}" ] || sleep "${MILLRACE_APART:-100}"
        done
        check "all three brokers are listed after a cold start without the daemon" wait_for 120 "the brokers" eval "same 3 \"\$(broker_count $1:9092)\""
        check "the load goes on after a cold start without the daemon" load_goes_on
        h1 systemctl enable -q --now millraced
        calm "the cluster settles once the daemon runs after a cold start"
}

scenario_new_brain() { # HOST ALL...
        local before
        before=$(pids_on "${@:2}")
        check "millctl backup saves the daemon's state" h1 sh -c 'umask 077; echo several-hosts-passphrase >/root/pass; millctl backup --passphrase-file /root/pass /root/state'
        cp -p "$(root_of "$brain")"/root/{pass,state} "$(root_of "$1")/root/"
        old_brain=$brain
        brain=$1
        check "the backup is restored on $1" ctl restore --passphrase-file /root/pass /root/state
        check "the daemon starts on the new control host, and takes over" says "This is the control host now" ctl host promote
        calm "the cluster settles under the new control host"
        check "the move to a new control host restarts no node" same "$before" "$(pids_on "${@:2}")"
        check "the former control host's daemon sees the new control host as not ready" wait_for 30 "the refusal" eval "same False \"\$(host_ready $old_brain $1)\""
        on "$old_brain" systemctl disable -q --now millraced
}

scenario_five_hosts() { # NEW NEW
        host_fresh "$@"
        check "two more hosts are added" ctl host add "root@$1" "root@$2" --zones a,b
        sed -i '0,/replicas: 3/s//replicas: 5/' "$spec"
        check "a spec with five brokers is applied" ctl apply -f - <"$spec"
        check "the cluster settles with five brokers" settles 400
        check "each of the five brokers has its own host" same 5 "$(described '[.nodes[] | select(.role == "kafka") | .host] | unique | length')"
}

scenario_all() {
        local name
        hosts_fresh h1 h2 h3
        scenario_first_commands
        check "a producer starts" load_begin h1 h2 h3
        scenario_partition_in_roll h3
        scenario_power h2 h1 h3
        scenario_power h3 h1 h2
        scenario_power_of_brain
        for name in h1 h2 h3; do
                scenario_network "$name"
                scenario_disk "$name"
                scenario_clock "$name"
        done
        scenario_cold_start h3 h2 h1
        scenario_drain_without_room h2
        scenario_new_brain h2 h1 h2 h3
        scenario_replace h1 h4 h3
        scenario_lost_host_returns h1
        scenario_drain_to h3 h5
        check "each remaining host has one node of each role" is_spread h2 h4 h5
        scenario_five_hosts h6 h7
        load_end
}
