#!/bin/bash
# An upgrade from the third release restarts no node. See upgrade.sh.
MILLRACE_UPGRADE_FROM=366c17f6 exec "$(dirname "$0")/upgrade.sh"
