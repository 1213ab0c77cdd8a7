#!/bin/bash
# The package: reproducible, clean for lintian, and installed, upgraded, removed and purged on a real host with nodes
# running, which no upgrade restarts and whose data nothing removes. From the version before to this one, and back.
# patience: 3600
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/package.sh"

export MILLRACE_VERSIONS=3.9.1
nodes="zookeeper@my-cluster-zookeeper-0 kafka@my-cluster-kafka-0"
current_protocol=7

lintian_clean() {
        lintian --allow-root --fail-on error,warning --tag-display-limit 0 "$package"
}

# The version before this one: another schema of the state, another protocol of the host service, a lower number. It is
# made of these very sources, so that its only differences are those an upgrade has to bridge.
previous_package() {
        local tree=$scratch/elsewhere/millrace
        sed -i 's/^#define STORE_SCHEMA 2$/#define STORE_SCHEMA 1/' "$tree/daemon/store/private.h"
        sed -i '/r = store_note_program(/s/store_note_program(store, err)/0/' "$tree/daemon/store/store.c"
        sed -i "s/^#define HOST_PROTOCOL $current_protocol /#define HOST_PROTOCOL 1 /" "$tree/daemon/host/common/batch.h"
        sed -i "s/^#define PROTOCOL $current_protocol\$/#define PROTOCOL 1/" "$tree/platforms/rhel-baremetal/fleet/batch.h"
        sed -i "s/^  version: '.*',/  version: '0.0.9',/" "$tree/meson.build"
        sed -i '1s/(.*)/(0.0.9)/' "$tree/packaging/debian/changelog"
        "$tree/packaging/build" "$scratch/previous"
}

schema() { h1 sqlite3 /var/lib/millrace/state.db.backup 'PRAGMA user_version'; }
protocol() { h1 busctl get-property org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Version | sed 's/^u //'; }
told() { h1 journalctl -u millraced -o cat | contains "$1"; }
install() { h1 dpkg --force-confold --force-downgrade -i "/var/tmp/$1"; }
give() { cp "$1" "$(root_of h1)/var/tmp/$2"; }
host_service_is_the_old_one() { h1 systemctl -q is-active millrace-hostd && same 1 "$(protocol)"; }

# The daemon of this package meets the host service of the one before, which still runs.
daemon_meets_old_service() {
        h1 systemctl stop millraced millrace-hostd
        dpkg-deb --fsys-tarfile "$scratch"/previous/*.deb | tar -xO ./usr/libexec/millrace/millrace-hostd >"$(root_of h1)/var/tmp/old-hostd"
        h1 sh -c 'mkdir -p /run/systemd/system/millrace-hostd.service.d && chmod 755 /var/tmp/old-hostd &&
                printf "[Service]\nExecStart=\nExecStart=/usr/libexec/millrace/old-hostd\n" >/run/systemd/system/millrace-hostd.service.d/old.conf &&
                mv /var/tmp/old-hostd /usr/libexec/millrace/ && systemctl daemon-reload && systemctl start millraced'
}

service_of_this_package() {
        h1 sh -c 'rm -r /run/systemd/system/millrace-hostd.service.d /usr/libexec/millrace/old-hostd && systemctl daemon-reload && systemctl stop millraced && systemctl stop millrace-hostd'
}

# What goes wrong on the host is put right by a batch.
drift_is_repaired() {
        h1 sh -c 'echo "# drift" >>/etc/millrace/nodes/my-cluster-kafka-0/server.properties'
        wait_for 30 "the file" lacks "^# drift" -- h1 cat /etc/millrace/nodes/my-cluster-kafka-0/server.properties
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

apply() {
        sed 's/^\( *\)type: ephemeral/\1type: persistent-claim\n\1size: 1Gi/' "$MILLRACE_REPOSITORY/etc/examples/kafka-single.yaml" |
                h1 millctl apply -f -
}

stopped_daemon_stays() {
        h1 systemctl stop millraced
        h1 dpkg --force-confold -i /var/tmp/higher.deb
        same inactive "$(h1 systemctl is-active millraced || true)"
}

package=$("$MILLRACE_REPOSITORY/packaging/build") || bail "the package does not build"
export MILLRACE_PACKAGE=$package
# meson uses ccache by itself, which would return the objects of the first build.
CCACHE_DISABLE=1 check "the same sources build a byte-identical package" same_bytes deb
check "lintian finds nothing" lintian_clean

check "a package of the previous version is built" previous_package

MILLRACE_START=no MILLRACE_PACKAGE=$(echo "$scratch"/previous/*.deb) host_with_package h1
check "a first installation starts nothing" same "inactive" "$(h1 systemctl is-active millraced || true)"
check "a first installation does not enable the daemon" same "disabled" "$(h1 systemctl is-enabled millraced || true)"
check "every manual page is a valid gzip file" h1 sh -c 'for page in /usr/share/man/man[158]/*mill*.gz; do gzip -t "$page" || exit 1; done'
check "systemd-analyze accepts the units of the daemon and the host service" h1 systemd-analyze verify /usr/lib/systemd/system/millrace{d,-hostd}.service
h1 systemctl enable -q --now millraced
check "a cluster is applied" apply
check "a cluster becomes ready" ready || bail "there is no cluster"

before=$(node_pids)

# --- from the version before, there and back

check "the previous version's state has the older schema" same 1 "$(schema)"
check "the previous version's host service speaks the older protocol" same 1 "$(protocol)"
give "$package" this.deb
give "$(echo "$scratch"/previous/*.deb)" previous.deb
daemon=$(daemon_pid)
check "this version is installed over the previous one" install this.deb
check "the upgrade from the previous version restarts the daemon" wait_for 20 "millraced" daemon_is_another "$daemon"
check "the cluster is ready after the upgrade from the previous version" ready
check "the daemon finds nothing to do after the upgrade from the previous version" nothing_to_do
check "the upgrade from the previous version restarts no node" same "$before" "$(node_pids)"
check "the upgraded host service speaks the newer protocol" same "$current_protocol" "$(protocol)"
h1 systemctl stop millraced
check "the upgraded state has the newer schema" same 2 "$(h1 sqlite3 /var/lib/millrace/state.db 'PRAGMA user_version')"
check "the daemon starts with a host service that is one version older" daemon_meets_old_service
check "the daemon finds nothing to do with the older host service" wait_for 20 "the daemon" nothing_to_do
check "the running host service speaks the older protocol" host_service_is_the_old_one
check "the daemon repairs an edited file through the older host service" drift_is_repaired
check "the host service of this version is restored" service_of_this_package

digest() { h1 sh -c 'systemctl stop millraced && sqlite3 /var/lib/millrace/state.db .dump | sha256sum'; }
state=$(digest)
check "the previous version is installed again" install previous.deb
h1 systemctl start --no-block millraced
check "the downgraded daemon refuses the newer state" wait_for 20 "the refusal" told "was written by a newer millraced"
check "the downgraded daemon leaves the state unchanged" same "$state" "$(digest)"
check "the downgrade restarts no node" same "$before" "$(node_pids)"
check "this version is installed again after the downgrade" install this.deb
h1 systemctl start millraced
check "the cluster is ready after the downgrade is undone" ready
check "no node has restarted after the upgrade, the downgrade and the second upgrade" same "$before" "$(node_pids)"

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
