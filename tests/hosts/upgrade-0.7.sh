#!/bin/bash
# An upgrade from release 0.7 restarts no node, and no application notices it.
export MILLRACE_UPGRADE_FROM=f7cff580
upgrade_applications=yes
. "$(dirname "$0")/upgrade.sh"
