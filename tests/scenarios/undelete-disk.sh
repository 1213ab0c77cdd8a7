# A deleted cluster is brought back from a disk of its own, unless that disk was wiped.
# worlds: one-host
# needs: nothing
# leaves: changed

cluster_on_a_disk() { pool one 1 "controller, broker" "type: persistent-claim, size: 300Mi, deleteClaim: true, class: disks" && kafka_resource ""; }
where=/var/lib/millrace-disks/data-my-cluster-one-0
undelete_disk() { ctl undelete "$(ctl list set-aside | awk -v disk="$loop" '$NF == disk {print $1}')"; }

truncate -s 400M "$scratch/disk" && loop=$(losetup -f --show "$scratch/disk") || bail "there are no loop devices"
at_exit 'losetup -d "$loop"'
# A host sees only the devices that it booted with.
MILLRACE_DEVICES=$loop world_up
printf '%s\n' storage_classes: "- {name: directory, path: /var/lib/millrace-data}" \
        "- {name: disks, path: /var/lib/millrace-disks, devices: [$loop]}" >>"$(root_of h1)/etc/millrace/hostd.yaml"

cluster_up on_a_disk
must "a topic takes 300 messages" eval 'ctl kafka topics create orders -p 3 -r 1 && partitions_get orders "map(.leader)" "[0,0,0]" && fill orders 100'
must "a cluster on a disk of its own is deleted" delete cluster_on_a_disk
check "the deleted cluster's disk is unmounted" lacks -F " $where " -- h1 cat /proc/mounts
must "millctl undelete brings the set-aside disk back" undelete_disk
check "the undeleted disk is mounted at boot" h1 systemctl is-enabled "$(systemd-escape --path --suffix=mount "$where")"
must "the cluster becomes ready on the undeleted disk" settle apply cluster_on_a_disk
check "the undeleted disk has every message" holds orders 300
must "the cluster on the disk is deleted again" delete cluster_on_a_disk
check "a set-aside disk can be wiped" wipefs --all "$loop"
check "a wiped disk is not brought back" refuses wiped undelete_disk
check "a wiped disk has no mount unit" lacks disks -- h1 ls /etc/systemd/system
