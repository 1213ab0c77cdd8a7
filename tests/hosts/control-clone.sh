#!/bin/bash
# A copy of the control host's whole disk boots beside it. One daemon manages the cluster, the other changes nothing and says why, and
# a retention of -1 stays. Restarts hand nothing over, and a takeover opens the review.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/recovery.sh"

serial_of() { jq -e .serial "$(root_of "$1")/var/lib/millrace-host/serial.json"; } # HOST
says_of_itself() { on "$1" systemctl show -P StatusText millraced; } # HOST
log_of() { on "$1" journalctl -q -b -u millraced -o cat; } # HOST
acts() { same 1 "$(brain=$1 metric platform_reachable)" && says_of_itself "$1" | contains "resources"; } # HOST
waits_for() { says_of_itself "$1" | contains "with this identity, on h1 at $(host address "$2"), manages the hosts"; } # HOST WINNER
never_acted() { lacks -e "can be observed again" -e "The first pass" -- log_of twin && same 0 "$(brain=twin metric steps_total)"; }
# "millctl wait" needs a fresh observation of h2, which only the daemon that holds it gets.
keeps_h2() { ctl wait kafka/my-cluster --timeout 10s && acts h1 && host_is_ready h1 h2 && waits_for twin h1; }
cut_ssh() { on "$1" nft 'add table inet cut; add chain inet cut out { type filter hook output priority 0; tcp dport 22 drop; }'; } # HOST

hosts_fresh h1 h2
must "h2 is added" ctl host add root@h2
must "a cluster is applied" ctl apply -f - < <(one_node "millrace.io/topic-sync: one-way" && retained orders 86400000)
must "the node is placed on h2" wait_for 30 "the node" eval 'same my-cluster-dual-0 "$(nodes_on h2)"'
must "h1 is added, and h2 is a standby" eval 'ctl host add root@h1 && ctl host standby h1 h2'
must "the cluster becomes ready" settled 200
must "the topic becomes ready" ctl wait kafkatopic/orders
pids=$(pids_on h2)

h1 systemctl kill -s KILL millraced
check "the daemon acts again after a kill" wait_for 20 "the daemon" ctl wait kafka/my-cluster
h1 systemctl restart millraced
check "the daemon acts again after a restart" wait_for 20 "the daemon" acts h1
check "neither is taken for a clone" lacks -i -e "another millraced" -e "Cannot observe" -- log_of h1

# --- the clone has the same name, machine id, keys and state

check "the cluster settles before it is cloned" settled 60
serial=$(serial_of h1)
must "a clone of the control host boots" host clone h1 twin
check "the clone names the original" wait_for 30 "the refusal" waits_for twin h1
note "$(state_of twin)"
check "the original names the clone" wait_for 20 "the warning" says "on h1 at $(host address twin), waits to take over" log_of h1
check "the original makes the clone's state an old one" wait_for 10 "the serial" eval 'differs "$serial" "$(serial_of h2)"'
check "the clone's cluster says what to do" says "shut that one down" on twin millctl describe kafka my-cluster
check "the clone's hosts say so too" host_is_down twin h2 "shut that one down"

check "the retention grows on the original" eval 'ctl apply -f - < <(retained orders -1) && ctl wait kafkatopic/orders'
check "the clone refuses an edit" refuses "another millraced" on twin millctl apply -f - < <(retained orders 1000)
check "waiting on the clone fails with the reason" refuses "another millraced" on twin millctl wait kafkatopic/orders --timeout 2s
batch=$(jq -c '{version: 7, brain: ., steps: []}' "$(root_of h1)/var/lib/millrace/brain/identity.json")
check "hostd refuses a batch of this identity from another connection" refuses "holds this host" \
        on h2 busctl call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Apply s "$batch"
on h2 systemctl restart millrace-hostd
check "the original keeps h2 over a restart of hostd" wait_for 30 "the original" keeps_h2
h1 systemctl restart millraced
check "the original keeps h2 over its own restart" wait_for 30 "the original" keeps_h2
check "the clone has never acted" never_acted
on twin sh -c 'systemd-id128 new >/etc/machine-id && systemctl restart millraced'
check "a new machine id does not let the clone act" wait_for 30 "the refusal" waits_for twin h1
on twin sh -c "echo $(h1 cat /etc/machine-id) >/etc/machine-id && systemctl restart millraced"
check "the clone is refused after its restart" wait_for 30 "the refusal" waits_for twin h1
check "the clone has raised no serial" same "$serial" "$(serial_of twin)"
check "the retention stays" retention_is orders -1

# --- the original's link dies without a word

cut_ssh h1
start=$(seconds)
check "the clone takes over from a dead link" wait_for 20 "the takeover" acts twin
note "it took $(since "$start") s"
check "the takeover opens the review" wait_for 30 "the review" says "retention.ms: -1 → 86400000" on twin millctl review
link_mend h1
check "the original names the clone when its link is back" wait_for 30 "the refusal" waits_for h1 twin
check "the retention stays under the clone" retention_is orders -1

host crash twin
start=$(seconds)
check "the original takes over when the clone is off" wait_for 20 "the takeover" acts h1
note "it took $(since "$start") s"
check "the original's review ends by itself" wait_for 60 "the review" says "Nothing waits for a review" ctl review
check "the cluster settles under the original" settled 60
check "the node has not restarted" same "$pids" "$(pids_on h2)"

# --- a dead link and a new id of the same machine, and a higher term

cut_ssh h1 && h1 systemctl stop millraced
ports=$(on h2 ss -Htn state established sport = 22 dst "$(host address h1)" | awk '{sub(/.*:/, "", $4); print $4}' | paste -sd,)
check "h2 still has the link of the stopped daemon" h1 nft "flush chain inet cut out; add rule inet cut out tcp sport { $ports } drop"
start=$(seconds)
h1 systemctl start millraced
check "the next daemon outlasts that link" wait_for 20 "the daemon" eval 'acts h1 && host_is_ready h1 h2'
note "it took $(since "$start") s"
check "it raises no alarm meanwhile" lacks -i -e "another millraced" -e "Cannot observe" -- \
        h1 journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$(h1 systemctl show -P InvocationID millraced)"
link_mend h1

id=$(h1 cat /etc/machine-id)
h1 sh -c 'systemd-id128 new >/etc/machine-id && systemctl restart millraced'
check "a daemon that reaches its own hostd over ssh is not its own rival" wait_for 20 "the daemon" eval 'host_is_down h1 h1 "machine id differs" && acts h1'
h1 sh -c "echo $id >/etc/machine-id && systemctl restart millraced"

check "the standby's copy is current" wait_for 60 "the copy" eval 'same Current "$(host_field h1 h2 .status.standby)"'
check "the standby takes over from a daemon that still runs" says "Nothing waits for a review" on h2 millctl host promote --timeout 2m
check "the former daemon stops acting" wait_for 30 "the refusal" host_is_down h1 h1 "it is left alone"
check "the former daemon refuses an edit" refuses "the millraced on h2" ctl apply -f - < <(retained orders 1000)
check "waiting on the former daemon fails with the reason" refuses "the millraced on h2" ctl wait kafkatopic/orders --timeout 5s
brain=h2
check "the retention stays to the end" retention_is orders -1
