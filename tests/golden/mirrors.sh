#!/bin/bash
# plan --before finds what a mirror would delete in its target, and the filters that an upgrade of workers would drop.
# shellcheck disable=SC2016
# level: short
. "$(dirname "$0")/../lint/tap.sh"

build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
example=$PWD/etc/examples/mirror-maker-2.yaml
copies='sync.topic.configs.enabled: true'
cd "$scratch" || exit

resource() { # KIND NAME CLUSTER SPEC [METADATA]
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: $3}, ${5:-}}, spec: {$4}}"
}
cluster() { # NAME OPTIONS [METADATA]
        resource KafkaNodePool "$1" "$1" 'replicas: 3, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi}' "${3:-}"
        resource Kafka "$1" "$1" "kafka: {version: 4.3.2, listeners: [{name: plain, port: 9092, type: internal, tls: false}], config: {$2}}" "${3:-}"
}
mirror() {
        resource KafkaMirrorMaker2 copier none "version: ${version:-4.3.2}, replicas: 1, ${image:+image: $image,}
                target: {alias: dr, bootstrapServers: '${to:-my-backup-kafka-bootstrap}:9092', groupId: m, configStorageTopic: a, offsetStorageTopic: b, statusStorageTopic: c},
                mirrors: [{source: {alias: main, bootstrapServers: 'my-cluster-kafka-bootstrap:9092'}, topicsPattern: '${topics:-.*}', ${fields:-}
                        sourceConnector: {config: {${sync-$copies,} ${options:-}}}, checkpointConnector: {config: {${checkpoints:-}}}}]"
}
connect() { resource KafkaConnect workers none "version: ${version:-4.3.2}, replicas: 1, bootstrapServers: 'my-backup-kafka-bootstrap:9092'" \
        "annotations: {strimzi.io/use-connector-resources: '${uses:-true}'}"; }
mirror_connector() {
        connect
        resource KafkaConnector copier workers "class: org.apache.kafka.connect.mirror.MirrorSourceConnector, config: {source.cluster.alias: main,
                source.cluster.bootstrap.servers: 'my-cluster-kafka-bootstrap:9092', target.cluster.bootstrap.servers: 'my-backup-kafka-bootstrap:9092',
                ${sync-$copies,} ${options:-}}"
}
transform() {
        connect
        resource KafkaConnector staff workers "class: Source, config: {transforms: '${transforms:-a, drop}', transforms.a.type: Other,
                transforms.drop.type: org.apache.kafka.connect.transforms.ReplaceField\$Key, ${options:-}}"
}
shipped() { echo --- && cat "$example"; }

files() ( # ASSIGNMENTS
        eval "$1"
        cluster my-cluster "${source:-}"
        cluster my-backup "${backup:-log.retention.hours: 720}" "${place:-}"
        resource KafkaTopic orders my-cluster "partitions: 1, replicas: 3, config: {${orders:-}}"
        [ -z "${copy:-}" ] || resource KafkaTopic main.orders my-backup "partitions: 1, replicas: 3, config: {$copy}"
        "${with:-mirror}"
)
review() { # NAME OLD-ASSIGNMENTS EDITS EXIT-CODE PATTERN [ABSENT-PATTERN]
        local output code=0
        files "$2" >old.yaml && files "$2; $3" >new.yaml
        output=$("$build/millctl" --socket /nowhere plan --platform kubernetes --before old.yaml -f new.yaml --fail-on-loss 2>&1) || code=$?
        verdict "$1" "$([ "$code" = "$4" ] && grep -qE -- "$5" <<<"$output" && ! grep -qE -- "${6:-^error}" <<<"$output" || printf '%s\n' "exit code $code" "$output")"
}

# --- retention

day=86400000
ten="source='log.retention.ms: $((10 * day))'"
copied='^loss .*copier copies log.retention.ms to my-backup, where messages older than 10 days .*before: 30 days'
review "a raised default is a loss in a backup that keeps more" : "$ten" 1 "$copied"
review "that change waits for an approval" : "$ten" 1 '1 approval,'
review "a new mirror does not copy it" sync= "$ten" 0 '0 losses'
review "a new KafkaConnector does not copy it" "sync= with=mirror_connector" "$ten" 0 '0 losses'
review "a mirror that is a KafkaConnector copies it too" with=mirror_connector "$ten" 1 "$copied"
review "the backup may be in another namespace" "place='namespace: far' to=my-backup-kafka-bootstrap.far.svc" "$ten" 1 "$copied"
review "the example does not copy it" with=shipped "$ten" 0 alter
review "an excluded option is not copied" "options='config.properties.exclude: retention\\..*'" "$ten" 0 alter
review "Kafka 4 copies an option that only the former name excludes" "options='config.properties.blacklist: retention.ms'" "$ten" 1 "$copied"
review "a value that needs a restart is not copied" : "source='log.retention.hours: 240'" 0 restart
review "a default above that of the backup is no loss" : "source='log.retention.ms: $((40 * day))'" 0 alter
review "an unknown backup has no known retention" to=elsewhere.example "$ten" 0 alter
review "a limit of bytes is copied" : "source='log.retention.bytes: 1000000'" 1 '^loss .*copies log.retention.bytes to my-backup'

own="orders='retention.ms: $((10 * day))'"
copied='^loss .*copies retention.ms of topic orders to my-backup'
review "a topic's own retention is copied" : "$own" 1 "$copied"
review "that change of a topic waits for an approval" : "$own" 1 '1 approval,'
review "a topic's removed retention may uncover an override of the brokers" "$ten orders='retention.ms: $((40 * day))'" orders= 1 "$copied.* 10 days"
review "a raised retention of a topic replaces a shorter copy" "orders='retention.ms: $day'" "$own" 0 '^update'
review "a topic's removed retention leaves the backup's default" "backup='log.retention.hours: 1' orders='retention.ms: $day'" orders= 1 "$copied.* 1 hour"
review "a pattern with alternatives matches the topic" "topics='x,(pay|ord)[a-z]+'" "$own" 1 "$copied"
review "a pattern that only Java reads may match the topic" "topics='[x-z&&[^y]]+'" "$own" 1 "$copied"
review "a topic outside the pattern is not copied" "topics='pay.*|order'" "$own" 0 '^update'
review "an excluded topic is not copied" "fields='topicsExcludePattern: ord.*,'" "$own" 0 '^update'
review "a lookahead can exclude a topic" "fields='topicsExcludePattern: \"(?!logs).*\",'" "$own" 0 '^update'
review "the retention of a copy gets a warning" : "copy='retention.ms: -1'" 0 '^warning .*may replace retention.ms of topic main.orders'

off="sync='sync.topic.configs.enabled: false,'"
review "a mirror that begins to copy the retention is a loss" "$off" "unset sync" 1 '^loss .*begins to copy retention.ms from my-cluster to my-backup'
review "a mirror that begins to copy the source's defaults is a loss" : "options='use.defaults.from: source'" 1 '^loss .*begins to copy'
review "with an unknown backup that is a warning" "$off to=elsewhere.example" "unset sync" 0 '^warning .*begins to copy'
review "the end of that copying is harmless" : "$off" 0 '^update' '^warning'

# --- the first MirrorMaker

isolation_of() { # CONSUMER-OPTIONS
        resource KafkaMirrorMaker old none "replicas: 1, include: t, producer: {bootstrapServers: 'a:1'},
                consumer: {bootstrapServers: 'b:1', groupId: g, config: {$1}}" | sed 's|io/v1,|io/v1beta2,|' |
                "$build/millctl" plan --platform kubernetes -f - -o manifests 2>/dev/null | sed -n 's/^ *isolation.level=//p'
}
verdict "a new KafkaMirrorMaker reads only committed messages" "$(diff <(echo read_committed) <(isolation_of ''))"
verdict "its own isolation.level wins" "$(diff <(echo read_uncommitted) <(isolation_of 'isolation.level: read_uncommitted'))"

# --- filters

waits() { # NAME ASSIGNMENTS OLD-NAME NEW-NAME
        review "$1" "version=3.9.1 $2" version=4.3.2 1 "^error +the workers stay on Kafka 3.9.1.*rename $3 to $4" '^restart'
}
goes_on() { review "$1" "version=3.9.1 $2" "version=4.3.2 ${3:-}" 0 '^restart'; } # NAME ASSIGNMENTS [EDITS]

waits "an upgrade waits for a filter of topics" "options='topics.blacklist: pay.*'" topics.blacklist topics.exclude
waits "an upgrade waits for a filter of groups" "checkpoints='groups.blacklist: hr'" groups.blacklist groups.exclude
waits "an upgrade waits for a filter of options" "options='config.properties.blacklist: x'" config.properties.blacklist config.properties.exclude
waits "an upgrade waits for a mirror that is a KafkaConnector" "with=mirror_connector options='topics.blacklist: x'" topics.blacklist topics.exclude
waits "an upgrade waits for excluded fields" "with=transform options='transforms.drop.blacklist: x'" transforms.drop.blacklist transforms.drop.exclude
waits "an upgrade waits for included fields" "with=transform options='transforms.drop.whitelist: x'" transforms.drop.whitelist transforms.drop.include
review "the workers keep their image while the upgrade waits" "version=3.9.1 image=old options='topics.blacklist: x'" "version=4.3.2 image=new" 1 'stay on' '^(restart|update)'
goes_on "an upgrade goes on if the same edit renames the filter" "options='topics.blacklist: x'" "options='topics.exclude: x'"
goes_on "an upgrade goes on if the mirror's pattern replaces the filter" "options='topics.blacklist: x' fields='topicsExcludePattern: x,'"
goes_on "an upgrade goes on if the option is another transform's" "with=transform options='transforms.a.blacklist: x'"
goes_on "an upgrade goes on if the transform is not used" "with=transform transforms=a options='transforms.drop.blacklist: x'"
review "an upgrade warns that a mirror begins to copy internal topics" version=3.9.1 version=4.3.2 0 '^warning .*end in .internal'
review "an upgrade warns of connectors that millrace does not see" "version=3.9.1 with=connect uses=false" version=4.3.2 0 '^warning .*REST API'
review "a former name on Kafka 4 gets a warning" : "options='topics.blacklist: x'" 0 '^warning .*ignores a filter.*topics.exclude'
