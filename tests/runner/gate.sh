#!/bin/bash
# A part of the gate passes only if all its jobs have passed with these sources, and repeats only the jobs that an edit can affect.
# level: ci
. "$(dirname "$0")/lib.sh"

counted() { stub "tests/cluster/$1.sh" '# level: gate-kubernetes' "echo $1 >>build-runs" "${@:2}"; } # NAME LINE...
# It commits, and the gate then passes by running exactly these jobs.
repeats() { : >"$copy/build-runs" && commit && green "2 passed, 0 failed" tests/run gate-kubernetes && prints "$*" eval 'sort "$copy/build-runs" | xargs'; }

echo '/build-*' >>"$copy/.gitignore"
stub bin/meson true
stub tests/stack/first.sh '. tests/stack/second.sh'
stub tests/stack/second.sh true
stub daemon/a.c ''
stub packaging/doc/text ''
counted a '. tests/stack/first.sh' 'echo ok - a'
counted b '. build-b' ': packaging/doc/text'
stub tests/cluster/other.sh '# level: gate-hosts' 'echo not ok - other'
commit

stub build-b 'echo "ok - b # SKIP no disk"'
check "a skip fails the gate" red "must not be skipped: no disk" tests/run gate-kubernetes
stub build-b 'echo >>tests/cluster/b.sh; echo ok - b'
check "an edit of a running job fails the gate" red "cluster/b: its sources changed" tests/run gate-kubernetes
check "the gate refuses uncommitted changes" ends_with 2 "uncommitted changes" tests/run gate-kubernetes
check "the list shows which job is left" prints "cluster/b cluster/other" eval 'inside tests/run list | sed -n "s/ .* pending$//p" | xargs'
stub build-b 'echo ok - b'
check "the next run repeats only that job" repeats b
check "the result names the commit" contains "on commit $(git -C "$copy" rev-parse HEAD), " <"$scratch/output"
check "a commit that changes nothing repeats no job" repeats
echo true >>"$copy/tests/stack/second.sh"
check "a fix of a library repeats the job that uses it through another" repeats a
echo text >>"$copy/packaging/doc/text"
check "a fix of the manual repeats the job that reads it" repeats b
echo code >>"$copy/daemon/a.c"
check "a fix of the product repeats all jobs" repeats a b
echo more >>"$copy/daemon/a.c"
check "a job passes with a variable that may narrow it" green "1 passed" MILLRACE_PAGES=one tests/run cluster/a
check "that pass does not count for the gate" repeats a b
check "the gate refuses such a variable" ends_with 2 "unset MILLRACE_PAGES" MILLRACE_PAGES=one tests/run gate-kubernetes
stub build-b 'echo not ok - b'
check "a job is run by its name, although it has passed" red "0 passed, 1 failed" tests/run cluster/b
check "a later failure voids a pass" red "1 passed, 1 failed" tests/run gate-kubernetes
