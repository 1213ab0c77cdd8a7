# The checks and waits of all scripts, and the making of hosts. A script with real servers sources a world of tests/worlds instead.
#
# Output is TAP. At the end the plan is printed and the stack is taken down; MILLRACE_KEEP=yes leaves it
# up to be looked at (tests/stack/host list).
set -uo pipefail
umask 022

MILLRACE_REPOSITORY=${MILLRACE_REPOSITORY:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)}
MILLRACE_BUILD=${MILLRACE_BUILD:-$MILLRACE_REPOSITORY/build}
MILLRACE_TEST_CACHE=${MILLRACE_TEST_CACHE:-/var/cache/millrace-tests}
MILLRACE_STACK=${MILLRACE_STACK:-$(basename "$0" .sh | tr . -)}
export MILLRACE_REPOSITORY MILLRACE_BUILD MILLRACE_TEST_CACHE MILLRACE_STACK

worlds=$MILLRACE_REPOSITORY/tests/worlds
script_arguments=("$@")
scratch=$(mktemp -d)
tests_run=0
tests_failed=0
checking=
check_prefix=
poll_pauses=(.2 .5 1) # wait_for goes on to the next one every five seconds
cleanups=()

host() { "$MILLRACE_REPOSITORY/tests/stack/host" "$@"; }
# With $root_umask, commands have that umask.
on() { # HOST CMD...
        if [ -n "${root_umask:-}" ]; then host exec "$1" sh -c 'umask "$0"; exec "$@"' "$root_umask" "${@:2}"; else host exec "$@"; fi
}
root_of() { host root "$1"; }
h1() { on "${brain:-h1}" "$@"; } # CMD...: on the control host. A script sets $brain when another host has taken over
mark() { mark=$(h1 date +%s.%N); } # the time from which later checks read the journal
# A script whose clients run on no Host sets outside_clients=yes. As a user would, "ctl" then names their networks in the specs
# on its standard input.
ctl() { if [[ ${outside_clients:-} && " $* " == *" -f - "* ]]; then admit_clients | h1 millctl "$@"; else h1 millctl "$@"; fi; }
# A filter that gives peers to each internal listener without a login.
admit_clients() {
        local peers='networkPolicyPeers: [{ipBlock: {cidr: 10.0.0.0/8}}, {ipBlock: {cidr: "fd77::/64"}}]'
        sed -zE "s#(type: (internal|cluster-ip), tls: (true|false))(\}|,\s*configuration:)#\1, $peers\4#g
                s#(\n {6}type: internal\n {6}tls: (true|false)\n)( {0,4}[^ ]|\$)#\1      $peers\n\3#g"
}
res() { ctl "$@"; } # the user's own tool for resources; on Kubernetes it is kubectl
apply() { "$@" | res apply -f -; } # CMD...: applies what it prints
property() { h1 systemctl show -P "$2" "$1"; } # UNIT PROPERTY

# An example with heaps that fit a test. It gets Kafka 4.3.1, which most scripts install, unless MILLRACE_VERSIONS has its release.
example() { # NAME
        local release=4.3.1
        [[ ${MILLRACE_VERSIONS:-} != *4.3.2* ]] || release=4.3.2
        sed -e 's/^    storage:/    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}\n    storage:/' \
                -e "s/version: 4.3.2/version: $release/" "$MILLRACE_REPOSITORY/etc/examples/$1.yaml" | with_config
}
# A filter that gives a Kafka without options the line "    config:", after which a script adds its own.
with_config() { sed -z '/\n    config:/! s/\n    listeners:\n/\n    config:&/'; }

# 100 messages there and back by Kafka's own tools of release 4, which RUN CLASS ARGUMENT... runs. kcat will not do: what Debian 12
# has of its library says a nonce twice, which Kafka 4 refuses.
scram_passes() { # RUN BOOTSTRAP TOPIC AUTHORITY USER PASSWORD
        local run=$1 bootstrap=$2 topic=$3 property options=()
        for property in security.protocol=SASL_SSL ssl.truststore.type=PEM "ssl.truststore.location=$4" sasl.mechanism=SCRAM-SHA-512 \
                "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"$5\" password=\"$6\";"; do
                options+=(--command-property "$property")
        done
        seq 100 | "$run" org.apache.kafka.tools.ConsoleProducer --bootstrap-server "$bootstrap" --topic "$topic" "${options[@]}" &&
                same 100 "$("$run" org.apache.kafka.tools.consumer.ConsoleConsumer --bootstrap-server "$bootstrap" --topic "$topic" \
                        --from-beginning --max-messages 100 --timeout-ms 120000 "${options[@]}" | grep -c '^[0-9]\+$')"
}

# --- results

ok() { # NAME
        tests_run=$((tests_run + 1))
        echo "ok $tests_run - $check_prefix$*"
}

# The calls that led here, innermost first.
location() {
        local i
        for ((i = 1; i < ${#BASH_SOURCE[@]}; i++)); do
                [ "${BASH_SOURCE[i]}" = "${BASH_SOURCE[0]}" ] ||
                        echo "$(realpath -m --relative-base="$MILLRACE_REPOSITORY" "${BASH_SOURCE[i]}"):${BASH_LINENO[i - 1]}"
        done | paste -sd ' '
}

not_ok() { # NAME WHY...
        tests_run=$((tests_run + 1))
        tests_failed=$((tests_failed + 1))
        echo "not ok $tests_run - $check_prefix$1${2:+: ${*:2}} ($(location))"
}

note() { echo "# $*"; }

# A "return" inside of an eval ends this function, and not the one that reports the result.
called() { "$@"; } # CMD...

# A test that is a command: its output is shown only when it fails.
check() { # NAME CMD...
        local name=$1 status=0
        shift
        checking=$name
        called "$@" >"$scratch/check" 2>&1 || status=$?
        checking=
        if [ "$status" = 0 ]; then
                ok "$name"
        else
                not_ok "$name"
                echo "# status $status: $*"
                tail -n "${CHECK_LINES:-25}" "$scratch/check" | sed 's/^/# /'
                return 1
        fi
}

# A check that the rest depends on.
must() { check "$@" || bail "it depends on that check"; } # NAME CMD...

# A failed query gives an empty string, so that is never a match. Use "prints" if the expected text may be empty.
same() { # EXPECTED ACTUAL
        set -- "${1:-}" "${2:-}" # an unquoted query may give no word
        [ -n "$1" ] || { echo "the expected text is empty; found: $2"; return 1; }
        [ "$1" = "$2" ] || { echo "expected: $1"; echo "found:    $2"; return 1; }
}

differs() { # OLD NEW: as with "same", neither may be empty
        [ -n "${1:-}" ] && [ -n "${2:-}" ] || { echo "a text is empty: '${1:-}', '${2:-}'"; return 1; }
        [ "$1" != "$2" ] || { echo "it is still: $1"; return 1; }
}

# CMD succeeds with exactly this output.
prints() { # EXPECTED CMD...
        local printed
        printed=$("${@:2}") || { echo "the query ended with status $?: ${*:2}"; echo "$printed"; return 1; }
        same "'$1'" "'$printed'"
}

prints_nothing() { prints "" "$@"; } # CMD...

# grep as a filter: no match is not a failure.
matching() { grep "$@" || [ $? = 1 ]; } # GREP-ARGUMENT...

# Prints how many lines of CMD match. If CMD fails it prints nothing, which no comparison accepts. "CMD | wc -l" would print 0.
count_of() { # REGEX CMD...
        local counted
        counted=$("${@:2}" | matching -ac -- "$1") && echo "$counted"
}

contains() { # TEXT, in what stdin says
        local all
        all=$(cat)
        [[ $all == *"$1"* ]] || { echo "'$1' is not in:"; echo "$all"; return 1; }
}

# CMD succeeds, and has TEXT in its output or its errors.
says() { # TEXT CMD...
        "${@:2}" 2>&1 | contains "$1" || { echo "the command ended with status ${PIPESTATUS[0]}"; return 1; }
}

# CMD fails, and has TEXT in its output or its errors. "! CMD" would also pass on a timeout or a typo.
refuses() { # TEXT CMD...
        local refusal
        [ -n "$1" ] || { echo "the expected text is empty"; return 1; }
        ! refusal=$("${@:2}" 2>&1) || { echo "the command succeeded: $refusal"; return 1; }
        contains "$1" <<<"$refusal"
}

# CMD gets one object with kubectl or millctl, and the server answers that it does not exist.
is_absent() { # CMD...
        local refusal
        ! refusal=$("$@" 2>&1) || { echo "it exists: $refusal"; return 1; }
        grep -E '\(NotFound\): [^ ]+ "[^"]+" not found|there is no [^ ]+ [^ ]+ in namespace' <<<"$refusal" ||
                { echo "the query failed: $refusal"; return 1; }
}

# CMD succeeds and prints something, but no line that grep finds. "! CMD | grep" would also pass when CMD fails.
lacks() { # GREP-ARGUMENT... -- CMD...
        local options=()
        while [ "$1" != -- ]; do
                options+=("$1")
                shift
        done
        "${@:2}" >"$scratch/searched" && [ -s "$scratch/searched" ] || { echo "there is nothing to search: ${*:2}"; return 1; }
        grep -a "${options[@]}" "$scratch/searched"
        [ $? = 1 ]
}

# Bash goes on after a mistyped command, and "! CMD" would pass with it. This runs in a subshell.
command_not_found_handle() {
        echo "$1 at $(location)" >>"$scratch/not-found"
        echo "$1: command not found" >&2
        return 127
}

# Prepares the test's surroundings, with one retry. Anything that runs millrace is a check instead.
set_up() { # WHAT CMD...
        local attempt
        for attempt in 1 2; do
                ! "${@:2}" >"$scratch/set-up" 2>&1 || return 0
                note "attempt $attempt to set up $1 failed:"
                tail -n 20 "$scratch/set-up" | sed 's/^/# /'
        done
        bail "cannot set up $1"
}

# --- time

seconds() { date +%s.%N; }
since() { awk -v a="$1" -v b="$(seconds)" 'BEGIN {printf "%.2f", b - a}'; } # START

# Polls until CMD succeeds, with a sign of life every ten seconds; what it said last is shown if it never does. SECONDS are
# those of a fast machine that does nothing else; a slow and busy one is given several times as long, which costs nothing
# as long as what is waited for comes.
wait_for() { # SECONDS WHAT CMD...
        local limit=$(($1 * ${MILLRACE_TIMES:-4})) what=$2 start=$SECONDS shown=$SECONDS
        shift 2
        until "$@" >"$scratch/wait" 2>&1; do
                if [ $((SECONDS - start)) -ge "$limit" ]; then
                        echo "$what: not within $limit s; last said:"
                        tail -n 15 "$scratch/wait"
                        return 1
                fi
                if [ $((SECONDS - shown)) -ge 10 ]; then
                        note "waiting for $what ($((SECONDS - start)) s): $(tail -n 1 "$scratch/wait")" >&2
                        shown=$SECONDS
                fi
                sleep "${poll_pauses[(SECONDS - start) / 5]:-${poll_pauses[-1]}}"
        done
}

# For a poll that is expensive.
slowly() { "$@" || { sleep 2 && false; }; } # CMD...

# --- the network

# A daemon resolves advertised names and connects to them, so none may run in the machine's network. This starts the script again
# in a network that has only loopback. Call it before the first check.
own_network() {
        local outer
        [ -z "${MILLRACE_OUTER_NETWORK:-}" ] || return 0
        unshare --net true || bail "a network namespace needs root"
        trap - EXIT
        rm -rf "$scratch"
        exec {outer}</proc/self/ns/net
        export MILLRACE_OUTER_NETWORK=/proc/$$/fd/$outer
        exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$BASH" "$0" "${script_arguments[@]}"
}

# Runs a command that installs or downloads in the network where the script was started.
downloading() { ${MILLRACE_OUTER_NETWORK:+nsenter "--net=$MILLRACE_OUTER_NETWORK"} "$@"; } # CMD...

# Runs CMD with FILE in place of the file of that name in /etc.
with_etc() { unshare --mount sh -c 'mount --bind "$0" "/etc/${0##*/}" && exec "$@"' "$@"; } # FILE CMD...

# --- hosts

# Fresh hosts with millrace's package installed and the daemon enabled, as an administrator would do it;
# the installation itself starts nothing. MILLRACE_START=no leaves it at that.
host_with_package() { # HOST...
        local name package
        package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
        set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" ${MILLRACE_VERSIONS:-3.9.1 4.3.1}
        set_up "the hosts" host up "$@"
        for name; do
                host_install "$name" "$package" >"$scratch/install" 2>&1 ||
                        { tail -n 20 "$scratch/install" | sed 's/^/# /'; bail "millrace does not install on $name"; }
        done
}

host_install() { # HOST PACKAGE
        local root
        root=$(root_of "$1")
        mkdir -p "$root/etc/millrace" "$root/var/tmp/packages"
        host_config "$1" >"$root/etc/millrace/hostd.yaml"
        cp "$2" "$root/var/tmp/packages/"
        on "$1" dpkg --force-confold -i "/var/tmp/packages/$(basename "$2")" || return
        [ "${MILLRACE_CLASSES:-yes}" = no ] || host_classes "$1" || return
        [ "${MILLRACE_START:-yes}" = no ] || on "$1" systemctl enable --now millraced ||
                { on "$1" journalctl -u millraced -n 20 --no-pager; return 1; }
}

# A client may send without the codec that it was given, and Java may fall back to slow code.
has_native_codecs() { # CMD...: prints the broker's memory map
        same "liblz4-java libsnappyjava libzstd-jni" "$("$@" | grep -oE 'liblz4-java|libsnappyjava|libzstd-jni' | sort -u | xargs)"
}

# As on RHEL, where Java 11 stays /usr/bin/java beside 17. conda-forge leaves out the file "release", which RHEL's Java has.
java_11_outranks() { # HOST
        local home
        home=$("$MILLRACE_REPOSITORY/tests/stack/conda" openjdk=11)/lib/jvm || return
        [ -s "$home/release" ] || "$home/bin/java" -version 2>&1 | sed -n 's/.* version \("[^"]*"\).*/JAVA_VERSION=\1/p' >"$home/release"
        on "$1" sh -ec 'ln -sfn "$0" /usr/lib/jvm/java-11-openjdk; ln -sf "$0/bin/java" /usr/bin/java' "$home" &&
                says 'version "11.' on "$1" java -version
}

host_config() { # HOST: prints hostd.yaml
        local version
        echo "address: $1"
        echo "distributions:"
        for version in ${MILLRACE_VERSIONS:-3.9.1 4.3.1}; do
                printf '%s\n' "- software: kafka" "  version: $version" \
                        "  directory: $MILLRACE_TEST_CACHE/dist/kafka-$version"
        done
}

# Class-data archives are made once, by the product on a host, and copied to each further one: nodes start in half the
# time, and no trial run competes with them. MILLRACE_CLASSES=no leaves that to the host.
host_classes() { # HOST
        local version id base cache=$MILLRACE_TEST_CACHE/classes
        base=$(root_of "$1")/var/lib/millrace-dist
        mkdir -p "$cache"
        # An archive that is made later is written there, too.
        on "$1" install -d -o millrace-fetch -g millrace-fetch /var/lib/millrace-dist/archives
        for version in ${MILLRACE_VERSIONS:-3.9.1 4.3.1}; do
                id=kafka-$version
                (
                        flock 9
                        classes_are_current "$id" || classes_make "$1" "$id"
                ) 9>"$cache/.lock" || return
                cp "$cache/$id".jsa* "$base/archives/"
                cp "$cache/$id.state.json" "$base/"
        done
        on "$1" chown -R millrace-fetch:millrace-fetch /var/lib/millrace-dist
}

classes_are_current() { # ID: made by this very java, from jars that were not replaced since
        local java libs=$MILLRACE_TEST_CACHE/dist/$1/libs
        java=$(readlink -f /usr/bin/java)
        [ -e "$cache/$1.state.json" ] && [ "$cache/$1.jsa" -nt "$libs" ] &&
                [ "$(cat "$cache/$1.jsa.java")" = "$java $(stat -c '%s %Y' "$java")" ]
}

classes_make() { # HOST ID
        on "$1" systemctl start "millrace-fetch@$2" && [ -e "$base/archives/$2.jsa" ] ||
                { on "$1" journalctl -u "millrace-fetch@$2" -n 15 -o cat --no-pager; return 1; }
        cp "$base/archives/$2".jsa* "$cache/"
        cp "$base/$2.state.json" "$cache/"
}

bail() { # nothing more can be tested
        not_ok "the rest of the script" "$*"
        exit 1
}

# --- the end

# Whoever ran out of time says where it stood, and what the hosts were at.
explain_interruption() {
        local name
        note "interrupted${checking:+ in the test: $checking}"
        tail -qn 10 "$scratch/check" "$scratch/wait" 2>/dev/null | sed 's/^/# /'
        for name in $(host list | sed -n 's/ .* up$//p'); do
                note "$name, its jobs, what failed there, and its journal:"
                on "$name" timeout 10 sh -c 'systemctl list-jobs --no-legend; systemctl --failed --no-legend --plain
                        journalctl -n 40 --no-pager -o short-precise' 2>&1 | cut -c1-240 | sed 's/^/# /'
        done
}

# A script may define this to describe what it left when it gave up.
explain() { :; }

# Scripts set no EXIT trap of their own, which would lose the exit status. The last command runs first.
at_exit() { cleanups=("$1" "${cleanups[@]}"); } # COMMAND

finish() {
        local status=$? cleanup
        # Within a test everything goes to its own file; whoever runs this script still has what was there before.
        [ -z "$checking" ] || exec >>"/proc/$PPID/fd/1" 2>&1
        [ "$status" != 130 ] || explain_interruption
        [ "$status" != 1 ] || explain 2>&1 | sed 's/^/# /'
        [ "$status" = 0 ] || [ "$tests_failed" -gt 0 ] || not_ok "the script ends" "with status $status"
        [ ! -e "$scratch/not-found" ] || not_ok "every command exists" "$(head -n 1 "$scratch/not-found")"
        for cleanup in "${cleanups[@]}"; do
                eval "$cleanup"
        done
        echo "1..$tests_run"
        cd / && rm -rf "$scratch"
        [ -n "${MILLRACE_KEEP:-}" ] || host down
        exit $((tests_failed > 0))
}
trap finish EXIT
# timeout(1) repeats the signal, which must not interrupt the cleanup.
trap 'trap : INT TERM HUP; exit 130' INT TERM HUP
