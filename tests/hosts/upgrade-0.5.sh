#!/bin/bash
# An upgrade from release 0.5 restarts no node.
export MILLRACE_UPGRADE_FROM=5cca6ac0
. "$(dirname "$0")/upgrade.sh"
