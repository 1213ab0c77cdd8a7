#!/bin/bash
# More slips than sim/long plays.
# level: gate-code
exec "$(dirname "$0")/../runner/programs" build --suite sim-long slips
