#!/bin/bash
# A producer fills a real file system. First it has one of a broker's two volumes: Kafka takes that volume offline, and the disk is
# enlarged. Then it has the only volume: the broker keeps exiting, and the disk cannot grow.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"

small=/var/lib/millrace-disks
claim="type: persistent-claim, size: 20Mi, deleteClaim: true"
node=my-cluster-dual-0
unit=kafka@$node.service

add_small_class() { # SIZE: the storage class "small" is a file system of its own
        h1 mkdir -p "$small" && h1 mount -t tmpfs -o "size=$1,mode=755" small "$small" &&
                configure hostd "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: small, path: $small}]"
}
logs() { resource KafkaTopic logs "partitions: 2, replicas: 1, config: {$1}"; } # OPTIONS
# Retention runs within seconds.
cluster() { # VOLUMES
        pool dual 1 "controller, broker" "type: jbod, volumes: [$1]"
        kafka_resource "log.segment.bytes: 1048576, log.index.size.max.bytes: 16384, log.retention.check.interval.ms: 2000,
                log.segment.delete.delay.ms: 1000"
        logs ""
}
write() { # TOPIC PARTITION LINES: of a kilobyte
        seq -f %01000g "$3" | kcat -P -t "$1" -p "$2" -X acks=all -X batch.size=50000 -X "message.timeout.ms=${WRITE_TIMEOUT_MS:-120000}" 2>/dev/null
}
count() { count_of '' read_all "$@"; } # TOPIC [-p PARTITION]
# scenarios/filling-disk.sh has the remedies, which would come before the user here.
begins() { # VOLUMES
        apply cluster "$1" && annotate kafka my-cluster millrace.io/disabled-remedies=slow-producers,free-reserve && settled 400 &&
                ctl wait kafkatopic logs --timeout 120s && find_bootstrap
}
on_small() { h1 find "$small" -name 'logs-?' | sed 's/.*-//' | head -n 1; }
# On a busy machine a producer may time out before the disk is full, so it tries again.
overfill() { # LINES
        for _ in 1 2 3 4; do
                WRITE_TIMEOUT_MS=15000 write logs "$(on_small)" "$1"
                [ "$(h1 df --output=pcent "$small" | tr -dc 0-9)" -lt 95 ] || return 0
        done
        return 1
}
has_reserve() { h1 test -s "$small/.millrace-reserve"; }
has_exited() { [ "$(property "$unit" NRestarts)" -ge "$1" ]; } # TIMES
restarts() { h1 journalctl -o cat --since "@$mark" "UNIT=$unit" | grep -c '^Stopping '; }

world_up
check "the host gets a storage class with a disk of 40 MiB" add_small_class 40m

must "a broker with two volumes starts" begins "{id: 0, $claim, kraftMetadata: shared}, {id: 1, class: small, $claim}"
mark
before=$(pids "$unit")
check "the small volume takes a thousand messages" write logs "$(on_small)" 1000
check "a producer fills the small volume" overfill 45000
check "Kafka logs the lack of space" eval 'h1 journalctl -u $unit | grep -c "No space left on device"'
check "the status names the full volume and its node" wait_for 60 "the warning" warning "volume 1 of $node is full and offline"
note "$(condition Warning)"
check "the broker is not restarted on a full disk" same "$before" "$(pids "$unit")"
check "the daemon is restarted" h1 systemctl restart millraced
check "the full disk is enlarged" h1 mount -o remount,size=80m "$small"
check "the broker is restarted once its disk is enlarged" wait_for 90 "the restart" started_anew "$unit" "${before% }"
check "the cluster settles after the disk is enlarged" settles
check "no warning names the enlarged volume" lacks "volume 1 of" -- ctl get kafka my-cluster -o json
check "the broker is restarted exactly once for the enlarged disk" same 1 "$(restarts)"
check "the partition on the enlarged volume still has over 30000 messages" test "$(count logs -p "$(on_small)")" -gt 30000
check "the partition on the enlarged volume accepts new messages" write logs "$(on_small)" 10
check "the cluster with two volumes is deleted" eval 'cluster "{id: 0, $claim}" | ctl delete --timeout 300s -f -'
check "the deleted cluster's data is purged" ctl delete-data --yes "$(ctl list set-aside | awk '/my-cluster/ {print $1; exit}')"
check "the small disk has no partition after the purge" wait_for 60 "the purge" prints_nothing on_small

must "a broker with one volume starts" begins "{id: 0, class: small, $claim}"
check "the broker's only disk has a reserve file" wait_for 30 "the reserve" has_reserve
check "the reserve of a disk with room is not freed" contains "no reserve is freed" < <(ctl free-reserve "$node" 2>&1)
check "a producer fills the broker's only disk" overfill 90000
check "the broker keeps exiting while its only disk is full" wait_for 90 "two exits" has_exited 2
check "the status names the full volume and millctl free-reserve" wait_for 60 "the warning" eval \
        'warning "volume 0 of $node is full" && warning "millctl free-reserve $node"'
note "$(condition Warning)"
check "the topic's retention is lowered" apply logs "retention.bytes: 5000000"
check "millctl free-reserve frees the reserve of the full disk" ctl free-reserve "$node"
note "$(cat "$scratch/check")"
check "a second millctl free-reserve fails" refuses "already freed" ctl free-reserve "$node"
check "the cluster becomes ready after the reserve is freed" settled 200
check "retention frees space on the full disk" wait_for 90 "retention" eval '[ "$(h1 du -sm $small | cut -f1)" -lt 30 ]'
check "the reserve file is created again once the disk has room" eval 'second_pass && wait_for 30 "the reserve" has_reserve'
check "the topic still has over 4000 messages after retention" test "$(count logs)" -gt 4000
check "the topic accepts new messages after the reserve is freed" write logs 0 10
check "no warning about a full disk remains" wait_for 60 "their end" lacks "full" -- eval 'ctl get kafka my-cluster -o json | jq .status.conditions'
