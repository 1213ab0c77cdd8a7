# A user whose label changes loses its access, and a topic keeps its messages. The certificate of a deleted user gets no rights when
# its name returns, also under a new daemon. A user moves into a second cluster and back.
# worlds: one-host
# needs: tenants
# leaves: cluster
. "$worlds/../stack/tenants.sh"

ann() { tenant KafkaUser ann "authentication: {type: tls}, $(may Write)"; }
kept() { tenant KafkaTopic kept "partitions: 1, replicas: 1"; }
labelled() { { ann && kept; } | sed "s/cluster: my-cluster/cluster: $1/" | res apply -f -; } # CLUSTER
save() { # CLUSTER
        secret "$1-cluster-ca-cert" ca.crt >"$scratch/$1-ca.crt" && secret ann user.crt >"$scratch/$1.crt" && secret ann user.key >"$scratch/$1.key"
}
as_ann() { # [CLUSTER TOPIC]
        local at=$scratch/${1:-my-cluster}
        echo by-ann | bootstrap=$(field "kafka/${1:-my-cluster}" '.status.listeners[1].bootstrapServers') kcat -P -t "${2:-orders}" \
                -X security.protocol=ssl -X "ssl.ca.location=$at-ca.crt" -X "ssl.certificate.location=$at.crt" -X "ssl.key.location=$at.key" \
                -X topic.metadata.propagation.max.ms=0 -X message.timeout.ms=5000 2>&1
}
second() {
        local listeners="${plain_listener/9092/9192}, {name: mtls, port: 9194, type: internal, tls: true, authentication: {type: tls}}"
        {
                pool second 1 "controller, broker"
                kafka_resource "" "authorization: {type: simple}" "entityOperator: {topicOperator: {}, userOperator: {}}"
                resource KafkaTopic ordered "partitions: 1, replicas: 1"
        } | sed s/my-cluster/second/g
}
is_denied() { { as_ann "$@" || true; } | contains "uthorization failed"; } # as as_ann
token() { res get kafkauser/ann -o json | jq -er '.status.approvals[0].token'; }

# Otherwise the cluster imports the topic while its resource has another label.
must "the cluster imports no topics" res annotate kafka my-cluster millrace.io/topic-sync=one-way
must "a user and a topic are ready" eval 'labelled my-cluster && ready kafkauser/ann && ready kafkatopic/kept && ready kafkatopic/orders && fill kept 10'
before=$(count_of '' read_all kept)
must "the user writes" eval 'save my-cluster && wait_for 20 "the right" as_ann'
must "a second cluster is applied" apply second

must "both get the label of another cluster" labelled other
check "the user loses its rights in the first cluster" wait_for 30 "the revocation" is_denied
check "the user then waits for the other cluster" unready kafkauser/ann other
check "the topic keeps its messages" holds kept "$before"
must "both get their label back" labelled my-cluster
check "the user writes again with the same certificate" wait_for 30 "the right" as_ann

must "the user is deleted" res delete kafkauser ann --timeout=60s
must "a new daemon starts" eval 'settled 300 second && kill_daemon && settled'
must "a new user gets the name" eval 'ann | res apply -f -'
check "the new user waits for an approval" unready kafkauser/ann "may still be valid"
check "the old certificate has no rights" is_denied
check "the new user is ready after the approval" eval 'res annotate kafkauser ann "millrace.io/approve=$(token)" && ready kafkauser/ann'

must "the user moves into the second cluster" eval 'save my-cluster && ann | sed s/my-cluster/second/ | res apply -f - && ready kafkatopic/ordered'
check "the user writes there with a certificate of that cluster" wait_for 60 "the right" eval 'save second && as_ann second ordered'
check "its former certificate has no rights in the first cluster" is_denied
must "the user moves back" eval 'ann | res apply -f -'
check "it waits, because its former certificate is still valid" unready kafkauser/ann "may still be valid"
check "it has lost its rights in the second cluster" wait_for 30 "the revocation" is_denied second ordered
must "the scenario's resources are deleted" eval 'res delete kafkauser/ann kafkatopic/kept --timeout 2m && delete second'
