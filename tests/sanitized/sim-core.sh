#!/bin/bash
# The simulations that reach most of the engine, under ASan and UBSan.
# level: gate-code
MILLRACE_QUICK=yes exec "$(dirname "$0")/../runner/programs" build-asan --suite sim-core
