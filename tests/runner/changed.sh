#!/bin/bash
# "tests/run changed" chooses programs by their objects and scripts by their folders. It builds a small project with the real meson.
# level: ci
. "$(dirname "$0")/lib.sh"

write() { mkdir -p "$(dirname "$copy/$1")" && printf '%s\n' "${@:2}" >"$copy/$1"; } # FILE LINE...
chosen() { sed -n "s/^Chosen $1: //p" "$scratch/output"; } # programs|jobs
undo() { git -C "$copy" checkout -q . && git -C "$copy" clean -qfd; }
mapped_jobs() { sed -n 's/^\t\t[^ ]* *//p' "$copy/tests/runner/select.sh" | xargs -I@ bash -c 'printf "%s\n" @' | grep -v ^changed/ | sort -u; }
real_jobs() { "$MILLRACE_REPOSITORY/tests/run" list | cut -d' ' -f1; }

check "the map of folders names only jobs that exist" lacks -vxFf <(real_jobs) -- mapped_jobs

copy_files tests/runner/programs.py
stub packaging/build '[ -e build/build.ninja ] || meson setup build' 'mkdir -p build/{package,tests} && : >build/package/ninja.log'
for job in lint/{words,version,sizes,format,levels,scripts,verbs} analysis/{tidy,scripts} golden/selinux.sh cluster/{long,short}.sh; do
        stub "tests/$job" ': shared.sh' 'echo ok - a'
done
sed -i /shared/d "$copy"/tests/{lint,analysis,golden}/*
write tests/seconds.tsv $'cluster/long\t900' $'cluster/short\t9'
write value.h '#define VALUE 0'
write roll.c '#include "value.h"' 'int roll(void) { return VALUE; }'
write plan.c 'int roll(void);' 'int plan(void) { return roll(); }'
write tests/sim/cases.h '#define CASES 1'
write user.c '#include "tests/sim/cases.h"' 'int plan(void);' 'int main(void) { return plan(); }'
write loader.c '#include <dlfcn.h>' 'int main(void) { return !dlopen(0, RTLD_NOW); }'
write plugin.c 'int mr_plugin = 1;'
write meson.build "project('p', 'c')" "core = static_library('core', 'roll.c', 'plan.c')" "shared_module('plugin', 'plugin.c')" \
        "test('loader', executable('loader', 'loader.c', link_with: core), suite: 'unit')" \
        "user = executable('user', 'user.c', link_with: core)" "test('user', user, suite: 'unit')" \
        "alias_target('short-programs', user)" "test('engine', user, suite: ['sim', 'sim-core'])" "test('rolls', user, suite: 'sim-long')" "test('votes', user, suite: 'sim')"
commit

check "a clean clone is refused with advice" ends_with 2 "tests/run changed HEAD~" tests/run changed
check "a mistyped name is refused" ends_with 2 "'mian' is no commit" tests/run changed mian
write value.h '#define VALUE 1'
check "a fault in a header fails a program that uses it through two objects" red "failed: changed/programs: user" tests/run changed
check "a program that only links the same library is left out" same "user engine" "$(chosen programs)"
undo
check "a named file passes" green "0 failed" tests/run changed roll.c
check "a simulation that is named like the file is chosen" same "user engine rolls" "$(chosen programs)"
check "a path counts from the caller's folder" green tests/sim/cases.h env -C tests ./run changed sim
check "a header of simulations chooses all that include it" same "user engine rolls votes" "$(chosen programs)"
check "a plugin affects the programs that load plugins" eval 'green "0 failed" tests/run changed plugin.c && same loader "$(chosen programs)"'
write roll.c 'no C'
check "a failed build fails the run" red "failed: prepare/programs" tests/run changed
undo

write packaging/selinux/new.te ''
write tests/cluster/shared.sh ''
echo 'exit 1' >>"$copy/tests/cluster/long.sh"
check "a long job is named, and does not run" green "Too long for this run: tests/run cluster/long" tests/run changed
check "a new file gets its folder's job, and a library its shortest user" \
        same "analysis/scripts cluster/short golden/selinux lint/levels lint/scripts lint/verbs lint/version lint/words" "$(chosen jobs)"
commit
check "a commit stands for the changes since then" green golden/selinux tests/run changed HEAD~
