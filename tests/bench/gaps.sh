#!/bin/bash
# Prints the longest gap in acknowledgements during each planned change of a cluster on several hosts.
# MILLRACE_SHAPE=zookeeper takes ZooKeeper instead of KRaft, and MILLRACE_CHANGES='roll move' only those changes.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/several.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

sed s/10Gi/1Gi/ "$MILLRACE_REPOSITORY/tests/specs/${MILLRACE_SHAPE:-kraft-combined}.yaml" >"$spec"
hosts_fresh h1 h2 h3
scenario_first_commands
RATE=50 check "a producer begins" load_begin h1 h2 h3
for change in ${MILLRACE_CHANGES:-roll drain move}; do
        case $change in
        roll) scenario_roll ;;
        drain) scenario_drain_without_room h2 ;;
        move) scenario_drain_to h3 h4 ;;
        *) bail "MILLRACE_CHANGES has $change, and knows roll, drain and move" ;;
        esac
done
load_end
