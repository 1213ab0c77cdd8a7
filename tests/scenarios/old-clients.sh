# "kafka old-clients" lists Java's client 0.10.2 and not a current one, and fails if it cannot see the log. Kafka 4 then drops the former.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 3.9.1 4.3.1
# builds: old-client

must "the release is given as 3.9.1/kraft" same kraft "$quorum"
old=$("$MILLRACE_REPOSITORY/tests/stack/old-client/build")
deadline='.metadata.annotations["millrace.io/log-old-clients-until"]'
listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"

cluster_watched() { # [RELEASE [LOGGERS]]
        pool dual 1 "controller, broker"
        release=${1:-$release} kafka_resource "offsets.topic.replication.factor: 1" "logging: {type: inline, loggers: {${2:-}}}" \
                "entityOperator: {userOperator: {}}"
        resource KafkaUser ann "authentication: {type: scram-sha-512}"
}
old_clients() { millctl kafka old-clients "$@"; }
chatter() { # NAME LIBS
        JAAS=$(field secret/ann '.data["sasl.jaas.config"] | @base64d') client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/$1.pid" \
                java -Xmx64m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$old:$2/*" Chatter "$(status 'listeners[1].bootstrapServers')" wide "$1" \
                >"$scratch/$1.log" 2>&1 &
}
chatter_says() { wait_for 120 "the client $1" grep -Eq "$2" "$scratch/$1.log" || { tail "$scratch/$1.log" && false; }; } # NAME REGEX
stop_chatter() { [ ! -e "$scratch/$1.pid" ] || { kill "$(<"$scratch/$1.pid")" 2>/dev/null; rm "$scratch/$1.pid"; }; }
level_is() { kafka_tool kafka.admin.ConfigCommand --describe --broker-logger 0 | grep -F kafka.request.logger= | contains "=$1"; }
nothing_is_left() { becomes kafka/my-cluster "$deadline" null 150 && wait_for 60 "the level" level_is WARN; }
is_watching() { wait_for 90 "the watch" grep -q Watching "$scratch/said" || { cat "$scratch/said" && false; }; }

lists_the_old() {
        local address
        address=$(millctl kafka groups describe old -o json | jq -r '.[0].host | ltrimstr("/")')
        ! old_clients --for 12s -o json >"$scratch/found" 2>"$scratch/said" && cat "$scratch/said" &&
                same "old-reader User:ann $address FETCH/3,old-writer User:ann $address PRODUCE/2" \
                        "$(jq -r 'map("\(.client) \(.user) \(.address) \(.requests | join(" "))") | join(",")' "$scratch/found")" &&
                contains idle <"$scratch/said" && lacks incomplete -- cat "$scratch/said"
}

is_killed() {
        : >"$scratch/said"
        h1 sh -c 'echo $$ >/run/watch.pid && exec millctl kafka old-clients --for 1h' >"$scratch/said" 2>&1 &
        is_watching && h1 sh -c 'kill -KILL "$(cat /run/watch.pid)"'
}

is_incomplete_after() { # CMD...
        : >"$scratch/said"
        old_clients --for 25s >"$scratch/said" 2>&1 &
        local pid=$!
        is_watching && "$@" && ! wait "$pid" && contains incomplete <"$scratch/said" && lacks "No old" -- cat "$scratch/said"
}
# Some lines come after the command's last read.
lose_log() { sleep 4 && h1 sh -c 'journalctl --rotate && journalctl --vacuum-size=1'; }
# A resource from a file takes only a few annotations.
change_to() { cluster_watched "$@" | admit_clients >"$(root_of h1)/etc/millrace/resources.d/kafka.yaml"; }

cluster_up watched
change_to
# The journal splits the line of a fetch from so many partitions.
must "a wide topic exists" millctl kafka topics create wide --partitions 400
must "the user is ready" wait_for 60 "the user" is_resource_ready kafkauser/ann
at_exit 'stop_chatter old; stop_chatter new'
chatter old "$old/libs"
chatter new "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1/libs"
check "Kafka 3 serves both clients" eval 'chatter_says old ^served && chatter_says new ^served'
before=$(processes)

check "the plan of an upgrade names the command" eval 'cluster_watched 4.3.1 | says "kafka old-clients -n default -c my-cluster" millctl plan -f -'
check "it lists only the old client, with id, user and address" lists_the_old
check "it takes back the level and the annotation" eval 'is kafka/my-cluster "$deadline" null && nothing_is_left'
stop_chatter old
check "with only the current client, it finds none" says "No old client" old_clients --for 12s
check "after a loss of lines, it calls its result incomplete" is_incomplete_after lose_log
sed 's/^/# /' "$scratch/said"
check "a command is killed while the broker logs" eval 'is_killed && level_is INFO'
check "the next daemon takes back the level and the annotation" eval 'kill_daemon && nothing_is_left'
check "no broker has restarted" still_run "$before"

stop_chatter new
check "after a restart, it calls its result incomplete" is_incomplete_after change_to "" "log4j.appender.CONSOLE.Threshold: WARN"
sed 's/^/# /' "$scratch/said"
check "the broker runs with a console that takes only warnings" eval 'wait_for 180 "the restart" has_restarted "$before" && settled'
check "it fails with that console" refuses "does not show" old_clients --for 1s

change_to 4.3.1
must "the cluster is upgraded" eval 'status_becomes kafkaVersion 4.3.1 300 && settled'
chatter old "$old/libs"
chatter new "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1/libs"
check "Kafka 4 drops only the listed client" eval 'chatter_says new ^served && chatter_says old "(Network|UnsupportedVersion)Exception"'
check "the command refuses Kafka 4" refuses "before Kafka 4" old_clients
