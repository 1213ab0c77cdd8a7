#!/bin/bash
# An upgrade from release 0.4 restarts no node.
export MILLRACE_UPGRADE_FROM=6d374270
. "$(dirname "$0")/pods-upgrade.sh"
