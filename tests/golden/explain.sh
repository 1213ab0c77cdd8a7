#!/bin/bash
# explain finds things by a word, and the errors of clients by their text. scenarios/client-config.sh gives it those of real clients.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

explain() { MILLRACE_PLUGINS=$build "$build/millctl" --socket "$scratch/none" explain "$@"; }
finds() { # QUESTION TEXT...
        explain "$1" >"$scratch/said" || echo "'$1' fails"
        for text in "${@:2}"; do tr -s ' \n' ' ' <"$scratch/said" | grep -qF -- "$text" || echo "'$1' does not find: $text"; done
}
causes() { explain "$@" | sed -n 's/^Cause: //p'; }

verdict "a word finds options, fields and reasons" "$(finds retention 'retention.ms, in kafkatopic.spec.config' 'log.retention.hours, in kafka.spec.kafka.config' FIELDS REASONS)"
verdict "a word finds an annotation" "$(finds grace millrace.io/ca-grace-period; finds force-renew strimzi.io/force-renew)"
verdict "an option has its default, and says whether it restarts nodes" "$(
        finds log.retention.hours "A change restarts the nodes. It takes a whole number. Kafka's default is 168."
        finds log.retention.ms 'A change needs no restart')"
verdict "several words, a plural and a setting of Kafka find a field" "$(finds 'super users' kafka.spec.kafka.authorization.superUsers
        finds quotas kafkauser.spec.quotas; finds advertised.listeners advertisedHost; diff <(explain super users) <(explain 'super users'))"
verdict "each field that it finds can be explained" "$(explain -R password | grep -oP '^  \K[a-z0-9]+\.(spec|status)\S*$' | sed -n '1~8p' | while read -r field; do
        errors_of explain "$field"
done)"
verdict "a long list is cut, unless -R asks for all" "$(finds tls 'more; add a word'; explain -R tls | grep 'more; add a word')"
verdict "a word does not match within another" "$(explain -R port | grep metric.reporters)"

while IFS='#' read -r cause error; do
        verdict "it explains: ${error:0:80}" "$(causes "$error" | tr '\n' '|' | grep -vx "[^|]*${cause}[^|]*|"; finds "$error" Cause:)"
done <<'T'
ACL for this topic#org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
consumer group#KafkaError{code=GROUP_AUTHORIZATION_FAILED,val=30,str="FindCoordinator response error: Group authorization failed."}
cluster's CA#SslAuthenticationException: SSL handshake failed Caused by: javax.net.ssl.SSLHandshakeException: PKIX path building failed: sun.security
cluster's CA#%3|1.2|FAIL|rdkafka#producer-1| ssl://h:9093/bootstrap: SSL handshake failed: error:0A000086:SSL routines::certificate verify failed: broker
password is wrong#SASL authentication error: Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-512
has expired#PKIX path validation failed: java.security.cert.CertPathValidatorException: validity check failed
security.protocol#terminated during authentication. This may happen due to: (1) Authentication failed due to invalid credentials with brokers older than 1.0.0
no answer in time#TimeoutException
handshake has failed#SSL handshake failed
cannot reach#kafka.errors.NoBrokersAvailable
got no answer about#org.apache.kafka.common.errors.TimeoutException: Topic orders not present in metadata after 60000 ms.
security.protocol#Bootstrap broker h:9093 (id: -1 rack: null) disconnected
T
verdict "it reads a wrapped log from standard input, and explains each error once" "$(
        { seq 50000; printf 'Not authorized to\r\n  access topics\0\nTopicAuthorizationException UnknownHostException disconnected'; } | causes - | wc -l | grep -vx 2)"
verdict "each phrase leads to its own entry" "$(grep -v '^#' daemon/ctl/client-errors.txt | awk -v RS= -F '\n' '{sub(/^\(general\) /, ""); print $1}' | while read -r line; do
        phrases=${line%%: *}
        causes "a ${phrases##*| }" | grep -qxF "${line#*: }." || echo "$line"
done)"
verdict "an unknown text fails with advice, and is not repeated" "$(explain 'zzz password=CANARY' 2>&1 | tee "$scratch/said" | grep CANARY; grep -L 'kafka denied' "$scratch/said")"
verdict "an empty or endless text is refused" "$(explain ' ' 2>&1 | grep -L 'is empty'; yes 2>/dev/null | explain - 2>&1 | grep -L 'larger than')"
