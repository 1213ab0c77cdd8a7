#!/bin/bash
# (e) The peak memory of a real daemon with 400 clients that stall or read slowly, beside that with 40. It must stay below half
# the limit of the daemon's pod. Arguments select kinds of readers.
. "$(dirname "$0")/../api/lib.sh"

peak() { # KIND READERS
        rm -f state.db*
        start_daemon &>/dev/null && "$MILLRACE_REPOSITORY/tests/bench/readers.py" "$daemon" "$@"
        stop_daemon
}

[ $# -gt 0 ] || set -- stalled-watches slow-watches stalled-lists slow-lists stalled-metrics
for kind; do
        few=$(peak "$kind" 40) many=$(peak "$kind" 400)
        [ -n "$few" ] && [ -n "$many" ] || exit
        (. "$MILLRACE_REPOSITORY/tests/bench/lib.sh" && figure_against "(e) bounded: $kind" "$many" MiB "$few" 0 256)
done
