#!/bin/bash
# Two hosts that are hardened as CIS and the STIG say: no user namespaces, no shell for system accounts, no login as root, and a
# password for sudo. The first runs the daemon and a node. The second is invited, becomes a standby, and takes over.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/recovery.sh"
. "$(dirname "$0")/../stack/hardened.sh"

h2() { on h2 "$@"; }
finds() { on "$1" millctl check >"$scratch/findings"; grep -E "$2" "$scratch/findings" || ! cat "$scratch/findings"; } # HOST REGEX
remedy="usermod -s /bin/sh millrace-remote"

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
hosts_hardened h1 h2
check "the bus is dbus-broker" same dbus-broker.service "$(property dbus.service Id)"
check "root can make no user namespace" refuses "No space left" on h1 unshare -U true

# --- no user namespaces

must "the daemon starts without user namespaces" host_install h1 "$package"
check "a cluster is applied" ctl apply -f - < <(cluster_combined 1 && retained orders -1)
MILLRACE_START=no MILLRACE_CLASSES=no check "the package installs on a second host" host_install h2 "$package"
check "millctl check says that no user namespace is needed" finds h2 "^OK .*user.max_user_namespaces is 0"
for unit in millraced kafka@; do
        drop_in=$(root_of h2)/etc/systemd/system/$unit.service.d
        mkdir "$drop_in" && printf '%s\n' '[Service]' PrivateUsers=yes >"$drop_in/own.conf"
        h2 systemctl daemon-reload
        check "millctl check finds a drop-in of $unit that needs a user namespace" finds h2 "^FAIL .*$unit.*PrivateUsers=.*systemctl cat"
        rm -r "$drop_in"
done
h2 systemctl daemon-reload

# --- Java 11 outranks 17, and a policy denies the socket

set_up "Java 11" java_11_outranks h2
check "millctl check names an installed Java that fits in place of Java 11" finds h2 "^FAIL +Java 11 .*set 'java: /usr/lib/jvm/"
grep -o "java: /usr/lib/jvm/[^']*" "$scratch/findings" >>"$(root_of h2)/etc/millrace/hostd.yaml"
check "millctl check accepts the java setting that it suggested" finds h2 "^OK +Java [0-9]+ in"
# A seccomp filter gives the error that SELinux gives.
check "millctl blames a security policy when root is denied the socket" refuses "a security policy such as SELinux" on h1 systemd-run -q --wait --pipe \
        -p SystemCallFilter=~connect -p SystemCallErrorNumber=EACCES millctl get kafka

# --- no shell

shells_remove h2
check "millctl check warns of nologin before a host is added" finds h2 "^WARN .*/sbin/nologin.*$remedy"
echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$(root_of h2)/etc/sudoers.d/open"
check "millctl check does not warn of NOPASSWD when a login has it" lacks NOPASSWD -- findings_on h2
check "host add names the nologin shell as the reason for its failure" refuses "the shell /sbin/nologin" on h1 millctl host add admin@h2 --timeout 5s
check "a failed host add authorizes no key" h2 test ! -e /etc/ssh/millrace_authorized_keys
rm "$(root_of h2)/etc/sudoers.d/open"
line=$(ctl host invite 2>/dev/null)
check "host join names the remedy for a nologin shell" refuses "$remedy" on h2 sh -c "$line"
h2 sh -c "$remedy"
check "the host joins once millrace-remote has a shell" eval 'h2 sh -c "$line" | ctl apply -f -'
check "the joined host becomes ready" wait_for 20 h2 host_is_ready h1 h2
check "on dbus-broker, millrace-remote cannot call systemd" refuses "denied" on h2 setpriv --reuid millrace-remote \
        busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager ListUnits

shells_remove h2
check "millctl check fails when a managed host has lost the shell" finds h2 "^FAIL .*/sbin/nologin.*$remedy"
h2 loginctl terminate-user millrace-remote
check "the status of a host that has lost the shell names the remedy" wait_for 10 "the reason" host_is_down h1 h2 "$remedy"
check "the status of a host without a shell blames neither banner nor network" lacks -E "authorized use|network" -- host_message h1 h2
h2 sh -c "$remedy"
check "the host is ready again when its shell is restored" wait_for 30 h2 host_is_ready h1 h2

# --- no login as root, and no NOPASSWD

check "millctl check suggests host invite when no login has NOPASSWD" finds h2 "^WARN .*NOPASSWD.*millctl host invite --standby"
check "host add suggests host invite when sudo wants a password" refuses "'millctl host invite'" on h1 millctl host add admin@h2
check "host standby suggests host invite when root's login is refused" refuses "'millctl host invite --standby NAME'" on h1 millctl host standby h2
check "the control host is added" eval 'h1 sh -c "$line" | ctl apply -f -'
check "the control host becomes a standby without a login to itself" ctl host standby h1
secret=$(ctl host invite --standby h2 2>/dev/null) || bail "there is no invitation for a standby"
check "a standby invitation for another host is refused" refuses "for another host" on h1 millctl host join --standby <<<"$secret"
check "a truncated standby invitation is refused" refuses "whole line" on h2 millctl host join --standby <<<"${secret::-5}"
check "the invited standby gets a copy that opens" says "The copy on this host is" on h2 millctl host join --standby <<<"$secret"
check "the invited standby's status is Current" wait_for 10 "the status" eval 'same Current "$(host_field h1 h2 .status.standby)"'
for name in h1 h2; do
        check "the standby's key is not in the journal of $name" lacks -F "${secret#*:}" -- on "$name" journalctl -q
done

check "the node starts without user namespaces" wait_for 60 "the topic" ctl wait kafka/my-cluster kafkatopic/orders --timeout 10s
for codec in gzip snappy lz4 zstd; do
        check "the broker takes messages in $codec, although /tmp is noexec" passes h1:9092 orders -z $codec -X linger.ms=200
done
check "the broker has loaded the native codecs" has_native_codecs h1 sh -c 'cat /proc/$(systemctl show -P MainPID "kafka@*")/maps'

check "host unstandby names the command for a standby without a login" refuses "'millctl host leave --standby'" on h1 millctl host unstandby h2
before=$(all_pids)
h1 systemctl stop millraced
check "the invited standby takes over" h2 millctl host promote
check "the new control host reaches the former one" wait_for 20 h1 host_is_ready h2 h1
check "the node keeps running through the takeover" kept_running "$before"
check "a standby deletes its own copies and key" h2 millctl host leave --standby
check "no standby file is left after host leave --standby" lacks standby -- h2 ls /var/lib/millrace-host
