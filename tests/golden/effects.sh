#!/bin/bash
# Edits of access, options, pods and connectors get their line in a review, and similar harmless edits get none.
# shellcheck disable=SC2016
# level: short
. "$(dirname "$0")/../lint/tap.sh"

build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
cd "$scratch" || exit

# A pattern that begins with ! must not match.
edit() { # NAME CODE FUNCTION OLD NEW PATTERN...
        local output code pattern platform
        "$3" "$4" >old.yaml && "$3" "$5" >new.yaml
        verdict "$1" "$(for platform in ${platforms:-hosts kubernetes}; do
                code=0
                output=$("$build/millctl" --socket /nowhere plan --platform "$platform" --before old.yaml -f new.yaml --fail-on-loss 2>&1) || code=$?
                for pattern in "${@:6}"; do
                        if grep -qE -- "${pattern#!}" <<<"$output"; then [[ $pattern != !* ]]; else [[ $pattern = !* ]]; fi || code="$code, $pattern"
                done
                [ "$code" = "$2" ] || printf '%s\n' "$platform: $code" "$output"
        done)"
}

resource() { echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: ${4:-c}}}, spec: {$3}}"; }
pool() { resource KafkaNodePool "$1" "replicas: 3, roles: [$2], storage: {type: persistent-claim, size: 1Gi}"; }
scram='authentication: {type: scram-sha-512}' acls='authorization: {type: simple}' quiet='!^(warning|loss|unknown) '
kafka() {
        pool v controller && pool "${brokers:-b}" broker
        resource Kafka c "kafka: {version: ${version:-4.3.2}, listeners: [{name: a, port: 9093, type: internal, tls: true, $scram}, ${more:-}], $1}"
}
options() { kafka "$acls, config: {$1}"; }

replaced() { brokers=${1%% *} kafka "${1#* }"; }
edit "new brokers hide no loss" 1 replaced 'b ' 'g config: {log.retention.hours: 24, offsets.retention.minutes: 5, unclean.leader.election.enable: true}' \
        '^loss .*older than 1 day' '^loss .*idle groups' '^loss .*unclean'
edit "new brokers hide no lockout" 1 replaced 'b ' "g $acls, config: {message.max.bytes: 1000}" '^warning .*locks out' '^warning .*send more'
same='config: {log.retention.hours: 24, unclean.leader.election.enable: true, a.b: c}'
edit "new brokers with the same options delete no messages" 1 replaced "b $same" "g $same" '!older than|out of sync|not known'
scaled() { kafka "config: {${1#* }}" | sed "/name: b,/s/replicas: 3/replicas: ${1%% *}/"; }
edit "fewer brokers are a warning while each replica has one" 0 scaled '5 ' '3 ' '^warning .*3 brokers remain of 5'
edit "two brokers are a loss" 1 scaled '3 ' '2 ' '^loss .*2 brokers remain'
edit "fewer brokers than the default replicas are a loss" 1 scaled {5,3}' default.replication.factor: 4' '^loss .*default.replication.factor is 4'
edit "as many brokers as the minimum in sync are a loss" 1 scaled {5,3}' min.insync.replicas: 3' '^loss .*acks=all fail'
wide() { scaled "$1 " && resource KafkaTopic t 'partitions: 1, replicas: 4'; }
edit "fewer brokers than a topic has replicas fail" 1 wide 4 3 '^error .*has brokers'
edit "as many brokers as a topic has replicas pass" 0 wide 5 4 '!has brokers'
unchecked() { scaled "$1 " | sed "/kind: Kafka,/s|name: c,|& annotations: {strimzi.io/skip-broker-scaledown-check: 'true'},|"; }
edit "fewer brokers without the check of their partitions are a loss" 1 unchecked 5 4 '^loss .*without a move'
edit "a shorter local retention is no loss" 0 options '' 'log.local.retention.bytes: 1000000' '^warning .*local copies.*before: the whole retention'

listener() { more=${1:+"{name: e, port: 9094, tls: true, type: $1}"} kafka ''; }
ranges() { listener "loadbalancer, configuration: {loadBalancerSourceRanges: [$1]}"; }
peers() { listener "internal, $scram, ${1:+networkPolicyPeers: [$1]}"; }
near='{ipBlock: {cidr: 10.0.0.0/8}}' far='{ipBlock: {cidr: 192.0.2.0/24}}'
edit "a new node port lets clients in" 0 listener '' nodeport '^warning .*from outside, without authentication'
edit "the first open listener lets clients in" 0 listener '' internal '^warning .*get in, without authentication'
edit "another internal listener with a login opens nothing" 0 listener '' "internal, $scram" "$quiet"
edit "a listener with another kind of login lets clients in" 0 listener '' 'internal, authentication: {type: tls}' '^warning .*log in with tls'
edit "a new custom login that asks for nothing is no authentication" 0 listener '' 'internal, authentication: {type: custom}' '^warning .*get in, without'
edit "a change to such a login lets clients in" 0 listener "internal, $scram" 'internal, authentication: {type: custom}' '^warning .*gets in without'
private='annotations: {example.org/internal: "true"}'
edit "a load balancer without its annotation may be public" 0 listener "loadbalancer, configuration: {bootstrap: {$private}}" loadbalancer '^warning .*public'
balanced() { more="{name: e, port: 9094, tls: true, type: ${type:?}}" kafka "template: {perPodService: {metadata: {$1}}}"; }
type=loadbalancer edit "the annotations of a load balancer's template count too" 0 balanced "$private" '' '^warning .*public'
type=internal edit "that template does not concern an internal listener" 0 balanced "$private" '' "$quiet"
edit "an outside type lets clients in" 0 listener internal nodeport '^warning .*get in from outside'
edit "a removed authentication lets clients in" 0 listener "internal, $scram" internal '^warning .*gets in without'
edit "removed source ranges let clients in" 0 ranges 10.0.0.0/8 '' '^warning .*to any: more clients' '!locked out'
edit "a first source range locks clients out" 0 ranges '' 10.0.0.0/8 '^warning .*locked out' '!more clients'
edit "a wider source range only lets clients in" 0 ranges "10.16.0.0/12, '2001:db8:1::/48'" "10.0.0.0/11, '2001:db8::/32'" '^warning .*more clients' '!locked out'
edit "a narrower source range only locks clients out" 0 ranges 10.0.0.0/8 10.1.0.0/16 '^warning .*locked out' '!more clients'
edit "a neighboring source range does both" 0 ranges 10.16.0.0/12 10.32.0.0/11 '^warning .*locked out' '^warning .*more clients'
edit "another peer lets clients in" 0 peers "$near" "$near, $far" '^warning .*more clients' '!locked out'
edit "fewer peers lock clients out" 0 peers "$near, $far" "$near" '^warning .*locked out' '!more clients'
edit "removed peers let clients in" 0 peers "$near" '' '^warning .*more clients' '!locked out'
edit "the order of peers has no effect" 0 peers "$near, $far" "$far, $near" "$quiet"

supers() { kafka "authorization: {type: simple, superUsers: [$1]}"; }
edit "super users are named" 0 supers 'a, b' "b, 'CN=c,O=d'" '^warning +User:a is no longer' '^warning +User:CN=c,O=d becomes' '!^warning +User:b'
edit "another authorizer gets a warning" 0 kafka "$acls" 'authorization: {type: custom, authorizerClass: a.B}' '^warning +the authorizer'
edit "open topics get a warning" 0 options '' 'allow.everyone.if.no.acl.found: true' '^warning .*every client may use'
edit "closed topics get a warning" 0 options 'allow.everyone.if.no.acl.found: true' '' '^warning .*locked out of each'
edit "a default that is written down has no effect" 0 options '' 'allow.everyone.if.no.acl.found: false' "$quiet"
edit "options without a row get a warning without their values" 0 options 'acme.a: 1, acme.b: 1, acme.c: 1' 'acme.b: hunter, acme.c: 1, acme.d: 1' \
        '^warning +acme.a is removed' '^warning +acme.b changes' '^warning +acme.d is added' '!^warning .*(acme.c|hunter)'
edit "a heartbeat as long as its session fails" 1 options '' 'broker.session.timeout.ms: 2000' '^error .*fences'
edit "a group's heartbeat above its session fails" 1 options '' 'group.consumer.min.session.timeout.ms: 1000, group.consumer.session.timeout.ms: 4000' \
        '^error .*members expire'
edit "a segment below the largest message gets a warning" 0 options '' 'log.segment.bytes: 2000000, message.max.bytes: 3000000' '^warning .*larger than a segment'

platforms=kubernetes edit "a probe waits for a restart" 0 kafka '' 'livenessProbe: {periodSeconds: 3}' '^warning .*next restart of c-b-0' '!^restart'
platforms=kubernetes edit "an init container takes turns" 0 kafka '' 'template: {initContainer: {securityContext: {runAsUser: 5}}}' '^restart' '!next restart'
edit "a probe that comes with a restart does not wait" 0 kafka '' 'livenessProbe: {periodSeconds: 3}, jvmOptions: {-Xmx: 1g}' '^restart' '!next restart'
edit "labels of a set wait for nothing" 0 kafka '' 'template: {podSet: {metadata: {labels: {a: b}}}}' '!next restart'

release() { version=$1 kafka ''; }
edit "the metadata of 3.9 are final" 0 release 3.8.1 3.9.2 '^warning .*final.*metadataVersion: 3.8-IV0'
edit "the metadata of 4.1 are final" 0 release 4.0.2 4.1.2 '^warning .*final.*metadataVersion: 4.0-IV3'
edit "the metadata of 4.2 are final" 0 release 4.1.2 4.2.2 '^warning .*final.*metadataVersion: 4.1-IV1'
edit "a removed pin is final" 0 release '4.1.2, metadataVersion: 4.0-IV3' 4.1.2 '^warning .*final.*metadataVersion: 4.0-IV3'
edit "the metadata are never lowered" 1 release 4.1.2 4.0.2 '^error .*cannot read'
edit "a pinned upgrade is not final" 0 release 4.0.2 '4.1.2, metadataVersion: 4.0-IV3' '!way back'

workers() { # OPTIONS [NAME]
        resource KafkaConnect "${2:-c}, annotations: {strimzi.io/use-connector-resources: 'true'}" "replicas: 1, bootstrapServers: '${2:-c}:1', config: {$1}"
}
connector() { workers '' && resource KafkaConnector k "class: $class, config: {$1}"; }
edit "a worker's heartbeat above its session fails" 1 workers '' 'heartbeat.interval.ms: 20000' '^error .*does not start'
edit "a group for all sinks loses their offsets" 1 workers '' 'consumer.group.id: g' '^loss .*lose their offsets'
edit "another converter gets a warning" 0 workers '' 'value.converter: org.apache.kafka.connect.storage.StringConverter' '^warning .*another format'
edit "a worker's options without a row get a warning without their values" 0 workers 'acme.a: 1, acme.b: 1' 'acme.b: 1, acme.c: hunter' \
        '^warning .*changing acme.a and acme.c is not known' '!^warning .*hunter'
edit "fewer acknowledgments for all sources get a warning" 0 workers '' 'producer.acks: 1' '^warning .*may lose messages'
edit "a worker's tuning has no effect" 0 workers '' 'session.timeout.ms: 20000, offset.flush.interval.ms: 5000' "$quiet"
class=io.debezium.A
alone() { connector "$1" | tail -n 1; }
edit "a connector without its workers is not called harmless" 0 alone '' 'a: b' '^warning .*without its KafkaConnect'
edit "another group loses the offsets" 1 connector '' 'consumer.override.group.id: g' '^loss .*from connect-k to g'
edit "the usual group loses nothing" 0 connector '' 'consumer.override.group.id: connect-k, errors.log.enable: true' "$quiet"
edit "another topic for offsets is a loss" 1 connector 'offsets.storage.topic: a' 'offsets.storage.topic: b' '^loss .*offsets'
edit "a first topic for offsets is a loss" 1 connector '' 'offsets.storage.topic: b' '^loss .*offsets'
edit "the workers' topic for offsets loses nothing" 0 connector '' 'offsets.storage.topic: connect-cluster-offsets' "$quiet"
edit "another name of Debezium's server loses the offsets" 1 connector 'topic.prefix: a' 'topic.prefix: b' '^loss .*offsets'
edit "Debezium's renamed option loses nothing" 0 connector 'database.server.name: a' 'topic.prefix: a' "$quiet"
class=PostgresConnector edit "another slot of Debezium is a loss" 1 connector '' 'slot.name: b' '^loss .*from debezium to b'
edit "another history of Debezium is a loss" 1 connector 'database.history.kafka.topic: a' 'schema.history.internal.kafka.topic: b' '^loss .*history'
edit "a sink's heartbeat above its session fails" 1 connector '' 'consumer.override.heartbeat.interval.ms: 9, consumer.override.session.timeout.ms: 8' heartbeat
edit "a sink's heartbeat above the default session fails" 1 connector '' 'consumer.override.heartbeat.interval.ms: 50000' '^error .*45000'
patient() { workers 'consumer.session.timeout.ms: 60000' && connector "$1" | tail -n 1; }
edit "a sink has the session of its workers" 0 patient '' 'consumer.override.heartbeat.interval.ms: 50000' "$quiet"
class=a.BSink edit "a sink has no topic for offsets" 0 connector '' 'offsets.storage.topic: b' "$quiet"
class=a.BSourceConnector edit "a source has no group" 0 connector '' 'consumer.override.group.id: g' "$quiet"
edit "a connector's options without a row get a warning without their values" 0 connector 'file: a, same: 1' 'same: 1, password: hunter' \
        '^warning .*changing file and password is not known' '!hunter'
edit "fewer topics of a sink get a warning" 0 connector "topics: 'a,b'" 'topics: a' '^warning .*no longer read'
edit "more topics of a sink get none" 0 connector 'topics: a' "topics: 'a,b'" "$quiet"
edit "skipped messages get a warning" 0 connector '' 'errors.tolerance: all' '^warning .*skips each message'
edit "fewer acknowledgments get a warning" 0 connector '' 'producer.override.acks: 1' '^warning .*may lose its messages'
of_class() { class=$1 connector ''; }
edit "a class of another package gets a warning" 0 of_class a.JdbcSink b.JdbcSink '^warning .*old offsets'
edit "the short name of a class has no effect" 0 of_class a.JdbcSinkConnector JdbcSink "$quiet"

class=org.apache.kafka.connect.mirror.MirrorSourceConnector from=source.cluster.bootstrap.servers
edit "another alias of a source loses the offsets" 1 connector 'source.cluster.alias: a' 'source.cluster.alias: b' '^loss .*all messages again'
edit "another alias of a target loses the syncs" 1 connector 'target.cluster.alias: a' 'target.cluster.alias: b' '^loss .*translate'
syncs='offset-syncs.topic.location: target'
edit "syncs in the target outlast its alias" 0 connector "$syncs, target.cluster.alias: a" "$syncs, target.cluster.alias: b" "$quiet"
edit "the missing alias of a source had no offsets" 0 connector '' 'source.cluster.alias: a' "$quiet"
edit "a connector that reads its workers' Kafka is a loop" 1 connector "$from: 'd:1'" "$from: 'c:1'" '^warning .*source is the target' '^approval .*another Kafka'
edit "a connector of named topics is no loop" 1 connector "$from: 'd:1'" "$from: 'c:1', topics: t" '!source is the target'
both() { # OPTIONS of the way back
        connector "$from: 'd:1', source.cluster.alias: d, target.cluster.alias: c" && workers '' d
        [ -z "$1" ] || resource KafkaConnector back "class: MirrorSource, config: {$from: 'c:1', $1}" d
}
edit "crossed aliases are a loop" 0 both '' 'source.cluster.alias: d, target.cluster.alias: c' '^warning .*default/k copies in the other direction'
edit "matching aliases are no loop" 0 both '' 'source.cluster.alias: c, target.cluster.alias: d' "$quiet"
mirror() {
        resource KafkaMirrorMaker2 m "replicas: 1, target: {alias: c, bootstrapServers: 'c:1'},
                mirrors: [{source: {alias: d, bootstrapServers: 'd:1'}, sourceConnector: {config: {$1}}}]"
}
edit "a mirror's first topic for offsets needs an approval" 1 mirror '' 'offsets.storage.topic: b' '^approval .*lose its offsets'
edit "a mirror's option without a row gets a warning" 0 mirror '' 'acme.a: 1' '^warning .*changing acme.a is not known'
edit "a first pattern of a mirror gets a warning" 0 mirror '' 'topics: a' '^warning .*no longer read'
second() { # ALIAS of c on the way back
        mirror ''
        [ -z "$1" ] || resource KafkaMirrorMaker2 back "replicas: 1, target: {alias: d, bootstrapServers: 'd:1'},
                mirrors: [{source: {alias: $1, bootstrapServers: 'c:1'}, sourceConnector: {}}]"
}
edit "two mirrors with crossed aliases are a loop" 0 second '' other '^warning .*copies in the other direction'
edit "two mirrors with matching aliases are no loop" 0 second '' c '!other direction'

legacy() {
        resource KafkaMirrorMaker m "version: 3.9.2, replicas: 1, include: t, consumer: {bootstrapServers: 'd:1', $1}, producer: {bootstrapServers: 'c:1'}" | sed 's|/v1,|/v1beta2,|'
}
edit "another group of the first MirrorMaker loses the offsets" 1 legacy 'groupId: a' 'groupId: b' '^loss .*from a to b'
edit "the first MirrorMaker's heartbeat above its session fails" 1 legacy 'groupId: a' 'groupId: a, config: {session.timeout.ms: 2000}' '^error .*does not start'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=u -keyout key -out crt 2>/dev/null
supplied() { # DATA
        kafka ''
        [ -n "$1" ] || return 0
        resource KafkaUser u 'authentication: {type: tls}'
        echo "--- {apiVersion: v1, kind: Secret, metadata: {name: u}, data: {$1}}"
}
edit "a user's certificate in the files passes without its generated CA" 0 supplied '' "user.crt: $(base64 -w0 crt), user.key: $(base64 -w0 key)" '!^error'
edit "another Secret with a user's name is an error" 1 supplied '' 'a: Yg==' '^error .*lacks the keys'

bridge() { resource KafkaBridge b "replicas: 1, bootstrapServers: 'c:1', $1"; }
platforms=kubernetes
edit "a bridge for other web pages gets a warning" 0 bridge '' "http: {cors: {allowedOrigins: ['*'], allowedMethods: [GET]}}" '^warning .*web pages'
edit "a bridge without consumers gets a warning" 0 bridge '' 'consumer: {enabled: false}' '^warning .*other clients'
edit "a bridge's heartbeat above its session fails" 1 bridge '' 'consumer: {config: {heartbeat.interval.ms: 50000}}' '^error .*does not start'

platforms=
# The first word is the release.
released() { version=${1%% *} options "${1#* }"; }
stored() { released "${1%% *} ${defaults:-}" && resource KafkaTopic t "partitions: 12, replicas: 3, config: {${1#* }}"; }
edit "a topic's small segments fail the upgrade from 4.0" 1 stored {4.0.2,4.1.2}' segment.bytes: 65536' '^error .*segment.bytes.*below the minimum'
edit "they pass one to 4.0" 0 stored {3.9.1,4.0.2}' segment.bytes: 65536' '!^error' 'without a resource'
edit "they pass if the commit corrects them" 0 stored '3.9.1 segment.bytes: 65536' '4.3.2 segment.bytes: 1048576' '^restart'
edit "so do those of the brokers" 0 released '3.9.1 log.segment.bytes: 65536' '4.3.2 log.segment.bytes: 2097152' '^restart'
edit "a removed option with an effect fails the upgrade" 1 stored {3.9.1,4.3.2}' message.timestamp.difference.max.ms: 1000' '^error .*difference'
edit "the commit may delete it" 0 stored '3.9.1 message.timestamp.difference.max.ms: 1000' '4.3.2 ' '^update .*difference'
edit "one with the brokers' value is deleted" 0 stored {3.9.1,4.3.2}' message.downconversion.enable: true' '^update .*downconversion'
defaults='log.message.downconversion.enable: false' edit "one that differs from the brokers' stays" 1 stored \
        {3.9.1,4.3.2}' message.downconversion.enable: true' '^error .*"message.downconversion' '^error .*take it out of spec.kafka.config' '!^update .*downconversion'

edit "defaults of the release restart nothing" 0 options '' 'queued.max.requests: 500, group.coordinator.threads: 4, delete.topic.enable: "TRUE"' '!^restart'
edit "nor does their removal" 0 options 'queued.max.requests: 500, log.retention.hours: 168' '' '!^restart'
edit "the default of another release restarts" 0 released '3.9.1 ' '3.9.1 group.coordinator.threads: 4' '^restart'
edit "a default of millrace restarts nothing" 0 options '' 'default.replication.factor: 3' '!^restart'
edit "Kafka's default in its place restarts" 1 options '' 'default.replication.factor: 1' '^restart'
edit "an option that the release has removed restarts nothing" 0 options 'log.message.format.version: "3.0"' '' '!^restart'
for same in 'log.retention.minutes: 1440' 'log.retention.ms: 86400000' 'log.retention.ms: 86400000, log.retention.hours: 1'; do
        edit "$same in place of 24 hours restarts nothing" 0 options 'log.retention.hours: 24' "$same" '!^restart'
done
edit "hours in place of milliseconds restart nothing" 0 options 'log.retention.ms: 86400000, log.roll.ms: 7200000' 'log.retention.hours: 24, log.roll.hours: 2' '!^restart'
edit "other hours restart" 0 options 'log.roll.ms: 7200000' 'log.roll.hours: 3' '^restart'
tuned_workers() { resource KafkaConnect w "replicas: 1, bootstrapServers: 'k:9092', groupId: g, configStorageTopic: c, statusStorageTopic: s, offsetStorageTopic: o, config: {$1}"; }
edit "a default of workers restarts nothing" 0 tuned_workers '' 'offset.flush.interval.ms: 60000' '!^restart'
edit "another value of workers restarts" 0 tuned_workers '' 'offset.flush.interval.ms: 6000' '^restart'
ensemble() { # FIELDS-OF-KAFKA;FIELDS-OF-ZOOKEEPER
        local nodes='replicas: 3, storage: {type: persistent-claim, size: 1Gi}'
        resource Kafka c "kafka: {version: 3.9.1, $nodes, listeners: [{name: a, port: 9093, type: internal, tls: true}], ${1%;*}}, zookeeper: {$nodes, ${1#*;}}" |
                sed 's|io/v1|&beta2|'
}
edit "defaults restart nothing with ZooKeeper" 0 ensemble ';' 'config: {inter.broker.protocol.version: 3.9-IV0, zookeeper.session.timeout.ms: 18000};config: {maxClientCnxns: 60, tickTime: 2000}' '!^restart'

buffer='jvmOptions: {javaSystemProperties: [{name: jute.maxbuffer, value: "16777216"}]}'
edit "a larger buffer of only the brokers is a warning" 0 ensemble ';' "$buffer;" '^warning .*jute.maxbuffer.*ZooKeeper refuses'
edit "so is one of only ZooKeeper" 0 ensemble ';' ";$buffer" '^warning .*jute.maxbuffer.*Kafka cannot read'
edit "the same buffer for both is none" 0 ensemble ';' "$buffer;${buffer/16777216/0x1000000}" '!^warning .*jute'
edit "a buffer in ZooKeeper's file has no effect" 0 ensemble ';' ';config: {jute.maxbuffer: 16777216}' '^warning .*system property'

edit "segments of the brokers below stored batches are a warning" 0 options 'message.max.bytes: 20971520' 'log.segment.bytes: 2097152' '^warning .*log.segment.bytes falls.*new replica'
edit "segments that hold every batch are none" 0 stored '4.3.2 ' '4.3.2 segment.bytes: 1048576' '!new replica'
edit "a limit for each partition above the volumes is a warning" 1 stored '4.3.2 ' '4.3.2 retention.bytes: 536870912' '^warning .*retention.bytes.*18.0 GiB.*3.0 GiB'
edit "one that fits is none" 1 stored '4.3.2 ' '4.3.2 retention.bytes: 67108864' '!each partition'
edit "compaction ignores the limit" 0 stored '4.3.2 cleanup.policy: compact'{,', retention.bytes: 536870912'} '!each partition'
edit "a default limit near a whole volume is a warning" 1 options '' 'log.retention.bytes: 900000000' '^warning .*log.retention.bytes.*each partition'

edit "a variable of Kubernetes in a broker's option is a warning" 0 options '' 'a.secret: "$(SECRET)"' '^warning .*a.secret.*strimzienv:SECRET'
edit "so is one in a worker's" 0 tuned_workers '' 'a.secret: "x $(SECRET)"' '^warning .*strimzienv:SECRET'
