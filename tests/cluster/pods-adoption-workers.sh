#!/bin/bash
# Connect with a built image, and a mirror, are adopted from an imitation of Strimzi, handed back, and adopted for good. Their
# connectors repeat no message. The mirror "new" has its password as Strimzi 1.2 passes it, and "old" as 0.45 does.
# patience: 3600
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/strimzi-live-lib.sh"
. "$(dirname "$0")/adoption-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"

nodes_up 1 4.3.1 strimzi-4.3.1
connect=kafkaconnect/c mirror=kafkamirrormaker2/m kafka=a-kafka-bootstrap image=localhost/strimzi/kafka:latest-kafka-4.3.1
copying='{"replication.factor": "1", "offset-syncs.topic.replication.factor": "1", "sync.topic.acls.enabled": "false"}'
sent=0

rest() { # OBJECT PATH [OPTION...]
        local address
        address=$(kubectl get "$1" -o 'jsonpath={.status.podIP}{.spec.clusterIP}') &&
                curl -sS --noproxy '*' --fail-with-body --max-time 120 -H 'Content-Type: application/json' "http://$address:8083$2" "${@:3}"
}
both() { adopted=$connect "$@" && adopted=$mirror "$@"; }
request_both() { request "$connect" "=$1" && request "$mirror" "=$1"; }

mirror_of() { # ALIAS
        echo "{topicsPattern: orders, sourceConnector: {config: $copying}, source: {alias: $1, bootstrapServers: '$kafka:9095',
  authentication: {type: scram-sha-512, username: a-scram, passwordSecret: {secretName: a-scram, password: password}}}}"
}
workers_spec() {
        local text=org.apache.kafka.connect.storage.StringConverter
        object ConfigMap in "data: {lines: \"$(printf '%s\\n' {1..100})\"}" v1
        object KafkaConnect "c, annotations: {strimzi.io/use-connector-resources: 'true'}" "spec: {version: 4.3.1, replicas: 2, $heap, $(group c),
  bootstrapServers: '$kafka:9092', config: {$light, key.converter: $text, value.converter: $text, scheduled.rebalance.max.delay.ms: 0},
  build: {output: {type: docker, image: localhost/built}, plugins: [{name: none, artifacts: [{type: jar, url: 'https://localhost/none.jar'}]}]},
  template: {pod: {volumes: [{name: in, configMap: {name: in}}]}, connectContainer: {volumeMounts: [{name: in, mountPath: /mnt/in}]}}}"
        connector one "class: $source_class, config: {file: /mnt/in/lines, topic: one}"
        connector two "class: $source_class, config: {file: /mnt/in/lines, topic: two}"
        object KafkaMirrorMaker2 m "spec: {replicas: 1, $heap, mirrors: [$(mirror_of old), $(mirror_of new)],
  target: {alias: b, bootstrapServers: '$kafka:9092', $(group m), config: {$light}}}"
}
strimzi_workers() { python3 -B "$MILLRACE_REPOSITORY/tests/cluster/strimzi_workers.py" "$adopted" v1 "$image"; }
old_pods_are_ready() {
        wait_for 60 "Strimzi's pods" kubectl get pod c-connect-{0,1} m-mirrormaker2-0 &&
                kubectl wait --for=condition=Ready pod c-connect-{0,1} m-mirrormaker2-0 --timeout=600s
}

# These do what Strimzi's operator does through the REST API.
put_source() { rest pod/c-connect-0 "/connectors/$1/config" -X PUT -d "{\"connector.class\": \"$source_class\", \"file\": \"/mnt/in/lines\", \"topic\": \"$1\"}"; }
put_mirror() { # ALIAS PASSWORD
        jq --arg alias "$1" --arg password "$2" --arg kafka "$kafka" '. + {topics: "orders",
                "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
                "target.cluster.alias": "b", "target.cluster.bootstrap.servers": "\($kafka):9092",
                "source.cluster.alias": $alias, "source.cluster.bootstrap.servers": "\($kafka):9095",
                "source.cluster.security.protocol": "SASL_PLAINTEXT", "source.cluster.sasl.mechanism": "SCRAM-SHA-512",
                "source.cluster.sasl.jaas.config":
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"a-scram\" password=\"\($password)\";"}' <<<"$copying" |
                rest pod/m-mirrormaker2-0 "/connectors/$1-%3Eb.MirrorSourceConnector/config" -X PUT -d @-
}
put_old_mirror() { put_mirror old '${file:/tmp/strimzi-mirrormaker2-connector.properties:old.sasl.password}'; }

consume() { within kcat -C -q -e -o beginning -m 30 -b "$kafka:9092" -t "$@"; }
holds() { wait_for 120 "$2 messages in $1" eval "sleep 2; prints '$(seq "$2")' consume $1"; } # TOPIC NUMBER
send() { in_clients "seq $((sent + 1)) $((sent + 10)) | kcat -P -b $kafka:9092 -t orders" && sent=$((sent + 10)); }
mirrors_go_on() { send && holds new.orders "$sent" && holds old.orders "$sent"; }
tasks() { rest service/c-connect-api '/connectors?expand=status' | jq -r "[.[].status.tasks[] | $1] | sort | join(\" \")"; } # FILTER
sources_run() { wait_for 120 "the tasks" prints "RUNNING RUNNING" tasks .state && holds one 100 && holds two 100; }
writes() { consume "$1" -f '%k\n' | grep -c "^connector-${2:-}"; } # TOPIC [NAME]
images() { kubectl get pods -l 'strimzi.io/cluster in (c, m)' -o json | jq -r '[.items[].spec.containers[].image] | unique[]'; }
workers() { kubectl get pods -l 'strimzi.io/cluster in (c, m)' -o 'jsonpath={.items[*].metadata.uid}'; }
# A worker passes the request on to the one that has the task.
restarts_tasks() { rest "pod/$1" /connectors/one/tasks/0/restart -X POST && rest "pod/$1" /connectors/two/tasks/0/restart -X POST; }

check "Strimzi runs" strimzi_operator_up 1.2
workers_spec | kubectl apply -f - >/dev/null
check "Strimzi's objects for the Connect and MirrorMaker workers are created" eval 'wait_for 30 "its Deployment" strimzi_scale 0 && both strimzi_workers'
check "the daemon starts" eval 'daemon_config && daemon_up'
secured_kafka a 4.3.1 | sed '/name: scram/s/tls: true/tls: false/' | kubectl apply -f - >/dev/null
check "Kafka is ready" kubectl wait --for=condition=Ready kafka/a kafkauser/a-scram --timeout=600s || bail "there is no Kafka"
check "Strimzi's workers are ready" eval 'strimzi_scale 1 && send && old_pods_are_ready' || bail "there are no workers"
check "Strimzi's workers get their connectors" eval 'put_source one && put_source two && put_old_mirror && put_mirror new "\${strimzisecrets:default/a-scram:password}"'
check "the connectors work under Strimzi before the adoption" eval 'sources_run && mirrors_go_on'

request_both inspect >/dev/null
check "Connect can be adopted" gets_event c TakeOverPossible ""
check "a mirror without a version cannot be adopted" gets_event m AdoptionWaits spec.version
kubectl patch "$mirror" --type=merge -p '{"spec": {"version": "4.3.1"}}' >/dev/null

request_both start >/dev/null
check "the adoption is held after one worker" eval 'wait_for 120 "our set" kubectl get sts c-connect-0 && request "$connect" -'
check "an old and a new worker share the tasks" wait_for 300 "the tasks" \
        prints "c-connect-0-0 c-connect-1" eval 'sleep 2; tasks ".worker_id | split(\".\")[0]"'
check "an old and a new worker forward REST requests to each other" wait_for 60 "the restarts" eval 'restarts_tasks c-connect-0-0 && restarts_tasks c-connect-1'
check "all workers are adopted" eval 'request_both start && both reaches Adopted 400'
check "the connectors go on from their offsets after the adoption" eval 'sources_run && mirrors_go_on'
check "the mirror of Strimzi 1.2 keeps its options" prints 1 writes m-configs new
check "the KafkaConnectors are still Strimzi's" prints_nothing kubectl get kafkaconnectors -o 'jsonpath={..status}{..finalizers}'

check "all workers are handed back to Strimzi" eval 'request_both undo && both ends 600 && old_pods_are_ready'
check "no StatefulSet of millrace is left after the adoption is undone" prints_nothing kubectl get sts -l 'strimzi.io/cluster in (c, m)' -o name
check "the connectors go on under Strimzi after the adoption is undone" eval 'put_old_mirror && sources_run && mirrors_go_on'

check "all workers are adopted again" eval 'request_both start && both reaches Adopted 600'
before=$(workers)
check "the adoption finishes" eval 'strimzi_scale 0 && request_both finish && both ends 300'
check "Connect, the mirror and both KafkaConnectors are ready after the adoption" eval 'settles_as "$connect" && settles_as "$mirror" && ready kafkaconnector/one && ready kafkaconnector/two'
check "the connectors go on under millrace" eval 'sources_run && mirrors_go_on'
check "the adoption never rewrote the configuration of the KafkaConnectors" prints 2 writes c-configs
check "the mirrors no longer need Strimzi's Role" lacks strimzisecrets -- rest service/m-mirrormaker2-api '/connectors?expand=info'
check "finishing the adoption restarts no worker" prints "$before" workers
check "the adopted workers run Strimzi's image, not a newly built one" prints "$image" images
