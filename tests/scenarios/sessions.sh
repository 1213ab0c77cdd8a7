# A connection ends with its password. The logins that this takes cost no message, with Java and with an old and a new librdkafka.
# Without ACLs, the certificate of a deleted user keeps working, and millrace says so.
# worlds: one-host
# needs: nothing
# leaves: nothing
# releases: 3.9.1 4.3.1
# builds: confluent-kafka
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/applications.sh"

newest=$("$MILLRACE_REPOSITORY/tests/stack/confluent-kafka/build")
listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}},
        {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}"

cluster_logins() { # [OPTIONS]
        pool dual 1 "controller, broker"
        kafka_resource "${1:-}" "" "entityOperator: {userOperator: {}}"
        resource KafkaUser ann "authentication: {type: scram-sha-512}"
}
session() { secret ann password | client python3 -B "$worlds/../stack/session.py" "$scram" ann; }
as_bob() {
        echo by-bob | bootstrap=$(status 'listeners[2].bootstrapServers') kcat -P -t old -X security.protocol=ssl -X message.timeout.ms=20000 \
                -X "ssl.ca.location=$scratch/ca/ca.crt" -X "ssl.certificate.location=$scratch/bob/user.crt" -X "ssl.key.location=$scratch/bob/user.key"
}

counts() { # TOPIC [FOLDER-OF-LIBRDKAFKA]
        LD_LIBRARY_PATH=${2:-} client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/$1.pid" "$scratch/counter" -r 50 -X security.protocol=sasl_plaintext \
                -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=ann -X "sasl.password=$(secret ann password)" "$scram" "$1" \
                >"$scratch/$1.acked" 2>"$scratch/$1.log" &
        at_exit "kill -KILL \$(cat $scratch/$1.pid) 2>/dev/null"
}
has_counted() { [ "$(wc -l <"$scratch/$1.acked")" -gt "$2" ]; } # TOPIC NUMBER
is_kept() { read_all "$1" | sort -u | prints_nothing comm -23 <(cut -d' ' -f2 "$scratch/$1.acked" | sort) -; } # TOPIC
java_is_kept() { [ "$(count_of '' read_all java)" -ge "$(accepted ann)" ]; }

cluster_up logins
scram=$(status 'listeners[1].bootstrapServers')
must "the users are ready" eval 'ready kafkauser/ann && put KafkaUser bob "authentication: {type: tls}"'
for name in old new java; do must "the topic $name exists" millctl kafka topics create $name --partitions 1; done
check "the broker wants a new login after an hour" prints 3600000 session

must "a client keeps its certificate" eval 'secret_copy bob "$scratch/bob" && secret_copy my-cluster-cluster-ca-cert "$scratch/ca"'
check "the deletion of its user says how to end its access" says "spec.kafka.authorization" millctl delete kafkauser bob
check "the cluster warns that the certificate still works" warns "deleted users CN=bob still work"
check "the certificate does still work" as_bob

before=$(processes)
must "the spec asks for a login every two seconds" eval 'apply cluster_logins "connections.max.reauth.ms: 2000" &&
        wait_for 120 "the restart" has_restarted "$before" && settled'
check "the spec's value wins" prints 2000 session
must "the clients start" eval 'gcc -std=gnu11 -O2 -o "$scratch/counter" "$worlds/../stack/counter.c" -lrdkafka &&
        applications_start && application_with_password ann "$scram" && writers_start java 1 ann'
counts old
counts new "$newest/lib"
for name in old new; do
        check "the $name librdkafka writes through ten logins" wait_for 120 "its writes" has_counted $name 1000
        check "no write of the $name librdkafka has failed" prints_nothing matching ^failed "$scratch/$name.log"
done
check "the two clients have different libraries" eval 'grep -q "$newest/lib/librdkafka" "/proc/$(<"$scratch/new.pid")/maps" &&
        lacks "$newest" -- cat "/proc/$(<"$scratch/old.pid")/maps"'
writers_noticed_nothing "through its logins" ann

must "the password is replaced" eval 'res delete secret ann && wait_for 30 "the new password" session'
for name in old new; do
        check "the $name librdkafka loses its connection" wait_for 60 "a failed write" grep -q ^failed "$scratch/$name.log"
        check "each acknowledged message of the $name librdkafka can be read" is_kept $name
        kill -KILL "$(<"$scratch/$name.pid")"
done
check "Java loses its connection" wait_for 60 "a failed write" grep -qv accepted "$applications/ann.writes"
check "each acknowledged message of Java can be read" java_is_kept
applications_stop
cluster_down cluster_logins
