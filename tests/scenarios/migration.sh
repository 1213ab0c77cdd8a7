# The ZooKeeper example migrates to KRaft by the manual's commands, under a load and a consumer group. The daemon is killed during a
# first migration, which is undone from its last reversible step. After the second, the old file is refused, and Kafka 4 follows.
# The cluster also holds transactions, a compacted topic and tiered segments.
# worlds: one-host
# releases: 3.9.1 4.3.2
# builds: tiers
# needs: nothing
# leaves: changed

. "$worlds/state.sh"
. "$worlds/manual.sh"

cluster_example() {
        printf '    %s\n' "authorization: {type: simple, superUsers: [ANONYMOUS]}" "${tiered_fields[@]}" >"$scratch/fields"
        printf '      %s\n' "${state_options[@]}" "log.cleaner.dedupe.buffer.size: 4194304" >"$scratch/options"
        example kafka-persistent | sed -e "/^  kafka:/r $scratch/fields" -e "/^    config:/r $scratch/options"
        resource KafkaUser ann "authentication: {type: scram-sha-512}, quotas: {producerByteRate: 1000000, requestPercentage: 50},
                authorization: {type: simple, acls: [{resource: {type: topic, name: counted}, operations: [Read, Write]}]}"
}
consume() { group_read counted -f '%p %o\n' "$@" >>"$scratch/group"; } # OPTION...
clients_go_on() { # WHEN
        check "the producer and the consumer group make progress $1" eval 'load_goes_on && consume -c 100'
        check "no write has failed $1" load_never_failed
        state_is_kept "$1"
}

must "the brokers get a plugin for tiered storage" tiers_prepare
cluster_up example
id=$(status clusterId)
must "a user with an ACL, a quota and a password is ready" wait_for 60 "the user" is_resource_ready kafkauser/ann
must "the load starts" eval 'millctl kafka topics create counted -p 3 -r 3 && load_start counted'
state_start 3 offsets pipeline transaction compacted tiered
clients_go_on "with ZooKeeper"
check "a migration cannot be finished before it has begun" refuses "no procedure of" ctl procedure finish kafka my-cluster
must "millctl migrate times out, and leaves the migration to the daemon" refuses "the daemon goes on" ctl migrate kafka my-cluster --timeout 2s
for phase in CopyingMetadata SwitchingBrokers; do
        must "the migration reaches $phase" status_becomes procedure.phase $phase 600
        check "the record of $phase has the user's ACL, quota and credential" status_is 'procedure.data.metadata | [.[] | keys[] | select(test("ann"))] | length' 3
        must "the daemon is killed in $phase" kill_daemon
done
must "the restarted daemon brings the migration to KRaftPostMigration" status_becomes kafkaMetadataState KRaftPostMigration 600
clients_go_on "after the first migration"
must "a topic is created in the state KRaftPostMigration" millctl kafka topics create meanwhile -p 2 -r 3

must "the manual's command undoes the migration" follow_manual migration migration-back
check "the state is ZooKeeper after the rollback" status_is kafkaMetadataState ZooKeeper
check "no controller or controller claim remains after the rollback" wait_for 30 "their end" lacks controller -- eval 'nodes && claims'
check "ZooKeeper has the topic that KRaft created" partitions_have meanwhile length 2
clients_go_on "after the rollback"

must "the manual's commands migrate to KRaft again and finalize" eval 'follow_manual migration migration-begin && follow_manual migration migration-end'
before=$(processes)
must "the migrated cluster settles" settles
check "the state is KRaft, and no ZooKeeper runs" eval 'status_is kafkaMetadataState KRaft && lacks zookeeper -- nodes'
check "ZooKeeper's claims stay, and can be discarded" eval 'claims | grep -x data-my-cluster-zookeeper-0 && ctl delete-data --yes my-cluster-zookeeper-0'
check "the old ZooKeeper spec is refused after the migration" refuses "cannot go back" apply cluster_example
check "a finished migration cannot be undone" refuses "no procedure of" ctl procedure undo kafka my-cluster
check "no node restarts for the KRaft spec or for the refused ZooKeeper spec" eval 'settles && still_run "$before"'
clients_go_on "after the second migration"

must "the manual's commands upgrade the migrated cluster" follow_manual migration migration-upgrade
check "the upgraded cluster can go back to Kafka 3" status_becomes upgrade.keeps 3.9-IV0 120
clients_go_on "with Kafka 4"
check "the migrated cluster has kept its id" status_is clusterId "$id"
check "the migrated cluster has the topic of the first migration" partitions_have meanwhile length 2
load_stop
check "the consumer group has read each message once" eval 'consume -e && same "$(read_all counted -f "%p %o\n" | sort | cksum)" "$(sort "$scratch/group" | cksum)"'
