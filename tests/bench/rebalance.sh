#!/bin/bash
# (e) The planner of moves on 100,000 partitions: its time, and its moved bytes against the lower bound and against Kafka's tool.
. "$(dirname "$0")/lib.sh"

here=$(dirname "$0")
"$here/../stack/distribution" 3.9.1 >/dev/null || exit 1
libs=${MILLRACE_TEST_CACHE:-/var/cache/millrace-tests}/dist/kafka-3.9.1/libs
for brokers in 24 31 36; do
        read -r forced msec ours theirs < <(java -cp "$libs/*" "$here/Generate.java" $brokers |
                "$MILLRACE_BUILD/tests/bench-rebalance" $brokers) || exit 1
        figure "(e) moves, 30 to $brokers brokers" "$msec" ms 3000
        [ $brokers -gt 30 ] || figure "(e) moves, 30 to $brokers, on the event loop" "$forced" ms 200
        figure "(e) moves, 30 to $brokers, bytes by bound" "$ours" x 1.1
        told "(e) moves, 30 to $brokers, the same of --generate" "$theirs" x
done
