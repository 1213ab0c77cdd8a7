#!/bin/bash
# Three hosts with real Kafka. millctl host patch reboots each of them under load, and is resumed after failures. With one host down,
# the others are not ok to stop and refuse to reboot.
# wait never answers from an old status, and plan names a frozen broker and a lost quorum.
# level: gate-hosts
# patience: 1800
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

exits() { # CODE TEXT CMD...
        local said code=0
        said=$("${@:3}" 2>&1) || code=$?
        echo "$said"
        same "$1" "$code" && contains "$2" <<<"$said"
}
locks() { on "$1" systemd-inhibit --list --no-pager; } # HOST
has_lock() { locks "$1" | grep "^millrace .* shutdown .*$2.* block"; } # HOST REGEX
has_no_lock() { lacks millrace -- locks "$1"; } # HOST
inhibited() { wait_for 30 "the inhibitor" has_lock "$@"; }
uninhibited() { wait_for 30 "the inhibitors to go" eval 'has_no_lock h1 && has_no_lock h2 && has_no_lock h3'; }
ready() { ctl wait kafka/my-cluster --timeout 10m; }
boot_ids() { local name; for name in h1 h2 h3; do on "$name" cat /proc/sys/kernel/random/boot_id; done; }
in_sync() { bootstrap=h1:9092 partitions load '[.[].isrs | length] | min'; }
signal() { on "$1" kill "-$2" "$(pids_on "$1")"; } # HOST SIGNAL

# Each host gets a dnf that records the in-sync replicas, as a client sees them. It fails while /root/broken exists.
install_dnf() {
        local name
        for name in h1 h2 h3; do
                install -m 0755 /dev/stdin "$(root_of "$name")/usr/local/bin/dnf" <<'END'
#!/bin/sh
[ ! -e /root/broken ] || { echo "no mirror answers"; exit 7; }
kcat -L -J -m 60 -b h1:9092,h2:9092,h3:9092 -t load | jq '[.topics[].partitions[].isrs | length] | min' >>/root/in-sync
END
        done
}
patch() { ctl host patch --run 'dnf -y upgrade' --timeout 10m "$@"; }
rebooted() { paste <(echo "$before") <(boot_ids) | awk '$1 != $2 {print "h" NR}' | xargs; }
in_maintenance() { ctl get hosts -o json | jq -r '.items[] | select(.spec.maintenance) | .metadata.name' | xargs; }
has_patched_itself() { h1 journalctl -b -u millrace-patch --no-pager | contains "h1: patched"; }

world_up
cluster_up combined 3
must "a producer starts" load_begin
check "a host of a healthy cluster is ok to stop" exits 0 "h2 is ok to stop" ctl host ok-to-stop h2 --wait
check "no host of a healthy cluster inhibits shutdown" uninhibited

# --- one host is down

host poweroff h3
check "with h3 off, h2 is not ok to stop" exits 1 "host h3 is offline" ctl host ok-to-stop h2 --timeout 5m
check "h2 inhibits shutdown while h3 is off" inhibited h2 "h3 is offline"
check "the control host inhibits shutdown while h3 is off" inhibited h1 "h3 is offline"
check "h2 refuses to reboot while h3 is off" exits 1 'inhibited by "millrace"' on h2 systemctl reboot --check-inhibitors=yes
on h2 systemctl restart millrace-hostd
check "a restarted hostd inhibits shutdown again" inhibited h2 "h3 is offline"
check "the cluster is Degraded while h3 is off" ctl wait kafka/my-cluster --for=condition=Degraded
check "the cluster is not Ready while h3 is off" exits 0 "False NotReady" condition Ready
check "the producer's writes are acknowledged while h3 is off" load_goes_on
check "drain --wait of h2 says why it waits" wait_for 30 "the reason" exits 3 "its stop waits: " ctl host drain h2 --wait --timeout 3s
check "the node on h2 still runs while its drain waits" are h2 running
ctl host undrain h2 >/dev/null
host boot h3
check "the cluster is ready again after h3 boots" ready
check "no host inhibits shutdown once h3 is back" uninhibited

# --- the control host reboots, with Ready in its stored status

h1 systemctl stop millraced
check "without the daemon, h2 inhibits shutdown" inhibited h2 "millraced is not connected"
host poweroff h1
# hostd starts late, so the old status is certain to be there when wait asks.
install -D /dev/stdin "$(root_of h1)/etc/systemd/system/millrace-hostd.service.d/late.conf" <<<$'[Service]\nExecStartPre=/bin/sleep 4'
host boot h1 &
booting=$!
check "millctl wait succeeds after a reboot of the control host" wait_for 60 "the daemon" ready
check "all replicas are in sync when millctl wait returns" same 3 "$(in_sync)"
wait "$booting"
rm -r "$(root_of h1)/etc/systemd/system/millrace-hostd.service.d"

# --- millctl host patch

install_dnf
before=$(boot_ids)
mark
check "the control host is last in a patch" exits 0 "in this order: h2 h3 h1" patch --dry-run
check "there is nothing to resume before a patch" exits 1 "no patch is unfinished" patch --resume
on h3 touch /root/broken
check "a patch stops at the host whose command fails" exits 1 "the command failed on h3 with exit code 7" patch
check "only the host before the failure has rebooted" same h2 "$(rebooted)"
check "the host of the failure stays in maintenance" same h3 "$(in_maintenance)"
check "a new patch refuses the host in maintenance" exits 1 "add --resume" patch
h1 systemctl restart millraced
on h3 rm /root/broken
on h3 systemd-run -q --unit=lock systemd-inhibit --what=shutdown --who=millrace --why=test sleep infinity
inhibited h3 test
check "a resumed patch stops at a lock against shutdown" exits 1 "h3 refuses to reboot" patch --resume
check "a restart of the daemon and a refused reboot leave the maintenance" same "h2; h3" "$(rebooted); $(in_maintenance)"
on h3 systemctl stop lock
# The reboot of h1 may end the command before it exits.
patch --resume 2>&1 | tee "$scratch/patch" | sed 's/^/# /'
check "a resumed patch reaches the control host" contains "h1: rebooting" <"$scratch/patch"
check "the control host finishes its turn after its boot" wait_for 600 "millrace-patch.service" has_patched_itself
check "all replicas are in sync at the end of the patch" same 3 "$(in_sync)"
check "every host has rebooted, and none is in maintenance" same "h1 h2 h3; " "$(rebooted); $(in_maintenance)"
check "each host was patched once, with two replicas in sync" same "2 2 2" "$(for name in h1 h2 h3; do on "$name" cat /root/in-sync; done | xargs)"
check "there is nothing to resume after a patch" exits 1 "no patch is unfinished" patch --resume
load_stop

# --- what only a probe can see

signal h3 STOP
check "Kafka drops a frozen broker from the in-sync replicas" wait_for 60 "the replicas" eval 'same 2 "$(in_sync)"'
check "millctl wait does not report Ready with a frozen broker" exits 3 "timed out" ctl wait kafka/my-cluster --timeout 0
check "plan names the frozen broker" wait_for 60 "the plan" exits 0 "waits    $(nodes_on h3) is not ready" ctl plan
host crash h2 h3
check "plan names a lost quorum" wait_for 60 "the plan" exits 0 "waits    the quorum needs 2 of 3 voters" ctl plan
check "a cluster without a quorum is not merely Degraded" prints_nothing condition Degraded
