# The cluster that slips.sh plays with. Its spec follows from a few variables, which steps change.

topics=(one two three)
inputs=(certificate logging metrics {secret,configmap}-{variable,volume})
# For each input that the spec uses, the name of its Secret or ConfigMap.
declare -A named

# An input that a step changes or deletes is there from the start, which saves a rolling restart.
cluster_begin() {
        local input
        brokers=3 heap=256 queue=500 threads=8 probe=10 node_port='' short_lives='' serial=0 named=()
        choose_set "${first_set[@]}"
        for input in "${inputs[@]}"; do
                [[ ! ${steps[*]} =~ (changed|deleted|emptied|garbled)\ $input ]] || { input_name "$input" && input_write "$input"; } || return
        done
        apply spec && settled 300 && millctl wait kafkatopic "${topics[@]}" --timeout 10m
}

# --- Secrets and ConfigMaps

input_name() { serial=$((serial + 1)) && named[$1]=$1-$serial; } # INPUT
input_kind() { if [[ $1 == certificate || $1 == secret-* ]]; then echo Secret; else echo ConfigMap; fi; } # INPUT

input_text() { # INPUT
        case $1:$quorum in
        certificate:*)
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1000 -subj /CN=kafka \
                        -keyout "$scratch/own.key" 2>/dev/null | tee "$scratch/own.crt"
                ;;
        logging:kraft) printf '%s\n' "rootLogger=INFO, out" appender.out.{type=Console,name=out} logger.own.{name=own$serial,level=WARN} ;;
        logging:*)
                printf '%s\n' "log4j.rootLogger=INFO, out" "log4j.logger.own$serial=WARN" \
                        log4j.appender.out{=org.apache.log4j.ConsoleAppender,.layout=org.apache.log4j.SimpleLayout}
                ;;
        metrics:*) echo "includeObjectNames: ['own$serial:*']" ;;
        *) echo "value $serial" ;;
        esac
}

# Applies the input with new content. FILTER changes its map of keys.
input_write() { # INPUT [FILTER]
        local key=/dev/null
        serial=$((serial + 1))
        [ "$1" != certificate ] || key=$scratch/own.key
        input_text "$1" >"$scratch/text" &&
                apply jq -n --arg kind "$(input_kind "$1")" --arg name "${named[$1]}" --rawfile text "$scratch/text" --rawfile key "$key" \
                        '{apiVersion: "v1", $kind, metadata: {$name}, data: ({$text, $key} | '"${2:-.}"' |
                        if $kind == "Secret" then map_values(@base64) else . end)}'
}

# --- the spec

with() { [ -z "${named[$1]:-}" ] || echo "${2//NAME/${named[$1]}},"; } # INPUT TEXT: prints it if the spec uses the input

spec_listeners() {
        echo "$plain_listener,"
        spec_application_listeners
        with certificate "{name: own, port: 9094, type: internal, tls: true,
                configuration: {brokerCertChainAndKey: {secretName: NAME, certificate: text, key: key}}}"
        [ -z "$short_lives" ] || echo "{name: tls, port: 9093, type: internal, tls: true},"
        [ -z "$node_port" ] || echo "{name: outer, port: 9095, type: nodeport, tls: false, configuration: {brokers: [{$node_port}]}}"
}

spec_references() {
        with logging "logging: {type: external, valueFrom: {configMapKeyRef: {name: NAME, key: text}}}"
        with metrics "metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: NAME, key: text}}}"
        echo "livenessProbe: {periodSeconds: $probe}, template: {pod: {volumes: ["
        with secret-volume "{name: own-secret, secret: {secretName: NAME}}"
        with configmap-volume "{name: own-map, configMap: {name: NAME}}"
        echo "]}, kafkaContainer: {volumeMounts: ["
        with secret-volume "{name: own-secret, mountPath: /mnt/secret}"
        with configmap-volume "{name: own-map, mountPath: /mnt/map}"
        echo "], env: ["
        with secret-variable "{name: OWN_SECRET, valueFrom: {secretKeyRef: {name: NAME, key: text}}}"
        with configmap-variable "{name: OWN_MAP, valueFrom: {configMapKeyRef: {name: NAME, key: text}}}"
        echo "]}}"
}

spec_brokers() {
        local roles=broker
        [ "$shape" = dedicated ] || roles+=", controller"
        jvm=${jvm/256/$heap} pool brokers "$brokers" "$roles"
}
spec_voter() { has_zookeeper || [ "$shape" = combined ] || pool voter 1 controller; }
# With ZooKeeper, the Kafka still has the replicas and storage from the time before its pool.
spec_kafka() {
        local older='' zookeeper='' node="$jvm, storage: {$claim}"
        ! has_zookeeper || older="replicas: 3, $node," zookeeper=", zookeeper: {replicas: 1, $node}"
        resource Kafka my-cluster "kafka: {version: $release, $older listeners: [$(spec_listeners | xargs)], $(spec_references | xargs),
                $(spec_authorization) config: {auto.create.topics.enable: false, $(spec_retention), log.cleaner.dedupe.buffer.size: 4194304,
                log.retention.check.interval.ms: 1000, queued.max.requests: $queue, num.io.threads: $threads}}$zookeeper$short_lives"
}
spec_one() { resource KafkaTopic one "partitions: 1, replicas: 1"; }
spec_two() { resource KafkaTopic two "partitions: 3, replicas: 2"; }
spec_three() { resource KafkaTopic three "partitions: 3, replicas: 3, config: {min.insync.replicas: 2}"; }
spec() { spec_brokers && spec_voter && spec_kafka && spec_one && spec_two && spec_three && spec_tenants; }

# --- what Kafka says

is_in_sync() { partitions_have 'one|two|three' 'length == 7 and all(.leader >= 0 and (.isrs | length) == (.replicas | length))' true; }
broker_nodes() { partitions '.*' '[.[].replicas[]] | unique[] | "my-cluster-brokers-\(.)"' 2>/dev/null; }

# It asks each leader of the topic three. With TLS, it trusts only the certificate that was stored last.
answers_at() { # LISTENER OPTION...
        bootstrap=$(status "listeners[] | select(.name == \"$1\").bootstrapServers") kcat -Q -m 10 -t{three:0,three:1,three:2}:-1 "${@:2}"
}
added_listeners_answer() {
        [ -z "$node_port" ] || answers_at outer || return
        [ -z "${named[certificate]:-}" ] ||
                answers_at own -X security.protocol=ssl -X ssl.endpoint.identification.algorithm=none -X "ssl.ca.location=$scratch/own.crt"
}
