# Topics and users against a real cluster, checked by kcat and Kafka's own tools. The script defines:
#
#   res ARGUMENT...          millctl or kubectl
#   client COMMAND           a shell with kcat, which keeps files in /tmp
#   tool CLASS ARGUMENT...   one of Kafka's tools
#   $at                      the host name of the brokers
#   $no_wait                 the option with which res does not wait for a deletion, if it is not --wait=false

tenant() { # KIND NAME SPEC [ANNOTATIONS]
        printf '%s\n' --- "apiVersion: kafka.strimzi.io/v1" "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}, annotations: {${4:-}}}" "spec: {$3}"
}
has() { res get "$1" -o json | jq -c "del(.metadata.managedFields) | ., ($2)" | tee /dev/stderr | tail -n 1 | grep -qx true; } # KIND/NAME JQ-TEST
gets() { wait_for 30 "$1" has "$@"; }
ready() { gets "$1" '.status.observedGeneration == .metadata.generation and any(.status.conditions[]?; .type == "Ready" and .status == "True")'; }
unready() { gets "$1" "any(.status.conditions[]?; .status == \"False\" and (.message | contains(\"$2\")))"; } # KIND/NAME WORDS
write() { tenant "$@" | res apply -f -; }
put() { write "$@" && ready "${1,,}/$2"; }
goes() { wait_for 30 "$1 to go" fails res get "$1"; }
secret() { res get secret "$1" -o json | jq -r --arg key "$2" '.data[$key]' | base64 -d; } # NAME KEY
may() { echo "authorization: {type: simple, acls: [{resource: {type: topic, name: ord, patternType: prefix}, operations: [$1]}${2:+, $2}]}"; }

# "PARTITIONS REPLICAS", or nothing.
shape() { client "kcat -L -J -m 20 -b $plain" | jq -r --arg name "$1" '.topics[] | select(.topic == $name) | "\(.partitions | length) \([.partitions[].isrs | length] | min)"'; }
has_shape() { prints "$2" shape "$1"; }
gets_shape() { wait_for 30 "the topic $1" has_shape "$@"; }
configs() { tool kafka.admin.ConfigCommand --bootstrap-server "$plain" "$@"; }
topics() { tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$plain" "$@"; }

# Two brokers. Anonymous clients of the plain listener are super users.
tenants_spec() { # VERSION kraft|zookeeper
        local node='jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}, storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}'
        local brokers='' zookeeper=''
        if [ "$2" = kraft ]; then
                tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], $node"
                tenant KafkaNodePool more "replicas: 1, roles: [broker], $node"
        else
                brokers="replicas: 2, $node," zookeeper="zookeeper: {replicas: 1, $node},"
        fi
        echo "---
{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: my-cluster}, spec: {$zookeeper
  entityOperator: {topicOperator: {reconciliationIntervalMs: 2000}, userOperator: {}},
  kafka: {version: $1, $brokers authorization: {type: simple, superUsers: [ANONYMOUS]},
    config: {auto.create.topics.enable: false, offsets.topic.replication.factor: 1, min.insync.replicas: 1},
    listeners: [{name: plain, port: 9092, type: internal, tls: false},
      {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
      {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}]}}}"
        tenant KafkaTopic orders "partitions: 2, replicas: 1, config: {retention.ms: 7200000, min.cleanable.dirty.ratio: '0.50'}"
}

# While the former resource is being deleted, a host refuses the write and an API server applies it to the former one.
replaces() { write KafkaTopic "$@" && has "kafkatopic/$1" '.metadata.deletionTimestamp == null'; } # NAME SPEC

try_topics() {
        local long id
        long=$(printf 'x%.0s' {1..249})
        check "a topic from the cluster's own file is ready" ready kafkatopic/orders
        check "Kafka has it" gets_shape orders "2 1"
        check "messages go in" client "seq 500 | kcat -P -b $plain -t orders"
        check "more partitions and replicas, other options" put KafkaTopic orders "partitions: 3, replicas: 2, config: {segment.ms: 600000}"
        check "the replicas are in sync" gets_shape orders "3 2"
        check "the move ends" gets kafkatopic/orders '.status.replicasChange == null'
        check "Kafka has only the new option, and no throttle" eval 'same segment.ms=600000 "$(configs --describe --topic orders | awk "/sensitive=/ {print \$1}")"'
        check "the messages are there" eval 'same 500 "$(client "kcat -C -q -e -b $plain -t orders" | wc -l)"'
        # From here on the list of topics is so large that the daemon compares digests of it.
        for id in {1..25}; do tenant KafkaTopic "filler-$id" "partitions: 1, replicas: 1"; done | res apply -f - >/dev/null
        check "25 more topics are listed twice" eval 'ready kafkatopic/filler-25 && sleep 5'
        check "a tool changes an option" configs --alter --topic orders --add-config retention.ms=3600000
        check "the resource follows" gets kafkatopic/orders '.spec.config == {"retention.ms": 3600000, "segment.ms": 600000}'
        check "a tool creates a topic" topics --create --topic by.tool --partitions 4
        check "it gets a resource" gets kafkatopic/by.tool '.spec.partitions == 4 and .status.topicId != null'
        { tenant KafkaTopic "$long" "" && tenant KafkaTopic upper "topicName: Upper_Case" &&
                tenant KafkaTopic twin "topicName: by_tool" && tenant KafkaTopic typo "config: {retention.mss: 1}"; } | res apply -f - >/dev/null
        check "of one batch, a name of 249 characters and one in upper case work" eval "ready kafkatopic/$long && ready kafkatopic/upper"
        check "a_b beside a.b is refused" unready kafkatopic/twin collides
        check "an unknown option is named" unready kafkatopic/typo retention.mss
        check "resources are deleted" res delete kafkatopic twin typo "$long" --timeout=120s
        check "their topic is gone" gets_shape "$long" ""
        id=$(res get kafkatopic/upper -o json | jq .status.topicId)
        check "a deletion begins" res delete kafkatopic upper "${no_wait:---wait=false}"
        check "the resource is created again at once" wait_for 30 "its name" replaces upper "topicName: Upper_Case, partitions: 2"
        check "it has a new topic" eval 'gets kafkatopic/upper ".status.topicId | . != null and . != $id" && gets_shape Upper_Case "2 1"'
        check "a tool deletes a topic" topics --delete --topic by.tool
        check "its resource goes" goes kafkatopic/by.tool
}

# kubectl exec can lose its standard input when that ends at once, so the content is part of the command.
give_file() { client "echo $(secret "$1" "$2" | base64 -w0) | base64 -d >/tmp/$2"; } # SECRET KEY
as_ann() { # KCAT-OPTIONS
        client "echo by-ann | timeout 60 kcat $* -t orders -b $at:9094 -X security.protocol=ssl -X ssl.ca.location=/tmp/ca.crt \
                -X ssl.certificate.location=/tmp/user.crt -X ssl.key.location=/tmp/user.key -X topic.metadata.propagation.max.ms=0" 2>&1
}
is_denied() { { "$@" || true; } | contains "uthorization failed"; }
as_bob() { # JAAS
        echo by-bob | tool "$producer_class" --bootstrap-server "$at:9095" --topic orders --sync --producer-property security.protocol=SASL_PLAINTEXT \
                --producer-property sasl.mechanism=SCRAM-SHA-512 --producer-property "sasl.jaas.config=$1" 2>&1
}
is_out() { { as_bob "$1" || true; } | contains "Authentication failed"; }

try_users() {
        local first second name n=0
        check "a user with a certificate may write" put KafkaUser ann "authentication: {type: tls}, $(may Write)"
        give_file my-cluster-cluster-ca-cert ca.crt
        for name in user.crt user.key; do give_file ann $name; done
        check "ann writes" wait_for 10 "the right" as_ann -P
        check "ann cannot read" is_denied as_ann -C -e
        check "she may do all but write" put KafkaUser ann "authentication: {type: tls}, $(may All "{type: deny, resource: {type: topic, name: orders}, operations: [Write]}")"
        check "ann reads" wait_for 10 "the right" eval 'as_ann -C -e | contains by-ann'
        check "ann cannot write" is_denied as_ann -P
        check "a user with a password and quotas" put KafkaUser bob "authentication: {type: scram-sha-512}, $(may Write),
                quotas: {producerByteRate: 1000000, consumerByteRate: 2000000, requestPercentage: 55, controllerMutationRate: 1.5}"
        first=$(secret bob sasl.jaas.config)
        check "bob writes with the generated password" as_bob "$first"
        for name in 'Zoë Ünal' 'spiffe://example.org/ns/a/sa/b' 'CN=Doe\, Jo,O=a\+b'; do
                check "a user named $name" put KafkaUser "odd-$((++n))" "authentication: {type: tls-external}, $(may Read), quotas: {requestPercentage: 7}" "millrace.io/username: '$name'"
        done
        configs --describe --entity-type users >"$scratch/users" 2>&1
        for name in producer_byte_rate=1000000 consumer_byte_rate=2000000 request_percentage=55 controller_mutation_rate=1.5 \
                "'spiffe://example.org/ns/a/sa/b'" "'CN=Doe\\, Jo,O=a\\+b'"; do
                check "Kafka's quotas have $name" contains "$name" <"$scratch/users"
        done
        printf '%s\n' '{apiVersion: v1, kind: Secret, metadata: {name: mine}, stringData: {word: "a \"b\" \\c"}}' | sed '1i ---' | res apply -f - >/dev/null
        check "bob gets a given password" put KafkaUser bob "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: mine, key: word}}}}, $(may Write)"
        second=$(secret bob sasl.jaas.config)
        check "it works" as_bob "$second"
        check "the old one does not" is_out "$first"
        check "both users are deleted" res delete kafkauser ann bob --timeout=120s
        check "ann is out" wait_for 10 "the revocation" is_denied as_ann -C -e
        check "bob is out" is_out "$second"
        check "his Secret is gone" goes secret/bob
}

try_tenants() { # VERSION
        plain=$at:9092 producer_class=org.apache.kafka.tools.ConsoleProducer
        [[ $1 != 3.* ]] || producer_class=kafka.tools.ConsoleProducer
        try_topics
        try_users
}
