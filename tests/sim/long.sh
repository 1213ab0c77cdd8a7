#!/bin/bash
# The simulations of hours, in their quick variants.
# level: gate-code
MILLRACE_QUICK=yes MILLRACE_SLIPS=${MILLRACE_SLIPS:-120} exec "$(dirname "$0")/../runner/programs" build --suite sim-long
