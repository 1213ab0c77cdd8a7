#!/bin/bash
# Beside Strimzi, the daemon writes only an event for Strimzi's clusters, and takes one over only when it is stopped and on
# request. It checks that first, resumes it after a crash, gives way to a Strimzi that wakes up, and hands the cluster back. It
# works with the CRDs of either Strimzi generation, keeps the fields of a status that they drop, and both can be applied again
# after ours.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$worlds/manual.sh"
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
add_topic() { # NAMESPACE NAME
        echo "{apiVersion: kafka.strimzi.io/$served, kind: KafkaTopic, spec: {}, metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}}}" |
                sed '1i ---' | kubectl -n "$1" apply -f -
}
watches_apps() {
        kubectl create namespace apps && add_topic apps remote &&
                kubectl patch kafka my-cluster --type=merge -p '{"spec": {"entityOperator": {"topicOperator": {"watchedNamespace": "apps"}}}}'
}
is_managed() { millctl get "$@"; }
shows() { wait_for 30 "'$2'" eval "millctl $1 | contains \"$2\""; } # ARGUMENTS TEXT

served=v1
check "the CRDs of Strimzi 1.x are installed" strimzi_crds v1
check "Strimzi runs Kafka and Connect" eval 'strimzi kafka v1 "$scratch" && strimzi connect v1 && strimzi bridge v1 && watches_apps && remember' || bail "no cluster"
credentials >"$scratch/credentials"
check "the daemon starts with the rights of its installation" eval 'grant_installed_rights && daemon_config "$directory/daemon.conf" && daemon_up'
check "with only v1 served, the daemon runs a new cluster" own_cluster own || bail "$(tail -n 5 "$scratch/log")"
check "Strimzi's Kafka gets an event" gets_event my-cluster OtherOperator "Strimzi made its Pod my-cluster-dual-0"
check "Strimzi's Connect gets an event" gets_event my-connect OtherOperator "Strimzi made its Pod my-connect-connect-0"
check "no object of Strimzi's clusters changed, and none was added" nothing_changed
check "a topic is added to Strimzi's cluster and another is deleted" eval 'add_topic default new && remove kafkatopic orders && remember'
check "the daemon leaves Strimzi's added and deleted topics unchanged" nothing_changed

# --- the check, while Strimzi runs

inspect() { request kafka/my-cluster - && follow_manual strimzi-take-over inspect; }
pause() { kubectl annotate kafka my-cluster "strimzi.io/pause-reconciliation$1" && strimzi wake v1 "$scratch"; } # =true|-
set_spec() { kubectl patch kafka my-cluster --type=merge -p "{\"spec\": {\"kafka\": {$1}}}"; }
drop_rights() {
        kubectl patch clusterrole millrace-machines --type=json -p '[{"op": "remove", "path": "/rules/1"},
                {"op": "replace", "path": "/rules/0/verbs", "value": ["get", "list", "watch", "create", "patch"]}]'
}

check "a paused cluster is inspected by a daemon with too few rights" eval 'pause =true && drop_rights && inspect'
check "a TakeOverWaits event names the pause and both missing rights" eval 'gets_event my-cluster TakeOverWaits "it is paused" &&
        has_event my-cluster TakeOverWaits "cannot delete resource" && has_event my-cluster TakeOverWaits "bind clusterroles/millrace-machine-reader"'
check "a spec that millrace cannot run blocks the take-over" eval 'kubectl apply -f "$scratch/rights" && pause - &&
        set_spec "\"metadataVersion\": \"3.0\"" && gets_event my-cluster TakeOverWaits spec.kafka.metadataVersion'
check "a change of the metadata version gets a TakeOverRisk warning" eval 'set_spec "\"metadataVersion\": \"4.2\"" && gets_event my-cluster TakeOverRisk "cluster has 4.3-IV0"'
check "the corrected cluster passes the take-over inspection" eval 'set_spec "\"metadataVersion\": null" && inspect && remember && gets_event my-cluster TakeOverPossible "nothing blocks"'
check "millctl plan shows the steps of the take-over" eval 'shows "plan kafka my-cluster -o wide" "ClusterRoleBinding ${binding#*/}" && shows "plan kafka my-cluster -o wide" "Secret my-user"'
check "the take-over inspection changes no object" eval 'nothing_changed && binds strimzi-kafka-broker'

check "a take-over is requested while Strimzi's pods still exist" request kafka/my-cluster =stopped
check "the take-over waits for Strimzi's pods to end" gets_event my-cluster TakeOverWaits "the pod my-cluster-dual-0 still exists"
check "Strimzi's pods are deleted" eval 'kubectl delete pods --all && remember'
check "the take-over waits for the StrimziPodSet to be deleted" gets_event my-cluster TakeOverWaits "StrimziPodSet my-cluster-dual could start pods again"
check "a waiting take-over changes nothing" nothing_changed
check "the cluster is left to Strimzi when the take-over request is withdrawn" eval 'request kafka/my-cluster - && gets_event my-cluster OtherOperator "its PersistentVolumeClaim"'
check "the StrimziPodSets are deleted, and the daemon restarts" eval 'kubectl delete strimzipodsets --all && remember && daemon_down && daemon_up'
check "stopped Strimzi clusters are left alone without a take-over request" nothing_changed

# --- the take-over, with this script as the kubelet

reads() { # ID EXIT-CODE MESSAGE
        local pod=data-0-my-cluster-dual-$1-reader
        wait_for 30 "$pod" kubectl get pod "$pod" && kubectl patch pod "$pod" --subresource=status --type=merge -p "$(jq -n --argjson code "$2" --arg text "$3" \
                '{status: {containerStatuses: [{name: "launcher", image: "x", imageID: "", ready: false, restartCount: 0,
                        state: {terminated: {exitCode: $code, message: $text}}}]}}')"
}
reads_again() { kubectl delete pod "data-0-my-cluster-dual-$1-reader" && reads "$@"; }
data() { echo "{\"prepared\": true, \"cluster_id\": \"${2:-$cluster_id}\", \"quorum\": \"kraft-$1\"}"; } # QUORUM [CLUSTER-ID]
status_says() { soon status_has kafka/my-cluster "$1"; }
identities() { kubectl get pvc -o json | jq -r '.items[].metadata.annotations["millrace.io/identity"] // empty | fromjson | "\(.cluster_id) \(.quorum)"' | uniq -c | xargs; }
nothing_starts() { status_says "$1" && prints_nothing identities && prints_nothing labelled sts; }

# The server refuses the daemon's writes to this resource, but not their dry runs.
refuse() { # RESOURCE OPERATION
        kubectl apply -f - <<-YAML
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicy
		metadata: {name: refused-$1}
		spec:
		  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: [v1], operations: [$2], resources: [$1]}]}
		  validations: [{expression: "request.dryRun || request.userInfo.username != 'daemon'", message: "no $1 now"}]
		---
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicyBinding
		metadata: {name: refused-$1}
		spec: {policyName: refused-$1, validationActions: [Deny]}
	YAML
}
# Policies come into force in their order, and a moment late.
is_refused() { wait_for 30 "the policy" refuses " now" eval "kubectl --as=daemon $*"; } # KUBECTL-ARGUMENT...
allow() { kubectl delete "validatingadmissionpolicybinding/refused-$1"; }
is_in() { wait_for 30 "the phase $1" prints "$1" saved .procedure.phase kafka/my-cluster && status_says "no $2 now"; } # PHASE REFUSED
crash() { daemon_kill && allow "$1" && restart_daemon; } # REFUSED
labelled() { kubectl get "$1" -l app.kubernetes.io/managed-by=millrace,strimzi.io/cluster=my-cluster -o name; }

check "Connect, a mirror and a bridge are taken over, each on its own request" eval 'request kafkaconnect/my-connect =stopped &&
        gets_event my-connect TakenOver Strimzi && is_absent kubectl get sts my-bridge-bridge-0 &&
        request kafkabridge/my-bridge =stopped && request kafkamirrormaker2/my-mirror =stopped &&
        wait_for 30 "the workers" kubectl get sts my-connect-connect-0 my-bridge-bridge-0 my-mirror-mirrormaker2-0'
check "the daemon's log has no error and no advice to install CRDs" prints_nothing errors
check "admission policies refuse the take-over's record and one step of each phase" eval 'refuse configmaps CREATE && refuse networkpolicies UPDATE &&
        refuse persistentvolumeclaims UPDATE && is_refused annotate --overwrite pvc data-0-my-cluster-dual-0 "probe=\$RANDOM"'
check "no take-over step runs until the procedure is saved" eval 'request kafka/my-cluster =stopped && status_says "no configmaps now" &&
        shows "plan kafka my-cluster" "must store status.procedure first" && prints_nothing labelled secrets && binds strimzi-kafka-broker'
check "the take-over relabels Secrets before Services" eval 'crash configmaps && is_in Preparing networkpolicies &&
        labelled secrets | contains secret/ann && prints_nothing labelled services'
check "the take-over goes on after a crash in its first phase" eval 'crash networkpolicies && is_in Claiming persistentvolumeclaims'
check "describe and the status show the take-over's progress" eval 'shows "describe kafka my-cluster" "objects left: 3" && status_says "objects left: 3"'
check "the take-over ends after a crash in its last phase" eval 'crash persistentvolumeclaims && gets_event my-cluster TakenOver Strimzi'
check "unread volumes raise no warning about votes" eval 'wait_for 30 "a reader" kubectl get pod data-0-my-cluster-dual-5-reader && lacks "does not vote" -- cat "$scratch/log"'
check "the reader pods report one volume with data, one empty, one with other files" eval 'reads 0 0 "$(data static)" && reads 2 0 "{\"prepared\": false}" && reads 5 65 "it has pgdata"'
check "a volume with other files keeps all nodes from starting" nothing_starts "claim data-0-my-cluster-dual-5 is not used: it has pgdata"
check "two empty voters do not start beside one with data" eval 'reads_again 5 0 "{\"prepared\": false}" && nothing_starts "only 1 of 3 voters have their data"'
check "a second of three voters reports data on its volume" reads_again 5 0 "$(data dynamic)"
check "the empty broker waits while no other broker shows its partitions" eval 'wait_for 30 "the nodes with data" kubectl get sts my-cluster-dual-{0,5} &&
        status_says "the id of my-cluster-dual-2 has no partitions" && is_absent kubectl get sts my-cluster-dual-2'
check "start-empty is requested and approved for the empty broker" eval 'millctl start-empty --yes my-cluster-dual-2 && approve kafka my-cluster'
check "the nodes are created with the ids that they had under Strimzi" wait_for 30 "the nodes" kubectl get sts my-cluster-dual-{0,2,5}
check "the claims record the data's cluster id, and one dynamic volume sets the quorum" same "3 $cluster_id kraft-dynamic" "$(identities)"
check "the ConfigMap of a node with data lists its meta.properties as known" eval 'kubectl get cm my-cluster-dual-0 -o "jsonpath={.data.known}" | contains kafka-log0/meta.properties'
check "the empty node's launch file expects the cluster's id" eval 'kubectl get cm my-cluster-dual-2 -o "jsonpath={.data.launch}" | grep "^expect-line .* cluster.id=$cluster_id"'
check "the reader pods are removed after the take-over" wait_for 30 "their end" prints_nothing kubectl get pods -o name
check "status.clusterId stays while Kafka does not answer" same "$cluster_id" "$(kubectl get kafka my-cluster -o 'jsonpath={.status.clusterId}')"
check "the take-over leaves CAs and credentials unchanged" eval 'credentials | diff "$scratch/credentials" -'
check "a node's ConfigMap is owned only by the Kafka after the take-over" same Kafka "$(kubectl get cm my-cluster-dual-0 -o 'jsonpath={.metadata.ownerReferences[*].kind}')"
check "the ClusterRoleBinding names millrace's role after the take-over" binds millrace-machine-reader
check "the cluster is marked as reversible after the take-over" eval 'reversible kafka/my-cluster | grep .'

# --- Strimzi starts a pod for a cluster that millrace runs

sets=$(kubectl get sts -o 'jsonpath={..metadata.uid}')
check "a Strimzi pod is created for a cluster that millrace runs" kubectl run late --image=localhost/none --overrides='{"spec": {"serviceAccountName": "my-cluster-kafka"}}' \
        --labels=strimzi.io/kind=Kafka,strimzi.io/cluster=my-cluster,app.kubernetes.io/managed-by=strimzi-cluster-operator
check "millrace stops managing a cluster that has a Strimzi pod" eval 'gets_event my-cluster TakeOverWaits "the pod late" && is_absent millctl get kafkauser ann'
check "millrace manages the cluster again when Strimzi's pod is gone" eval 'kubectl delete pod late && wait_for 30 "the cluster" is_managed kafka my-cluster && is_managed kafkauser ann'
check "StatefulSets and credentials are unchanged after Strimzi's pod is gone" eval 'own_cluster later && same "$sets" "$(kubectl get sts -o "jsonpath={..metadata.uid}")" && credentials | diff "$scratch/credentials" -'

# --- the hand-back

# No garbage collector runs here.
collect() {
        local set
        for set in $(kubectl get sts -o 'jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}'); do
                kubectl patch sts "$set" --type=merge -p '{"metadata": {"finalizers": null}}' || return
        done
}
nodes_go() { wait_for 30 "the end of the nodes" eval 'collect && prints_nothing labelled sts'; }
has_nodes() { same "$1" "$(kubectl get sts -l strimzi.io/cluster=my-cluster -o json | jq '[.items[] | select(.metadata.deletionTimestamp | not)] | length')"; }
reads_all() { reads 0 0 "$(data static)" && reads 2 0 "$(data static)" && reads 5 0 "$(data static)"; }
takes_again() { kubectl delete pods --all && follow_manual strimzi-take-over take-over && reads_all && wait_for 30 "the nodes" has_nodes 3; }

check "the cluster and both users have millrace's finalizers" wait_for 30 "the finalizers" \
        prints "millrace.io/cluster-scoped millrace.io/user millrace.io/user" finalizers
check "a request to hand back stops no node without an approval" eval 'follow_manual strimzi-go-back hand-back &&
        gets_event my-cluster TakeOverWaits "all nodes stop" && has_nodes 3 && is_managed kafkauser ann'
check "an approved hand-back begins by stopping the nodes" eval 'refuse statefulsets DELETE && refuse services UPDATE &&
        is_refused annotate --overwrite service my-cluster-kafka-brokers "probe=\$RANDOM" && approve kafka my-cluster && is_in Stopping statefulsets'
check "the hand-back goes on after a crash in its first phase" eval 'crash statefulsets && nodes_go && is_in Returning services'
check "the hand-back ends after a crash in its last phase" eval 'crash services && gets_event my-cluster HandedBack "start Strimzi"'
check "the hand-back removes millrace's finalizers and reversible annotation" wait_for 30 "their end" eval 'prints_nothing finalizers && prints_nothing reversible kafka/my-cluster'
check "Strimzi gets its binding and pods back, with the same credentials" eval 'strimzi wake v1 "$scratch" && credentials | diff "$scratch/credentials" -'
check "a hand-back removes the pods that still read claims" eval 'kubectl delete strimzipodsets,pods --all && request kafka/my-cluster =stopped &&
        wait_for 30 "the readers" kubectl get pod data-0-my-cluster-dual-{0,2,5}-reader && request kafka/my-cluster =undo &&
        wait_for 30 "its end" prints_nothing reversible kafka/my-cluster && prints_nothing kubectl get pods -o name'
check "Connect is handed back to Strimzi" eval 'request kafkaconnect/my-connect =undo && approve kafkaconnect my-connect &&
        wait_for 30 "its end" eval "collect && has_event my-connect HandedBack Strimzi"'
check "Connect stays with Strimzi when its Services get another managed-by label" eval 'kubectl label --overwrite services \
        -l strimzi.io/cluster=my-connect app.kubernetes.io/managed-by=Helm && request kafkaconnect/my-connect - && own_cluster returned &&
        is_absent millctl get kafkaconnect my-connect && is_absent kubectl get sts my-connect-connect-0'

# --- Strimzi wakes up

alerts() { wait_for 30 "the metric" eval "metrics | grep '^millrace_resource_warnings.*TwoOperators'"; }
wakes() { kubectl delete "$binding" && strimzi wake v1 "$scratch"; }
fails_on_binding() { refuses roleRef strimzi wake v1 "$scratch"; }

check "the cluster is taken over again after a hand-back" takes_again
check "a Strimzi that fails on millrace's binding raises the alert and stops no node" eval 'fails_on_binding && alerts && has_nodes 3'
check "an old take-over request does not take the claims from a restarted Strimzi" eval 'gets_event my-cluster TakeOverWaits "both operators" && prints_nothing labelled pvc'
check "with an approval, the claims are taken from Strimzi again" eval 'approve kafka my-cluster && wait_for 30 "the users" is_managed kafkauser ann &&
        wait_for 30 "the claims" prints "3 $cluster_id kraft-static" identities && has_nodes 3'
check "the used approval token is removed from the Kafka" wait_for 30 "its end" lacks millrace.io/approve -- kubectl get kafka my-cluster -o 'jsonpath={.metadata.annotations}'
check "millrace removes its nodes for Strimzi's pods, and the TwoOperators alert stays" eval 'fails_on_binding && alerts && wakes && nodes_go && alerts'
check "a new volume makes the take-over irreversible" eval 'takes_again && reversible kafka/my-cluster | grep . &&
        kubectl patch kafkanodepool dual --type=json -p "[{op: add, path: /spec/storage/volumes/-, value: {id: 1, type: persistent-claim, size: 1Gi}}]" &&
        wait_for 30 "the claim" kubectl get pvc data-1-my-cluster-dual-0 && prints_nothing reversible kafka/my-cluster'
check "after an irreversible change, Strimzi's pods only raise the TwoOperators alert" eval 'fails_on_binding && alerts && wakes && gets_event my-cluster TwoOperators "changes nothing" &&
        remember && nothing_changed && has_nodes 3'
check "a hand-back after an irreversible change asks for approval and names the risk" eval 'request kafka/my-cluster =undo && gets_event my-cluster ApprovalNeeded "may be unable" && has_nodes 3'
check "the approved hand-back removes the nodes" eval 'approve kafka my-cluster && nodes_go'
check "a user and the cluster can be deleted after the hand-back" kubectl delete kafkauser/ann kafka/my-cluster --timeout=120s

# --- fields of a status that Strimzi's CRDs drop

own=(-n own kafka/my-cluster)
node=my-cluster-dual-role-0
own_ctl() { millctl "$@" -n own; }
daemon_has() { wait_for 30 "$1" eval "same '$2' \"\$(own_ctl get kafka my-cluster -o json | jq -r '.status | $1')\""; } # FILTER VALUE
map_has() { wait_for 30 "$1" eval "same '$2' \"\$(saved '$1' ${own[*]})\""; }                                   # FILTER VALUE
condition_says() { wait_for 30 "the condition" eval "saved_condition ${own[*]} | grep '$1'"; }
own_map() { kubectl -n own "$1" configmap "$(map_of "${own[@]}")" "${@:2}"; } # VERB ARGUMENT...
# No broker runs here, so no procedure begins. The daemon keeps a record of another version as it keeps its own.
begin_procedure() {
        curl -sSf --unix-socket "$scratch/api.sock" -X PATCH -H "Content-Type: application/merge-patch+json" \
                -d '{"status": {"procedure": {"kind": "Moves", "version": 99, "phase": "Moving", "since": 1, "data": {}}}}' \
                http://localhost/apis/kafka.strimzi.io/v1/namespaces/own/kafkas/my-cluster/status
}

check "a procedure and a hold are saved in a ConfigMap" eval 'begin_procedure && own_ctl hold $node && map_has .procedure.phase Moving &&
        map_has ".requests[0].action" hold'
check "with Strimzi's CRDs, the status has neither the procedure nor the hold" prints_nothing kubectl get "${own[@]}" -o 'jsonpath={.status.procedure}{.status.requests}'
check "a daemon that lost its state recovers the procedure and the hold" eval 'restart_without_state && daemon_has .procedure.phase Moving && daemon_has ".requests[0].action" hold'
check "no healthy topic or user has a status ConfigMap" lacks "^configmap/\(ann\|my-user\|new\)-status-" -- kubectl get configmaps -o name
own_map get -o json | jq '{data}' >"$scratch/old-data"
check "a deleted status ConfigMap is written again" eval 'own_map delete && map_has .procedure.phase Moving'
check "a cancelled procedure and a released hold leave the status ConfigMap" eval 'kubectl annotate "${own[@]}" millrace.io/procedure=cancel && own_ctl release $node &&
        map_has "[.procedure, .requests] | tojson" "[null,null]" && kubectl annotate "${own[@]}" millrace.io/procedure-'
check "an old copy of the status ConfigMap restores neither procedure nor hold" eval 'daemon_down &&
        own_map patch --type=json -p "$(jq -c "[{op: \"add\", path: \"/data\", value: .data}]" "$scratch/old-data")" &&
        restart_without_state && map_has "[.procedure, .requests] | tojson" "[null,null]"'
check "a user's ConfigMap with the status ConfigMap's name is reported" eval 'daemon_down && own_map delete && own_map create --from-literal=mine=1 &&
        restart_without_state && condition_says "^False.*millrace did not make that ConfigMap"'
check "a user's ConfigMap with the status ConfigMap's name is not overwritten" same '{"mine":"1"}' "$(own_map get -o 'jsonpath={.data}')"
check "the status fields are saved once the user's ConfigMap is deleted" eval 'own_map delete && own_ctl hold $node && condition_says ^True && map_has ".requests[0].action" hold'
check "the status ConfigMap is owned by its Kafka" same "$(kubectl get "${own[@]}" -o 'jsonpath={.metadata.uid}')" "$(own_map get -o 'jsonpath={..ownerReferences[0].uid}')"
# The API server needs a moment to use a new schema, and the next change of the status then shows it.
moves_into_status() { begin_procedure && own_ctl release $node && own_ctl hold $node && kubectl get "${own[@]}" -o 'jsonpath={.status.requests}' | contains hold; }
check "with millrace's CRDs, the saved fields move into the status" eval 'our_crds && restart_without_state && daemon_has ".requests[0].action" hold &&
        wait_for 30 "the status" moves_into_status'
check "with millrace's CRDs, the status ConfigMap and StatusSaved are removed" wait_for 30 "their end" eval 'is_absent own_map get && prints_nothing saved_condition "${own[@]}"'

# --- back to the CRDs of Strimzi

specs_now() { kubectl get strimzi -A -o json | jq -cS '.items[] | [.metadata.uid, .spec]' | sort; }
check "the daemon stops" daemon_down
specs_now >"$scratch/specs"
check "the CRDs of Strimzi 1.x can be applied after millrace's" eval 'our_crds && strimzi_crds v1'
check "store-version refuses a version that is not served" refuses "does not serve v1beta2" "$store_version" v1beta2
check "store-version lets the CRDs of Strimzi 0.45 follow millrace's" eval 'our_crds && "$store_version" v1beta2 &&
        kubectl delete crd strimzipodsets.core.strimzi.io && strimzi_crds v1beta2'
check "every resource keeps its uid and spec through the changes of CRDs" eval 'specs_now | diff "$scratch/specs" -'
served=v1beta2
check "with only v1beta2 served, the daemon runs a new cluster" eval 'daemon_up && own_cluster old && daemon_down'

crd_versions() { kubectl get crd -o 'jsonpath={..metadata.resourceVersion}'; }
before=$(crd_versions)
manifest=$("$MILLRACE_REPOSITORY/packaging/build" --kubernetes "$scratch")
check "the manual's commands install and uninstall the daemon" eval 'kubectl apply -f "$manifest" -l "!strimzi.io/crd-install" &&
        kubectl -n millrace get deployment millrace && remove -f "$manifest" -l app.kubernetes.io/name=millrace && is_absent kubectl -n millrace get deployment millrace'
check "installing and uninstalling the daemon leaves the CRDs unchanged" same "$before" "$(crd_versions)"
