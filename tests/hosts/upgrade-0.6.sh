#!/bin/bash
# An upgrade from release 0.6 restarts no node.
export MILLRACE_UPGRADE_FROM=58b03ac8
. "$(dirname "$0")/upgrade.sh"
