# A member of ZooKeeper that has discarded its data votes for nobody before it has followed a leader. A known broker does not start
# on an empty disk, whatever was removed with the data. The data of nodes that are gone stays until the user discards it.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 3.9.1

broker=my-cluster-kafka-1
data=/var/lib/millrace-data
zookeepers=3 claim="type: persistent-claim, size: 1Gi"

cluster_ensemble() { kafka_resource "offsets.topic.replication.factor: 1" "replicas: $1, $jvm, storage: {$claim}"; } # BROKERS
member_logs() { h1 journalctl -u "$(zookeeper "$1")" --no-pager -o cat --since "@$mark" | grep -E -- "$2"; }        # NUMBER REGEX
elected='(FOLLOWING|LEADING) - LEADER ELECTION TOOK'
has_a_leader() { member_logs "$1" "$elected"; }                 # NUMBER
has_no_leader() { lacks -E "$elected" -- member_logs "$1" .; } # NUMBER
wait_for_a_leader() { for i in 0 1 2; do count_of db.autocreate=false node_file "my-cluster-zookeeper-$i" zoo.cfg; done | xargs; }
waits_for() { own plan | jq -r '.steps[].waits // empty' | contains "$1"; } # TEXT
# The grace period is over after the sleep.
stays_down() { sleep 3 && two_rounds && is_down "$(kafka 1)"; }
is_discarded() { ctl delete-data --yes "$1" && wait_for 30 "its end" h1 test ! -e "$data/data-$1"; } # NODE

test_member() {
        check "no member of a new ensemble waits for a leader" same "0 0 0" "$(wait_for_a_leader)"
        mark
        must "a member is told to discard its data" ctl delete-data --yes my-cluster-zookeeper-1
        must "the member's claim is removed, and the cluster settles" eval \
                'tells "Normal Removed my-cluster-zookeeper-1: *data-my-cluster-zookeeper-1*" && settles'
        check "only the discarded member waits for a leader with data" same "0 1 0" "$(wait_for_a_leader)"
        check "the discarded member has followed a leader" has_a_leader 1
}

# Without db.autocreate=false these two would be a majority, and what only the third one has would be lost.
test_votes() {
        h1 sh -c "systemctl stop millraced && systemctl stop 'kafka@*' && systemctl stop 'zookeeper@*'"
        in_claim data-my-cluster-zookeeper-1 "rm -r data/version-2"
        sleep 1 # a mark has whole seconds
        mark
        h1 systemctl start --no-block "$(zookeeper 0)" "$(zookeeper 1)"
        must "a member starts empty, and gets the other's vote" wait_for 60 "the vote" eval \
                'member_logs 1 "Unexpected empty data tree" && member_logs 1 "Notification.*n.sid:1,"'
        sleep 5 # an election takes 200 ms once the votes are in
        check "an empty member and one with data elect no leader" eval 'has_no_leader 0 && has_no_leader 1'
        h1 systemctl start --no-block "$(zookeeper 2)"
        check "an empty member follows when two have data" wait_for 60 "a leader" has_a_leader 1
        check "the emptied member restarts after it has followed a leader" eval 'h1 systemctl restart "$(zookeeper 1)" && is_state "$(zookeeper 1)" active'
        must "the cluster settles when the daemon is back" eval 'h1 systemctl start millraced && settles'
}

test_known_broker() {
        h1 sh -c "systemctl stop millraced && systemctl stop $(kafka 1) && rm -rf $data/data-$broker/claim.json $data/data-$broker/data/*"
        check "a known broker does not start on an empty disk without the daemon" eval 'refuses "Job for" h1 systemctl start "$(kafka 1)" &&
                wait_for 5 "the journal" says "the disk of a known node is empty" h1 journalctl -u "$(kafka 1)" -n 20 -o cat'
        h1 systemctl start millraced
        check "the plan says that a known broker's disk is empty" wait_for 60 "the reason" waits_for "the disk of a known node is empty"
        check "the daemon does not start a known broker on an empty disk" stays_down
        must "the broker with an empty disk starts when it is renewed" eval 'ctl start-empty --yes "$broker" && settles'
        must "a held broker loses its whole claim, and is released" eval \
                'ctl hold "$broker" && h1 systemctl stop "$(kafka 1)" && h1 rm -r "$data/data-$broker" && two_rounds && ctl release "$broker"'
        check "the plan says that a claim has lost its data" wait_for 60 "the reason" waits_for "data-$broker has lost its data"
        check "the daemon does not start a broker whose claim is lost" stays_down
        must "the broker with a lost claim starts when it is renewed" eval 'ctl start-empty --yes "$broker" && settles'
}

test_kept() {
        must "a broker is scaled down" eval 'apply cluster_ensemble 1 && wait_for 180 "its end" h1 test ! -e "/etc/millrace/nodes/$broker" && settles'
        check "a removed broker's data stays" h1 test -d "$data/data-$broker"
        check "a removed broker's certificate goes" is_absent ctl secret get "$broker" -o /root/none
        check "describe shows a removed broker's claim" outputs "data-$broker" ctl describe kafka my-cluster
        check "discard lists a removed broker's claim" outputs "data-$broker" ctl discard
        check "a removed broker's claim can be discarded" is_discarded "$broker"
        must "the cluster is deleted within a minute and a half" eval 'cluster_ensemble 1 | ctl delete --timeout 90s -f - && wait_for 10 "the units to go" no_units'
        check "the discard of an unknown node names a deleted cluster's nodes" refuses my-cluster-zookeeper-2 ctl delete-data --yes no-such-node
        check "discard lists a deleted cluster's claims" outputs data-my-cluster-zookeeper-2 ctl discard
        check "a deleted cluster's claim can be discarded" is_discarded my-cluster-zookeeper-2
}

cluster_up ensemble 2
test_member
test_votes
configure millraced "grace_seconds: 2"
test_known_broker
test_kept
