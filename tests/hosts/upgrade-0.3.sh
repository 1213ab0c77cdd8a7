#!/bin/bash
# An upgrade from release 0.3 restarts no node.
export MILLRACE_UPGRADE_FROM=1377447d
. "$(dirname "$0")/upgrade.sh"
