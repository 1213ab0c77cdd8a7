#!/bin/bash
# A topic or user has its finalizer before a real Kafka has it, also if the API server refuses the finalizer or the daemon is killed.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/standalone-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

start() { up one "STRIMZI_KAFKA_BOOTSTRAP_SERVERS=$plain"; }
in_kafka() { kcat -L -J -m 20 -b "$plain" | jq -r '.topics[].topic' | sort; }
held() { kubectl get kafkatopics -o json | jq -r '.items[].metadata | select(.finalizers).name' | sort; }
waits() { gets "$1" "any(.status.conditions[]?; .type == \"Ready\" and .status == \"$2\" and (.message | contains(\"finalizer first\")))"; } # RESOURCE STATUS
is_forbidden() { { kubectl label --dry-run=server kafkatopic/orders a=b 2>&1 || true; } | contains "in this place"; }

server_up
at_exit 'all_down; broker_down'
broker_up 4.3.1
check "the CRDs and the daemon's account are there" eval 'established "$crds"/kafka{topics,users}.*.yaml && prepare one "[default]" "" operators && give one'
{ tenant KafkaTopic orders "config: {cleanup.policy: null}" && tenant KafkaUser bob "authentication: {type: scram-sha-512}"; } | kubectl create -f - >/dev/null
check "the daemon starts while a policy refuses finalizers" eval 'forbid default kafka.strimzi.io "kafkatopics, kafkausers" && wait_for 30 "the policy" is_forbidden && start'
check "a topic waits for its finalizer" eval 'waits kafkatopic/orders Unknown && prints_nothing in_kafka'
check "a user gets its Secret, and waits for its finalizer" eval 'waits kafkauser/bob False && kubectl get secret bob'
check "both become ready without the policy" eval 'forbid_no_more && kubectl wait --for=condition=Ready kafkatopic/orders kafkauser/bob --timeout=120s'
check "an option that is null gets a warning" has kafkatopic/orders 'any(.status.conditions[]; .reason == "IgnoredOption")'

down one
for i in {1..200}; do tenant KafkaTopic "t$i" "partitions: 1" "millrace.io/confirm-deletion: 'true'"; done | kubectl create -f - >/dev/null
check "the daemon is killed while it creates 200 topics" eval 'start && wait_for 60 "a topic" eval "in_kafka | grep ^t" && kill -KILL "${pid[one]}"'
down one
note "$(held | wc -l) finalizers, $(in_kafka | wc -l) topics, $(kubectl get kafkatopics | grep -c True) ready"
check "each topic in Kafka has its finalizer" eval 'in_kafka >"$scratch/topics" && prints_nothing comm -23 "$scratch/topics" <(held)'
check "resources that are deleted meanwhile leave no topic" eval 'api DELETE /apis/kafka.strimzi.io/v1/namespaces/default/kafkatopics >/dev/null &&
        start && wait_for 120 "the deletions" prints_nothing in_kafka'
