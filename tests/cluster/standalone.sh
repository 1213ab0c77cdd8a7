#!/bin/bash
# Topics and users of an API server, for a Kafka that millrace does not run. The daemon has Strimzi's variables, the rights
# of its installation and no state file. It logs in with SCRAM over TLS.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/standalone-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

client() { sh -c "$1"; }
tool() { java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$broker_libs/*" "$@"; }
start() {
        up one "STRIMZI_KAFKA_BOOTSTRAP_SERVERS=$scram" STRIMZI_SECURITY_PROTOCOL=SASL_SSL STRIMZI_TLS_TRUSTED_CERTS_SECRET_NAME=trust \
                STRIMZI_SASL_MECHANISM=scram-sha-512 STRIMZI_SASL_USERNAME=operator STRIMZI_SASL_PASSWORD=words-of-the-operator \
                STRIMZI_RESOURCE_LABELS=strimzi.io/cluster=my-cluster STRIMZI_SECRET_PREFIX=kafka- STRIMZI_FULL_RECONCILIATION_INTERVAL_MS=1000
}
versions() { kubectl get kafkatopics,kafkausers,secrets -o 'jsonpath={.items[*].metadata.resourceVersion}'; }
metric() { curl -s --unix-socket "$scratch/one/api.sock" http://localhost/metrics | sed -n "s/^millrace_$1 //p"; }
is_settled() { [ "$(metric resources)" -ge "$1" ] && same "$(metric resources)" "$(metric resources_settled)"; }

server_up
at_exit 'all_down; broker_down'
broker_up 4.3.1
check "the CRDs of topics and users are established" established "$crds"/kafka{topics,users}.*.yaml
check "the daemon gets an account in Kubernetes and one in Kafka" eval 'prepare one "[default]" "" operators && give one &&
        configs --alter --user operator --add-config "SCRAM-SHA-512=[password=words-of-the-operator]"'
echo "standalone: {topic_sync: two-way}" >>"$scratch/one/millraced.yaml"
check "the daemon starts" start

write KafkaTopic orders "partitions: 3" >/dev/null
tenant KafkaTopic foreign "" | sed s/my-cluster/other/ | kubectl apply -f - >/dev/null
check "a KafkaTopic's status names the missing Secret of the trusted CA" unready kafkatopic/orders "create the Secret default/trust with the key ca.crt"
kubectl create secret generic trust "--from-file=$scratch/broker/ca.crt" >/dev/null
check "a KafkaTopic's status says that Kafka denies the daemon access" unready kafkatopic/orders AUTHORIZATION_FAILED
check "the daemon's Kafka user gets its ACLs" tool org.apache.kafka.tools.AclCommand --bootstrap-server "$plain" --add \
        --allow-principal User:operator --operation All --topic '*' --cluster
check "a KafkaTopic becomes ready, and its topic is created in Kafka" eval 'ready kafkatopic/orders && has_shape orders "3 1"'
check "a KafkaTopic gets Strimzi's finalizer" gets kafkatopic/orders '.metadata.finalizers == ["strimzi.io/topic-operator"]'
check "a resource with other labels is left alone" has kafkatopic/foreign '.status == null and .metadata.finalizers == null'
check "a change in Kafka reaches the resource" eval 'topics --alter --topic orders --partitions 5 && gets kafkatopic/orders ".spec.partitions == 5"'
check "a topic that a client creates gets a KafkaTopic" eval 'echo x | kcat -P -b "$plain" -t auto && ready kafkatopic/auto'
check "a KafkaTopic goes when its topic is deleted in Kafka" eval 'topics --delete --topic auto && goes kafkatopic/auto'

check "a KafkaUser with SCRAM becomes ready" put KafkaUser bob "authentication: {type: scram-sha-512}, $(may All "{resource: {type: group, name: '*'}, operations: [Read]}")"
check "the password in a KafkaUser's Secret lets a client write and read" scram_passes tool "$scram" orders "$scratch/broker/ca.crt" bob "$(secret kafka-bob password)"
before=$(versions)
check "a new daemon settles" eval 'down one; start && wait_for 30 "all resources" is_settled 3 && sleep 2'
check "a restarted daemon writes nothing" same "0 $before" "$(metric steps_total) $(versions)"

for i in 1 2 3 4 5; do tenant KafkaTopic "t$i" ""; done | kubectl apply -f - >/dev/null
check "five more KafkaTopics become ready" kubectl wait --for=condition=Ready kafkatopic/t{1..5} --timeout=120s
down one
kubectl delete kafkatopic/t{1..5} kafkauser/bob --wait=false >/dev/null
check "a user that was deleted without a daemon is revoked" eval 'start && goes kafkauser/bob && configs --describe --entity-type users | prints_nothing matching bob'
check "five KafkaTopics deleted without a daemon wait for confirmation" eval 'unready kafkatopic/t1 confirm-deletion && unready kafkatopic/t2 confirm-deletion'
kubectl annotate kafkatopic/t1 millrace.io/confirm-deletion=true >/dev/null
check "only the confirmed deletion removes its topic" eval 'goes kafkatopic/t1 && has_shape t1 "" && has_shape t2 "2 1"'
kubectl patch kafkatopic/t2 --type=merge -p '{"metadata": {"finalizers": null}}' >/dev/null
check "a finalizer that is removed by hand leaves the topic to the next resource" eval 'ready kafkatopic/t2 && has_shape t2 "2 1"'
write KafkaUser operator "authentication: {type: scram-sha-512}" >/dev/null
check "a KafkaUser with the name of the daemon's own login is refused" unready kafkauser/operator "itself logs in"
tenant KafkaTopic left "" | sed s/my-cluster/other/ | kubectl apply -f - >/dev/null
kubectl patch kafkatopic/left --subresource=status --type=merge -p '{"status": {"cluster": "default/my-cluster"}}' >/dev/null
kubectl label kafkatopic/left --overwrite strimzi.io/cluster=my-cluster >/dev/null
check "a topic of a deleted managed cluster stays out" unready kafkatopic/left "there is no Kafka my-cluster"

# The spec removes the quota. That shows when a retry has reached Kafka.
has_no_quota() { lacks producer_byte_rate -- configs --describe --user billing; }
billing_acls() { tool org.apache.kafka.tools.AclCommand --bootstrap-server "$plain" --list --principal User:billing; }
check "a user and its Secret are made by hand" eval 'configs --alter --user billing --add-config producer_byte_rate=1000000 &&
        configs --alter --user billing --add-config "SCRAM-SHA-512=[iterations=5000,password=by-hand]" &&
        kubectl create secret generic kafka-billing --from-literal=password=by-hand'
write KafkaUser billing "authentication: {type: scram-sha-512}, quotas: {}, $(may All)" >/dev/null
check "a KafkaUser is refused when a hand-made Secret has its name" unready kafkauser/billing "does not belong to this resource"
check "a KafkaUser's quota is removed although its Secret is refused" wait_for 90 "the quota to go" has_no_quota
check "a refused user keeps its password in Kafka" eval 'configs --describe --user billing | contains iterations=5000'
check "a refused user gets no ACLs" lacks ALLOW -- billing_acls
kubectl annotate secret kafka-billing millrace.io/resource=KafkaUser/default/billing >/dev/null
check "the user gets its ACLs when the Secret is handed over" eval 'kubectl wait --for=condition=Ready kafkauser/billing --timeout=180s &&
        billing_acls | contains ALLOW'
check "the log has no password" lacks words-of-the-operator -- cat "$scratch/one/log"
