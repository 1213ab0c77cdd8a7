#!/bin/bash
# "tests/run everything" records results and resumes, and "tests/run pending" lists what is left.
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub tests/cluster/a.sh 'echo >>build-runs; echo ok - a'
stub tests/cluster/b.sh 'test -e build-mended && echo ok - b'
echo '/build-*' >>"$copy/.gitignore"
commit
first=$(git -C "$copy" rev-parse HEAD)
run=("MILLRACE_TESTS=cluster/" tests/run)
pending() { inside "${run[@]}" pending "$@" | xargs; }

check "all jobs are pending before the first run" same "cluster/a cluster/b" "$(pending)"
check "the first run fails one job" red "1 passed, 1 failed" "${run[@]}" everything
check "a job's record has its result, time and commit" grep -P "^cluster/a\tpassed\t1\t\d+\t$first\t" "$copy/build-logs/results.tsv"
check "only the failed job is pending after the first run" same cluster/b "$(pending)"
touch "$copy/build-mended"
check "the resumed run counts both jobs as passed" green "2 passed, 0 failed" "${run[@]}" everything
check "the resumed run does not repeat the job that had passed" same 1 "$(wc -l <"$copy/build-runs")"
touch "$copy/new.c"
check "an uncommitted change makes all jobs pending" same "cluster/a cluster/b" "$(pending)"
commit
check "one job passes on the next commit" green "1 passed" tests/run cluster/b
check "only the job that has not run on HEAD is pending since HEAD" same cluster/a "$(pending HEAD)"
check "no job is pending since the first commit" prints_nothing pending "$first"
check "tests/run pending refuses an unknown commit" ends_with 2 "is not a commit" tests/run pending typo
