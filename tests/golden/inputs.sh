#!/bin/bash
# Offline plans of files with the mistakes and habits of real users: each is planned, warned about or refused with its cause.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

# A text that begins with "!" must be absent. The input comes from stdin, unless $from names it.
expect() { # STATUS NAME TEXT...
        local output status text findings=()
        output=$(MILLRACE_PLUGINS=$build "$build/millctl" plan --platform "${platform:-kubernetes}" -o "${format:-text}" -f "${from:--}" 2>&1)
        status=$?
        [ $((status > 0)) = "$1" ] && [ "$status" -lt 3 ] || findings+=("the status is $status")
        for text in "${@:3}"; do
                case $text in
                '!'*) [[ $output != *"${text:1}"* ]] || findings+=("unwanted: ${text:1}") ;;
                *) [[ $output == *"$text"* ]] || findings+=("missing: $text") ;;
                esac
        done
        [ ${#findings[@]} = 0 ] || findings+=("$(head -n 8 <<<"$output")")
        verdict "$2" "$(printf '%s\n' "${findings[@]}")"
}
plans() { expect 0 "$@"; }
refuses() { expect 1 "$@"; }
prints() { format=manifests plans "$@"; }

resource() { printf -- '---\n{apiVersion: kafka.strimzi.io/v1beta2, kind: %s, metadata: {name: %s}, spec: {%s}}\n' "$@"; } # KIND NAME SPEC
member() { resource "$1" "$2, labels: {strimzi.io/cluster: k}" "$3"; }
data() { printf -- '---\n{apiVersion: v1, kind: %s, metadata: {name: s}, %s}\n' "$@"; } # KIND FIELDS
kafka() { # [FIELDS OF THE LISTENER] [FIELDS OF spec.kafka] [FIELDS OF spec]
        member KafkaNodePool all "replicas: 1, roles: [controller, broker], storage: {type: ephemeral}"
        resource Kafka k "kafka: {listeners: [{name: a, port: 9093, type: internal, tls: true, ${1:-}}],
  config: {offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1,
  share.coordinator.state.topic.replication.factor: 1, ${options:-}}, ${2:-}}, ${3:-}"
}
rule() {
        member KafkaUser u "authentication: {type: tls}, authorization: {type: simple, acls: [{operations: [Read], $1}]}"
        kafka "authentication: {type: tls}" "authorization: {type: simple}"
}
topic() { member KafkaTopic t "$1" && kafka "" "${2:-}"; } # SPEC [FIELDS OF spec.kafka]
connect() { resource KafkaConnect "k, annotations: {strimzi.io/use-connector-resources: '${2:-true}'}" "replicas: 1, bootstrapServers: 'k-kafka-bootstrap:9093', ${1:-}"; }
connector() { member KafkaConnector one "class: a.B, config: {$1}"; }
mirror() { # FIELDS OF THE SOURCE [FIELDS OF THE MIRROR]
        resource KafkaMirrorMaker2 m "replicas: 1, target: {alias: t, bootstrapServers: 'k-kafka-bootstrap:9093'},
  mirrors: [{source: {alias: s, bootstrapServers: 's:1', $1}, sourceConnector: {}, ${2:-}}]"
}
artifact() { connect "build: {output: {type: docker, image: a}, plugins: [{name: db, artifacts: [{type: jar, $1}]}]}"; }

refuses "a Connect with one name for two topics is refused" "configStorageTopic and statusStorageTopic are both a" \
        < <(connect "configStorageTopic: a, config: {status.storage.topic: a}")

# --- mirrors that read their own copies

identity='replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy'
copy() { # NAME FROM TO [FIELDS OF THE MIRROR [FIELDS OF ITS CONNECTOR]]
        resource KafkaMirrorMaker2 "$1" "replicas: ${workers:-1}, target: {alias: t, bootstrapServers: '$3'},
  mirrors: [{source: {alias: s, bootstrapServers: '$2'}, sourceConnector: {${5-config: {$identity\}}}, ${4:-}}]"
}
old_copy() { resource KafkaMirrorMaker old "include: a, consumer: {groupId: g, bootstrapServers: '$1'}, producer: {bootstrapServers: '$2'}"; } # FROM TO
while read -r source target; do
        refuses "a mirror from $source to $target is refused" "spec.mirrors[0]: the source is the target" < <(copy m "$source" "$target")
done <<'EOF'
east:1 east:1
a:1,EAST.example.org.:1 b:1,east.example.org:1
k-kafka-bootstrap:9092 k-kafka-brokers.default.svc.cluster.local:9093
EOF
while read -r source target; do
        plans "a mirror from $source to $target is no loop" '!the source is' < <(copy m "$source" "$target")
done <<'EOF'
proxy.default.svc:1 proxy.default.svc:2
k-kafka-bootstrap.east:9092 k-kafka-bootstrap:9092
k-kafka-bootstrap.default.svc.east.local:9092 k-kafka-bootstrap:9092
EOF
for fields in {"state: stopped","pause: true"}", config: {$identity}" "config: {replication.policy.class: a.B}" \
        "config: {$identity, "{"transforms.a.type: org.apache.kafka.connect.transforms.RegexRouter","producer.override.bootstrap.servers: b:1"}"}"; do
        plans "a mirror within a cluster is no loop with ${fields/$identity/…}" '!the source is' < <(copy m a:1 a:1 "" "$fields")
done
plans "a mirror without workers is no loop" '!the source is' < <(workers=0 copy m a:1 a:1)
refuses "the first MirrorMaker cannot copy into its source" "spec.consumer: the source is the target" < <(old_copy a:1 a:1)
plans "a mirror that copies its own prefixed topics gets a warning" "under a longer name" < <(copy m a:1 a:1 "" "")
plans "another exclusion does not end that warning" "under a longer name" < <(copy m a:1 a:1 "topicsExcludePattern: tmp" "")
plans "a mirror may exclude its own prefix" '!the source is' < <(copy m a:1 a:1 "topicsExcludePattern: 's[.].*'" "")
refuses "an empty prefix keeps the names of topics" "the source is the target" \
        < <(copy m a:1 a:1 "" "config: {source.cluster.alias: '', replication.policy.separator: ''}")
plans "a mirror may copy named topics within a cluster" '!the source is' < <(copy m a:1 a:1 "topicsPattern: orders" "")
plans "both mirrors of a circle get a warning" "default/m copies the same" "default/back copies the same" \
        < <(copy m a:1 b:1 "topicsPattern: 'x|eu-.*'" && copy back b:1 a:1 "topicsPattern: 'y,eu-orders'")
plans "both kinds of mirror form a circle" "default/m copies the same" "default/old copies the same" < <(copy m a:1 b:1 && old_copy b:1 a:1)
plans "mirrors of different topics form no circle" '!copies the same' < <(copy m a:1 b:1 "topicsPattern: 'a-.*'" && copy back b:1 a:1 "topicsPattern: 'b-.*'")
plans "excluded topics form no circle" '!copies the same' < <(copy m a:1 b:1 "topicsExcludePattern: 'b-.*'" && copy back b:1 a:1 "topicsPattern: 'b-.*'")
plans "mirrors with crossed aliases get a warning" 'with other aliases' < <(copy m a:1 b:1 "" "" && copy back b:1 a:1 "" "")
plans "mirrors with matching aliases form no circle" '!default/m copies' \
        < <(copy m a:1 b:1 "" "" && copy back b:1 a:1 "" "" | sed 's/alias: t/alias: s/; t; s/alias: s/alias: t/')
plans "a chain of mirrors is no circle" '!copies the same' < <(copy m a:1 b:1 && copy next b:1 c:1)

# --- access

orders="resource: {type: topic, name: orders}"
plans "a correct ACL rule has no warning" '!warning' < <(rule "$orders, type: deny, host: 192.0.2.1")
refuses "an unknown field in an ACL rule is refused" "acls[0].permission: unknown field" "use only type," < <(rule "$orders, permission: deny")
refuses "an unknown field in an ACL resource is refused" "resource.pattern: unknown" < <(rule "resource: {type: topic, name: a, pattern: prefix}")
refuses "operation beside operations is refused" "both operation and operations" < <(rule "$orders, operation: All")
plans "an ACL name that ends in * gets advice to use patternType prefix" "write name salary- with patternType prefix" < <(rule "resource: {type: topic, name: 'salary-*'}")
plans "the ACL prefix * gets advice to use patternType literal" "with patternType literal" < <(rule "resource: {type: group, name: '*', patternType: prefix}")
plans "a list of topics in one ACL name is reported to match nothing" "matches nothing" < <(rule "resource: {type: topic, name: 'a,b'}")
plans "an ACL host must be an address" "host: is not an IP address" < <(rule "$orders, host: app.example.com")
while read -r written long; do
        prints "a deny rule for $written names $long" "$long" '!warning' "!$written" < <(rule "$orders, type: deny, host: '$written'")
        plans "an allow rule for $written gets advice" "allows nothing; write \"$long\"" < <(rule "$orders, host: '$written'")
        plans "an allow rule for $long has no warning" '!warning' < <(rule "$orders, host: '$long'")
done <<'EOF'
::1 0:0:0:0:0:0:0:1
[2001:db8::5] 2001:db8:0:0:0:0:0:5
2001:0DB8:0:0:0:0:0:00A0 2001:db8:0:0:0:0:0:a0
::ffff:192.0.2.1 192.0.2.1
::ffff:c000:2ff 192.0.2.255
fe80::1%2 fe80:0:0:0:0:0:0:1%2
EOF
plans "a link-local ACL host needs a zone" "broker's interface" < <(rule "$orders, type: deny, host: 'fe80::1'")
refuses "a misspelled authentication is refused" "write authentication" < <(kafka "authentification: {type: tls}")
refuses "a misplaced authorization is refused" "as spec.kafka.authorization" < <(kafka "" "" "authorization: {type: simple}")
refuses "an unknown field in a peer is refused" "matchLabel: unknown" < <(kafka "networkPolicyPeers: [{podSelector: {matchLabel: {a: b}}}]")
refuses "ssl in place of tls is refused" "write tls" < <(connect "ssl: {trustedCertificates: []}")

prints "the source of a mirror keeps its security options" "source.cluster.security.protocol: SASL_SSL" \
        "source.cluster.sasl.mechanism: AWS_MSK_IAM" '!warning: spec' < <(mirror "config: {security.protocol: SASL_SSL, sasl.mechanism: AWS_MSK_IAM}")
prints "an option does not turn off the tls of a source" "source.cluster.security.protocol: SSL" "security.protocol is ignored" \
        < <(mirror "tls: {}, config: {security.protocol: PLAINTEXT}")
plans "an ignored security option names its remedy" "whose type custom takes" '!itself' < <(connect "config: {sasl.mechanism: PLAIN}")
plans "an extra option of a custom login is a warning" "the client uses SASL_PLAINTEXT" \
        < <(connect "authentication: {type: custom, sasl: true, config: {security.protocol: SASL_SSL}}")
plans "SASL options without sasl are a warning" "set sasl to true" < <(connect "authentication: {type: custom, config: {sasl.mechanism: PLAIN}}")

while read -r option; do
        prints "a plan masks $option" "(masked " '!sesame' < <(connect "config: {$option}" && connector "$option")
done <<'EOF'
value.converter.basic.auth.user.info: 'app:sesame'
url: 'jdbc:oracle:thin:app/sesame@db:1521/x'
url: 'mongodb://me@corp:p@sesame@db/x'
url: 'jdbc:spark://db;UID=a;PWD=sesame'
url: 'https://blob/x?sv=1&sig=sesame'
connection.string: 'AccountName=a;AccountKey=sesame'
headers: 'Accept: a|Authorization: Bearer sesame'
header.value: 'Basic sesame'
db.pass: sesame
gcs.credentials.json: '{"a": "sesame"}'
pem: "-----BEGIN PRIVATE KEY-----\nsesame\n"
a.password: 'ä\sesame'
EOF

# --- the metadata log

mixed() { # FIELDS OF THE EPHEMERAL VOLUME
        member KafkaNodePool all "replicas: 3, roles: [controller, broker],
  storage: {type: jbod, volumes: [{id: 0, type: ephemeral, $1}, {id: 1, type: persistent-claim, size: 1Gi}]}"
        resource Kafka k "kafka: {listeners: [{name: a, port: 9093, type: internal, tls: true}]}"
}
prints "the metadata log gets a persistent volume" "metadata.log.dir=/var/lib/kafka/data-1/" '!metadata log is on ephemeral' < <(mixed "")
prints "kraftMetadata wins over that" "metadata.log.dir=/var/lib/kafka/data-0/" "metadata log is on ephemeral" < <(mixed "kraftMetadata: shared")

# --- Connect

pair() { resource KafkaConnect "c, namespace: shop" "bootstrapServers: '$1'" && resource KafkaConnect "c, namespace: billing" "bootstrapServers: '$2'"; }
while read -r first second; do
        refuses "two Connect clusters on $first and $second may not share a group" "KafkaConnect shop/c already uses connect-cluster" '!billing/c' < <(pair "$first" "$second")
done <<'EOF'
k-kafka-bootstrap.kafka.svc:9092 k-kafka-bootstrap.kafka.svc:9092
k-kafka-bootstrap.kafka:9092 k-kafka-bootstrap.kafka.svc.cluster.local.:9093
k-kafka-bootstrap:9092 k-all-0.k-kafka-brokers.shop.svc:9092
kafka:9092 kafka.shop:9093
a.example.com:1,B.example.com:1 SSL://b.example.com:1
EOF
for servers in k-kafka-bootstrap:9092 kafka:9092 '${env:SERVERS}'; do
        plans "bootstrapServers $servers in two namespaces causes no group conflict" '!warning' < <(pair "$servers" "$servers")
done
plans "Connect clusters on two ports of one machine have no group conflict" '!warning' < <(pair a.example.com:1 a.example.com:2)
prints "the topics of Connect fit a single broker, unless the spec says otherwise" "status.storage.replication.factor=1" \
        "config.storage.replication.factor=-1" "offset.storage.replication.factor is 2" '!status.storage.replication.factor is' \
        < <(kafka && connect "config: {config.storage.replication.factor: -1, offset.storage.replication.factor: 2}")
verdict "a checkpoint connector looks for the offset syncs where its source connector writes them" "$(
        resource KafkaMirrorMaker2 m "connectCluster: b, clusters: [{alias: a, bootstrapServers: 'a:1'}, {alias: b, bootstrapServers: 'b:1'}],
  mirrors: [{sourceCluster: a, targetCluster: b, sourceConnector: {config: {offset-syncs.topic.location: target}}, checkpointConnector: {}}]" |
                "$build/millctl" plan --platform kubernetes -f - -o manifests 2>&1 | grep -c '^  offset-syncs.topic.location: target' | diff - <(echo 2))"
plans "the topics of a mirror need enough brokers" "sourceConnector.config: replication.factor is 2" '!offset-syncs' < <(kafka && mirror "")
plans "a shell's wildcard in a mirror's pattern is a warning" "topicsPattern: this is a regular" "groupsPattern: this" "topicsExcludePattern: this" \
        < <(mirror "" "topicsPattern: '*', groupsPattern: 'orders-*', topicsExcludePattern: 'a, *.internal'")
plans "regular expressions in a mirror's patterns have no warning" '!warning' \
        < <(mirror "" "topicsPattern: 'orders-.*,(?!a)[a-z_-]*', groupsPattern: '.*', groupsExcludePattern: 'a[-*]'")
plans "a short checksum is a warning" "has 4 digits, but a SHA-512 has 128" < <(artifact "url: 'https://h/a', sha512sum: abab")
refuses "a line break after an artifact's URL is refused and named" "a line break at its end" '!sesame' < <(artifact 'url: "https://h/sesame\n"')
refuses "a space in an artifact's URL is refused and named" "a space" < <(artifact 'url: "https://h/a b"')

volume() { connect "externalConfiguration: {volumes: [{name: $1, ${2:-"secret: {secretName: s}"}}]}"; } # NAME [SOURCE]
for name in db.login DB_login "$(printf 'a%.0s' {1..60})"; do
        prints "the external volume $name keeps its path" "external-configuration/$name" "!ext-conf-$name" < <(volume "$name")
done
refuses "an external volume named ../a is refused" "no volume can be called" < <(volume ../a)
platform=rhel-baremetal prints "a binary Secret is mounted on a host" v/a.jks '!is missing' < <(data Secret "data: {a.jks: /u3+7QAA}" && volume v)
platform=rhel-baremetal plans "a binary ConfigMap on a host is a warning" "v/a.jks is missing" \
        < <(data ConfigMap "binaryData: {a.jks: /u3+7QAA}" && volume v "configMap: {name: s}")
prints "a config value with @{...} is not taken as a directive" "a=see @{with:thing} @{label:thing} here" '!warning' '!jar thing' '!LABEL_THING' \
        < <(connect "config: {a: 'see @{with:thing} @{label:thing} here'}")
prints "a config value that equals a directive is escaped" '\{variable:MILLRACE_ZONE}' "client.rack=@{variable:MILLRACE_ZONE}" \
        < <(connect "rack: {topologyKey: topology.kubernetes.io/zone}, config: {a: '@{variable:MILLRACE_ZONE}'}")
prints "@{secret:...} in a broker's Java property stays literal" "-Da=@{secret:s/k}" \
        < <(kafka "" "jvmOptions: {javaSystemProperties: [{name: a, value: '@{secret:s/k}'}]}")
plans "the annotation value True counts as true" "connector one" < <(connect "" True && connector "")
plans "the annotation value False counts as false" '!topic t' < <(kafka && member KafkaTopic "t, annotations: {strimzi.io/managed: 'False'}" "")

key_pair() { data Secret "data: {c: $(base64 -w0 <<<"$certificate"), k: $(base64 -w0 <<<"$1")}"; }
login() { connect "authentication: {type: tls, certificateAndKey: {secretName: s, certificate: c, key: k}}"; }
for key in "$(openssl genrsa -traditional 2048 2>/dev/null)" "$(openssl ecparam -genkey -name prime256v1)"; do
        certificate=$(openssl req -x509 -key <(echo "$key") -subj /CN=c)
        converted=$({ openssl pkcs8 -topk8 -nocrypt <<<"$key" && echo; } | sha256sum)
        prints "a client gets PKCS#8 for ${key%%$'\n'*}" "pkcs8_s_k: ${converted%% *}" '!PRIVATE KEY' < <(key_pair "$key" && login)
        converted=$({ openssl pkcs8 -topk8 -nocrypt <<<"$key" && printf '\n%s\n\n' "$certificate"; } | sha256sum)
        platform=rhel-baremetal prints "a listener gets PKCS#8 for ${key%%$'\n'*}" "digest: ${converted%% *}" \
                < <(key_pair "$key" && kafka "configuration: {brokerCertChainAndKey: {secretName: s, certificate: c, key: k}}")
done
plans "an encrypted client key is a warning" "without a password" < <(key_pair "$(openssl pkcs8 -topk8 -passout pass:sesame <<<"$key")" && login)

# --- memory

refuses "a memory limit in thousandths of a byte is refused" "spec.kafka.resources.limits.memory: no JVM" "640Mi" < <(kafka "" "resources: {limits: {memory: 640m}}")
refuses "a memory limit without a unit is refused" "768 bytes" "768Mi" < <(connect "resources: {limits: {memory: 768}}")
prints "a tiny memory request is a warning and sets no heap" "requests.memory is less" '!-Xmx1m' < <(connect "resources: {requests: {memory: 512}}")
refuses "a heap that is a number needs a unit, not quotes" "such as 512m" '!quotes' < <(connect "jvmOptions: {-Xmx: 256}")
refuses "a heap of a few bytes is refused" "a heap of 256 bytes" < <(connect "jvmOptions: {-Xmx: '256'}")

# --- variables

plans "a placeholder without a provider is a warning" "no provider has the alias secret," < <(connect && connector "a: '\${secret:s:p}'")
for on in rhel-baremetal kubernetes; do
        platform=$on prints "$on: a plan hides the secret values of variables" '!LEAK' shown < <(connect "template: {connectContainer: {env: [
  {name: DB_PASS, value: LEAK}, {name: A_TOKEN, value: 'LEAK-\$(DB_PASS)'}, {name: LOGIN, value: 'me/\$(DB_PASS)'}, {name: A, value: shown}]}}")
done

# --- topics

plans "correct topic options have no warning" '!warning' < <(topic "replicas: 1, config: {retention.ms: -1, cleanup.policy: [compact, delete]}")
plans "each wrong value of a topic has a warning with its line" "spec.replicas: 3 is more" \
        ':3:17: warning: spec.config["retention.ms"]: must be an integer' "use retention.ms" '"compacted" is not one' "use segment.bytes" \
        < <(topic "replicas: 3, config: {
  retention.ms: 7d, log.retention.hours: 4, cleanup.policy: compacted, segment.byte: 1}")
plans "a topic's min.insync.replicas above its replicas is a warning" "2 is more than spec.replicas" < <(topic "replicas: 1, config: {min.insync.replicas: 2}")
plans "a single replica with min.insync.replicas 1 has no warning" '!warning' < <(topic "replicas: 1, config: {min.insync.replicas: 1}")
prints "an option that Kafka 4 removed is not sent" "no longer has this option" '!enable: ' < <(topic "config: {message.downconversion.enable: true}")
prints "Kafka 3 still gets a topic option that Kafka 4 removed" '!warning: spec.config' "message.downconversion.enable: " < <(topic "config: {message.downconversion.enable: true}" "version: 3.9.1")
plans "a topic option outside of config gets advice to move it" 'spec["retention.ms"]: unknown field, ignored; move it below spec.config' < <(topic "retention.ms: 1")
plans "a field at the wrong level gets advice to move it" "move it below spec.kafka" < <(kafka "" "" "metadataVersion: a")
plans "two resources for one topic are a warning" "KafkaTopic t already manages the Topic t" < <(topic "" && member KafkaTopic u "topicName: t")
plans "a topic a.b beside a topic a_b is a warning" "Kafka refuses a_b beside a.b" < <(topic "topicName: a_b" && member KafkaTopic a.b "")

# --- clusters that cannot work

pools() { # FIELDS OF spec.kafka; then the name and spec of each pool
        resource Kafka "k, annotations: {${notes:-}}" "kafka: {listeners: [{name: a, port: 9092, type: internal, tls: false}], $1}, ${more:-}"
        while shift && [ $# -gt 0 ]; do member KafkaNodePool "$1" "$2" && shift; done
}
claim="storage: {type: persistent-claim, size: 1Gi}"
cluster() { pools "$1" all "replicas: 1, roles: [controller, broker], ${2:-$claim}"; } # FIELDS OF spec.kafka [STORAGE]
suites() { cluster "config: {ssl.cipher.suites: '$1', ${2:-}}"; } # SUITES [OPTIONS]
authority() { # OPTIONS OF THE KEY
        local pem
        pem=$(openssl req -x509 -newkey "$@" -nodes -subj /CN=ca -keyout "$scratch/key" 2>/dev/null | base64 -w0)
        data Secret "data: {ca.crt: $pem}" | sed 's/name: s/name: k-cluster-ca-cert/'
        data Secret "data: {ca.key: $(base64 -w0 "$scratch/key")}" | sed 's/name: s/name: k-cluster-ca/'
}
rsa=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 ecdsa=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 own="clusterCa: {generateCertificateAuthority: false}"
ec=(ec -pkeyopt ec_paramgen_curve:P-256)
prints "cipher suites for RSA give a new cluster RSA keys" "key_type: RSA" < <(suites $rsa)
prints "cipher suites for both algorithms keep EC keys" '!key_type' < <(suites $rsa,$ecdsa)
refuses "cipher suites for RSA are refused under an EC CA" "need RSA keys" millrace.io/ca-key-type < <(authority "${ec[@]}" && more=$own suites $rsa)
refuses "cipher suites for ECDSA are refused under an RSA CA" "need EC keys" < <(authority rsa:2048 && more=$own suites $ecdsa)
plans "cipher suites for RSA run under an RSA CA" '!RSA keys' < <(authority rsa:2048 && more=$own suites $rsa)
routed() { # CONFIGURATION
        member KafkaNodePool all "replicas: 1, roles: [controller, broker], storage: {type: ephemeral}"
        resource Kafka k "kafka: {listeners: [{name: a, port: 9094, type: route, tls: true, configuration: {$1}}]}"
}
platform=openshift refuses "a broker's route needs a DNS name" '"Kafka_0.example.com" is not a DNS name' \
        < <(routed "brokers: [{broker: 0, host: Kafka_0.example.com}]")
platform=openshift refuses "the bootstrap route needs a DNS name" bootstrap.host < <(routed "bootstrap: {host: b.example.com.}")
platform=openshift plans "a route with a DNS name is planned" < <(routed "hostTemplate: 'k-{nodeId}.example.com'")
plans "a key type that will not fit the cipher suites is a warning" "the next CA key would not fit" \
        < <(authority rsa:2048 && notes="millrace.io/ca-key-type: EC" more=$own suites $rsa)
refuses "cipher suites for RSA are refused with the key type EC" "need RSA keys" < <(notes="millrace.io/ca-key-type: EC" suites $rsa)
plans "a suite of TLS 1.3 lets EC nodes run with a warning" "clients without TLS 1.3" \
        < <(authority "${ec[@]}" && more=$own suites $rsa,TLS_AES_256_GCM_SHA384)
refuses "a suite of TLS 1.3 does not help if that protocol is off" "need RSA keys" \
        < <(authority "${ec[@]}" && more=$own suites $rsa,TLS_AES_256_GCM_SHA384 "ssl.enabled.protocols: TLSv1.2")

authorizer() { echo "authorization: {type: custom, authorizerClass: $1}"; }
zookeeper() { more="zookeeper: {replicas: 1, ${2:-$claim}}" pools "replicas: 1, $claim, $1"; } # FIELDS OF spec.kafka [STORAGE]
acl=kafka.security.authorizer.AclAuthorizer
refuses "AclAuthorizer is refused with KRaft" "authorizerClass: AclAuthorizer needs ZooKeeper" "type: simple" < <(cluster "$(authorizer $acl)")
plans "AclAuthorizer runs with ZooKeeper" '!Authorizer' < <(zookeeper "$(authorizer $acl)")
plans "StandardAuthorizer with ZooKeeper is a warning" "only from KRaft" \
        < <(zookeeper "$(authorizer org.apache.kafka.metadata.authorizer.StandardAuthorizer)")

for image in registry.example.com:5000/kafka:0.49.0-kafka-4.1.1 apache/kafka:4.1.0 registry.example.com/kafka-41-rhel9:3.1.0; do
        plans "the image $image of another release is a warning" "names Kafka 4.1, but" "set spec.kafka.version" < <(cluster "image: '$image'")
        plans "the image $image fits Kafka 4.1.1" '!names Kafka' < <(cluster "version: 4.1.1, image: '$image'")
done
plans "an image with a version of its own has no warning" '!names Kafka' < <(cluster "image: 'registry.example.com/kafka:1.2.0'")

quorum() { pools "" data "replicas: 1, roles: [broker], $claim" votes "replicas: $1, roles: [controller], ${2:-$claim}"; } # NUMBER [STORAGE]
plans "two controllers are a warning" "2 controllers survive no more failures than 1" < <(quorum 2)
plans "four controllers are a warning" "4 controllers survive no more failures than 3" < <(quorum 4)
plans "three controllers with claims have no warning" '!odd number' '!ephemeral' < <(quorum 3)
plans "ephemeral controllers beside claims are a warning" "metadata log is on ephemeral" < <(quorum 3 "storage: {type: ephemeral}")
plans "an ephemeral metadata volume beside a claim is a warning" "metadata log is on ephemeral" < <(cluster "" "storage: {type: jbod,
  volumes: [{id: 0, type: ephemeral, kraftMetadata: shared}, {id: 1, type: persistent-claim, size: 1Gi}]}")
plans "ephemeral ZooKeeper beside claims is a warning" "zookeeper.storage is ephemeral" < <(zookeeper "" "storage: {type: ephemeral}")
plans "a cluster without claims may have ephemeral metadata" '!is on ephemeral' < <(cluster "" "storage: {type: ephemeral}")

platform=openshift plans "a count of routes and services includes those of each broker" " 4 routes, " " 6 services, " \
        < <(sed '/port: 9093/{n; s/internal/route/}' etc/examples/kraft-persistent.yaml)

windows() { more="maintenanceTimeWindows: [$1]" cluster ""; }
plans "a maintenance window in a past year is a warning" "never opens again, so certificates" < <(windows "'* * 2 ? * SUN 2024'")
plans "a maintenance window on 30 February is a warning beside a valid one" "never opens again; correct" < <(windows "'* * 2 30 2 ?', '* * 2 ? * SUN'")
plans "a maintenance window on 29 February is not said to never open" '!never opens' < <(windows "'* * 2 29 2 ?'")
plans "a window for rolls in a past year is a warning" "restarts never happen" < <(notes="millrace.io/roll-windows: '* * 2 ? * * 2024'" cluster "")

for text in '${IMAGE}' 'a/kafka:${TAG:-latest}' '{{ .Values.image }}'; do
        plans "the unfilled placeholder in $text is a warning" "warning: spec.kafka.image: holds a placeholder" < <(cluster "image: '$text'")
done
refuses "an unfilled placeholder in a broker's integer option is refused" 'must be an integer, is "${isr}"' < <(cluster "config: {min.insync.replicas: '\${isr}'}")
plans "a config provider may supply a number" '!placeholder' < <(cluster "config: {config.providers: env, num.io.threads: '\${env:THREADS}'}")
plans "a connector's own placeholder has no warning" '!warning' < <(connect && connector "table.name.format: '\${topic}'")
platform=rhel-baremetal plans "a storage class that a new host lacks is a warning" "needs the storage class gp3" \
        < <(cluster "" "storage: {type: persistent-claim, size: 1Gi, class: gp3}")

# --- files

refuses "a no-break space after a colon is named on its line" ":2:6: a no-break space" <<<$'apiVersion: v1\nkind:\xc2\xa0Secret\nmetadata: {}'
refuses "a wide colon is named on its line" ":2:5: a wide character" <<<$'apiVersion: v1\nkind\xef\xbc\x9aSecret\nmetadata: {}'
plans "a repeated key in a skipped document is no error" "1 Service" < <(connect && data Service "spec: {a: 1, a: 1}")
refuses "a repeated key in a resource stays an error" '"b" is written twice' '!"a" is' < <(connect "b: 1, b: 1" && data Service "spec: {a: 1, a: 1}")
refuses "a skipped document hides no resource behind a missing separator" "written twice" < <(connect && data Service "kind: Kafka")

mkdir "$scratch/files" && connect >"$scratch/files/connect.yaml"
echo "replicas: 3" >"$scratch/files/values.yaml"
echo "{apiVersion: v2, name: chart}" >"$scratch/files/Chart.yaml"
echo "- hosts: all" >"$scratch/files/playbook.yml"
from=$scratch/files plans "a directory may hold files of other programs" "3 file without resources"
from=$scratch/files/values.yaml refuses "a file of another program is refused when it is named directly" "apiVersion: is missing"
echo "{kind: KafkaTopic, metadata: {name: t}}" >"$scratch/files/topic.yaml"
from=$scratch/files refuses "a resource without apiVersion in a directory is refused" "topic.yaml:1:1: apiVersion: is missing"

rebalance() { member KafkaRebalance r "$1" && kafka; } # SPEC
plans "a rebalance of a broker that the cluster lacks is warned about" "KafkaRebalance r: the cluster has no broker 7" \
        < <(rebalance "mode: remove-brokers, brokers: [7]")
plans "a rebalance off the volumes of a missing broker is warned about" "no broker 7; correct spec.moveReplicasOffVolumes" \
        < <(rebalance "mode: remove-disks, moveReplicasOffVolumes: [{brokerId: 7, volumeIds: [1]}]")
plans "PreferredLeaderElectionGoal is not reported as ignored" '!spec.goals' < <(rebalance "goals: [PreferredLeaderElectionGoal]")
plans "PreferredLeaderElectionGoal beside other goals warns that replicas move" "this rebalance moves replicas" \
        < <(rebalance "goals: [PreferredLeaderElectionGoal, RackAwareGoal]")
demoting() { kafka | sed "/kind: Kafka,/s|name: k|&, annotations: {millrace.io/demoted-brokers: '$1'}|"; } # VALUE
refuses "demoted brokers must be a list of ids" "is not a list of ids" < <(demoting kafka-0)
plans "a demotion of no broker is warned about" "lists no broker of this cluster" < <(demoting "[7]")
plans "a demoted id that is no broker is named" "lists 9, which is not a broker" < <(demoting "[0,9]")
plans "a range of demoted brokers may have gaps" '!is not a broker' < <(demoting "[0-3]")
plans "a demotion of all brokers is warned about" "lists every broker" < <(demoting "[0-3]")

# --- addresses, classes and placeholders

two_brokers() { kafka "$@" | sed 's/replicas: 1,/replicas: 2,/'; }
same_host="configuration: {advertisedHostTemplate: k.example.com}"
plans "two brokers behind one host and one port are warned about" "brokers 0 and 1 both advertise k.example.com:9093" \
        < <(two_brokers "$same_host" | sed 's/type: internal/type: loadbalancer/')
plans "brokers with a node port each may share a host" '!both advertise' < <(two_brokers "$same_host" | sed 's/type: internal/type: nodeport/')
platform=rhel-baremetal plans "brokers on one machine may share an advertised host" '!both advertise' < <(two_brokers "$same_host")
plans "an advertised name that no pod has is warned about" "k-all-0.k-kafka-brokers.default.svc" "{nodePodName}-0" \
        < <(kafka "configuration: {advertisedHostTemplate: '{nodePodName}.k-kafka-brokers.default.svc'}")
plans "an advertised name that matches the pod's name has no warning" '!warning' < <(kafka "configuration: {advertisedHostTemplate: '{nodePodName}-0.k-kafka-brokers.default.svc'}")
platform=rhel-baremetal plans "Keycloak's authorizer needs a jar of its own" "jar kafka-oauth-keycloak-authorizer" '!jar kafka-oauth-server' \
        < <(kafka "" "authorization: {type: custom, authorizerClass: io.strimzi.kafka.oauth.server.authorizer.KeycloakAuthorizer}")
# shellcheck disable=SC2016 # the placeholder is Kafka's
plans "a broker's placeholder without a provider is warned about" "no provider has the alias secrets" \
        < <(kafka 'authentication: {type: custom, sasl: true, listenerConfig: {a.sasl.jaas.config: "${secrets:default/s:key}"}}')
plans "a pattern that replaces a connector's option is warned about" "checkpointConnector.config.topics has no effect" \
        < <(mirror "" "topicsPattern: a, checkpointConnector: {config: {topics: b}}")

# --- ports, names and pools

node_ports() { # CONFIGURATION...: a listener for each
        local listeners='' port=9094 one
        for one; do
                listeners+="{name: a$port, port: $port, type: nodeport, tls: true, configuration: {$one}},"
                port=$((port + 1))
        done
        member KafkaNodePool all "replicas: 1, roles: [controller, broker], storage: {type: ephemeral}"
        resource Kafka k "kafka: {listeners: [$listeners]}"
}
first="bootstrap: {nodePort: 32000}" own="brokers: [{broker: 0, nodePort: 32000}]"
refuses "a broker cannot have the node port of the bootstrap service" "both have the nodePort 32000" < <(node_ports "$first, $own")
refuses "two listeners cannot share a node port" "both have the nodePort 32000" < <(node_ports "$first, ${own/32000/32001}" "$own")
platform=rhel-baremetal plans "on a host, a broker may have the bootstrap port" < <(node_ports "$first, $own")
prints "a certificate has an advertised name also without its last dot" $'- b0.example.org.\n' $'- b0.example.org\n' \
        < <(kafka "configuration: {advertisedHostTemplate: 'b{nodeId}.example.org.'}")
plans "volumes without the type jbod give a warning" "storage.volumes of the pool a has no effect" '!data-0' \
        < <(kafka && member KafkaNodePool a "replicas: 1, roles: [broker], storage: {type: ephemeral, volumes: [{id: 0, type: ephemeral}]}")

pools_with_templates() {
        local name
        for name in a b; do
                member KafkaNodePool "$name" "replicas: 1, roles: [broker], storage: {type: ephemeral}, template: {pod: {affinity: {nodeAffinity:
  {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: $name, operator: Exists}]}]}}}}}"
        done
        kafka "" "template: {pod: {priorityClassName: high}}"
}
plans "pools that hide the same template share a warning" "of the pools a and b replaces" < <(pools_with_templates)
platform=rhel-baremetal plans "pools whose placement rules have no effect share a warning" "k-a-0 and k-b-2: the placement rules" < <(pools_with_templates)

# --- specs that are accepted, and cannot work

brokers() { pools "$2" all "replicas: $1, roles: [controller, broker], $claim"; } # NUMBER FIELDS OF spec.kafka
share=share.coordinator.state.topic tiers=rlmm.config.remote.log.metadata.topic.replication.factor
plugin="tieredStorage: {type: custom, remoteStorageManager: {className: a.B, classPath: /opt/x/*}}"
plans "share groups on one broker have no warning" '!share' < <(brokers 1 "")
plans "too many replicas for share groups are a warning" "share groups fail; set it to 1" < <(brokers 1 "config: {$share.replication.factor: 3}")
plans "share groups on two brokers also need a lower minimum" "set it to 2, and lower $share.min.isr" \
        < <(brokers 2 "config: {$share.replication.factor: 3, $share.min.isr: 2}")
plans "share groups on three brokers have no warning" '!share' < <(brokers 3 "")
plans "Kafka 4.1 has no warning about share groups" '!share groups' < <(brokers 1 "version: 4.1.1, config: {$share.replication.factor: 3}")
plans "too many replicas for the metadata of tiered storage are a warning" "$tiers is 3, more" < <(options="$tiers: 3" kafka "" "$plugin")
plans "tieredStorage suits its metadata to the brokers" "!$tiers" < <(kafka "" "$plugin")
plans "tiered storage by options has Kafka's default" "$tiers is 3 (Kafka's default)" \
        < <(options="remote.log.storage.system.enable: true, remote.log.storage.manager.class.name: a.B" kafka)
for example in etc/examples/k*.yaml etc/examples/two-sites/cluster.yaml; do
        from=$example plans "$example has no warning about its options" '!warning: spec.kafka.config' '!ANONYMOUS'
done

while IFS='|' read -r config text; do
        plans "the brokers' options $config: ${text/!warning/no warning}" "$text" < <(options=$config kafka)
done <<'END'
max.request.size: 8000000|an option of producers; set it there, and use message.max.bytes
max.poll.records: 1|an option of clients
producer.acks: all|an option of clients
max.message.bytes: 8000000|an option of topics; use message.max.bytes
segment.ms: 60000|an option of topics; set it in a KafkaTopic
compression.type: lz4, request.timeout.ms: 9000, fetch.max.bytes: 9000, producer.id.expiration.ms: 9000|!warning
message.max.bytes: 200000000|more than socket.request.max.bytes, which is 104857600 (Kafka's default)
socket.request.max.bytes: 500000|message.max.bytes is 1048588 (Kafka's default), more than socket
message.max.bytes: 200000000, socket.request.max.bytes: 300000000, replica.fetch.max.bytes: 1000|!warning
message.max.bytes: 8000000, log.segment.bytes: 2000000|larger than a segment
log.segment.bytes: 1048576|!warning
group.max.session.timeout.ms: 5000|no consumer can join a classic group
broker.heartbeat.interval.ms: 10000|fences the brokers
END

tiered="remote.storage.enable: true"
while IFS='|' read -r config defaults text; do
        plans "a topic with $config${defaults:+ on brokers with $defaults}: ${text/!warning: spec.config/no warning}" "$text" \
                < <(options=$defaults topic "config: {$config}" "$plugin")
done <<END
$tiered, cleanup.policy: compact||refuses to tier a compacted topic
$tiered, cleanup.policy: [delete, compact]||refuses to tier a compacted topic
$tiered|log.cleanup.policy: compact|cleanup.policy has compact on the brokers
$tiered, cleanup.policy: delete|log.cleanup.policy: compact|!warning: spec.config
$tiered, local.retention.ms: 2000, retention.ms: 1000||local.retention.ms is 2000, more than retention.ms, which is 1000
$tiered, local.retention.ms: -1||is -1 (no limit), more than retention.ms, which is 604800000 on the brokers
$tiered, retention.ms: 1000|log.local.retention.ms: 2000|local.retention.ms is 2000 on the brokers
$tiered, local.retention.ms: 7200000|log.retention.hours: 1|which is 3600000 on the brokers
$tiered, local.retention.bytes: 2000, retention.bytes: 1000||more than retention.bytes
$tiered, local.retention.bytes: 2000, local.retention.ms: -1, retention.ms: -1||!warning: spec.config
$tiered, local.retention.ms: 1000, remote.log.copy.disable: true||differs from retention.ms
$tiered, retention.ms: 1000, remote.log.copy.disable: true||!warning: spec.config
local.retention.ms: 2000, retention.ms: 1000||!warning: spec.config
min.compaction.lag.ms: 2000, max.compaction.lag.ms: 1000||more than max.compaction.lag.ms
min.compaction.lag.ms: 2000|log.cleaner.max.compaction.lag.ms: 1000|which is 1000 on the brokers
max.message.bytes: 200000000||more than socket.request.max.bytes
max.message.bytes: 200000000|socket.request.max.bytes: 300000000|!warning: spec.config
max.message.bytes: 8000000, segment.bytes: 2000000||larger than a segment
segment.bytes: 1048576||!warning: spec.config
END
refuses "a topic's name with _ gets advice to use topicName" "into spec.topicName" < <(member KafkaTopic a_b "")
refuses "a name that Kafka refuses too gets no such advice" '!topicName' < <(member KafkaTopic a+b "")

plans "authorization beside a listener without a login is a warning" "listeners[0]: the listener a has no authentication" \
        < <(kafka "" "authorization: {type: simple}")
plans "anonymous super users have no warning" '!warning' < <(kafka "" "authorization: {type: simple, superUsers: [ANONYMOUS]}")
plans "anonymous clients have no warning if all is allowed without a rule" '!warning' \
        < <(options="allow.everyone.if.no.acl.found: true" kafka "" "authorization: {type: simple}")

ranged() { # HOST FIELDS OF spec.kafka
        member KafkaUser u "authentication: {type: tls}, authorization: {type: simple, acls: [{operations: [Read], $orders, host: '$1'}]}"
        kafka "authentication: {type: tls}" "authorization: {type: simple}, $2"
}
for range in 192.0.2.0/24 2001:db8::/64; do
        plans "Kafka 4.4 takes the range $range as a host" '!.host' < <(ranged $range "version: 4.4.0")
done
for fields in "version: 4.3.2" "version: 4.4.0, metadataVersion: 4.4-IV0"; do
        plans "a range of hosts is a warning with $fields" "only from the metadata version 4.4-IV1" < <(ranged 192.0.2.0/24 "$fields")
done
plans "a range with too many bits is a warning" "is not an IP address" < <(ranged 192.0.2.0/33 "version: 4.4.0")

trust="tls: {trustedCertificates: [{secretName: k-cluster-ca-cert, pattern: '*.crt'}]}"
certificate="authentication: {type: tls, certificateAndKey: {secretName: u, certificate: user.crt, key: user.key}}"
password() { echo "authentication: {type: $1, username: u, passwordSecret: {secretName: u, password: password}}"; } # TYPE
listeners() {
        member KafkaNodePool all "replicas: 3, roles: [controller, broker], $claim"
        resource Kafka k "kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}, {name: tls, port: 9093, type: internal, tls: true},
  {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
  {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}},
  {name: custom, port: 9096, type: internal, tls: false, authentication: {type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: PLAIN}}},
  {name: outer, port: 9097, type: nodeport, tls: false}]}"
}
while IFS='|' read -r server fields text; do
        client="bootstrapServers: '$server', $fields"
        for kind in KafkaConnect KafkaBridge; do
                plans "a $kind for $server with {$fields}: ${text:-no warning}" "${text:-!bootstrapServers: the}" \
                        < <(listeners && resource $kind c "replicas: 1, $client")
        done
        plans "a mirror from $server with {$fields}: ${text:-no warning}" "${text:-!bootstrapServers: the}" < <(listeners && resource KafkaMirrorMaker2 m \
                "replicas: 1, target: {alias: t, bootstrapServers: 't:1'}, mirrors: [{source: {alias: s, $client}, sourceConnector: {}}]")
done <<END
k-kafka-bootstrap:9092||
k-kafka-bootstrap:9092|$trust|the listener plain of the Kafka k has no TLS
k-kafka-bootstrap:9092|$(password plain)|takes no SASL login
k-kafka-bootstrap:9093||needs TLS; add tls.trustedCertificates with the Secret k-cluster-ca-cert
k-kafka-brokers.default.svc:9093|tls: {}|a CA that Java does not trust
k-kafka-bootstrap:9093|$trust, $certificate|
k-kafka-bootstrap:9094|$trust|the listener mtls of the Kafka k needs a client certificate
k-kafka-bootstrap:9094|$trust, $certificate|
k-kafka-bootstrap:9095||needs a login with SCRAM-SHA-512
k-kafka-bootstrap:9095|$(password scram-sha-256)|needs a login with SCRAM-SHA-512
k-kafka-bootstrap:9095|$(password scram-sha-512)|
k-kafka-bootstrap:9096|$(password scram-sha-512)|needs a login with PLAIN
k-kafka-bootstrap:9096|$(password plain)|
k-kafka-bootstrap:9097||no internal listener with the port 9097; use 9092 or 9093
k-kafka-outer-bootstrap:9097||
k-kafka-bootstrap.other.svc:1||
k-kafka-bootstrap.default.svc.east.local:1||
END
for port in 9097:'!bootstrapServers: the' 9099:"no listener with the port 9099"; do
        platform=rhel-baremetal plans "on hosts, any listener can be named: ${port%%:*}" "${port#*:}" \
                < <(listeners && resource KafkaConnect c "replicas: 1, bootstrapServers: 'k-kafka-bootstrap:${port%%:*}'")
done
plans "the security options of a mirror's source count" '!bootstrapServers: the' < <(listeners && resource KafkaMirrorMaker2 m \
        "replicas: 1, target: {alias: t, bootstrapServers: 't:1'}, mirrors: [{sourceConnector: {}, source: {alias: s,
  bootstrapServers: 'k-kafka-bootstrap:9095', config: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: SCRAM-SHA-512}}}]")

# OpenJDK 17 gave these answers.
while IFS='|' read -r flags text; do
        plans "the JVM flags $flags: ${text:-no warning}" "${text:-!JVM options}" < <(kafka "" "jvmOptions: {-XX: {$flags}}")
done <<'END'
UseConcMarkSweepGC: true|JVM options of k-all: Java 17 and newer do not start with UseConcMarkSweepGC; remove it
MaxPermSize: 256m|do not start with MaxPermSize
PrintGCDateStamps: false|do not start with PrintGCDateStamps
UseCGroupMemoryLimitForHeap: true, UnlockExperimentalVMOptions: true|do not start with UseCGroupMemoryLimitForHeap
MaxPermSize: 256m, IgnoreUnrecognizedVMOptions: true|
PrintGCDetails: true, UseBiasedLocking: false, MaxRAMFraction: 2, UseG1GC: true, UseZGC: false|
G1NewSizePercent: 20|add UnlockExperimentalVMOptions
G1NewSizePercent: 20, UnlockExperimentalVMOptions: true|
UseG1GC: true, UseZGC: true|both UseG1GC and UseZGC
END
plans "a flag of Java 8 in a worker's variable is a warning" "do not start with UseParNewGC" \
        < <(connect "template: {connectContainer: {env: [{name: KAFKA_OPTS, value: '-XX:+UseParNewGC'}]}}")
plans "open JMX in pods is a warning about pods" "every container of their pods" '!on the host' < <(kafka "" "jmxOptions: {}")
platform=rhel-baremetal plans "open JMX on hosts admits only root" "jmx: only root on its host" '!JmxWithoutAuthentication' < <(kafka "" "jmxOptions: {}")

# --- encodings and patterns

for encoding in UTF-16LE UTF-16BE; do
        plans "a file in $encoding is read" "k-all-0" < <({ printf '\xef\xbb\xbf' && kafka; } | iconv -f UTF-8 -t "$encoding")
done
refuses "an error in UTF-16 has its line" ":2:5: a wide character" < <(iconv -f UTF-8 -t UTF-16 <<<$'apiVersion: v1\nkind\xef\xbc\x9aSecret\nmetadata: {}')
for pattern in '^(?!orders-).*' '[\w-.]+' '(?i)\Qa.b\E.*+'; do
        plans "a rebalance may exclude $pattern" '!excludedTopics' < <(kafka && member KafkaRebalance r "excludedTopics: '$pattern'")
done
refuses "a class that only Java can read is refused" "contains &&" < <(kafka && member KafkaRebalance r "excludedTopics: '[a-z&&[^b]]'")
prints "a pair of escapes in log4j's properties stays one character" '\uD842\uDFB7 %m' '!ufffd' '!uFFFD' $'!\xef\xbf\xbd' < <(
        kafka "" "version: 3.9.1, logging: {type: external, valueFrom: {configMapKeyRef: {name: s, key: k}}}"
        data ConfigMap 'data: {k: "log4j.rootLogger=INFO, A\nlog4j.appender.A=org.apache.log4j.ConsoleAppender\nlog4j.appender.A.layout.ConversionPattern=\\uD842\\uDFB7 %m"}'
)

# --- old releases

old_kafka() { # VERSION
        resource Kafka k "zookeeper: {replicas: 1, storage: {type: ephemeral}},
  kafka: {version: $1, replicas: 1, storage: {type: ephemeral}, listeners: [{name: a, port: 9092, type: internal, tls: false}]}"
}
platform=rhel-baremetal plans "a host runs Kafka 3.4 with ZooKeeper, with a warning" "Kafka 3.4.0 is old" < <(old_kafka 3.4.0)
platform=rhel-baremetal plans "Kafka 3.8 is not called old" '!is old' < <(old_kafka 3.8.0)
platform=rhel-baremetal plans "a host runs Kafka 3.7 with KRaft" "Kafka 3.7.1 is old" < <(kafka "" "version: 3.7.1")
platform=rhel-baremetal refuses "KRaft with Kafka 3.6 is refused" "KRaft needs Kafka 3.7" < <(kafka "" "version: 3.6.2")
refuses "pods refuse Kafka 3.7 and name the way forward" "upgrade to Strimzi 0.45" < <(old_kafka 3.7.2)
refuses "workers refuse Kafka 3.7 and name a release that fits" "also works with older brokers" < <(connect "version: 3.7.2")
