#!/bin/bash
# A signed RPM on a host whose dnf has localpkg_gpgcheck=1, and either curl of RHEL. The dnf is Debian's build of 4.14.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"

build() { "$MILLRACE_REPOSITORY/packaging/build" --from "${MILLRACE_BUILD:-$MILLRACE_REPOSITORY/build}" "$@"; }
enrol() { h1 "$MILLRACE_REPOSITORY/packaging/ssh/millrace-enrol" install <"$1"; }
repack_gives() { h1 env -C /srv /usr/libexec/millrace/millrace-repack /root/copy.rpm && cmp "$1" "$root/root/copy.rpm"; }
missing() { grep "root is needed" < <(h1 setpriv --reuid nobody "$MILLRACE_REPOSITORY/packaging/dependencies" test 2>&1); }

# Only the test host gets dnf. Debian's rpm would keep its database in the home directory.
dnf_install() {
        local archives=$scratch/dnf
        mkdir -p "$archives/partial" "$root"/{etc/rpm,srv}
        "$MILLRACE_REPOSITORY/packaging/dependencies" --wait apt-get -q -y --download-only --reinstall --no-install-recommends \
                -o "Dir::Cache::archives=$archives" install dnf && cp "$archives"/*.deb "$root/srv/" &&
                h1 sh -c 'dpkg -i --force-unsafe-io --no-triggers /srv/*.deb && rm /etc/debian_version' || return
        echo '%_dbpath /var/lib/rpm' >"$root/etc/rpm/macros"
        printf '%s\n' '[main]' localpkg_gpgcheck=1 >"$root/etc/dnf/dnf.conf"
}

# Enters a package of RHEL into rpm's database.
stand_in() { # NAME PROVIDES [FILE]
        printf '%s\n' "Name: $1" "Version: 1" "Release: 1" "Summary: $1" "License: none" "$2" %description . %files \
                "${3:+%ghost $3}" >"$scratch/$1.spec"
        rpmbuild -bb --quiet --define "_topdir $scratch/rpmbuild" --define "_rpmdir $root/root" --define "_rpmfilename $1.rpm" \
                "$scratch/$1.spec" && h1 rpm --force-debian -i --justdb "/root/$1.rpm"
}

export GNUPGHOME=$scratch/gnupg
mkdir -m 0700 "$GNUPGHOME"
at_exit 'gpgconf --kill gpg-agent'
set_up "a key" gpg -q --batch --passphrase '' --quick-generate-key packager@example.com rsa2048 sign
check "packaging/build --sign refuses an unknown key" refuses "no secret key" build --sign nobody@example.com --rpm "$scratch/none"
signed=$(build --sign packager@example.com --rpm "$scratch/signed") || bail "the package does not build"
unsigned=$scratch/unsigned.rpm
cp "$signed" "$unsigned"
set_up "an unsigned copy" rpmsign --define "_gpg_name none" --define "__gpg /usr/bin/gpg" --delsign "$unsigned"

host up h1 || bail "the host does not boot"
root=$(root_of h1)
set_up dnf dnf_install
set_up "what the package requires" stand_in base "$(rpm -qpR "$signed" | sed -n '/^rpmlib\|^config/!{s/>=/=/;s/^/Provides: /p}')"
check "host add names the remedy for an unsigned package" refuses "packaging/build --sign" enrol "$unsigned"
check "host add names the remedy for an unknown key" refuses "rpm --import" enrol "$signed"
cp "$scratch/signed/RPM-GPG-KEY-millrace" "$root/root/key"
check "the key beside the package can be imported" h1 rpm --import /root/key
check "host add installs the signed package" enrol "$signed"
check "millctl check sees the signature" contains "OK    dnf wants signed packages" < <(h1 millctl check)
cp "$unsigned" "$root/srv/millrace-0.rpm"
check "millrace-repack returns the signed RPM, not an unsigned copy" repack_gives "$signed"
set_up "the unsigned package" h1 rpm --force-debian -U --force --nodeps /srv/millrace-0.rpm
check "millctl check warns of an unsigned package" contains "WARN  dnf wants signed packages" < <(h1 millctl check)

h1 sh -c 'echo "address: edited" >>/etc/millrace/hostd.yaml; install -D /dev/null /etc/systemd/system/kafka@a.service.d/50-millrace.conf'
check "dnf removes the package from a host with a node" h1 dnf -y -q remove --noautoremove millrace
check "the package is installed again" enrol "$signed"
check "the edited hostd.yaml is in force after a removal and an installation" h1 grep -x "address: edited" /etc/millrace/hostd.yaml

h1 rm /etc/os-release
printf '%s\n' 'ID="rhel"' 'VERSION_ID="9.6"' >"$root/etc/os-release"
for name in curl curl-minimal; do
        set_up "$name" stand_in "$name" "" /usr/bin/curl
        check "the package $name satisfies the dependency on curl" lacks curl -- missing
        h1 rpm --force-debian -e --justdb "$name"
done
check "curl is reported missing without curl or curl-minimal" contains /usr/bin/curl < <(missing)
