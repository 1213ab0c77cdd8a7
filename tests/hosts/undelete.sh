#!/bin/bash
# A deleted cluster is brought back from a disk of its own, unless that disk was wiped.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/majority.sh"

export KAFKA_VERSION=4.3.1 MILLRACE_VERSIONS=4.3.1
spec=$scratch/spec.yaml
data=/var/lib/millrace-data
storage='type: persistent-claim, size: 300Mi, deleteClaim: true'
client() { h1 sh -c "$1"; }
apply() {
        ctl apply -f - <"$spec" && settled 300 || return
        bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
}
delete() { ctl delete --timeout 120s -f - <"$spec"; }
fill() { ctl kafka topics create orders -p 3 -r 1 && orders_write; }
refuses() { { ! ctl undelete "$1" 2>&1; } >"$scratch/said" && contains "$2" <"$scratch/said"; } # NAME TEXT
hostd_setting() { printf '%s\n' "$@" >>"$(root_of h1)/etc/millrace/hostd.yaml"; }

test_disk() {
        local where=/var/lib/millrace-disks/data-my-cluster-one-0
        hostd_setting storage_classes: "- {name: directory, path: $data}" "- {name: disks, path: /var/lib/millrace-disks, devices: [$loop]}"
        { pool_spec one 1 'controller, broker' "{$storage, class: disks}" && kafka_spec 4.3.1; } >"$spec"
        check "a node with a disk of its own becomes ready" apply || bail "there is no cluster"
        check "a topic gets messages" fill
        check "the cluster is deleted" delete
        check "its disk is unmounted" fails h1 mountpoint -q "$where"
        check "the disk is brought back" ctl undelete "$(ctl list set-aside | awk -v disk="$loop" '$NF == disk {print $1}')"
        check "it is mounted at boot" h1 systemctl is-enabled "$(systemd-escape --path --suffix=mount "$where")"
        check "the cluster becomes ready" apply
        check "every message is there" orders_are 300
        check "it is deleted again" delete
        check "the disk can be wiped" wipefs --all "$loop"
        check "a wiped disk is not brought back" refuses "$(ctl list set-aside | awk -v disk="$loop" '$NF == disk {print $1}')" wiped
        check "and has no mount unit" lacks disks -- h1 ls /etc/systemd/system
}

truncate -s 400M "$scratch/disk" && loop=$(losetup -f --show "$scratch/disk") || bail "there are no loop devices"
loop_end() { losetup -d "$loop"; }
at_exit loop_end
export MILLRACE_DEVICES=$loop

host_with_package h1
test_disk
