#!/bin/bash
# A cluster with deleteClaim: true is deleted and brought back with all its messages and its CA: from directories, while a new
# cluster has used its name, and from a disk of its own. MILLRACE_UNDELETE names the parts.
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
authority() { ctl get secret my-cluster-cluster-ca-cert -o json | jq -er '.data["ca.crt"]' | sha256sum; }
ids() { ctl list set-aside | awk '/my-cluster/ {print $1}' | uniq; }
lists() { same "$1" "$(ctl list set-aside | grep -c my-cluster)"; } # NUMBER
refuses() { { ! ctl undelete "$1" 2>&1; } >"$scratch/said" && contains "$2" <"$scratch/said"; } # NAME TEXT
is_bare() { prints_nothing h1 ls -A "$1"; } # DIRECTORY
hostd_setting() { printf '%s\n' "$@" >>"$(root_of h1)/etc/millrace/hostd.yaml"; }

test_directories() {
        local first ca
        { pool_spec voter 1 controller "{$storage}" && pool_spec data 1 broker "{$storage}" && kafka_spec 4.3.1; } >"$spec"
        check "a controller and a broker become ready" apply || bail "there is no cluster"
        check "a topic gets messages" fill
        ca=$(authority)
        check "the cluster is deleted" delete
        check "both claims are listed, also the one with only metadata" lists 2
        first=$(ids)

        check "a new cluster takes the name" apply
        check "it has no topic" lacks orders -- ctl kafka topics list
        check "it has a CA of its own" fails same "$ca" "$(authority)"
        check "nothing is restored over it" refuses my-cluster "nothing is restored over it"
        check "the new cluster is deleted" delete
        check "the name now stands for two" refuses my-cluster "more than once"

        h1 systemctl restart millraced millrace-hostd
        check "the first one is brought back by its id" ctl undelete "$first"
        check "it becomes ready" apply
        check "every message is there" orders_are 300
        check "it has its CA" same "$ca" "$(authority)"
        calm "the cluster is back"

        check "the new cluster's data is purged by its id" ctl discard "$(ids)"
        check "nothing is set aside then" wait_for 30 "the purge" lists 0
        check "it is deleted again" delete
        check "the name of a node purges nothing" fails ctl discard my-cluster-voter-1
        check "both claims are still listed" lists 2
        check "a discard says that it deletes at once" eval 'ctl discard "$(ids)" | contains "deleted now"'
        check "the data is gone" wait_for 30 "the purge" prints_nothing h1 ls -A "$data"
}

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

test_setting() {
        h1 systemctl stop millraced
        hostd_setting "set_aside_hours: 0"
        check "a setting of 0 purges the rest, without the daemon" wait_for 30 "the purge" is_bare "$data"
        h1 systemctl start millraced
        check "nothing is listed" wait_for 30 "the list" eval 'ctl list set-aside | contains "No data is set aside"'
}

truncate -s 400M "$scratch/disk" && loop=$(losetup -f --show "$scratch/disk") || bail "there are no loop devices"
loop_end() { losetup -d "$loop"; }
at_exit loop_end
export MILLRACE_DEVICES=$loop

host_with_package h1
parts=${MILLRACE_UNDELETE:-directories disk}
[[ $parts != *directories* ]] || test_directories
[[ $parts != *disk* ]] || test_disk
test_setting
