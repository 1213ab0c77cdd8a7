#!/bin/bash
# A bundle leaves the host without a secret, and is replayed. The daemon's state is saved, destroyed and restored: nothing
# is restarted, and authorities and identities are the same. The timer makes checked backups once it has a passphrase.
# level: ci
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"

state=/var/lib/millrace
spec=/etc/millrace/resources.d/my-cluster.yaml
authority() { ctl get secret my-cluster-cluster-ca-cert -o json | jq -r '.data["ca.crt"]'; }
uid() { ctl get kafka my-cluster -o json | jq -r .metadata.uid; }
identities() { h1 sh -c 'cat /var/lib/millrace-data/*/identity.json'; }
phrase() { h1 sh -c "umask 077; printf '%s\n' '$1' >/root/phrase"; }
same_as_before() {
        check "$1: no node was restarted" same "$processes" "$(all_pids)"
        check "$1: the cluster CA is unchanged" same "$before" "$(authority)"
        check "$1: the Kafka resource keeps its uid" same "$id" "$(uid)"
        check "$1: the identity.json of each claim is unchanged" same "$identities" "$(identities)"
        check "$1: the held node is still held" eval 'ctl hold | contains my-cluster-kafka-0'
}

world_up
example kafka-single | h1 sh -c "cat >$spec; chgrp millrace $spec; chmod 0640 $spec"
calm "a cluster from a file becomes ready"
check "a node is held" ctl hold my-cluster-kafka-0 --reason "to see that this is kept"
processes=$(all_pids)
before=$(authority)
id=$(uid)
identities=$(identities)
check "the identity.json of each claim names its cluster" same "default/my-cluster default/my-cluster" "$(jq -r .cluster <<<"$identities" | xargs)"

# --- what leaves the host for whoever is to help

bundle=$(root_of h1)/root/bundle.tar.gz

secrets() {
        cp "$(root_of h1)/var/lib/millrace/state.db.backup" "$scratch/state.db"
        python3 - "$scratch/state.db" <<-'PY'
		import base64, sqlite3, sys
		for name, key, value in sqlite3.connect(sys.argv[1]).execute("SELECT name, key, value FROM secrets"):
		    print(f"{name}/{key}", base64.b64encode(value.encode() if isinstance(value, str) else bytes(value)).decode())
	PY
}
faithful() { tar -xzOf "$bundle" kafkas/default/my-cluster/record.json | jq -e '.faithful and (.steps | length) == 0' >/dev/null; }
replayed() {
        MILLRACE_PLUGINS=$MILLRACE_BUILD MILLRACE_BUNDLE=$bundle \
                "$MILLRACE_BUILD/tests/test_sim_replay" 2>&1 | contains "kafkas/default/my-cluster/record.json: 0 steps"
}

check "millctl bundle writes a bundle" ctl bundle /root/bundle.tar.gz
check "only root can read the bundle" same "600 root" "$(h1 stat -c '%a %U' /root/bundle.tar.gz)"
check "the bundle has versions.json and the cluster's Started event" eval 'tar -xzOf "$bundle" versions.json kafkas/default/my-cluster/describe.json | contains "\"Started\""'
check "the bundle has no secret" eval 'secrets | "$MILLRACE_REPOSITORY/tests/stack/revealed.py" "$bundle"'
check "the pass recorded in the bundle is marked faithful, and has no steps" faithful
check "the simulator replays the bundle to the same empty plan" replayed

# --- the timer

daily=/var/lib/millrace-backups
daily_files() { h1 ls $daily | sed 's/-[0-9-]\{10\}\.backup$//' | xargs; }
has_daily() { same "$1" "$(daily_files)" && same inactive "$(h1 systemctl show -P ActiveState millrace-backup)"; }
last_backup() { metric last_backup_timestamp_seconds; }

check "the daemon has started the backup timer" h1 systemctl is-active millrace-backup.timer
h1 systemctl start millrace-backup
check "without a passphrase, the timer's service makes no backup" h1 test ! -e $daily
check "the metric of the last backup is 0" same 0 "$(last_backup)"
check "describe says that there is neither a backup nor a standby" says "no standby is current, and there is no backup" ctl describe kafka my-cluster
h1 sh -c "echo 'correct horse battery' >/etc/millrace/backup-passphrase"
install -D -m 0644 /dev/stdin "$(root_of h1)/etc/systemd/system/millrace-backup.timer.d/now.conf" <<<$'[Timer]\nOnActiveSec=1ms\nAccuracySec=1ms'
h1 sh -c 'systemctl daemon-reload; systemctl restart millrace-backup.timer; rm -r /etc/systemd/system/millrace-backup.timer.d'
check "with a passphrase, the timer makes a backup" wait_for 60 "the backup" has_daily millrace-000001
h1 systemctl daemon-reload
check "only root can read the timer's passphrase and backup" same "600 600" "$(h1 sh -c "stat -c %a /etc/millrace/backup-passphrase $daily/*" | xargs)"
check "the metric has the time of the timer's backup" test "$(last_backup)" -gt 0
check "describe no longer says that there is no backup" lacks "no backup" -- ctl describe kafka my-cluster
h1 sh -c "cp $daily/millrace-000001-* $daily/millrace-000005-2020-01-01.backup"
check "backup --keep 1 succeeds" ctl backup $daily --keep 1 --passphrase-file /etc/millrace/backup-passphrase
check "backup --keep 1 deletes the timer's backup, and not the copy of it" has_daily "millrace-000005 millrace-000006"

phrase "correct horse battery"
check "the timer's backup opens with the passphrase" says "It is intact" ctl restore --dry-run $daily/millrace-000005-2020-01-01.backup --passphrase-file /root/phrase
check "millctl backup writes a backup with a passphrase" ctl backup /root/backup --passphrase-file /root/phrase
check "only root can read the backup" same "600 root" "$(h1 stat -c '%a %U' /root/backup)"
check "a second backup to the same file succeeds" ctl backup /root/backup --passphrase-file /root/phrase
check "the backup shows no key, resource or database in plain text" lacks -qE "PRIVATE KEY|kind: Kafka|SQLite" -- h1 cat /root/backup
check "an unprivileged user cannot make a backup" refuses "Permission denied" h1 setpriv --reuid nobody --regid nogroup --clear-groups millctl backup /tmp/b --passphrase-file /dev/null
check "millctl backup writes a backup with the host's key" ctl backup /root/backup.host --host-key
check "a backup is checked while the daemon runs" eval 'ctl restore --dry-run /root/backup --passphrase-file /root/phrase | contains "It is intact"'
check "a restore is refused while the daemon runs" refuses "systemctl stop millraced" ctl restore /root/backup --passphrase-file /root/phrase

# --- the state is lost, the files are not

h1 systemctl stop millraced
check "the backup timer stops with the daemon" wait_for 10 "the timer" eval '! h1 systemctl is-active millrace-backup.timer'
h1 sh -c "echo damaged >$state/state.db.backup"
check "a backup of a damaged state is refused" refuses "is not saved" ctl backup $daily --keep 1 --passphrase-file /root/phrase
check "a refused backup is not saved, and deletes none" has_daily "millrace-000005 millrace-000006"
h1 sh -c "rm -rf $state/* $state/.[!.]*"
phrase "incorrect horse"
check "a restore with a wrong passphrase is refused" refuses "the passphrase is wrong" ctl restore /root/backup --passphrase-file /root/phrase
h1 sh -c "head -c 2000 /root/backup >/root/cut"
phrase "correct horse battery"
check "a truncated backup is refused" refuses "the file was changed" ctl restore /root/cut --passphrase-file /root/phrase
check "a file that is not a backup is refused" refuses "not a backup that this version" ctl restore /etc/hostname --passphrase-file /root/phrase
check "the refused restores leave the state directory empty" prints_nothing h1 ls -A $state
check "the state is restored with the passphrase" eval 'ctl restore /root/backup --passphrase-file /root/phrase | tee "$scratch/restored" | contains "state.db: restored"'
check "the restore reports an unchanged resource file as the same" eval 'contains "my-cluster.yaml: is the same" <"$scratch/restored"'
check "the restored state database belongs to the daemon's user" same "600 millrace millrace" "$(h1 stat -c '%a %U %G' $state/state.db)"
h1 systemctl start millraced
calm "the cluster settles after a restore with the passphrase"
same_as_before restored

# --- state, directory and files are lost

h1 systemctl stop millraced
h1 sh -c "rm -rf $state $spec"
check "the state is restored with the host's key" eval 'ctl restore /root/backup.host | tee "$scratch/restored" | contains "state.db: restored"'
check "the restore brings back a lost resource file" eval 'contains "my-cluster.yaml: restored" <"$scratch/restored"'
check "the restored resource file is readable by the daemon's group" same "640 root millrace" "$(h1 stat -c '%a %U %G' $spec)"
h1 systemctl start millraced
calm "the cluster settles after a restore with the host's key"
same_as_before "after a restore with the host's key"

# --- what is there is not lost by a restore

h1 systemctl stop millraced
h1 sh -c "echo stale-log >/var/lib/millrace/state.db.before-restore-wal"
check "a restore moves an existing state to state.db.before-restore" eval 'ctl restore /root/backup.host | contains "moved to /var/lib/millrace/state.db.before-restore"'
check "the state that is moved aside gets no log of an earlier one" lacks -a stale-log -- h1 sh -c 'cat /var/lib/millrace/state.db.before-restore*'
h1 systemctl start millraced
calm "the cluster settles after a restore over an existing state"
same_as_before "after a restore over an existing state"

# --- the database is damaged

h1 systemctl stop millraced
h1 dd if=/dev/urandom of=$state/state.db bs=1k seek=8 count=20 conv=notrunc 2>/dev/null
damaged=$(h1 sha256sum $state/state.db)
mark
h1 systemctl start millraced 2>/dev/null
check "the daemon names the copy that replaces a damaged database" wait_for 15 "the log" journal_says "copy $state/state.db.backup to $state/state.db"
h1 systemctl stop millraced
check "the daemon leaves a damaged database unchanged" same "$damaged" "$(h1 sha256sum $state/state.db)"
h1 sh -c "cd $state && mv state.db damaged && rm -f state.db-wal && cp -p state.db.backup state.db"
h1 sh -c 'systemctl reset-failed millraced; systemctl start millraced'
calm "the cluster settles with that copy"
same_as_before "after a damaged database"
