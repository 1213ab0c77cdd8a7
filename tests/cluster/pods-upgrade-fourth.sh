#!/bin/bash
# An upgrade from the fourth release restarts no node. See pods-upgrade.sh.
MILLRACE_UPGRADE_FROM=1377447d exec "$(dirname "$0")/pods-upgrade.sh"
