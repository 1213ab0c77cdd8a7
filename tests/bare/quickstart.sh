#!/bin/bash
# Both commands of the README on a machine that has nothing: Debian as debootstrap makes it, in namespaces of its own, where
# the first process is not systemd. It fetches packages and, where the cache has none, Kafka, so it takes some minutes.
# MILLRACE_DEBIAN names the release (default: bookworm).
# MILLRACE_KEEP=yes keeps the machine's files.
# patience: 3600
# alone: the quickstart's host has a fixed name
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/bare.sh"

suite=${MILLRACE_DEBIAN:-bookworm}
bare=$(mktemp -d -p /var/tmp)
if [ -n "${MILLRACE_KEEP:-}" ]; then note "the machine is in $bare"; else at_exit 'rm -rf --one-file-system "$bare"'; fi

made() {
        bare_copy "$suite" "$bare" || return
        mkdir -p "$bare/old" "$bare/root/millrace" "$bare/var/cache/millrace-tests/dist" "$MILLRACE_TEST_CACHE/dist"
        tar -C "$MILLRACE_REPOSITORY" --exclude='./build*' --exclude=./.git -cf - . | tar -C "$bare/root/millrace" -xf -
}

# As a container's runtime does it: a root, processes and mounts of its own. It shares only Kafka's jars, because the rest of the
# cache depends on the distribution.
inside() { # SCRIPT: in the bare machine
        unshare --mount --pid --fork --kill-child bash -euc '
                mount --make-rprivate /
                mount --bind "$0" "$0"
                cd "$0"
                mount -t proc proc proc
                mount --rbind /sys sys
                mount --rbind /dev dev
                mount -t tmpfs tmpfs run
                mount --bind "$2/dist" var/cache/millrace-tests/dist
                pivot_root . old
                cd /root/millrace
                umount -l /old
                unset "${!MILLRACE_@}"
                export HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
                update-ca-certificates >/dev/null 2>&1
                exec bash -c "$1"' "$bare" "$1" "$MILLRACE_TEST_CACHE"
}

# Each line of what is done says how it ended.
session() {
        inside '
                packaging/quickstart; echo "first: $?"
                touch /tmp/first
                packaging/quickstart; echo "second: $?"
                echo "compiled again: $(find build -name "*.o" -newer /tmp/first | wc -l)"
                packaging/quickstart enter millctl wait kafka/my-cluster --timeout=30s; echo "enter: $?"
                packaging/quickstart enter millctl check
                topic=$(packaging/quickstart enter millctl kafka topics | grep -om 1 "^quickstart-[0-9]*")
                packaging/quickstart enter millctl kafka consume "$topic" --from -1
                packaging/quickstart remove; echo "remove: $?"
                packaging/quickstart enter true; echo "removed: $?"' >"$scratch/said" 2>&1 </dev/null
        sed 's/^/# /' "$scratch/said"
}
has_line() { grep -q "$1" "$scratch/said"; }

check "a minimal Debian $suite is set up" made || bail "there is no bare machine"
session
check "the first run of quickstart succeeds" has_line '^first: 0$'
check "quickstart says that it boots a host" has_line '^booting a systemd host '
check "quickstart says that it installs its dependencies" has_line '^installing dependencies '
check "quickstart says that it reads its messages back" has_line '^reading them back, and comparing '
check "the second run of quickstart succeeds" has_line '^second: 0$'
check "the second run compiles nothing" has_line '^compiled again: 0$'
check "millctl check accepts the distribution's Java" has_line '^OK    Java '
check "millctl reads the messages" has_line '^message 1000$'
check "quickstart enter runs millctl and finds the cluster ready" has_line '^enter: 0$'
check "quickstart remove succeeds" has_line '^remove: 0$'
check "quickstart enter fails after quickstart remove" eval 'has_line "its host is not up" && has_line "^removed: 1$"'

# The shell stays the first process, which reaps orphans.
inside 'tests/run; echo "tests: $?"
        echo "compiled again: $(find build -path build/tests -prune -o -path build/packaging -prune -o -name "*.o" -newer /tmp/first -print | wc -l)"' \
        2>&1 </dev/null | tee "$scratch/said" | sed -u 's/^/# /'
check "tests/run passes" has_line '^tests: 0$'
check "tests/run uses the programs that the quickstart has compiled" has_line '^compiled again: 0$'
check "tests/run has run a real cluster" has_line '^passed  journeys/tenants '
check "tests/run skips only the formatter and what needs the history" lacks -P '^skipped: (?!lint/format|.*: it needs a full clone$)' -- cat "$scratch/said"
