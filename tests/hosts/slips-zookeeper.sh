#!/bin/bash
# Slips lose no message on Kafka 3.9 with ZooKeeper. See stack/slips.sh.
# patience: 3600
world=one-host KAFKA_VERSION=3.9.1
fixed_steps=(
        "lose_disk_and_renew last + kill_daemon"
        "resize + kill_daemon"
        "mislabel_pool brokers + kill_daemon"
        "power_cut + crash 2"
        "change kafka s/ms: 2592000000/minutes: 43200/"
        "resize + kill_daemon"
        "change kafka /zookeeper/s/persistent-claim[^}]*/ephemeral/ + crash 0"
        "discard_then holder stopped"
        "discard voter running + kill_daemon"
        "annotate holder stopped"
)
. "$(dirname "$0")/../stack/slips.sh"
