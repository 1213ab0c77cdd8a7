#!/bin/bash
# An upgrade from release 0.2 restarts no node.
export MILLRACE_UPGRADE_FROM=366c17f6
. "$(dirname "$0")/pods-upgrade.sh"
