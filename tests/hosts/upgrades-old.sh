#!/bin/bash
# An upgrade from each release before the last restarts no node, and keeps all that the release has stored.
# MILLRACE_UPGRADE_FROM names other commits.
# level: gate-code
# patience: 5400
. "$(dirname "$0")/upgrade-lib.sh"

for commit in ${MILLRACE_UPGRADE_FROM:-$("$worlds/../stack/earlier" --list | head -n -1)}; do
        upgrade_from "$commit"
done
