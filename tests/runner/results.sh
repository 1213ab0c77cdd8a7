#!/bin/bash
# tests/run passes only when every selected test ran and passed.
# level: ci
. "$(dirname "$0")/lib.sh"

stub bin/ninja true
stub bin/meson true
stub tests/cluster/good.sh 'echo "ok 1 - it works"'
script() { stub tests/cluster/case.sh "$@"; }
system_script() { script '. tests/stack/lib.sh' "$@"; }
lint_script() { script '. tests/lint/tap.sh' "$@"; }
is_red() { red "$1" tests/run cluster/case; } # TEXT

check "a passing script passes" green "1 passed, 0 failed, 0 skipped" tests/run cluster
check "a script that is not started within the time limit fails the run" red "cluster/good: not started within" MILLRACE_MINUTES=0 tests/run cluster
check "an unknown suite or job fails the run" red "no level, suite or job 'typo'" tests/run cluster typo
check "a run that skips everything fails" red "no test ran" MILLRACE_SKIP=. tests/run cluster
check "an error in the runner fails" red "the run stopped early" MILLRACE_LANES=1x tests/run cluster

stub bin/dpkg-query 'exit 127'
stub tests/hosts/a.sh false
stub tests/golden/monitoring.sh false
check "without dpkg, the jobs that need Debian are skipped" green "1 passed, 0 failed, 2 skipped" tests/run cluster hosts golden/monitoring
check "a strict run without dpkg fails, and says why" red "this machine has no dpkg" MILLRACE_STRICT=yes tests/run cluster hosts

copy_files tests/lint/format
stub bin/clang-format '[ "$1" = --version ] && echo "clang-format version $RELEASE.1.7"'
for folder in daemon plugins platforms packaging/sdk; do stub "$folder/a.c" ''; done
check "another release of the formatter is skipped" green "needs clang-format 14, not 19" RELEASE=19 tests/run cluster lint
check "the project's release of the formatter fails a run" red "daemon is formatted" RELEASE=14 tests/run lint

script 'echo "ok 1 - a # SKIP no disk"'
check "a skip has its reason printed" green "skipped: cluster/case: a: no disk" tests/run cluster
check "the last line counts skips" same "1 passed, 0 failed, 1 skipped" "$(tail -n 1 "$scratch/output")"
check "a skip fails a strict run" red "must not be skipped" MILLRACE_STRICT=yes tests/run cluster
script 'echo "ok 1 - a # SKIP"'
check "a skip without a reason fails" is_red "without a reason"
script true
check "a script without a test fails" is_red "ran no test"
script 'echo 1..2; echo ok 1 - a'
check "a script that stops before its plan fails" is_red "planned 2 tests, ran 1"
script '# patience: 1' 'echo ok 1 - a; exec sleep 600'
check "a script that times out fails" is_red "ended with status 124"

lint_script 'verdict a ""' 'echo $unset' 'verdict b finding'
check "a lint script that dies fails" is_red "unbound variable"
lint_script 'verdict a "$(missing-tool)"'
check "a lint check without its tool fails" is_red "a (tests/cluster/case.sh:3)"

once='eval "[ -e build-once ] && rm build-once || { touch build-once; false; }"'
system_script "set_up hosts $once" 'check a true'
check "a failed set-up is retried" green "1 passed" tests/run cluster/case
system_script "check 'its data is still there' $once"
check "a failed assertion is not retried, and has its file and line" is_red "its data is still there (tests/cluster/case.sh:3)"
system_script 'at_exit "touch build-clean"' 'check a true' 'echo $unset'
check "a system script that dies fails" is_red "the script ends"
check "a system script that dies cleans up" rm "$copy/build-clean"
system_script 'check a true' 'check "a loop" eval "for n in 1 2; do false || return 1; done"'
check "a check fails when its eval returns early" is_red "a loop (tests/cluster/case.sh:4)"
system_script 'check a refuses "not found" mistyped'
check "a mistyped command fails" is_red "mistyped at tests/cluster/case.sh:3"
system_script 'at_exit "touch build-clean"' 'check a true' 'kill "$RUNNER"; while sleep .1; do :; done'
check "an interrupted run fails" red "the run stopped early" sh -c 'RUNNER=$$ exec tests/run cluster/case'
check "an interrupted script cleans up" rm "$copy/build-clean"
system_script 'at_exit "touch build-clean"' 'check a true' 'kill -PIPE "$RUNNER"; while sleep .1; do :; done'
check "a run fails when its reader has gone" red "the run stopped early" sh -c 'RUNNER=$$ exec tests/run cluster/case'
check "a script has cleaned up when the run's reader has gone" rm "$copy/build-clean"

program() { # RESULT LINE...
        jq -cn --arg result "$1" '{name: "a", $result, stdout: ($ARGS.positional | join("\n")),
                stderr: ("trace\n" * 100 + "[   LINE   ] --- a-test.c:7: error\n[  FAILED  ] two")}' \
                --args '[==========] Running 2 test(s).' '[       OK ] one' "${@:2}" >"$scratch/log"
        stub bin/meson "mkdir -p build/meson-logs; cp $scratch/log build/meson-logs/\$MILLRACE_STACK-sh.json"
}
copy_files tests/unit/programs.sh
stub bin/meson '[ "$1" = setup ] || exit 125'
check "meson that dies before its log fails" red "unit/programs: ended with status" tests/run unit
program OK '# SKIP it needs root' '[  SKIPPED ] two'
check "a program's skip has its reason printed" green "a: two: it needs root" tests/run unit
program OK
check "a program that stops early fails" red "planned 2 tests, ran 1" tests/run unit
program FAIL '[  FAILED  ] two'
check "a program's failure has its file and line" red "a-test.c:7" tests/run unit
check "a program's failure counts once" contains "1 passed, 1 failed" <"$scratch/output"
program FAIL '[       OK ] two'
check "a program that fails after its tests fails" red "ended with FAIL" tests/run unit
stub packaging/build false
check "a failed build fails its jobs" red "cluster/good: not started" tests/run cluster
