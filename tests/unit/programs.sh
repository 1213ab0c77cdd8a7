#!/bin/bash
# The unit test programs.
# level: short
exec "$(dirname "$0")/../runner/programs" build --suite unit
