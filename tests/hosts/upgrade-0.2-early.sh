#!/bin/bash
# An upgrade from the earlier of the two releases 0.2 restarts no node.
export MILLRACE_UPGRADE_FROM=60889930
. "$(dirname "$0")/upgrade.sh"
