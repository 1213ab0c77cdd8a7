#!/bin/bash
# What the package asks of systemd, journald and logind: a flood of logs, 'systemctl isolate', the power key's setting, and the order
# of a boot and a shutdown. No JVM runs. The disk is a loop device, and its initiator a unit that is ordered as nbd's is.
# Before systemd 255, the checks for needless repairs cannot fail.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

where=/var/lib/millrace-disks/data-a-1
mount=$(systemd-escape --path --suffix=mount "$where")

verb() { echo "{\"op\":\"$1\",\"instance\":\"a-$2\",\"class\":\"kafka\"${3:-}}"; } # OP N [MEMBERS]
unit_step() { # N ORDER [MEMBERS]
        verb unit.write "$1" ",\"properties\":$(jq -nc "{software: \"kafka\", version: \"3.9.1\", main_class: \"kafka.Kafka\",
                fingerprint: \"f\", arguments: [\"910$1\"], ready_ports: [910$1], order: $2, ${3:-}}")"
}
runs() { batch "$(unit_step "$@")" "$(verb start "$1")" && comes_to ".instances[\"a-$1\"].state" running; }
node_pids() { h1 systemctl show -P MainPID kafka@a-0 kafka@a-1 | xargs; }
mount_id() { h1 findmnt -n -o ID --mountpoint "$where" && property "$mount" ActiveEnterTimestampMonotonic; }
dropins() { observe '[.instances[].dropin] | unique | join(" ")'; }
logged() { h1 journalctl -q -o cat "$@"; }

# systemd has logged these texts in this order, each for the last time.
in_order() { # BOOT TEXT...
        local text line last=0
        logged -b "$1" _PID=1 >"$scratch/log" || return
        for text in "${@:2}"; do
                line=$(grep -n -- "^$text" "$scratch/log" | tail -n 1 | cut -d: -f1)
                [ "${line:-0}" -gt "$last" ] || { grep 'a-[01]\|initiator' "$scratch/log"; echo "missing or too early: $text"; return 1; }
                last=$line
        done
}

# a-0 is a controller that waits for the broker a-1, and a-1 is slow to stop. a-2 floods the journal, and crashes
# with a status that prevents a restart.
java_roles() {
        sed -i '/^s = socket/i\
import time\
if sys.argv[-1] == "9102":\
    print("2026-12-24 08:00:00,000 ERROR noise (a.B) [main]\\n" * 100000 + "2026-12-24 08:00:00,123 ERROR the last words (a.B) [main]", flush=True)\
    sys.exit(65)\
if sys.argv[-1] == "9101":\
    signal.signal(signal.SIGTERM, lambda *a: time.sleep(1) or sys.exit(143))\
for _ in range(20 if sys.argv[-1] == "9100" and os.path.exists("/opt/fake/late") else 0):\
    is_up = socket.socket().connect_ex(("127.0.0.1", 9101)) == 0\
    time.sleep(2)\
    if is_up: break' "$root/opt/fake/bin/java"
}

test_links() {
        local before
        before=$(node_pids)
        h1 sh -c 'kill $(cat /run/subscriber) $(cat /run/monitor)'
        check "the host changes to multi-user.target" h1 systemctl isolate multi-user.target
        check "'systemctl isolate' stops no new node" same "$before" "$(node_pids)"
        listen
        check "a node stops for good" eval 'runs 3 1 && batch_once "$(verb stop 3 ,\"lasting\":true)"'
        check "systemd knows that it is disabled" lacks kafka@a-3 -- property multi-user.target Wants
        check "the other nodes need no repair" same intact "$(dropins)"
        h1 systemctl enable -q --no-reload millraced && h1 systemctl disable -q --no-reload millraced
        check "no node needs a repair when an administrator disables a unit without a reload" same intact "$(dropins)"
        check "systemd is reloaded after that" wait_for 5 "the reload" prints no property kafka@a-1 NeedDaemonReload
        h1 touch /etc/systemd/system/kafka@a-1.service.d/50-millrace.conf
        check "a drop-in that systemd has not read is still noticed" observes '.instances["a-1"].dropin' unread
        h1 systemctl daemon-reload
}

test_flood() {
        check "journald has its default limits" lacks '^RateLimit' -- h1 systemd-analyze cat-config systemd/journald.conf
        batch "$(unit_step 2 1)" "$(verb start 2)" >/dev/null
        check "a crash after a flood of logs has its cause" comes_to '.instances["a-2"].message | contains("the last words")' true 30
        batch "$(verb unit.remove 2)" >/dev/null
        check "journald has dropped no line" lacks Suppressed -- logged -u systemd-journald
}

test_logind() {
        local before dropin=/usr/lib/systemd/logind.conf.d/50-millrace.conf
        h1 systemctl start systemd-logind
        before=$(property systemd-logind MainPID)
        check "logind's only new setting is for the power key" prints PowerKeyIgnoreInhibited=yes h1 grep '^[^#[]' "$dropin"
        check "the package is installed again" h1 sh -c 'dpkg --force-confold -i /var/tmp/packages/*.deb'
        check "logind reads its settings again" wait_for 5 logind says "Config file reloaded" logged -u systemd-logind
        check "logind accepts the drop-in" lacks 50-millrace -- logged -u systemd-logind
        check "logind was not restarted" same "$before" "$(property systemd-logind MainPID)"
        # logind has no property for the setting, but names a file with an unknown key.
        echo Unknown=1 >>"$root$dropin"
        h1 systemctl kill -s HUP systemd-logind
        check "logind reads that file" wait_for 5 logind says "$dropin" logged -u systemd-logind
}

# The disk is mounted by the unit that release 0.6 wrote.
former_mount() {
        h1 systemctl stop millrace-hostd kafka@a-1 "$mount" && h1 systemctl disable -q "$mount" || return
        printf '%s\n' "# Written by millrace-disk: the disk of claim data-a-1. Its data is beneath it, in data/." "" '[Unit]' \
                "Description=millrace claim data-a-1" "" '[Mount]' "What=$loop" "Where=$where" Type=xfs Options=noatime,nodev,nosuid "" \
                '[Install]' WantedBy=local-fs.target >"$root/etc/systemd/system/$mount"
        h1 systemctl enable -q "$mount" && h1 systemctl start kafka@a-1 && says local-fs.target property "$mount" Before
}

test_order() {
        local before
        printf '%s\n' '[Unit]' Description=initiator DefaultDependencies=no After=network-online.target Before=remote-fs-pre.target \
                Conflicts=shutdown.target '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=sleep 2' '[Install]' \
                WantedBy=multi-user.target >"$root/etc/systemd/system/initiator.service"
        h1 systemctl enable -q --now initiator
        h1 sh -c 'kill $(cat /run/subscriber)'
        must "a disk is mounted as by an earlier release" former_mount
        before="$(node_pids) $(mount_id)"
        h1 systemctl start millrace-hostd
        check "hostd orders that mount after the network" wait_for 5 "the reload" says network-online.target property "$mount" After
        check "the early boot does not wait for it" lacks local-fs.target -- property "$mount" Before
        check "nothing was mounted or started again" same "$before" "$(node_pids) $(mount_id)"

        touch "$root/opt/fake/late"
        h1 systemctl add-wants -q multi-user.target millrace-hostd.service
        h1 systemd-run -q systemd-inhibit --what=shutdown --who=test sleep 600
        check "a lock blocks the shutdown" wait_for 5 "the lock" says test h1 systemd-inhibit --list
        h1 systemctl start poweroff.target --job-mode=replace-irreversibly --no-block
        must "the manual's command for a UPS passes the lock" wait_for 20 "the end" lacks ' up$' -- host list
        set_up "the next boot" wait_for 5 "the boot" host boot h1
        check "the broker stops, then its disk, then the initiator" in_order -1 "Stopped.*node a-1" "Unmounting.*data-a-1" \
                "Unmounted.*data-a-1" "Stopped.*initiator"
        check "the broker stops before the controller" in_order -1 "Stopped.*node a-1" "Stopping.*node a-0"
        check "the initiator starts, then the disk, then the broker" in_order 0 "Finished.*initiator" "Mounting.*data-a-1" \
                "Mounted.*data-a-1" "Starting.*node a-1"
        check "hostd starts after the disk" in_order 0 "Mounted.*data-a-1" "Starting.*millrace host service"
        check "the broker does not wait for the controller" in_order 0 "Started.*node a-1" "Started.*node a-0"
        check "the target that orders their stops is active" same active "$(property millrace-first.target ActiveState)"
        check "the order has no cycle" lacks "ordering cycle" -- logged _PID=1
}

truncate -s 400M "$scratch/disk" && loop=$(losetup -f --show "$scratch/disk") || bail "there are no loop devices"
at_exit 'losetup -d "$loop"'
export MILLRACE_DEVICES=$loop
MILLRACE_VERSIONS=3.9.1 MILLRACE_START=no MILLRACE_CLASSES=no host_with_package h1
root=$(root_of h1)
java
java_roles
config
echo "storage_classes: [{name: disks, path: /var/lib/millrace-disks, devices: [$loop]}]" >>"$root/etc/millrace/hostd.yaml"
listen
must "a claim gets a disk" wait_for 15 "the disk" batch "$(jq -nc "{op: \"claim.create\", claim: \"data-a-1\", class: \"kafka\",
        storage_class: \"disks\", identity: {cluster: \"default/a\", cluster_id: \"$id\", role: \"kafka\", node_id: 1}}")"
check "a new mount comes after the network" says network-online.target property "$mount" After
check "so does the wait for its device" says network-online.target property \
        "$(property "dev-${loop##*/}.device" After | grep -o 'millrace-device@[^ ]*')" After
must "a controller and a broker run" eval 'runs 0 0 && runs 1 1 "volumes: [{name: \"data\", claim: \"data-a-1\", storage_class: \"disks\"}]"'

test_links
test_flood
test_logind
test_order
