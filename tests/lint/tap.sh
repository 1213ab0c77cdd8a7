# What the checks of this folder share; sourced, not run. Each check prints one TAP line for what it
# looked at, and under a "not ok" the findings as comments.
set -uo pipefail
export LC_ALL=C.UTF-8
cd "${MILLRACE_REPOSITORY:-$(dirname "${BASH_SOURCE[0]}")/../..}" || exit 1
build=${MILLRACE_BUILD:-build}
checks=0
bad=0
scratch=$(mktemp -d)
# A tool that cannot run finds nothing, so whatever reaches stderr is a finding of the next verdict.
exec 2>>"$scratch/.stderr"

verdict() { # NAME FINDINGS: passes without findings
        local findings
        findings=$(cat "$scratch/.stderr" - <<<"$2")
        : >"$scratch/.stderr"
        checks=$((checks + 1))
        if [ -z "$findings" ]; then
                echo "ok $checks - $1"
        else
                bad=$((bad + 1))
                echo "not ok $checks - $1 ($0:${BASH_LINENO[-2]})"
                sed 's/^/# /' <<<"$findings"
        fi
}

finish() {
        local status=$?
        [ "$status" = 0 ] && [ ! -s "$scratch/.stderr" ] || verdict "the script runs to its end" "its status is $status"
        rm -rf "$scratch"
        echo "1..$checks"
        exit $((bad > 0))
}
trap finish EXIT
trap 'exit 130' INT TERM HUP

# Prints the output of a command that fails, as findings.
errors_of() { # CMD...
        local output
        output=$("$@" 2>&1) || printf '%s\n' "$output" "$1 ended with status $?"
}

# The files of the project. It does not ask git, so a tarball gets the same checks as a clone.
project_files() {
        find . -regextype egrep -regex '\./(build|\.)[^/]*' -type d ! -name .ci -prune -o \
                -type f ! -name .git ! -name '*.swp' ! -name '*~' -printf '%P\n' | sort
}

sources() { find daemon plugins platforms "$@" \( -name '*.c' -o -name '*.h' \) -type f | sort; }

# SOURCE OBJECT of everything that is shipped; meson spells a/b.c as a_b.c.o.
objects() {
        awk 'NR == FNR {name = $0; sub(".*/", "", name); if (!(name in path)) path[name] = $0; next}
                {name = $0 ".o"; gsub("/", "_", name); print $0, name in path ? path[name] : "-"}' \
                <(echo && find "$build" -path "$build/package" -prune -o -path '*.p/*.o' -print) <(sources | grep '\.c$')
}
