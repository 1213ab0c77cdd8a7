#!/bin/bash
# The golden programs under ASan and UBSan.
# level: ci
exec "$(dirname "$0")/../runner/programs" build-asan --suite golden
