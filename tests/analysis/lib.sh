# The checkers look at the files that have changed since the last release. The test cache remembers what has passed them.
. "$(dirname "${BASH_SOURCE[0]}")/../lint/tap.sh"

passes=${MILLRACE_TEST_CACHE:-/var/cache/millrace-tests}/analysis
mkdir -p "$passes"

# Reads the names of files, and leaves out those that the last release has with the same content. Without its commit, all stay.
changed_since_release() {
        local git=(git -c safe.directory='*' --git-dir=.git) release
        release=$(tests/stack/earlier --list | tail -n 1)
        matching -vxFf <(comm -23 <("${git[@]}" ls-tree -r --name-only "$release" | sort) <("${git[@]}" diff --no-renames --name-only "$release" | sort))
} 2>/dev/null
matching() { grep "$@" || [ $? = 1 ]; }

# Prints the findings of CMD, unless it has passed with the same standard input. That has all on which the result depends.
findings_of() { # CMD...
        local mark findings
        mark=$passes/$(sha256sum | cut -c1-64)
        [ ! -e "$mark" ] || return 0
        findings=$(errors_of "$@")
        if [ -z "$findings" ]; then touch "$mark"; else echo "$findings"; fi
}
