# What the tests that resize a quorum share, beside cluster.sh: small nodes, and clients that count.

node='jvmOptions: {-Xms: 32m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'
server='listeners: [{name: plain, port: 9092, type: internal, tls: false}],
        config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1, log.cleaner.dedupe.buffer.size: 4194304}'

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1beta2' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
# The checks after a failed change would only wait.
change() { # WHAT COMMAND...
        "${@:2}" >"$scratch/change" 2>&1 && ctl wait kafka my-cluster --timeout 900s >>"$scratch/change" 2>&1 ||
                { tail -n 20 "$scratch/change" | sed 's/^/# /'; bail "$1"; }
        ok "$1"
}

clients_begin() {
        bootstrap=$(status 'listeners[0].bootstrapServers')
        REPLICATION=1 DELIVERY_TIMEOUT=900000 check "the producer starts" producer start h1 "$bootstrap" counted
}
group_reads() { h1 timeout 120 kcat -q "$@" -b "$bootstrap" -X auto.offset.reset=earliest -G readers counted >>"$scratch/read"; } # OPTION...
clients_end() {
        check "the producer ends" producer stop h1
        check "no message of the producer was lost" producer report h1
        note "$(tail -n 1 "$scratch/check")"
        check "the consumer group reads the remaining records" group_reads -e
        check "the consumer group has read as many records as the topic has" same "$(h1 kcat -C -q -e -b "$bootstrap" -t counted | wc -l)" "$(wc -l <"$scratch/read")"
}
