#!/bin/bash
# Resources that live in the API server are applied, edited, scaled and deleted with kubectl, while the daemon runs and while it does
# not. It answers in their status and with Events.
# level: ci
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
set_up "the controllers" "$kube/kube" manage "$MILLRACE_STACK"
# With these options, more brokers change no default. No pod runs here, so a restart would wait for good.
example=$scratch/example.yaml
sed "s/^  kafka:/&\n    config: {$single_factors}/" "$single_node" >"$example"
node=my-cluster-dual-role-0 cluster=kafka/my-cluster
kinds=statefulset,persistentvolumeclaim,service,configmap,secret,poddisruptionbudget,networkpolicy,serviceaccount

ours() { kubectl get "$1" -l app.kubernetes.io/managed-by=millrace -o json | jq -r "$2"; } # KINDS FILTER
remain() { prints "$1" ours "$kinds" '[.items[].kind] | group_by(.) | map("\(length) \(.[0])") | join(", ")'; } # "NUMBER KIND, ..."
is_forgotten() { is_absent millctl get "$1"; } # OBJECT
owners() { kubectl get "$1" -o json | jq -r '.metadata.ownerReferences[]? | "\(.kind) \(.uid)"'; } # OBJECT
belongs_to() { prints "${2%/*} $(uid_of "$2")" owners "$1"; } # OBJECT KIND/NAME
events() { kubectl get events.events.k8s.io -o json | jq -r '.items[] | "\(.regarding.kind) \(.type) \(.reason) \(.note)"'; }

daemon_config "$KUBECONFIG"
must "the daemon starts without the CRDs" daemon_up
check "the daemon logs a missing CRD and how to install it" soon is_logged "does not know kafkas.kafka.strimzi.io; install the CRDs: kubectl apply"
must "the daemon follows the CRDs once they are installed" eval 'crds_install && soon is_logged "Resources of kind KafkaUser are followed"'
check "the daemon has logged the missing CRD once" prints 1 count_of "does not know kafkas" daemon_log

# --- from applying to status

must "an applied cluster gets a pod" eval 'add_volume disk 10Gi && kubectl apply -f "$example" && soon kubectl get pod "$node-0"'
check "an applied user gets a Secret" eval 'apply user ann tls && soon kubectl get secret ann'
check "the cluster's status names the node that it waits for" soon status_has $cluster "Ready False Creating $node"
check "the cluster's status has Kafka's version" prints 4.3.2 jsonpath $cluster '{.status.kafkaVersion}'
check "the pool's status has its node id" soon prints "[0]" jsonpath knp/dual-role '{.status.nodeIds}'
check "the user's status has its name" soon prints CN=ann jsonpath kafkauser/ann '{.status.username}'
for object in $cluster knp/dual-role kafkauser/ann; do
        check "the status of $object has the current generation" is_observed $object
done
check "the cluster has an Event for the node's start" soon says "Kafka Normal Started start $node" events
check "a StatefulSet belongs to the Kafka, and not to the pool" belongs_to "sts/$node" Kafka/my-cluster
check "a user's Secret belongs to the user" belongs_to secret/ann KafkaUser/ann
check "a claim without deleteClaim has no owner" prints_nothing owners "pvc/data-0-$node"
check "millctl refuses to delete the Kafka, and points to kubectl" refuses kubectl millctl delete kafka my-cluster

# --- nothing is done twice

versions() { kubectl get kafka,knp,kafkauser,svc,cm,secret,pdb,netpol,sa -o json | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.resourceVersion)"'; }
has_settled_writes() { before=$(versions) && comes_to_rest && prints "$before" versions; }
must "the claim is bound" kubectl wait "pvc/data-0-$node" '--for=jsonpath={.status.phase}=Bound' --timeout=120s
must "the daemon's writes end" soon has_settled_writes
check "a restarted daemon applies no step" eval 'restart_daemon && comes_to_rest && prints 0 steps'
check "a restarted daemon changes no object and no status" prints "$before" versions

# --- what is not valid

sets() { ours sts,cm,svc '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.generation)"'; }
set_version() { merge $cluster "{\"spec\": {\"kafka\": {\"version\": \"$1\"}}}"; }
before=$(sets)
check "an unknown version is refused in the status" eval 'set_version 9.9.9 && soon status_has $cluster "Ready False InvalidResource spec.kafka.version"'
check "a refused spec gets an Event" soon says "Kafka Warning InvalidResource" events
check "a refused spec's status has the current generation and the last valid version" \
        eval 'is_observed $cluster && prints 4.3.2 jsonpath $cluster "{.status.kafkaVersion}"'
check "a refused spec leaves the objects in place, also under a new daemon" eval 'restart_daemon && another_pass && prints "$before" sets'
check "a corrected spec is taken" eval 'set_version 4.3.2 && soon status_has $cluster "Ready False Creating" && soon is_observed $cluster'
set_retention() { merge $cluster "{\"spec\": {\"kafka\": {\"config\": {\"log.retention.ms\": $1}}}}"; }
check "a number beyond 64 bits is refused in the status" eval 'set_retention 9223372036854776000 && soon status_has $cluster "64 bits"'
check "a new daemon keeps that cluster's objects" eval 'restart_without_state && another_pass && prints "$before" sets'
check "the cluster goes on without that number" eval 'set_retention null && soon status_has $cluster "Ready False Creating" && soon is_observed $cluster'
check "a pool without a cluster's label is refused in its status" eval 'pool lost 1 broker | sed "s/labels: {[^}]*}, //" | kubectl apply -f - &&
        soon status_has knp/lost "InvalidResource metadata.labels" && kubectl delete knp/lost'
check "the daemon restores a status that was overwritten" eval 'merge $cluster "{\"status\": {\"kafkaVersion\": \"0.0.1\"}}" --subresource=status &&
        soon prints 4.3.2 jsonpath $cluster "{.status.kafkaVersion}"'

# --- data that a spec refers to

set_level() { kubectl create configmap words "--from-literal=log4j2.properties=rootLogger.level=$1" --dry-run=client -o yaml | kubectl apply -f -; }
files() { jsonpath "cm/$node" '{.data}'; }
must "the cluster refers to a missing ConfigMap" merge $cluster \
        '{"spec": {"kafka": {"logging": {"type": "external", "valueFrom": {"configMapKeyRef": {"name": "words", "key": "log4j2.properties"}}}}}}'
check "the status names the missing ConfigMap" soon status_has $cluster "ConfigMap words"
check "the node gets the log level once the ConfigMap exists" eval 'set_level WARN && soon says rootLogger.level=WARN files'
must "a Secret that nothing refers to is created" kubectl create secret generic nobodys --from-literal=key=unrelated-secret-value
check "a change of the ConfigMap reaches the node" eval 'set_level ERROR && soon says rootLogger.level=ERROR files'
check "the daemon stores the ConfigMap, and not that Secret" eval 'another_pass && millctl get configmap words && is_forgotten secret/nobodys &&
        lacks -q -e unrelated-secret-value -e dW5yZWxhdGVkLXNlY3JldC12YWx1ZQ -- cat "$scratch"/state.db{,-wal}'
check "the daemon drops a ConfigMap that nothing refers to any more" \
        eval 'merge $cluster "{\"spec\": {\"kafka\": {\"logging\": null}}}" && soon is_forgotten configmap/words'

# --- annotations

must "the cluster is paused" eval 'soon unplanned && annotate $cluster strimzi.io/pause-reconciliation=true && soon status_has $cluster "ReconciliationPaused True"'
must "the daemon sees an edit of a node's ConfigMap" eval 'merge "cm/$node" "{\"data\": {\"server.properties\": \"broker.id=7\"}}" &&
        soon says "configMap $node" plans'
check "the edit stays while the cluster is paused" eval 'another_pass && says broker.id=7 files'
check "the edit is reverted after the pause" eval 'annotate $cluster strimzi.io/pause-reconciliation- && soon lacks -F broker.id=7 -- files'

lacks_annotation() { lacks "$2" -- jsonpath "$1" '{.metadata.name} {.metadata.annotations}'; } # OBJECT KEY
has_changed() { differs "$before" "$(secret_entry "$@")"; } # SECRET KEY
check_renewal() { # WHAT SECRET ANNOTATION KEY
        before=$(secret_entry "$2" "$4")
        check "$3 gives $1, and is removed" eval "annotate secret $2 strimzi.io/$3=true && soon has_changed $2 $4 && soon lacks_annotation secret/$2 $3"
        before=$(secret_entry "$2" "$4")
        check "$3 gives $1 only once" eval "another_pass && same \"\$before\" \"\$(secret_entry $2 $4)\""
}
check_renewal "a new certificate of the CA" my-cluster-cluster-ca-cert force-renew ca.crt
check_renewal "another certificate of the CA" my-cluster-cluster-ca-cert force-renew ca.crt
check_renewal "a new key of the CA" my-cluster-cluster-ca force-replace ca.key
check_renewal "a new certificate of a user" ann force-renew user.crt
check "manual-rolling-update is accepted and removed" eval 'annotate sts "$node" strimzi.io/manual-rolling-update=true &&
        soon lacks_annotation "sts/$node" manual-rolling-update && is_logged "manual-rolling-update of StatefulSet default/$node was accepted"'

secrets() { kubectl get secrets -o json | jq -r '.items[].data // {} | .[] | @base64d' | grep -aE '^[A-Za-z0-9+/=_-]{12,}$' | grep -v '^MI' | sort -u; }
check "no Event has a secret" eval 'secrets >"$scratch/secrets" && lacks -qFf "$scratch/secrets" -- events'

# --- pools

keeps_broker() { millctl plan -o wide | grep -A1 'remove .*statefulSet my-cluster-more-1' | contains "waits: it is not known yet whether it hosts partitions"; }
check "a new pool gets its StatefulSet" eval 'apply pool more 1 broker "type: ephemeral" && soon kubectl get sts my-cluster-more-1'
check "kubectl scales the pool" eval 'kubectl scale knp/more --replicas=2 && soon kubectl get sts my-cluster-more-2 &&
        soon prints "[1,2]" jsonpath knp/more "{.status.nodeIds}"'
check "a deleted pool's broker waits, because it may host partitions" eval 'remove knp more && soon keeps_broker'
check "the garbage collector leaves that broker's StatefulSet" eval 'garbage_is_collected && kubectl get sts my-cluster-more-1'

# --- deletions

made=$(uid_of "sts/$node") before=$(secret_entry my-cluster-cluster-ca ca.key)
must "the Kafka is deleted with --cascade=orphan" eval 'kubectl delete $cluster --cascade=orphan && soon is_forgotten $cluster'
check "the StatefulSet outlasts that deletion" eval 'garbage_is_collected && prints "$made" uid_of "sts/$node"'
check "a new Kafka of that name takes over the objects" eval 'kubectl apply -f "$example" && soon belongs_to svc/my-cluster-kafka-bootstrap Kafka/my-cluster'
check "it keeps the StatefulSet and the key of the CA" eval 'prints "$made" uid_of "sts/$node" && prints "$before" secret_entry my-cluster-cluster-ca ca.key'

check "only the claim, the CAs and a user's Secret remain of a deleted cluster" \
        eval 'remove -f "$example" && soon remain "1 PersistentVolumeClaim, 5 Secret"'
check "the deleted Kafka is gone from the server and the daemon" eval 'soon is_forgotten $cluster && is_absent kubectl get $cluster'
check "a deleted user's Secret is removed" eval 'remove kafkauser ann && soon is_absent kubectl get secret ann'

must "the cluster returns" eval 'kubectl apply -f "$example" && soon kubectl get pod "$node-0"'
check "a Kafka that is deleted and applied again at once gets its objects" eval 'kubectl delete $cluster && kubectl apply -f "$example" &&
        soon belongs_to svc/my-cluster-kafka-bootstrap Kafka/my-cluster && soon is_observed $cluster'
check "without the daemon, the garbage collector leaves the claim and the CAs" eval 'daemon_down && kubectl delete -f "$example" &&
        soon remain "1 PersistentVolumeClaim, 4 Secret"'
check "the next daemon forgets that cluster, and recreates nothing" eval 'forget_steps && daemon_up && soon is_logged "is taken down" &&
        soon is_forgotten $cluster && remain "1 PersistentVolumeClaim, 4 Secret"'

sed 's/deleteClaim: false/deleteClaim: true/' "$example" >"$scratch/deletes.yaml"
must "a claim with deleteClaim belongs to the Kafka" eval 'kubectl delete "pvc/data-0-$node" && kubectl apply -f "$scratch/deletes.yaml" &&
        soon belongs_to "pvc/data-0-$node" Kafka/my-cluster'
check "that claim goes with its cluster, also without the daemon" eval 'daemon_down && kubectl delete -f "$scratch/deletes.yaml" && soon remain ""'

# --- what belongs to no namespace

bindings() { ours clusterrolebinding '.items | length'; }
must "a ClusterRoleBinding exists as Strimzi leaves it" kubectl create clusterrolebinding strimzi-default-machines-kafka-init \
        --clusterrole=strimzi-kafka-broker --serviceaccount=default:machines-kafka
must "a cluster that reads its machines gets a ClusterRoleBinding" eval 'daemon_up &&
        kubectl apply -f "$MILLRACE_REPOSITORY/tests/golden/specs/machines.yaml" && soon prints 1 bindings'
check "a finalizer keeps that cluster while the daemon is down" eval 'daemon_down && remove kafka machines &&
        says millrace.io/cluster-scoped jsonpath kafka/machines "{.metadata.finalizers}"'
check "the next daemon removes the binding and the cluster" eval 'daemon_up && soon is_absent kubectl get kafka machines && prints 0 bindings'
check "the daemon ends cleanly" daemon_down
