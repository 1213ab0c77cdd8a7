#!/bin/bash
# One node in a virtual machine with SELinux enforcing, OpenSSL in FIPS mode and /tmp mounted noexec. It then gets a power cut and
# too little memory. Emulation is slow, so all cases share two boots and one cluster.
#
# Arguments name the stages to run. With MILLRACE_KEEP=yes the guest stays up for further stages; see tests/stack/vm.
# alone: the emulator needs a whole processor
# patience: 7200
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"

export MILLRACE_VM=${MILLRACE_VM:-$MILLRACE_TEST_CACHE/vm/$MILLRACE_STACK}
stack=$MILLRACE_REPOSITORY/tests/stack
unit=kafka@c-p-0.service
slice=/sys/fs/cgroup/system.slice
cgroup=$slice/system-kafka.slice/$unit
codecs=(none gzip snappy lz4 zstd)
# The client is not the subject, so it skips the self-test of the FIPS provider.
kcat="OPENSSL_CONF=/dev/null timeout 600 kcat -m 120 -t orders"

vm() { "$stack/vm" "$@"; }
guest() { vm run "$@"; }
write() { guest "install -D -m 0644 <(base64 -d <<<$(base64 -w0)) $1"; } # FILE, from stdin
guest_says() { contains "$1" <<<"$(guest "$2")"; }                              # TEXT COMMAND
guest_prints() { same "$1" "$(guest "$2" | xargs)"; }                           # WORDS COMMAND
# Quick polling would take the guest's only processor.
slowly() { "$@" || { sleep 15 && false; }; }
eventually() { wait_for 200 "$2" slowly "$@"; }
ready() { guest "millctl wait $1 --timeout 30m || { millctl describe $1; journalctl -n 10 -u $unit; false; }"; }

# librdkafka compresses only what gets smaller.
records() { seq -f "$1-%0200g" 20; }
produce() { guest "$(declare -f records); records $1 | $kcat -b vm1:9092 -P -z $1"; }
has_all_records() { # KCAT-ARGUMENT...
        local codec
        same "$(for codec in "${codecs[@]}"; do records "$codec"; done | sort)" "$(guest "$kcat $* -C -e -q" | sort -u)"
}
has_all_records_over_tls() {
        has_all_records -b vm1:9093 -X security.protocol=ssl -X ssl.ca.location=/root/ca/ca.crt \
                -X ssl.certificate.location=/root/certified/user.crt -X ssl.key.location=/root/certified/user.key
}

stage_boot() {
        set_up "the disks" vm new
        set_up "the guest" vm up
}

stage_install() {
        local package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")}
        set_up Kafka "$stack/distribution" 4.3.1
        set_up "the FIPS provider" "$stack/fips"
        mkdir "$scratch/parcel"
        ln -s "$MILLRACE_TEST_CACHE"/{dist/kafka-4.3.1,fips} "$MILLRACE_REPOSITORY/tests/vm/cluster.yaml" "$(realpath "$package")" "$scratch/parcel"
        set_up "the guest's files" vm put /opt "$scratch/parcel"
        check "the package installs" guest "dpkg -i /opt/parcel/*.deb" || exit
        write /etc/millrace/hostd.yaml <<-END
	address: vm1
	distributions: [{software: kafka, version: 4.3.1, directory: /opt/parcel/kafka-4.3.1}]
	storage_classes: [{name: disks, path: /var/lib/millrace-disks, devices: [/dev/disk/by-id/virtio-blank]}]
	END
        # A class-data archive would cost more JVM starts than it speeds up.
        printf '%s\n' '[Service]' ExecStart= ExecStart=/bin/true | write /etc/systemd/system/millrace-fetch@.service.d/test.conf
        check "a backup is made before FIPS mode" guest "echo correct horse >/root/phrase && systemctl start millraced &&
                millctl backup /root/old --passphrase-file /root/phrase && systemctl stop millraced millrace-hostd"
        set_up "FIPS mode and SELinux" guest "cp /opt/parcel/fips/fips.so /usr/lib/*/ossl-modules/ &&
                cp /opt/parcel/fips/openssl.cnf /etc/ssl/ && ! openssl md5 /dev/null && setenforce 1 && sync"
}

stage_selinux() {
        guest millctl check >"$scratch/findings"
        check "millctl check names the SELinux boolean" contains "setsebool -P allow_execmem on" <"$scratch/findings"
        check "millctl check reports FIPS mode" contains "OpenSSL is in FIPS mode" <"$scratch/findings"
        check "the bus starts hostd with SELinux enforcing" guest "systemctl stop millrace-hostd &&
                busctl --timeout=300 call org.millrace.Host1 / org.freedesktop.DBus.Peer Ping"
        check "the cluster is applied" guest "systemctl enable --now millraced && millctl apply -f /opt/parcel/cluster.yaml" || exit
        check "the status says why Java cannot start" eventually guest_says "denied executable memory" "millctl describe kafka c"
        # Without -P, which recompiles the policy.
        set_up "the SELinux boolean allow_execmem" guest setsebool allow_execmem on
}

stage_cluster() {
        local codec
        check "the cluster becomes ready in FIPS mode, with SELinux enforcing" ready kafka/c || exit
        check "every file of a whole-disk claim is labelled" guest_prints millrace_data_t \
                "find /var/lib/millrace-disks/* -printf '%Z\n' | cut -d: -f3 | sort -u"
        check "the topic becomes ready" ready kafkatopic/orders
        for codec in "${codecs[@]}"; do
                check "the broker accepts the codec $codec" produce "$codec"
        done
        check "the broker runs snappy and zstd from its /tmp" guest_prints "libsnappyjava libzstd-jni" \
                "grep 'r-xp.* /tmp/' /proc/\$(systemctl show -P MainPID $unit)/maps | grep -oE 'libsnappyjava|libzstd-jni' | sort -u"
        check "the host's /tmp is still noexec" guest_says noexec "findmnt /tmp"
        check "a TLS user becomes ready" ready kafkauser/certified
        check "a SCRAM user becomes ready" ready kafkauser/salted
        check "millctl saves the CA certificate and both users' Secrets to files" guest "cd /root && millctl secret get c-cluster-ca-cert -o /root/ca &&
                millctl secret get certified -o /root/certified && millctl secret get salted -o /root/salted"
        check "the TLS user reads all records" has_all_records_over_tls
        check "the SCRAM user logs in" eventually guest_says orders "millctl kafka topics list -b vm1:9094 --user salted --password-file /root/salted/password"
        check "OpenSSL opens user.p12 in FIPS mode" guest_says "BEGIN PRIVATE KEY" \
                "cd /root/certified && openssl pkcs12 -in user.p12 -passin file:user.password -nomacver -noenc"
}

# Puts back the drop-ins of the last release. hosts/upgrade.sh upgrades a real package, but may lack cgroup v2.
stage_limits() {
        local pid limits="cat $cgroup/memory.{high,min} $slice/{system-kafka.slice/,}memory.min" wanted="max 268435456 268435456 268435456"
        pid=$(guest systemctl show -P MainPID $unit)
        check "the node has no memory.high, and both slices have its memory.min" guest_prints "$wanted" "$limits"
        set_up "the old drop-ins" guest "systemctl stop millraced && cd /etc/systemd/system && rm -rf system*.slice.d &&
                sed -i 's/^MemoryHigh=.*/MemoryHigh=1006632960/; /parent slices/d' $unit.d/50-millrace.conf && systemctl daemon-reload &&
                echo 0 | tee $slice/{system-kafka.slice/,}memory.min"
        check "the last release's memory limits are in force" guest_prints "1006632960 268435456 0 0" "$limits"
        guest systemctl start millraced
        check "the new memory limits reach the running node" eventually guest_prints "$wanted" "$limits"
        check "the cluster is ready with the new memory limits" ready kafka/c
        check "the new memory limits restart no node" guest_prints "$pid" "systemctl show -P MainPID $unit"
}

stage_power() {
        check "a backup and a resource are written just before a power cut" guest "millctl backup /root/new --passphrase-file /root/phrase &&
                millctl apply -f - <<<'{apiVersion: v1, kind: ConfigMap, metadata: {name: last}, data: {word: durable}}' &&
                echo lost >/root/unsynced"
        vm cut
        set_up "the second boot" vm up selinux=0
        check "the power cut lost a write without fsync" guest "[ ! -s /root/unsynced ]"
        check "the resource that was applied just before the power cut survives it" eventually guest_says durable "millctl get configmap last -o yaml"
        check "the cluster becomes ready by itself after the power cut" ready kafka/c
        check "the records and both CAs survive the power cut" has_all_records_over_tls
}

stage_memory() {
        check "the memory limit is lowered to just above the heap" guest "sed 's/memory: 1Gi/memory: 260Mi/' /opt/parcel/cluster.yaml | millctl apply -f -"
        check "describe warns of a heap close to the memory limit" eventually guest_says "is too close to the memory limit" "millctl describe kafka c"
        check "describe says that the node ran out of memory" eventually guest_says "ran out of memory" "millctl describe kafka c"
        check "the node's journal says that it ran out of memory" guest_says "ran out of memory" "journalctl -b -p err -u $unit"
        guest "systemctl stop millraced $unit"
}

restores() { guest_says "state.db: restored" "rm -rf /var/lib/millrace/* && millctl restore $1 --passphrase-file /root/phrase"; }

stage_restore() {
        check "only the backup from FIPS mode has format 2" guest_prints "millrace-backup 1 millrace-backup 2" "head -qn 1 /root/{old,new}"
        check "a backup made with scrypt is restored in FIPS mode" restores /root/old
        check "a backup made in FIPS mode is restored" restores /root/new
}

# Debian's fapolicyd has no database of packages, so the first rules stand in for it. The others are its defaults.
stage_fapolicyd() {
        local rules=/etc/fapolicyd/rules.d opens="setpriv --reuid=kafka --regid=kafka --clear-groups cksum"
        local jar=/var/lib/millrace-dist/a.jar library=/tmp/a.so
        printf '%s\n' 'allow perm=any uid=0 : all' 'allow perm=any all : dir=/usr/' | write $rules/15-packages.rules
        set_up fapolicyd guest "cp /usr/share/fapolicyd/sample-rules/{10,41,70,95}-* $rules && rm -f $rules/35-* &&
                sed -i 's/^trust = .*/trust = file/' /etc/fapolicyd/fapolicyd.conf && cp /usr/lib/*/libzstd.so.1 $library &&
                cp /opt/parcel/kafka-*/libs/zstd-jni-*.jar $jar && systemctl restart fapolicyd"
        check "fapolicyd refuses a library in /tmp" eventually guest_says "not permitted" "$opens $library"
        check "fapolicyd refuses a jar" guest_says "not permitted" "$opens $jar"
        check "millctl check asks for fapolicyd rules" guest_says "fapolicyd runs without a rule" "millctl check"
        grep '^allow ' "$MILLRACE_REPOSITORY/packaging/doc/hardening.md" | write $rules/35-millrace.rules
        set_up "the manual's rules" guest "cp $library /opt/other.so && systemctl restart fapolicyd"
        check "the manual's fapolicyd rules still refuse other libraries" eventually guest_says "not permitted" "$opens /opt/other.so"
        check "the manual's fapolicyd rules allow the jar and the library" guest "$opens $jar $library"
        check "millctl check accepts the manual's fapolicyd rules" guest_says "fapolicyd runs with a rule" "millctl check"
}

[ -n "${MILLRACE_KEEP:-}" ] || at_exit 'vm cut && rm -f "$MILLRACE_VM"/{root,blank,parcel}.img'
[ $# -gt 0 ] || set -- boot install selinux cluster limits power memory restore fapolicyd
for stage; do
        "stage_$stage"
done
