# Java, confluent-kafka and kcat connect with nothing but the files of client-config. The kept files still work after a new password,
# a renewed certificate and a new CA, and explain knows what the clients print with the former ones.
# worlds: one-host
# needs: nothing
# leaves: changed
# builds: confluent-kafka

python=$("$worlds/../stack/confluent-kafka/build")/bin/python
files=$scratch/clients
listeners="{name: tls, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}},
        {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}"

cluster_with_logins() {
        local rules="authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Read, Write]},
                {resource: {type: group, name: shop, patternType: prefix}, operations: [Read]}]}"
        pool dual 1 "controller, broker"
        kafka_resource "offsets.topic.replication.factor: 1" "authorization: {type: simple}"
        resource KafkaTopic orders "partitions: 1, replicas: 1"
        resource KafkaUser shop "authentication: {type: scram-sha-512}, $rules"
        resource KafkaUser till "authentication: {type: tls}, $rules"
}

# The clients run outside the host, so they see its directory under another path.
write_once() { # USER
        millctl client-config "$1" --dir "/root/$1" --path "$files/$1" && ln -sfn "$(root_of h1)/root/$1" "$files/$1"
}
keep_current() { # USER
        rm -r "${files:?}/$1" || return
        echo "OPTIONS=--owner daemon --path $files/$1" >"$(root_of h1)/etc/millrace/client-config-$1.env" &&
                h1 systemctl enable --now "millrace-client-config@$1" && ln -s "$(root_of h1)/var/lib/millrace-clients/$1" "$files/$1"
        wait_for 60 "the files of $1" test -e "$files/$1/librdkafka.properties"
}

java_clients() { # NAME:VERB...
        client java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dmax.block.ms=60000 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" \
                "$MILLRACE_REPOSITORY/tests/stack/Refused.java" "$files" "$@" 2>&1 | tee "$scratch/java"
}
java_works() { same 2 "$(java_clients {shop,till}/client:write | grep -c ' works$')" || { cat "$scratch/java" && false; }; }
# shellcheck disable=SC2120
confluent() { client "$python" "$MILLRACE_REPOSITORY/tests/stack/confluent-kafka/round-trip.py" "$@"; } # [FILE]
with_variables() ( # USER
        set -a
        # shellcheck source=/dev/null
        . "$files/$1/client.env" && confluent
)
kcat_as() { client timeout 30 kcat -F "$files/$1/librdkafka.properties" "${@:2}"; } # NAME ARGUMENT...
kcat_works() { local message=$RANDOM && echo "$message" | kcat_as till -P -t orders && same "$message" "$(kcat_as till -C -t orders -q -e -o -1)"; }
clients_work() { # WHEN
        check "Java writes with a password and with a certificate, $1" java_works
        check "confluent-kafka writes and reads with a password, $1" confluent "$files/shop/librdkafka.properties"
        check "confluent-kafka writes and reads with a certificate from client.env, $1" with_variables till
        check "kcat writes and reads with a certificate, $1" kcat_works
}
is_explained() { { "${@:2}" 2>&1 || :; } | tee "$scratch/error" | millctl explain - | contains "$1" || { cat "$scratch/error" && false; }; } # CAUSE CMD...

changes() { wait_for 120 "a new $1" eval "! cmp $files/$1 $files/former-$1"; } # USER/FILE
has_only_new_ca() { # USER
        same 1 "$(grep -c BEGIN "$files/$1/ca.crt")" && openssl x509 -noout -subject -in "$files/$1/ca.crt" | contains "cluster-ca v1"
}
replace_ca() {
        annotate kafka my-cluster millrace.io/ca-grace-period=0 && annotate secret my-cluster-cluster-ca strimzi.io/force-replace=true &&
                wait_for 420 "the new CA" eval 'has_only_new_ca shop && has_only_new_ca till' && settled
}

cluster_up with_logins
mkdir -p "$files"
must "the users are ready" millctl wait kafkauser/{shop,till} kafkatopic/orders --timeout 2m
must "client-config writes the files" eval 'write_once shop && write_once till'
check "only their owner can read them" prints_nothing find "$files"/{shop,till}/ -perm /077
clients_work "with new files"
check "the distribution's kcat is refused with a password, as its file says" is_explained "librdkafka before 2.6.1" kcat_as shop -L -m 3
check "explain knows librdkafka's missing ACL" is_explained "no ACL for this topic" kcat_as till -C -t other -e
check "Java reads in its group" eval 'sed "\$a group.id=shop-java" "$files/shop/client.properties" >"$files/reader.properties" &&
        java_clients reader:read shop/client:read | contains "reader:read works"'
check "explain knows Java's missing ACL" is_explained "no ACL for this consumer group" cat "$scratch/java"

must "the files are kept current" eval 'keep_current shop && keep_current till'
for name in shop till; do cp -rL "$files/$name" "$files/former-$name"; done
must "a password and a certificate are renewed" eval 'res delete secret shop && annotate secret till strimzi.io/force-renew=true'
check "the kept files get the new password" changes shop/client.env
check "the kept files get the new certificate" changes till/user.pem
check "explain knows Java's former password" is_explained "password is wrong or old" java_clients former-shop/client:write
must "the kept files get a new cluster CA" replace_ca
clients_work "after the renewals"
check "explain knows Java's former CA" is_explained "lacks the cluster's CA" java_clients former-till/client:write
check "explain knows librdkafka's former CA" is_explained "lacks the cluster's CA" \
        kcat_as till -X "ssl.ca.location=$files/former-till/ca.crt" -L -m 3
