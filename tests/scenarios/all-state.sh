# A cluster holds committed offsets, an exactly-once pipeline, an open transaction, a compacted topic, a share group and tiered
# segments. Kafka's own clients read the same after a roll, a rebalance, a scale-down, a lost disk, a stop and an upgrade.
# worlds: one-host
# releases: 4.2.1 4.3.1
# builds: tiers
# needs: nothing
# leaves: changed

. "$worlds/state.sh"

# Broker 2 replaces broker 1, so it gets all its state by moves, and once more after the loss of its disk.
new=my-cluster-more-2
# Without these factors, the third broker would change their defaults, and so restart the others.
the_kafka() { # [FIELDS-OF-KAFKA]
        kafka_resource "$(printf '%s, ' "${state_options[@]}") min.insync.replicas: 1,
                default.replication.factor: 2, offsets.topic.replication.factor: 2,
                transaction.state.log.replication.factor: 2, transaction.state.log.min.isr: 1,
                share.coordinator.state.topic.replication.factor: 2, share.coordinator.state.topic.min.isr: 1,
                share.coordinator.state.topic.num.partitions: 2, group.share.heartbeat.interval.ms: 1000,
                group.share.min.heartbeat.interval.ms: 1000, rlmm.config.remote.log.metadata.topic.replication.factor: 2" "${tiered_fields[0]}${1:+, $1}"
}
cluster_full() { pool dual 1 "controller, broker" && pool more 1 broker && the_kafka ""; }
lose_disk() { # NODE
        ctl hold "$1" && h1 systemctl mask "kafka@$1" && signal_node KILL "$1" && h1 systemctl stop "kafka@$1" &&
                h1 rm -r "/var/lib/millrace-data/data-$1" && h1 systemctl unmask "kafka@$1" && ctl release "$1"
}
all_is_kept() { # LEADER WHEN
        check "broker $1 takes the lead $2" state_ask lead "$1"
        state_is_kept "$2"
        check "the verdict is Healthy $2" status_becomes verdict.state Healthy 20
}

must "the brokers get a directory for tiered storage" tiers_prepare
cluster_up full
state_start 2 offsets pipeline transaction compacted share tiered
state_is_kept "in the new cluster"
check "Kafka has created its four topics" partitions_have '__.*' 'map(.topic) | unique | join(" ")' \
        "__consumer_offsets __remote_log_metadata __share_group_state __transaction_state"

before=$(processes)
must "the cluster rolls" eval 'ctl restart kafka my-cluster && wait_for 120 "the roll" has_restarted "$before" && settled'
all_is_kept 1 "after the roll"

before=$(processes_of dual-0)
must "a third broker is added" settle ctl scale kafkanodepool more --replicas=2
must "a rebalance runs" eval 'ctl rebalance my-cluster --timeout 5m && ctl rebalance my-cluster approve --timeout 8m && settled'
check "the rebalance has moved replicas to the new broker" partitions_have '.*' 'any(.replicas | index(2))' true
all_is_kept 2 "after the rebalance"

must "broker 1 is removed" eval 'annotate kafkanodepool more "strimzi.io/remove-node-ids=[1]" &&
        ctl scale kafkanodepool more --replicas=1 && ctl wait kafka my-cluster --timeout 8m && lacks more-1 -- nodes'
find_bootstrap
check "the remaining brokers have each partition" partitions_get '.*' 'map(.isrs | sort) | unique' '[[0,2]]' 20
check "scaling has not restarted broker 0" still_run "$before"
all_is_kept 2 "after the scale-down"

must "the broker that leads all partitions crashes and loses its disk" lose_disk $new
check "the plan names the lost disk" plan_says "data-$new has lost its data"
must "the broker starts empty, and catches up" eval 'ctl start-empty $new --yes && ctl wait kafka my-cluster --timeout 8m'
all_is_kept 2 "after the lost disk"

must "the cluster stops" eval 'ctl stop kafka my-cluster --timeout 8m && prints_nothing processes'
must "the cluster starts" settle ctl start kafka my-cluster
all_is_kept 0 "after the stop"

before=$(processes) release=4.3.1
must "the cluster is upgraded" eval 'settle apply the_kafka "metadataVersion: 4.3-IV0" && status_becomes kafkaMetadataVersion 4.3-IV0 && has_restarted "$before"'
all_is_kept 2 "after the upgrade"
check "a second pass plans nothing" settles
