# One user floods a disk of 250 MiB. An application with its own user, ACLs and topic keeps its rate, and loses no record.
# A quota of Long.MAX_VALUE is lowered too, and comes back.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/tenants.sh"

small=/var/lib/millrace-disks
listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"

cluster_small() {
        pool dual 1 "controller, broker" "type: persistent-claim, size: 250Mi, class: small, deleteClaim: true"
        kafka_resource "log.index.size.max.bytes: 1048576" "authorization: {type: simple, superUsers: [ANONYMOUS]}" \
                "entityOperator: {topicOperator: {}, userOperator: {}}"
        user shop scram-sha-512 orders
        user flooder scram-sha-512 flood
}
produce() { # USER TOPIC RECORD-SIZE RECORDS-A-SECOND [OPTION...]
        printf '%s\n' "bootstrap.servers=$(status 'listeners[1].bootstrapServers')" security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 \
                "sasl.jaas.config=$(secret "$1" sasl.jaas.config)" client.id=same "${@:5}" >"$scratch/$1.properties"
        client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/$1.pid" java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
                -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" org.apache.kafka.tools.ProducerPerformance --topic "$2" \
                --num-records 2000000000 --record-size "$3" --throughput "$4" --producer.config "$scratch/$1.properties" >"$scratch/$1.log" 2>&1 &
        at_exit "kill -KILL \$(cat $scratch/$1.pid) 2>/dev/null"
        wait_for 60 "the records of $1" grep "records sent" "$scratch/$1.log"
}
quotas() { kafka_tool kafka.admin.ConfigCommand --describe --entity-type users --entity-type clients | sort && options_of users | grep ^Quota | sort; }
slowed() { status "remedies[\"slow-producers\"].$1"; } # FIELD
keeps_its_rate() { grep "records sent" "$scratch/shop.log" | tail -n 10 | awk '{print; sum += $4} END {exit sum / NR < 80}'; }

must "the host gets a small disk" h1 env "disk=$small" sh -ec 'mkdir -p $disk && mount -t tmpfs -o size=250m,mode=755 small $disk &&
        echo "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: small, path: $disk}]" >>/etc/millrace/hostd.yaml &&
        systemctl try-restart millrace-hostd'
cluster_up small
must "users and topics are ready" eval 'ready kafkauser/shop && ready kafkauser/flooder && new_topic orders 1 1 && new_topic flood 1 1'
must "the flooder has the largest quota" kafka_tool kafka.admin.ConfigCommand --alter --entity-type users --entity-name flooder \
        --entity-type clients --entity-name same --add-config producer_byte_rate=9223372036854775807
own_quotas=$(quotas) before=$(processes)
must "the application writes 100 KB/s" produce shop orders 1000 100
must "the flood writes 2 MB/s" produce flooder flood 10000 200 batch.size=45000 buffer.memory=1048576
must "producers are slowed" status_becomes 'remedies["slow-producers"].request.inForce > 0' true 300
check "the status names the flooder" warns "flooder"
check "the largest quota is lowered" lacks E18 -- quotas
# A record expires after two minutes.
for _ in {1..15}; do
        sleep 10
        echo "$(slowed request.rate) B/s for $(slowed request.users), $(h1 df --output=avail $small | tail -n 1) KiB free"
done >"$scratch/course"
note "$(<"$scratch/course")"
check "no record of the application has expired" lacks -e Expiring -e Exception -- cat "$scratch/shop.log"
check "the application keeps its rate" keeps_its_rate
check "the broker has not exited" still_run "$before"

must "the disk is enlarged" h1 mount -o remount,size=1000m $small
kill -KILL "$(<"$scratch/flooder.pid")"
check "each quota is as it was" wait_for 300 "the quotas" eval 'same "$own_quotas" "$(quotas)"'
