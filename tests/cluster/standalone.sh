#!/bin/bash
# Topics and users of an API server, for a Kafka that millrace does not run. The daemon has Strimzi's variables, the rights
# of its installation and no state file. It logs in with SCRAM over TLS.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/../stack/tenants.sh"

tool() { java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" "$@"; }
start() {
        STRIMZI_KAFKA_BOOTSTRAP_SERVERS=$scram STRIMZI_SECURITY_PROTOCOL=SASL_SSL STRIMZI_TLS_TRUSTED_CERTS_SECRET_NAME=trust \
                STRIMZI_SASL_MECHANISM=scram-sha-512 STRIMZI_SASL_USERNAME=operator STRIMZI_SASL_PASSWORD=words-of-the-operator \
                STRIMZI_RESOURCE_LABELS=strimzi.io/cluster=my-cluster STRIMZI_SECRET_PREFIX=kafka- STRIMZI_FULL_RECONCILIATION_INTERVAL_MS=1000 daemon_up
}
versions() { kubectl get kafkatopics,kafkausers,secrets -o 'jsonpath={.items[*].metadata.resourceVersion}'; }
are_settled() { [ "$(metric resources)" -ge "$1" ] && same "$(metric resources)" "$(metric resources_settled)"; }

server_up
broker_up
plain=$bootstrap
check "the CRDs of topics and users are established" established "$crds"/kafka{topics,users}.*.yaml
check "the daemon gets an account in Kubernetes and one in Kafka" eval 'grant_installed_rights &&
        daemon_state=:memory: daemon_config "$directory/daemon.conf" "namespaces: [default]" &&
        configs --alter --user operator --add-config "SCRAM-SHA-512=[password=words-of-the-operator]"'
echo "standalone: {topic_sync: two-way}" >>"$scratch/millraced.yaml"
check "the daemon starts" start

write KafkaTopic orders "partitions: 3" >/dev/null
tenant KafkaTopic foreign "" | sed s/my-cluster/other/ | kubectl apply -f - >/dev/null
check "a KafkaTopic's status names the missing Secret of the trusted CA" unready kafkatopic/orders "create the Secret default/trust with the key ca.crt"
kubectl create secret generic trust "--from-file=$scratch/broker/ca.crt" >/dev/null
check "a KafkaTopic's status says that Kafka denies the daemon access" unready kafkatopic/orders AUTHORIZATION_FAILED
check "the daemon's Kafka user gets its ACLs" tool org.apache.kafka.tools.AclCommand --bootstrap-server "$plain" --add \
        --allow-principal User:operator --operation All --topic '*' --cluster
check "a KafkaTopic becomes ready, and its topic is created in Kafka" eval 'ready kafkatopic/orders && partitions_have orders length 3'
check "a KafkaTopic gets Strimzi's finalizer" gets kafkatopic/orders '.metadata.finalizers == ["strimzi.io/topic-operator"]'
check "a resource with other labels is left alone" has kafkatopic/foreign '.status == null and .metadata.finalizers == null'
check "a change in Kafka reaches the resource" eval 'topics --alter --topic orders --partitions 5 && gets kafkatopic/orders ".spec.partitions == 5"'
check "a topic that a client creates gets a KafkaTopic" eval 'echo x | kcat -P -t auto && ready kafkatopic/auto'
check "a KafkaTopic goes when its topic is deleted in Kafka" eval 'topics --delete --topic auto && goes kafkatopic/auto'

check "a KafkaUser with SCRAM becomes ready" put KafkaUser bob "authentication: {type: scram-sha-512}, $(may All "{resource: {type: group, name: '*'}, operations: [Read]}")"
check "the password in a KafkaUser's Secret lets a client write and read" scram_passes tool "$scram" orders "$scratch/broker/ca.crt" bob "$(secret kafka-bob password)"
before=$(versions)
check "a new daemon settles" eval 'daemon_down; start && wait_for 30 "all resources" are_settled 3 && another_pass'
check "a restarted daemon writes nothing" same "0 $before" "$(metric steps_total) $(versions)"

# --- values that the API server stores, and that the daemon's JSON reader refuses

set_option() { merge "kafkatopic/$1" "{\"spec\": {\"config\": {$2}}}"; } # TOPIC JSON-MEMBERS
check "a topic with a number beyond 64 bits is not ready, and says why" eval 'set_option orders "\"retention.ms\": 9223372036854776000" &&
        unready kafkatopic/orders "retention.ms" && unready kafkatopic/orders "64 bits"'
must "topics get a NUL, a long key and 70 levels" eval 'for name in nul long deep; do write KafkaTopic $name ""; done &&
        ready kafkatopic/nul && ready kafkatopic/long && ready kafkatopic/deep && set_option nul "\"a\": \"\\u0000\"" &&
        set_option long "\"$(printf k%.0s {1..1100})\": 1" && set_option deep "\"a\": $(printf "[%.0s" {1..70})$(printf "]%.0s" {1..70})"'
check "each of them says why it is refused" eval 'unready kafkatopic/nul NUL && unready kafkatopic/long "1024 bytes" && unready kafkatopic/deep levels'
check "another topic becomes ready meanwhile" put KafkaTopic next "partitions: 1"
check "a new daemon takes the other topics" eval 'daemon_down && start && put KafkaTopic next "partitions: 2" && partitions_have next length 2'
check "the refused topics stay in Kafka" eval 'another_pass && partitions_have orders length 5 && partitions_have "nul|long|deep" length 6'
check "the daemon is ready" curl -sf --unix-socket "$scratch/api.sock" http://localhost/readyz
check "a corrected topic becomes ready" eval 'set_option orders "\"retention.ms\": 9223372036854775807" && ready kafkatopic/orders'
check "its number is not rounded" says retention.ms=9223372036854775807 configs --describe --topic orders
check "the refused resources can be deleted" kubectl delete kafkatopic nul long deep next --timeout=60s

for i in 1 2 3 4 5; do tenant KafkaTopic "t$i" ""; done | kubectl apply -f - >/dev/null
check "five more KafkaTopics become ready" kubectl wait --for=condition=Ready kafkatopic/t{1..5} --timeout=120s
daemon_down
kubectl delete kafkatopic/t{1..5} kafkauser/bob --wait=false >/dev/null
check "a user that was deleted without a daemon is revoked" eval 'start && goes kafkauser/bob && configs --describe --entity-type users | prints_nothing matching bob'
check "five KafkaTopics deleted without a daemon wait for confirmation" eval 'unready kafkatopic/t1 confirm-deletion && unready kafkatopic/t2 confirm-deletion'
kubectl annotate kafkatopic/t1 millrace.io/confirm-deletion=true >/dev/null
check "only the confirmed deletion removes its topic" eval 'goes kafkatopic/t1 && partitions_have t1 length 0 && partitions_have t2 length 2'
kubectl patch kafkatopic/t2 --type=merge -p '{"metadata": {"finalizers": null}}' >/dev/null
check "a finalizer that is removed by hand leaves the topic to the next resource" eval 'ready kafkatopic/t2 && partitions_have t2 length 2'
write KafkaUser operator "authentication: {type: scram-sha-512}" >/dev/null
check "a KafkaUser with the name of the daemon's own login is refused" unready kafkauser/operator "itself logs in"
tenant KafkaTopic left "" | sed s/my-cluster/other/ | kubectl apply -f - >/dev/null
kubectl patch kafkatopic/left --subresource=status --type=merge -p '{"status": {"cluster": "default/my-cluster"}}' >/dev/null
kubectl label kafkatopic/left --overwrite strimzi.io/cluster=my-cluster >/dev/null
check "a topic of a deleted managed cluster stays out" unready kafkatopic/left "there is no Kafka my-cluster"

has_no_quota() { lacks producer_byte_rate -- configs --describe --user billing; }
billing_acls() { tool org.apache.kafka.tools.AclCommand --bootstrap-server "$plain" --list --principal User:billing; }
check "a user and its Secret are made by hand" eval 'configs --alter --user billing --add-config producer_byte_rate=1000000 &&
        configs --alter --user billing --add-config "SCRAM-SHA-512=[iterations=5000,password=by-hand]" &&
        kubectl create secret generic kafka-billing --from-literal=password=by-hand'
write KafkaUser billing "authentication: {type: scram-sha-512}, quotas: {}, $(may All)" >/dev/null
check "a hand-made Secret does not stand in for the approval" unready kafkauser/billing "exists in Kafka"
annotate kafkauser billing millrace.io/confirm-first-sync=true >/dev/null
check "a KafkaUser is refused when a hand-made Secret has its name" unready kafkauser/billing "does not belong to this resource"
check "a refused user keeps its quota" eval 'another_pass && configs --describe --user billing | contains producer_byte_rate'
check "a refused user keeps its password in Kafka" eval 'configs --describe --user billing | contains iterations=5000'
check "a refused user gets no ACLs" lacks ALLOW -- billing_acls
kubectl annotate secret kafka-billing millrace.io/resource=KafkaUser/default/billing >/dev/null
check "the user gets its ACLs when the Secret is handed over" eval 'kubectl wait --for=condition=Ready kafkauser/billing --timeout=180s &&
        billing_acls | contains ALLOW'
check "its spec then removes the quota" wait_for 60 "the quota to go" has_no_quota

# --- a topic or user has its finalizer before Kafka has it

in_kafka() { partitions 'early|n[0-9]+' '[.[].topic] | unique[]'; }
held() { kubectl get kafkatopics -o json | jq -r '.items[].metadata | select(.finalizers).name' | sort; }
waits() { soon eval "conditions_of $1 | grep '^Ready $2 .*finalizer first'"; } # RESOURCE STATUS
numbered() { for i in {1..100}; do resource KafkaTopic "n$i" "partitions: 1" "millrace.io/confirm-deletion: 'true'"; done; }

must "a topic and a user arrive, and a policy refuses finalizers" eval 'daemon_down && write KafkaTopic early "partitions: 1" &&
        write KafkaUser early "authentication: {type: scram-sha-512}" &&
        forbid default kafka.strimzi.io "kafkatopics, kafkausers" UPDATE kubectl label kafkatopic/early a=b && start'
check "the topic waits for its finalizer" eval 'waits kafkatopic/early Unknown && prints_nothing in_kafka'
check "the user gets its Secret, and waits for its finalizer" eval 'waits kafkauser/early False && kubectl get secret kafka-early'
check "both become ready without the policy" eval 'forbid_no_more && kubectl wait --for=condition=Ready kafka{topic,user}/early --timeout=180s'
must "the daemon is killed while it creates 100 topics" eval 'daemon_down && numbered | kubectl create -f - && start &&
        soon eval "in_kafka | grep ^n" && daemon_kill'
check "each topic in Kafka has its finalizer" eval 'in_kafka | sort >"$scratch/topics" && prints_nothing comm -23 "$scratch/topics" <(held)'
check "resources that are deleted meanwhile leave no topic" eval 'remove kafkatopic n{1..100} && start && wait_for 60 "the deletions" prints early in_kafka'
check "the log has no password" lacks words-of-the-operator -- cat "$scratch/log"
