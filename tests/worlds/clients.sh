# Clients of the cluster at $bootstrap. They share no code with millrace.

kcat() { client timeout 240 kcat -b "$bootstrap" "$@"; }
kafka_tool() { # CLASS ARGUMENT...
        client java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-XX:SharedArchiveFile=$MILLRACE_TEST_CACHE/classes/kafka-$release.jsa" \
                -Xlog:disable -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" "$1" --bootstrap-server "$bootstrap" "${@:2}"
}

# --- what Kafka says

# FILTER gets the list of partitions, each with topic, partition, leader, replicas and isrs.
partitions() { # TOPIC-REGEX FILTER
        kcat -L -J -m 20 | jq -cr --arg name "^($1)\$" "[.topics[] | select(.topic | test(\$name)) | .topic as \$topic | .partitions[] |
                {\$topic, partition, leader, replicas: [.replicas[].id], isrs: [.isrs[].id]}] | $2"
}
partitions_have() { same "$3" "$(partitions "$1" "$2")"; } # TOPIC-REGEX FILTER VALUE
partitions_get() { wait_for "${4:-90}" "$2 of $1 to be $3" partitions_have "${@:1:3}"; } # TOPIC-REGEX FILTER VALUE [SECONDS]
brokers_listed() { kcat -L -J -m "${1:-20}" | jq '.brokers | length'; } # [SECONDS]
options_of() { kafka_tool kafka.admin.ConfigCommand --describe --entity-type "$1"; } # brokers|topics
# A move sets throttles, and lowers the minimum of a topic with few replicas.
moves_left_nothing() { lacks -e throttled -e bytes.per.second -e TOPIC_CONFIG:min.insync.replicas=1 -- eval 'options_of brokers && options_of topics'; }

# --- messages

# Each partition gets so many messages of a kilobyte, with acks=all and without a retry.
fill() { # TOPIC MESSAGES
        local partition
        # The broker that answers may not know a new topic yet.
        wait_for 30 "the partitions of $1" eval "partitions $1 '.[].partition' | grep . >$scratch/partitions" || return
        for partition in $(<"$scratch/partitions"); do
                seq -f %01000g "$2" | kcat -P -t "$1" -p "$partition" -X acks=all -X retries=0 -X batch.size=50000 || return
        done
}
read_all() { kcat -C -q -e -o beginning -X fetch.wait.max.ms=10 -t "$@"; } # TOPIC [OPTION...]
holds() { same "$2" "$(count_of '' read_all "$1")"; }                      # TOPIC MESSAGES
# The group goes on from its committed offsets.
group_read() { kcat -q -X auto.offset.reset=earliest "${@:2}" -G "$scenario" "$1"; } # TOPIC OPTION...
group_reads() { same "$2" "$(group_read "$1" -e | wc -l)"; }                         # TOPIC MESSAGES

# --- the load: an idempotent producer with acks=all that counts, and that retries for 15 minutes

load_start() { # TOPIC [-X NAME=VALUE]...
        [ -x "$scratch/counter" ] || gcc -std=gnu11 -O2 -o "$scratch/counter" "$MILLRACE_REPOSITORY/tests/stack/counter.c" -lrdkafka || return
        load=("$@")
        : >"$scratch/acked"
        client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/load.pid" "$scratch/counter" -r 10 -X enable.idempotence=true \
                -X message.timeout.ms=900000 "${@:2}" "$bootstrap" "$1" >>"$scratch/acked" 2>"$scratch/load.log" &
        load_job=$!
        at_exit '[ -z "$load_job" ] || kill -KILL "$(cat "$scratch/load.pid")"'
        load_goes_on
}
# The same through the second listener. Debian's librdkafka fails at SCRAM with Kafka 4, so it needs "# builds: confluent-kafka".
load_start_as() { # USER TOPIC
        LD_LIBRARY_PATH=$("$MILLRACE_REPOSITORY/tests/stack/confluent-kafka/build")/lib bootstrap=$(status 'listeners[1].bootstrapServers') \
                load_start "$2" -X security.protocol=sasl_plaintext -X sasl.mechanism=SCRAM-SHA-512 -X "sasl.username=$1" \
                -X "sasl.password=$(res get secret "$1" -o json | jq -r .data.password | base64 -d)" && load=("$2")
}
acked() { wc -l <"$scratch/acked"; }
acked_over() { [ "$(acked)" -gt "$1" ] || { tail -n 3 "$scratch/load.log" && false; }; } # NUMBER
load_goes_on() { wait_for 60 "acknowledgements" acked_over $(($(acked) + 10)); }
# In seconds. It is 0 if no message waited for over a second.
longest_wait() { awk '$1 == "slow" && $2 > most {most = $2} END {print most + 0}' "$scratch/load.log"; }

load_is_kept() {
        kill "$(cat "$scratch/load.pid")" && wait "$load_job" || return
        load_job=
        read_all "${load[@]}" | sort -u >"$scratch/read" &&
                same "0 lost" "$(cut -d' ' -f2 "$scratch/acked" | sort | comm -23 - "$scratch/read" | wc -l) lost"
}
load_never_failed() { prints_nothing eval 'matching ^failed "$scratch/load.log" | sort | uniq -c'; }
# With ZooKeeper, a broker answers before it knows its topics. If it is the only one, librdkafka then gives up what it has queued.
load_stop() { # [may-fail]
        check "each acknowledged message of the load can be read" load_is_kept
        [ -n "${1:-}" ] || check "no write of the load has failed" load_never_failed
        note "$(acked) messages were acknowledged, and the longest wait was $(longest_wait) s"
}
