#!/bin/bash
# A file of Strimzi's examples runs as it is, under the installed daemon. Its node then gets the features of a pod all at once, and new
# certificates. At last the cluster is lost except for its volume, and the manual's commands bring it back.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/installed.sh"
. "$worlds/manual.sh"

example=$MILLRACE_REPOSITORY/tests/golden/parity/kafka-single-node.yaml
broker=my-cluster-dual-role-0 pod=pod/my-cluster-dual-role-0-0

in_pod() { kubectl exec "$pod" -c kafka -- sh -c "$1"; } # COMMAND
pod_has() { prints "$2" jsonpath "$pod" "{.spec.$1}"; }  # PATH VALUE
save() { secret_entry "$1" "$2" >"$scratch/$2"; }        # SECRET KEY
trusting=(-X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt")
sent=0
round_trip() { # [OPTION...]
        seq 100 | kcat -P -t orders -X acks=all "$@" && sent=$((sent + 100)) && prints "$sent" count_of '' read_all orders "$@"
}
# The manual's commands name this volume.
reserve_volume() { merge pv/volume-1 "{\"spec\": {\"claimRef\": {\"namespace\": \"default\", \"name\": \"data-0-$broker\"}}}"; }

world_up
set_up "the node's volume" reserve_volume

# --- Strimzi's example

must "Strimzi's example becomes ready as it is" settle kubectl apply -f "$example"
find_bootstrap
plain=$bootstrap
must "a topic takes messages in plain text" eval 'new_topic orders 1 1 && round_trip'
check "messages pass over TLS" eval 'save my-cluster-cluster-ca-cert ca.crt && bootstrap=${plain/9092/9093} round_trip "${trusting[@]}"'
check "the broker takes each codec" eval 'for codec in gzip snappy lz4 zstd; do round_trip -z $codec -X linger.ms=200 || return; done'
check "the broker has loaded the native codecs" has_native_codecs in_pod 'cat /proc/1/maps'
check "the broker has mapped the class-data archive of its image" in_pod 'grep -q /opt/kafka/kafka.jsa /proc/1/maps'

# --- the features of a pod

add_features() {
        kubectl create configmap rules --from-literal=rules.yaml=$'rules:\n- pattern: java.lang<type=Runtime><>Uptime\n  name: test_uptime\n' &&
                merge kafka/my-cluster "$(jsonpath kafka/my-cluster '{.spec.kafka.listeners}' | jq '{spec: {kafka: {
                listeners: (. + [{name: "outside", port: 9094, type: "nodeport", tls: true, authentication: {type: "tls"}}]),
                logging: {type: "inline", loggers: {"logger.server.name": "kafka.server", "logger.server.level": "DEBUG"}},
                metricsConfig: {type: "jmxPrometheusExporter", valueFrom: {configMapKeyRef: {name: "rules", key: "rules.yaml"}}},
                livenessProbe: {periodSeconds: 7, failureThreshold: 20}, readinessProbe: {periodSeconds: 3, timeoutSeconds: 20}}}}')" &&
                merge knp/dual-role "$(jq -n '{spec: {resources: {requests: {cpu: "100m", memory: "256Mi"}, limits: {cpu: "1500m", memory: "1Gi"}},
                jvmOptions: {"-Xms": "64m", "-Xmx": "272m", "-XX": {TieredStopAtLevel: "1"}, javaSystemProperties: [{name: "a.b", value: "c"},
                {name: "a.password", value: "CANARY"}]},
                template: {pod: {tolerations: [{key: "dedicated", value: "kafka", effect: "NoSchedule"}], affinity: {nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: "disk", operator: "Exists"}]}]}}}}}}}')" &&
                apply user my-user tls
}
limit() { in_pod "cat /sys/fs/cgroup/$1 2>/dev/null || cat /sys/fs/cgroup/$2" | cut -d' ' -f1; } # FILE-OF-V2 FILE-OF-V1
java_arguments() { in_pod 'tr "\0" " " </proc/1/cmdline'; }
scrape() { curl -sf "http://$(jsonpath "$pod" '{.status.podIP}'):9404/metrics"; }
# As a client that is no part of Kubernetes. It verifies the address of the machine.
from_outside() { # CMD...
        local bootstrap=10.200.0.11:$(jsonpath service/my-cluster-kafka-outside-bootstrap '{.spec.ports[0].nodePort}')
        "$@" "${trusting[@]}" -X "ssl.endpoint.identification.algorithm=${verified:-https}"
}
passes_outside() { from_outside round_trip -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key"; }
request_cpu() { merge knp/dual-role "{\"spec\": {\"resources\": {\"requests\": {\"cpu\": \"$1\"}}}}"; }

# The daemon would restart the node for the first of the edits.
must "the spec gets all features during a pause" eval 'annotate kafka my-cluster strimzi.io/pause-reconciliation=true &&
        kubectl wait kafka/my-cluster --for=condition=ReconciliationPaused --timeout=120s && add_features'
set_up "a machine for Kafka alone" eval 'kubectl taint node node1 dedicated=kafka:NoSchedule && kubectl label node node1 disk=fast'
must "the node restarts with them" settle replaced "$pod" annotate kafka my-cluster strimzi.io/pause-reconciliation-
check "the toleration lets the pod onto the tainted machine" eval 'pod_has nodeName node1 && pod_has "tolerations[0].key" dedicated'
set_up "the machine without its taint" kubectl taint node node1 dedicated-
check "the pod has the affinity" pod_has affinity.nodeAffinity..key disk
check "the container has the memory limit" prints 1073741824 limit memory.max memory/memory.limit_in_bytes
check "the container has the CPU limit" prints 150000 limit cpu.max cpu/cpu.cfs_quota_us
for argument in -Xmx272m -XX:TieredStopAtLevel=1 -Da.b=c; do
        check "Java runs with $argument" says " $argument " java_arguments
done
check "a password is on no command line and in no ConfigMap" lacks CANARY -- eval 'java_arguments && kubectl get configmaps,statefulsets,pods -o yaml'
check "Java gets that password from a file" eval 'says " @/etc/millrace/node/java.options" java_arguments && says a.password=CANARY in_pod "cat /etc/millrace/node/java.options"'
check "the broker logs at the spec's level" wait_for 30 "a line" says " DEBUG " kubectl logs "$pod" -c kafka
check "the broker serves the metrics of the spec's rule" wait_for 30 "the metric" says test_uptime scrape
check "the daemon serves the cluster's metrics" wait_for 30 "the metric" eval 'metrics | grep "^millrace_resource_nodes_ready{.*my-cluster.*} 1$"'
check "the pod has the health checks of the spec" eval 'pod_has "containers[0].livenessProbe.periodSeconds" 7 && pod_has "containers[0].readinessProbe.periodSeconds" 3'
must "the user gets its certificate" eval 'kubectl wait kafkauser/my-user --for=condition=Ready --timeout=240s && save my-user user.crt && save my-user user.key'
check "an outside client writes and reads through a node port" passes_outside
check "that listener refuses a client without a certificate" refuses "SSL alert" from_outside kcat -L -m 5

before=$(processes)
check "a new CPU request reaches the running pod" eval 'request_cpu 150m && wait_for 60 "the pod" pod_has "containers[0].resources.requests.cpu" 150m && settled'
check "it restarts nothing" still_run "$before"

# --- certificates

has_changed() { differs "$3" "$(secret_entry "$1" "$2")"; } # SECRET KEY OLD
renew() { # SECRET ANNOTATION KEY
        local old
        old=$(secret_entry "$1" "$3") && annotate secret "$1" "strimzi.io/$2=true" && wait_for 60 "a new $3" has_changed "$1" "$3" "$old"
}
served() { openssl s_client -connect "$(jsonpath "$pod" '{.status.podIP}'):9093" </dev/null 2>/dev/null | openssl x509; }
serves_its_secret() { prints "$(secret_entry "$broker" "$broker.crt" | openssl x509)" served; }

is_signed_by_new_key() {
        save my-cluster-cluster-ca-cert ca.crt && openssl x509 -in "$scratch/ca.crt" -out "$scratch/newest.crt" &&
                same "$(secret_entry my-cluster-cluster-ca ca.key | openssl pkey -pubout)" "$(openssl x509 -in "$scratch/newest.crt" -noout -pubkey)" &&
                served | openssl verify -CAfile "$scratch/newest.crt"
}

first=$(served)
must "the cluster's CA is renewed" settle renew my-cluster-cluster-ca-cert force-renew ca.crt
check "that restarts nothing" still_run "$before"
must "the node's certificate is renewed" settle renew "$broker" force-renew "$broker.crt"
check "the broker serves a new certificate" wait_for 60 "the certificate" eval 'differs "$first" "$(served)" && serves_its_secret'
check "a client with the former ca.crt goes on" eval 'settled && passes_outside'
must "the cluster's CA gets a new key" eval 'annotate kafka my-cluster millrace.io/ca-grace-period=0 && renew my-cluster-cluster-ca force-replace ca.key'
check "the broker gets a certificate of the new key" eval 'wait_for 180 "the certificate" is_signed_by_new_key && settled && serves_its_secret'
check "a client with the new ca.crt goes on" passes_outside
check "no step has failed" has_not_failed

# --- only the volume and a backup of the CAs are left

backup() { kubectl get "$@" -o json | jq '.items[] |= (del(.status) | .metadata |= {name, labels, annotations})'; }
lose_all() {
        backup kafka,kafkanodepool >"$scratch/my-cluster.yaml" && backup secrets my-cluster-{cluster,clients}-ca{,-cert} >"$scratch/secrets.yaml" &&
                kubectl delete kafka,kafkanodepool --all --timeout=300s && wait_for 30 "a short grace period" are_in_a_hurry && pods_go &&
                kubectl delete pvc --all && wait_for 30 "the CAs" is_gone secret/my-cluster-cluster-ca && kill_daemon
}
echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-0-$broker},
        spec: {volumeName: volume-1, accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}}" >"$scratch/claims.yaml"
id=$(status clusterId)
must "the resources, the claim and the daemon's memory are lost" lose_all
must "the manual's commands bring the cluster back on its volume" settle follow_manual deleted-cluster volumes
check "the cluster has its former id" status_is clusterId "$id"
check "it says that its node ports have lost their addresses" warns "lack the addresses of the machines"
verified=none check "the cluster has all its messages, and takes a client with its former files" passes_outside
check "the daemon has never crashed" daemon_never_crashed
