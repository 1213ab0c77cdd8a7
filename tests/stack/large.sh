# The production example on three hosts with a real disk, under the load of Load.java.
# It has 3,000 partitions with three replicas, as many groups, and 1 GB that grows by 6 MB a second.
KAFKA_VERSION=4.3.2
. "$(dirname "${BASH_SOURCE[0]}")/../worlds/three-hosts.sh"
. "$worlds/../stack/several-cluster.sh"

spec=$scratch/spec.yaml
partitions=3000

load() { on client curl -sS --fail-with-body --max-time 900 "http://127.0.0.1:8080/$1"; } # VERB
ready() { ctl wait kafka/my-cluster --timeout 15m; }
roll_brokers() { sed -i 's/-Xmx: 1g/-Xmx: 1026m/' "$spec" && apply_spec && ready; }
broker_on() { units_on "$1" | grep brokers; } # HOST: its unit

# All nodes share this machine's memory and disk. Brokers keep Java's second compiler, because TLS is very slow without it.
large_spec() {
        sed -E -e 's/-Xms: 1g, -Xmx: 1g/-Xmx: 384m, -XX: {TieredStopAtLevel: 1}/; s/: 4g/: 1g/g' \
                -e 's/500Gi/10Gi/; s/memory: [0-9]+Gi/memory: 2Gi/' "$MILLRACE_REPOSITORY/etc/examples/kraft-production.yaml"
        cat <<'END'
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: load, labels: {strimzi.io/cluster: my-cluster}}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
    - {resource: {type: cluster}, operations: [All]}
    - {resource: {type: topic, name: "*"}, operations: [All]}
    - {resource: {type: group, name: "*"}, operations: [All]}
END
}

# A host's own file system is in memory. It sees a new mount only after a boot.
real_disks() { # HOST...
        local name data disks=/var/tmp/millrace-disks-$MILLRACE_STACK
        rm -rf "$disks"
        [ -n "${MILLRACE_KEEP:-}" ] || at_exit "host crash $*; rm -rf $disks"
        host poweroff "$@" || return
        for name; do
                data=$(root_of "$name")/var/lib/millrace-data
                mkdir -p "$disks/$name" "$data" && mount --bind "$disks/$name" "$data" || return
        done
        host boot "$@" && lacks -E 'tmpfs|overlay' -- on "$1" stat -f -c %T /var/lib/millrace-data
}

client_up() {
        host up client && ctl wait kafkauser/load && secret_files load && cp -r "$(root_of h1)/root/load" "$(root_of client)/root/" || return
        printf '%s\n' "bootstrap.servers=$(status "listeners[0].bootstrapServers")" security.protocol=SSL ssl.{key,trust}store.type=PEM \
                ssl.keystore.location=/root/load/user.pem ssl.truststore.location=/root/load/ca.crt \
                default.api.timeout.ms=300000 buffer.memory=268435456 >"$(root_of client)/root/load/properties"
        on client systemd-run -q -u load java -Xmx1g -XX:+UseSerialGC -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" \
                "$MILLRACE_REPOSITORY/tests/stack/Load.java" /root/load/properties "$partitions"
        wait_for 60 "the client" prints 3 load brokers
}

large_up() {
        large_spec >"$spec"
        hosts_fresh h1 h2 h3
        must "the hosts keep their data on a real disk" real_disks h1 h2 h3
        must "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
        must "the production example becomes ready" eval 'apply_spec && ready'
        must "a client with a certificate finds three brokers" client_up
        must "$partitions partitions are filled, and as many groups commit" eval 'load fill | grep "^0 "'
        must "the load starts" eval 'load start && ready'
        note "the set-up took $SECONDS s"
}

# Runs CMD as a check. Sets $took, and $slowest to the seconds of the slowest write.
under_load() { # WHAT CMD...
        local from failed
        from=$(seconds)
        must "$1 ends" "${@:2}"
        took=$(since "$from")
        read -r failed slowest < <(load writes)
        check "no write fails during $1" same 0 "$failed"
        note "$1: $took s, the slowest write $slowest s"
}
