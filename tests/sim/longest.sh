#!/bin/bash
# The simulations of weeks, in their quick variants.
# level: gate-code
MILLRACE_QUICK=yes exec "$(dirname "$0")/../runner/programs" build --suite sim-longest
