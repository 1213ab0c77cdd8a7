#!/bin/bash
# Each fuzz target passes its corpus.
# level: short
exec "$(dirname "$0")/../runner/programs" build --suite fuzz
