# Where the nodes of my-cluster are on several hosts, and what the daemon says of these hosts.

described() { own describe | jq -r "$@"; } # JQ-ARGUMENT...
nodes_on() { described --arg host "$1" '[.nodes[] | select(.host == $host) | .name] | sort | join(" ")'; } # HOST
states_on() { described --arg host "$1" '[.nodes[] | select(.host == $host) | .state] | unique | join(" ")'; } # HOST
are() { same "$2" "$(states_on "$1")"; } # HOST STATE
units_on() { on "$1" systemctl list-units --plain --no-legend --state=active,activating 'kafka@*' 'zookeeper@*' | cut -d' ' -f1; } # HOST
pids_on() { local name && for name; do running_units "$name" | sort | cut -d' ' -f2; done | xargs; } # HOST...
has_data_on() { ls "$(root_of "$1")"/var/lib/millrace-data/*/data/* >/dev/null; } # HOST

host_is() { is "host/$1" '.status.conditions[]? | select(.type == "Ready").reason' "$2"; } # HOST STATE
host_becomes() { wait_for "${3:-60}" "$1 to be $2" host_is "$1" "$2"; } # HOST STATE [SECONDS]
survives_a_host() { wait_for 60 "the verdict" says "survives the loss of any one host" ctl describe kafka my-cluster; }
# Each of these hosts has one node of each pool, and of ZooKeeper.
is_spread() { # HOST...
        local pool='(.name | sub("-[0-9]+$"; ""))'
        same "$(described --arg hosts "$*" "[(.nodes | map($pool) | unique[]) + \" \" + (\$hosts | split(\" \")[])] | sort[]")" \
                "$(described "[.nodes[] | $pool + \" \" + .host] | sort[]")"
}

# Only the daemon's link is cut, so the nodes of that host keep serving.
link_cut() { on "$1" nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; tcp dport 22 drop; }'; } # HOST
link_mend() { on "$1" nft delete table inet cut; } # HOST

# The load of a cluster with a plain listener and three brokers.
load_begin() { find_bootstrap && new_topic load 3 3 && load_start load; }
is_in_sync() { partitions_have "$1" '[.[] | (.isrs | length) == (.replicas | length)] | unique' '[true]'; } # TOPIC
