#!/bin/bash
# Without git's history, the runner works, lints see the same files, and a job that needs an earlier release says so.
# level: ci
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub tests/lint/files '. tests/lint/tap.sh' 'project_files >build-logs/files' 'verdict a ""'
stub .ci/run true
stub packaging/build-tools/a true
copy_files tests/stack/earlier
commit
first=$(git -C "$copy" rev-parse HEAD)
commit
git -C "$copy" ls-files >"$scratch/tracked"
git clone -q --depth 1 "file://$copy" "$scratch/shallow"
git -C "$copy" archive --prefix=tarball/ HEAD | tar -xC "$copy"

for copy in "$scratch/shallow" "$copy/tarball"; do
        check_prefix="${copy##*/}: "
        check "a run passes" green "1 passed, 0 failed" tests/run lint
        check "lints see the files that git tracks" diff "$scratch/tracked" "$copy/build-logs/files"
        check "an earlier release asks for a full clone" ends_with 77 "use a full clone" tests/stack/earlier "$first"
done
check "results do not get the commit of a repository around the sources" lacks -E "[0-9a-f]{40}" -- cut -f6 "$copy/build-logs/results.tsv"
