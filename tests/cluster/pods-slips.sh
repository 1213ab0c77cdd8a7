#!/bin/bash
# Slips in pods lose no message, and the cluster recovers from each. stack/slips.sh has the checks and the variables.
# level: gate-kubernetes
# patience: 3600
world=pods
fixed_steps=("discard holder stopped")
. "$(dirname "$0")/../stack/slips.sh"
