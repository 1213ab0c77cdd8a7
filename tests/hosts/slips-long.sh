#!/bin/bash
# Slips with pools and disks, a rebalance and a scale-down lose no message while nodes crash. See stack/slips.sh.
# patience: 3600
world=one-host
fixed_steps=(
        "rename_pools voter brokers + crash 2"
        "resize + crash 2"
        "discard other running"
        "change three s/partitions: 3/partitions: 1/ + kill_daemon"
        "change brokers s/persistent-claim[^}]*/ephemeral/"
        resize
        "discard holder stopped + crash 2"
        "lose_disk_and_renew last"
        "rename_pools voter + crash 2"
        "lose_disk voter running + kill_daemon"
)
. "$(dirname "$0")/../stack/slips.sh"
