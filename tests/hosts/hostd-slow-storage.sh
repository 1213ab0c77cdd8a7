#!/bin/bash
# A slow deletion or mkfs does not keep a batch open, because no other cluster acts meanwhile. Both still come to their end.
# Only a blank device is formatted.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

claim() { # NAME CLASS
        jq -cn --arg claim "$1" --arg class "$2" --arg id "$id" '{op: "claim.create", $claim, class: "kafka", storage_class: $class,
                size: 1000000, identity: {cluster: "default/a", cluster_id: $id, role: "kafka", node_id: 0, quorum: "zookeeper"}}'
}

new_loop() { truncate -s 400M "$scratch/$1" && losetup -f --show "$scratch/$1"; } # NAME
used=$(new_loop used) && at_exit 'losetup -d "$used"' && loop=$(new_loop blank) && at_exit 'losetup -d "$loop"' || bail "there are no loop devices"
set_up "a used disk" mkfs.ext4 -q "$used"
MILLRACE_DEVICES="$used $loop" fresh
program "$MILLRACE_BUILD/millrace-disk"
echo "storage_classes: [{name: directory, path: $data}, {name: disks, path: /var/lib/millrace-disks, devices: [$used, $loop]}]" \
        >>"$root/etc/millrace/hostd.yaml"
${CC:-cc} -shared -fPIC -D_GNU_SOURCE -o "$root/usr/lib/slow-unlink.so" "$MILLRACE_REPOSITORY/tests/stack/slow-unlink.c" || bail "slow-unlink.c"
printf '%s\n' '[Service]' Environment=LD_PRELOAD=/usr/lib/slow-unlink.so |
        install -D -m 0644 /dev/stdin "$root/etc/systemd/system/millrace-hostd.service.d/slow.conf"
printf '%s\n' '#!/bin/sh' 'while [ -e /opt/fake/slow ]; do sleep .1; done' 'exec /usr/sbin/mkfs.xfs "$@"' |
        install -D /dev/stdin "$root/usr/local/sbin/mkfs.xfs"
h1 systemctl daemon-reload
listen

must "a claim is created" batch "$(claim data-a-0 directory)"
h1 touch /opt/fake/slow "$data/data-a-0/data/huge"
check "a batch ends during a slow deletion" batch "{\"op\":\"claim.remove\",\"claim\":\"data-a-0\",\"cluster_id\":\"$id\",\"purge\":true}"
check "that deletion is still under way" says huge h1 find "$data"
h1 rm /opt/fake/slow
check "the deletion ends without another batch" wait_for 30 "the deletion" prints_nothing h1 ls -A "$data"

h1 touch /opt/fake/slow
check "a batch ends during a slow mkfs, and says why" batch_fails transient "still being formatted" "$(claim data-a-1 disks)"
h1 rm /opt/fake/slow
check "the repeated step creates the claim" wait_for 30 "the claim" batch "$(claim data-a-1 disks)"
check "the claim has the formatted disk" says xfs h1 findmnt /var/lib/millrace-disks/data-a-1
check "a second claim finds no blank disk" wait_for 30 "the refusal" batch_fails transient "$used holds ext4" "$(claim data-a-2 disks)"
check "the used disk keeps its file system" prints ext4 blkid -p -o value -s TYPE "$used"

purge="{\"op\":\"claim.remove\",\"claim\":\"data-a-1\",\"cluster_id\":\"$id\",\"purge\":true}"
h1 touch /opt/fake/slow /var/lib/millrace-disks/data-a-1/data/huge
check "a batch ends during the slow purge of a disk, and says why" batch_fails transient "still being deleted" "$purge"
h1 rm /opt/fake/slow
check "the repeated step removes the claim" wait_for 30 "the removal" batch "$purge"
check "the purged disk is released" lacks data-a-1 -- h1 findmnt -l

sed -i 's/devices:/device:/' "$root/etc/millrace/hostd.yaml"
check "millrace-disk names the line of a typo in its storage class" \
        refuses "hostd.yaml:$(wc -l <"$root/etc/millrace/hostd.yaml"):" h1 /usr/libexec/millrace/millrace-disk disks:data-a-2
