#!/bin/bash
# A broker of Kafka 3.4 and a ZooKeeper with SASL and ACLs run in hand-written units. They are adopted, secured, upgraded and migrated
# to KRaft, under a load whose configuration never changes.
# level: gate-hosts
# patience: 2400
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/own-units-lib.sh"

bootstrap=h1:9092

admin() { ctl kafka -b "$bootstrap" "$@"; }
change() { field kafka/my-cluster "del(.status, .metadata.resourceVersion) | $1" | ctl apply -f -; } # JQ-FILTER
eventually() { wait_for 300 "$*" slowly "$@"; }
runs() { h1 pgrep -u "$OWN_USER" -f "$1"; } # COMMAND-REGEX
is_closed() { prints_nothing h1 ss -Hltn "sport = :$1"; } # PORT

# ZooKeeper has a separate transaction log, and a chroot.
install_by_hand() {
        local OWN_OPTIONS=-Djava.security.auth.login.config=/etc/kafka/jaas.conf
        printf '%s { org.apache.zookeeper.server.auth.DigestLoginModule required %s; };\n' \
                Server 'user_kafka="digest"' Client 'username="kafka" password="digest"' | own_write h1 0644 /etc/kafka/jaas.conf
        own_install h1 3.4.1 &&
                own_zookeeper h1 "" dataLogDir=/srv/zookeeper-log authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider &&
                own_broker h1 1 zookeeper.connect=h1:2181/kafka zookeeper.set.acl=true offsets.topic.replication.factor=1
}

identity() {
        h1 sh -c 'grep -h ^cluster.id /var/lib/kafka/meta.properties && grep topic_id /var/lib/kafka/counted-?/partition.metadata' &&
                admin groups describe readers -o json | jq -ce '[.. | objects | select(.committed) | [.partition, .committed]] | select(length > 0)' &&
                admin users list | grep alice
}
is_as_before() { prints "$(cat "$scratch/identity")" identity; }

stage_build() {
        world_up
        must "Kafka is installed by hand" install_by_hand
        must "the hand-written units start" own_start h1 zookeeper kafka
        must "the broker serves" eventually prints 1 brokers_listed
        must "a topic is created before the adoption" admin topics create counted -p 3 -r 1
        must "a SCRAM user is created before the adoption" admin users set alice --new-password-file - <<<a-password
        must "the load starts" load_start counted
        must "a group commits offsets" kcat -q -X auto.offset.reset=earliest -c 20 -G readers counted
        must "ids and offsets are recorded" eval 'identity >"$scratch/identity"'
}

stage_adopt() {
        must "inspect writes the spec" h1 sh -c "millctl adopt inspect >/root/kafka.yaml"
        must "the adoption moves both nodes" ctl adopt start -f /root/kafka.yaml --timeout 15m
        check "the old units have stopped" prints_nothing h1 systemctl list-units --plain --no-legend --state=active kafka.service zookeeper.service
        check "ZooKeeper keeps its user and its jars" runs "$OWN_HOME.*QuorumPeerMain"
        check "the broker keeps its user and its jars" runs "$OWN_HOME.*kafka.Kafka"
}

stage_finish() {
        must "the adoption is finished" ctl procedure finish kafka my-cluster
        must "the adopted cluster is ready" eventually is_settled
        check "the topic is imported" wait_for 60 "the topic" slowly ctl get kafkatopic counted
}

stage_secure() {
        must "the spec asks for mTLS on internal traffic" change '.spec.inherited.internalTraffic = "mtls"'
        must "ZooKeeper opens its TLS port" eventually refuses LISTEN is_closed 2182
        check "the daemon is killed" h1 systemctl kill -s KILL millraced
        must "the secured cluster is ready" eventually is_settled
        check "ZooKeeper's plain port is closed" is_closed 2181
}

stage_upgrade() {
        must "the spec asks for Kafka 3.9" change '.spec.kafka.version = "3.9.1" | .spec.kafka.config."inter.broker.protocol.version" = "3.9"'
        must "the upgraded cluster is ready" eventually is_settled
        check "ZooKeeper runs the new jars" runs "kafka-3.9.1/libs.*QuorumPeerMain"
}

stage_acls() {
        check "ZooKeeper's ACLs hold up the migration" refuses "the daemon goes on" ctl migrate kafka my-cluster --timeout 10s
        check "the status names the option skipACL" wait_for 10 "the reason" warning skipACL
        must "skipACL is set in the spec" change '.spec.zookeeper.config.skipACL = "yes"'
}

stage_migrate() {
        must "the broker moves to KRaft" ctl migrate kafka my-cluster --timeout 30m
        must "the migration is finalized" ctl procedure finish kafka my-cluster --timeout 30m
        must "the migrated cluster is ready" eventually is_settled
        check "ZooKeeper is gone" is_closed 2182
        check "ZooKeeper's snapshots and transaction logs stay after the migration" h1 sh -c 'ls /var/lib/zookeeper/version-2/snapshot.* /srv/zookeeper-log/version-2/log.*'
}

for stage in build adopt finish secure upgrade acls migrate; do
        "stage_$stage"
        check "cluster id, topic id, offsets and user are the same after the stage $stage" wait_for 15 "that" slowly is_as_before
        check "the load goes on after the stage $stage" load_goes_on
        note "$stage has ended after $SECONDS s"
done
check "the status has the original cluster id" status_is clusterId "$(sed -n s/^cluster.id=//p "$scratch/identity")"
load_stop may-fail
