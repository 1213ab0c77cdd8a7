#!/bin/bash
# Source-to-Image in real pods: Buildah builds in a pod and pushes to a registry, and a connector from that image delivers records.
# The files name Strimzi's providers, which the images lack.
# level: gate-kubernetes
# patience: 2400
[ -n "${MILLRACE_NODES_IMAGES:-}" ] || "$(dirname "$0")/../../packaging/dependencies" images >&2 || { echo "not ok 1 - Buildah is installed" && exit 1; }
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/workers.sh"

machines_up
registry_up
address=10.200.0.1
bootstrap=a-kafka-bootstrap:9092
export STRIMZI_DEFAULT_BUILDAH_IMAGE=$registry/tools:1 STRIMZI_DEFAULT_MAVEN_BUILDER=$registry/tools:1

# A connector class that no image has.
plugin_make() (
        mkdir -p "$scratch"/{www,plugin/META-INF/services} && cd "$scratch/plugin" &&
                echo 'package example; public class Built extends org.apache.kafka.connect.file.FileStreamSourceConnector {}' >Built.java &&
                echo example.Built >META-INF/services/org.apache.kafka.connect.source.SourceConnector &&
                javac -proc:none -d . -cp "$("$MILLRACE_REPOSITORY/tests/stack/distribution" 4.3.1)/libs/*" Built.java &&
                python3 -m zipfile -c ../www/built.jar example META-INF
)
serve() {
        python3 "$MILLRACE_REPOSITORY/tests/stack/artifacts.py" "$scratch/www" $address 2>"$scratch/www.log" &
        at_exit "kill $!"
        wait_for 10 "the web server" curl -sf "http://$address:8000/"
}
# Buildah would spend most of the test on compressing the layers.
push() ( # ARCHIVE NAME TAG
        mkdir "$scratch/push-$2" && cd "$scratch/push-$2" && tar -xf "$1" || exit
        for blob in blobs/sha256/*; do
                url=$(curl -sf -i -X POST "http://$registry/v2/$2/blobs/uploads/" | tr -d '\r' | sed -n 's/^location: //Ip')
                curl -sSf -T - "$url&digest=sha256:${blob##*/}" <"$blob" || exit
        done
        curl -sSf -H 'Content-Type: application/vnd.oci.image.manifest.v1+json' \
                -T "blobs/$(jq -r '.manifests[0].digest' index.json | tr : /)" "http://$registry/v2/$2/manifests/$3"
)
# One image of this machine's programs stands in for those of Buildah and Maven.
tools_make() (
        mkdir -p "$scratch"/tools/{bin,etc/containers,var/tmp,run} && cd "$scratch/tools" || exit
        for name in bash buildah cat chmod curl cut find grep ls mkdir mv sh sha512sum sleep; do cp "$(type -P $name)" bin/ || exit; done
        echo '{"default": [{"type": "insecureAcceptAnything"}]}' >etc/containers/policy.json
        echo root:1:65535 | tee etc/subuid >etc/subgid
        "$MILLRACE_REPOSITORY/packaging/container/assemble" --name tools:1 --env PATH=/bin --output "$scratch/tools.tar" directory "$PWD"
)

providers='config.providers: "secrets,env", config.providers.secrets.class: io.strimzi.kafka.KubernetesSecretConfigProvider'
connect() { # NAME FIELDS
        object KafkaConnect "$1, annotations: {strimzi.io/use-connector-resources: 'true'}" "spec: {replicas: 1, $2, $heap, $(group "$1"),
  bootstrapServers: 'a-kafka-bootstrap:9092', externalConfiguration: {volumes: [{name: in, configMap: {name: in}}]},
  config: {$light, $providers, config.providers.env.class: io.strimzi.kafka.EnvVarConfigProvider,
    value.converter: org.apache.kafka.connect.storage.StringConverter}}"
}
connector() { # NAME CLUSTER CLASS TOPIC
        object KafkaConnector "$1, labels: {strimzi.io/cluster: $2}" \
                "spec: {class: $3, config: {topic: '$4', file: /opt/kafka/external-configuration/in/lines}}"
}
resources() {
        object ConfigMap in "data: {lines: \"$(printf '%s\\n' {1..100})\"}" v1
        object Secret open "stringData: {topic: lines}" v1
        object Secret closed "stringData: {topic: other}" v1
        secured_kafka a 4.3.1 | sed "s|config: {|&${providers/,env/}, example.option: '\${secrets:open:topic}', |"
        connect c "version: 4.3.1, build: {plugins: [{name: built, artifacts: [{type: jar, url: 'http://files.invalid/built.jar'}]}],
    output: {type: docker, image: '$registry/kafka:built', additionalBuildOptions: [--insecure, --insecure-pull]}},
  template: {buildContainer: {env: [{name: HTTP_PROXY, value: 'http://$address:8000'}, {name: NO_PROXY, value: $address}]},
    connectContainer: {env: [{name: CLASSPATH, value: '/mnt/auth/*'}]}}"
        connector built c example.Built '${secrets:default/open:topic}-${env:HOSTNAME}'
}
allow() {
        kubectl create role open --verb=get --resource=secrets --resource-name=open &&
                kubectl create rolebinding open --role=open --serviceaccount=default:{a-kafka,c-connect}
}
logs() { kubectl logs --tail=30 --prefix -l app.kubernetes.io/managed-by=millrace --ignore-errors | cut -c1-300; }
worker_image() { kubectl get pod c-connect-0-0 -o 'jsonpath={.spec.containers[0].image}'; }
has_ended() { worker_image || has kafkaconnect/c 'any(.status.conditions[]?; .reason == "BuildFailed")'; }
has_lines() { same "$(seq -s ' ' 100)" "$(read_all "$1" | sort -un | xargs)"; }
worker() { kubectl exec "$1-connect-0-0" -c connect -- sh -c "$2"; } # CLUSTER COMMAND

check "the connector plugin is built, and the web server and registry start" eval 'plugin_make && serve' || bail "there are no servers"
check "the Kafka and build tool images are pushed to the registry" eval 'tools_make && push "$scratch/tools.tar" tools 1 &&
        push "$(grep -o "[^ ]*/kafka-4[^ ]*" <<<"$MILLRACE_NODES_IMAGES")" kafka 4.3.1' || bail "there are no images"
check "the daemon starts" eval 'pods_config && sed -i "s|localhost/millrace/kafka|$registry/kafka|" "$scratch/millraced.yaml" && daemon_up'
check "a Kafka, a KafkaConnect with a build and a connector are applied" eval 'allow && resources | kubectl apply -f -'
check "a pod builds the image, and the worker runs it by its digest" \
        eval 'wait_for 120 "the build" has_ended && worker_image | contains "$registry/kafka@sha256:"' || { logs; bail "there is no image"; }
check "a broker starts with Strimzi's Secret config provider" settles_as kafka/a || { logs; bail "there is no cluster"; }
connector denied c example.Built '${secrets:default/closed:topic}' | kubectl apply -f - >/dev/null
check "the built connector delivers records to the topic that a Secret and HOSTNAME name" \
        wait_for 120 "100 lines" has_lines lines-c-connect-0-0 || logs
check "a connector cannot read a Secret without a Role for it" wait_for 60 "the refusal" has kafkaconnector/denied '.status | tostring | test("Failed to retrieve|orbidden")'
check "the worker's JVM has the environment variables of its image and the kubelet" worker c 'grep -qz ^LOG_DIR= /proc/1/environ && grep -qz ^KUBERNETES_SERVICE_HOST= /proc/1/environ'
check "the template's CLASSPATH is on the worker's class path" worker c 'grep -qzF "/mnt/auth/*:" /proc/1/cmdline'

check "a worker's container is stopped with files left in /tmp" worker c ': >/tmp/libzstd-jni-1.so && : >/tmp/notes && kill 1'
check "the restarted container removes only the native library from /tmp" wait_for 60 "the restart" worker c 'test -e /tmp/notes && test ! -e /tmp/libzstd-jni-1.so'
check "the daemon stops" daemon_down
