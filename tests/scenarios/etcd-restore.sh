# A restore of etcd deletes no message, revives no user and replaces no password, under a running daemon and under a new one.
# Each approval then does what it shows.
# worlds: pods
# needs: nothing
# leaves: changed
. "$worlds/../stack/tenants.sh"

cluster_restored() { # DEFAULT-RETENTION
        local listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"
        pool dual 1 "controller, broker"
        kafka_resource "log.retention.check.interval.ms: 500, log.initial.task.delay.ms: 0, log.retention.ms: $1" \
                "authorization: {type: simple, superUsers: [ANONYMOUS]}"
}
generated="authentication: {type: scram-sha-512}, $(may Write)"
chosen="authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: mine, key: word}}}}, $(may Write)"
choose() { kubectl create secret generic mine "--from-literal=word=$1" --dry-run=client -o yaml | kubectl apply -f -; } # PASSWORD
has_password() { same "$2" "$(secret "$1" password)"; } # USER PASSWORD
# Kafka 4 refuses the SCRAM of Debian 12's librdkafka.
log_in() { # USER PASSWORD
        printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 \
                "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"$1\" password=\"$2\";" >"$scratch/login"
        bootstrap=$scram kafka_tool org.apache.kafka.tools.TopicCommand --list --command-config "$scratch/login" 2>&1
}
logs_in() { log_in "$@" | contains orders; }
is_refused() { { log_in "$@" || true; } | contains "Authentication failed"; }
token() { kubectl get "$1" -o json | jq -er --arg words "$2" '.status.approvals[]? | select(.loss | contains($words)) | .token'; } # KIND/NAME WORDS
asks() { wait_for 90 "an approval of $1" token "$@"; }
approve() { annotate "$1" "millrace.io/approve=$(token "$@")"; } # as token
# The topic "brief" loses its message when Kafka has checked the retention.
keeps_all() { fill brief 1 && wait_for 30 "Kafka's check" holds brief 0 && holds orders 100 && holds plain 100 && holds late 100; }
restore() { "$kube/kube" restore "$MILLRACE_STACK" "$scratch/etcd" && wait_for 60 "the API server" kubectl get --raw /readyz; }

destroys_nothing() { # WHEN
        check "$1, the old retention of a topic waits" asks kafkatopic/orders "retention.ms: -1 → 2000"
        check "$1, the old default of the broker waits" asks kafka/my-cluster "log.retention.ms=-1"
        check "$1, the deleted user waits" asks kafkauser/bob "no longer has the password and ACLs"
        check "$1, the old password from a Secret waits" asks kafkauser/eve "may be newer"
        check "$1, all messages stay" keeps_all
        check "$1, the deleted user cannot log in" is_refused bob "$bob"
        check "$1, the newer generated password works" logs_in ann "$ann_new"
        check "$1, the newer password from a Secret works" logs_in eve the-second-long-password
}

# The broker has "-1" in its file.
cluster_up restored -1
scram=$(status 'listeners[1].bootstrapServers')
must "the older state is applied" eval '{ cluster_restored 2000 && tenant KafkaTopic orders "config: {retention.ms: 2000}" && tenant KafkaTopic plain "" &&
        tenant KafkaTopic brief "config: {retention.ms: 1}" && tenant KafkaUser ann "$generated" && tenant KafkaUser bob "$generated" &&
        tenant KafkaUser eve "$chosen"; } | kubectl apply -f - && choose the-first-long-password'
must "the older state is in force" eval 'kubectl wait --for=condition=Ready kafkatopics,kafkausers --all --timeout=120s && settled &&
        gets kafka/my-cluster ".status.specifiedRetention[\"log.retention.ms\"] == [\"2000\"]"'
ann_old=$(secret ann password) bob=$(secret bob password)
must "etcd is saved" "$kube/kube" backup "$MILLRACE_STACK" "$scratch/etcd"

must "topics and the broker get an unlimited retention" eval 'settle apply cluster_restored -1 && put KafkaTopic orders "config: {retention.ms: -1}" &&
        put KafkaTopic late "config: {retention.ms: -1}"'
must "the broker's retention comes from its file alone" \
        kafka_tool kafka.admin.ConfigCommand --entity-type brokers --entity-name 0 --alter --delete-config log.retention.ms
must "the topics take messages" eval 'fill orders 100 && fill plain 100 && fill late 100'
must "a user is deleted, and two get new passwords" eval 'kubectl delete kafkauser/bob secret/ann --timeout=60s && choose the-second-long-password &&
        wait_for 60 "the chosen password" has_password eve the-second-long-password &&
        wait_for 60 "a new password" eval "secret ann password | grep -vx -e $ann_old" && ready kafkauser/ann && ready kafkauser/eve'
ann_new=$(secret ann password)

must "etcd is restored under the daemon" restore
destroys_nothing "under a running daemon"
check "a running daemon puts its newer generated password back into the Secret" wait_for 60 "the Secret" has_password ann "$ann_new"

must "etcd is restored again, and a new daemon starts" eval 'daemon_kill && restore && daemon_up'
destroys_nothing "under a new daemon"
check "a user whose generated password Kafka refuses is not ready, and says what to do" unready kafkauser/ann "delete the Secret ann for a new one"
before=$(processes)
check "the broker's next file keeps the newer retention" \
        wait_for 30 "the file" eval 'node_file my-cluster-dual-0 server.properties | grep -x log.retention.ms=-1'
check "the messages stay when the broker starts again" eval 'kubectl delete pod my-cluster-dual-0-0 &&
        wait_for 120 "a restart" has_restarted "$before" && wait_for 120 "the broker" holds orders 100 && keeps_all'

check "a deleted Secret gives a new password without an approval" eval 'kubectl delete secret ann &&
        wait_for 60 "a new password" eval "secret ann password | grep -vx -e $ann_old" && ready kafkauser/ann && logs_in ann "$(secret ann password)"'
check "the approved password replaces the newer one" eval 'approve kafkauser/eve "may be newer" && ready kafkauser/eve && logs_in eve the-first-long-password'
check "the approved user logs in again" eval 'approve kafkauser/bob "no longer has" && ready kafkauser/bob && logs_in bob "$bob"'
check "the approved retention of a topic deletes only its messages" eval 'approve kafkatopic/orders retention.ms &&
        wait_for 60 "the deletion" holds orders 0 && holds plain 100'
check "the approved default deletes the messages of a topic without its own retention" eval 'approve kafka/my-cluster log.retention.ms &&
        wait_for 90 "the deletion" holds plain 0 && holds late 100'
