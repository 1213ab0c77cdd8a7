# An upgrade from the package of $MILLRACE_UPGRADE_FROM, with clusters running, restarts no node. A plugin that was built against that
# release's development package is refused, and takes its node up again once it is rebuilt. A cluster that names no version keeps its
# release, although the new default is installed.
MILLRACE_VERSIONS="3.9.1 4.3.1 4.3.2"
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/upgrade-applications.sh"

# The second cluster has a separate controller and a broker-only option, which the first release also gave to controllers.
spec_make() {
        sed -e '/^  zookeeper:/,/^[^ ]/{/jvmOptions:/d; s/^    storage:/    resources: {limits: {memory: 1Gi}}\n&/}' \
                "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" | with_logins 9095
        printf '%s\n' ---
        sed -E -e 's/(replicas|factor): [23]/\1: 1/; s/my-cluster/other/; s/my-user/other-user/; s/909([23])/1909\1/; /^    version:/d' \
                -e 's/^    config:/&\n      group.initial.rebalance.delay.ms: 0/' "$MILLRACE_REPOSITORY/tests/specs/kraft-dedicated.yaml" |
                with_logins 19095
}
client() { with_etc "$(root_of h1)/etc/hosts" nsenter "--net=/run/netns/millrace_$MILLRACE_STACK" "$@"; }
last_version() { ctl get kafka my-cluster -o json | jq -r .status.operatorLastSuccessfulVersion; }
release_of() { ctl get kafka "$1" -o json | jq -r .status.kafkaVersion; } # CLUSTER
install() {
        cp "$package" "$(root_of h1)/var/tmp/this.deb"
        h1 dpkg --force-confold -i /var/tmp/this.deb
}

# Only the finished plugin stays, so nothing of another version can have a part in it.
plugin_build() { # FOLDER-OF-PACKAGES
        cp "$1"/optional/millrace-dev_*.deb "$(root_of h1)/var/tmp/dev.deb" && h1 sh -ec '
                dpkg -i /var/tmp/dev.deb
                cc -shared -fPIC -o /var/tmp/heartbeat.so /usr/share/millrace-sdk/heartbeat.c $(pkg-config --cflags --libs millrace)
                install -m 0644 /var/tmp/heartbeat.so "$(pkg-config --variable=plugindir millrace)"
                dpkg -P millrace-dev
                systemctl restart millraced'
}
beats() { # TOPIC
        echo "{apiVersion: example.com/v1, kind: Heartbeat, metadata: {name: pulse},
                spec: {version: 4.3.1, bootstrapServers: 'h1:9092', topic: $1}}" | ctl apply -f - &&
                ctl wait heartbeat/pulse --timeout 10m && wait_for 120 "messages" has_messages "$1"
}
has_messages() { same 3 "$(h1 timeout 20 kcat -C -q -c 3 -b h1:9092 -t "$1" | wc -l)"; } # TOPIC
producer_pid() { property connect@pulse-heartbeat-0 MainPID; }
# The first two releases had no stable interface for plugins.
has_plugin() { [[ ! ${MILLRACE_UPGRADE_FROM:-} =~ ^(4af726a|60889930|2d7f5cb) ]]; }

earlier=$("$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/*.deb) host_with_package h1
spec_make >"$scratch/spec.yaml"
check "two clusters are applied under the earlier release" ctl apply -f - <"$scratch/spec.yaml"
check "a cluster with ZooKeeper becomes ready" settled
check "a KRaft cluster becomes ready" settled 600 other
if has_plugin; then
        check "the example plugin is built against the earlier development package" plugin_build "$earlier/build/packages"
        check "the plugin's producer writes under the earlier release" beats before
        beating=$(producer_pid)
fi
applications_before_upgrade
before=$(all_pids) release=$(release_of other)
mark
check "this version is installed over the earlier release" install
calm "the cluster settles after the upgrade of millrace"
check "the KRaft cluster is ready after the upgrade" settled 600 other
check "the upgrade has restarted no node" same "$before" "$(all_pids)"
check "a warning has the lines that close the open listener" warning "networkPolicyPeers"
check "a client on no Host still reaches that listener" client kcat -L -m 20 -b h1:9092
check "the cluster without a version keeps its release of Kafka" same "$release" "$(release_of other)"
[ "$release" = 4.3.2 ] || check "a warning names the release with the security fixes" warning "upgrade to 4.3.2" other
check "a running node has lost its MemoryHigh" same infinity "$(property "$(zookeeper 0)" MemoryHigh)"
check "the status names this version" same "$(dpkg-deb -f "$package" Version)" "$(last_version)"
if has_plugin; then
        check "the earlier plugin is refused, with the advice to rebuild it" says "; rebuild it" h1 journalctl -q -u millraced -o cat
        check "the log names the resource that lacks its plugin" says "No plugin for Heartbeat/default/pulse" h1 journalctl -q -u millraced -o cat
        check "the refused plugin's producer keeps running" same "$beating" "$(producer_pid)"
        check "the plugin is rebuilt against this version" plugin_build "$(dirname "$package")"
        check "the rebuilt plugin takes its resource up again" ctl wait heartbeat/pulse --timeout 5m
        check "the plugin's producer has not been restarted" same "$beating" "$(producer_pid)"
        check "the rebuilt plugin carries out a change" beats after
        check "the plugin's resource is deleted" ctl delete heartbeat pulse
fi
# That commit derived ZooKeeper's heap from its limit by another rule.
[ "${MILLRACE_UPGRADE_FROM:-}" != 2d7f5cb ] || check "ZooKeeper keeps its old heap until its next start" eval \
        'h1 cat /etc/millrace/nodes/my-cluster-zookeeper-0/manifest.json | contains -Xmx768m && command_line "$(zookeeper 0)" | contains -Xmx512m'
check "the new daemon restarts" h1 systemctl restart millraced
calm "the cluster settles after the new daemon restarts"
check "the restart of the new daemon has restarted no node" same "$before" "$(all_pids)"
check "the upgrade is not taken for an old state" lacks "The state is older" -- h1 journalctl -q -u millraced -o cat
applications_after_upgrade
check "messages are produced and consumed after the upgrade" passes h1:9092 demo
check "a change of min.insync.replicas is applied after the upgrade" eval 'sed "s/min.insync.replicas: 2/min.insync.replicas: 1/" "$scratch/spec.yaml" | ctl apply -f -'
calm "the cluster settles on a change after the upgrade"
