#!/bin/bash
# A voter's host is reinstalled and replaced under its address, and then a backup from before is restored. No advice cuts the live
# host off, and host add tells it from its clone. The end shows the faults of a host's key file and of a package's removal.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/recovery.sh"

keys=/etc/ssh/millrace_authorized_keys
add_twin() { h1 millctl host add "twin=root@$(host address twin)"; }
has_no_nodes() { same 0 "$(host_field h1 "$1" .status.nodeCount)"; } # HOST

# The clone's node stays down, so it does not disturb the cluster.
clone_h3() {
        on h3 systemctl -q disable "kafka@$node" && host clone h3 twin && on h3 systemctl -q enable "kafka@$node" &&
                on twin sh -c 'systemd-id128 new >/etc/machine-id' && host_new_keys twin && on twin systemctl start ssh.service
}

hosts_fresh h1 h2 h3
must "three hosts are added" ctl host add root@h1 root@h2 root@h3
must "a cluster is applied" ctl apply -f - < <(cluster_combined 3 && retained orders -1 3)
must "the cluster becomes ready" settled 300
find_bootstrap
must "the topic gets messages" eval 'ctl wait kafkatopic/orders && fill orders 100'
node=$(nodes_on h3)
h1 sh -c 'umask 077; echo correct horse >/root/passphrase'
must "the manual's backup works" typed backup h1

# --- the replacement

host crash h3
must "h3 is offline" host_becomes h3 Offline
host_fresh h3
must "the reinstalled machine replaces h3" wait_for 60 "the brokers to notice" ctl host replace h3 root@h3
must "the node moves to the successor" wait_for 60 "the node" eval 'same "$node" "$(nodes_on h3-2)"'
must "the cluster settles with the successor" settles 400
ctl host remove h3 >"$scratch/removed"
check "host remove names the host that has the address now" contains "host h3-2 has its address" <"$scratch/removed"
check "host remove does not advise host leave at that address" lacks leave -- cat "$scratch/removed"
pids=$(pids_on h1 h2 h3)

# --- the restore

h1 systemctl stop millraced
must "a clone of the successor boots, and gets its own machine id and host key" clone_h3
must "the backup from before the replacement is restored" ctl restore /root/millrace.backup --passphrase-file /root/passphrase
h1 systemctl start millraced
must "the restored h3 is offline" host_becomes h3 Offline
check "the clone is refused while its original is no Host" refuses "power it off" add_twin
check "the successor is added again" says "h3-2: ready" ctl host add root@h3
check "its node is found" wait_for 60 "the node" eval 'same "$node" "$(nodes_on h3-2)"'
on twin sed -i 's/ machine-id=.*//' $keys
check "a clone of a host that 0.7 has added is refused too" refuses "which is on host h3-2" add_twin
host down twin
check "the replaced host is removed again" eval 'wait_for 30 "its nodes to go" has_no_nodes h3 && ctl host remove h3'
check "the review ends without a decision" wait_for 90 "the review" says "Nothing waits for a review" ctl review || ctl review
check "the cluster settles after the restore" settles 120
check "no node has restarted for the restore" same "$pids" "$(pids_on h1 h2 h3)"
check "the topic has its messages" holds orders 100

# --- host leave

check "host leave names the node that it cuts off" says "cuts off the nodes default/$node;" on h3 millctl host leave
check "the daemon has lost the host that left" host_becomes h3-2 Offline
check "host add undoes host leave" eval 'ctl host add root@h3 && settles 120'
check "host leave on the control host warns of nothing" same "No other host can manage this one now." "$(h1 millctl host leave 2>&1)"
check "the daemon still manages the node of its own host" eval 'ctl apply -f - < <(retained later -1 3) && ctl wait kafkatopic/later && settles 120'
check "no node has restarted for host leave" same "$pids" "$(pids_on h1 h2 h3)"

# --- the file with the daemon's key

check "millctl check accepts the file with the key" lacks "$keys" -- findings_on h2
on h2 chmod 0600 $keys
check "millctl check fails for a key that only root can read" says "FAIL  $keys" findings_on h2
on h2 loginctl terminate-user millrace-remote
check "sshd refuses that key indeed" wait_for 30 "the refusal" host_is_down h1 h2 "refuses the ssh key"
on h2 chmod 0644 $keys
check "the host returns with the advised mode" host_becomes h2 Online

# --- a removal of the package that fails

h1 sh -c 'mkdir /var/lib/millrace-host/kept && mount -t tmpfs -o ro none /var/lib/millrace-host/kept'
daemon=$(property millraced MainPID)
check "the package's removal fails if the files of the nodes cannot be kept" refuses "pre-removal script" h1 dpkg -r millrace
check "the daemon runs on, and stays enabled" same "$daemon enabled" "$(property millraced MainPID) $(property millraced UnitFileState)"
check "the package is still installed" same installed "$(h1 dpkg-query -W -f '${db:Status-Status}' millrace)"
