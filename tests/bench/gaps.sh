#!/bin/bash
# Prints the longest wait of a write during each planned change of a cluster on three hosts. A wait of up to a second counts as 0.
# MILLRACE_SHAPE=zookeeper takes ZooKeeper instead of KRaft, and MILLRACE_CHANGES='roll move' only those changes.
shape=${MILLRACE_SHAPE:-kraft-combined}
[ "$shape" != zookeeper ] || KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

cluster_shaped() { sed "s/10Gi/1Gi/; ${1:-}" "$MILLRACE_REPOSITORY/tests/specs/$shape.yaml"; } # [SED]
ready() { ctl wait kafka/my-cluster --timeout 15m; }
change_roll() { apply cluster_shaped 's/-Xms: 64m/-Xms: 72m/' && ready; }
change_drain() { ctl host drain h2 --wait --timeout 15m && ctl host undrain h2 && ready; }
change_move() { host_fresh h4 && ctl host add root@h4 --zones c && ctl host drain h3 --wait --timeout 15m && ready; }

world_up
cluster_up shaped
for change in ${MILLRACE_CHANGES:-roll drain move}; do
        check_prefix="$change: "
        must "the load starts" load_begin
        must "the change ends" "change_$change"
        load_stop
done
