#!/bin/bash
# A spec that cannot work gets a warning, and one that works gets none. The real jars of Kafka, of Strimzi's OAuth library and of
# Prometheus' agent then read the same options, and must start or fail as each case says.
# shellcheck disable=SC2016
# level: gate-code
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build

resource() { echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: c}, ${4:-}}, spec: {$3}}"; }
kafka() { # LISTENER-FIELDS [FIELDS]
        resource KafkaNodePool p 'replicas: 3, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi}'
        resource Kafka c "kafka: {version: 4.3.2, listeners: [{name: apps, port: 9093, type: internal, $1}], ${2:-}}"
}
connect() { resource KafkaConnect c "version: 4.3.2, replicas: 1, bootstrapServers: '${servers:-a:9092}', $1" 'annotations: {strimzi.io/use-connector-resources: "true"}'; }
map_of() { jq -cn '[$ARGS.positional[] | capture("(?<key>[^=]*)=(?<value>.*)"; "p")] | from_entries' --args "$@"; } # KEY=VALUE...
plan() { "$build/millctl" plan --platform kubernetes -f - "$@" 2>&1; }

warns() { # PATTERN|- WHAT: of the spec on the standard input
        local output found
        output=$(plan) || { verdict "$2" "$output"; return; }
        found=$(grep 'warning: ' <<<"$output" | grep -vE 'default.replication.factor|expects no issuer|Kafka lacks|ANONYMOUS|CVE-|are unchecked')
        if [ "$1" = - ]; then
                verdict "no warning: $2" "$found"
        else
                verdict "a warning: $2" "$(grep -qE -- "$1" <<<"$found" && ! grep secret-1 <<<"$output" || echo "no $1 in: $found")"
        fi
}
for_real() { # KIND starts|fails LINE...
        printf '%s\n' "${@:3}" >"$scratch/$checks.$1"
        echo "$scratch/$checks.$1 $2" >>"$scratch/expected"
}

# --- custom listeners

listener() { # starts|fails PATTERN OPTION...
        warns "$2" "listener ${*:3}" < <(kafka "tls: false, authentication: {type: custom, sasl: true, listenerConfig: $(map_of "${@:3}")}" "${fields:-}")
        [ -n "${fields:-}" ] || for_real listener "$1" "${@:3}"
}
modules=org.apache.kafka.common.security
plain() { listener "$1" "$2" sasl.enabled.mechanisms=PLAIN "plain.sasl.jaas.config=$3"; }
module="$modules.plain.PlainLoginModule"
plain starts - "$module required user_a=\"secret-1\";"
plain starts - "$module REQUIRED user_a='a;b c' user_b=word /* c */ ;"
plain fails semicolon "$module required user_a=\"secret-1\""
plain fails 'word required' "$module user_a=\"secret-1\";"
plain fails 'name="value"' "$module required user_a=\"secret-1\" user_b;"
plain fails 'name="value"' "$module required user_a=a:b;"
plain fails 'name="value"' "$module required user_a=1234;"
plain starts "write $module" "$modules.scram.ScramLoginModule required;"
plain fails 'follows' "$module required user_a=\"a\"; $module required;"
plain fails "write $module" "$modules.PlainLoginModule required user_a=\"a\";"
plain fails JndiLoginModule 'com.sun.security.auth.module.JndiLoginModule required;'
plain starts 'has no user' "$module required username=\"a\" password=\"secret-1\";"
listener fails 'set plain.sasl.jaas.config' sasl.enabled.mechanisms=PLAIN "sasl.jaas.config=$module required user_a=\"a\";"
listener fails 'set sasl.enabled.mechanisms' "plain.sasl.jaas.config=$module required user_a=\"a\";"
listener starts 'write PLAIN' sasl.enabled.mechanisms=plain "plain.sasl.jaas.config=$module required user_a=\"a\";"
fields='jvmOptions: {javaSystemProperties: [{name: java.security.auth.login.config, value: /mnt/j}]}' listener starts - sasl.enabled.mechanisms=PLAIN
warns - "a config provider has the JAAS text" < <(kafka 'tls: false, authentication: {type: custom, sasl: true,
        listenerConfig: {sasl.enabled.mechanisms: PLAIN, plain.sasl.jaas.config: "${strimzifile:/mnt/a:b}"}}')
warns 'set sasl to true' "SASL options without sasl" < <(kafka 'tls: true, authentication: {type: custom, listenerConfig: {sasl.enabled.mechanisms: PLAIN}}')
warns 'set tls to true' "client certificates without TLS" < <(kafka 'tls: false, authentication: {type: custom, listenerConfig: {ssl.client.auth: required}}')
warns 'write required' "a wrong ssl.client.auth" < <(kafka 'tls: true, authentication: {type: custom, listenerConfig: {ssl.client.auth: "true"}}')

server=http://127.0.0.1:8080
bearer="$modules.oauthbearer.OAuthBearerLoginModule required"
of_kafka=(sasl.enabled.mechanisms=OAUTHBEARER "oauthbearer.sasl.jaas.config=$bearer;" "oauthbearer.sasl.oauthbearer.jwks.endpoint.url=$server/keys"
        "oauthbearer.sasl.server.callback.handler.class=$modules.oauthbearer.OAuthBearerValidatorCallbackHandler")
allows() { echo "jvmOptions: {javaSystemProperties: [{name: org.apache.kafka.sasl.oauthbearer.allowed.urls, value: '$1'}]}"; }
with_keys() { kafka "tls: false, authentication: {type: custom, sasl: true, listenerConfig: $(map_of "$@")}"; } # OPTION...
warns - "the URL of the keys is not listed" < <(with_keys "${of_kafka[@]}")
verdict "a broker may read the keys that its listener names" \
        "$(with_keys "${of_kafka[@]}" | plan -o manifests | grep -F -- "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=$server/keys" >/dev/null || echo "the property is missing")"
listener fails allowed.urls "${of_kafka[@]/%keys/keys?key=a}"
fields=$(allows "$server/other") listener fails allowed.urls "${of_kafka[@]}"
fields=$(allows "$server/other,$server/keys") listener starts - "${of_kafka[@]}"

# --- Strimzi's OAuth library

oauth() { # starts|fails PATTERN JAAS-OPTIONS
        listener "$1" "$2" sasl.enabled.mechanisms=OAUTHBEARER \
                oauthbearer.sasl.server.callback.handler.class=io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler \
                "oauthbearer.sasl.jaas.config=$bearer ${subject-unsecuredLoginStringClaim_sub=\"a\"} oauth.config.id=\"c$checks\" $3;"
}
keys="oauth.jwks.endpoint.uri=\"$server/keys\"" issuer="oauth.valid.issuer.uri=\"$server\"" asks="oauth.introspection.endpoint.uri=\"$server/i\""
oauth starts - "$keys $issuer"
oauth starts - "$asks oauth.check.issuer=\"false\" oauth.client.id=\"k\" oauth.client.secret=\"secret-1\""
subject='' oauth fails unsecuredLoginStringClaim_sub "$keys $issuer"
oauth fails 'both oauth.jwks.endpoint.uri and oauth.introspection' "$keys $asks $issuer"
oauth fails 'neither oauth.jwks' "$issuer"
oauth fails 'did you mean oauth.jwks.endpoint.uri' "${keys/uri/url} $issuer"
oauth fails 'false oauth.access.token.is.jwt' "$keys $issuer oauth.access.token.is.jwt=\"false\""
oauth fails 'no oauth.valid.issuer.uri' "$keys"
oauth fails 'no oauth.client.id' "$keys $issuer oauth.check.audience=\"true\""
oauth fails 'no oauth.username.claim' "$keys $issuer oauth.fallback.username.claim=\"a\""
oauth fails 'no oauth.fallback.username.claim' "$keys $issuer oauth.fallback.username.prefix=\"a\""
oauth fails 'both oauth.server.bearer' "$asks $issuer oauth.client.id=\"k\" oauth.server.bearer.token=\"secret-1\""
oauth fails 'both oauth.server.bearer' "$keys $issuer oauth.client.id=\"k\" oauth.server.bearer.token=\"secret-1\""
oauth fails 'an http URL' "$keys $issuer oauth.ssl.endpoint.identification.algorithm=\"\""
oauth fails 'not 60 above' "$keys $issuer oauth.jwks.refresh.seconds=\"600\""
oauth fails 'must be a URL' "${keys/http:\/\//} $issuer"
oauth fails 'must be a URI' "$keys oauth.valid.issuer.uri=\"a b\""
oauth fails 'true or false' "$keys $issuer oauth.fail.fast=\"off\""
oauth fails 'a number' "$keys $issuer oauth.read.timeout.seconds=\"5s\""
fields="template: {kafkaContainer: {env: [{name: OAUTH_VALID_ISSUER_URI, value: '$server'}]}}" oauth starts - "$keys"

typed() { warns "$1" "the type oauth with $2" < <(kafka "tls: true, authentication: {type: oauth, validIssuerUri: '$server', jwksEndpointUri: '$server/k', $2}" "${3:-}"); }
typed - 'userNameClaim: a, fallbackUserNameClaim: b'
typed 'both jwksEndpointUri and introspectionEndpointUri' "introspectionEndpointUri: '$server/i', clientId: k, clientSecret: {secretName: s, key: k}"
typed 'fallbackUserNameClaim and no userNameClaim' 'fallbackUserNameClaim: b'
typed 'tlsTrustedCertificates and an http URL' 'tlsTrustedCertificates: [{secretName: s, certificate: ca.crt}]'
typed 'tokenEndpointUri must be a URL' 'enablePlain: true, tokenEndpointUri: id.example.org/token'

# --- clients

client() { # starts|fails PATTERN OPTION...
        warns "$2" "client ${*:3}" < <(connect "authentication: {type: custom, sasl: true, config: $(map_of "${@:3}")}")
        for_real client "$1" "${@:3}"
}
scram="sasl.jaas.config=$modules.scram.ScramLoginModule required username=\"a\""
client starts - sasl.mechanism=SCRAM-SHA-512 "$scram password=\"secret-1\";"
client starts - sasl.mechanism=PLAIN "$scram password=\"secret-1\";"
client fails semicolon sasl.mechanism=SCRAM-SHA-512 "$scram password=\"secret-1\""
client starts 'username and password' sasl.mechanism=SCRAM-SHA-512 "$scram;"
client fails 'set sasl.jaas.config' sasl.mechanism=PLAIN
client fails 'login module for GSSAPI' "$scram password=\"secret-1\";"
client fails sasl.login.callback.handler.class sasl.mechanism=OAUTHBEARER "sasl.jaas.config=$bearer clientId=\"a\";"
client fails allowed.urls sasl.mechanism=OAUTHBEARER "sasl.jaas.config=$bearer clientId=\"a\" clientSecret=\"b\";" \
        "sasl.login.callback.handler.class=$modules.oauthbearer.OAuthBearerLoginCallbackHandler" "sasl.oauthbearer.token.endpoint.url=$server/t"
token() {
        client "$1" "$2" sasl.mechanism=OAUTHBEARER "sasl.jaas.config=$bearer $3;" \
                sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
}
endpoint="oauth.token.endpoint.uri=\"$server/t\"" id='oauth.client.id="a"' secret='oauth.client.secret="secret-1"'
token starts - "$endpoint $id $secret"
token fails 'neither oauth.token.endpoint.uri' "$id $secret"
token fails 'neither oauth.client.id' "$endpoint $secret"
token fails 'other credential' "$endpoint $id"
token fails 'no oauth.password.grant.password' "$endpoint $id oauth.password.grant.username=\"u\""
token fails 'below 60' "$endpoint $id $secret oauth.max.token.expiry.seconds=\"30\""
token fails reserved "$endpoint $id $secret oauth.sasl.extension.auth=\"a\""
warns 'maxTokenExpirySeconds below 60' "a client of the type oauth" < <(connect "authentication: {type: oauth, tokenEndpointUri: '$server', clientId: a,
        clientSecret: {secretName: s, key: k}, maxTokenExpirySeconds: 59}")

address() { # starts|fails PATTERN LIST
        warns "$2" "bootstrapServers $3" < <(servers=$3 connect '')
        for_real client "$1" "bootstrap.servers=$3" security.protocol=PLAINTEXT
}
address starts - 'PLAINTEXT://127.0.0.1:9092, [::1]:9092'
address fails '127.0.0.2 does not end with a port' 127.0.0.1:9092,127.0.0.2
address fails port 127.0.0.1:90920
address fails port http://127.0.0.1:9092/

advertises() { warns "$1" "a listener with $2" < <(kafka "tls: false, configuration: {$2}"); }
advertises - 'advertisedHostTemplate: "2001:db8::{nodeId}"'
advertises 'k-0.example.com:9094; .* without a port' 'advertisedHostTemplate: "k-{nodeId}.example.com:9094"'
advertises 'broker 1 at the host 0.0.0.0' 'brokers: [{broker: 1, advertisedHost: 0.0.0.0}]'

# --- authorizers

authorizer() { # starts|fails PATTERN CLASS OPTION...
        warns "$2" "authorizer ${*:3}" < <(kafka 'tls: true, authentication: {type: tls}' \
                "authorization: {type: custom, authorizerClass: $3}, config: $(map_of "${@:4}")")
        for_real authorizer "$1" "authorizer.class.name=$3" "${@:4}"
}
strimzi=io.strimzi.kafka.oauth.server
keycloak=("$strimzi.authorizer.KeycloakAuthorizer" "principal.builder.class=$strimzi.OAuthKafkaPrincipalBuilder"
        "strimzi.authorization.token.endpoint.uri=$server/t" strimzi.authorization.client.id=k)
authorizer starts - org.apache.kafka.metadata.authorizer.StandardAuthorizer
authorizer fails 'no class' kafka.security.auth.SimpleAclAuthorizer
authorizer fails 'no class' StandardAuthorizer
authorizer starts - "${keycloak[@]}"
authorizer starts - "${keycloak[@]:0:2}" "oauth.token.endpoint.uri=$server/t" oauth.client.id=k
authorizer fails principal.builder.class "${keycloak[0]}" "${keycloak[@]:2}"
authorizer fails token.endpoint.uri "${keycloak[@]:0:2}" "${keycloak[3]}"
authorizer fails client.id "${keycloak[@]:0:3}"
authorizer fails delegate.class.name "$strimzi.OAuthSessionAuthorizer"
of_keycloak="authorization: {type: keycloak, clientId: k, tokenEndpointUri: '$server/t'}"
warns 'a listener of the type oauth' "Keycloak without tokens" < <(kafka 'tls: true, authentication: {type: tls}' "$of_keycloak")
typed - 'clientId: k' "$of_keycloak"
warns 'url must be a URL' "OPA without a URL" < <(kafka 'tls: true, authentication: {type: tls}' 'authorization: {type: opa, url: "opa:8181"}')

super_user() { # PATTERN AUTHENTICATION NAME [FIELDS]
        warns "$1" "the super user $3 with $2 ${4:-}" < <(kafka "tls: true, authentication: {type: $2}" "authorization: {type: simple, superUsers: ['$3']}, ${4:-}")
}
super_user - tls 'CN=a,O=b\, c'
super_user - scram-sha-512 admin
super_user - tls admin 'config: {principal.builder.class: com.example.Builder}'
super_user - scram-sha-512 CN=c-tool,O=io.strimzi
super_user 'CN=admin .* remove' scram-sha-512 CN=admin
super_user 'add the prefix' tls admin
super_user blanks tls 'CN=a, O=b'
super_user wildcard tls '*'
super_user 'adds User:' tls User:CN=a
both() { # NAME AUTHENTICATION
        kafka 'tls: true, authentication: {type: tls}}, {name: b, port: 9094, type: internal, tls: true, authentication: {type: scram-sha-512}' \
                "authorization: {type: simple, superUsers: ['$1']}"
        resource KafkaUser admin "authentication: {type: $2}"
}
warns - "a super user in the form of its KafkaUser" < <(both admin scram-sha-512)
warns 'remove the prefix' "CN= for a KafkaUser with a password" < <(both CN=admin scram-sha-512)
warns 'add the prefix' "no CN= for a KafkaUser with a certificate" < <(both admin tls)

# --- rules for metrics

exporter='metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: m, key: k}}}'
with_rules() { echo "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: m}, data: $(map_of "k=$1")}" && "${@:2}"; } # RULES CMD...
rules() { # starts|fails PATTERN RULES
        warns "$2" "rules $3" < <(with_rules "$3" kafka 'tls: false' "$exporter")
        for_real rules "$1" "$3"
}
rules starts - '{lowercaseOutputName: true, includeObjectNames: ["a:*", "*:type=b,*"], rules: [{pattern: "a<type=(.+), (?<n>[^(]+)(?:x)\\d{2}>", name: $1, labels: {a: "$2", b: }}]}'
rules starts - '{rules: [{pattern: "[]a]\\Q(\\E\\p{L}*?", help: }]}'
rules fails 'labels must be a map' '{rules: [{pattern: a, name: b, labels: }]}'
rules fails 'labels.a must be a text' '{rules: [{pattern: a, name: b, labels: {a: 0.5}}]}'
rules fails 'need a name' '{rules: [{pattern: a, help: b}]}'
rules fails 'needs a pattern' '{rules: [{name: b}]}'
rules fails 'rules must be a list' '{rules: }'
rules fails 'must be a map' '{rules: [a]}'
rules fails 'without quotes' '{lowercaseOutputName: "true"}'
rules fails 'a number' '{startDelaySeconds: 5s}'
rules fails 'includeObjectNames\[0\]' '{includeObjectNames: ["kafka.server.*"]}'
rules fails hostPort '{hostPort: "127.0.0.1:9999"}'
rules fails jmxUrl '{jmxUrl: b}'
rules starts - '{jmxUrl: "", includeObjectNames: ["a:*"], whitelistObjectNames: }'
rules starts - '{rules: [{pattern: a, name: n, labels: {a: y}}]}'
rules fails 'without quotes' '{ssl: "false"}'
rules fails 'one document' $'{}\n---\n{}'
for pattern in 'a(b' '[a' '*' 'a{b}' 'a\\y'; do rules fails 'not a regular expression' "{rules: [{pattern: \"$pattern\"}]}"; done
rules starts 'uses \$2' '{rules: [{pattern: "(a)", name: b_$2}]}'
verdict "a node gets no rules that end its JVM" "$(with_rules '{rules: [ruin]}' kafka 'tls: false' "$exporter" | plan -o manifests | grep -e '\[ruin\]' -e ^error)"

reporters() { with_rules '{}' connect "$exporter, config: {metric.reporters: com.example.A, producer.metric.reporters: com.example.B}" | plan -o manifests; }
verdict "workers with their own reporters keep JmxReporter" "$(diff <(reporters | grep -c '^ *[a-z.]*metric.reporters=com.example.[AB],org.*JmxReporter$') - <<<2)"
# The fingerprint is that of the same spec without JmxReporter in its file.
verdict "JmxReporter restarts no worker" "$(reporters | grep -o 'fingerprint: .\{16\}' | diff - <(echo fingerprint: fc8d3d4feae86552))"

# --- mirrors

mirror() { # PATTERN SOURCE-CONNECTOR [CHECKPOINT-CONNECTOR [SOURCE-CLUSTER [FIELDS]]]
        warns "$1" "a mirror with ${*:2}" < <(resource KafkaMirrorMaker2 m "version: 4.3.2, replicas: 1,
                target: {alias: b, bootstrapServers: 'b:9092', groupId: m, configStorageTopic: a, offsetStorageTopic: b, statusStorageTopic: c},
                mirrors: [{source: {alias: a, bootstrapServers: 'a:9092', config: {${4:-}}}, sourceConnector: {config: {$2}},
                        checkpointConnector: {config: {${3:-}}}, ${5:-}}]")
}
mirror - 'producer.override.max.request.size: 9, producer.max.request.size: 9, consumer.fetch.max.bytes: 9, replication.factor: -1' 'sync.group.offsets.enabled: true'
mirror 'set producer.override.max.request.size' 'max.request.size: 9'
mirror 'set producer.override.compression.type' 'target.cluster.producer.compression.type: lz4'
mirror 'set consumer.auto.offset.reset' 'consumer.override.auto.offset.reset: latest'
mirror 'source.config: .* set consumer.fetch.max.bytes' '' '' 'consumer.fetch.max.bytes: 9'
mirror 'only the checkpointConnector' 'sync.group.offsets.enabled: true'
mirror 'did you mean sync.topic.acls.enabled' 'sync.topic.acl.enable: false'
policy() { mirror "$1" "replication.policy.class: $2" "replication.policy.class: $2"; }
policy - org.apache.kafka.connect.mirror.IdentityReplicationPolicy
policy 'no class' IdentityReplicationPolicy
policy 'no class' org.apache.kafka.connect.mirror.IdentityPolicy
mirror 'whole number' 'refresh.topics.interval.seconds: 1m'
mirror - 'offset-syncs.topic.location: target'
mirror 'differ in offset-syncs.topic.location' 'offset-syncs.topic.location: target' 'offset-syncs.topic.location: source'
mirror 'differ in replication.policy.separator' '' 'replication.policy.separator: _'
mirror 'false emit.checkpoints.enabled' '' 'emit.checkpoints.enabled: false'
connector() { # starts|fails PATTERN Source|Checkpoint OPTION...
        local class=org.apache.kafka.connect.mirror.Mirror$3Connector
        warns "$2" "connector ${*:3}" < <(connect '' && resource KafkaConnector m "class: $class, config: $(map_of "${@:4}")")
        for_real connector "$1" "connector.class=$class" "${@:4}"
}
connector starts - Source replication.factor=-1 emit.offset-syncs.enabled=false sync.topic.acls.enabled=False
connector starts - Checkpoint offset-syncs.topic.location=target emit.checkpoints.interval.seconds=-1
connector fails 'whole number' Source refresh.topics.interval.seconds=1m
connector fails 'true or false' Checkpoint sync.group.offsets.enabled=yes
connector fails 'source or target' Source offset-syncs.topic.location=Target
connector fails 'false emit.checkpoints.enabled' Checkpoint emit.checkpoints.enabled=false
connector fails 'false emit.offset-syncs.enabled' Checkpoint emit.offset-syncs.enabled=false
connector fails 'false emit.offset-syncs.enabled' Source emit.offset-syncs.enabled=false offset-syncs.topic.replication.factor=1
verdict "a pattern for groups that no connector reads fails no review" "$(resource KafkaMirrorMaker2 m "version: 4.3.2, replicas: 1,
        target: {alias: b, bootstrapServers: 'b:9092', groupId: m, configStorageTopic: a, offsetStorageTopic: b, statusStorageTopic: c},
        mirrors: [{source: {alias: a, bootstrapServers: 'a:9092'}, sourceConnector: {}, groupsPattern: '*'}]" |
        plan --before /dev/null | errors_of grep '^warning .*groupsPattern')"
mirror 'a \( has no \)' '' '' '' 'topicsPattern: "(a|b"'
warns 'set producer.override.batch.size' "a mirror as a KafkaConnector" < <(connect '' &&
        resource KafkaConnector m 'class: org.apache.kafka.connect.mirror.MirrorSourceConnector, config: {producer.batch.size: 9}')

# --- the real jars

jars=${MILLRACE_TEST_CACHE:-/var/cache/millrace-tests}/dist/oauth-$(sha256sum <packaging/container/oauth.xml | cut -c1-12)
fetch() {
        packaging/dependencies nodes && tests/stack/distribution 4.3.1 && packaging/metrics-agent "$build" || return
        [ -d "$jars" ] || { mvn -q -B -f packaging/container/oauth.xml dependency:copy-dependencies -DexcludeGroupIds=org.slf4j "-DoutputDirectory=$jars.new" && mv -T "$jars.new" "$jars"; }
}
verdict "the jars are at hand" "$(errors_of fetch)"
# shellcheck disable=SC2046
unshare --net sh -c 'ip link set lo up && exec "$@"' - java -cp "$(tests/stack/distribution 4.3.1)/libs/*:$jars/*:$(packaging/metrics-agent "$build")" \
        tests/stack/StartChecks.java $(cut -d' ' -f1 "$scratch/expected") >"$scratch/real" 2>&1
verdict "the real jars start or fail as the cases say" "$(while read -r file outcome; do
        grep -q "^$file $outcome" "$scratch/real" || { cat "$file" && grep "^$file " "$scratch/real" || tail -n 5 "$scratch/real"; }
done <"$scratch/expected")"
