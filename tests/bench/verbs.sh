#!/bin/bash
# verbs.sh [BUILD...]: (e) the CPU time of common requests, on a small and a large input. The first column is $MILLRACE_BUILD, and each
# BUILD adds one, such as "$(MILLRACE_OPTIMIZED=yes tests/stack/earlier)/programs". MILLRACE_BENCH_ONLY selects rows by a regular expression.
. "$(dirname "$0")/../stack/lib.sh"

MILLRACE_KEEP=yes # there are no hosts to take down
own_network
cd "$scratch" && "$MILLRACE_REPOSITORY/tests/bench/verbs.py" "$MILLRACE_BUILD" "$@"
