#!/bin/bash
# A spare takes the place of a host without power, under a counting client. A cut link and two dead hosts are left alone. The old
# host then returns where the daemon cannot reach it, and its node must not take the id of the new one.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

after=30
waits_because() { wait_for 90 "the warning" warning "the remedy replace-host waits: $1"; } # TEXT
stays_spare() { sleep $((after + 20)) && host_is h4 Spare && prints_nothing units_on h4; }
brokers_are() { same "$1" "$(on h1 kcat -L -J -m 10 -b h1:9092 | jq -r '[.brokers[].name | split("[.:]"; "")[0]] | sort | join(" ")')"; } # HOSTS
brokers_stay() { local i && for i in {1..15}; do brokers_are "$1" && sleep 2 || return; done; } # HOSTS

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" "$spec"
hosts_fresh h1 h2 h3 h4
must "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
check "a time without a unit is refused" refuses "such as 15m" ctl host add root@h4 --spare-after 30
must "a spare is added" ctl host add root@h4 --zones c --spare-after "${after}s"
check "millctl get hosts shows it as a spare" host_is h4 Spare
must "the cluster is applied" ctl apply -f - <"$spec"
must "the cluster becomes ready" settled 400
check "the spare has no node" is_spread h1 h2 h3
must "a producer starts" load_begin h1 h2 h3
node=$(nodes_on h3)

# --- what is left alone

must "only the daemon's link to h3 is cut" eval 'link_cut h3 && becomes h3 Offline'
check "the status says that Kafka still has the node" waits_because "Kafka does not confirm that $node is gone"
check "a cut link replaces nothing" stays_spare
link_filter h3 delete
must "h3 is online again" becomes h3 Online

host crash h2 h3
check "the status names the second dead host" waits_because "host h"
check "two dead hosts are left alone" stays_spare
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
note_gap "the replacement"
check "an event names the spare and the dead host" tells "Warning ReplacingHost *the spare h4 replaces the dead host h3"
check "the spare is an ordinary host now" host_is h4 Online
check "the cluster survives the loss of a host again" survives
calm "the cluster settles after the replacement"

# --- the old host returns

before=$(pids_on h1 h2 h4)
mark
must "the old host boots without sshd" host boot h3
must "its node starts" wait_for 60 "the old node" eval '[ -n "$(units_on h3)" ]'
check "the new node keeps its id beside the old one" brokers_stay "h1 h2 h4"
check "the old node restarts no other" same "$before" "$(pids_on h1 h2 h4)"
must "the new node is held and stopped" eval "ctl hold $node && on h4 systemctl stop kafka@$node"
on h3 systemctl restart --no-block "kafka@$node"
must "Kafka has two brokers" wait_for 60 "the brokers" brokers_are "h1 h2"
check "the old node does not take the free id" eval 'brokers_stay "h1 h2" && brokers_stay "h1 h2"'
must "the new node is released" ctl release "$node"
check "the new node gets its id back" wait_for 180 "the brokers" brokers_are "h1 h2 h4"
on h3 systemctl start ssh.service
check "the daemon removes the old unit once it reaches the host" wait_for 120 "the unit to go" prints_nothing units_on h3
check "the old data stays" eval "ls $(root_of h3)/var/lib/millrace-data/*/data/* >/dev/null"
calm "the cluster settles after the old host has returned"
note_gap "the return of the old host"
load_end
