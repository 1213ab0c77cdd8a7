# Topics and users, as kcat and Kafka's Java clients see them.
# worlds: one-host installed
# needs: tenants
# leaves: changed
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/applications.sh"

mtls=$(status 'listeners[1].bootstrapServers') scram=$(status 'listeners[2].bootstrapServers')
admin() { applications_ask "$1" admin "${@:2}"; } # VERB ARGUMENT...
# The number of partitions, and the fewest replicas that one has in sync.
sizes='[length, (map(.isrs | length) | min)]'
is_deleted() { partitions_get "$1" length 0; } # TOPIC
# While the former resource is being deleted, a host refuses the write and an API server applies it to the former one.
replaces() { write KafkaTopic "$@" && has "kafkatopic/$1" '.metadata.deletionTimestamp == null'; } # NAME SPEC

test_topics() {
        local id
        check "a topic from the cluster's own file is ready" ready kafkatopic/orders
        check "Kafka has the topic of the cluster's file" partitions_get orders "$sizes" "[2,1]"
        check "the topic of the cluster's file takes messages" fill orders 250
        check "a topic is ready with more partitions and replicas, and other options" \
                put KafkaTopic orders "partitions: 3, replicas: 2, config: {segment.ms: 600000}"
        check "the new replicas are in sync" partitions_get orders "$sizes" "[3,2]"
        check "the topic's status shows no replicasChange after the change" gets kafkatopic/orders '.status.replicasChange == null'
        check "Kafka has only the topic's new option, and no throttle" wait_for 10 "the options" prints segment.ms=600000 admin options orders
        check "the changed topic has its messages" holds orders 500
        # From here on the list of topics is so large that the daemon compares digests of it.
        for id in {1..25}; do tenant KafkaTopic "filler-$id" "partitions: 1, replicas: 1"; done | res apply -f - >/dev/null
        check "the last of 25 more topics becomes ready" ready kafkatopic/filler-25
}

test_both_directions() {
        local long id no_wait=--wait=false
        ! on_hosts || no_wait=--no-wait
        long=$(printf 'x%.0s' {1..249})
        check "Kafka's admin client changes a topic's option" admin set orders retention.ms 3600000
        check "a KafkaTopic follows a change made with Kafka's admin client" gets kafkatopic/orders '.spec.config == {"retention.ms": 3600000, "segment.ms": 600000}'
        check "Kafka's admin client creates a topic" admin create by.tool 4
        check "a topic created with Kafka's admin client gets a KafkaTopic" gets kafkatopic/by.tool '.spec.partitions == 4 and .status.topicId != null'
        { tenant KafkaTopic "$long" "" && tenant KafkaTopic upper "topicName: Upper_Case" &&
                tenant KafkaTopic twin "topicName: by_tool" && tenant KafkaTopic typo "config: {retention.mss: 1}"; } | res apply -f - >/dev/null
        check "topics with a name of 249 characters and one in upper case become ready" eval "ready kafkatopic/$long && ready kafkatopic/upper"
        check "a topic a_b beside a.b is refused" unready kafkatopic/twin collides
        check "a KafkaTopic's status names an unknown option" unready kafkatopic/typo retention.mss
        check "refused and working KafkaTopics are deleted" res delete kafkatopic twin typo "$long" --timeout=120s
        check "the topic of a deleted resource is gone" is_deleted "$long"
        id=$(res get kafkatopic/upper -o json | jq .status.topicId)
        check "the deletion of a KafkaTopic begins" res delete kafkatopic upper "$no_wait"
        check "a deleted KafkaTopic is created again at once" wait_for 30 "its name" replaces upper "topicName: Upper_Case, partitions: 2"
        check "a recreated KafkaTopic gets a new topic in Kafka" \
                eval 'gets kafkatopic/upper ".status.topicId | . != null and . != $id" && partitions_get Upper_Case "$sizes" "[2,1]"'
        check "Kafka's admin client deletes a topic" admin delete by.tool
        check "the KafkaTopic goes when Kafka's admin client deletes its topic" goes kafkatopic/by.tool
}

as_ann() { # KCAT-OPTION...
        echo by-ann | bootstrap=$mtls kcat "$@" -t orders -X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt" \
                -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key" -X topic.metadata.propagation.max.ms=0 2>&1
}
is_denied() { { "$@" || true; } | contains "uthorization failed"; }
# Kafka 4 refuses the SCRAM of Debian 12's librdkafka.
gets_answer() { wait_for 10 "the answer" prints "$2" applications_ask send "$1" orders; } # APPLICATION OUTCOME
has_quota() { wait_for 10 "the quota" says "$1" admin quotas; }

test_users() {
        local name n=0
        check "a user with a certificate and the right to write is ready" put KafkaUser ann "authentication: {type: tls}, $(may Write)"
        secret my-cluster-cluster-ca-cert ca.crt >"$scratch/ca.crt"
        for name in user.crt user.key; do secret ann $name >"$scratch/$name"; done
        check "a user with the Write right can produce" wait_for 10 "the right" as_ann -P
        check "a user who may only write cannot read" is_denied as_ann -C -e
        check "a user with all rights and a rule that denies Write is ready" \
                put KafkaUser ann "authentication: {type: tls}, $(may All "{type: deny, resource: {type: topic, name: orders}, operations: [Write]}")"
        check "a user with all rights reads" wait_for 10 "the right" eval 'as_ann -C -e | contains by-ann'
        check "a rule that denies Write stops a user with all rights" is_denied as_ann -P
        check "a user with a password and quotas is ready" put KafkaUser bob "authentication: {type: scram-sha-512}, $(may Write),
                quotas: {producerByteRate: 1000000, consumerByteRate: 2000000, requestPercentage: 55, controllerMutationRate: 1.5}"
        check "a user writes with the generated password" eval 'application_with_password bob "$scram" && gets_answer bob accepted'
        cp "$applications"/{bob,former}.properties
        for name in 'Zoë Ünal' 'spiffe://example.org/ns/a/sa/b' 'CN=Doe\, Jo,O=a\+b'; do
                check "a user named $name is ready" \
                        put KafkaUser "odd-$((++n))" "authentication: {type: tls-external}, $(may Read), quotas: {requestPercentage: 7}" "millrace.io/username: '$name'"
        done
        check "Kafka has the four quotas of a user" has_quota \
                "{user=bob} {consumer_byte_rate=2000000.0, controller_mutation_rate=1.5, producer_byte_rate=1000000.0, request_percentage=55.0}"
        for name in spiffe://example.org/ns/a/sa/b 'CN=Doe\, Jo,O=a\+b'; do
                check "Kafka has the quota of $name" has_quota "{user=$name} {request_percentage=7.0}"
        done
        printf '%s\n' --- '{apiVersion: v1, kind: Secret, metadata: {name: mine}, stringData: {word: "a \"b\" \\c"}}' | res apply -f - >/dev/null
        check "a user is ready with a password from a Secret" \
                put KafkaUser bob "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: mine, key: word}}}}, $(may Write)"
        check "a user writes with the password from a Secret" eval 'application_with_password bob "$scram" && gets_answer bob accepted'
        check "a user's former password no longer works" gets_answer former locked-out
        check "two users are deleted" res delete kafkauser ann bob --timeout=120s
        check "a deleted user's certificate has no rights" wait_for 10 "the revocation" is_denied as_ann -C -e
        check "a deleted user's password no longer works" gets_answer bob locked-out
        check "a deleted user's Secret is gone" goes secret/bob
}

test_files_of_a_host() {
        local i file
        check "a user for a local application is ready" put KafkaUser app "authentication: {type: scram-sha-512}"
        check "millctl writes a user's files for an account" ctl secret get app -o /srv/app --owner daemon
        check "a user's files belong to the given account, and only it can read them" same "daemon 700 daemon 600" "$(h1 stat -c '%U %a' /srv/app /srv/app/password | xargs)"

        setting "file_grace_seconds: 0"
        file=$(root_of h1)/etc/millrace/resources.d/topics.yaml
        for i in 1 2 3 4 5; do tenant KafkaTopic "f$i" ""; done >"$file.new" && mv "$file.new" "$file"
        check "topics from a resource file are ready" eval 'ready kafkatopic/f1 && ready kafkatopic/f5'
        rm "$file"
        check "the topics of a removed file wait for a confirmation" eval 'unready kafkatopic/f1 confirm-deletion && partitions_have f1 "$sizes" "[1,1]"'
        check "millctl annotates the topics of a removed file to confirm their deletion" ctl annotate kafkatopic f1 f2 f3 f4 f5 millrace.io/confirm-deletion=true
        check "a topic of a removed file is deleted after the confirmation" is_deleted f5
        check "the cluster settles after the changes of topics and users" settles
}

must "the Java clients start" eval 'applications_start && application_anonymous admin "$bootstrap"'
test_topics
test_users
test_both_directions
if on_hosts; then
        test_files_of_a_host
else
        check "the cluster is deleted" kubectl delete kafka my-cluster --timeout=240s
        check "the finalizers of topics and users do not outlive the cluster" kubectl delete kafkatopics,kafkausers --all --timeout=120s
        check "the daemon has never crashed" daemon_never_crashed
fi
