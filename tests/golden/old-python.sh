#!/bin/bash
# The jobs of the short run that use Python pass with 3.9, which RHEL 9 has. All other scripts at least compile.
# level: gate-code
[ -n "${MILLRACE_OWN_MOUNTS:-}" ] || MILLRACE_OWN_MOUNTS=yes exec unshare --mount "$0"
. "$(dirname "$0")/../lint/tap.sh"

prefix=$(tests/stack/conda python=3.9 pyyaml 2>"$scratch/install") || { cat "$scratch/install" >&2; exit 1; }
printf '#!/bin/sh\nexec %q "$@"\n' "$prefix/bin/python3" | install /dev/stdin "$scratch/python3"
mount --bind "$scratch/python3" /usr/bin/python3 || exit
export PATH=$scratch:$PATH

verdict "Python is 3.9" "$({ python3 -V && /usr/bin/python3 -V; } | grep -v ' 3\.9\.')"
mapfile -t files < <(project_files | grep '\.py$' && grep -rnI '^#!.*python' packaging tests | sed -n 's/:1:#!.*//p')
verdict "${#files[@]} scripts compile" "$(errors_of python3 -X "pycache_prefix=$scratch" -m py_compile "${files[@]}")"
for script in lint/{reasons,texts} golden/{commands,kubectl-plugin,manual,monitoring,reference}.sh; do
        verdict "$script passes" "$(errors_of "tests/$script" | grep -v '^ok ')"
done
verdict "the runner finds the programs of a change" "$(errors_of tests/runner/programs.py "$build" <<<daemon/launch/jks.c)"
