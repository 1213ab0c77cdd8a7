# What tests of full and failed disks share, beside cluster.sh. The storage class "small" is a file system of its own.

small=/var/lib/millrace-disks
jvm='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}'
claim='type: persistent-claim, size: 20Mi, deleteClaim: true'

add_small_class() { # SIZE
        h1 mkdir -p "$small" && h1 mount -t tmpfs -o "size=$1,mode=755" small "$small" || return
        echo "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: small, path: $small}]" \
                >>"$(root_of h1)/etc/millrace/hostd.yaml"
        h1 systemctl try-restart millrace-hostd
}
resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1beta2' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
pool() { resource KafkaNodePool "$1" "replicas: $2, roles: [$3], $jvm, storage: {type: jbod, volumes: [$4]}"; } # NAME REPLICAS ROLES VOLUMES
kafka_resource() { # retention runs within seconds
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {min.insync.replicas: 1, offsets.topic.replication.factor: 1, log.cleaner.dedupe.buffer.size: 4194304,
                replica.fetch.max.bytes: 262144, log.segment.bytes: 1048576, log.index.size.max.bytes: 16384,
                log.retention.check.interval.ms: 2000, log.segment.delete.delay.ms: 1000}}, cruiseControl: {}"
}
write() { # TOPIC PARTITION LINES: of a kilobyte
        h1 sh -c "seq -f %01000g $3 | kcat -P -b $(status 'listeners[0].bootstrapServers') -t $1 -p $2 -X acks=all \
                -X batch.size=50000 -X message.timeout.ms=${WRITE_TIMEOUT_MS:-120000} 2>/dev/null"
}
count() { h1 timeout 120 kcat -C -q -e -b "$(status 'listeners[0].bootstrapServers')" -t "$@" | wc -l; } # TOPIC [-p PARTITION]
