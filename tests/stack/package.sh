# What the scripts of both packages share; sourced after lib.sh. $package is the one under test.

node_pids() { h1 systemctl show -P MainPID $nodes; }
daemon_pid() { h1 systemctl show -P MainPID millraced; }
daemon_is_another() { [ "$(daemon_pid)" != "$1" ] && [ "$(daemon_pid)" != 0 ]; }
gone() { h1 test ! -e "$1" || { echo "$1 is still there"; return 1; }; }
there() { h1 test -e "$1" || { echo "$1 is gone"; return 1; }; }
ready() { h1 millctl wait kafka/my-cluster --timeout=4m; }
nothing_to_do() { h1 millctl plan kafka my-cluster | contains "Nothing to do"; }

# Built elsewhere, under another umask and at another time, as the package of the distribution. The copy of the sources stays.
same_bytes() { # deb|rpm
        local copy=$scratch/elsewhere/millrace
        mkdir -p "$copy"
        tar -C "$MILLRACE_REPOSITORY" --exclude='./build*' --exclude=./.git -cf - . | tar -C "$copy" -xf -
        (umask 077; "$copy/packaging/build" "$scratch/packages") && cmp "$package" "$scratch"/packages/*."$1"
}
