#!/bin/bash
# What a new resource gets when its spec says nothing, and that a value in the spec wins. Text from a file controls no terminal.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
cd "$scratch" || exit

resource() { # KIND NAME SPEC [ANNOTATIONS]
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: ${of:-c}}, annotations: {${4:-}}}, spec: {$3}}"
}
scram='{name: in, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}'
cluster() { # [FIELDS-OF-KAFKA [FIELDS-OF-POOL [ANNOTATIONS]]]
        resource KafkaNodePool p "replicas: 3, roles: [controller, broker], storage: {type: ephemeral}, ${2:-}"
        resource Kafka c "kafka: {version: 4.3.2, listeners: [${listeners:-$scram}], ${1:-}}" "${3:-}"
}
connect() { # [FIELDS]
        resource KafkaConnect w "version: 4.3.2, replicas: 1, bootstrapServers: 'c-kafka-bootstrap:9093', ${1:-}" "strimzi.io/use-connector-resources: 'true'"
}
bridge() { resource KafkaBridge b "bootstrapServers: 'k.example:9092', ${1:-}" "${2:-}"; } # [FIELDS [ANNOTATIONS]]

plan() { "$build/millctl" --socket /nowhere plan --platform "${platform:-kubernetes}" -f - "$@" 2>&1; }
manifests() { plan -o manifests; }
objects() { manifests | awk -v RS='---\n' "/\\nkind: $1\\n/ && /\\n  name: ${2:-}/"; } # KIND [START-OF-NAME]
shows() { # NAME PATTERN [ABSENT-PATTERN]: in the standard input, as one line
        local text
        text=$(tr -s ' \n' ' ')
        verdict "$1" "$(grep -qP -- "$2" <<<"$text" && ! grep -qP -- "${3:-^$}" <<<"$text" || cut -c1-3000 <<<"$text ")"
}

# --- data

committed='isolation.level=read_committed'
shows "sinks read only committed messages" "consumer.$committed" < <(connect | manifests)
shows "a bridge reads only committed messages" "kafka.consumer.$committed" < <(bridge | manifests)
shows "the spec's isolation level wins" =read_uncommitted "$committed" < <(connect "config: {consumer.isolation.level: read_uncommitted}" | manifests)

history() { # OPTION TOPIC-FIELDS
        cluster && connect && of=w resource KafkaConnector d "class: Source, config: {$1: past}" && resource KafkaTopic past "$2"
}
for option in schema.history.internal.kafka.topic database.history.kafka.topic; do
        shows "a topic in $option does not expire" "retention.ms.*KafkaConnector/default/d" < <(history $option "config: {retention.ms: 1000}" | plan)
done
shows "a history gets no second partition" "partitions.*KafkaConnector/default/d" < <(history $option "partitions: 2" | plan)
shows "another topic may expire" past KafkaConnector/default/d\ keeps < <(history topic "config: {retention.ms: 1000}" | plan)
shows "the topic _schemas stays compacted" "cleanup.policy.*schema registry" \
        < <({ cluster && resource KafkaTopic s "topicName: _schemas, config: {cleanup.policy: delete}"; } | plan)

zones='podAntiAffinity: preferredDuring.* topologyKey: topology.kubernetes.io/zone'
shows "pods prefer different zones, and get no rack" "$zones" broker.rack < <(cluster | manifests)
shows "the spec's anti-affinity wins" StatefulSet "$zones" < <(cluster "" "template: {pod: {affinity: {podAntiAffinity: {}}}}" | manifests)

# --- access

private='networking.gke.io/load-balancer-type: Internal'
balanced() { # CONFIGURATION [FIELDS-OF-KAFKA [FIELDS-OF-POOL]]
        listeners="{name: out, port: 9094, type: loadbalancer, tls: true, configuration: {$1}}" cluster "${@:2}" | objects Service | grep -c "$private"
}
shows "brokers are as private as their bootstrap" '^4 ' < <(balanced "bootstrap: {annotations: {$private}}")
shows "all Services are as private as one broker" '^4 ' < <(balanced "brokers: [{broker: 1, annotations: {$private}}]")
shows "a pool's template takes no private annotation away" '^4 ' < <(balanced "" "template: {perPodService: {metadata: {annotations: {$private}}}}" \
        "template: {perPodService: {metadata: {annotations: {a: b}}}}")
shows "a broker's own value wins" '^3 ' < <(balanced "bootstrap: {annotations: {$private}}, brokers: [{broker: 1, annotations: {${private/In/Ex}}}]")
shows "no Service is private unasked" '^0 ' < <(balanced "")

shows "a SCRAM client logs in again each hour" 'in-9093.scram-sha-512.connections.max.reauth.ms=3600000' < <(cluster | manifests)
shows "the spec's time of a session wins" reauth.ms=0 reauth.ms=3600000 < <(cluster "config: {connections.max.reauth.ms: 0}" | manifests)

login='authentication: {type: plain, username: u, passwordSecret: {secretName: s, password: p}}'
from() { echo "from: $(printf -- '- namespaceSelector: matchLabels: kubernetes.io/metadata.name: %s ' "${@:2}")ports: - port: $1"; } # PORT NAMESPACE...
shows "a bridge with a login admits only its namespace" "$(from 8080 default)" < <(bridge "$login" | objects NetworkPolicy)
shows "its health port stays open" '- ports: - port: 8081' < <(bridge "$login" | objects NetworkPolicy)
shows "an annotation names other namespaces" "$(from 8080 default edge)" < <(bridge "$login" "millrace.io/allowed-namespaces: edge" | manifests)
shows "the plan says whom the bridge admits" "only namespace default" < <(bridge "$login" | plan)
shows "a bridge without a login admits all" StatefulSet NetworkPolicy < <(bridge | manifests)
shows "a wrong namespace is refused" '"a b" is not a namespace' < <(bridge "$login" "millrace.io/allowed-namespaces: a b" | plan)
jmx='jmxOptions: {authentication: {type: password}}'
shows "JMX admits only the cluster's namespace" "$(from 9999 default)" < <(cluster "$jmx" | objects NetworkPolicy)
shows "the JMX of workers does so too" "$(from 9999 default)" < <(connect "$jmx" | objects NetworkPolicy)
shows "an annotation opens JMX to a namespace" "$(from 9999 default watch)" < <(cluster "$jmx" "" "millrace.io/jmx-namespaces: watch" | manifests)
shows "on hosts, the plan says whom JMX admits" 'jmx[^;]*10.1.0.0/16' < <(cluster "$jmx" "" "millrace.io/jmx-networks: 10.1.0.0/16" | platform=rhel-baremetal plan)

property='jvmOptions: {javaSystemProperties: [{name: db.password, value: CANARY}]}'
shows "a password among the options is in no ConfigMap" launch db.password < <(connect "config: {db.password: CANARY}" | objects ConfigMap)
shows "a password for Java is in no ConfigMap" 'option @\S*/java.options' db.password < <(connect "$property" | objects ConfigMap)
shows "on hosts, Java gets it from a file" 'File \S*/java.options' ' - .?-Ddb.password' < <(connect "$property" | platform=rhel-baremetal manifests)

super_user() { cluster "authorization: {type: simple, superUsers: ['$1']}" | objects ConfigMap; }
for name in 'CORP\admin' 'CORP\\admin'; do
        shows "the super user $name keeps one backslash" 'super.users=\S*User:CORP\\\\admin' < <(super_user "$name")
done

# --- clients

shows "node ports have a certificate for the machines" 'out-9094.ssl.keystore.location=\S*/machines-out.pem' \
        < <(listeners='{name: out, port: 9094, type: nodeport, tls: true}' cluster | manifests)

# --- input

shows "JSON may escape an emoji" 'topic e' error \
        < <({ cluster >c.yaml && echo '{"apiVersion": "kafka.strimzi.io/v1", "kind": "KafkaTopic", "metadata": {"name": "e",
                "labels": {"strimzi.io/cluster": "c"}, "annotations": {"a": "\ud83d\ude00"}}}'; } | plan -f c.yaml)
shows "aliases count towards the size of a file" 'more than 4 MiB once its aliases are copied' \
        < <(printf 'a: &a %s\nb: [%s]\n' "$(printf x%.0s {1..50000})" "$(printf '*a,%.0s' {1..100})" | plan)
shows "an integer is not rounded" 9223372036854776001 < <({ cluster && resource KafkaTopic t "config: {retention.ms: 9223372036854776001}"; } | plan)
shows "control characters are escaped" 'a\S+b\S+c' '[\x1b\x9b]' < <(connect 'config: {"a\e[2Jb\x9bc": 1}' | manifests)
