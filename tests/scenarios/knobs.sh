# Each knob of a cluster does what the plan says of it: a reload, a change in the running broker, a new limit, or a restart. A preview
# shows for each knob alone that it needs a restart, and then they all share one. A load loses nothing meanwhile.
# worlds: one-host
# needs: nothing
# leaves: nothing
. "$worlds/../stack/extras.sh"

spec=$scratch/spec.json
broker=my-cluster-kafka-0
unit=$(kafka 0)
exporter='{type: "jmxPrometheusExporter", valueFrom: {configMapKeyRef: {name: "knobs", key: "metrics.yaml"}}}'
external='{type: "external", valueFrom: {configMapKeyRef: {name: "knobs", key: "log.properties"}}}'

log_properties() {
        printf '%s\n' appender.console.{type=Console,name=STDOUT,layout.type=PatternLayout,"layout.pattern=KNOB %p %m%n"} \
                rootLogger.{level=INFO,appenderRefs=console,appenderRef.console.ref=STDOUT} logger.log.{name=kafka.log,level=WARN}
}
first_spec() {
        jq -n --arg log "$(log_properties)" --arg version "$release" '
        def small: {"-Xms": "64m", "-Xmx": ., "-XX": {TieredStopAtLevel: 1}};
        {replicas: 1, storage: {type: "persistent-claim", size: "1Gi", deleteClaim: true}} as $one |
        {apiVersion: "v1", kind: "List", items: [
                {apiVersion: "kafka.strimzi.io/v1", kind: "Kafka", metadata: {name: "my-cluster"}, spec: {kafka: {$version, jvmOptions: ("256m" | small),
                        config: {"offsets.topic.replication.factor": 1, "default.replication.factor": 1},
                        listeners: [{name: "plain", port: 9092, type: "internal", tls: false, networkPolicyPeers: [{ipBlock: {cidr: "10.0.0.0/8"}}]}]}}},
                {apiVersion: "v1", kind: "ConfigMap", metadata: {name: "knobs"}, data: {"log.properties": $log,
                        "metrics.yaml": "rules:\n- pattern: java.lang<type=Runtime><>Uptime\n  name: first_name\n"}}]} |
        .items[0].spec.kafka.metadataVersion = "4.2" | .items += [{apiVersion: "kafka.strimzi.io/v1", kind: "KafkaNodePool",
                metadata: {name: "kafka", labels: {"strimzi.io/cluster": "my-cluster"}}, spec: ($one + {roles: ["controller", "broker"]})}]'
}
cluster_knobs() { cat "$spec"; }
# In FILTER, k is spec.kafka, and file(KEY) is in the ConfigMap.
turned() { jq "def k: .items[0].spec.kafka; def file(\$key): .items[1].data[\$key]; $1" "$spec"; }  # FILTER
turn() { turned "$1" >"$spec.new" && mv "$spec.new" "$spec" && apply cluster_knobs; }             # FILTER

is_live() { # WHAT FILTER STEP...: the journal has these steps
        local before=$(processes) step
        mark
        must "$1 changes, and the cluster settles" eval "turn ${2@Q} && settles"
        for step in "${@:3}"; do check "$1: the journal has '$step'" step_logged "* $step"; done
        check "$1 changes without a restart" still_run "$before"
}
plans_restart() { turned "$2" | ctl plan -o wide -f - | tee /dev/stderr | grep -E "^restart +$1: .*$3"; } # NODE FILTER REASON
needs_restart() { check "$1 needs a restart of $2" plans_restart "${@:2}"; }                      # WHAT NODE FILTER REASON
joins_roll() { needs_restart "$@"; shared+=" | $3"; }                                             # as needs_restart
restarts_for() { # REASON CMD...
        local before=$(processes_of kafka-0)
        mark
        "${@:2}" && wait_for 180 "a restart" has_restarted "$before" && settles && step_logged "* restart $broker: *$1*"
}

described() { kafka_tool kafka.admin.ConfigCommand --describe --entity-name 0 --entity-type "$@"; } # TYPE [OPTION]
read_options() { described brokers --all >"$scratch/options"; }
has_option() { grep -F " $1" "$scratch/options"; }
levels_become() { wait_for 30 "the levels" has_levels "$@"; } # LOGGER=LEVEL...
has_levels() { described broker-loggers >"$scratch/levels" && for level; do grep -F " $level" "$scratch/levels" || return; done; }
logs() { wait_for 60 "a line" eval "h1 journalctl -q -o cat -u $unit --since @$mark | grep -cF ${1@Q}"; } # TEXT
scrape() { h1 curl -sf "http://127.0.0.1:${1:-9404}/metrics"; }                                           # [PORT]
serves() { wait_for 30 "the metric" outputs "$1" scrape "${2:-}"; }                                       # TEXT [PORT]
byte_rates() { ctl kafka quotas list -o json | jq '.[].quotas.producer_byte_rate // empty'; }
jmx() { h1 java -Xmx64m -XX:TieredStopAtLevel=1 "$MILLRACE_REPOSITORY/tests/stack/Jmx.java" service:jmx:rmi:///jndi/rmi://h1:9999/jmxrmi "$@"; }
metadata_is() { # VERSION
        status_is kafkaMetadataVersion "$1" && kafka_tool org.apache.kafka.tools.FeatureCommand describe | grep "metadata.version.*FinalizedVersionLevel: $1"
}

test_live() {
        local listener=listener.name.plain-9092 steps
        is_live "the broker's resources block" 'k.resources = {limits: {memory: "1536Mi", cpu: "1500m"}, requests: {memory: "256Mi", cpu: "500m"}}' \
                "update unit $broker: *memory limit*live limit?"
        check "the broker's unit has the limits and requests of the spec" same "1610612736 1.500000s 268435456 50" \
                "$(for name in MemoryMax CPUQuotaPerSecUSec MemoryMin CPUWeight; do property "$unit" "$name"; done | xargs)"
        check "the broker's drop-in has the memory limit" h1 grep -x MemoryMax=1610612736 "/etc/systemd/system/$unit.d/50-millrace.conf"
        is_live "a set of dynamic options, quotas, peers and the stop timeout" 'k.config["log.retention.ms"] = 7654321000 |
                k.listeners[0] += {configuration: {maxConnections: 77, maxConnectionCreationRate: 66}, networkPolicyPeers: [{ipBlock: {cidr: "10.77.0.0/24"}}]} |
                k.quotas = {type: "kafka", producerByteRate: 50000000, controllerMutationRate: 2.5} | k.template.pod.terminationGracePeriodSeconds = 77' \
                "update setting "{"broker/0/$listener.max.connection"{s,.creation.rate},"*log.retention.ms","quota/*producer_byte_rate"}": *alter?" \
                "update unit $broker: stop timeout sec 900 → 77"
        read_options
        for option in log.retention.ms=7654321000 "$listener.max.connection"{s=77,.creation.rate=66}; do
                check "the running broker has $option" has_option "$option "
        done
        check "the cluster has the default quota of the spec" prints 50000000 byte_rates
        check "the packet filter has the listener's peers" outputs 10.77.0.0/24 h1 nft list table inet millrace
        check "the broker's unit has the stop timeout of the spec" same "1min 17s" "$(property "$unit" TimeoutStopUSec)"
        steps=$(metric steps_total)
        is_live "a readiness probe" 'k.readinessProbe = {initialDelaySeconds: 99, timeoutSeconds: 9}'
        check "a readiness probe causes no step, but a warning" eval 'same "$steps" "$(metric steps_total)" && warns spec.kafka.readinessProbe'
}

# log4j2 watches its file, so neither levels nor layouts need a restart.
test_logging() {
        local reload="update file $broker/log4j2.properties: *reload?"
        check "a new cluster has the metadata version of its spec" metadata_is 4.2-IV1
        is_live "the metadata version" 'k.metadataVersion = "4.3"' "update setting feature/*metadata.version: *alter?"
        check "the cluster has the raised metadata version" metadata_is 4.3-IV0
        is_live "inline logging" 'k.logging = {type: "inline", loggers: {"logger.server.name": "kafka.server", "logger.server.level": "DEBUG",
                "logger.nobody.name": "com.example.Nobody", "logger.nobody.level": "DEBUG"}}' "$reload"
        check "the running broker logs at inline levels, also of an unknown logger" eval 'logs " DEBUG " && levels_become {kafka.server,com.example.Nobody}=DEBUG'
        is_live "logging from a ConfigMap" "k.logging = $external" "$reload"
        check "the running broker has the ConfigMap's level" levels_become kafka.log=WARN
        check "a removed log level is not in force any more" lacks " kafka.server=DEBUG" -- cat "$scratch/levels"
        is_live "the ConfigMap for logging" 'file("log.properties") |= (sub("=WARN"; "=ERROR") | sub("=INFO"; "=DEBUG") | sub("KNOB"; "TURNED"))' "$reload"
        check "the running broker has the ConfigMap's new levels and layout" eval 'logs "TURNED DEBUG " && levels_become kafka.log=ERROR'
        is_live "logging without a spec" 'del(k.logging)' "$reload"
        check "the root logger is back at its default" levels_become root=INFO
}

plan_roll() {
        joins_roll "a new heap" $broker 'k.jvmOptions["-Xmx"] = "272m"' "-Xmx256m → -Xmx272m"
        joins_roll "a flag of the JVM" $broker 'k.jvmOptions["-XX"].UseSerialGC = true' ""
        joins_roll "a system property" $broker 'k.jvmOptions.javaSystemProperties = [{name: "a.b", value: "c d"}]' ""
        joins_roll "the log of the garbage collector" $broker 'k.jvmOptions.gcLoggingEnabled = true' ""
        joins_roll "a new rack" $broker 'k.rack.topologyKey = "topology.kubernetes.io/zone"' "broker.rack.*west"
        joins_roll "a static option" $broker 'k.config["queued.max.requests"] = 321' queued.max.requests
        joins_roll "the JMX exporter" $broker "k.metricsConfig = $exporter" "(javaagent|metric.reporters)"
        joins_roll "the plugin for quotas" $broker 'k.quotas = {type: "strimzi", producerByteRate: 50000000, minAvailableBytesPerVolume: 1000000}' client.quota
        joins_roll "the JMX port" $broker 'k.jmxOptions = {}' jmxremote
        # A preview lacks the restart for a password, because that waits for a new Secret.
        shared+=' | k.jmxOptions.authentication.type = "password"'
}

test_roll() {
        local before=$(processes) shared=.
        plan_roll
        must "millctl pause sets Strimzi's annotation" eval \
                'ctl pause kafka my-cluster && is kafka/my-cluster ".metadata.annotations[\"strimzi.io/pause-reconciliation\"]" true'
        must "a spec with all changes that need a restart is applied" turn "$shared"
        check "a paused cluster's plan waits" plan_says "is paused"
        check "no node of a paused cluster restarts" eval 'another_pass && another_pass && still_run "$before"'
        must "the broker restarts when the pause ends" restarts_for "" ctl resume kafka my-cluster
        check "each node restarts once for all changes together" same "$(cut -d' ' -f1 <<<"$before")" "$(events | sed -n 's/^Normal Restarted \([^:]*\):.*/\1/p' | sort)"
        for argument in -Xmx272m -XX:+UseSerialGC "-Da.b=c d"; do
                check "the restarted JVM has $argument" outputs "$argument" command_line "$unit"
        done
        check "the garbage collector logs" logs "Using Serial"
        read_options
        for option in broker.rack=west queued.max.requests=321 client.quota.callback.class=io.strimzi.kafka.quotas.StaticQuotaCallback; do
                check "the restarted broker has $option" has_option "$option "
        done
        check "Kafka's own quotas are removed when the quota plugin is turned on" prints_nothing byte_rates
        check "the JMX exporter serves the ConfigMap's rule" serves first_name
        is_live "a rule of the JMX exporter" 'file("metrics.yaml") |= sub("first"; "second")' "update file $broker/metrics.yaml: *reload?"
        check "the JMX exporter serves a changed rule" serves second_name
}

test_jmx() {
        check "only the broker may read the JMX passwords" same "600 kafka" "$(h1 stat -c '%a %U' "/etc/millrace/nodes/$broker/jmxremote.password")"
        h1 sh -c 'umask 077 && millctl secret get my-cluster-kafka-jmx -o /root/jmx' >/dev/null
        check "JMX admits the Secret's user, but no wrong password and no anonymous client" prints "admitted refused refused" \
                jmx "$(h1 cat /root/jmx/jmx-username):$(h1 cat /root/jmx/jmx-password)" me:wrong ""
}

test_reporter() {
        check "the metrics reporter needs a restart" restarts_for metric.reporters \
                turn 'k.metricsConfig = {type: "strimziMetricsReporter", values: {allowList: ["kafka_server_socket.*"]}}'
        check "the metrics reporter serves what its allowList names" serves kafka_server_socket_server_metrics_connection_count
        check "the metrics reporter omits a metric outside its allowList" lacks kafka_server_app_info -- scrape
}

set_up "the jars beside Kafka" extras_fetch extras
configure hostd "labels: {topology.kubernetes.io/zone: west}" && extras_use
first_spec >"$spec"
cluster_up knobs
must "the load starts" eval 'new_topic counted 1 1 && load_start counted'
test_live
test_logging
test_roll
test_jmx
test_reporter
check "manual-rolling-update restarts the broker" restarts_for "asked for: *manual-rolling-update" \
        annotate kafka my-cluster strimzi.io/manual-rolling-update=once
# librdkafka gives up when the only broker has just restarted, and does not know a topic or a batch.
load_stop may-fail
cluster_down cluster_knobs
