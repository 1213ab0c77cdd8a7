#!/bin/bash
# (u) N topics and N users from files, for a cluster of one node on this host. Half of the users have certificates and half have
# passwords. No API server takes part, and the daemon's state is on disk.
. "$(dirname "$0")/lib.sh"

n=${1:-10000} half=$((${1:-10000} / 2))
per_file=1000

cluster() {
        cat <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: both, labels: {strimzi.io/cluster: many}}
		spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}, jvmOptions: {-Xmx: 1g}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: many}
		spec:
		  entityOperator: {topicOperator: {}, userOperator: {}}
		  kafka:
		    version: 3.9.1
		    authorization: {type: simple}
		    listeners: [{name: scram, port: 9092, type: internal, tls: true, authentication: {type: scram-sha-512}}]
		    config: {log.index.size.max.bytes: 4096}
	YAML
}

has_settled() { [ "$(metric millrace_resources_settled)" = "$1" ]; } # RESOURCES
anonymous() { awk '/^RssAnon/ {printf "%.2f", $2 / 1024}' "/proc/$(systemctl show -P MainPID millraced)/status"; } # MiB

# Sets $took to the seconds from the first file until all have settled.
add() { # topic|tls|scram NUMBER
        local at start expected=$(($(metric millrace_resources_settled) + $2))
        for ((at = 0; at < $2; at += per_file)); do
                "$bench/tenants-load" - print "$1" "$at" $((at + per_file < $2 ? at + per_file : $2)) many >"$resources/.$1-$at.yaml"
        done
        start=$EPOCHREALTIME
        for ((at = 0; at < $2; at += per_file)); do
                mv "$resources/.$1-$at.yaml" "$resources/$1-$at.yaml"
        done
        until_true 900 has_settled "$expected" || die "$(metric millrace_resources_settled) of $expected resources have settled"
        took=$(difference "$start" "$EPOCHREALTIME")
}

cluster | place many.yaml >/dev/null
until_true 30 millctl get kafka many >/dev/null 2>&1 && millctl wait kafka/many --timeout=5m >/dev/null || die "the cluster does not come up"
# A pool does not count as settled.
until_true 60 has_settled $(($(metric millrace_resources) - 1)) || die "the cluster does not settle"

add scram $half
figure_against "(u) $half SCRAM users, beside PBKDF2 alone" "$took" s "$("$bench/tenants-load" - hash $half $half)" 1.2 0
add tls $half
figure_above "(u) users with EC keys a second, $half" "$(rate $half "$took")" "" $strimzi_certificates 20
add topic "$n"
figure_above "(u) topics a second, $n" "$(rate "$n" "$took")" "" $strimzi_topics 1
sleep 70 # until the daemon has returned freed memory
figure "(u) RssAnon, $n topics and $n users" "$(anonymous)" MiB 64

start=$EPOCHREALTIME expected=$(metric millrace_resources_settled)
systemctl restart millraced
until_true 900 has_settled "$expected" || die "the resources do not settle after a restart"
told "(u) start beside $((2 * n)) to all settled" "$(difference "$start" "$EPOCHREALTIME")" s
figure "(u) its steps" "$(metric millrace_steps_total)" "" 0
# The cluster goes first, so the deletion of its topics and users needs no confirmation.
take_down many
rm "$resources"/{topic,tls,scram}-*.yaml
