#!/bin/bash
# quickstart.sh [COMMIT]: (q) packaging/quickstart of HEAD against that of COMMIT (default: f7cff580). Each has fresh sources, no
# ccache, and empty caches of Maven and Kafka. The distribution's packages are installed before. HEAD runs first, so a proxy's cache
# cannot favor it.
. "$(dirname "$0")/lib.sh"

repository=$bench/../..
[ ! -d /run/systemd/system ] || die "the quickstart would install itself on this machine; run this in a container"
[ -z "$(MILLRACE_STACK=quickstart "$bench/../stack/host" list)" ] || die "the quickstart's host exists; run packaging/quickstart remove"
"$repository/packaging/dependencies" build run fetch host >&2 || die "the dependencies cannot be installed"
scratch=$(mktemp -d /var/cache/millrace-bench.XXXXXX) && chmod 755 "$scratch" || exit
trap '"$repository/packaging/quickstart" remove >/dev/null; rm -rf "$scratch"' EXIT

# Prints the seconds.
cold() { # NAME COMMIT
        local home=$scratch/$1 start
        mkdir -p "$home/millrace" && git -C "$repository" archive "$2" | tar -x -C "$home/millrace" || return
        start=$EPOCHREALTIME
        env -u MILLRACE_REPOSITORY -u MILLRACE_BUILD CCACHE_DISABLE=1 MILLRACE_TEST_CACHE="$home/cache" \
                MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$home/maven" "$home/millrace/packaging/quickstart" >"$home/said" 2>&1 ||
                { cat "$home/said" >&2; return 1; }
        difference "$start" "$EPOCHREALTIME"
        sed -n "s/.* s$/# $1: &/p" "$home/said" >&2
        "$home/millrace/packaging/quickstart" remove >/dev/null
}

now=$(cold now HEAD) && before=$(cold before "${1:-f7cff580}") || die "the quickstart fails"
figure_against "(q) quickstart with empty caches" "$now" s "$before" 0.75 0
