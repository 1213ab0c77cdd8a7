#!/bin/bash
# The admin client and `millctl kafka` against real brokers. Reassignments need two.
# level: gate-hosts
set -euo pipefail
stack=$(dirname "$0")/../stack

"$stack/distribution" 4.3.1 >/dev/null
exec python3 -B "$stack/admin.py" 4.3.1 --brokers 2
