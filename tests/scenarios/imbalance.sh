# A fourth broker stays empty until the mode imbalance of autoRebalance levels the brokers, under load and only in a window. The
# daemon is killed during the moves, and one run is enough.
# worlds: one-host
# needs: brokers 3
# leaves: changed

levelling() { # WINDOW
        cluster_brokers 4 2 "maintenanceTimeWindows: ['$1'],
                cruiseControl: {config: {anomaly.detection.interval.ms: 20000}, autoRebalance: [{mode: imbalance}]}"
}
places() { partitions '.*' '.[] | "\(.topic)-\(.partition) \(.replicas | join(","))"' | sort; }
per_broker() { partitions filled '[.[].replicas[]] | group_by(.) | map(length)'; }

must "two topics with two replicas are created" eval 'new_topic counted 6 2 && new_topic filled 12 2'
must "a topic takes 60 MB" fill filled 5000
must "the load starts" load_start counted
must "a fourth broker is added while the window is closed" settle apply levelling '* * * * * ? 2199'
before=$(places)
check "the status names the imbalance and the closed window" warns "than its share; the remedy level-brokers waits: no window"
check "nothing moves outside the window" same "$before" "$(places)"

must "an annotation limits the replication rate" throttle 20Ki
from=$SECONDS
must "the window opens" apply levelling '* * * * * ?'
must "the status announces the rebalance" status_becomes autoRebalance.state RebalanceOnImbalance
must "partitions move" partitions_get filled 'any(.replicas | length > 2)' true
check "a warning says why" warns "LevellingBrokers: a rebalance runs, because broker"
must "the daemon is killed during the moves" kill_daemon
check "the next daemon goes on" status_becomes autoRebalance.state RebalanceOnImbalance
must "an annotation raises the replication rate" throttle 20Mi
must "the rebalance ends" status_becomes autoRebalance.state Idle 480
note "from the open window to level brokers, with a kill of the daemon: $((SECONDS - from)) s"
check "each broker has a quarter of the large topic" same '[6,6,6,6]' "$(per_broker)"
check "the cluster is healthy" verdict_becomes Healthy
check "no throttle or lowered min.insync.replicas remains" moves_left_nothing

check "the brokers count as level, and a second pass plans nothing" eval 'settles && wait_for 60 "the status" lacks_warning "than its share"'
check "it has needed one run" status_is 'remedies["level-brokers"].tries' 1
check "the moved topic has every message" holds filled 60000
load_stop
