#!/bin/bash
# Clusters in shapes of their own: controllers apart from brokers that have several disks, on Kafka 3.9 and then on two releases
# of Kafka 4; three nodes of both roles, on these three. A disk is added and given up again, a broker leaves, a release follows
# another; and disks that are foreign, or have lost what they held, stop their node and nobody else's.
. "$(dirname "$0")/../worlds/one-host.sh"

export MILLRACE_VERSIONS="3.9.1 4.1.2 4.3.1"
data=/var/lib/millrace-data
spec=$scratch/spec.yaml

change() { sed -i "$1" "$spec" && apply_spec; } # SED
pid() { property "$(unit "$1")" MainPID; }
step_waits() { own plan | jq -r '.steps[] | select(.waits) | "\(.verb) \(.subject) waits: \(.waits)"' | contains "$1"; } # TEXT
disks() { h1 grep -h "^log.dirs=" "/etc/millrace/nodes/my-cluster-$1/server.properties" | tr ',' '\n' | grep -c .; } # NODE
has_disks() { same "$2" "$(disks "$1")"; } # NODE NUMBER
meta() { h1 sh -c "sed -n 's/^$2=//p' $data/$1/data/kafka-log*/meta.properties"; } # CLAIM KEY
# Ports are remembered, so a cluster that follows another one has others.
bootstrap() { ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers'; }
controller_address() { h1 sed -n 's/^controller.quorum.*=\(.*@\)\{0,1\}\([^,@]*\)$/\2/p' /etc/millrace/nodes/my-cluster-controller-2/server.properties; }
tool() { java_tool "$@" 2>&1; }
# TLS 1.3 tells only after the handshake that a certificate was missing, so the connection is kept for a while.
as_operator="-cert /root/operator/cluster-operator.crt -key /root/operator/cluster-operator.key"
secret_files_of_operator() {
        h1 sh -c "umask 077; millctl secret get my-cluster-cluster-operator-certs -o /root/operator && millctl secret get my-cluster-cluster-ca-cert -o /root/operator" >/dev/null
}
controllers_answer() { # OPTIONS
        h1 sh -c "sleep 2 | timeout 20 openssl s_client -connect $(controller_address) -CAfile /root/operator/ca.crt -verify_return_error $1" >"$scratch/tls" 2>&1
        cat "$scratch/tls"
        contains "Verify return code: 0 (ok)" <"$scratch/tls" && ! grep -E 'alert|:error:' "$scratch/tls"
}
voters() { tool org.apache.kafka.tools.MetadataQuorumCommand --bootstrap-server "$(bootstrap)" describe --status | grep -o '^CurrentVoters.*'; }
quorum_of() { # NUMBER
        local seen
        seen=$(voters)
        same "$1" "$(grep -oE '"id": *[0-9]+|[[,] *[0-9]+ *[],]' <<<"$seen" | wc -l)" || { echo "$seen"; return 1; }
}
down() { h1 systemctl stop "$(unit "$1")"; } # NODE
refused() { # NODE STATUS: what the launcher step_waits when it is started by hand, while the daemon is away
        h1 systemctl start "$(unit "$1")"
        wait_for 30 "$1 to give up" ended_with "$1" "$2"
}
ended_with() { same "$2" "$(property "$(unit "$1")" ExecMainStatus)"; } # NODE STATUS
journal_says() { h1 journalctl -u "$(unit "$1")" -n 20 --no-pager -o cat | contains "$2"; } # NODE TEXT

config='offsets.topic.replication.factor: 2, transaction.state.log.replication.factor: 2, default.replication.factor: 2, min.insync.replicas: 1, broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500'
heap='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}'
pool() { # NAME REPLICAS ROLES STORAGE
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1' 'kind: KafkaNodePool' \
                "metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}}" \
                "spec: {replicas: $2, roles: [$3], $heap, storage: $4}"
}
kafka_kraft() { # VERSION CONFIG
        printf '%s\n' 'apiVersion: kafka.strimzi.io/v1' 'kind: Kafka' 'metadata: {name: my-cluster}' \
                "spec: {kafka: {version: $1, listeners: [{name: plain, port: 9092, type: internal, tls: false}], config: {$2}}}"
}

# --- controllers apart from brokers, Kafka 3.9

test_dedicated() {
        local from
        export KAFKA_VERSION=3.9.1
        {
                kafka_kraft 3.9.1 "$config, unclean.leader.election.enable: true"
                pool controller 3 controller '{type: persistent-claim, size: 1Gi}'
                pool broker 2 broker '{type: jbod, volumes: [{id: 0, type: persistent-claim, size: 1Gi}]}'
        } >"$spec"
        from=$(seconds)
        check "3.9.1: three controllers and two brokers are applied" apply_spec
        calm "3.9.1: three controllers and two brokers become ready"
        note "Ready after $(since "$from") s"
        check "3.9.1: the dedicated controllers are a quorum of three" quorum_of 3
        check "clients see two brokers, and no controller among them" eval 'same 2 "$(broker_count $(bootstrap))"'
        secret_files_of_operator
        check "a controller's port accepts the operator's certificate" controllers_answer "$as_operator"
        check "a controller's port refuses a client without a certificate" refuses "SSL alert" controllers_answer ""
        check "3.9.1: messages are written and read with dedicated controllers" passes "$(bootstrap)" demo
        check "a broker's disk has the broker's node id" same 0 "$(meta data-0-my-cluster-broker-0 node.id)"
        check "the disks of a broker and a controller have the same cluster id" same "$(meta data-0-my-cluster-broker-0 cluster.id)" "$(meta data-my-cluster-controller-2 cluster.id)"
}

# Who may lead is decided by controllers that were started with another value, and that are no brokers.
test_unclean() {
        local before
        before=$(all_pids)
        check "a spec that turns off unclean leader election is applied" change 's/unclean.leader.election.enable: true/unclean.leader.election.enable: false/'
        calm "the cluster settles with unclean leader election off"
        check "turning off unclean leader election restarts no node" same "$before" "$(all_pids)"
        check "a topic is created with broker 1 as its preferred leader" tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --create --topic unclean --replica-assignment 1:0
        ctl hold my-cluster-broker-0
        down broker-0
        check "the stopped broker 0 leaves the in-sync replicas" wait_for 60 "that" partition_is "leader 1, .*isrs: 1\$"
        check "a message is written while broker 0 is down" eval 'h1 sh -c "echo one | kcat -P -b $(bootstrap) -t unclean"'
        ctl hold my-cluster-broker-1
        down broker-1
        ctl release my-cluster-broker-0
        check "the partition has no leader while its only in-sync replica is down" wait_for 120 "that" partition_is "leader -1,"
        sleep 10
        check "the out-of-sync broker 0 is still not elected ten seconds later" partition_is "leader -1,"
        ctl release my-cluster-broker-1
        calm "the cluster settles after both brokers are released"
        check "the message written while broker 0 was down can still be read" eval 'same one "$(h1 kcat -C -q -e -o beginning -b "$(bootstrap)" -t unclean)"'
        check "the topic for unclean leader election is deleted" tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --delete --topic unclean
}
partition_is() { h1 kcat -L -m 5 -b "$(bootstrap)" -t unclean | grep "partition 0, $1"; } # PATTERN

# Brokers hand over before they go, which needs the controllers: without them each would wait for minutes.
test_poweroff() {
        local from took
        mark
        from=$(seconds)
        check "the host is shut down" host poweroff h1
        took=$(since "$from")
        note "the host was off after $took s"
        check "the host with brokers and controllers shuts down in under 60 s" [ "${took%.*}" -lt 60 ]
        check "the host boots after the shutdown" host boot h1
        calm "the cluster settles after the host was shut down"
        check "no controller began to stop before the last broker had stopped" controllers_went_last
}
ended() { h1 journalctl -u "kafka@my-cluster-$1-*" --no-pager -o short-unix --since "@$mark" | sed -n "s/^\([0-9.]*\) .* systemd\[1\]: $2 .*/\1/p" | sort -n; } # POOL WORD
controllers_went_last() {
        local last first
        last=$(ended broker Stopped | head -n 2 | tail -n 1)
        first=$(ended controller Stopping | head -n 1)
        echo "the last broker had stopped at $last, the first controller began to at $first"
        awk -v a="$last" -v b="$first" 'BEGIN {exit !(a > 0 && a <= b)}'
}

test_disks() {
        local before
        before=$(pids "$(unit controller-2)" "$(unit controller-3)" "$(unit controller-4)")
        check "a spec that adds a disk to the brokers is applied" change 's/volumes: \[/&{id: 1, type: persistent-claim, size: 1Gi}, /'
        calm "the cluster settles after a disk is added"
        check "both brokers have two log directories after a disk is added" eval 'has_disks broker-0 2 && has_disks broker-1 2'
        check "the added disk is formatted with the broker's node id" same 1 "$(meta data-1-my-cluster-broker-1 node.id)"
        check "adding a disk to the brokers restarts no controller" same "$before" "$(pids "$(unit controller-2)" "$(unit controller-3)" "$(unit controller-4)")"
        check "a topic with 12 partitions is created on the brokers with two disks" tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --create --topic wide --partitions 12 --replication-factor 2
        check "the added disk gets replicas of a new topic" wait_for 60 "their folders" h1 sh -c 'ls -d /var/lib/millrace-data/data-1-my-cluster-broker-0/data/*/wide-*'
        before=$(pid broker-0)
        check "the cluster is annotated with scale-down=manual before a disk is removed" ctl annotate kafka my-cluster millrace.io/scale-down=manual
        check "a spec that removes the added disk is applied" change 's/{id: 1, type: persistent-claim, size: 1Gi}, //'
        check "a warning says that a removed disk with replicas stays" wait_for 60 "the warning" warning "volume 1 of my-cluster-broker-0 stays:"
        check "the warning about the removed disk says that replicas are on it" wait_for 90 "the count" warning "replicas are on it"
        check "the broker is not restarted while its removed disk has replicas" same "$before" "$(pid broker-0)"
        check "the topic with 12 partitions is deleted" tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --delete --topic wide
        check "the topic demo is deleted to empty the removed disk" tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --delete --topic demo
        check "the broker drops the removed disk once it has no replicas" wait_for 300 "one disk" has_disks broker-0 1
        check "the scale-down annotation is removed" ctl annotate kafka my-cluster millrace.io/scale-down-
        calm "the cluster settles after a disk is removed"
        check "the data directory of the removed disk is kept" h1 test -e "$data/data-1-my-cluster-broker-0/data"
        check "messages are written and read after a disk is removed" passes "$(bootstrap)" demo
}

test_foreign() {
        local one=$data/data-0-my-cluster-broker-0 two=$data/data-0-my-cluster-broker-1
        h1 systemctl stop millraced
        down broker-1
        h1 sh -c "sed -i s/^node.id=1/node.id=7/ $two/data/kafka-log1/meta.properties"
        check "the launcher refuses a disk with another node's id" refused broker-1 65
        check "the launcher logs that the disk has the wrong node id" journal_says broker-1 "does not say node.id=1"
        h1 sh -c "sed -i s/^node.id=7/node.id=1/ $two/data/kafka-log1/meta.properties"
        h1 mv "$two" "$two.away"
        h1 cp -a "$one" "$two"
        h1 systemctl start millraced
        check "the plan says whose data is in a claim copied from another node" wait_for 60 "the reason" step_waits "data-0-my-cluster-broker-1 holds data of kafka 0, not of kafka 1"
        check "the broker with another node's claim stays down while the other broker runs" eval 'is_state "$(unit broker-0)" active && is_down "$(unit broker-1)"'
        h1 sh -c "rm -rf $two && mv $two.away $two"
        calm "the cluster settles once a broker has its own claim back"
}

test_empty() {
        local claim=$data/data-0-my-cluster-broker-1
        check "millctl start-empty fails for a node that has lost no data" refuses "is known to have lost its data" ctl start-empty --yes my-cluster-broker-1
        h1 systemctl stop millraced
        down broker-1
        h1 sh -c "rm -rf $claim/data/*"
        check "the launcher refuses the empty disk of a known node" refused broker-1 65
        check "the launcher logs that the disk of a known node is empty" journal_says broker-1 "the disk of a known node is empty"
        h1 systemctl start millraced
        check "the plan says that the disk of a known node is empty" wait_for 60 "the reason" step_waits "the disk of a known node is empty"
        check "the broker with the empty disk stays down" is_down "$(unit broker-1)"
        check "clients see the other broker while the one with the empty disk is down" eval 'same 1 "$(broker_count $(bootstrap))"'
        check "millctl start-empty accepts the broker with the empty disk" ctl start-empty --yes my-cluster-broker-1 --reason "its disk died"
        calm "the cluster settles after a broker is renewed"
        check "the renewed broker's disk has the old node id" same 1 "$(meta data-0-my-cluster-broker-1 node.id)"
        check "messages are written and read after a broker is renewed" passes "$(bootstrap)" demo
        claim=$data/data-my-cluster-controller-4
        down controller-4
        h1 mv "$claim" "$claim.away"
        check "the plan says that a controller whose disk is gone has lost its data" wait_for 60 "the reason" step_waits "data-my-cluster-controller-4 has lost its data"
        check "the quorum still lists three voters while a controller's disk is gone" quorum_of 3
        h1 mv "$claim.away" "$claim"
        calm "the cluster settles once a controller has its disk back"
}

test_leaves() {
        check "the cluster is annotated with scale-down=manual before a broker is removed" ctl annotate kafka my-cluster millrace.io/scale-down=manual
        check "a spec with one broker fewer is applied" change '/name: broker,/{n;s/replicas: 2/replicas: 1/}'
        check "a warning says that a removed broker stays while it hosts partitions" wait_for 60 "the warning" warning "my-cluster-broker-1 stays: it hosts"
        for topic in demo __consumer_offsets __transaction_state; do
                tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$(bootstrap)" --delete --topic "$topic" >/dev/null
        done
        check "the removed broker's files are deleted once it hosts no partitions" wait_for 180 "its end" h1 test ! -e /etc/millrace/nodes/my-cluster-broker-1
        calm "the cluster settles after a broker is removed"
        check "the removed broker's data is kept" h1 test -e "$data/data-0-my-cluster-broker-1/data/kafka-log1/meta.properties"
}

# The rest of them, one broker and the three controllers, follows to Kafka 4, where the quorum stays the static one it is.
test_follows() { # VERSION METADATA
        KAFKA_VERSION=$1
        check "an upgrade to Kafka $1 is applied" change "s/ metadataVersion: [^,]*,//; s/version: [0-9.]*,/version: $1, metadataVersion: $2,/; s/default.replication.factor: 2/default.replication.factor: 1/"
        calm "the cluster with dedicated controllers settles on $1"
        check "the broker and the dedicated controllers run the new Kafka version" eval 'for i in broker-0 controller-2 controller-3 controller-4; do command_line "$(unit $i)" | contains "kafka-$KAFKA_VERSION/libs" || return; done'
        check "the metadata version follows the upgrade with dedicated controllers" wait_for 60 "the version" eval 'same '"$2"' "$(ctl get kafka my-cluster -o json | jq -r .status.kafkaMetadataVersion)"'
        check "the dedicated controllers are a quorum of three after the upgrade" quorum_of 3
        check "messages are written and read after the upgrade with dedicated controllers" passes "$(bootstrap)" demo
}

make_room() {
        wait_for 60 "the units to go" no_units
        h1 sh -c "rm -rf $data/*"
}

# --- both roles in one

test_static() {
        export KAFKA_VERSION=3.9.1
        {
                kafka_kraft 3.9.1 "${config//factor: 2/factor: 3}"
                pool dual 3 'controller, broker' '{type: ephemeral}'
        } >"$spec"
        check "3.9.1: three nodes of both roles are applied" apply_spec
        calm "3.9.1: three nodes of both roles become ready"
        check "3.9.1: the nodes of both roles are a quorum of three" quorum_of 3
        check "3.9.1: messages are written and read with nodes of both roles" passes "$(bootstrap)" demo
        deleted_soon "three nodes of both roles"
        make_room
}

test_combined() {
        export KAFKA_VERSION=4.1.2
        {
                kafka_kraft 4.1.2 "${config//factor: 2/factor: 3}"
                pool dual 3 'controller, broker' '{type: jbod, volumes: [{id: 0, type: ephemeral, sizeLimit: 1Gi}, {id: 1, type: ephemeral, kraftMetadata: shared}]}'
        } >"$spec"
        check "4.1.2: three nodes of both roles are applied" apply_spec
        calm "4.1.2: three nodes of both roles become ready"
        check "4.1.2: the nodes of both roles are a quorum of three" quorum_of 3
        check "the metadata log is only on the volume with kraftMetadata: shared" eval 'h1 test -d "$data/data-1-my-cluster-dual-1/data/kafka-log1/__cluster_metadata-0" && h1 test ! -e "$data/data-0-my-cluster-dual-1/data/kafka-log1/__cluster_metadata-0"'
        check "a disk is formatted with the directory id in its identity.json" eval 'same "$(h1 jq -r .directory_id $data/data-1-my-cluster-dual-1/identity.json)" "$(meta data-1-my-cluster-dual-1 directory.id)"'
        check "4.1.2: messages are written and read with nodes of both roles" passes "$(bootstrap)" demo
        down dual-2
        h1 sh -c "rm -rf $data/data-*-my-cluster-dual-2"
        calm "the cluster settles after an ephemeral node lost its disks"
        check "messages are written and read after an ephemeral node lost its disks" passes "$(bootstrap)" demo
}

test_release() {
        export KAFKA_VERSION=4.3.1
        check "an upgrade to 4.3.1 with a third disk is applied" change 's/version: 4.1.2/version: 4.3.1, metadataVersion: 4.3-IV0/; s/volumes: \[/&{id: 2, type: ephemeral}, /'
        calm "the cluster settles on 4.3.1 with a third disk"
        check "4.3.1: the nodes of both roles are a quorum of three" quorum_of 3
        check "every node of both roles runs Kafka 4.3.1" eval 'for i in 0 1 2; do command_line "$(unit dual-$i)" | contains kafka-4.3.1/libs || return; done'
        check "a node has three log directories after the upgrade to 4.3.1" has_disks dual-1 3
        check "the metadata version of the nodes of both roles is raised to 4.3-IV0" eval 'same 4.3-IV0 "$(ctl get kafka my-cluster -o json | jq -r .status.kafkaMetadataVersion)"'
        check "the upgraded cluster has the feature levels of a new one" same "$(features_of_new)" "$(features)"
        check "4.3.1: messages are written and read with nodes of both roles" passes "$(bootstrap)" demo
}

# "group.version 1 …", without what storage and the spec decide.
features() {
        tool org.apache.kafka.tools.FeatureCommand --bootstrap-server "$(bootstrap)" describe | sed -n 's/^Feature: \([a-z.]*\).*FinalizedVersionLevel: \([^[:space:]]*\).*/\1 \2/p' | grep -vE '^(kraft|metadata)' | sort | xargs
}
features_of_new() { tool org.apache.kafka.tools.FeatureCommand version-mapping --release-version 4.3-IV0 | sed -n 's/^\([a-z.]*\)=\([0-9]*\).*/\1 \2/p' | grep -vE '^(kraft|metadata)' | sort | xargs; }

registered() { # NUMBER
        same "$1" "$(tool org.apache.kafka.tools.ClusterTool list-endpoints --bootstrap-server "$(bootstrap)" --include-fenced-brokers | grep -c '^[0-9]')"
}
test_votes() {
        check "a spec with a fourth node of both roles and next-node-ids is applied" change '/name: dual,/{s/labels:/annotations: {strimzi.io\/next-node-ids: "[7-9]"}, &/;n;s/replicas: 3/replicas: 4/}'
        calm "the cluster settles after a fourth node is added"
        check "the fourth node runs with the id 7 from next-node-ids" is_state "$(unit dual-7)" active
        check "the fourth node becomes a voter" wait_for 60 "four voters" quorum_of 4
        check "a spec without the fourth node is applied" change '/name: dual,/{n;s/replicas: 4/replicas: 3/}'
        check "the quorum returns to three voters when the fourth node is removed" wait_for 90 "three voters" quorum_of 3
        check "the files of the removed fourth node are deleted" wait_for 90 "its end" h1 test ! -e /etc/millrace/nodes/my-cluster-dual-7
        calm "the cluster settles after the fourth node is removed"
        check "the removed fourth node is unregistered from Kafka" wait_for 90 "three members" registered 3
}

test_majority() {
        h1 systemctl stop millraced
        down dual-1
        down dual-2
        h1 sh -c "rm -rf $data/data-*-my-cluster-dual-[12]"
        h1 systemctl start millraced
        check "the plan reports lost data when two of three voters lose their disks" wait_for 90 "the reason" step_waits "data-1-my-cluster-dual-2 has lost its data"
        check "the two voters that lost their disks stay down" eval 'is_down "$(unit dual-1)" && is_down "$(unit dual-2)"'
}

# --- a disk for each claim

disks_offer() { # DEVICE...
        local root
        root=$(root_of h1)
        sed -i '/^storage_classes:/,$d' "$root/etc/millrace/hostd.yaml"
        printf '%s\n' storage_classes: '- {name: directory, path: /var/lib/millrace-data}' \
                "- {name: disks, path: /var/lib/millrace-disks, devices: [$*]}" >>"$root/etc/millrace/hostd.yaml"
        h1 systemctl try-restart millrace-hostd
}
shows() { wipefs --noheadings --output TYPE "$1" | head -n 1; } # DEVICE
told() { own events | jq -r '.[].message' | contains "$1"; } # TEXT
test_device() {
        local claim=data-my-cluster-one-0 where mount node=my-cluster-one-0
        where=/var/lib/millrace-disks/$claim
        mount=$(systemd-escape --path --suffix=mount "$where")
        export KAFKA_VERSION=4.3.1
        disks_offer "${loops[0]}"
        {
                kafka_kraft 4.3.1 "${config//factor: 2/factor: 1}"
                pool one 1 'controller, broker' '{type: persistent-claim, size: 300Mi, class: disks}'
        } >"$spec"
        check "a node that wants a disk of its own is applied" apply_spec
        check "an event says that a disk with a file system does not count as blank" wait_for 60 "the reason" told "has no blank disk left for $claim: ${loops[0]} holds ext4"
        check "the used disk keeps its ext4 file system while no blank disk is offered" same ext4 "$(shows "${loops[0]}")"
        disks_offer "${loops[0]}," "${loops[1]}"
        calm "the node becomes ready once a blank disk is offered"
        check "the blank disk is formatted with XFS" same xfs "$(shows "${loops[1]}")"
        check "the formatted disk is mounted at the claim's directory" same "xfs ${loops[1]}" "$(h1 findmnt -n -o FSTYPE,SOURCE --mountpoint "$where" | xargs)"
        check "the used disk still has ext4 after the blank one is formatted" same ext4 "$(shows "${loops[0]}")"
        check "the node's data is on the mounted disk" h1 test -e "$where/data/kafka-log0/meta.properties"
        check "messages are written and read on a node with its own disk" passes "$(bootstrap)" demo
        test_growth "$claim" "$where"
        h1 systemctl stop millraced
        h1 systemctl stop "$(unit one-0)" "$mount"
        h1 mv "/etc/systemd/system/$mount" /root/
        h1 systemctl daemon-reload
        check "a node does not start without the mount unit of its disk" refuses "Assertion failed" h1 systemctl start "$(unit one-0)"
        check "nothing is written to the mount point while the disk is not mounted" prints_nothing h1 ls -A "$where"
        h1 mv "/root/$mount" /etc/systemd/system/
        h1 systemctl daemon-reload
        h1 systemctl start "$(unit one-0)"
        check "starting the node mounts its disk" h1 mountpoint -q "$where"
        h1 systemctl start millraced
        calm "the cluster settles after the disk is mounted again"
        check "messages are written and read after the disk is mounted again" passes "$(bootstrap)" demo
        check "the cluster settles with deleteClaim on the node's disk" eval 'change "s/class: disks/class: disks, deleteClaim: true/" && settles'
        check "the cluster with its own disk is deleted" ctl delete -f - <"$spec"
        check "the disk of the deleted claim is unmounted" wait_for 60 "that" lacks -F " $where " -- h1 cat /proc/mounts
        check "the mount unit of the deleted claim is removed" h1 test ! -e "/etc/systemd/system/$mount"
}

# A disk becomes larger as a logical volume does, or that of a virtual machine: the file system follows while the node runs.
test_growth() { # CLAIM DIRECTORY
        local before
        before=$(pid one-0)
        check "a spec that asks for more space than the disk has is applied" change 's/size: 300Mi/size: 500Mi/'
        check "a disk that is too small gets a warning" wait_for 60 "the warning" warning "$1 asks for 500.0 MiB, but its disk has 3"
        calm "the cluster settles with a disk that is too small"
        mark
        truncate -s 700M "$scratch/blank" && losetup --set-capacity "${loops[1]}"
        h1 systemctl reload millraced
        check "an event says that the disk has grown" wait_for 60 "the event" event_says "* update volume $1: its disk has grown*"
        check "the file system grows with its disk" wait_for 30 "the size" has_mebibytes 600 "$2"
        calm "the cluster settles after a disk has grown"
        check "the warning about the small disk ends after the disk has grown" lacks_warning "$1 asks for"
        check "growing the disk does not restart the node" same "$before" "$(pid one-0)"
        check "messages are written and read after the disk has grown" passes "$(bootstrap)" demo
}
has_mebibytes() { [ "$(h1 df --output=size --block-size=1M "$2" | tail -n 1)" -ge "$1" ]; } # NUMBER DIRECTORY

# Loop devices stand for disks: one that was used before, and a blank one.
loops=()
loops_make() {
        local file
        for file in used blank; do
                truncate -s 400M "$scratch/$file" && loops+=("$(losetup -f --show "$scratch/$file")") || return
        done
        mkfs.ext4 -q "${loops[0]}"
}
loops_end() {
        local device
        for device in ${loops[@]+"${loops[@]}"}; do
                losetup -d "$device" # once nobody has it open any more
        done
}
at_exit loops_end
loops_make || bail "there are no loop devices"
export MILLRACE_DEVICES="${loops[*]}"

world_up
setting "grace_seconds: 4"
shapes=${MILLRACE_SHAPES:-device dedicated}
if [[ $shapes == *device* ]]; then
        test_device
fi
if [[ $shapes == *dedicated* ]]; then
        test_dedicated
        test_unclean
        test_poweroff
        test_disks
        test_foreign
        test_empty
        test_leaves
        test_follows 4.1.2 4.1-IV1
        test_follows 4.3.1 4.3-IV0
        deleted_soon "dedicated controllers"
fi
if [[ $shapes == *combined* ]]; then
        [[ $shapes != *dedicated* ]] || make_room
        test_static
        test_combined
        test_release
        test_votes
        test_majority
fi
