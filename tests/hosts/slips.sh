#!/bin/bash
# Slips on a host lose no message, and the cluster recovers from each. stack/slips.sh has the checks and the variables.
# level: gate-hosts
# patience: 3600
world=one-host
fixed_steps=("discard holder crashed" "change brokers s/persistent-claim[^}]*/ephemeral/ + kill_daemon" "late certificate")
. "$(dirname "$0")/../stack/slips.sh"
