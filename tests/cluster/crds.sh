#!/bin/bash
# The CustomResourceDefinitions, as a real API server takes them: every example written through each version, read,
# changed and written through the other, and nothing lost.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
check "the CRDs are established" established "$crds"/*.yaml

structural() {
        kubectl get crd -o json | jq -e '[.items[].status.conditions[] | select(.type == "NonStructuralSchema" and .status == "True")] == []'
}
check "the schemas of the CRDs are structural" structural

check_many versions $(specs)

# --- how it reads

cat >"$scratch/pool.yaml" <<'YAML'
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: pool, labels: {strimzi.io/cluster: my-cluster}}
spec: {replicas: 3, roles: [broker], storage: {type: ephemeral}}
YAML
explains() { kubectl explain "$1" | tee "$scratch/explain" | contains "$2"; }

check "kubectl explain describes a listener's port" explains kafka.spec.kafka.listeners.port "Port of the listener"
check "kubectl explain describes a field of ZooKeeper" explains kafka.spec.zookeeper.replicas "Members of the ensemble"
check "kubectl explain describes a field of the status" explains kafka.status.listeners.bootstrapServers "bootstrap.servers"
check "a pool is applied" kubectl apply --server-side -f "$scratch/pool.yaml"
check "kubectl get knp shows the column DESIRED REPLICAS" eval 'kubectl get knp | contains "DESIRED REPLICAS"'
check "the category strimzi lists node pools" eval 'kubectl get strimzi | contains kafkanodepool'
cluster=$MILLRACE_REPOSITORY/etc/examples/kafka-persistent.yaml
check "the short names k and ku show the columns of clusters and users" eval 'kubectl apply -f "$cluster" && kubectl get k | contains "METADATA STATE" && kubectl get ku | contains AUTHENTICATION'
check "the example's cluster and users are deleted" kubectl delete -f "$cluster"
check "kubectl scale succeeds on a pool" kubectl scale knp/pool --replicas=5
check "the pool's spec has the replicas that kubectl scale set" eval 'same 5 "$(kubectl get knp/pool -o "jsonpath={.spec.replicas}")"'
status='{"status":{"replicas":5,"labelSelector":"a=b","nodeIds":[0,1,2,3,4],"conditions":[{"type":"Ready","status":"True"}]}}'
check "a pool's status is written through the status subresource" kubectl patch knp/pool --subresource=status --type=merge -p "$status"
check "the scale subresource has the replicas and selector of the status" eval 'same "5 a=b" "$(kubectl get --raw /apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkanodepools/pool/scale |
        jq -r "\"\(.status.replicas) \(.status.selector)\"")"'

# --- what is refused

dry_run() { "$@" | kubectl apply --server-side --dry-run=server --validate=strict -f -; } # CMD...: prints the document
user() { # AUTHENTICATION
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: KafkaUser" "metadata: {name: u}" "spec: {authentication: $1}"
}
kafka() { # FIELD
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1beta2" "kind: Kafka" "metadata: {name: k}" \
                "spec: {kafka: {listeners: [{name: a, port: 9092, type: internal, tls: false}], $1}}"
}
check "validityDays without renewalDays is refused" refuses "go together" dry_run user "{type: tls, validityDays: 3}"
check "renewalDays above validityDays is refused" refuses "must be less" dry_run user "{type: tls, validityDays: 3, renewalDays: 4}"
check "validityDays for a SCRAM user is refused" refuses "belong to type tls" dry_run user "{type: scram-sha-512, validityDays: 3, renewalDays: 1}"
check "a rack without a topologyKey is refused" refuses "topologyKey is missing" dry_run kafka "rack: {type: topology-label}"
check "a JMX exporter without valueFrom is refused" refuses "add it" dry_run kafka "metricsConfig: {type: jmxPrometheusExporter}"
check "an unknown authentication type is refused" refuses "supported values" dry_run user "{type: kerberos}"
check "an unknown field is refused" refuses "field not declared in schema" dry_run kafka "colour: red"
check "a valid Kafka with a rack is accepted" eval 'kafka "rack: {topologyKey: zone}" | kubectl apply --server-side --dry-run=server --validate=strict -f -'
