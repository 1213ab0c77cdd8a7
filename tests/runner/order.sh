#!/bin/bash
# tests/run starts long jobs first, computes beside the jobs that wait, and keeps its table of seconds.
# level: short
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub bin/nproc 'echo 2'
events=$scratch/events
table() { printf '%s\t%s\n' prepare/dependencies 0 prepare/build 0 prepare/kubernetes 0 "$@" >"$copy/tests/seconds.tsv"; } # JOB SECONDS...
job() { stub "tests/$1.sh" "echo 'begin $1' >>$events" "${@:2}" "echo 'end $1' >>$events" 'echo ok - a'; } # JOB LINE...
after() { echo "until grep -qx '$1' $events; do sleep .1; done"; } # EVENT: prints a line that waits for it
runs() { : >"$events" && green "0 failed" MILLRACE_TESTS_PATIENCE=120 "$@"; }
begun() { sed -n 's/^begin //p' "$events" | xargs; }
row() { grep -P "^$1\t" "$copy/tests/seconds.tsv" | cut -f2; } # JOB

job cluster/a
job cluster/b
job cluster/new
job cluster/idle '# alone: it measures'
table cluster/a 60 cluster/b 600 cluster/idle 900
check "a run with one lane passes" runs MILLRACE_LANES=1 tests/run cluster
check "long jobs start first, an unknown job has a default, and a job that runs alone is last" \
        same "cluster/b cluster/new cluster/a cluster/idle" "$(begun)"
check "the run first says how long it will take" same "7 jobs will take about 30 min." "$(head -n 1 "$scratch/output")"
check "two lanes shorten the estimate" green "about 26 min" tests/run cluster
check "a run without a lane fails" red "the run stopped early" MILLRACE_LANES=0 tests/run cluster

job cluster/b "$(after 'end lint/a')" 'nice >build/waits'
job cluster/new "$(after 'end lint/a')"
job lint/a "$(after 'begin cluster/new')" "$(after 'begin cluster/b')" 'nice >build/computes; cat /proc/self/autogroup >build/group || true'
mv "$copy"/tests/lint/a{.sh,}
mkdir -p "$copy/build"
check "a job computes while both lanes are taken" runs tests/run cluster lint
check "the job that computes has the lower priority" test "$(<"$copy/build/computes")" -gt "$(<"$copy/build/waits")"
[ ! -e /proc/self/autogroup ] || check "the session of a job that computes has the job's priority" contains "nice $(<"$copy/build/computes")" <"$copy/build/group"
check "nothing runs beside a job that runs alone" same "begin cluster/idle end cluster/idle" "$(tail -n 2 "$events" | xargs)"
check "a third job waits while both lanes are taken" same "end lint/a" "$(grep -m 1 -x -e 'end lint/a' -e 'begin cluster/a' "$events")"

stub tests/stack/distribution "echo download >>$events"
stub bin/ninja "timeout 120 sh -c \"$(after download)\"" "echo build >>$events"
stub packaging/build "echo package >>$events" 'echo /a.deb'
job hosts/a '[ "$MILLRACE_PACKAGE" = /a.deb ] || exit'
job hosts/b
check "Kafka is downloaded beside the build, and a job gets the package" runs tests/run hosts
check "each preparation runs once, before the jobs" same "download build package" "$(grep -v / "$events" | xargs)"
stub bin/ninja true
stub tests/stack/distribution false
check "a failed download is left to the job" runs tests/run hosts
stub bin/ninja '[ "$2" != build-asan ]'
job fuzz/seeded
check "a failed sanitized build fails its jobs" red "fuzz/seeded: not started" tests/run fuzz/seeded hosts
check "jobs that need no sanitized build still run when that build fails" contains "2 passed" <"$scratch/output"
stub bin/ninja false
check "a failed build fails the jobs that need the package" red "hosts/a: not started" tests/run hosts

result() { printf '%s\t%s\t1\t%s\tcommit\tdate\t%s\n' "$@"; } # JOB RESULT SECONDS PROCESSOR-SECONDS
check "a result has the job's processor seconds" grep -P '^lint/a\tpassed\t.*Z\t\d+$' "$copy/build-logs/results.tsv"
table cluster/a 60 cluster/b 600 cluster/gone 5
{
        result cluster/a passed 70 1 && result cluster/a passed 50 1 && result cluster/a failed 2 1
        result lint/a passed 90 9 && result prepare/build passed 200 400 && result prepare/build passed 1 1
} >"$copy/build-logs/results.tsv"
check "tests/run seconds renews the table of seconds" inside tests/run seconds
check "a job gets the seconds of its last pass" same 50 "$(row cluster/a)"
check "a job that computes gets its processor seconds" same 9 "$(row lint/a)"
check "a build keeps its longest time" same 200 "$(row prepare/build)"
check "a job that did not run keeps its row" same 600 "$(row cluster/b)"
check "a job that is gone loses its row" lacks cluster/gone -- cat "$copy/tests/seconds.tsv"
