# Two of three controllers lose their disks. No empty controller formats its disk, and the manual's commands bring back the quorum and
# every message. On a host, both disks were replaced before, and a node that is scaled down keeps its vote while it holds partitions.
# worlds: one-host pods
# needs: combined 3
# leaves: cluster
. "$worlds/manual.sh"

recorded() { res get kafka my-cluster -o json | jq -r '.status.quorum.voters[] | select(.hadData).directoryId'; }
on_disks() { for i in 0 1 2; do in_claim "data-my-cluster-dual-$i" "sed -n s/^directory.id=//p kafka-log$i/meta.properties"; done; }
records_disks() { wait_for 120 "the voters" eval 'same "$(on_disks)" "$(recorded)"'; }
vote_changes() { daemon_log | grep -c voter/; }
recover_says() { { millctl recover-quorum my-cluster "${@:2}" 2>&1 || :; } | contains "$1"; } # TEXT OPTION...
renew() { wait_for 30 "the loss to be seen" millctl start-empty --yes my-cluster-dual-1; }
write() { partitions_get orders 'map(.isrs | length)' '[3,3,3]' && fill orders 100; }

# All of them freeze first, so that Kafka still lists each as in sync.
lose_on_a_host() { # ID...
        local units=("${@/#/kafka@my-cluster-dual-}") i
        h1 systemctl kill -s STOP "${units[@]}"
        for i; do in_claim "data-my-cluster-dual-$i" "rm -r kafka-log$i"; done
        h1 systemctl kill -s KILL "${units[@]}"
}
lose_majority() {
        if on_hosts; then
                lose_on_a_host 1 2 && signal_node KILL my-cluster-dual-0 && kill_daemon
        else
                daemon_kill && kubectl delete --wait=false pvc/data-my-cluster-dual-{1,2} && kubectl delete --grace-period=1 pod/my-cluster-dual-{1,2}-0 &&
                        kubectl wait --for=delete --timeout=5m pvc/data-my-cluster-dual-{1,2} && daemon_up
        fi
}

test_new_disks() {
        local first=$(recorded) changes=$(vote_changes)
        must "a new daemon has seen a topic with a replica on each node" \
                eval 'millctl kafka topics create early -p 1 -r 3 && kill_daemon && millctl wait kafka my-cluster --timeout 5m'
        must "the combined pool is scaled down" res scale kafkanodepool dual --replicas=2
        check "a warning names the topic that keeps the node" warns early
        check "a node with a partition keeps its vote for three rounds" eval 'settles && settles && settles && same "$changes" "$(vote_changes)"'
        must "the node is removed when the topic is gone" eval 'millctl kafka topics delete early --yes && wait_for 90 "its end" lacks dual-2 -- nodes && settled'
        check "the vote of the removed node was removed once" same $((changes + 1)) "$(vote_changes)"
        check "millctl list retained names the kept disk of the removed node" wait_for 30 "the list" outputs data-my-cluster-dual-2 ctl list retained
        must "the kept disk is discarded" eval 'ctl delete-data --yes my-cluster-dual-2 && wait_for 30 "its end" lacks -x data-my-cluster-dual-2 -- claims'
        must "the removed node comes back on a new disk" eval 'settle res scale kafkanodepool dual --replicas=3 && records_disks'
        lose_on_a_host 1
        check "millctl recover refuses while a majority has its disks" recover_says "needs no recovery" --yes
        must "a node that lost its disk votes with a new one" eval 'renew && records_disks && settled'
        check "the status has two new directory ids" same 2 "$(recorded | grep -cvxF -e "$first")"
}

if on_hosts; then test_new_disks; else must "the status records the disks" records_disks; fi
must "a topic with three replicas takes messages" eval 'millctl kafka topics create orders -p 3 -r 3 --set min.insync.replicas=2 && write'
voters=$(recorded)

must "two of three controllers lose their disks, and the daemon is killed" lose_majority
check "a warning reports the lost majority" warns "QuorumLost: 2 of 3"
check "the status keeps the voters of a lost quorum" same "$voters" "$(recorded)"
if on_hosts; then
        unit=kafka@my-cluster-dual-1
        check "the launcher refuses an empty disk" wait_for 60 "the unit" is_state $unit failed
        must "an empty start of one lost node is allowed" renew
        check "the empty start waits for a recovery" wait_for 20 "the plan" eval 'own plan | tee /dev/stderr |
                jq -e "[.steps[] | select(.node == \"my-cluster-dual-1\" and .verb == \"start\")][0].waits | contains(\"millctl recover\")"'
        h1 systemctl restart $unit
        check "the empty node fails when systemd starts it, as at a reboot" wait_for 60 "the unit" is_state $unit failed
        check "the start by systemd has not formatted the empty disk" lacks 'dual-1/.*meta.properties' -- h1 find /var/lib/millrace-data
        CHECK_LINES=80 must "the manual's commands recover the quorum" follow_manual lost-quorum majority
else
        CHECK_LINES=120 must "the manual's commands recover the quorum" follow_manual lost-quorum pods-majority
fi
must "the cluster settles after the recovery" settles
check "the status and the disks have the voters' ids from before the loss" eval 'records_disks && same "$voters" "$(recorded)"'
! on_hosts || check "the daemon logs the recovery's election" says 'topics elect "--unclean"' daemon_log
check "every message has outlasted the recovery" holds orders 300
check "the recovered cluster takes new messages" eval 'write && holds orders 600'
must "the scenario's topic is deleted" millctl kafka topics delete orders --yes
