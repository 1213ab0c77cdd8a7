#!/bin/bash
# The corpora of the fuzz targets under ASan and UBSan.
# level: ci
exec "$(dirname "$0")/../runner/programs" build-asan --suite fuzz
