# What the tests of a lost majority of controllers share. The script defines `client COMMAND`, which runs kcat, and $bootstrap.

kafka_spec() { # VERSION
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: Kafka" "metadata: {name: my-cluster}" "spec:" "  kafka:" \
                "    version: $1" "    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}" \
                "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]"
}

pool_spec() { # NAME REPLICAS ROLES [STORAGE]
        local storage="{type: persistent-claim, size: 1Gi}"
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: KafkaNodePool" \
                "metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}}" \
                "spec: {replicas: $2, roles: [$3], storage: ${4:-$storage}}" ---
}

# 100 messages in each of the three partitions of the topic orders.
orders_write() {
        local i
        for i in 0 1 2; do
                client "seq 100 | kcat -P -b $bootstrap -t orders -p $i -X acks=all -X enable.idempotence=true" || return
        done
}
orders_are() { same "$1" "$(client "timeout 120 kcat -C -q -e -o beginning -b $bootstrap -t orders | wc -l")"; } # NUMBER
