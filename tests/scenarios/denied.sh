# "kafka denied" names missing ACLs, a wrong password and failed handshakes, and its rules end the denials. Java's client and
# librdkafka print the errors that cannot-connect.md quotes.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/applications.sh"

page=$MILLRACE_REPOSITORY/packaging/doc/cannot-connect.md
listeners="$plain_listener, {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
        {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"

with_rules() { resource KafkaUser "$1" "authentication: {type: $2}${3:+, authorization: {type: simple, acls: [$3]\}}"; } # NAME AUTHENTICATION [RULES]
cluster_guarded() { # [LOGGERS]
        pool dual 1 "controller, broker"
        kafka_resource "offsets.topic.replication.factor: 1" \
                "authorization: {type: simple, superUsers: [ANONYMOUS]}, logging: {type: inline, loggers: {${1:-}}}" \
                "entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaTopic orders "partitions: 1, replicas: 1"
        with_rules ann scram-sha-512
        with_rules bob tls
        with_rules eve scram-sha-512 '{type: deny, resource: {type: topic, name: ord, patternType: prefix}, operations: [All]}'
}
denied() { millctl kafka denied -o json 2>"$scratch/notes" | tee "$scratch/denied"; }
java_clients() { # NAME:VERB...
        client java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlog4j2.level=WARN -cp "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1/libs/*" \
                "$MILLRACE_REPOSITORY/tests/stack/Refused.java" "$applications" "$@" 2>&1 | tee -a "$scratch/errors"
}
librdkafka() { # BOOTSTRAP KCAT-ARGUMENT...
        echo a | client timeout 6 kcat -b "$1" -X message.timeout.ms=3000 "${@:2}" >>"$scratch/errors" 2>&1 || :
}
variant() { application_set "$1" "$(cat "$applications/$2.properties")" "${@:3}"; } # NAME ORIGINAL PROPERTY...
has_row() { denied >/dev/null && jq -e "any(.[]; $1)" "$scratch/denied" || { cat "$scratch/denied" "$scratch/notes" && false; }; } # CONDITION
shows_row() { wait_for 15 "the row" has_row "$1"; }

# Gives the user all rules that the command has printed for it.
add_rules() { # NAME AUTHENTICATION
        denied >/dev/null && apply with_rules "$1" "$2" "$(jq -r --arg name "default/$1" \
                'map(select(.kafkaUser == $name).rule | values | tojson) | join(",")' "$scratch/denied")" && millctl wait kafkauser "$1" --timeout 1m
}
use_topic() { java_clients ann:write bob:read >"$scratch/used"; }
round() { add_rules ann scram-sha-512 && add_rules bob tls && sleep 2 && use_topic; }

misconfigured_clients() {
        local of_bob=(-X security.protocol=SSL -X "ssl.certificate.location=$applications/bob/user.crt" -X "ssl.key.location=$applications/bob/user.key")
        local trusts=(-X "ssl.ca.location=$applications/bob/cluster/ca.crt") of_scram=(-X security.protocol=SASL_PLAINTEXT -X sasl.username=ann -X sasl.password=x)
        variant password ann 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="x";'
        variant mechanism ann sasl.mechanism=SCRAM-SHA-256
        variant no-sasl ann security.protocol=PLAINTEXT
        variant no-tls bob security.protocol=PLAINTEXT
        variant needless-tls bob "bootstrap.servers=$bootstrap"
        variant no-trust bob "ssl.truststore.location=$applications/bob/user.crt"
        variant other-group bob group.id=other
        variant closed-port ann "bootstrap.servers=${scram%:*}:9099"
        application_set no-certificate "$(grep -v keystore "$applications/bob.properties")"
        java_clients {password,mechanism,no-sasl,no-tls,needless-tls,no-trust,closed-port,no-certificate,eve}:write other-group:read >/dev/null &
        local pids=($!) arguments
        while read -ra arguments; do
                librdkafka "${arguments[@]}" &
                pids+=($!)
        done <<EOF
$scram -P -t orders ${of_scram[*]} -X sasl.mechanism=SCRAM-SHA-512
$scram -P -t orders ${of_scram[*]} -X sasl.mechanism=PLAIN
$scram -P -t orders
$mtls -P -t orders
$mtls -P -t orders ${of_bob[*]}
$mtls -P -t orders -X security.protocol=SSL ${trusts[*]}
$mtls -P -t other ${of_bob[*]} ${trusts[*]}
$mtls -G other orders ${of_bob[*]} ${trusts[*]}
$bootstrap -P -t orders ${of_bob[*]} ${trusts[*]}
${scram%:*}:9099 -P -t orders
EOF
        wait "${pids[@]}"
}
# The first two columns of the page's table have the errors.
page_quotes_real_errors() {
        local quote missing=0
        sed -n '/^## Find the client/,/^## /p' "$page" | grep '^| `' | cut -d'|' -f2,3 | grep -o '`[^`]*`' | tr -d '`' >"$scratch/quotes" || return
        while read -r quote; do
                grep -qF -- "$quote" "$scratch/errors" || { echo "no client has printed: $quote" && missing=1; }
        done <"$scratch/quotes"
        return "$missing"
}
follows() {
        millctl kafka denied --since 1s --follow >"$scratch/followed" 2>&1 &
        local pid=$!
        sleep 3 && librdkafka "$mtls" -P -t late -X security.protocol=SSL -X "ssl.ca.location=$applications/bob/cluster/ca.crt" \
                -X "ssl.certificate.location=$applications/bob/user.crt" -X "ssl.key.location=$applications/bob/user.key" &&
                wait_for 30 "the new row" grep 'topic late' "$scratch/followed"
        local status=$?
        kill "$pid"
        return "$status"
}

cluster_up guarded
mtls=$(status 'listeners[1].bootstrapServers') scram=$(status 'listeners[2].bootstrapServers') before=$(processes)
mkdir -p "$applications"
must "the users are ready" millctl wait kafkauser/{ann,bob,eve} kafkatopic/orders --timeout 2m
must "the clients have their settings" eval 'application_with_password ann "$scram" && application_with_password eve "$scram" &&
        application_with_certificate bob "$mtls" && fill orders 1'
check "the daemon's checks and the probes are left out" same '[]' "$(denied | jq -c .)"
check "it says that the log of a new node is short" contains "shorter than --since" <"$scratch/notes"
check "an empty result names what it cannot read" contains "only to a file is not read" <"$scratch/notes"

use_topic
check "it names a missing topic ACL" shows_row '.kafkaUser == "default/ann" and .rule.resource == {type: "topic", name: "orders"}'
check "it names a missing group ACL" shows_row '.user == "User:CN=bob" and .rule == {resource: {type: "group", name: "billing"}, operations: ["Read"]}'
check "its rules end the denials in two rounds" eval 'round && round && contains "ann:write works" <"$scratch/used" && contains "bob:read works" <"$scratch/used"'

misconfigured_clients
for refused in "wrong password" "wrong SASL mechanism" "no SASL login" "failed TLS handshake" "TLS without a TLS listener"; do
        check "it names a $refused" shows_row ".refused == \"$refused\" and .count > 0 and .last and .advice"
done
check "it prints no rule where a deny rule matched" shows_row '.user == "User:eve" and (.advice | test("deny rule")) and .rule == null'
millctl kafka denied 2>&1 | sed 's/^/# /'
check "real clients print the errors that the manual quotes" page_quotes_real_errors
check "--follow shows a later denial" follows
check "it has restarted no node" still_run "$before"

must "a logger becomes quiet" apply cluster_guarded "logger.authorizer.level: WARN"
check "it names a logger that is too quiet" wait_for 90 "the note" says "logs no denials" millctl kafka denied
