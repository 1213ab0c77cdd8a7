#!/bin/bash
# A spare takes the place of a host without power, under a counting client. A cut link and two dead hosts are left alone. The old
# host then returns where the daemon cannot reach it, and its node must not take the id of the new one.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

after=30
waits_because() { wait_for 90 "the warning" warning "the remedy replace-host waits: $1"; } # TEXT
is_unused() { host_is h4 Spare && prints_nothing units_on h4; }
brokers_are() { same "$1" "$(on h1 kcat -L -J -m 10 -b h1:9092 | jq -r '[.brokers[].name | split("[.:]"; "")[0]] | sort | join(" ")')"; } # HOSTS
connects() { on "$1" timeout 5 bash -c "exec 3<>/dev/tcp/$2/$3" && echo yes || echo no; } # FROM TO PORT
lets_in() { for to in h1 h2 h4; do connects "$1" "$to" 9090 && connects "$1" "$to" 9091; done | sort -u; } # HOST

hosts_fresh h1 h2 h3 h4
must "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c --standby h2
check "only the named host gets a copy of the keys" eval 'on h2 test -s /var/lib/millrace-host/standby.copy && on h3 test ! -e /var/lib/millrace-host/standby.key'
check "a time without a unit is refused" refuses "such as 15m" ctl host add root@h4 --spare-after 30
must "a spare is added" ctl host add root@h4 --zones c --spare-after "${after}s"
check "millctl get hosts shows it as a spare" host_is h4 Spare
cluster_up combined 3
check "the spare has no node" is_spread h1 h2 h3
must "a producer starts" load_begin
node=$(nodes_on h3)

# --- what is left alone

must "only the daemon's link to h3 is cut" eval 'link_cut h3 && host_becomes h3 Offline'
check "the status says that Kafka still has the node" waits_because "Kafka does not confirm that $node is gone"
check "the spare is unused while the remedy waits for Kafka" is_unused
link_mend h3
must "h3 is online again" host_becomes h3 Online

host crash h2 h3
check "the status names the second dead host" wait_for 90 "the warning" eval 'condition Warning |
        grep -E "host h2 is offline.* waits: host h3 is offline too|host h3 is offline.* waits: host h2 is offline too"'
check "the spare is unused while the remedy waits for that host" is_unused
must "both hosts boot" host boot h2 h3
must "the cluster settles after both have returned" settles 400
check "the load goes on after both have returned" load_goes_on

# --- the replacement

on h3 systemctl -q disable ssh.service 2>/dev/null
mark
from=$(seconds)
host crash h3
check "the status announces the replacement" waits_because "h4 replaces it when"
must "the spare replaces the dead host" wait_for 180 "the replacement" host_is h3 Replaced
note "from the power cut to the replacement, with spareAfter $after s: $(since "$from") s"
must "the node runs on the spare" wait_for 180 "the node" eval 'same "$node" "$(nodes_on h4)" && are h4 running'
must "the cluster is healthy again" ctl wait kafka/my-cluster --timeout 600s
note "from the power cut to a healthy cluster: $(since "$from") s"
check "an event names the spare and the dead host" tells "Warning ReplacingHost *the spare h4 replaces the dead host h3"
check "host patch skips the replaced host" outputs "h3: skipped, because it was replaced" ctl host patch --run true --dry-run
check "the spare is an ordinary host now" host_is h4 Online
check "the cluster survives the loss of a host again" survives_a_host
calm "the cluster settles after the replacement"

# --- the old host returns

before=$(pids_on h1 h2 h4)
must "the old host boots without sshd" host boot h3
must "its node starts" wait_for 60 "the old node" eval '[ -n "$(units_on h3)" ]'
check "the internal ports of all hosts admit a Host" prints yes lets_in h2
check "they shut the old host out" prints no lets_in h3
check "the old host still reaches the others" prints yes connects h3 h1 22
check "the new node keeps its id beside the old one" brokers_are "h1 h2 h4"
check "the old node restarts no other" same "$before" "$(pids_on h1 h2 h4)"
on h3 systemctl start ssh.service
check "the daemon removes the old unit once it reaches the host" wait_for 120 "the unit to go" prints_nothing units_on h3
check "the old data stays" has_data_on h3
calm "the cluster settles after the old host has returned"
load_stop
