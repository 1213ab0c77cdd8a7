#!/bin/bash
# Installers wait for each other and for another apt. The real apt and dpkg work on a root and a repository in $scratch.
# level: ci
[ -n "${MILLRACE_OWN_MOUNTS:-}" ] || MILLRACE_OWN_MOUNTS=yes exec unshare --mount "$0"
. "$(dirname "$0")/../stack/lib.sh"

command -v apt-get >/dev/null || { ok "installers wait for apt # SKIP this machine has no apt"; exit; }
dependencies=$MILLRACE_REPOSITORY/packaging/dependencies
root=$scratch/root
export APT_CONFIG=$scratch/apt.conf DPKG_ROOT=$root DPKG_ADMINDIR=$root/var/lib/dpkg

# Its one package is an empty socat, which is the group "relay".
root_make() {
        mkdir -p "$root"/{etc/apt/{apt.conf,preferences}.d,var/{lib/{dpkg,apt/lists},cache/apt/archives,log}} "$scratch"/{socat/DEBIAN,pool} &&
                touch "$DPKG_ADMINDIR/status" || return
        printf '%s\n' "Dir \"$root\";" 'APT::Sandbox::User "root";' "DPkg::Options { \"--log=$scratch/dpkg.log\"; };" >"$APT_CONFIG"
        echo "deb [trusted=yes] copy:$scratch/pool ./" >"$root/etc/apt/sources.list"
        printf '%s\n' 'Package: socat' 'Version: 1' 'Architecture: all' 'Maintainer: Test <test@example.com>' 'Description: empty' \
                >"$scratch/socat/DEBIAN/control"
        dpkg-deb -b "$scratch/socat" "$scratch/pool" && (cd "$scratch/pool" && dpkg-scanpackages . >Packages) &&
                mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /var/cache
}

hold() { # FILE: locks it as apt does, until release
        coproc holder { python3 -c 'import fcntl, sys; f = open(sys.argv[1], "w"); fcntl.lockf(f, fcntl.LOCK_EX); print(flush=True); input()' "$1"; }
        holder_pid=$!
        read -r <&"${holder[0]}"
}
release() { echo >&"${holder[1]}" && wait "$holder_pid"; }
start() { "${@:2}" >"$scratch/$1" 2>&1 & pids[$1]=$!; } # NAME CMD...
job_says() { wait_for 30 "$2" grep -q "$2" "$scratch/$1" || ! cat "$scratch/$1"; } # NAME TEXT
is_installed() { same installed "$(dpkg-query -W -f '${db:Status-Status}' socat)"; }
succeeds() { # NAME TITLE
        wait "${pids[$1]}"
        check "$2" eval "[ $? = 0 ] && is_installed || ! cat '$scratch/$1'"
}
remove() { set_up "a root without socat" dpkg "--log=$scratch/dpkg.log" -P socat; }
declare -A pids

set_up "a root for apt" root_make
for lock in var/lib/apt/lists/lock var/cache/apt/archives/lock var/lib/dpkg/lock-frontend; do
        hold "$root/$lock"
        start first "$dependencies" relay
        check "the installer waits for /$lock" job_says first "waiting for another package manager.*$lock"
        start second "$dependencies" relay
        check "a second run of the installer waits for the first" job_says second "waiting for another run"
        release
        succeeds first "the first run of the installer installs the package"
        succeeds second "the second run of the installer succeeds"
        check "the second run of the installer installs nothing" lacks installing -- cat "$scratch/second"
        remove
done

hold "$DPKG_ADMINDIR/lock-frontend"
start dpkg "$dependencies" --wait dpkg "--log=$scratch/dpkg.log" -i "$scratch/pool/socat_1_all.deb"
check "dpkg waits for its lock" job_says dpkg "waiting for another package manager"
release
succeeds dpkg "dpkg installs the package"
remove
check "--wait does not retry an apt error that is not about a lock" refuses "Unable to locate package" "$dependencies" --wait apt-get install nothing

# It prints nothing until it ends, so its sleep shows that it waits.
enrol() { "$MILLRACE_REPOSITORY/packaging/ssh/millrace-enrol" install <"$scratch/pool/socat_1_all.deb"; }
hold "$root/var/cache/apt/archives/lock"
start enrol enrol
check "host add waits for apt" wait_for 30 "its sleep" eval 'pgrep --ns $$ --nslist mnt -fx "sleep 1"'
release
succeeds enrol "host add installs the package"
