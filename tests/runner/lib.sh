# A repository in $scratch with the real runner and its libraries, and stubs for all that builds or boots.
. "$(dirname "${BASH_SOURCE[0]}")/../stack/lib.sh"

copy=$scratch/repository

stub() { # FILE LINE...
        mkdir -p "$(dirname "$copy/$1")"
        printf '%s\n' '#!/bin/bash' "${@:2}" >"$copy/$1"
        chmod +x "$copy/$1"
}

commit() { git -C "$copy" add -A && git -C "$copy" -c user.name=test -c user.email=test@example.com commit -qm change --allow-empty; }

copy_files() { (cd "$MILLRACE_REPOSITORY" && cp --parents "$@" "$copy"); }

# Runs a command there, without the settings of the run that started this script.
inside() { env -i -C "$copy" "PATH=$copy/bin:$PATH" "MILLRACE_TEST_CACHE=$scratch/cache" "$@"; }

ends_with() { # STATUS TEXT [VARIABLE=VALUE...] CMD...
        inside "${@:3}" >"$scratch/output" 2>&1
        same "$1" $? && contains "$2" <"$scratch/output" || { cat "$scratch/output"; return 1; }
}
green() { ends_with 0 "$@"; }
red() { ends_with 1 "$@"; }

git init -q -b main "$copy"
copy_files .gitignore tests/{run,runner/{{levels,prepare,programs,schedule,select}.sh,programs,inputs.py},lint/tap.sh,stack/lib.sh}
for file in packaging/dependencies tests/stack/{host,distribution,programs,earlier}; do
        stub "$file" true
done
stub packaging/build 'mkdir -p build/package && : >build/package/ninja.log'
stub bin/dpkg-query 'echo dpkg'
