#!/bin/bash
# Slips in pods lose no message, and the cluster recovers from each. stack/slips.sh has the checks and the variables.
# patience: 3600
world=pods
fixed_steps=("discard holder stopped" "refused port + verb stop + undo" "late certificate + wait 60")
. "$(dirname "$0")/../stack/slips.sh"
