#!/bin/bash
# The RPM: reproducible, clean for rpmlint, and installed, upgraded and removed by rpm on a real host, with its dependencies
# resolved, its scriptlets run, and nodes that no upgrade restarts. What RHEL's base would provide is provided by a package
# that names, by rpm's own means, the libraries which this host has. The quickstart does there what it does on RHEL.
# patience: 3600
# level: gate-code
KAFKA_VERSION=3.9.1
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/package.sh"

nodes=$(echo {zookeeper@my-cluster-zookeeper,kafka@my-cluster-kafka}-{0,1,2})

rpmlint_clean() {
        rpmlint -c "$MILLRACE_REPOSITORY/packaging/rpm/rpmlint.toml" "$package" >"$scratch/rpmlint"
        grep -E ' [EW]: ' "$scratch/rpmlint" && return 1
        contains "0 errors, 0 warnings" <"$scratch/rpmlint"
}

has() { rpm -qpl "$package" | grep -x "$1" >/dev/null || { echo "$1 is not in the package"; return 1; }; }
has_all() { local file; for file; do has "$file" || return; done; }

# As on a machine that has no dpkg.
without_dpkg() { # CMD...
        local bin=$scratch/bin
        mkdir -p "$bin"
        ln -sf /usr/local/bin/* /usr/bin/* /usr/sbin/* "$bin/" && rm -f "$bin"/dpkg*
        PATH=$bin "$@"
}

# Both packages bring the same files, but for what each distribution wants of a package.
same_files() {
        local deb own='^/usr/share/(doc/millrace/(changelog.gz|copyright)|licenses/.*|lintian/.*)$'
        deb=$("$MILLRACE_REPOSITORY/packaging/build" --deb --from "$MILLRACE_BUILD" "$scratch/deb") || return
        diff <(dpkg-deb --fsys-tarfile "$deb" | tar -t | sed -n 's|^\.\(/.*[^/]\)$|\1|p' | grep -vE "$own" | sort) \
                <(rpm -qp --qf '[%{FILEMODES:perms} %{FILENAMES}\n]' "$package" | sed -n 's/^-[^ ]* //p' | grep -vE "$own" | sort)
}

services_are_services() {
        local file
        for file in "$MILLRACE_REPOSITORY"/packaging/firewalld/*.xml; do
                python3 - "$file" <<'PY' || return
import sys, xml.etree.ElementTree as tree
root = tree.parse(sys.argv[1]).getroot()
ports = root.findall("port")
assert root.tag == "service" and root.find("short").text and root.find("description").text and ports
for port in ports:
    first, _, last = port.get("port").partition("-")
    assert port.get("protocol") == "tcp" and 0 < int(first) <= int(last or first) < 65536
PY
        done
}

# --- what RHEL's base provides

library_provides() {
        ldconfig -p | sed -n 's/.* => //p' | sort -u | xargs ls 2>/dev/null | /usr/lib/rpm/elfdeps --provides | sort -u
}

repository() { h1 "$MILLRACE_REPOSITORY/packaging/$1" "${@:2}"; } # SCRIPT ARGUMENT...

# Also the packages that RHEL's own users would install to build and run it, by the names they have there.
base_package() {
        local spec=$scratch/base.spec
        {
                printf '%s\n' "Name: base" "Version: 1" "Release: 1" "Summary: what this host has" "License: none" \
                        "Provides: /bin/sh" "Provides: /bin/bash" "Provides: dbus" "Provides: rtld(GNU_HASH)" \
                        "Provides: systemd = $(dpkg-query -W -f '${Version}' systemd | sed 's/[-~+].*//')"
                library_provides | sed 's/^/Provides: /'
                repository dependencies --list build run | grep -vx 'dbus\|systemd' | sed 's/^/Provides: /'
                printf '%s\n' "%description" "." "%files"
        } >"$spec"
        rpmbuild -bb --quiet --define "_topdir $scratch/rpmbuild" --define "_rpmdir $scratch" \
                --define "_rpmfilename base.rpm" "$spec"
}

# The same files under a higher version number are an upgrade.
higher_package() {
        local tree=$scratch/higher part
        mkdir "$tree"
        for part in "$package" "${package%/*}"/optional/*.rpm; do
                rpm2archive - <"$part" | tar -C "$tree" -xz || return
        done
        sed 's/@VERSION@/999/' "$MILLRACE_REPOSITORY/packaging/rpm/millrace.spec.in" >"$scratch/higher.spec"
        rpmbuild -bb --quiet --define "_topdir $scratch/rpmbuild" --define "_rpmdir $scratch" --define "millrace_tree $tree" \
                --define "_rpmfilename higher-%%{NAME}.rpm" --define "__os_install_post %{nil}" --define "debug_package %{nil}" \
                "$scratch/higher.spec" && mv "$scratch/higher-millrace.rpm" "$scratch/higher.rpm"
}

rpm_there() { h1 rpm --force-debian "$@"; }
give() { cp "$1" "$(root_of h1)/var/tmp/$(basename "$1")"; }
refused_without_base() {
        rpm_there -i /var/tmp/millrace.rpm >"$scratch/refused" 2>&1 && { echo "it is installed"; return 1; }
        contains "libsystemd.so.0()(64bit) is needed by millrace" <"$scratch/refused" &&
                contains "systemd >= 252 is needed by millrace" <"$scratch/refused"
}

is_named_as_there() { [[ $(repository dependencies --list build run) == *glibc-static*java-17-openjdk-headless* ]]; }
lacks_packages() {
        repository dependencies build run >"$scratch/lacks" 2>&1 && { echo "nothing is said to be missing"; return 1; }
        contains "dependencies: installing" <"$scratch/lacks" && contains "libmicrohttpd-devel" <"$scratch/lacks"
}
quickstart() {
        h1 env "PATH=/opt/rhel:$PATH" "MILLRACE_TEST_CACHE=$MILLRACE_TEST_CACHE" "$MILLRACE_REPOSITORY/packaging/quickstart" \
                --inside zookeeper /var/tmp/millrace.rpm 2>&1 | tee "$scratch/quickstart"
        return "${PIPESTATUS[0]}"
}

# What 'millctl host add' copies to another host.
repack() { h1 env -C "$1" "PATH=/opt/rhel:$PATH" /usr/libexec/millrace/millrace-repack /root/copy.rpm; } # DIRECTORY
repack_finds_original() { repack /var/tmp && h1 cmp /var/tmp/millrace.rpm /root/copy.rpm; }
contents() { h1 rpm -qp --scripts --qf '[%{FILENAMES} %{FILEMODES} %{FILEDIGESTS}\n]' "$1"; }
repack_rebuilds() {
        repack / && refuses " differ: " h1 cmp /var/tmp/millrace.rpm /root/copy.rpm &&
                diff <(contents /var/tmp/millrace.rpm) <(contents /root/copy.rpm) && rpm_there -U --force --test /root/copy.rpm
}

active_daemon() { wait_for 15 "millraced" h1 systemctl -q is-active millraced; }

# --- the package by itself

package=$("$MILLRACE_REPOSITORY/packaging/build" --rpm --from "$MILLRACE_BUILD" "$scratch/rpm") || bail "the package does not build"
check "a build without dpkg gives the same RPM, byte for byte" without_dpkg same_bytes rpm
check "rpmlint reports no error or warning beyond its configured exceptions" rpmlint_clean
check "the RPM has the same files as the DEB" same_files
check "the RPM has its SELinux, firewalld, polkit, systemd, D-Bus and millctl files" has_all \
        /usr/share/selinux/packages/millrace.pp /usr/lib/firewalld/services/millrace-kafka.xml /usr/share/polkit-1/rules.d/60-millrace.rules \
        /usr/lib/sysusers.d/millrace.conf /usr/lib/tmpfiles.d/millrace.conf /usr/lib/systemd/system-preset/90-millrace.preset \
        /usr/share/dbus-1/system.d/org.millrace.Host1.conf /usr/lib/systemd/catalog/millrace.catalog /usr/lib/systemd/logind.conf.d/50-millrace.conf \
        /usr/share/bash-completion/completions/millctl /usr/share/man/man1/millctl.1.gz
check "each firewalld service file has a description and valid TCP ports" services_are_services
check "an RPM with a higher version is built" higher_package

# --- on a host

host up h1 || bail "the host does not boot"
cp "$package" "$(root_of h1)/var/tmp/millrace.rpm"
printf '%s\n' 'ID="rhel"' 'ID_LIKE="fedora"' 'VERSION_ID="9.6"' >"$(root_of h1)/etc/os-release.new"
h1 mv /etc/os-release.new /etc/os-release
# Debian's rpm wants to be told that it is meant.
mkdir "$(root_of h1)/opt/rhel"
printf '#!/bin/sh\nexec /usr/bin/rpm --force-debian "$@"\n' >"$(root_of h1)/opt/rhel/rpm"
h1 chmod +x /opt/rhel/rpm
check "the dependencies have their RHEL package names on RHEL" is_named_as_there
check "a base RPM that provides this host's libraries is built" base_package
give "$scratch/base.rpm"
give "$scratch/higher.rpm"
h1 sh -c 'rm -rf /var/lib/rpm && mkdir /var/lib/rpm && rpmdb --initdb'
check "rpm refuses the package and names its missing dependencies" refused_without_base
check "the refused RPM has not installed millraced" gone /usr/bin/millraced
check "the dependencies script names the packages that are missing" lacks_packages
check "the base RPM is installed" rpm_there -i --nodeps /var/tmp/base.rpm
check "the dependencies script finds nothing missing with the base RPM" prints_nothing eval 'repository dependencies build run 2>&1'
check "the RPM installs with all dependencies resolved" rpm_there -i /var/tmp/millrace.rpm
check "rpm -V finds the installed files unchanged" rpm_there -V millrace
h1 rm /etc/debian_version
check "millrace-repack copies the original RPM when it finds the file" repack_finds_original
check "millrace-repack rebuilds an RPM with the same files and scriptlets" repack_rebuilds
check "the RPM creates its system users" h1 sh -c 'getent passwd millrace millrace-fetch kafka zookeeper'
check "the RPM creates its directories" h1 sh -c 'stat -c "%a %U" /var/lib/millrace | grep -x "700 millrace" && test -d /etc/millrace/nodes'
check "a first installation does not start the daemon" same inactive "$(h1 systemctl is-active millraced || true)"
check "a first installation does not enable the daemon" same disabled "$(h1 systemctl is-enabled millraced || true)"
check "systemd-analyze accepts the units of millraced and hostd" h1 systemd-analyze verify /usr/lib/systemd/system/millrace{d,-hostd}.service
check "the journal catalog has millrace's messages" h1 sh -c 'journalctl --list-catalog | grep -q "millrace: "'
host_classes h1 >/dev/null 2>&1 # what the cache does not have, quickstart makes
set_up "Java 11" java_11_outranks h1
check "quickstart succeeds with the installed RPM" quickstart || bail "there is no cluster"
check "quickstart gets as far as reading its messages back" contains "reading them back, and comparing" <"$scratch/quickstart"

before=$(node_pids)
daemon=$(daemon_pid)
check "the RPM is upgraded to a higher version" rpm_there -U /var/tmp/higher.rpm
check "the daemon runs after the upgrade" active_daemon
check "the upgrade restarts the daemon" daemon_is_another "$daemon"
check "the upgrade keeps the settings in hostd.yaml" h1 grep -q "^distributions:" /etc/millrace/hostd.yaml
check "the upgrade restarts no node" same "$before" "$(node_pids)"
check "the cluster is ready after the upgrade" ready
check "the plan is empty after the upgrade" nothing_to_do
check "the upgraded daemon has restarted no node once the cluster is ready" same "$before" "$(node_pids)"
check "only hostd.yaml differs from the upgraded RPM" same "/etc/millrace/hostd.yaml" "$(rpm_there -V millrace | sed 's/.* //')"
h1 systemctl stop millraced
check "the RPM is downgraded to the earlier version" rpm_there -U --oldpackage /var/tmp/millrace.rpm
check "the downgrade does not start a stopped daemon" same inactive "$(h1 systemctl is-active millraced || true)"
h1 systemctl start millraced

check "the RPM is removed" rpm_there -e millrace
check "removing the RPM stops the daemon" same inactive "$(h1 systemctl is-active millraced || true)"
check "removing the RPM leaves the nodes running" same "$before" "$(node_pids)"
check "removing the RPM keeps the settings of a host with nodes" h1 grep -q "^distributions:" /etc/millrace/hostd.yaml
check "removing the RPM keeps the launcher of the nodes" there /usr/libexec/millrace/millrace-launch
check "removing the RPM keeps the state database" there /var/lib/millrace/state.db
check "removing the RPM keeps the data of claims" there /var/lib/millrace-data/data-my-cluster-kafka-0/data
check "removing the RPM deletes millraced" gone /usr/bin/millraced
