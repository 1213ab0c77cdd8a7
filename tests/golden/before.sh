#!/bin/bash
# millctl plan --before names each loss of an edit, or says that it cannot tell. sim/before-test.c compares it with a running cluster.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

repository=$PWD
examples=$PWD/etc/examples
build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
cd "$scratch" || exit

plan() { "$build/millctl" --socket /nowhere plan --platform "${platform:-kubernetes}" "$@" 2>&1; }

gives() { # CODE PATTERN ARGUMENT...
        local output code=0
        output=$(plan "${@:3}") || code=$?
        [ "$code" = "$1" ] && grep -qE -- "$2" <<<"$output" || printf '%s\n' "${platform:-kubernetes}: exit code $code" "$output"
}

edit() { # NAME SED-SCRIPT CODE PATTERN: of old.yaml, on both kinds of platform
        sed "$2" old.yaml >new.yaml
        verdict "$1" "$(for platform in ${platform:-hosts kubernetes}; do gives "$3" "$4" --before old.yaml -f new.yaml --fail-on-loss; done)"
}

topic() { # NAME SPEC [METADATA]
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, spec: {$2}, metadata: {name: $1, labels: {strimzi.io/cluster: c}, ${3:-}}}"
}

cluster() { # [FIELDS of spec.kafka] [ANNOTATIONS]
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: b, labels: {strimzi.io/cluster: c}}," \
                "spec: {replicas: 4, roles: [broker], storage: {type: persistent-claim, size: 2Gi}}}"
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: v, labels: {strimzi.io/cluster: c}}," \
                "spec: {replicas: 3, roles: [controller], storage: {type: persistent-claim, size: 1Gi}}}"
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c, annotations: {${2:-}}}, spec: {kafka: {version: 4.3.2," \
                "config: {min.insync.replicas: 2}, listeners: [{name: tls, port: 9093, type: internal, tls: true}], ${1:-}}}}"
}

# Unchanged resources are left out of a plan, so this edit has no effect but to keep them in.
verdict "an edit without an effect plans nothing, for each example and spec" "$(
        for file in "$examples"/*.yaml "$repository"/tests/golden/specs/*.yaml; do
                sed -E 's/^metadata:$/&\n  resourceVersion: "7"/; s/^metadata: \{/&resourceVersion: "7", /' "$file" >new.yaml
                for platform in hosts openshift; do
                        ! plan -f "$file" >/dev/null || plan --before "$file" -f new.yaml | grep -E '^[a-z]+ ' |
                                grep -vE 'it was edited$|which nodes run there|taken to be done$' | sed "s|^|${file##*/} on $platform: |"
                done
        done
)"

cluster >old.yaml
edit "equal files plan nothing" '' 0 '^Nothing to do'
edit "the plan states its assumption" '' 0 'assumes a healthy cluster'
edit "a restart is no loss" 's/config: {/&num.partitions: 2, /' 0 '^restart .*c-b-0'
verdict "a restart of several brokers is no outage" "$(plan --before old.yaml -f new.yaml | grep outage)"
cluster | sed 's/replicas: 4/replicas: 1/; s/replicas: 2/replicas: 1/' >old.yaml
edit "a restart of the only broker is an outage, but no loss" 's/config: {/&num.partitions: 2, /' 0 '^warning  clients have an outage while c-b-0 '
edit "controllers restart beside the only broker" 's/replicas: 3,/& jvmOptions: {-Xmx: 300m},/' 0 '^restart .*c-v-'
verdict "a restart of controllers is no outage" "$(plan --before old.yaml -f new.yaml | grep outage)"
cluster >old.yaml
edit "a lower minimum of in-sync replicas is a loss" 's/min.insync.replicas: 2/min.insync.replicas: 1/' 1 '^loss .*falls from 2 to 1'
verdict "a loss fails only with the option" "$(gives 0 '^loss ' --before old.yaml -f new.yaml)"
verdict "JSON has the loss" "$(plan --before old.yaml -f new.yaml -o json | errors_of jq -e '.plans[0].losses[0].reason == "FaultTolerance"')"
edit "a removed minimum is unknown, because the cluster may have the former defaults" 's/min.insync.replicas: 2//' 1 '^unknown .*min.insync.replicas leaves'
{ cluster | sed 's/min.insync.replicas: 2//' && topic pairs 'replicas: 2'; } >short.yaml
verdict "a topic with two replicas loses nothing by itself" "$(gives 0 '0 losses' --before short.yaml -f short.yaml --fail-on-loss)"
edit "unclean elections are a loss" 's/config: {/&unclean.leader.election.enable: true, /' 1 '^loss .*unclean'
edit "an upgrade names its later phases" 's/4.3.2/4.4.0/' 0 '^later .*upgrade'
edit "a downgrade below the metadata version is refused" 's/4.3.2/4.1.1/' 1 '^error .*cannot read'
edit "a scale-down depends on the data" 's/replicas: 4/replicas: 3/' 0 '^depends .*c-b-3'
edit "a renamed cluster is a deletion" 's/: c\([,}]\)/: d\1/' 1 '^loss .*cluster is deleted'
edit "a renamed pool is a loss" 's/name: b,/name: a,/' 1 '^loss .*KafkaNodePool b'
edit "storage that stays persistent is named" 's/type: persistent-claim, size: 2Gi/type: ephemeral/' 1 '^error .*data-c-b-0'
edit "a refused role is an error" 's/\[broker/&, controller/' 1 '^error .*cannot become a controller'
edit "an upgrade does not excuse refused storage" 's/4.3.2/4.4.0/; s/type: persistent-claim, size: 2Gi/type: ephemeral/' 1 '^error .*data-c-b-0'
edit "an upgrade does not excuse a refused role" 's/4.3.2/4.4.0/; s/\[broker/&, controller/' 1 '^error .*cannot become a controller'
edit "an older metadata version is an error" 's/4.3.2,/& metadataVersion: "4.1",/' 1 '^error .*cannot go back'
edit "a cluster without brokers is unknown" 's/replicas: 4/replicas: 0/' 1 '^unknown .*without brokers'
edit "a cluster without controllers is unknown" 's/replicas: 3/replicas: 0/' 1 '^unknown .*without controllers'
edit "more replicas than brokers are an error" "1i$(topic t 'replicas: 5')" 1 '^error .*has brokers'
edit "more controllers are not refused" 's/replicas: 3/replicas: 5/' 0 '^start .*c-v-'
to_new_pool='{h; s/replicas: ./replicas: 0/; p; g; s/name: ./name: e/'
edit "a move to persistent brokers is no loss" "1$to_new_pool}" 0 '^start .*c-e-'
edit "a move to persistent controllers is no loss" "2$to_new_pool}" 0 '^later .*c-v-4 is removed'
edit "a move to ephemeral brokers is a loss" "1$to_new_pool; s/persistent.*Gi/ephemeral/}" 1 '^loss .*brokers .*ephemeral.*4 of 4'
edit "a move to ephemeral controllers is a loss" "2$to_new_pool; s/persistent.*Gi/ephemeral/}" 1 '^loss .*controllers .*ephemeral.*3 of 3'
edit "a requested restart is planned" 's|name: v,|& annotations: {strimzi.io/manual-rolling-update: x},|' 0 '^restart  (c-v-.,? ?){3}:'
edit "a discard is a loss" 's|annotations: {|&strimzi.io/delete-pod-and-pvc: c-b-0|' 1 '^loss .*discards'
edit "another annotation is unknown" 's|annotations: {|&millrace.io/stop: default/c|' 1 '^unknown .*millrace.io/stop'
edit "another CA is unknown" 's/{kafka:/{clusterCa: {generateCertificateAuthority: false}, kafka:/' 1 '^unknown .*CA c-cluster-ca'
edit "a retention from a provider is unknown" "s/config: {/&log.retention.ms: '\${strimzienv:R}', /" 1 '^unknown .*provider'
edit "other kinds are skipped" '1i--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: a}}' 0 'skipped: 1 Deployment'

cluster | sed '1{p; s/name: b/name: e/; s/persistent.*Gi/ephemeral/}' >old.yaml
edit "a move to ephemeral brokers that exist is a loss" '1s/replicas: 4/replicas: 0/' 1 '^loss .*brokers .*ephemeral'
cluster '' 'millrace.io/scale-down: manual' >old.yaml
edit "a move that only the user can finish is unknown" "1$to_new_pool}" 1 '^unknown .*c-b-0 stays'
cluster | sed 's/\[controller/&, broker/' >old.yaml
edit "a role that moves to other nodes is not refused" 's/, broker//; s/replicas: 4/replicas: 7/' 0 '^later .*without the role broker'
cluster 'authorization: {type: simple}' >old.yaml
edit "a removed authorization gets a warning" 's/authorization: {type: simple}//' 0 '^warning .*every client'
echo '--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: u, labels: {strimzi.io/cluster: c}},' \
        'spec: {authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Read]}]}}}' >old.yaml
edit "another ACL is an update" 's/orders/other/' 0 '^update .*"orders" removed'
edit "a removed rule gets a warning" 's/orders/oders/' 0 '^warning +u loses the rule: allow Read on topic "orders"'
edit "a user without authorization is unknown" 's/spec: .*/spec: {}}/' 1 '^unknown .*ACLs'
edit "an empty list of ACLs is unknown" 's/acls: .*]/acls: []/' 1 '^unknown .*ACLs'
edit "another label takes a user's access" 's|cluster: c|cluster: d|' 1 '^loss .*rights of u'
for i in 1 2 3 4 5; do sed "s/name: u,/name: u$i,/" old.yaml; done >many.yaml
{ cluster 'authorization: {type: simple}' && cat many.yaml; } >old.yaml
edit "another label for many users needs an approval" '/KafkaUser/s|cluster: c|cluster: d|' 1 '^approval .*many resources'
sed '/KafkaUser/s|cluster: c}|cluster: d}, annotations: {millrace.io/confirm-deletion: "false"}|' old.yaml >new.yaml
verdict "a user that declines keeps its access under another label" "$(plan --before old.yaml -f new.yaml | grep '^loss')"
cluster '' 'strimzi.io/skip-broker-scaledown-check: "true"' >old.yaml
edit "a scale-down without its check loses messages" 's/replicas: 4/replicas: 3/' 1 '^loss .*c-b-3 goes without a move'
cluster '' 'strimzi.io/pause-reconciliation: "true"' >old.yaml
edit "the state of a paused cluster is unknown" 's/replicas: 4/replicas: 5/' 1 '^unknown .*pause'
cluster | sed 's/type: persistent-claim, size: 2Gi/type: ephemeral/' >old.yaml
platform=kubernetes edit "a restart empties the ephemeral storage of a pod" 's/4.3.2/4.4.0/' 1 '^loss .*ephemeral'
platform=kubernetes edit "a change to persistent storage empties it too" 's/type: ephemeral/type: persistent-claim, size: 1Gi/' 1 '^loss .*ephemeral'
cluster 'tieredStorage: {type: custom, remoteStorageManager: {className: a.B, classPath: /b.jar, config: {bucket: one}}}' >old.yaml
edit "another bucket needs an approval" 's/bucket: one/bucket: two/' 1 '^approval .*bucket'
cluster 'metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: m, key: k}}}' |
        sed 's/type: internal/type: loadbalancer, configuration: {brokerCertChainAndKey: {secretName: s, certificate: a, key: b}}/' >old.yaml
edit "named objects and assigned addresses are taken to exist" 's/4.3.2/4.4.0/' 0 '^restart .*c-b-0'
echo '--- {apiVersion: v1, kind: ConfigMap, metadata: {name: m}, data: {k: "rules: []"}}' >>old.yaml
edit "a deleted ConfigMap is not taken to exist" '/kind: ConfigMap/d' 1 '^unknown .*ConfigMap m'
cluster | sed 's/config: {/&my.password: sesame1, /' >old.yaml
edit "a new password in an option restarts the nodes" 's/sesame1/sesame2/' 0 '^restart '
verdict "no plan shows that password" "$(for platform in hosts kubernetes; do plan --before old.yaml -f new.yaml -o json | grep sesame; done)"
cluster >old.yaml
heap='1s/replicas: 4,/& jvmOptions: {-Xmx: 300m},/'
edit "a restart is not blamed on an ignored field" "$heap; s/{kafka:/{entityOperator: {topicOperator: {resources: {limits: {cpu: 1}}}}, kafka:/" 0 \
        '^restart .*c-b-3: pool b heap not set → 300m$'
edit "nor on a dynamic option" "$heap; s/config: {/&num.io.threads: 12, /" 0 '^restart .*c-b-3: pool b heap not set → 300m$'
edit "nor on another pool" "$heap; 2s/replicas: 3,/& jvmOptions: {-Xmx: 200m},/" 0 '^restart .*c-v-.: pool v heap not set → 200m$'
edit "nor on a new pool" "1{h; s/name: b/name: z/; p; g}; $heap" 0 '^restart .*c-b-3: pool b heap not set → 300m$'
edit "two causes are both named" "$heap; s/config: {/&num.partitions: 2, /" 0 '^restart .*c-b-3: num.partitions: not set → 2, pool b heap'
cluster | sed 's/min.insync.replicas: 2/num.partitions: 2, num.io.threads: 9/' >old.yaml
edit "of a removed section, only the part that restarts is named" 's/config: {[^}]*}, //' 0 '^restart .*more: num.partitions: 2 → not set$'
cluster | sed -n 1p >old.yaml
edit "a pool without its cluster is unknown" 's/replicas: 4/replicas: 3/' 1 '^unknown .*lack its Kafka'

{
        topic t 'partitions: 3, replicas: 3, config: {retention.ms: 86400000}'
        topic bare ''
        topic kept '' 'annotations: {strimzi.io/managed: "false"}'
} >old.yaml
edit "a topic is compared without its cluster" 's/86400000/3600000/' 1 '^loss .*older than 1 hour'
edit "a longer retention is no loss" 's/86400000/96400000/' 0 '^update +topic t'
edit "an unknown default retention counts as a loss" 's/retention.ms: 86400000//' 1 "^loss .*brokers' default"
edit "replicas in place of a default are unknown" 's/spec: {}/spec: {replicas: 1}/' 1 '^unknown .*replicas'
edit "fewer partitions do not take effect" 's/partitions: 3/partitions: 2/' 1 '^error .*cannot remove partitions'
edit "a refused name does not let a shorter retention pass" 's/partitions: 3/topicName: u, &/; s/86400000/1000/' 1 '^error .*cannot rename'
edit "an invalid option is an error" 's/86400000/7d/' 1 '^error .*must be an integer'
edit "a missing label is named" 's|strimzi.io/cluster: c||' 1 '^error .*add the label'
edit "a renamed topic is deleted" 's/name: t,/name: u,/' 1 '^loss +topic t is deleted'
edit "a topic in another cluster is unknown" 's/cluster: c/cluster: d/' 1 '^unknown .*another cluster'
edit "an unmanaged topic stays" '/name: kept/d' 0 '^Nothing changes'
edit "a topic that was unmanaged is not taken to be new" '/name: kept/c'"$(topic next 'topicName: kept')" 1 '^unknown .*may exist'
topic a 'topicName: x' 'annotations: {millrace.io/confirm-deletion: "false"}' >>old.yaml
edit "a renamed resource that keeps its topic is shown" 's/name: a,/name: z,/' 0 '^create +KafkaTopic z'
cluster >new.yaml
verdict "a topic is deleted although only the new files have its cluster" "$(gives 0 '^loss +topic t' --before old.yaml -f new.yaml)"
verdict "a cluster that the old files only name is unknown" "$(gives 0 '^unknown .*lack its spec' --before old.yaml -f new.yaml)"
{ cluster; for i in {1..1000}; do topic "t$i" 'partitions: 3, replicas: 3'; done; } >old.yaml
platform=hosts edit "a mass deletion needs an approval" '/name: t[12]/d' 1 '^approval .*five or more with messages'
platform=hosts edit "so do five topics among a thousand" '/name: t[1-5],/d' 1 '^approval .*five or more with messages'

{ cluster '' 'millrace.io/namespaces: "team-*"' | sed 's/metadata: {/&namespace: kafka, /'; topic t 'replicas: 3' 'namespace: team-a'; } >old.yaml
edit "a topic of another namespace has the defaults of its cluster" '/name: t,/s|spec: {|&config: {min.insync.replicas: 1}, |' 1 '^loss .*from 2 to 1'
edit "more replicas than brokers are an error there" "1i$(topic u 'replicas: 7' 'namespace: team-b')" 1 '^error .*has brokers'
edit "a new topic passes there" "1i$(topic u 'replicas: 4' 'namespace: team-b')" 0 '^create +topic u'
edit "two new resources cannot share a topic" '$'"{p; s/name: t/name: u/p; s/team-a/team-b/}" 1 '^error .*team-a'
edit "a namespace that is not accepted is unknown" "1i$(topic u '' 'namespace: other')" 1 '^unknown .*not accept the namespace other'
edit "a namespace that is no longer accepted is unknown" 's/team-\*/team-b/' 1 '^unknown .*no longer accepts the namespace team-a'
edit "a pattern in watchedNamespace gets a warning" 's/{kafka:/{entityOperator: {userOperator: {watchedNamespace: "*"}}, kafka:/' 0 '^warning .*matches nothing'
edit "a new topic needs its label" "1i$(topic u '' | sed 's|strimzi.io/cluster: c||')" 1 '^error .*add the label'

cp "$examples/kraft-persistent.yaml" old.yaml
edit "a removed user loses its credentials" 's/my-user/other/' 1 '^loss .*my-user'
sed '$s/tls/scram-sha-512/' "$examples/kraft-persistent.yaml" >old.yaml
edit "a named password in place of a generated one needs no approval" '$a\    password: {valueFrom: {secretKeyRef: {name: p, key: one}}}' 0 '^update .*password has changed'
cp "$examples/kraft-persistent.yaml" old.yaml
sed -i '$s/tls/scram-sha-512\n    password: {valueFrom: {secretKeyRef: {name: p, key: one}}}/' old.yaml
edit "a named password is taken to exist" 's/key: one/key: two/' 0 '^update .*password has changed'
edit "a removed password is named" '/ password:/d; s/scram-sha-512/tls/' 1 '^unknown .*password of my-user'
cp "$examples/kafka-persistent.yaml" old.yaml
edit "a migration is unknown" 's|^  name: my-cluster$|&\n  annotations: {strimzi.io/kraft: migration}|' 1 '^unknown .*strimzi.io/kraft changes'
edit "a larger ZooKeeper is not refused" '/^  zookeeper:/,$s/replicas: 3/replicas: 5/' 0 '^later +ZooKeeper'
edit "a smaller ZooKeeper is a loss" '/^  zookeeper:/,$s/replicas: 3/replicas: 1/' 1 '^loss +ZooKeeper goes from 3'
cp "$examples/connect.yaml" old.yaml
edit "another topic for the offsets of Connect needs an approval" 's/my-connect-offsets/other/' 1 '^approval .*lose their offsets'
edit "a paused connector is an update" 's/tasksMax: 1/state: paused/' 0 '^update .*RUNNING → PAUSED'
cp "$examples/mirror-maker-2.yaml" old.yaml
edit "another alias of a mirror needs an approval" 's/alias: main/alias: other/' 1 '^approval .*loses its offsets'

mkdir -p kafka/topics
cluster >kafka/cluster.yaml
topic t '' >kafka/topics/t.yaml
: >empty.yaml
verdict "a subfolder that is not read is named" "$(gives 1 '^unknown .*kafka/topics' --before kafka -f kafka --fail-on-loss)"
verdict "both sides take several folders" "$(gives 0 '^Nothing' --before kafka --before kafka/topics -f kafka -f kafka/topics/ --fail-on-loss)"
verdict "empty input is refused" "$(gives 1 'nothing in empty.yaml' --before empty.yaml -f kafka)"
mkdir none
topic t 'partitions: [' >bad.yaml
verdict "empty input points to /dev/null" "$(gives 1 'name /dev/null' --before - -f kafka </dev/null)"
verdict "a missing path is refused" "$(gives 1 'there is no gone' --before gone -f kafka -R)"
verdict "an empty folder is an empty side" "$(gives 0 '^create +topic t' --before none -f kafka -R --fail-on-loss)"
verdict "each loss of an empty side has a code" "$(
        mapfile -t codes < <(plan --before kafka -f none -R | grep -oP -- '--accept \K\w+' | sed 's/^/--accept=/')
        gives 1 '^loss +topic t' --before kafka -f none -R --fail-on-loss
        gives 0 '^accepted .*cluster is deleted' --before kafka -f none -R --fail-on-loss "${codes[@]}"
)"
verdict "two empty sides are unknown" "$(for old in none /dev/null; do gives 1 '^unknown +neither side' --before $old -f none --fail-on-loss; done)"
mkdir -p others/web/deep comments blank hidden/below
echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}}' >others/web/deep/a.yaml
echo '# kind: Kafka' >comments/a.yaml
: >blank/rendered.yaml
topic t '' >hidden/below/t.yaml
verdict "the files of other programs are an empty side, at any depth" "$(
        for option in -R --fail-on-loss; do gives 0 '^create +topic t' --before others -f kafka/topics --fail-on-loss $option; done
        gives 0 '^warning +neither side' --before others -f others -R --fail-on-loss
)"
verdict "so is a folder of comments" "$(gives 0 '^create +topic t' --before comments -f kafka/topics --fail-on-loss)"
verdict "a folder with only an empty file is unknown" "$(gives 1 '^unknown .*nothing in blank' --before blank -f kafka/topics --fail-on-loss)"
verdict "a folder with resources below it is not empty" "$(gives 1 'add -R' --before hidden -f kafka/topics)"
verdict "invalid old files are unknown" "$(gives 1 '^unknown .*cannot be parsed.*bad.yaml' --before bad.yaml -f kafka --fail-on-loss)"
verdict "a stray file is not taken to be new" "$(gives 2 'each old file its own --before' --before old.yaml bad.yaml -f kafka)"
verdict "/dev/null stands for no resources" "$(gives 0 '^loss +topic t' --before kafka/topics -f /dev/null)"
verdict "--fail-on-loss needs --before" "$(gives 2 'before is missing; to compare files' -f kafka --fail-on-loss)"
verdict "each code needs its own --accept" "$(gives 2 'repeat --accept' --before kafka -f kafka --accept A B)"
verdict "an unknown format gets the list of all" "$(gives 2 'or markdown' --before kafka -f kafka -o md)"
echo 'resources: [t.yaml]' >kafka/topics/kustomization.yaml
verdict "a kustomization that is not applied is named" "$(gives 0 '^unknown .*kustomize build' --before /dev/null -f kafka/topics/kustomization.yaml)"

# This build's millctl stands in for the image, and an archive for the repository.
mv kafka/topics/t.yaml kafka && rm -r kafka/topics
tar -cf main.tar kafka && rm kafka/t.yaml
step=$(sed -n '/checked: review/,/^```$/p' "$repository/packaging/doc/review.md" | sed '1,2d; $d')
verdict "the manual's pipeline step fails for a removed topic" "$(
        ! sh -ec "git() { cat main.tar; }; podman() { until [ \"\$1\" = plan ]; do shift; done; '$build/millctl' \"\$@\"; }; $step" >out 2>&1 &&
                grep -q '^loss  *topic t' out || cat out
)"

platform=hosts plan -f "$repository/tests/golden/init/hosts.yaml" >out
verdict "a plain plan begins with the nodes" "$(grep -A 1 '^# Kafka/' out | errors_of grep '^nodes  *6 of kafka')"
verdict "a plain plan names no shared host, and no wait for a generated secret" "$(grep -E 'one host|waits: secret' out)"
