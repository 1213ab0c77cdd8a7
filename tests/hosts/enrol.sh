#!/bin/bash
# millctl host and the link to other hosts, without Kafka: enrolment, clones, keys, two brains, a dead link, an upgrade.
# level: gate-hosts
export MILLRACE_CLASSES=no
. "$(dirname "$0")/../worlds/three-hosts.sh"

h2() { on h2 "$@"; }
h3() { on h3 "$@"; }
hosts_are() { h1 millctl get hosts -o json | prints "$*" jq -r '[.items[].metadata.name] | join(" ")'; }
brain_of() { jq -r .name "$(root_of "$1")/var/lib/millrace-host/brain.json"; }
follows() { same "$2" "$(brain_of "$1")"; } # HOST BRAIN
hostd=(org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1)
observe() { on "$1" busctl --json=short call "${hostd[@]}" Observe | jq -r ".data[0] | fromjson | $2"; } # HOST FILTER
hang_up() { on "$1" loginctl terminate-user millrace-remote; }
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" "$MILLRACE_REPOSITORY/meson.build")

hosts_fresh h1 h2 h3
mv "$(root_of h1)"/var/tmp/packages/*.deb "$scratch/millrace.deb"

# --- add

check "a host that no daemon manages accepts a batch without a brain" h1 busctl call "${hostd[@]}" Apply s '{"version":7,"steps":[]}'
check "host add refuses an ssh option in place of a login" refuses "is not a login" on h1 millctl host add -- root@-oProxyCommand=true
check "host add refuses fewer zones than hosts" refuses "one zone for each host" on h1 millctl host add root@h2 root@h3 --zones a
check "host add refuses --standby without a host" refuses "needs a host" on h1 millctl host add root@h2 --standby
check "host add suggests host invite when a login fails" refuses "millctl host invite" on h1 millctl host add root@h2 root@h3:2222
check "a failed host add adds no Host and installs nothing on h2" eval 'hosts_are && h2 test ! -e /usr/bin/millctl'

must "two hosts are added without the package file" h1 millctl host add root@h1 root@h2 --zones a,b
check "h2 is ready, with its zone, id and version" same "True b $(h2 cat /etc/machine-id) $version" \
        "$(host_ready h1 h2) $(host_field h1 h2 '[.status.zone, .spec.machineId, .status.version] | join(" ")')"
check "the package on h2 is intact, apart from hostd.yaml" same /etc/millrace/hostd.yaml "$(h2 dpkg --verify millrace | awk '{print $NF}')"
check "h2 has the Kafka distributions of h1" same "4.3.1 ready" "$(observe h2 '.host.distributions[] | "\(.version) \(.state)"')"
check "h2 reports its own address, not that of h1" same h2.millrace.test "$(observe h2 .host.address)"
check "both added hosts are managed by the daemon on h1" eval 'follows h1 h1 && follows h2 h1'
check "host add leaves no root login open" wait_for 5 "root's session to end" lacks "^sshd: root" -- h2 ps -eww -o args
check "the daemon's ssh key cannot log in as root" refuses "Permission denied" on h1 ssh -F none -oBatchMode=yes -oStrictHostKeyChecking=no \
        -oUserKnownHostsFile=/dev/null -oIdentitiesOnly=yes -i /var/lib/millrace/brain/key root@h2 true
check "adding a host again changes nothing" eval 'h1 millctl host add root@h2 && hosts_are h1 h2 && same 1 "$(host_field h1 h2 .metadata.generation)"'

# --- clones

own_id=$(h3 cat /etc/machine-id)
h2 cat /etc/machine-id >"$(root_of h3)/etc/machine-id"
check "a cloned machine id is refused" refuses "machine id of host h2" on h1 millctl host add root@h3
h1 cat /etc/machine-id >"$(root_of h3)/etc/machine-id"
check "a clone of the control host's machine id is refused" refuses "machine id of this host" on h1 millctl host add root@h3
echo "$own_id" >"$(root_of h3)/etc/machine-id"
cp "$(root_of h2)"/etc/ssh/ssh_host_* "$(root_of h3)/etc/ssh/"
check "a cloned host key is refused" refuses "host key of host h2" on h1 millctl host add root@h3
host_new_keys h3
check "a host name that another machine has is refused" refuses "another machine" on h1 millctl host add h2=root@h3
check "a refused clone gets no Host and no package" eval 'hosts_are h1 h2 && h3 test ! -e /usr/bin/millctl'

# --- invite

cp "$scratch/millrace.deb" "$(root_of h3)/var/tmp/"
h3 dpkg -i /var/tmp/millrace.deb >/dev/null 2>&1
line=$(h1 millctl host invite 2>/dev/null)
check "a truncated invitation line is refused" refuses "copy the whole line" on h3 sh -c "${line:0:100}"
check "the line of an invitation prints a Host to apply" eval 'h3 sh -c "$line" | h1 millctl apply -f -'
check "the invited host becomes ready" wait_for 20 h3 host_is_ready h1 h3

# --- a stolen key

install -m 0600 "$(root_of h1)/var/lib/millrace/brain/key" "$(root_of h3)/root/stolen"
printf '%s\n' 'Match user millrace-remote' 'IdentityFile /root/stolen' >>"$(root_of h3)/root/.ssh/config"
thief=(busctl -H millrace-remote@h2)
check "a stolen key reaches hostd" h3 "${thief[@]}" call "${hostd[@]}" Observe
check "a stolen key cannot call systemd" refuses "denied" on h3 "${thief[@]}" call org.freedesktop.systemd1 /org/freedesktop/systemd1 \
        org.freedesktop.systemd1.Manager ListUnits
check "a stolen key cannot list the names on the bus" refuses "denied" on h3 "${thief[@]}" call org.freedesktop.DBus /org/freedesktop/DBus org.freedesktop.DBus ListNames
h3 ssh millrace-remote@h2 touch /tmp/was-here </dev/null >/dev/null 2>&1
check "a stolen key cannot run a command" h2 test ! -e /tmp/was-here
check "a stolen key cannot forward a port" refuses "forwarding failed" on h3 ssh -W 127.0.0.1:22 millrace-remote@h2 </dev/null

# --- a changed host key, and a refused key

host_new_keys h2
hang_up h2
check "a host whose host key has changed is not ready, and its status says why" wait_for 20 "the refusal" host_is_down h1 h2 "host key of h2 has changed"
check "host add pins the changed host key" h1 millctl host add root@h2
check "a host can revoke the daemon's key" h3 millctl host leave
check "the status of a host says that it refuses the daemon's revoked key" wait_for 20 "the refusal" host_is_down h1 h3 "refuses the ssh key"
for n in 1 3; do
        on "h$n" sh -c "ip address add fd77::$n/64 dev host0 nodad"
done
printf 'Port %s\n' 22 2200 >"$(root_of h3)/etc/ssh/sshd_config.d/10-ports.conf"
h3 systemctl restart ssh.service
check "a host is added again, over IPv6 and another port" h1 millctl host add "h3=root@[fd77::3]:2200"
check "the Host has the IPv6 address and the other port" same "fd77::3 2200" "$(host_field h1 h3 '"\(.spec.address) \(.spec.port)"')"
check "the host is added again at its IPv4 address" h1 millctl host add "h3=root@$(host address h3)"

# --- a dead link

check "a host that answers is not replaced" refuses "is not lost" on h1 millctl host replace h2 root@h3
host cut h2
start=$(seconds)
check "a host with a dead link is reported as not ready" wait_for 25 "h2 to be offline" host_is_down h1 h2 ""
note "noticed after $(since "$start") s"
check "the status of a host with a dead link says that it is unreachable" wait_for 15 "the reason" host_is_down h1 h2 "unreachable"
check "h2 ends its side of the dead link" wait_for 25 "the bridge to end" lacks systemd-stdio-bridge -- h2 ps -eww -o args
check "h3 stays ready while the link to h2 is dead" host_is_ready h1 h3
host join h2
check "h2 becomes ready again when its network is back" wait_for 60 h2 host_is_ready h1 h2
check "no ssh process of the dead link is left over" same 2 "$(h1 pgrep -c -u millrace -x ssh)"

# --- upgrade

# The same programs under a lower number.
older=$(tr '0-9' 0 <<<"$version")
dpkg-deb -R "$scratch/millrace.deb" "$scratch/older"
sed -i "s/^Version: .*/Version: $older/" "$scratch/older/DEBIAN/control"
sed -i "s/${version//./\\.}\x00/$older\x00/g" "$scratch/older/usr/libexec/millrace/millrace-hostd"
dpkg-deb -Znone -b "$scratch/older" "$(root_of h1)/var/tmp/older.deb" >/dev/null
check "host upgrade installs the older package that --package names" says "h2: ready with $older" on h1 millctl host upgrade h2 --package /var/tmp/older.deb
h1 millctl host upgrade >"$scratch/upgrade" 2>&1
check "host upgrade brings an older host to the current version" contains "h2: ready with $version" <"$scratch/upgrade"
check "host upgrade skips a host that has the current version" contains "h3: has $version already" <"$scratch/upgrade"

# --- drain and remove

check "host drain sets spec.drain" eval 'h1 millctl host drain h3 && same true "$(host_field h1 h3 .spec.drain)"'
check "host replace refuses a drained host, because it is not lost" refuses "is not lost" on h1 millctl host replace h3 root@h2
check "host undrain removes spec.drain" eval 'h1 millctl host undrain h3 && same null "$(host_field h1 h3 .spec.drain)"'
check "the error for an unknown host lists the known hosts" refuses "there are: h1, h2, h3" on h1 millctl host drain h9

# --- two brains

h3 systemctl start millraced
check "another daemon cannot add a managed host" refuses "the millraced on h1 manages h2" on h3 millctl host add root@h2
check "a second daemon logs that its own host is managed from h1" wait_for 20 "the refusal" says "the millraced on h1" on h3 journalctl -u millraced -o cat
h3 systemctl stop millraced
check "a managed host refuses a local batch that names no daemon" refuses "the millraced on h1" on h2 busctl call "${hostd[@]}" Apply s '{"version":7,"steps":[]}'

echo "correct horse" | tee "$(root_of h1)/root/phrase" >"$(root_of h2)/root/phrase"
h1 millctl backup --passphrase-file /root/phrase /root/backup >/dev/null
cp "$(root_of h1)/root/backup" "$(root_of h2)/root/"
check "a restore on h2 begins a new term" says "Term " on h2 millctl restore --passphrase-file /root/phrase /root/backup
h2 systemctl start millraced
check "the restored daemon leaves the hosts to h1" wait_for 30 "the refusal" host_is_down h2 h3 "millctl host promote"
check "the restored daemon is promoted" h2 millctl host promote
for name in h1 h2 h3; do
        check "$name is ready and managed from h2 after the restore" wait_for 30 "$name" eval "host_is_ready h2 $name && follows $name h2"
        check "a host refuses the old daemon on h1 after the restore on h2" wait_for 30 "$name" host_is_down h1 "$name" "the millraced on h2"
done
former=$(jq -c '{version: 7, brain: ., steps: []}' "$(root_of h1)/var/lib/millrace/brain/identity.json")
h2 systemctl stop millraced
host crash h3 && host boot h3
check "a host keeps the term through a power failure" refuses "the millraced on h2" on h3 busctl call "${hostd[@]}" Apply s "$former"
h2 systemctl start millraced
check "a host without nodes is removed" says "h3: removed" on h2 millctl host remove h3
check "the ssh link to a removed host ends" wait_for 20 "one link" eval 'same 1 "$(h2 pgrep -c -u millrace -x ssh)"'

# --- a new key, as the manual says

h1 systemctl stop millraced
h2 rm -r /var/lib/millrace/brain
for name in h1 h2; do on "$name" millctl host leave >/dev/null; done
check "the hosts are added again with a new daemon key" h2 millctl host add root@h1 root@h2
check "the stolen key is refused after the daemon's key is replaced" refuses "Permission denied" on h3 ssh millrace-remote@h1 </dev/null
