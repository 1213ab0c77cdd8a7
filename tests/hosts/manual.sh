#!/bin/bash
# Runs the examples of README.md on one host and those of the manual, in reading order, on another.
export MILLRACE_VERSIONS=4.3.2
. "$(dirname "$0")/../stack/lib.sh"

typed() { # HOST FILE
        "$MILLRACE_REPOSITORY/tests/stack/manual.py" host "$MILLRACE_REPOSITORY/$2" -- \
                "$MILLRACE_REPOSITORY/tests/stack/host" exec "$1" env -C /usr/share/doc/millrace/examples sh -c |
                sed '/^1\.\./d' | tee -a "$scratch/typed"
}

host_with_package h1 h2
typed h2 README.md
host poweroff h2
for page in install clients hosts changes troubleshooting; do
        typed h1 "packaging/doc/$page.md"
done
tests_run=$(grep -cE '^(not )?ok ' "$scratch/typed")
tests_failed=$(grep -c '^not ok ' "$scratch/typed") || tests_failed=0
[ "$tests_run" -ge 28 ] || bail "too little was typed"
