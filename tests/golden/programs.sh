#!/bin/bash
# The programs that compare plans and messages with recorded ones.
# level: short
exec "$(dirname "$0")/../runner/programs" build --suite golden
