#!/bin/bash
# The other short simulations under ASan and UBSan.
# level: gate-code
MILLRACE_QUICK=yes exec "$(dirname "$0")/../runner/programs" build-asan --suite sim --no-suite sim-core
