#!/bin/bash
# What fails beneath a running cluster: disks, file systems, the host service, the bus, the database. The cluster keeps
# running, the message says what to do, and once it is done millraced goes on by itself.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/hostile.sh"

state=/var/lib/millrace
nodes_directory=/etc/millrace/nodes
properties=$nodes_directory/my-cluster-kafka-0/server.properties

small() { # PATH SIZE MODE USER: a file system of its own, as it was
        h1 mkdir -p "$1"
        h1 mount -t tmpfs -o "size=$2,mode=$3,uid=$(h1 id -u "$4"),gid=$(h1 id -g "$4")" "${1##*/}" "$1"
}

retained() { example kafka-single | sed "s/^    config:/&\n      log.retention.ms: $1/"; } # MSEC: altered while running
spec_has() { same "$1" "$(ctl get kafka my-cluster -o json | jq '.spec.kafka.config."log.retention.ms"')"; }
is_saved() { h1 sh -c "grep -qs 'log.retention.ms\":$1' $state/state.db $state/state.db-wal"; } # MSEC
file_has() { h1 grep -q "$1" "$properties"; }
repaired() { wait_for 30 "$properties" file_has broker.id=0; }
drift() { h1 rm "$properties"; }
no_error() { lacks "│   error " -- ctl describe kafka my-cluster; }
error_says() { wait_for 30 "the error" describes my-cluster "$1" && gets_logged "$1"; }
is_unready() { same 22 "$(h1 curl -s -o /dev/null -f --unix-socket /run/millrace/api.sock http://localhost/readyz; echo $?)"; }
healthy() { wait_for 40 "no error" no_error && is_ready my-cluster; }
lives_on() { nothing_harmed && never_crashed; }
daemon_says() { gets_logged "$@" && same "$nodes_before" "$(pids $nodes)"; }
remember_all() { remember; nodes_before=$(pids $nodes); }

MILLRACE_START=no host_with_package h1
root=$(root_of h1)
small $state 4m 700 millrace
small $nodes_directory 4m 755 root
small /var/lib/millrace-data 200m 755 root
h1 systemctl enable --now millraced
example kafka-single | put cluster.yaml
check "a cluster with one broker becomes ready" ready my-cluster 120
remember_all

# --- the disk of the daemon

mark
h1 dd if=/dev/zero of=$state/fill bs=4k 2>/dev/null
retained 7200000000 | put cluster.yaml
check "the daemon logs that its disk is full" gets_logged "no space left for $state/state.db; until that is fixed, changed resources are kept in memory"
check "millctl apply is refused while the daemon's disk is full" contains "no space left" < <(example kafka-single | sed 's/my-cluster/other/' | ctl apply -f - 2>&1)
check "a changed resource file is kept in memory while the daemon's disk is full" spec_has 7200000000
check "a full disk of the daemon restarts neither the daemon nor a node" nothing_harmed
h1 rm $state/fill
check "the changed spec is saved once the daemon's disk has space" wait_for 20 "the state file" is_saved 7200000000
check "the changed spec reaches server.properties once the disk has space" wait_for 20 "the file" file_has log.retention.ms=7200000000
check "the cluster is ready after the daemon's disk was full" ready my-cluster
check "nothing has crashed or restarted after the daemon's disk was full" lives_on

# --- file systems that are read-only

mark
h1 mount -o remount,ro $nodes_directory
retained 9000000000 | put cluster.yaml
check "the status reports a read-only file system for the nodes' files" shows my-cluster "Read-only file system"
check "the status advises to mount the nodes' file system writable" shows my-cluster "the file system is read-only, mount it writable"
h1 mount -o remount,rw $nodes_directory
check "the change is applied once the nodes' file system is writable again" wait_for 30 "the file" file_has log.retention.ms=9000000000
check "nothing has crashed or restarted after the nodes' files were read-only" lives_on

# --- the host service, and the bus

mark
h1 systemctl mask --now millrace-hostd 2>/dev/null
drift
check "the error names a masked host service, and the remedy" error_says "run 'systemctl unmask millrace-hostd'"
check "/readyz fails while the host service is masked" is_unready
check "a masked host service restarts neither the daemon nor a node" nothing_harmed
h1 systemctl unmask millrace-hostd 2>/dev/null
check "drift is repaired once the host service is unmasked" repaired
check "the cluster is ready without an error once the host service is unmasked" healthy
h1 systemctl kill -s KILL millrace-hostd
drift
check "drift is repaired after the host service is killed" repaired
h1 systemctl kill -s KILL dbus
drift
check "drift is repaired after D-Bus is killed" repaired
mark
h1 systemctl stop dbus.socket dbus.service
check "the error advises to check D-Bus when the bus is down" error_says "check 'systemctl status dbus'"
check "a stopped D-Bus restarts neither the daemon nor a node" nothing_harmed
drift
h1 systemctl start dbus.socket
check "drift is repaired once D-Bus is back" repaired
check "neither the daemon nor a node has restarted after D-Bus is back" nothing_harmed

# --- the database

mark
h1 systemctl stop millraced
h1 dd if=/dev/urandom of=$state/state.db bs=1k seek=8 count=20 conv=notrunc 2>/dev/null
damaged=$(h1 sha256sum $state/state.db)
h1 systemctl start millraced 2>/dev/null
check "the daemon logs that its database is damaged, and no node restarts" daemon_says "the state file $state/state.db is damaged"
check "the daemon's log says how to restore the database from its backup" gets_logged "copy $state/state.db.backup to $state/state.db with the same owner and mode, and start it again"
check "the daemon leaves a damaged database unchanged" same "$damaged" "$(h1 sha256sum $state/state.db)"
h1 systemctl stop millraced
h1 sh -c "cd $state && mv state.db damaged && rm -f state.db-wal && cp -p state.db.backup state.db"
h1 systemctl start millraced
check "the cluster is ready after the database is restored from its backup" wait_for 30 "the cluster" is_ready my-cluster
check "the restored database has the last spec" spec_has 9000000000
sleep 2
check "the daemon starts on the restored database, and no node restarts" daemon_says "is ready, on rhel-baremetal"
check "the daemon logs no create step after the database is restored" lacks "create " -- said
h1 systemctl stop millraced
h1 mount -o remount,ro $state
mark
h1 systemctl start millraced 2>/dev/null
check "the daemon logs its read-only disk with the remedy, and no node restarts" daemon_says \
        "check its owner and mode, and that the file system is mounted writable: Read-only file system"
h1 mount -o remount,rw $state
check "the daemon comes back by itself once its disk is writable again" wait_for 30 "the cluster" is_ready my-cluster

# --- the disk of the nodes

kept() { same 100 "$(h1 kcat -C -q -e -o beginning -b h1:9092 -t kept | wc -l)"; }
h1 sh -c 'seq 100 | kcat -P -b h1:9092 -t kept'
check "a topic has 100 messages before the broker's disk fills" kept
mark
h1 dd if=/dev/zero of=/var/lib/millrace-data/fill bs=64k 2>/dev/null
h1 systemctl kill -s KILL kafka@my-cluster-kafka-0
check "the status names a broker whose disk is full" shows my-cluster "my-cluster-kafka-0: " 60
check "a warning advises to free space on the broker's full disk" wait_for 30 "the warning" eval \
        'ctl get kafka my-cluster -o json | contains "the disk of storage class directory is nearly full, and a node exits when it cannot write: free space there"'
h1 rm /var/lib/millrace-data/fill
check "the cluster becomes ready once the broker's disk has space" ready my-cluster 120
check "the topic has every message after the broker's disk was full" kept
read_only() { # before anybody has begun to write there again
        h1 sh -c "systemctl kill -s KILL $nodes; for i in \$(seq 50); do mount -o remount,ro /var/lib/millrace-data 2>/dev/null && exit; done; exit 1"
}
check "the nodes are killed and their disk is remounted read-only" read_only
# Of the two that are on it, the one that was begun with last.
is_told() { condition my-cluster | grep -E "my-cluster-(kafka|zookeeper)-0: .*is read-only; check its disk, and mount it writable"; }
check "the Ready condition names a node whose disk is read-only, and the remedy" wait_for 60 "the status" is_told
check "millctl describe advises to mount the nodes' disk writable" shows my-cluster "mount it writable" 60
h1 mount -o remount,rw /var/lib/millrace-data
check "the cluster becomes ready once the nodes' disk is writable again" ready my-cluster 120
check "the topic has every message after the nodes' disk was read-only" kept
