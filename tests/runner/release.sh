#!/bin/bash
# "tests/run release" passes only if all its jobs have passed on one commit.
# level: short
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub tests/cluster/a.sh 'echo >>build-runs; echo ok - a'
stub tests/cluster/b.sh '. build-b'
stub tests/cluster/unlisted.sh 'echo not ok - unlisted'
stub tests/runner/lists.sh 'ci=(cluster/a) release=(ci cluster/b)'
echo '/build-*' >>"$copy/.gitignore"
commit

stub build-b 'echo "ok - b # SKIP no disk"'
check "a skip fails the gate" red "must not be skipped: no disk" tests/run release
check "MILLRACE_TESTS takes no job out of the gate" red "1 passed, 1 failed" MILLRACE_TESTS=cluster/a tests/run release
stub build-b 'touch new.c; echo ok - b'
check "an edit during the gate fails it" red "the sources changed" tests/run release
check "the gate refuses uncommitted changes" ends_with 2 "uncommitted changes" tests/run release
rm "$copy/new.c"
stub build-b 'echo not ok - b'
check "a pass on edited sources does not count for the commit" red "1 passed, 1 failed" tests/run release
stub build-b 'echo ok - b'
check "the gate passes with the jobs of its lists" green "2 passed, 0 failed, 0 skipped" tests/run release
check "the gate repeats no job that has passed on this commit" same 1 "$(wc -l <"$copy/build-runs")"
commit
check "the gate takes no earlier commit as an argument" ends_with 2 "takes no arguments" tests/run release HEAD~
check "the gate passes on the next commit" green "2 passed" tests/run release
check "a new commit makes the gate repeat its jobs" same 2 "$(wc -l <"$copy/build-runs")"
