#!/bin/bash
# A member of ZooKeeper that has discarded its data votes for nobody before it has followed a leader. A known broker does not start
# on an empty disk, whatever was removed with the data. The data of nodes that are gone stays until the user discards it.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=3.9.1 MILLRACE_VERSIONS=3.9.1
spec=$scratch/spec.yaml
data=/var/lib/millrace-data
ensemble_make() { # BROKERS
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1beta2" "kind: Kafka" "metadata: {name: my-cluster}" "spec:" \
                "  kafka:" "    version: 3.9.1" "    replicas: $1" "    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}" \
                "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]" "    storage: {type: persistent-claim, size: 1Gi}" \
                "    config: {offsets.topic.replication.factor: 1}" \
                "  zookeeper:" "    replicas: 3" "    jvmOptions: {-Xms: 64m, -Xmx: 128m, -XX: {TieredStopAtLevel: 1}}" \
                "    storage: {type: persistent-claim, size: 1Gi}" >"$spec"
}
zookeeper_says() { h1 journalctl -u "$(zookeeper "$1")" --no-pager -o cat --since "@$mark" | grep -E -- "$2"; } # NUMBER REGEX
follows() { zookeeper_says "$1" 'FOLLOWING - LEADER ELECTION TOOK|LEADING - LEADER ELECTION TOOK'; } # NUMBER
option() { h1 grep -c db.autocreate=false "/etc/millrace/nodes/my-cluster-zookeeper-$1/zoo.cfg"; } # NUMBER
says() { own plan | jq -r '.steps[] | select(.waits) | "\(.verb) \(.subject) waits: \(.waits)"' | contains "$1"; } # TEXT

test_ensemble() {
        ensemble_make 2
        check "three members and two brokers are applied" eval 'ctl apply -f - <"$spec"'
        check "they become ready" settled 300 || bail "there is no ensemble"
        check "a new ensemble elects at once" same "0 0 0" "$(echo $(option 0) $(option 1) $(option 2))"
        mark
        check "a member is told to give its data up" ctl discard my-cluster-zookeeper-1
        check "its claim goes" tells "Normal Removed my-cluster-zookeeper-1: *data-my-cluster-zookeeper-1*"
        calm "it begins anew"
        check "it waits for a leader with data" same "0 1 0" "$(echo $(option 0) $(option 1) $(option 2))"
        check "and has followed one" follows 1
        test_votes
        calm "the daemon is back"
}

# Without the option these two would be a majority, and what only the third one has would be lost.
test_votes() {
        h1 systemctl stop millraced
        h1 systemctl stop 'kafka@*' 'zookeeper@*'
        h1 sh -c "rm -rf $data/data-my-cluster-zookeeper-1/data/data/version-2"
        sleep 1
        mark
        h1 systemctl start --no-block "$(zookeeper 0)" "$(zookeeper 1)"
        check "a member is empty" wait_for 60 "its word" zookeeper_says 1 "Unexpected empty data tree"
        sleep 15
        check "with one that has data it elects nobody" eval 'fails follows 0 && fails follows 1'
        h1 systemctl start --no-block "$(zookeeper 2)"
        check "with two that have it follows" wait_for 60 "a leader" follows 1
        h1 systemctl restart "$(zookeeper 1)"
        check "it starts again from what it has got" is_state "$(zookeeper 1)" active
        h1 systemctl start millraced
}

# The daemon is there, is away, and the node is held: each time something else is removed with the data.
test_known() {
        local claim=$data/data-my-cluster-kafka-1 unit
        unit=$(kafka 1)
        h1 systemctl stop "$unit"
        h1 sh -c "rm -rf $claim/claim.json $claim/data/*"
        check "the disk of a known broker is emptied, and with it what told of it" wait_for 60 "the reason" says "the disk of a known node is empty"
        sleep 65
        check "it stays down" fails is_state "$unit" active
        check "and does so without the daemon" eval 'h1 systemctl stop millraced; fails h1 systemctl start "$unit"'
        h1 systemctl start millraced
        check "it is renewed" ctl renew my-cluster-kafka-1
        calm "it begins anew"
        check "it is held" ctl hold my-cluster-kafka-1
        h1 systemctl stop "$unit"
        h1 rm -rf "$claim"
        sleep 10
        check "it is released" ctl release my-cluster-kafka-1
        check "its claim is gone" wait_for 60 "the reason" says "data-my-cluster-kafka-1 has lost its data"
        sleep 10
        check "it stays down" fails is_state "$unit" active
        check "it is renewed" ctl renew my-cluster-kafka-1
        calm "it begins anew"
}

test_kept() {
        ensemble_make 1
        check "a broker is not wanted any more" eval 'ctl apply -f - <"$spec"'
        check "it goes" wait_for 180 "its end" fails h1 test -e /etc/millrace/nodes/my-cluster-kafka-1
        calm "a broker gone"
        check "its data stays" h1 test -d "$data/data-my-cluster-kafka-1"
        check "its certificate does not" fails ctl secret get my-cluster-kafka-1 -o /root/none
        check "describe shows it" eval 'ctl describe kafka my-cluster | contains "data-my-cluster-kafka-1"'
        check "discard lists it" eval 'ctl discard | contains "data-my-cluster-kafka-1"'
        check "it is told to go" ctl discard my-cluster-kafka-1
        check "it is gone" wait_for 30 "its end" fails h1 test -e "$data/data-my-cluster-kafka-1"
        deleted_soon "the ensemble"
        check "what is kept of a cluster that is gone is named" eval '{ ctl discard no-such-node 2>&1 || :; } | contains "my-cluster-zookeeper-2"'
        check "and listed" eval 'ctl discard | contains "data-my-cluster-zookeeper-2"'
        check "and goes when told" ctl discard my-cluster-zookeeper-2
        check "it is gone" wait_for 30 "its end" fails h1 test -e "$data/data-my-cluster-zookeeper-2"
}

host_with_package h1
test_ensemble
test_known
test_kept
