#!/bin/bash
# A plain-text cluster of Kafka 3.6 with ZooKeeper runs in hand-written units on three hosts. It is adopted, secured, upgraded and
# migrated, and ends on Kafka 4, under a counting producer whose configuration never changes.
# With MILLRACE_KEEP, MILLRACE_STAGES="secure upgrade" goes on with those stages.
# patience: 5400
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/own-units-lib.sh"

export MILLRACE_STACK_DISK=16g
version=${1:-3.6.2} n=${2:-3}
mapfile -t hosts < <(seq -f h%g "$n")
bootstrap=$(seq -s, -f h%g:9092 "$n")

everywhere() { # FUNCTION ARGUMENT...: it gets the host first
        local name
        for name in "${hosts[@]}"; do "$1" "$name" "${@:2}" || return; done
}
client() { ctl kafka -b "$bootstrap" "$@"; }
has() { same "$2" "$(ctl get kafka my-cluster -o json | jq -r ".status.$1")"; } # PATH VALUE
change() { ctl get kafka my-cluster -o json | jq "del(.status, .metadata.resourceVersion) | $1" | ctl apply -f -; } # JQ-FILTER
eventually() { wait_for 300 "$*" slowly "$@"; }
runs() { on "$1" pgrep -u "$OWN_USER" -f "$2"; } # HOST COMMAND-REGEX
is_closed() { prints_nothing on "$1" ss -Hltn "sport = :$2"; } # HOST PORT

# ZooKeeper has ids that millrace would not choose, a separate transaction log, and a chroot. A single one has SASL and ACLs.
install_by_hand() { # HOST
        local member=("${1#h}0" dataLogDir=/srv/zookeeper-log server.{10=h1,20=h2,30=h3}:2888:3888)
        local OWN_OPTIONS='' broker=()
        if [ "$n" = 1 ]; then
                member=("" "${member[1]}" authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider)
                broker=(zookeeper.set.acl=true) OWN_OPTIONS=-Djava.security.auth.login.config=/etc/kafka/jaas.conf
                printf '%s { org.apache.zookeeper.server.auth.DigestLoginModule required %s; };\n' \
                        Server 'user_kafka="digest"' Client 'username="kafka" password="digest"' | own_write "$1" 0644 /etc/kafka/jaas.conf
        fi
        own_install "$1" "$version" && own_zookeeper "$1" "${member[@]}" &&
                own_broker "$1" "${1#h}" "zookeeper.connect=${bootstrap//9092/2181}/kafka" "${broker[@]}" \
                        {default,offsets.topic}.replication.factor="$n" min.insync.replicas=$((n / 2 + 1))
}

identity() {
        h1 sh -c 'grep -h ^cluster.id /var/lib/kafka/meta.properties && grep topic_id /var/lib/kafka/counted-?/partition.metadata' &&
                client groups describe readers -o json | jq -ce '[.. | objects | select(.committed) | [.partition, .committed]] | select(length > 0)' &&
                client users list | grep alice
}
is_as_before() { prints "$(h1 cat /root/identity)" identity; }

stage_build() {
        hosts_fresh "${hosts[@]}"
        must "Kafka is installed by hand" everywhere install_by_hand
        must "the hand-written ZooKeeper and Kafka units start" eval 'everywhere own_start zookeeper && everywhere own_start kafka'
        must "all brokers serve" eventually prints "$n" broker_count "$bootstrap"
        must "a topic is created before the adoption" client topics create counted -p 3 -r "$n"
        must "a SCRAM user is created before the adoption" client users set alice --new-password-file - <<<a-password
        KEYS=16 DELIVERY_TIMEOUT=900000 must "the producer starts" producer start h1 "$bootstrap" counted 5
        must "a group commits offsets" h1 timeout 200 kcat -q -b "$bootstrap" -X auto.offset.reset=earliest -c 20 -G readers counted
        must "ids and offsets are recorded" eval 'identity >"$(root_of h1)/root/identity"'
        [ "$n" = 1 ] || must "the hosts are added" ctl host add "${hosts[@]/#/root@}"
}

stage_adopt() {
        must "inspect writes the spec" h1 sh -c "millctl adopt inspect ${hosts[1]:+${hosts[*]}} >/root/kafka.yaml"
        must "the adoption starts" ctl adopt start --no-wait -f /root/kafka.yaml
        must "the adoption reaches the phase Adopted" eventually has procedure.phase Adopted
        check "the old units have stopped" prints_nothing everywhere on systemctl list-units --plain --no-legend --state=active kafka.service zookeeper.service
        check "ZooKeeper keeps its user and its jars" everywhere runs "$OWN_HOME.*QuorumPeerMain"
        check "the brokers keep their user and their jars" everywhere runs "$OWN_HOME.*kafka.Kafka"
}

stage_finish() {
        must "the adoption is finished" ctl procedure finish kafka my-cluster
        must "the adopted cluster is ready" eventually is_settled
        check "the topic is imported" wait_for 60 "the topic" slowly ctl get kafkatopic counted
}

stage_secure() {
        must "the spec asks for mTLS on internal traffic" change '.spec.inherited.internalTraffic = "mtls"'
        must "the first ZooKeeper member opens its TLS port" eventually refuses LISTEN everywhere is_closed 2182
        check "the daemon is killed" h1 systemctl kill -s KILL millraced
        must "the secured cluster is ready" eventually is_settled
        check "ZooKeeper's plain port is closed" everywhere is_closed 2181
        [ "$n" = 1 ] || check "ZooKeeper's members accept only TLS from each other" everywhere on sh -c \
                'journalctl -u "zookeeper@*" -o cat | grep "Creating .* quorum server socket" | tail -n 1 | grep TLS-only'
}

stage_upgrade() {
        must "the spec asks for Kafka 3.9" change '.spec.kafka.version = "3.9.1" | .spec.kafka.config."inter.broker.protocol.version" = "3.9"'
        must "the upgraded cluster is ready" eventually is_settled
        check "ZooKeeper runs the new jars" everywhere runs "kafka-3.9.1/libs.*QuorumPeerMain"
}

stage_scale() {
        must "the spec asks for a second ZooKeeper member" change '.spec.zookeeper.replicas = 2'
        must "the larger ensemble is ready" eventually is_settled
        check "the new ZooKeeper member runs" is_state "$(zookeeper 1)" active
        must "the spec goes back to one ZooKeeper member" change '.spec.zookeeper.replicas = 1'
        must "the smaller ensemble is ready" eventually is_settled
}

stage_acls() {
        check "ZooKeeper's ACLs hold up the migration" refuses "the daemon goes on" ctl migrate kafka my-cluster --timeout 10s
        check "the status names the option skipACL" wait_for 10 "the reason" warning skipACL
        must "skipACL is set in the spec" change '.spec.zookeeper.config.skipACL = "yes"'
}

stage_migrate() {
        must "the brokers move to KRaft" ctl migrate kafka my-cluster --timeout 30m
        must "the migration is finalized" ctl procedure finish kafka my-cluster --timeout 30m
        must "the migrated cluster is ready" eventually is_settled
        check "ZooKeeper is gone" everywhere is_closed 2182
        check "ZooKeeper's snapshots and transaction logs stay after the migration" everywhere on sh -c 'ls /var/lib/zookeeper/version-2/snapshot.* /srv/zookeeper-log/version-2/log.*'
}

stage_four() {
        must "the spec asks for Kafka 4" change '.spec.kafka += {version: "4.3.1", metadataVersion: "4.3"}'
        must "the cluster reaches metadata version 4.3-IV0" eventually has kafkaMetadataVersion 4.3-IV0
        must "the cluster is ready on Kafka 4" eventually is_settled
        check "the status has the original cluster id" has clusterId "$(h1 sed -n s/^cluster.id=//p /root/identity)"
        check "the producer ends" producer stop h1
        check "no acknowledged message was lost" producer report h1
        note "$(tail -n 1 "$scratch/check")"
}

for stage in ${MILLRACE_STAGES:-build adopt finish secure upgrade migrate four}; do
        from=$(seconds)
        "stage_$stage"
        check "cluster id, topic id, offsets and user are the same after the stage $stage" wait_for 15 "that" slowly is_as_before
        note "$stage: $(since "$from") s, longest gap $(producer gap h1 "${from%.*}") s"
done
