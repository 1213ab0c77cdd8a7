#!/bin/bash
# Each fuzz target runs briefly under libFuzzer, with a fixed seed. The number of inputs ends it, so a busy machine tries the same ones.
# level: ci
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_FUZZ_BUILD=build-asan
for source in tests/fuzz/fuzz-*.c; do
        target=$(basename "${source#*/fuzz-}" .c)
        verdict "the fuzz target $target survives 500 inputs" "$(errors_of tests/fuzz/hunt "$target" 0 -seed=1 -runs=500 | tail -n 40)"
done
