# A Java producer that never stops meets disks of 250 MiB, while a counting producer and a consumer go on. They would be full
# after two minutes, but no node exits. Then the disks grow, and speed and quotas come back. At last another program fills a disk, and its broker
# gets half of its reserve.
# worlds: three-hosts
# needs: nothing
# leaves: changed

minutes=3 small=/var/lib/millrace-disks brokers=(0 1 2)
on_disk() { # BROKER COMMAND: with $disk
        on "$(host_of "my-cluster-dual-$1" || echo "h$(($1 + 1))")" env "disk=$small" sh -ec "$2"
}
add_disks() {
        for broker in "${brokers[@]}"; do
                on_disk "$broker" 'mkdir -p $disk && mount -t tmpfs -o size=250m,mode=755 small $disk &&
                        echo "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: small, path: $disk}]" >>/etc/millrace/hostd.yaml &&
                        systemctl try-restart millrace-hostd' || return
        done
}
cluster_small() {
        pool dual 3 "controller, broker" "type: persistent-claim, size: 250Mi, class: small, deleteClaim: true"
        kafka_resource "min.insync.replicas: 2, log.index.size.max.bytes: 1048576" "" "entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaUser shop "quotas: {producerByteRate: 52428800, consumerByteRate: 1000000}"
}
enlarge() { on_disk "$1" "mount -o remount,size=$2m \$disk"; } # BROKER MEBIBYTES
for_brokers() { for broker in "${brokers[@]}"; do "$1" "$broker" "${@:2}" || return; done; } # FUNCTION ARGUMENT...
reserve_of() { on_disk "$1" 'stat -c %s $disk/.millrace-reserve'; }                           # BROKER

flood_start() {
        client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/flood.pid" java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
                -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" org.apache.kafka.tools.ProducerPerformance --topic flood \
                --num-records 2000000000 --record-size 10000 --throughput 200 \
                --producer-props "bootstrap.servers=$bootstrap" acks=all batch.size=45000 buffer.memory=1048576 >"$scratch/flood.log" 2>&1 &
        at_exit 'flood_stop 2>/dev/null'
        wait_for 60 "the flood" grep "records sent" "$scratch/flood.log"
}
flood_stop() { kill -KILL "$(cat "$scratch/flood.pid")" && rm "$scratch/flood.pid"; }
# A busy machine may not reach the full speed.
flood_is_fast() { remedy slow-producers tries | awk '!/null/ {print; is_slowed = 1} END {exit is_slowed}' &&
        tail -n 1 "$scratch/flood.log" | awk '{print; exit !(/records sent/ && $4 > 40)}'; }
reader_start() {
        client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/reader.pid" kcat -b "$bootstrap" -q -u -G reader counted >"$scratch/followed" 2>&1 &
        at_exit 'kill -KILL "$(cat "$scratch/reader.pid")"'
}
has_read_over() { [ "$(wc -l <"$scratch/followed")" -gt "$1" ]; } # LINES
quotas() {
        kafka_tool kafka.admin.ConfigCommand --describe --entity-type users --entity-type clients | sort &&
                options_of users | grep ^Quota | sort
}
has_quotas() { same "$1" "$(quotas)"; } # TEXT
remedy() { status "remedies[\"$1\"].$2"; } # NAME FIELD
# The node's processes, and progress of the producer that counts and of the consumer.
goes_on() { still_run "$before" && load_goes_on && wait_for 60 "the consumer" has_read_over "$(wc -l <"$scratch/followed")"; }
goes_on_until() { # SECONDS
        while [ "$SECONDS" -lt "$1" ]; do
                goes_on || return
                echo "$((SECONDS - began)) s: $(remedy slow-producers request.rate) B/s, $(on_disk 0 'df --output=avail $disk | tail -n 1') KiB free"
                sleep 10
        done
}

must "each broker gets a small disk" add_disks
cluster_up small
must "topics are created" eval 'new_topic counted 3 3 && new_topic flood 6 3'
must "an administrator gives a user a quota by hand" kafka_tool kafka.admin.ConfigCommand --alter --entity-type users --entity-name batch \
        --entity-type clients --entity-name night --add-config producer_byte_rate=33554432,request_percentage=50
check "each disk has a reserve" wait_for 60 "the reserves" for_brokers reserve_of
own_quotas=$(quotas) before=$(processes)
must "the load starts" eval 'load_start counted && reader_start'
began=$SECONDS
must "a producer begins to write 2 MB/s" flood_start
must "the producers are slowed" status_becomes 'remedies["slow-producers"].request.inForce > 0' true 600
note "the producers were slowed $((SECONDS - began)) s after the first write: $(remedy slow-producers message)"
check "the status names the topic that grows most" warns "grew most: flood"
check "a metric names the volume and the topic" wait_for 30 "the metric" eval \
        'metrics | grep "^millrace_producers_slowed_seconds_left.*claim=\"data-my-cluster-dual-.*topics=\"flood"'
check "the quotas of users are lowered too" lacks -e 52428800 -e 33554432 -e E7 -- eval 'quotas | grep -e shop -e batch'
must "the daemon is killed" kill_daemon
check "no node exits for $minutes minutes, and producer and consumer go on" goes_on_until $((began + minutes * 60))
note "$(cat "$scratch/check")"
note "$(grep -c Expiring "$scratch/flood.log") records of the fast producer expired"
check "the user stays ready" is_resource_ready kafkauser/shop

must "the disks are enlarged" for_brokers enlarge 1000
began=$SECONDS
check "the speed comes back" wait_for 300 "the speed" flood_is_fast
note "the speed was back $((SECONDS - began)) s after the disks grew"
flood_stop
check "each quota is as it was" wait_for 400 "the quotas" has_quotas "$own_quotas"
check "no node has exited" goes_on

whole=$(reserve_of 1) before=$(processes_of dual-1) began=$SECONDS
must "another program fills a disk" on_disk 1 '! cat /dev/zero >$disk/filler'
check "its broker gets half of the reserve" wait_for 400 "the reserve" eval 'same $((whole / 2)) "$(reserve_of 1)"'
check "the broker returns" eval 'wait_for 400 "the broker" has_restarted "$before" && partitions_get counted "map(.isrs | length) | min" 3 300'
note "the broker was in sync again $((SECONDS - began)) s after its disk was full"
must "the other program's file is deleted" on_disk 1 'rm $disk/filler'
check "each quota is as it was again" wait_for 400 "the quotas" has_quotas "$own_quotas"
load_stop
