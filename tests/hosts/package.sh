#!/bin/bash
# The package: reproducible, clean for lintian, and installed, upgraded, removed and purged on a real host with nodes
# running, which no upgrade restarts and whose data nothing removes.
# patience: 3600
# level: gate-code
KAFKA_VERSION=3.9.1
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/package.sh"

nodes="zookeeper@my-cluster-zookeeper-0 kafka@my-cluster-kafka-0"

lintian_clean() {
        lintian --allow-root --fail-on error,warning --tag-display-limit 0 "$package"
}

# The same files under a higher version number are an upgrade.
higher() {
        local tree=$scratch/higher
        dpkg-deb -R "$package" "$tree"
        sed -i 's/^Version: .*/Version: 999/' "$tree/DEBIAN/control"
        dpkg-deb --root-owner-group -Znone -b "$tree" "$(root_of h1)/var/tmp/higher.deb" >/dev/null
}

upgrade() {
        h1 dpkg --force-confold -i /var/tmp/higher.deb
        for _ in {1..50}; do
                [ "$(h1 systemctl is-active millraced)" != active ] || return 0
                sleep .2
        done
        return 1
}

settings_kept() { h1 grep -q "^address: h1" /etc/millrace/hostd.yaml; }

one_node() {
        sed 's/^\( *\)type: ephemeral/\1type: persistent-claim\n\1size: 1Gi/' "$MILLRACE_REPOSITORY/etc/examples/kafka-single.yaml"
}

stopped_daemon_stays() {
        h1 systemctl stop millraced
        h1 dpkg --force-confold -i /var/tmp/higher.deb
        same inactive "$(h1 systemctl is-active millraced || true)"
}

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
# meson uses ccache by itself, which would return the objects of the first build.
CCACHE_DISABLE=1 check "the same sources build a byte-identical package" same_bytes deb
check "lintian finds nothing" lintian_clean

MILLRACE_START=no world_up
check "a first installation starts nothing" same "inactive" "$(h1 systemctl is-active millraced || true)"
check "a first installation does not enable the daemon" same "disabled" "$(h1 systemctl is-enabled millraced || true)"
check "every manual page is a valid gzip file" h1 sh -c 'for page in /usr/share/man/man[158]/*mill*.gz; do gzip -t "$page" || exit 1; done'
check "systemd-analyze accepts the units of the daemon and the host service" h1 systemd-analyze verify /usr/lib/systemd/system/millrace{d,-hostd}.service
h1 systemctl enable -q --now millraced
check "a cluster is applied" apply one_node
check "a cluster becomes ready" ready || bail "there is no cluster"

before=$(node_pids)

# --- an upgrade that changes nothing but its number

daemon=$(daemon_pid)
higher
check "a package that differs only in its higher version number is installed" upgrade
check "a version-only upgrade restarts the daemon" daemon_is_another "$daemon"
check "a version-only upgrade keeps the settings" settings_kept
check "a version-only upgrade restarts no node" same "$before" "$(node_pids)"
check "the cluster is ready after a version-only upgrade" ready
check "the daemon finds nothing to do after a version-only upgrade" nothing_to_do
check "no node has restarted once the daemon has settled after a version-only upgrade" same "$before" "$(node_pids)"
check "a daemon that was stopped is not started by an upgrade" stopped_daemon_stays

h1 systemctl start millraced

# --- who may do what with systemctl, by polkit

as() { h1 setpriv --reuid "$1" --regid "$2" --init-groups systemctl --no-ask-password "${@:3}"; } # USER GROUP ...
polkit_up() {
        h1 rm -f /etc/systemd/system/polkit.service
        h1 systemctl daemon-reload
        h1 useradd --system --user-group --groups millrace keeper && h1 systemctl start polkit
}
check "polkit starts, and a user is created in group millrace" polkit_up
daemon=$(daemon_pid)
check "a member of group millrace may restart the daemon" as keeper keeper restart millraced
check "the daemon has a new process after a group member has restarted it" daemon_is_another "$daemon"
check "a member of group millrace may restart the host service" as keeper keeper restart millrace-hostd
check "a member of group millrace may not stop a node" refuses "Interactive authentication required" as keeper keeper stop kafka@my-cluster-kafka-0
check "a member of group millrace may not enable the daemon's unit" refuses "Interactive authentication required" as keeper keeper enable millraced
check "a user outside of group millrace may not restart the daemon" refuses "Interactive authentication required" as nobody nogroup restart millraced
check "the daemon's user may not stop the host service" refuses "Interactive authentication required" as millrace millrace stop millrace-hostd
check "no node has restarted during the polkit checks" same "$before" "$(node_pids)"

check "the package is removed" h1 dpkg -r millrace
check "removal stops the daemon" same inactive "$(h1 systemctl is-active millraced || true)"
check "removal leaves nodes alone" same "$before" "$(node_pids)"
check "removal keeps the launcher of the nodes" there /usr/libexec/millrace/millrace-launch
h1 systemctl kill --kill-whom=all -s KILL $nodes
h1 systemctl stop $nodes
check "the package is purged" h1 dpkg -P millrace
check "purge removes the launcher with the last node" gone /usr/libexec/millrace
check "purge removes settings" gone /etc/millrace/hostd.yaml
check "purge removes files of nodes" gone /etc/millrace/nodes
check "purge removes drop-ins" gone /etc/systemd/system/kafka@my-cluster-kafka-0.service.d
check "purge keeps resources and authorities" there /var/lib/millrace/state.db
check "purge keeps claims" there /var/lib/millrace-data/data-my-cluster-kafka-0/data
