#!/bin/bash
# A first start with everything in the way that can be: distribution, disk, claim, java, port. Each is told in the
# status of the cluster with what to do, and once it is done the start goes on by itself.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/hostile.sh"

archive() { # PATH SHA512, then more lines of hostd.yaml
        printf '%s\n' "address: h1" "distributions:" "- {software: kafka, version: 3.9.1, archive: $1, sha512: $2}" "${@:3}" \
                >"$root/etc/millrace/hostd.yaml"
}

archive_make() {
        mkdir -p "$root/srv"
        tar -C "$MILLRACE_TEST_CACHE/dist" -cf - kafka-3.9.1 | gzip -1 >"$root/srv/kafka.tgz"
        head -c 1000000 "$root/srv/kafka.tgz" >"$root/srv/half.tgz"
        sum=$(sha512sum "$root/srv/kafka.tgz" | cut -d' ' -f1)
        half=$(sha512sum "$root/srv/half.tgz" | cut -d' ' -f1)
}

claim=/var/lib/millrace-data/data-my-cluster-kafka-0
foreign_claim() {
        h1 mkdir -p "$claim"
        h1 install -d -o kafka -g kafka -m 0750 "$claim/data"
        h1 tee "$claim/identity.json" >/dev/null <<-J
		{"cluster": "default/another", "cluster_id": "QW5vdGhlckNsdXN0ZXJJZA", "role": "kafka", "node_id": 0, "quorum": "zookeeper"}
	J
        echo precious | h1 tee "$claim/data/precious" >/dev/null
        foreign=$(fingerprint)
}
fingerprint() { h1 find "$claim" -type f -exec sha256sum {} + | sort; h1 find "$claim" -printf '%p %u %m\n' | sort; }

fill() { h1 dd if=/dev/zero of=/var/lib/millrace-data/fill bs=4k 2>/dev/null; }

squat() {
        h1 systemd-run -q --unit=squatter python3 -c 'import socket, time
s = socket.socket(); s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1); s.bind(("0.0.0.0", 9092)); s.listen(); time.sleep(900)'
}

nothing_runs() { prints_nothing h1 systemctl list-units --plain --no-legend 'kafka@*' 'zookeeper@*'; }
is_alive() { same active "$(property millraced ActiveState)" && same 0 "$(property millraced NRestarts)"; }
is_told_once() { same 1 "$(said | grep -c "$1")"; } # TEXT: though it was tried again

"$MILLRACE_REPOSITORY/tests/stack/distribution" 3.9.1 >/dev/null || bail "the distribution is missing"
# Files that are no plugins, or plugins that somebody else could have written. They stay through all of this.
plugins=/usr/lib/millrace/plugins
bad_plugins() {
        echo text >"$root$plugins/text.so"
        head -c 20000 "$root$plugins/kafka.so" >"$root$plugins/half.so"
        cp "$root$plugins/zookeeper.so" "$root$plugins/open.so" && chmod 666 "$root$plugins/open.so"
        cp "$root$plugins/zookeeper.so" "$root$plugins/another.so"
}

# A runtime that says of itself which it is, as all do.
old_java() {
        install -D /bin/true "$root/opt/java-11/bin/java"
        echo 'JAVA_VERSION="11.0.2"' >"$root/opt/java-11/release"
}

world_up
root=$(root_of h1)
archive_make
bad_plugins
old_java
mark
h1 mount -t tmpfs -o size=200m,mode=755 data /var/lib/millrace-data
h1 systemctl restart millraced
check "the daemon logs a plugin that is not a shared object" gets_logged "The plugin $plugins/text.so is not used: $plugins/text.so is not a shared object of this machine"
check "the daemon logs a truncated plugin" gets_logged "The plugin $plugins/half.so is not used: "
check "the daemon logs a plugin that other users can write" gets_logged "other users can write $plugins/open.so; run 'chmod go-w $plugins/open.so'"
check "the daemon logs a plugin whose name differs from its file's" gets_logged "a plugin is named like its file"
check "the daemon becomes ready without the bad plugins" gets_logged "is ready, on rhel-baremetal"
mark

foreign_claim
fill
archive /srv/none.tgz "$sum"
example kafka-single | put cluster.yaml
check "the status reports a full disk" shows my-cluster "No space left on device; the disk is full, free space on it"
sleep 8
check "the daemon logs the full disk once, despite retries" is_told_once "a step failed.*No space left"
check "millctl check fails the full disk, and says what it does to a broker" contains "FAIL  0.0 of 0.2 GiB are free in /var/lib/millrace-data; a broker whose disk is full" < <(h1 millctl check)
h1 rm /var/lib/millrace-data/fill
plan_says() { h1 millctl plan | contains "$1"; } # TEXT
check "the plan names a claim with another cluster's data, and that cluster" wait_for 40 "the plan" plan_says \
        "data-my-cluster-kafka-0 holds data of cluster default/another with id QW5vdGhlckNsdXN0ZXJJZA"
check "the plan says what to do about the other cluster's claim" plan_says "mount the disk that belongs here, or move that one away"
check "the other cluster's claim is unchanged" same "$foreign" "$(fingerprint)"

h1 mv "$claim" /var/lib/millrace-data/.another
check "the status reports a missing archive once the other cluster's claim is moved" shows my-cluster "cannot open the archive /srv/none.tgz; put it there, world-readable"
check "the status says why the missing archive cannot be opened" shows my-cluster "hostd.yaml: No such file"
check "the status names the distribution whose archive is missing" shows my-cluster "the distribution of kafka 3.9.1"
archive /srv/half.tgz "$sum"
check "the status reports a wrong checksum with both sums" shows my-cluster "its SHA-512 is $half, and /etc/millrace/hostd.yaml says $sum"
archive /srv/half.tgz "$half"
check "the status reports a corrupt archive" shows my-cluster "the archive is damaged or not a tarball"
printf 'distributions: []\n' >"$root/etc/millrace/hostd.yaml"
check "the status reports a distribution that hostd.yaml does not list" shows my-cluster "add it to distributions"
printf 'distributions: [\n' >"$root/etc/millrace/hostd.yaml"
check "describe reports a syntax error in hostd.yaml with its line" wait_for 40 "the error" describes my-cluster "/etc/millrace/hostd.yaml:2:"
check "no node runs while the distribution is unusable" nothing_runs
check "the daemon has not restarted after the disk, claim and archive errors" is_alive

archive /srv/kafka.tgz "$sum" "java: /nowhere/java"
check "the status reports a missing java once the archive is right" shows my-cluster \
        "java not found at /nowhere/java; set 'java: /usr/lib/jvm/" 120
sed -i 's/^address: .*/address: 10.77.99.99/' "$root/etc/millrace/hostd.yaml"
check "millctl check warns of an address without a reverse DNS record" contains "WARN  the address of 10.77.99.99 has no name; add the reverse record" < <(h1 millctl check)
sed -i 's/^address: .*/address: h1/' "$root/etc/millrace/hostd.yaml"
check "millctl check reports the missing java" contains "FAIL  there is no /nowhere/java; set 'java: /usr/lib/jvm/" < <(h1 millctl check)
archive /srv/kafka.tgz "$sum" "java: /opt/java-11/bin/java"
check "the status reports a Java version that is too old" shows my-cluster "is java 11, and 17 is needed; set 'java: /usr/lib/jvm/" 60
archive /srv/kafka.tgz "$sum" "java: /bin/true"
check "describe reports a java program that is not Java" shows my-cluster "see its log" 60
squat
archive /srv/kafka.tgz "$sum"
check "the status reports a port that is taken once java works" shows my-cluster "port 9092 is taken by another process; find it with: ss -ltnp" 120
h1 systemctl stop squatter
check "the cluster becomes ready once its port is free" ready my-cluster 120
check "the other cluster's data is still there" same precious "$(h1 cat /var/lib/millrace-data/.another/data/precious)"
check "the daemon has not restarted by the time the cluster is ready" is_alive
check "neither millraced nor hostd crashed" never_crashed
