#!/bin/bash
# A millrace whose table ends with Kafka 4.3.1 upgrades a real node to 4.3.2 and 4.4.0, and takes the last step back.
. "$(dirname "$0")/../worlds/one-host.sh"

# The linker prefers this table to the one in the static library.
plugin_with_short_table() { # OUTPUT
        local source=$MILLRACE_REPOSITORY
        sed -E 's/\{"4\.(3\.[2-9]|[4-9]\.[0-9]+)", [^}]*\},//g' "$source/plugins/common/version.c" >"$scratch/version.c" &&
                gcc -shared -fPIC -fvisibility=hidden -D_GNU_SOURCE -I"$source"/{plugins/common,daemon/sdk} -o "$1" "$scratch/version.c" \
                        "$MILLRACE_BUILD"/{kafka.so.p/*.o,liboperand-common.a} -L"$MILLRACE_BUILD" -lmillrace
}
cluster() { example kraft-single-node | sed "s/ version: .*/ version: $1/; s/^  storage:/  jvmOptions: {-Xmx: 256m, -XX: {TieredStopAtLevel: 1}}\n&/"; }
status() { ctl get kafka my-cluster -o json | jq -r ".status | $1"; }
status_says() { status '.conditions[].message' | contains "$1"; }
pid() { property kafka@my-cluster-dual-role-0 MainPID; }
has_jars() { h1 cat "/proc/$(pid)/cmdline" | tr '\0' ' ' | contains "kafka-$1/libs"; }
runs() { wait_for 60 "Kafka $1" has_jars "$1" && ctl wait kafka/my-cluster --for=condition=Ready --timeout=5m && prints "$1" status .kafkaVersion; }
install_release() { ctl install kafka "$1" --from "$MILLRACE_TEST_CACHE/dist/kafka-$1"; }
explain() { ctl describe kafka my-cluster; }

set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" 4.3.2 4.4.0
MILLRACE_VERSIONS=4.3.1 MILLRACE_START=no host_with_package h1
set_up "the short table" plugin_with_short_table "$(root_of h1)$(h1 dpkg -L millrace | grep '/kafka.so$')"
must "the daemon starts" h1 systemctl start millraced
must "a cluster runs Kafka 4.3.1" eval 'apply cluster 4.3.1 && runs 4.3.1'
must "messages are written" h1 sh -c 'seq 100 | kcat -P -b h1:9092 -t kept'

before=$(pid)
apply cluster 4.3.2 2>&1 | sed 's/^/# /'
check "an unknown release that is not installed is refused" wait_for 10 "the refusal" status_says "4.3.2 is not known and not installed"
check "the refusal stops no node" prints "$before" pid
check "a vendor's build is not sought at Apache" contains "with --from" < <(ctl install kafka 4.2.0.redhat-00001 2>&1)
must "millctl installs the unknown patch" install_release 4.3.2
must "the node goes to the patch without another edit" runs 4.3.2
check "the patch gives no warning about the release" lacks Release -- status '.conditions[] | .reason // .type'

must "the node goes to an unknown minor release" eval 'install_release 4.4.0 && apply cluster 4.4.0 && runs 4.4.0'
check "the minor release gives a warning" status_says "4.4.0 is newer than this millrace, which runs it like 4.3.1"
check "the metadata keeps its version" prints 4.3-IV0 status .kafkaMetadataVersion
check "the minor release serves the messages" prints "$(seq 100)" h1 timeout 120 kcat -C -b h1:9092 -t kept -e -q
check "the former release still reads the metadata" eval 'apply cluster 4.3.2 && runs 4.3.2'
