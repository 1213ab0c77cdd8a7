#!/bin/bash
# Release 0.3 begins a migration, a move and an adoption, each on a fresh host and under a counting producer. It is stopped in the
# middle, and this version ends the work without a further restart. MILLRACE_STAGES="move adoption" chooses among them.
# level: gate-hosts
# patience: 2400
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/../stack/upgrades.sh"
. "$(dirname "$0")/own-units-lib.sh"

# That release knows no peers on hosts.
outside_clients='' bootstrap=h1:9092

request() { annotate kafka my-cluster "$1"; } # KEY=VALUE
describes() { own describe | jq -e --arg kind "$1" 'any(.procedures[]; .kind == $kind)'; } # KIND
# How often systemd has started each unit, in one line.
start_counts() { # UNIT...
        local unit
        for unit; do h1 journalctl -q -o cat -u "$unit" | matching -c '^Started '; done | xargs
}
most_replicas() { h1 kcat -L -J -b h1:9092 -t "$1" | jq '[.topics[].partitions[].replicas | length] | max'; } # TOPIC

two_brokers() {
        local common='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi}'
        ctl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: my-cluster}, spec: {
                kafka: {version: 3.9.1, replicas: 2, listeners: [{name: plain, port: 9092, type: internal, tls: false}], $common},
                zookeeper: {replicas: 1, $common}}}" && settled 300
}

# The condition must still hold when the earlier release has stopped.
upgrade_when() { # KIND WHAT CONDITION
        must "$2" wait_for 200 "that" eval "$3"
        must "the earlier release is stopped in the middle of the procedure" eval "h1 systemctl stop millraced && $3"
        must "this version is installed" upgrade_host
        must "the upgraded daemon starts" h1 systemctl start millraced
        check "the upgraded daemon describes the procedure in progress" wait_for 30 "the procedure" describes "$1"
}

stage_migration() {
        must "the cluster runs under load" eval 'two_brokers && ctl kafka topics create counted -p 2 -r 2 && load_start counted'
        check "the migration begins, and millctl stops following it" refuses "the daemon goes on" ctl migrate kafka my-cluster --timeout 2s
        must "the brokers begin to switch" wait_for 300 "that phase" status_is procedure.phase SwitchingBrokers
        upgrade_when Migration "one broker has restarted for the migration" 'start_counts "$(kafka 0)" "$(kafka 1)" | grep -xE "2 3|3 2"'
        must "the migration reaches AwaitingApproval after the upgrade" wait_for 300 "the last reversible step" status_is procedure.phase AwaitingApproval
        must "the finish annotation completes the migration to KRaft" eval 'request millrace.io/procedure=finish && wait_for 300 KRaft status_is kafkaMetadataState KRaft'
        must "ZooKeeper is removed" wait_for 100 "its end" lacks zookeeper -- units
        check "each broker has restarted twice, the controller once, and ZooKeeper never" \
                prints "3 3 2 1" start_counts "$(kafka 0)" "$(kafka 1)" kafka@my-cluster-controller-2.service "$(zookeeper 0)"
}

stage_move() {
        must "the cluster runs under load" eval 'two_brokers && ctl kafka topics create counted large -p 2 -r 1 && load_start counted'
        must "each broker gets 20 MB" h1 sh -ec 'for p in 0 1; do seq -f %01000g 20000 | kcat -P -b h1:9092 -t large -p $p -X batch.size=50000; done'
        must "a slow scale-down begins" eval 'request millrace.io/replication-throttle=20Ki && ctl scale kafka my-cluster --replicas 1'
        upgrade_when Moves "a partition moves" 'prints 2 most_replicas large'
        check "the partition still moves after the upgrade" prints 2 most_replicas large
        must "the replication throttle is raised" request millrace.io/replication-throttle=20Mi
        must "the emptied broker is removed" wait_for 200 "its end" lacks kafka-1 -- units
        check "no node has restarted" prints "1 1 1" start_counts "$(kafka 0)" "$(kafka 1)" "$(zookeeper 0)"
        check "the large topic has every message" same 40000 "$(h1 kcat -C -q -e -b h1:9092 -t large | wc -l)"
        check "no throttle remains" lacks throttled -- options_of brokers
}

stage_adoption() {
        set_up "Kafka in own units" eval 'own_install h1 3.9.1 && own_zookeeper h1 "" && own_broker h1 0 offsets.topic.replication.factor=1'
        must "Kafka runs in hand-written units" eval 'own_start h1 zookeeper kafka && wait_for 100 "the broker" prints 1 brokers_listed'
        must "a producer writes to the cluster in hand-written units" eval 'ctl kafka -b h1:9092 topics create counted -p 2 -r 1 && load_start counted'
        must "the adoption begins" h1 sh -c 'millctl adopt inspect >/root/kafka.yaml && millctl adopt start --no-wait -f /root/kafka.yaml'
        upgrade_when Adoption "one node has its new unit" 'same 1 "$(units | wc -l)"'
        must "the adoption reaches the phase Adopted after the upgrade" wait_for 200 "the last reversible step" status_is procedure.phase Adopted
        must "the finish annotation completes the adoption" eval 'request millrace.io/procedure=finish && wait_for 100 "the end" status_is procedure null'
        check "each node has started once in its old unit, and once in its new one" prints "1 1 1 1" start_counts {kafka,zookeeper}{.service,'@*'}
}

earlier_build 1377447d
for stage in ${MILLRACE_STAGES:-migration move adoption}; do
        check_prefix="$stage: "
        earlier_on_hosts world_up
        "stage_$stage"
        before=$(all_pids)
        calm "the cluster is ready"
        check "no node restarts after the procedure has ended" kept_running "$before"
        # With one broker and ZooKeeper, librdkafka may give up during its restart.
        load_stop "$([ "$stage" != adoption ] || echo may-fail)"
done
