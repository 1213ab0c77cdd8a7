# A password that a KRaft broker loses in a restart returns by itself. One that was deleted with Kafka's tool does not.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/tenants.sh"

cluster_with_passwords() {
        local listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"
        pool dual 1 "controller, broker"
        kafka_resource "" "" "entityOperator: {userOperator: {}}"
}
configs() { kafka_tool kafka.admin.ConfigCommand "$@"; }
logs_in() { # USER
        printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 "sasl.jaas.config=$(secret "$1" sasl.jaas.config)" >"$scratch/login"
        bootstrap=$(status 'listeners[1].bootstrapServers') kafka_tool org.apache.kafka.tools.TopicCommand --list --command-config "$scratch/login" 2>&1
}
is_refused() { { logs_in "$1" || true; } | contains "Authentication failed"; } # USER
writes_of_alice() { daemon_log | grep -ci 'create password.alice'; }

# Kafka loses alice only if no snapshot has a user, and if its hash map has bob first.
test_restart() {
        local before
        check "bob is ready" put KafkaUser bob "authentication: {type: scram-sha-512}"
        check "bob is deleted" res delete kafkauser bob --timeout=120s
        before=$(processes)
        check "the node restarts" eval 'millctl restart my-cluster-dual-0 && wait_for 180 "the restart" has_restarted "$before" && settled'
        check "Kafka loses alice's password, and millrace writes it again" wait_for 90 "the second write" prints 2 writes_of_alice
        check "alice is ready without an approval" ready kafkauser/alice
        check "alice logs in after the restart" logs_in alice
}

cluster_up with_passwords
must "alice is ready" put KafkaUser alice "authentication: {type: scram-sha-512}"
test_restart
check "Kafka's tool deletes alice's password" configs --alter --entity-type users --entity-name alice --delete-config SCRAM-SHA-512
check "millrace learns that the password was deleted" becomes kafkauser/alice .status.manages.scramNeedsApproval true 120
check "the deleted user waits for an approval" unready kafkauser/alice "no longer has the password of alice"
check "the deleted user cannot log in" is_refused alice
