#!/bin/bash
# Commands across hosts: install --all-hosts without a network, a bundle with logs, and a spare that replaces a host.
export MILLRACE_VERSIONS=4.3.1 MILLRACE_CLASSES=no
. "$(dirname "$0")/../worlds/three-hosts.sh"

hosts_fresh h1 h2 h3
home=$(root_of h1)/root
archive() { # VERSION
        install -D /dev/null "$scratch/$1/libs/kafka-clients-$1.jar" && tar -C "$scratch" -czf "$home/my $1.tgz" "$1" &&
                sha512sum <"$home/my $1.tgz" >"$home/my $1.tgz.sha512"
}
install_all() { h1 env -C /root millctl install "$1" --all-hosts --from "my $1.tgz" "${@:2}"; } # VERSION OPTION...
has() { on "$1" find /var/lib/millrace-dist -name "kafka-clients-$2.jar" | contains "kafka-$2"; } # HOST VERSION
set_up "the archives" eval 'archive 4.0.0 && archive 4.1.0 && archive 4.2.0'
must "h2 is added" ctl host add root@h2 --zones a

# --- install

check "a wrong sum ends on the control host" refuses "no other host was changed" install_all 4.1.0 --sha512 "$(printf %0128d 0)"
must "one command installs an archive on all hosts" says "All hosts have kafka 4.1.0" install_all 4.1.0
check "both hosts have the jars" eval 'has h1 4.1.0 && has h2 4.1.0'
check "h2 has checked the archive against its sum" says "$(cut -c1-128 "$home/my 4.1.0.tgz.sha512")" on h2 cat /etc/millrace/hostd.yaml
check "no temporary copy stays on h2" lacks millctl- -- on h2 ls -a /var/tmp
check "a directory is used in place on each host" says "All hosts" ctl install kafka 4.3.1 --all-hosts --from "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1"

cluster() {
        cat <<Y
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: a, labels: {strimzi.io/cluster: c}},
 spec: {replicas: 1, roles: [broker, controller], storage: {type: ephemeral}, jvmOptions: {-Xmx: 256m}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c},
 spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}
Y
}
runs_on() { wait_for 90 "the node on $1" on "$1" systemctl is-active kafka@c-a-0; } # HOST
must "a node runs on h2" eval 'apply cluster && runs_on h2'

must "a later host gets the archive" says "h3: sending" ctl host add root@h3 --zones b
check "the same command unpacks it there" eval 'install_all 4.1.0 && has h3 4.1.0'

fetch=/usr/libexec/millrace/millrace-fetch
must "the installer of h2 waits, and then fails" on h2 sh -c "printf '#!/bin/sh\nuntil [ -e /run/go ]; do sleep 0.2; done; echo no room >&2; exit 1\n' >/root/slow &&
        chmod +x /root/slow && mount --bind /root/slow $fetch"
install_all 4.0.0 >"$scratch/slow" 2>&1 &
installer=$!
check "a slow host does not hold up the next one" wait_for 60 "the release on h3" has h3 4.0.0
on h2 touch /run/go
wait "$installer"
check "install shows a host's error under its name" says "no room" grep -A1 "On h2:" "$scratch/slow"
check "install names only the host that has failed" says "it failed on h2 for" cat "$scratch/slow"
must "h2 has its installer again" on h2 umount "$fetch"

# --- bundle

bundled() { h1 tar -xzOf /root/bundle.tgz "$1"; } # FILE
must "the cluster is ready" ctl wait kafka/c --timeout 2m
must "a Secret has a word that Kafka logs" h1 sh -c 'echo KafkaRaftServer | millctl create secret generic word --from-file=a=-'
must "the node has logged that word" says KafkaRaftServer ctl logs c-a-0
must "a log has the end of a key" h1 systemd-run -q --wait -u millrace-key sh -c 'seq -f body%g 2; echo "-----END EC PRIVATE" "KEY-----"; sleep 1'
must "the daemon logs after that" h1 systemctl reload millraced
must "a bundle is made" ctl bundle /root/bundle.tgz
check "the bundle has the log of the node on h2" says "Kafka Server started" bundled logs/default/c-a-0.log
check "the Secret's word is masked in the node's log" lacks KafkaRaftServer -- bundled logs/default/c-a-0.log
check "the rest of a cut key is masked" lacks body2 -- bundled logs/millrace.log
check "the bundle has the daemon's journal" says "millraced[" bundled logs/millrace.log
check "the bundle has the findings of check" says "with a warning" bundled check.txt

# --- a lost host

host crash h2
check "install names a host that is down" refuses "it failed on h2 " install_all 4.2.0
check "the host after it has the release" has h3 4.2.0
must "h2 is offline" wait_for 40 "h2 to be offline" host_is_down h1 h2 ""
check "a spare is also found by its login" says "from zone a to zone b" ctl host replace h2 root@h3 --lose-data --dry-run
must "the spare replaces h2" says "h3: replaces h2" ctl host replace h2 h3 --lose-data
check "the node runs on the spare" runs_on h3
check "install leaves out the replaced host" says "All hosts" install_all 4.2.0
