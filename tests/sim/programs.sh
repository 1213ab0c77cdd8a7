#!/bin/bash
# The short simulations.
# level: ci
exec "$(dirname "$0")/../runner/programs" build --suite sim
