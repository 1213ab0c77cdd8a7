#!/bin/bash
# tests/run starts long jobs first, computes beside the jobs that wait, and keeps its table of seconds.
# level: ci
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub bin/nproc 'echo 2'
events=$scratch/events
table() { printf '%s\t%s\t0\n' prepare/dependencies 0 prepare/product 0 prepare/kubernetes 0 "$@" >"$copy/tests/seconds.tsv"; } # JOB SECONDS...
job() { stub "tests/$1.sh" "echo 'begin $1' >>$events" "${@:2}" "echo 'end $1' >>$events" 'echo ok - a'; } # JOB LINE...
after() { echo "until grep -qx '$1' $events; do sleep .1; done"; } # EVENT: prints a line that waits for it
runs() { : >"$events" && green "0 failed" MILLRACE_TESTS_PATIENCE=120 "$@"; }
begun() { sed -n 's/^begin //p' "$events" | xargs; }
row() { grep -P "^$1\t" "$copy/tests/seconds.tsv" | cut -f2- | xargs; } # JOB

job cluster/a
job cluster/b
job cluster/new
job cluster/idle '# alone: it measures'
table cluster/a 60 cluster/b 600 cluster/idle 900
check "a run with one lane passes" runs MILLRACE_LANES=1 tests/run cluster
check "long jobs start first, an unknown job has a default, and a job that runs alone is last" \
        same "cluster/b cluster/new cluster/a cluster/idle" "$(begun)"
check "the run first says how long it will take" same "7 jobs will take about 30 min." "$(head -n 1 "$scratch/output")"
check "two lanes shorten the estimate" green "about 26 min" MILLRACE_LANES=2 tests/run cluster
check "a run without a lane fails" red "the run stopped early" MILLRACE_LANES=0 tests/run cluster

job cluster/b "$(after 'end lint/a')" 'nice >build/waits'
job cluster/new "$(after 'end lint/a')"
job lint/a "$(after 'begin cluster/new')" "$(after 'begin cluster/b')" 'nice >build/computes; cat /proc/self/autogroup >build/group || true'
mv "$copy"/tests/lint/a{.sh,}
mkdir -p "$copy/build"
check "a job computes while both lanes are taken" runs MILLRACE_LANES=2 tests/run cluster lint
check "the job that computes has the lower priority" test "$(<"$copy/build/computes")" -gt "$(<"$copy/build/waits")"
[ ! -e /proc/self/autogroup ] || check "the session of a job that computes has the job's priority" contains "nice $(<"$copy/build/computes")" <"$copy/build/group"
check "nothing runs beside a job that runs alone" same "begin cluster/idle end cluster/idle" "$(tail -n 2 "$events" | xargs)"
check "a third job waits while both lanes are taken" same "end lint/a" "$(grep -m 1 -x -e 'end lint/a' -e 'begin cluster/a' "$events")"

stub tests/stack/distribution "echo download >>$events"
stub packaging/build "[ \$1 != --programs ] || { timeout 120 sh -c \"$(after download)\" && echo build >>$events; exit; }" \
        "echo package >>$events" 'echo /a.deb'
job hosts/a '[ "$MILLRACE_PACKAGE" = /a.deb ] || exit'
job hosts/b
check "Kafka is downloaded beside the build, and a job gets the package" runs tests/run hosts
check "each preparation runs once, before the jobs" same "download build package" "$(grep -v / "$events" | xargs)"
stub packaging/build 'echo /a.deb'
stub tests/stack/distribution false
check "a failed download is left to the job" runs tests/run hosts
stub bin/ninja '[ "$2" != build-asan ]'
job fuzz/seeded
check "a failed sanitized build fails its jobs" red "fuzz/seeded: not started" tests/run fuzz/seeded hosts
check "jobs that need no sanitized build still run when that build fails" contains "2 passed" <"$scratch/output"
printf '%s\n' '[1/1] Compiling C object a.o' 'a.c:1:1: warning: unused' | tee "$copy/build/a.o" >"$copy/build/package/ninja.log"
check "a warning in the product fails the jobs that need the package" red "hosts/a: not started" tests/run hosts
check "the object with the warning is compiled again next time" test ! -e "$copy/build/a.o"
: >"$copy/build/package/ninja.log"

stub tests/cluster/a.sh "(setsid python3 -c 'import time; all(time.process_time() < 2 for _ in iter(int, 1))' &) | cat" 'echo 100000000 >>"$MILLRACE_USAGE"' 'echo ok - a'
check "a job with a server and a Kubernetes node passes" runs tests/run cluster/a
check "the job's processor seconds include both" grep -P '^cluster/a\tpassed\t1\t\d+\t10[2-9]\t' "$copy/build-logs/results.tsv"

result() { printf '%s\t%s\t1\t%s\t%s\tcommit\tdate\tdigest\n' "$@"; } # JOB RESULT SECONDS PROCESSOR-SECONDS
table cluster/a 60 cluster/b 600 cluster/gone 5
{
        result cluster/a passed 70 1 && result cluster/a passed 50 1 && result cluster/a failed 2 1
        result lint/a passed 90 9 && result prepare/product passed 200 400 && result prepare/product passed 1 1
} >"$copy/build-logs/results.tsv"
check "tests/run seconds renews the table of seconds" inside tests/run seconds
check "a job gets the seconds of its last pass" same "50 1" "$(row cluster/a)"
check "a job that computes gets its processor seconds" same "9 9" "$(row lint/a)"
check "a build keeps its longest time" same "200 400" "$(row prepare/product)"
check "a job that did not run keeps its row" same "600 0" "$(row cluster/b)"
check "a job that is gone loses its row" lacks cluster/gone -- cat "$copy/tests/seconds.tsv"

copy_files tests/lint/levels
rm -r "$copy"/tests/{cluster,hosts,fuzz,lint/a}
mkdir "$copy/tests/scenarios" && touch "$copy/tests/scenarios/s.sh"
echo 'j ci one-host 4.3.1 s' >"$copy/tests/journeys"
budgets() { table prepare/package 0 prepare/kafka 0 lint/levels 0 "$@"; } # JOB SECONDS...
budgets journeys/j 1500
check "a level within its budget passes the lint" green "ok 6 - ci fits its budget" tests/lint/levels
budgets journeys/j 1501
check "a level over its budget fails the lint" red "not ok 6 - ci fits its budget" tests/lint/levels
job hosts/a
check "a job without a level fails the lint" red "hosts/a has the level none" tests/lint/levels
check "a job without seconds fails the lint" contains "run hosts/a, and then" <"$scratch/output"
touch "$copy/tests/scenarios/left.sh"
check "a scenario without a journey fails the lint" red "# left" tests/lint/levels
