#!/bin/bash
# A node on another host, behind firewalld: its ports, its log, an upgrade under it, a bundle of its logs, and the guards of remove and replace.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"

h2() { on h2 "$@"; }
node=my-cluster-dual-role-0
ports() { h2 firewall-cmd "$@" --list-ports; }
has_port() { ports "${@:2}" | contains "$1/tcp"; } # PORT [--permanent]

# Only the test host gets firewalld. On this machine it would start filtering.
firewalld_install() { # HOST
        local archives=$MILLRACE_TEST_CACHE/firewalld
        mkdir -p "$archives/partial"
        "$MILLRACE_REPOSITORY/packaging/dependencies" --wait apt-get -q -y --download-only --reinstall --no-install-recommends \
                -o "Dir::Cache::archives=$archives" install firewalld &&
                on "$1" sh -c "dpkg -i $archives/*.deb" || return
        # A container cannot load kernel modules.
        sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' "$(root_of "$1")/etc/firewalld/firewalld.conf"
        on "$1" systemctl restart firewalld && on "$1" firewall-cmd --state
}

hosts_fresh h1 h2 h3
must "firewalld runs on h2" firewalld_install h2
h2 sh -c 'firewall-cmd -q --permanent --add-port=9093/tcp && firewall-cmd -q --add-port=9093/tcp'
must "the host h2 is added" h1 millctl host add root@h2
h1 millctl host add root@h1 >/dev/null && h1 millctl host drain h1 >/dev/null
example kraft-single-node | sed "s|size: .*|size: 1Gi|" | h1 millctl apply -f - >/dev/null
must "the cluster becomes ready through the firewall" h1 millctl wait kafka/my-cluster --timeout 10m
check "the cluster's node is placed on h2" same "default/$node" "$(host_field h1 h2 '.status.nodes[]')"

# --- firewalld

check "firewalld on h2 has the node's port 9092 open" has_port 9092
h2 firewall-cmd -q --reload
check "the node's port 9091 is open after a reload of firewalld" has_port 9091

# --- logs

whole() { diff <(h2 millctl logs "$node" "$@") <(h1 millctl logs "$node" "$@"); }
check "millctl logs prints the same for a remote node as on the node's own host" wait_for 10 "equal logs" whole
check "the log of a remote node has Kafka's start line" says "Kafka Server started" on h1 millctl logs "$node"
check "logs --lines prints the same for a remote node as on the node's own host" wait_for 10 "equal ends" whole --lines 3
check "logs --since tomorrow prints nothing for a remote node" prints_nothing eval 'h1 millctl logs "$node" --since tomorrow 2>&1'
check "logs --since refuses an invalid time" refuses "--since takes" on h1 millctl logs "$node" --since soon
check "logs --host prints nothing for a unit that is not a node" prints_nothing eval 'h1 millctl logs ssh --host h2 2>&1'
h1 timeout 600 millctl logs "$node" -f --lines 0 >"$scratch/followed" 2>&1 &
follower=$!
write_more() { h1 millctl kafka topics create "t$((++made))" --replicas 1 && grep -q "Created log for partition t" "$scratch/followed"; }
made=0
check "logs -f prints a remote node's new lines" wait_for 20 "a new line" write_more
check "logs -f --lines 0 prints no old lines" lacks "Kafka Server started" -- cat "$scratch/followed"
h1 systemctl restart millraced
check "logs -f keeps following a remote node after a restart of the daemon" wait_for 20 "the new topic" eval \
        'h1 millctl kafka topics create later --replicas 1; grep -q "Created log for partition later" "$scratch/followed"'
kill "$follower"

# --- describe

check "describe shows a remote node's unit and pid" says "kafka@$node.service, pid $(h2 systemctl show -P MainPID "kafka@$node")" \
        on h1 millctl describe kafka my-cluster
check "describe node lists a remote node's files" says server.properties on h1 millctl describe node "$node"
check "describe node prints a remote node's server.properties" same "$(h2 cat "/etc/millrace/nodes/$node/server.properties")" \
        "$(h1 millctl describe node "$node" server.properties)"
check "describe node refuses to print a remote node's private key" refuses "may hold a secret" on h1 millctl describe node "$node" "$node.pem"
h2 systemctl kill --signal=KILL "kafka@$node"
check "the report of a killed remote node suggests millctl logs" wait_for 10 "the advice" \
        eval 'h1 journalctl -u millraced | contains "see: millctl logs $node" || says "see: millctl logs $node" on h1 millctl describe kafka my-cluster'
check "the cluster is ready again after its remote node was killed" h1 millctl wait kafka/my-cluster --timeout 10m

# --- a bundle

bundled() { h1 tar -xzOf /root/bundle.tgz "$1"; } # FILE
must "a Secret has a word that Kafka logs" h1 sh -c 'echo KafkaRaftServer | millctl create secret generic word --from-file=a=-'
must "the node has logged that word" says KafkaRaftServer ctl logs "$node"
must "a log has the end of a key" h1 systemd-run -q --wait -u millrace-key sh -c 'seq -f body%g 2; echo "-----END EC PRIVATE" "KEY-----"; sleep 1'
must "the daemon logs after that" h1 systemctl reload millraced
must "a bundle is made" ctl bundle /root/bundle.tgz
check "the bundle has the log of the remote node" says "Kafka Server started" bundled "logs/default/$node.log"
check "the Secret's word is masked in the node's log" lacks KafkaRaftServer -- bundled "logs/default/$node.log"
check "the rest of a cut key is masked" lacks body2 -- bundled logs/millrace.log

# --- upgrade, remove, replace

pid() { h2 systemctl show -P MainPID "kafka@$node"; }
before=$(pid)
check "host upgrade reinstalls the package on h2" h1 sh -c 'millctl host upgrade h2 --package /var/tmp/packages/*.deb'
check "host upgrade does not restart the node" same "$before" "$(pid)"
check "host remove refuses a host that has nodes" refuses "has the nodes default/$node" on h1 millctl host remove h2

h2 systemctl stop ssh.service
h2 loginctl terminate-user millrace-remote
wait_for 30 "h2 to be offline" host_is_down h1 h2 unreachable
check "millctl logs says that an offline host is not connected" refuses "not connected" on h1 millctl logs "$node"
h1 millctl host replace h2 root@h3 >"$scratch/replace" 2>&1
check "host replace lists the partitions that have no other replica" grep -E '^default/my-cluster +t1 +0 +no other replica$' "$scratch/replace"
check "host replace asks for --lose-data when partitions have no other replica" contains --lose-data <"$scratch/replace"
check "a refused host replace installs nothing on the new host" on h3 test ! -e /usr/bin/millctl
h2 systemctl start ssh.service
wait_for 60 h2 host_is_ready h1 h2

h1 millctl delete kafka my-cluster >/dev/null
check "deleting the cluster closes the node's ports, but not the administrator's" wait_for 30 "closed ports" \
        eval 'same "9093/tcp 9093/tcp" "$(ports) $(ports --permanent)"'

host crash h2
wait_for 30 "h2 to be offline" host_is_down h1 h2 unreachable
check "a preview of a replacement adds no host" eval 'h1 millctl host replace h2 root@h3 --dry-run && is_absent h1 millctl get host h3'
check "a preview of a replacement installs nothing" on h3 test ! -e /usr/bin/millctl
check "a preview of a replacement fails when the login cannot become root" refuses "cannot run commands as root" on h1 millctl host replace h2 nobody@h3 --dry-run
check "a lost host is replaced" h1 millctl host replace h2 root@h3
check "the new Host names the replaced host in spec.replaces" same h2 "$(host_field h1 h3 .spec.replaces)"
