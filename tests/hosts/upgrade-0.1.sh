#!/bin/bash
# An upgrade from release 0.1 restarts no node.
export MILLRACE_UPGRADE_FROM=4af726a
. "$(dirname "$0")/upgrade.sh"
