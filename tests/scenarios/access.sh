# A client logs in with nothing but the Secret of a KafkaAccess in another namespace, also after the CA has got a new key.
# worlds: one-host installed
# needs: secured
# leaves: changed

access() { # TYPE
        printf '%s\n' --- "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $1, namespace: web},
                spec: {kafka: {name: my-cluster, namespace: default},
                        user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: my-cluster-$1, namespace: default}}}"
}
# Writes each key of the Secret to a file in $scratch/NAME.
fetch() { # NAME
        local key value
        rm -rf "${scratch:?}/$1"
        if on_hosts; then
                h1 rm -rf "/root/$1" && millctl secret get "$1" -n web -o "/root/$1" && cp -r "$(root_of h1)/root/$1" "$scratch/$1"
                return
        fi
        mkdir "$scratch/$1" && kubectl -n web get secret "$1" -o json >"$scratch/secret.json" || return
        while read -r key value; do
                base64 -d <<<"$value" >"$scratch/$1/$key"
        done < <(jq -r '.data | to_entries[] | "\(.key) \(.value)"' "$scratch/secret.json")
}
kcat_is_served() {
        local at=$scratch/tls options message=$RANDOM
        fetch tls || return
        options=(-b "$(<"$at/bootstrap.servers")" -t greetings -X "security.protocol=$(<"$at/security.protocol")"
                -X "ssl.ca.location=$at/ssl.truststore.crt" -X "ssl.certificate.location=$at/ssl.keystore.crt" -X "ssl.key.location=$at/ssl.keystore.key")
        echo "$message" | client timeout 15 kcat "${options[@]}" -P && same "$message" "$(client timeout 15 kcat "${options[@]}" -C -q -e -o -1)"
}
# Kafka 4 refuses the SCRAM of Debian 12's librdkafka.
java_is_served() {
        local at=$scratch/scram key
        fetch scram || return
        for key in security.protocol sasl.mechanism sasl.jaas.config; do echo "$key=$(<"$at/$key")"; done >"$at/client.properties"
        printf '%s\n' ssl.truststore.type=PEM "ssl.truststore.location=$at/ssl.truststore.crt" >>"$at/client.properties"
        bootstrap=$(<"$at/bootstrap.servers") kafka_tool org.apache.kafka.tools.TopicCommand --list --command-config "$at/client.properties" |
                contains greetings
}
replace_ca_key() {
        annotate kafka my-cluster millrace.io/ca-grace-period=0 || return
        if on_hosts; then
                apply echo "{apiVersion: v1, kind: Secret, metadata: {name: my-cluster-cluster-ca, annotations: {strimzi.io/force-replace: 'true'}}}"
        else
                annotate secret my-cluster-cluster-ca strimzi.io/force-replace=true
        fi
}
has_only_new_ca() {
        fetch tls && same 1 "$(grep -c BEGIN "$scratch/tls/ssl.truststore.crt")" &&
                openssl x509 -noout -subject -in "$scratch/tls/ssl.truststore.crt" | contains "cluster-ca v1"
}

on_hosts || must "the application has a namespace" kubectl create namespace web
must "a topic exists" new_topic greetings 1 1
for type in scram tls; do
        must "the KafkaUser of type $type allows access from the namespace web" annotate kafkauser "my-cluster-$type" millrace.io/access-namespaces=web
        must "a KafkaAccess for $type becomes ready" eval 'apply access $type && res wait -n web kafkaaccess/$type --for condition=Ready --timeout 60s'
done
check "kcat sends and reads with the certificate in a KafkaAccess Secret" wait_for 20 "kcat" kcat_is_served
check "Kafka's client logs in with the password in a KafkaAccess Secret" wait_for 20 "the login" java_is_served
check "the KafkaAccess Secret has only the new CA after the CA's key is replaced" eval 'replace_ca_key && wait_for 240 "the new CA" has_only_new_ca && settled'
check "kcat sends and reads with the new CA" wait_for 20 "kcat" kcat_is_served
check "the KafkaAccess Secret is deleted when the user withdraws access" eval 'annotate kafkauser my-cluster-scram millrace.io/access-namespaces- && wait_for 30 "its end" is_absent fetch scram'
