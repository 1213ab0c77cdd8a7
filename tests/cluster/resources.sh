#!/bin/bash
# Resources that live in the API server, as for an operator: applied, edited, scaled and deleted with kubectl, while
# millraced is there and while it is not; its answers are in their status.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

server_up
# With these options, more brokers change no default. No pod runs here, so a restart would wait for good.
example=$scratch/example.yaml
sed 's/^  kafka:/&\n    config: {default.replication.factor: 1, offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1,\
      share.coordinator.state.topic.replication.factor: 1}/' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$example"
set_of=my-cluster-dual-role-0
kinds=statefulset,persistentvolumeclaim,service,configmap,secret,poddisruptionbudget,networkpolicy,serviceaccount

count() { count_of . kubectl get "$1" -A -l app.kubernetes.io/managed-by=millrace -o name; }
counts() { for kind in ${kinds//,/ }; do count "$kind"; done | paste -sd " "; }
ready() { kubectl get "$@" -o json | jq -e '.status.conditions[] | select(.type == "Ready")'; } # OBJECT
is_ready() { ready "${@:2}" | jq -r '"\(.status) \(.reason // "")\(.message // "")"' | contains "$1"; } # TEXT OBJECT
is_observed() { # OBJECT
        kubectl get "$@" -o json | jq -e '.status.observedGeneration == .metadata.generation'
}
is_stored() { millctl get "$1" "$2" -n "${3:-default}"; } # KIND NAME [NAMESPACE]
is_not_stored() { is_absent is_stored "$@"; }

# --- kinds the server does not have

check "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
daemon_config "$KUBECONFIG"
: >"$scratch/log"
check "the daemon starts without the CRDs" daemon_up
check "the daemon logs a missing CRD and how to install it" wait_for 10 "the log" is_logged "does not know kafkas.kafka.strimzi.io; install the CRDs: kubectl apply"
sleep 11
check "the daemon logs a missing CRD only once" same 1 "$(grep -c 'does not know kafkas' "$scratch/log")"
check "the daemon watches KafkaUsers once the CRDs are installed" eval 'established "$crds"/*.yaml && wait_for 20 "the log" is_logged "Resources of kind KafkaUser are followed"'

# --- from applying to status

user() { # [NAMESPACE]
        kubectl apply -f - <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaUser
		metadata: {name: ann, namespace: ${1:-default}, labels: {strimzi.io/cluster: my-cluster}}
		spec: {authentication: {type: tls}}
	YAML
}
start=$(seconds)
check "a cluster is applied" kubectl apply -f "$example"
check "an applied cluster gets a pod" wait_for 20 "the pod" kubectl get pod "$set_of-0"
note "apply → the pod: $(since "$start") s"
check "an applied KafkaUser gets a Secret" eval 'user && wait_for 10 "its secret" kubectl get secret ann'
check "the Kafka's status names the node that it waits for" wait_for 10 "its status" is_ready "False Creating$set_of" kafka my-cluster
check "the Kafka's status has the Kafka version" same 4.3.2 "$(jsonpath kafka/my-cluster '{.status.kafkaVersion}')"
check "the node pool's status has its node id" eval 'same "[0]" "$(jsonpath knp/dual-role "{.status.nodeIds}")"'
check "the KafkaUser's status has its user name" eval 'wait_for 10 "its status" is_observed kafkauser ann && same CN=ann "$(jsonpath kafkauser/ann "{.status.username}")"'
for object in "kafka my-cluster" "knp dual-role" "kafkauser ann"; do
        check "the status of $object has the current generation" is_observed $object
done

owners() { kubectl get "$1" -o json | jq -r '.metadata.ownerReferences[]? | "\(.kind) \(.uid)"'; }
check "a StatefulSet is owned by the Kafka, not by the node pool" eval 'same "Kafka $(uid_of kafka/my-cluster)" "$(owners "sts/$set_of")"'
check "the bootstrap Service is owned by the Kafka" eval 'same "Kafka $(uid_of kafka/my-cluster)" "$(owners svc/my-cluster-kafka-bootstrap)"'
check "a user's Secret is owned by the KafkaUser" eval 'same "KafkaUser $(uid_of kafkauser/ann)" "$(owners secret/ann)"'
check "owner references use the API server's preferred version" same "$(api GET /apis/kafka.strimzi.io | jq -r .preferredVersion.groupVersion)" \
        "$(kubectl get "sts/$set_of" secret/ann -o json | jq -r '.items[].metadata.ownerReferences[].apiVersion' | sort -u)"
check "an apply without validation still refuses an unknown field" contains "not declared in schema" < <(
        kubectl apply --server-side --validate=ignore -f - <<<"{apiVersion: v1, kind: ConfigMap, metadata: {name: typo}, dta: {}}" 2>&1)
check "a PVC without deleteClaim has no owner" prints_nothing owners "pvc/data-0-$set_of"
check "millctl gets a Kafka that was applied with kubectl" is_stored kafka my-cluster
check "millctl refuses to delete a Kafka that was applied with kubectl, and points to kubectl" refuses kubectl millctl delete kafka my-cluster

# --- nothing is done twice

written() { kubectl get kafka,knp,kafkauser,$kinds -A --show-managed-fields -o json |
        jq -r '.items[] | select(.kind != "StatefulSet" and .kind != "PersistentVolumeClaim") | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.resourceVersion)"'; }
is_calm() { # what was done is told a moment later
        written >"$scratch/written" && sleep 1 && same "$(cat "$scratch/written")" "$(written)"
}
# This warning comes 30 s after the claim, and would count as a write below.
check "the cluster warns that its claim gets no disk" wait_for 60 "the warning" eval 'jsonpath kafka/my-cluster "{.status.conditions}" | contains NoDisk'
check "the daemon's writes to the API server stop" wait_for 20 "the last of it" is_calm
forget_steps
check "the daemon restarts and completes its first pass" eval 'daemon_down && daemon_up && wait_for 10 "the log" is_logged "The first pass over 3"'
sleep 3
check "a restarted daemon applies no step" same 0 "$(steps)"
check "a restarted daemon changes no resourceVersion, StatefulSets and PVCs aside" same "$(cat "$scratch/written")" "$(written)"

# --- what is not valid

sets() { kubectl get sts,cm,svc -A -l app.kubernetes.io/managed-by=millrace -o json | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.generation)"'; }
sets >"$scratch/sets"
check "the Kafka is patched to an unknown version" merge kafka/my-cluster '{"spec":{"kafka":{"version":"9.9.9"}}}'
check "the status reports an unknown Kafka version as InvalidResource" wait_for 10 "the status" is_ready "False InvalidResourcespec.kafka.version: Kafka 9.9.9 is not known" kafka my-cluster
check "an invalid Kafka's status has the current generation" is_observed kafka my-cluster
check "an invalid Kafka's status keeps the last valid version" same 4.3.2 "$(jsonpath kafka/my-cluster '{.status.kafkaVersion}')"
check "an invalid edit leaves StatefulSets, ConfigMaps and Services in place" same "$(cat "$scratch/sets")" "$(sets)"
kubectl get kafka my-cluster -o json >"$scratch/refused.json"
check "the daemon restarts while the Kafka is invalid" eval 'forget_steps; daemon_down && daemon_up && wait_for 10 "the log" is_logged "The first pass over 3"'
sleep 2
check "a restart of the daemon does not rewrite an invalid Kafka" eval 'same "$(jq .metadata.resourceVersion "$scratch/refused.json")" "$(kubectl get kafka my-cluster -o json | jq .metadata.resourceVersion)"'
check "the Kafka is patched back to a known version" merge kafka/my-cluster '{"spec":{"kafka":{"version":"4.3.2"}}}'
check "a corrected Kafka's status returns to Creating" wait_for 10 "the status" is_ready "False Creating" kafka my-cluster
check "a corrected Kafka's status has the current generation" wait_for 5 "the status" is_observed kafka my-cluster
check "a node pool without a cluster label is applied" kubectl apply -f - <<-YAML
	apiVersion: kafka.strimzi.io/v1
	kind: KafkaNodePool
	metadata: {name: lost}
	spec: {replicas: 1, roles: [broker], storage: {type: ephemeral}}
YAML
check "the status of a node pool without a cluster label says why it is invalid" wait_for 10 "its status" is_ready "InvalidResourcemetadata.labels: a KafkaNodePool belongs to a Kafka" knp lost
check "the daemon does not store a node pool that was never valid" lacks -F '"lost"' -- millctl get kafkanodepools -o json
check "millctl shows that pool with its refusal" says InvalidResource millctl get kafkanodepool lost -o json
kubectl delete knp lost >/dev/null

# --- somebody else writes its status

check "kubectl overwrites the version in the Kafka's status" kubectl patch kafka my-cluster --subresource=status --type=merge -p '{"status":{"kafkaVersion":"0.0.1"}}'
check "the daemon restores a status that was overwritten" wait_for 10 "the status" eval 'same 4.3.2 "$(jsonpath kafka/my-cluster "{.status.kafkaVersion}")"'

# --- pools

check "a pool of one broker is applied" kubectl apply -f - <<-YAML
	apiVersion: kafka.strimzi.io/v1
	kind: KafkaNodePool
	metadata: {name: more, labels: {strimzi.io/cluster: my-cluster}}
	spec: {replicas: 1, roles: [broker], storage: {type: ephemeral}}
YAML
check "a new pool gets its StatefulSet" wait_for 20 "the set" kubectl get sts my-cluster-more-1
check "kubectl scales a pool to two replicas" kubectl scale knp/more --replicas=2
check "a scaled-up pool gets a second StatefulSet" wait_for 20 "the set" kubectl get sts my-cluster-more-2
check "a scaled-up pool's status has both node ids" wait_for 10 "its status" eval 'same "[1,2]" "$(jsonpath knp/more "{.status.nodeIds}")"'

# --- data it refers to

logging() { # LEVEL
        kubectl create configmap words --from-literal="log4j2.properties=rootLogger.level=$1" --dry-run=client -o yaml | kubectl apply --server-side --force-conflicts -f -
}
has_level() { jsonpath cm/$set_of '{.data}' | contains "rootLogger.level=$1"; }
other_secret() { kubectl create secret generic nobodys --from-literal=key=unrelated-secret-value; }
check "the Kafka is patched to refer to a missing logging ConfigMap" merge kafka/my-cluster '{"spec":{"kafka":{"logging":{"type":"external","valueFrom":{"configMapKeyRef":{"name":"words","key":"log4j2.properties"}}}}}}'
check "the status names the missing logging ConfigMap" wait_for 10 "the status" is_ready "words" kafka my-cluster
check "the node's ConfigMap gets the log level once the logging ConfigMap exists" eval 'logging WARN && wait_for 15 "the node" has_level WARN'
check "a change of the logging ConfigMap reaches the node's ConfigMap" eval 'logging ERROR && wait_for 15 "the node" has_level ERROR'
check "the daemon stores a ConfigMap that a Kafka refers to" is_stored configmap words
check "a Secret that no resource refers to is created" other_secret
sleep 1
check "the daemon does not store a Secret that no resource refers to" eval 'is_not_stored secret nobodys &&
        lacks -q -e unrelated-secret-value -e dW5yZWxhdGVkLXNlY3JldC12YWx1ZQ -- cat "$scratch"/state.db{,-wal}'
check "the reference to the logging ConfigMap is removed" kubectl patch kafka my-cluster --type=json -p '[{"op":"remove","path":"/spec/kafka/logging"}]'
check "the daemon drops a ConfigMap that no resource refers to any more" wait_for 15 "the store" is_not_stored configmap words

# --- annotations

check "the Kafka is annotated with pause-reconciliation" kubectl annotate kafka my-cluster strimzi.io/pause-reconciliation=true
is_paused() { kubectl get kafka my-cluster -o json | jq -e '.status.conditions[] | select(.type == "ReconciliationPaused" and .status == "True")'; }
check "a paused Kafka has the condition ReconciliationPaused" wait_for 10 "its status" is_paused
check "a node's ConfigMap is edited while the Kafka is paused" merge "cm/$set_of" '{"data":{"server.properties":"broker.id=7"}}'
sleep 3
check "the daemon does not revert an edited ConfigMap while the Kafka is paused" eval 'jsonpath "cm/$set_of" "{.data}" | contains broker.id=7'
check "the pause-reconciliation annotation is removed" kubectl annotate kafka my-cluster strimzi.io/pause-reconciliation-
is_restored() { lacks -F broker.id=7 -- field "cm/$set_of" "{.data}"; }
check "the daemon reverts an edited ConfigMap after the pause" wait_for 20 "the node" is_restored
check "the status no longer says ReconciliationPaused after the pause" lacks '"ReconciliationPaused"' -- field kafka/my-cluster '{.status.conditions}'

lacks_annotation() { lacks "$2" -- field "$1" '{.metadata.name} {.metadata.annotations}'; } # OBJECT KEY
authority() { jsonpath secret/my-cluster-cluster-ca-cert '{.data.ca\.crt}'; }
is_renewed() { differs "$before" "$(authority)"; }
for round in first second; do
        before=$(authority)
        check "the CA certificate is annotated with force-renew for the $round time" kubectl annotate secret my-cluster-cluster-ca-cert strimzi.io/force-renew=true
        check "force-renew renews the CA certificate" wait_for 20 "the certificate" is_renewed
        check "the daemon removes force-renew from the CA certificate's Secret" wait_for 10 "the secret" lacks_annotation secret/my-cluster-cluster-ca-cert force-renew
        check "the stored copy of the CA certificate's Secret loses force-renew" wait_for 10 "the store" lacks force-renew -- millctl get secret my-cluster-cluster-ca-cert -o json
done
value() { jsonpath "secret/$1" "{.data.$2}"; } # SECRET KEY
is_another() { differs "$before" "$(value "$1" "$2")"; } # SECRET KEY
made_anew() { # WHAT SECRET ANNOTATION KEY
        before=$(value "$2" "$4")
        check "$1 is requested by an annotation" kubectl annotate secret "$2" "strimzi.io/$3=true"
        check "an annotated Secret gets a new key or certificate" wait_for 20 "it" is_another "$2" "$4"
        check "the daemon removes the annotation that asked for a new key or certificate" wait_for 10 "the secret" lacks_annotation "secret/$2" "$3"
        before=$(value "$2" "$4")
        sleep 2
        check "an annotation replaces a key or certificate only once" same "$before" "$(value "$2" "$4")"
}
made_anew "a new key for the cluster CA" my-cluster-cluster-ca force-replace 'ca\.key'
made_anew "a new certificate for a user" ann force-renew 'user\.crt'
check "a StatefulSet is annotated with manual-rolling-update" kubectl annotate sts "$set_of" strimzi.io/manual-rolling-update=true
check "the daemon removes manual-rolling-update from the StatefulSet" wait_for 10 "the set" lacks_annotation "sts/$set_of" manual-rolling-update
check "the daemon logs that it accepted manual-rolling-update" is_logged "manual-rolling-update of StatefulSet default/$set_of was accepted"
check "a pod without data is annotated with delete-pod-and-pvc" kubectl annotate pod "$set_of-0" strimzi.io/delete-pod-and-pvc=true
check "the daemon logs that delete-pod-and-pvc has no data to discard" wait_for 10 "the log" is_logged "has data, so there is nothing to discard"

# --- the API server goes away

check "the API server is stopped" "$kube/kube" away "$MILLRACE_STACK"
sleep 3
check "the API server is started again" "$kube/kube" back "$MILLRACE_STACK"
check "a pool is scaled down after the API server's outage" kubectl scale knp/more --replicas=1
check "a pool's status follows a scale-down after the API server's outage" wait_for 60 "the pool" eval 'same "[1]" "$(jsonpath knp/more "{.status.nodeIds}")"'
check "a pool of brokers is deleted" kubectl delete knp more --wait=false
keeps_nodes() { millctl plan -o wide | grep -A1 'remove   statefulSet my-cluster-more-1' | contains "waits: it is not known yet whether it hosts partitions"; }
check "the plan delays removing a deleted pool's broker that may host partitions" wait_for 20 "the plan" keeps_nodes
sleep 2
check "the garbage collector leaves a deleted pool's StatefulSet" kubectl get sts my-cluster-more-1

# --- it goes alone

made=$(uid_of "sts/$set_of") before=$(value my-cluster-cluster-ca 'ca\.key')
check "the Kafka is deleted with --cascade=orphan" kubectl delete kafka my-cluster --cascade=orphan
check "the daemon drops a Kafka that was deleted with --cascade=orphan" wait_for 10 "the store" is_not_stored kafka my-cluster
sleep 2
check "the StatefulSet stays after a deletion with --cascade=orphan" same "$made" "$(uid_of "sts/$set_of")"
check "a Kafka of the same name is applied over the orphaned objects" kubectl apply -f "$example"
check "the new Kafka owns the orphaned bootstrap Service" wait_for 20 "the service" eval 'same "Kafka $(uid_of kafka/my-cluster)" "$(owners svc/my-cluster-kafka-bootstrap)"'
check "the new Kafka keeps the orphaned StatefulSet" same "$made" "$(uid_of "sts/$set_of")"
check "the new Kafka keeps the key of the orphaned cluster CA" same "$before" "$(value my-cluster-cluster-ca 'ca\.key')"

# --- it goes

check "the Kafka and its pool are deleted while the daemon runs" kubectl delete --wait=false -f "$example"
check "only the PVC, the CAs and a user's Secret remain of a deleted cluster" wait_for 60 "the objects" eval 'same "0 1 0 0 5 0 0 0" "$(counts)"'
check "the daemon drops a deleted Kafka from its store" wait_for 10 "the store" is_not_stored kafka my-cluster
check "no finalizer holds a deleted Kafka" eval 'is_absent kubectl get kafka my-cluster'
kubectl delete kafkauser ann --wait=false >/dev/null
check "a deleted KafkaUser's Secret is removed" wait_for 20 "the secret" is_absent kubectl get secret ann

last_words() { tail -n 15 "$scratch/log" | jq -r '"# \(.TIME) \(.MESSAGE)"'; }
start=$(seconds)
check "a cluster that is applied after a deletion gets a pod" eval 'kubectl apply -f "$example" && wait_for 60 "the pod" kubectl get pod "$set_of-0"' || last_words
note "apply → the pod: $(since "$start") s"
check "the Kafka is deleted and applied again at once" eval 'before=$(uid_of kafka/my-cluster); kubectl delete kafka my-cluster && kubectl apply -f "$example"'
is_new() { same "Kafka $(uid_of kafka/my-cluster)" "$(owners svc/my-cluster-kafka-bootstrap)"; }
check "a recreated Kafka owns the bootstrap Service" wait_for 60 "the service" is_new
check "a recreated Kafka's status has the current generation" wait_for 20 "the status" is_observed kafka my-cluster

check "the daemon stops cleanly before the cluster is deleted" daemon_down
check "the cluster is deleted while the daemon is down" kubectl delete -f "$example"
check "the garbage collector removes all but the PVC and the CAs while the daemon is down" wait_for 60 "the objects" eval 'same "0 1 0 0 4 0 0 0" "$(counts)"'
forget_steps
check "the daemon starts and logs that the deleted cluster is taken down" eval 'daemon_up && wait_for 10 "the log" is_logged "is taken down"'
check "the daemon drops a Kafka that was deleted while it was down" wait_for 10 "the store" is_not_stored kafka my-cluster
sleep 2
check "the daemon recreates no object of a Kafka that was deleted while it was down" eval 'same "0 1 0 0 4 0 0 0" "$(counts)"'
check "the PVC that a deleted cluster left can be deleted" kubectl delete pvc "data-0-$set_of" --wait=false

sed 's/deleteClaim: false/deleteClaim: true/' "$example" >"$scratch/deletes.yaml"
check "a PVC with deleteClaim is owned by the Kafka" eval 'kubectl apply -f "$scratch/deletes.yaml" && wait_for 30 "the claim" eval "owners pvc/data-0-$set_of | contains Kafka"'
check "a PVC with deleteClaim is deleted with its cluster while the daemon is down" eval 'daemon_down && kubectl delete -f "$scratch/deletes.yaml" && wait_for 60 "the objects" eval "same \"0 0 0 0 0 0 0 0\" \"\$(counts)\""'
check "the daemon starts after the cluster with deleteClaim is deleted" daemon_up

# --- what belongs to no namespace

hold=millrace.io/cluster-scoped
has_hold() { jsonpath kafka/machines '{.metadata.finalizers}' | contains "$hold"; }
bindings() { count clusterrolebinding; }
check "a ClusterRoleBinding such as Strimzi leaves is created" kubectl create clusterrolebinding strimzi-default-machines-kafka-init \
        --clusterrole=strimzi-kafka-broker --serviceaccount=default:machines-kafka
check "a Kafka that needs to read Kubernetes nodes is applied" kubectl apply -f "$MILLRACE_REPOSITORY/tests/golden/specs/machines.yaml"
check "a Kafka that needs to read Kubernetes nodes gets a ClusterRoleBinding" wait_for 20 "the binding" eval 'same 1 "$(bindings)"'
check "a Kafka with a ClusterRoleBinding gets a finalizer" has_hold
check "the Kafka with a finalizer is deleted while the daemon is down" eval 'daemon_down && kubectl delete kafka machines --wait=false'
sleep 3
check "the finalizer and the ClusterRoleBinding stay while the daemon is down" eval 'same 1 "$(bindings)" && has_hold'
check "the daemon starts while a deleted Kafka waits for its finalizer" daemon_up
check "the Kafka with a finalizer is removed once the daemon is back" wait_for 60 "the cluster" is_absent kubectl get kafka machines
check "a deleted Kafka's ClusterRoleBinding is removed" same 0 "$(bindings)"
kubectl delete knp --all --wait=false >/dev/null
check "no StatefulSet or Service remains of the Kafka that had a finalizer" wait_for 60 "the objects" eval 'same 0 "$(count statefulset)" && same 0 "$(count service)"'

# --- which are followed

in_namespace() { # NAMESPACE [LABEL]
        kubectl get ns "$1" >/dev/null 2>&1 || kubectl create ns "$1"
        kubectl apply -n "$1" -f "$example" && user "$1" && [ -z "${2:-}" ] || kubectl label -n "$1" kafka my-cluster "$2" --overwrite
}
has_set() { kubectl get sts -n "$1" "$set_of"; }
check "the daemon starts with a list of two namespaces" eval 'daemon_down && daemon_config "$KUBECONFIG" "namespaces: [red, blue]" && daemon_up'
check "a cluster is applied in each of three namespaces" eval 'in_namespace red && in_namespace blue && in_namespace green'
check "the cluster in the first listed namespace gets a StatefulSet" wait_for 30 "the set" has_set red
check "the cluster in the second listed namespace gets a StatefulSet" wait_for 30 "the set" has_set blue
check "the cluster in an unlisted namespace gets no StatefulSet" is_absent has_set green
check "the cluster in an unlisted namespace gets no conditions" prints_nothing jsonpath kafka/my-cluster "{.status.conditions}" -n green
sets >"$scratch/sets"
check "the daemon restarts with one namespace removed from its list" eval 'daemon_down && daemon_config "$KUBECONFIG" "namespaces: [red]" && daemon_up'
check "the daemon drops the Kafka of a namespace that is no longer listed" wait_for 15 "the store" is_not_stored kafka my-cluster blue
sleep 3
check "the objects of a namespace that is no longer listed stay in place" same "$(cat "$scratch/sets")" "$(sets)"

check "the daemon restarts with a label selector" eval 'daemon_down && daemon_config "$KUBECONFIG" "selector: team=a" && daemon_up'
check "the daemon drops a Kafka that does not match the selector" wait_for 15 "the store" is_not_stored kafka my-cluster red
check "the daemon drops the KafkaUser of a Kafka that does not match the selector" is_not_stored kafkauser ann red
check "the objects of Kafkas that do not match the selector stay in place" same "$(cat "$scratch/sets")" "$(sets)"
check "a Kafka is labelled to match the selector" in_namespace green team=a
check "a Kafka that matches the selector gets a StatefulSet" wait_for 30 "the set" has_set green
check "the KafkaUser of a Kafka that matches the selector gets a Secret" wait_for 15 "the secret" kubectl get secret ann -n green

# --- or by the labels of their namespace, with the rights that packaging/doc/kubernetes-settings.md names

label() { kubectl label namespace "$1" "$2" --overwrite; } # NAMESPACE LABEL
may_choose() {
        kubectl create clusterrole millrace-namespaces --verb=get,list,watch --resource=namespaces &&
                kubectl create clusterrolebinding millrace-namespaces --clusterrole=millrace-namespaces --user=chooser
}
stays_deleted() { kubectl delete -n "$1" svc my-cluster-kafka-bootstrap && sleep 4 && prints_nothing kubectl get -n "$1" svc my-cluster-kafka-bootstrap --ignore-not-found; } # NAMESPACE
comes_back() { kubectl delete -n "$1" svc my-cluster-kafka-bootstrap && wait_for "$2" "the service" kubectl get -n "$1" svc my-cluster-kafka-bootstrap; } # NAMESPACE SECONDS
check "the daemon starts with a namespace selector but no right to read namespaces" eval 'daemon_down && "$kube/kube" certificate "$MILLRACE_STACK" chooser /O=nobodies/CN=chooser && give chooser &&
        daemon_config "$directory/chooser.conf" "namespace_selector: kafka=managed" && forget_steps && daemon_up'
check "the daemon logs that it cannot watch namespaces" wait_for 10 "the log" is_logged "namespaces cannot be watched"
check "the right to read namespaces is granted, and a namespace is labelled" eval 'may_choose && label red kafka=managed'
check "the daemon recreates a deleted Service in a labelled namespace" eval 'wait_for 30 "the store" is_stored kafka my-cluster red && comes_back red 15'
check "the daemon ignores the Kafka in a namespace without the label" eval 'is_not_stored kafka my-cluster blue && stays_deleted blue'
check "the daemon recreates a Service once its namespace gets the label" eval 'label blue kafka=managed && wait_for 15 "the service" kubectl get -n blue svc my-cluster-kafka-bootstrap'
check "the daemon drops the Kafka of a namespace that loses the label" eval 'label red kafka- && wait_for 15 "the store" is_not_stored kafka my-cluster red'
check "the daemon does not recreate a Service in a namespace that lost the label" stays_deleted red
check "the daemon recreates a Service once its namespace has the label again" eval 'label red kafka=managed && wait_for 15 "the service" kubectl get -n red svc my-cluster-kafka-bootstrap'
check "the daemon exits cleanly at the end" daemon_down
