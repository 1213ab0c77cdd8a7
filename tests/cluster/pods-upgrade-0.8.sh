#!/bin/bash
# An upgrade from release 0.8 restarts no node, and no application notices it.
export MILLRACE_UPGRADE_FROM=c7aa1b46
upgrade_applications=yes
. "$(dirname "$0")/pods-upgrade.sh"
