#!/bin/bash
# The CustomResourceDefinitions, as a real API server takes them: every example written through each version, read,
# changed and written through the other, and nothing lost. The server also accepts what the platforms make of every spec.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
# shellcheck disable=SC2046 # a list of files
must "the CRDs are installed" established "$crds" $(third_party_crds routing builds)

specs=("$MILLRACE_REPOSITORY"/{etc/examples,tests/specs,tests/golden/{specs,parity}}/*.yaml)

# Prints a line "NAME<tab>WHY-NOT" for each test.
many() { "$MILLRACE_REPOSITORY/tests/cluster/many.py" "$1" "$server" "$directory/pki" "${@:2}"; } # WHAT FILE...
check_many() { # WHAT FILE...
        local name why n=0
        while IFS=$'\t' read -r name why; do
                check "$name" test -z "$why"
                n=$((n + 1))
        done < <(many "$@" || printf '%s\tit ended early\n' "$1")
        [ "$n" -ge $(($# - 1)) ] || not_ok "$1: a test for each file"
}

structural() {
        kubectl get crd -o json | jq -e '[.items[].status.conditions[] | select(.type == "NonStructuralSchema" and .status == "True")] == []'
}
check "the schemas of the CRDs are structural" structural

check_many versions "${specs[@]}"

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
user_with() { # AUTHENTICATION
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: KafkaUser" "metadata: {name: u}" "spec: {authentication: $1}"
}
kafka() { # FIELD
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1beta2" "kind: Kafka" "metadata: {name: k}" \
                "spec: {kafka: {listeners: [{name: a, port: 9092, type: internal, tls: false}], $1}}"
}
check "validityDays without renewalDays is refused" refuses "go together" dry_run user_with "{type: tls, validityDays: 3}"
check "renewalDays above validityDays is refused" refuses "must be less" dry_run user_with "{type: tls, validityDays: 3, renewalDays: 4}"
check "validityDays for a SCRAM user is refused" refuses "belong to type tls" dry_run user_with "{type: scram-sha-512, validityDays: 3, renewalDays: 1}"
check "a rack without a topologyKey is refused" refuses "topologyKey is missing" dry_run kafka "rack: {type: topology-label}"
check "a JMX exporter without valueFrom is refused" refuses "add it" dry_run kafka "metricsConfig: {type: jmxPrometheusExporter}"
check "an unknown authentication type is refused" refuses "supported values" dry_run user_with "{type: kerberos}"
check "an unknown field is refused" refuses "field not declared in schema" dry_run kafka "colour: red"
check "a valid Kafka with a rack is accepted" eval 'kafka "rack: {topologyKey: zone}" | kubectl apply --server-side --dry-run=server --validate=strict -f -'

# --- what the platforms make. A spec of golden/parity may be refused offline, if explained.tsv there says why.

# Why a spec is refused on paper; fails when it is not.
refusal() { # PLATFORM FILE
        ! millctl plan --platform "$1" -f "$2" -o manifests 2>"$scratch/refused" >"$scratch/plan" && grep -F "$2" "$scratch/refused"
}

is_explained() { # REFUSAL
        local pattern
        while IFS= read -r pattern; do
                # shellcheck disable=SC2053 # it is a pattern
                [[ "a refused = objects → $1" != $pattern ]] || return 0
        done < <(sed -n 's/^!\t\(.*\)\t.*/\1/p' "$MILLRACE_REPOSITORY/tests/golden/parity/explained.tsv")
        return 1
}

lowered() { millctl plan --platform "$1" -f "$2" -o manifests >"$3"; } # PLATFORM FILE MANIFESTS

mkdir "$scratch/manifests"
for file in "${specs[@]}"; do
        for platform in kubernetes openshift; do
                spec="$(basename "$(dirname "$file")")-$(basename "$file" .yaml)-on-$platform"
                if [[ $file == */parity/* ]] && why=$(refusal "$platform" "$file"); then
                        check "$spec is refused for a reason that explained.tsv lists" is_explained "$why"
                else
                        check "$spec is rendered as manifests" lowered "$platform" "$file" "$scratch/manifests/$spec"
                fi
        done
done
check_many accepts "$scratch"/manifests/*

sed "s/podManagementPolicy/podManagementPolicies/" "$scratch/manifests/examples-kafka-persistent-on-kubernetes" >"$scratch/wrong"
check "a manifest with a wrong field is refused" eval 'many accepts "$scratch/wrong" | contains podManagementPolicies'
