# The cluster of hosts/slips.sh, its counting client, and the faults of its nodes.

data=/var/lib/millrace-data
acked=/var/lib/acked
topics=(one two three)
# Brokers that a slip adds have later ports, and a client may find those, too.
bootstrap=$(seq -s, -f h1:%g 9092 10 9162)
brokers=3

has_zookeeper() { [[ $KAFKA_VERSION == 3.* ]]; }

# --- the spec

resource() { # KIND NAME SPEC
        printf '%s\n' --- 'apiVersion: kafka.strimzi.io/v1beta2' "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}" "spec: {$3}"
}
claim='type: persistent-claim, size: 1Gi, deleteClaim: true'
node="jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {$claim}"

spec_brokers() { resource KafkaNodePool brokers "replicas: $brokers, roles: [broker], $node"; }
spec_voter() { has_zookeeper || resource KafkaNodePool voter "replicas: 1, roles: [controller], $node"; }
# With ZooKeeper, the Kafka still has the replicas and storage from the time before its pool.
spec_kafka() {
        local older='' zookeeper=''
        ! has_zookeeper || older="replicas: 3, $node," zookeeper=", zookeeper: {replicas: 1, $node}"
        resource Kafka my-cluster "kafka: {version: $KAFKA_VERSION, $older listeners: [{name: plain, port: 9092, type: internal, tls: false}],
                config: {auto.create.topics.enable: false, log.retention.ms: 2592000000, log.cleaner.dedupe.buffer.size: 4194304}}$zookeeper"
}
spec_one() { resource KafkaTopic one "partitions: 1, replicas: 1"; }
spec_two() { resource KafkaTopic two "partitions: 3, replicas: 2"; }
spec_three() { resource KafkaTopic three "partitions: 3, replicas: 3, config: {min.insync.replicas: 2}"; }
spec() { spec_brokers && spec_voter && spec_kafka && spec_one && spec_two && spec_three; }

# --- what Kafka says

partitions() { h1 kcat -L -J -m 20 -b "$bootstrap" 2>/dev/null | jq -e "[.topics[] | .topic as \$t | .partitions[] | .topic = \$t] | $1"; } # FILTER
is_in_sync() { partitions 'length == 7 and all(.leader >= 0 and (.isrs | length) == (.replicas | length))'; }
broker_nodes() { partitions '[.[].replicas[].id] | unique[]' | sed 's/^/my-cluster-brokers-/'; }

# --- the client

client_build() {
        gcc -std=gnu11 -O2 -o "$(root_of h1)/usr/local/bin/counter" "$MILLRACE_REPOSITORY/tests/stack/counter.c" -lrdkafka
}
client_start() { h1 systemd-run -q --unit=counter -p "StandardOutput=append:$acked" /usr/local/bin/counter "$bootstrap" "${topics[@]}"; }
acked_in() { sed -n "s/^$1 //p" "$(root_of h1)$acked"; } # TOPIC
has_more_than() { [ "$(acked_in "$1" | wc -l)" -gt "$2" ]; } # TOPIC COUNT
takes_writes() {
        local topic
        for topic in "${topics[@]}"; do
                wait_for 60 "a write to $topic" has_more_than "$topic" "$(acked_in "$topic" | wc -l)" || return
        done
}

# The client goes on writing, so the acknowledgements are taken before the messages.
reads_all() {
        local topic lost status=0
        for topic in "${topics[@]}"; do
                acked_in "$topic" | sed '$d' | sort >"$scratch/acked"
                h1 timeout 60 kcat -C -q -e -o beginning -X fetch.wait.max.ms=10 -b "$bootstrap" -t "$topic" 2>/dev/null | sort -u >"$scratch/read"
                lost=$(comm -23 "$scratch/acked" "$scratch/read" | wc -l)
                echo -n "$topic: $lost of $(wc -l <"$scratch/acked") missing. "
                [ "$lost" = 0 ] && [ -s "$scratch/acked" ] || status=1
        done
        echo
        return "$status"
}

# --- gaps in service. The topic three can spare one broker, so only a crash or a second stop may keep it from taking writes.

allow_gap() { touch "$scratch/gap"; }
begin_service() { rm -f "$scratch/gap" "$scratch/stopped" && acked_in three | wc -l >"$scratch/acked-before"; }

# The client numbers five messages a second, and gives each up after ten seconds. So 25 failures are a gap of at least 15 seconds,
# which no change of leaders explains. A client that gets no CPU sends nothing, and so misses nothing. The last 100 may be under way.
had_no_gap() {
        acked_in three | sed '$d' | awk -F- -v before="$(cat "$scratch/acked-before")" '
                { seen[$0] }
                NR == before + 1 { run = $1; first = $2 }
                $1 == run && $2 > last { last = $2 }
                END {
                        for (n = first; n < last - 100; n++) failed += !((run "-" n) in seen)
                        print failed + 0 " of " last - first " messages to three failed"
                        exit NR <= before || failed >= 25
                }'
}

# --- faults. None of them destroys a disk that has the only copy of a message.

unit_of() { if [[ $1 == *-zookeeper-* ]]; then echo "zookeeper@$1"; else echo "kafka@$1"; fi; } # NODE

# A node that has a file in /run/down fails at each start. Unlike a hold or a mask, that leaves it to millrace.
faults_prepare() {
        local class
        for class in kafka zookeeper; do
                mkdir -p "$(root_of h1)/etc/systemd/system/$class@.service.d"
                printf '%s\n' '[Service]' 'ExecStartPre=+/usr/bin/test ! -e /run/down/%i' \
                        >"$(root_of h1)/etc/systemd/system/$class@.service.d/down.conf"
        done
        h1 systemctl daemon-reload
}
forbid() { h1 install -D /dev/null "/run/down/$1"; } # NODE
crash() { allow_gap; h1 systemctl kill -s KILL "$(unit_of "$1")" || :; } # NODE
# The daemon's own start of the node can cancel the job.
has_ended() { same 0 "$(property "$(unit_of "$1")" MainPID)"; } # NODE
stop() { # NODE
        [[ $1 == *-brokers-* && ! -e $scratch/stopped ]] || allow_gap
        touch "$scratch/stopped"
        forbid "$1" && { h1 systemctl stop "$(unit_of "$1")" || :; } && wait_for 120 "the end of $1" has_ended "$1"
}

# The disk is kept, so that it can return if millrace does not let the node start without it.
unplug() { stop "$1" && h1 mkdir -p /var/lib/unplugged && h1 mv "$data/data-$1" "/var/lib/unplugged/$1" && h1 rm "/run/down/$1"; } # NODE
plug_in() {
        local name
        for name in $(h1 ls /var/lib/unplugged 2>/dev/null); do
                h1 systemctl stop millraced || return
                if has_ended "$name" && ! h1 sh -c "ls $data/data-$name/data/*/meta.properties"; then
                        echo "$name gets its disk back"
                        h1 sh -c "systemctl stop $(unit_of "$name") && rm -rf $data/data-$name && mv /var/lib/unplugged/$name $data/data-$name"
                else
                        echo "$name has started with an empty disk"
                        h1 rm -r "/var/lib/unplugged/$name"
                fi || return
                h1 systemctl reset-failed millraced
                h1 systemctl start millraced || return
        done
}
