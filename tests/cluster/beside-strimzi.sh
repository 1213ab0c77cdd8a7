#!/bin/bash
# Beside Strimzi, the daemon writes only an event for Strimzi's clusters, and takes one over only when it is stopped and on
# request. It works with the CRDs of either Strimzi generation, keeps the fields of a status that they drop, and both can be
# applied again after ours.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/strimzi-lib.sh"

server_up
store_version=$MILLRACE_REPOSITORY/packaging/kubernetes/store-version

our_crds() { kubectl apply --server-side --force-conflicts -f "$crds" && crds_are_served; }
versions() { # of all objects in Strimzi's namespaces
        kubectl get strimzi,pods,pvc,secrets,cm,svc,sa,sts,pdb,netpol -A -o json |
                jq -r '.items[] | select(.metadata.namespace | IN("default", "apps")) | "\(.kind) \(.metadata.name) \(.metadata.resourceVersion)"'
}
remember() { versions >"$scratch/versions" && grep -q my-user "$scratch/versions"; }
# A new cluster of our own shows that the daemon has had the time to act.
own_cluster() { # NAMESPACE
        kubectl create namespace "$1" && sed "s|kafka.strimzi.io/v1.*|kafka.strimzi.io/$served|" "$MILLRACE_REPOSITORY/tests/specs/kraft-one.yaml" |
                kubectl -n "$1" apply -f - && wait_for 30 "its node" eval "kubectl -n $1 get sts -o name | grep ."
}
nothing_changed() { own_cluster "own-$tests_run" && versions | diff "$scratch/versions" -; }
topic() { # NAMESPACE NAME
        echo "{apiVersion: kafka.strimzi.io/$served, kind: KafkaTopic, spec: {}, metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}}" |
                sed '1i ---' | kubectl -n "$1" apply -f -
}
watches_apps() {
        kubectl create namespace apps && topic apps remote &&
                kubectl patch kafka my-cluster --type=merge -p '{"spec": {"entityOperator": {"topicOperator": {"watchedNamespace": "apps"}}}}'
}
request() { kubectl annotate --overwrite "$1" "millrace.io/take-over$2"; } # RESOURCE =VALUE|-

served=v1
check "the CRDs of Strimzi 1.x are installed" strimzi_crds v1
check "Strimzi runs Kafka and Connect" eval 'strimzi kafka v1 "$scratch" && strimzi connect v1 && watches_apps && remember' || bail "no cluster"
credentials >"$scratch/credentials"
"$kube/kube" certificate "$MILLRACE_STACK" daemon /CN=daemon
check "the daemon starts with the rights of its installation" eval 'give daemon && daemon_config "$directory/daemon.conf" && daemon_up'
check "with only v1 served, it runs a cluster of its own" own_cluster own || bail "$(tail -n 5 "$scratch/log")"
check "Strimzi's Kafka gets an event" gets_event my-cluster OtherOperator "Strimzi made its Pod my-cluster-dual-0"
check "Strimzi's Connect gets an event" gets_event my-connect OtherOperator "Strimzi made its Pod my-connect-connect-0"
check "no object of Strimzi's clusters changed, and none was added" nothing_changed
check "a topic is added and another deleted" eval 'topic default new && remove kafkatopic orders && remember'
check "both are left to Strimzi, with the finalizer" nothing_changed

check "a take-over is requested too early" request kafka/my-cluster =stopped
check "it waits for the pods" gets_event my-cluster TakeOverWaits "the pod my-cluster-dual-0 still exists"
check "the pods end" eval 'kubectl delete pods --all && remember'
check "it waits for the pod set" gets_event my-cluster TakeOverWaits "StrimziPodSet my-cluster-dual could start pods again"
check "a waiting take-over changes nothing" nothing_changed
check "the request is withdrawn" eval 'request kafka/my-cluster - && gets_event my-cluster OtherOperator "its PersistentVolumeClaim"'
check "the pod sets go, and the daemon restarts" eval 'kubectl delete strimzipodsets --all && remember && daemon_down && daemon_up'
check "stopped clusters are left alone without a request" nothing_changed

# --- the take-over, with this script as the kubelet

reads() { # ID EXIT-CODE MESSAGE
        local pod=data-0-my-cluster-dual-$1-reader
        wait_for 30 "$pod" kubectl get pod "$pod" && kubectl patch pod "$pod" --subresource=status --type=merge -p "$(jq -n --argjson code "$2" --arg text "$3" \
                '{status: {containerStatuses: [{name: "launcher", image: "x", imageID: "", ready: false, restartCount: 0,
                        state: {terminated: {exitCode: $code, message: $text}}}]}}')"
}
reads_again() { kubectl delete pod "data-0-my-cluster-dual-$1-reader" && reads "$@"; }
data() { echo "{\"prepared\": true, \"cluster_id\": \"${2:-$cluster_id}\", \"quorum\": \"kraft-$1\"}"; } # QUORUM [CLUSTER-ID]
status_says() { wait_for 30 "the status" eval "kubectl get kafka my-cluster -o 'jsonpath={.status.conditions}' | contains '$1'"; }
identities() { kubectl get pvc -o json | jq -r '.items[].metadata.annotations["millrace.io/identity"] // empty | fromjson | "\(.cluster_id) \(.quorum)"' | uniq -c | xargs; }
nothing_starts() { status_says "$1" && prints_nothing identities && prints_nothing kubectl get sts -o name; }

check "the stopped Kafka is taken over on request" eval 'request kafka/my-cluster =stopped && gets_event my-cluster TakenOver Strimzi'
check "one volume has data, one is empty, one has other files" eval 'reads 0 0 "$(data static)" && reads 2 0 "{\"prepared\": false}" && reads 5 65 "it has pgdata"'
check "a volume with other files stops all nodes" nothing_starts "claim data-0-my-cluster-dual-5 is not used: it has pgdata"
check "two empty voters do not start beside one with data" eval 'reads_again 5 0 "{\"prepared\": false}" && nothing_starts "only 1 of 3 voters have their data"'
check "a majority has data" reads_again 5 0 "$(data dynamic)"
check "the nodes are created with their ids" wait_for 30 "the nodes" kubectl get sts my-cluster-dual-{0,2,5}
check "the claims record the id of the data, and one dynamic volume decides the quorum" same "3 $cluster_id kraft-dynamic" "$(identities)"
check "a node with data will not start without it" eval 'kubectl get cm my-cluster-dual-0 -o "jsonpath={.data.known}" | contains kafka-log0/meta.properties'
check "the empty node will not start on another cluster's data" eval 'kubectl get cm my-cluster-dual-2 -o "jsonpath={.data.launch}" | grep "^expect-line .* cluster.id=$cluster_id"'
check "the reading pods are removed" wait_for 30 "their end" prints_nothing kubectl get pods -o name
check "status.clusterId stays while Kafka does not answer" same "$cluster_id" "$(kubectl get kafka my-cluster -o 'jsonpath={.status.clusterId}')"
check "CAs and credentials are unchanged" eval 'credentials | diff "$scratch/credentials" -'
check "the pool owns no object any more" same Kafka "$(kubectl get cm my-cluster-dual-0 -o 'jsonpath={.metadata.ownerReferences[*].kind}')"
check "Connect is taken over on its own request" eval '! kubectl get sts my-connect-connect-0 && request kafkaconnect/my-connect =stopped &&
        wait_for 30 "the worker" kubectl get sts my-connect-connect-0'

# --- Strimzi starts a pod for a cluster that millrace runs

is_managed() { millctl --socket "$scratch/api.sock" get "$@"; }
sets=$(kubectl get sts -o 'jsonpath={..metadata.uid}')
check "a pod of Strimzi appears" kubectl run late --image=localhost/none --overrides='{"spec": {"serviceAccountName": "my-cluster-kafka"}}' \
        --labels=strimzi.io/kind=Kafka,strimzi.io/cluster=my-cluster,app.kubernetes.io/managed-by=strimzi-cluster-operator
check "millrace stops managing the cluster" eval 'gets_event my-cluster TakeOverWaits "the pod late" && ! is_managed kafkauser ann'
check "it goes on when the pod is gone" eval 'kubectl delete pod late && wait_for 30 "the cluster" is_managed kafka my-cluster && is_managed kafkauser ann'
check "its nodes and credentials stayed" eval 'own_cluster later && same "$sets" "$(kubectl get sts -o "jsonpath={..metadata.uid}")" && credentials | diff "$scratch/credentials" -'

# --- fields of a status that Strimzi's CRDs drop

own=(-n own kafka/my-cluster)
node=my-cluster-dual-role-0
ctl() { millctl --socket "$scratch/api.sock" "$@" -n own; }
daemon_has() { wait_for 30 "$1" eval "same '$2' \"\$(ctl get kafka my-cluster -o json | jq -r '.status | $1')\""; } # FILTER VALUE
map_has() { wait_for 30 "$1" eval "same '$2' \"\$(saved '$1' ${own[*]})\""; }                                   # FILTER VALUE
condition_says() { wait_for 30 "the condition" eval "saved_condition ${own[*]} | grep '$1'"; }
own_map() { kubectl -n own "$1" configmap "$(map_of "${own[@]}")" "${@:2}"; } # VERB ARGUMENT...
# No broker runs here, so no procedure begins. The daemon keeps a record of another version as it keeps its own.
begin_procedure() {
        curl -sSf --unix-socket "$scratch/api.sock" -X PATCH -H "Content-Type: application/merge-patch+json" \
                -d '{"status": {"procedure": {"kind": "Moves", "version": 99, "phase": "Moving", "since": 1, "data": {}}}}' \
                http://localhost/apis/kafka.strimzi.io/v1/namespaces/own/kafkas/my-cluster/status
}

check "a procedure and a hold are saved in a ConfigMap" eval 'begin_procedure && ctl hold $node && map_has .procedure.phase Moving &&
        map_has ".requests[0].action" hold'
check "the status has neither" prints_nothing kubectl get "${own[@]}" -o 'jsonpath={.status.procedure}{.status.requests}'
check "a daemon without state has both" eval 'restart_without_state && daemon_has .procedure.phase Moving && daemon_has ".requests[0].action" hold'
check "no healthy topic or user has a ConfigMap" lacks "^configmap/\(ann\|my-user\|new\)-status-" -- kubectl get configmaps -o name
own_map get -o json | jq '{data}' >"$scratch/old-data"
check "a deleted ConfigMap is written again" eval 'own_map delete && map_has .procedure.phase Moving'
check "the procedure and the hold end" eval 'kubectl annotate "${own[@]}" millrace.io/procedure=cancel && ctl release $node &&
        map_has "[.procedure, .requests] | tojson" "[null,null]" && kubectl annotate "${own[@]}" millrace.io/procedure-'
check "an old copy of the ConfigMap brings neither back" eval 'daemon_down &&
        own_map patch --type=json -p "$(jq -c "[{op: \"add\", path: \"/data\", value: .data}]" "$scratch/old-data")" &&
        restart_without_state && map_has "[.procedure, .requests] | tojson" "[null,null]"'
check "a user's ConfigMap of that name is reported" eval 'daemon_down && own_map delete && own_map create --from-literal=mine=1 &&
        restart_without_state && condition_says "^False.*millrace did not make that ConfigMap"'
check "it is not overwritten" same '{"mine":"1"}' "$(own_map get -o 'jsonpath={.data}')"
check "the fields are saved once it is gone" eval 'own_map delete && ctl hold $node && condition_says ^True && map_has ".requests[0].action" hold'
check "its resource owns it" same "$(kubectl get "${own[@]}" -o 'jsonpath={.metadata.uid}')" "$(own_map get -o 'jsonpath={..ownerReferences[0].uid}')"
# The API server needs a moment to use a new schema, and the next change of the status then shows it.
moves_into_status() { begin_procedure && ctl release $node && ctl hold $node && kubectl get "${own[@]}" -o 'jsonpath={.status.requests}' | contains hold; }
check "with our CRDs the fields move into the status" eval 'our_crds && restart_without_state && daemon_has ".requests[0].action" hold &&
        wait_for 30 "the status" moves_into_status'
check "the ConfigMap and the condition then go" wait_for 30 "their end" eval '! own_map get && prints_nothing saved_condition "${own[@]}"'

# --- the way back

specs_now() { kubectl get strimzi -A -o json | jq -cS '.items[] | [.metadata.uid, .spec]' | sort; }
check "the daemon stops" daemon_down
specs_now >"$scratch/specs"
check "the CRDs of Strimzi 1.x can be applied after ours" eval 'our_crds && strimzi_crds v1'
check "store-version refuses a version that is not served" eval '{ ! "$store_version" v1beta2 2>&1; } | contains "does not serve v1beta2"'
check "store-version lets the CRDs of Strimzi 0.45 follow ours" eval 'our_crds && "$store_version" v1beta2 &&
        kubectl delete crd strimzipodsets.core.strimzi.io && strimzi_crds v1beta2'
check "every resource is still there" eval 'specs_now | diff "$scratch/specs" -'
served=v1beta2
check "with only v1beta2 served, the daemon runs a new cluster" eval 'daemon_up && own_cluster old && daemon_down'

crd_versions() { kubectl get crd -o 'jsonpath={..metadata.resourceVersion}'; }
before=$(crd_versions)
manifest=$("$MILLRACE_REPOSITORY/packaging/build" --kubernetes "$scratch")
check "the manual's commands install and uninstall the daemon" eval 'kubectl apply -f "$manifest" -l "!strimzi.io/crd-install" &&
        kubectl -n millrace get deployment millrace && remove -f "$manifest" -l app.kubernetes.io/name=millrace && ! kubectl -n millrace get deployment millrace'
check "they leave the CRDs unchanged" same "$before" "$(crd_versions)"
