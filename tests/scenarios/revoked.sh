# A user whose label changes loses its access, and a topic keeps its messages. The certificate of a deleted user gets no rights when
# its name returns, also under a new daemon.
# worlds: one-host
# needs: tenants
# leaves: changed
. "$worlds/../stack/tenants.sh"

mtls=$(status 'listeners[1].bootstrapServers')
ann() { tenant KafkaUser ann "authentication: {type: tls}, $(may Write)"; }
topic() { tenant KafkaTopic kept "partitions: 1, replicas: 1"; }
labelled() { { ann && topic; } | sed "s/cluster: my-cluster/cluster: $1/" | res apply -f -; } # CLUSTER
as_ann() {
        echo by-ann | bootstrap=$mtls kcat -P -t orders -X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt" \
                -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key" -X topic.metadata.propagation.max.ms=0 2>&1
}
is_denied() { { as_ann || true; } | contains "uthorization failed"; }
token() { res get kafkauser/ann -o json | jq -er '.status.approvals[0].token'; }

# Otherwise the cluster imports the topic while its resource has another label.
must "the cluster imports no topics" res annotate kafka my-cluster millrace.io/topic-sync=one-way
must "a user and a topic are ready" eval 'labelled my-cluster && ready kafkauser/ann && ready kafkatopic/kept && ready kafkatopic/orders && fill kept 10'
before=$(count_of '' read_all kept)
secret my-cluster-cluster-ca-cert ca.crt >"$scratch/ca.crt"
for name in user.crt user.key; do secret ann $name >"$scratch/$name"; done
must "the user writes" wait_for 20 "the right" as_ann

must "both get the label of another cluster" labelled other
check "the user loses its rights in the first cluster" wait_for 30 "the revocation" is_denied
check "the user then waits for the other cluster" unready kafkauser/ann other
check "the topic keeps its messages" holds kept "$before"
must "both get their label back" labelled my-cluster
check "the user writes again with the same certificate" wait_for 30 "the right" as_ann

must "the user is deleted" res delete kafkauser ann --timeout=60s
must "a new daemon starts" eval 'kill_daemon && settled'
must "a new user gets the name" eval 'ann | res apply -f -'
check "the new user waits for an approval" unready kafkauser/ann "may still be valid"
check "the old certificate has no rights" is_denied
check "the new user is ready after the approval" eval 'res annotate kafkauser ann "millrace.io/approve=$(token)" && ready kafkauser/ann'
