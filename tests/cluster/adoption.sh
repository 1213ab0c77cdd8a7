#!/bin/bash
# The checks, the preparation and both ends of an adoption from Strimzi, with this script as Strimzi. No node runs, so none may be
# taken. pods-adopt.sh moves real ones.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/adoption-lib.sh"

server_up
set=strimzipodset/my-cluster-dual
all="my-cluster-dual-0 my-cluster-dual-2 my-cluster-dual-5"

fill_set() {
        kubectl patch "$set" --type=json -p "$(jq '[{op: "add", path: "/spec", value: {selector: {matchLabels: {"strimzi.io/cluster": "my-cluster"}},
                pods: [.items[] | {metadata: (.metadata | {name, labels}), spec}]}}]' "$scratch/pods")" && prints "$all" listed
}
make_cluster() {
        strimzi_crds v1 && strimzi kafka v1 "$scratch" && kubectl label --overwrite pods --all strimzi.io/controller=strimzipodset &&
                kubectl get pods -o json >"$scratch/pods" && fill_set
}
versions() { kubectl get strimzipodsets,kafkanodepools,kafkausers,pods,pvc,secrets,cm,svc,netpol -o 'jsonpath={.items[*].metadata.resourceVersion}'; }
confirm_pause() { wait_for 30 "the pause" prints true annotation strimzi.io/pause-reconciliation && strimzi wake v1 "$scratch"; }
confirmation() { kubectl get kafka my-cluster -o 'jsonpath={.status.conditions[?(@.type=="ReconciliationPaused")].type}'; }
confirmation_ends() { wait_for 30 "the end of the old confirmation" prints_nothing confirmation; }
confirm_again() { confirmation_ends && confirm_pause; }
secrets_of() { kubectl get secrets -l "strimzi.io/kind=Kafka,app.kubernetes.io/managed-by=$1" -o name; } # MANAGER
none_is_stopped() { prints_nothing kubectl get sts -o 'jsonpath={..deletionTimestamp}'; }
wake_up() { strimzi wake v1 "$scratch" && fill_set && kubectl label --overwrite pods --all strimzi.io/controller=strimzipodset; }
is_narrow() { wait_for 30 "the selector" prints strimzipodset kubectl get "$set" -o 'jsonpath={.spec.selector.matchLabels.strimzi\.io/controller}'; }
identities() { kubectl get pvc -o json | jq -r '.items[].metadata.annotations["millrace.io/identity"] // empty | fromjson | "\(.cluster_id) \(.quorum) \(.user):\(.group)"' | uniq -c | xargs; }
ephemeral_volume() { # add|remove
        kubectl patch kafkanodepool dual --type=json -p "$(jq -n --arg op "$1" '[{$op, path: "/spec/storage/volumes/1", value: {id: 1, type: "ephemeral"}}]')"
}
set_delete_claim() { kubectl patch kafkanodepool dual --type=json -p '[{"op": "add", "path": "/spec/storage/volumes/0/deleteClaim", "value": true}]'; }
drop_rights() { kubectl delete clusterrolebinding daemon-adoption; }
bind_rights() { kubectl create clusterrolebinding daemon-adoption --clusterrole=millrace-adoption --user=daemon; }
missing="delete strimzipodsets, as the Role millrace-adoption does"
inspect() { request kafka/my-cluster - && request kafka/my-cluster =inspect; }
# Leaves what a daemon leaves that crashes after it has stopped the node.
stop_node() { # NODE
        local uid entry
        uid=$(kubectl get kafka my-cluster -o 'jsonpath={.metadata.uid}')
        entry=$(kubectl get "$set" -o json | jq -c --arg node "$1" '.spec.pods | to_entries[] | select(.value.metadata.name == $node)')
        jq --arg name "$1-saved-${uid:0:8}" '.value | {apiVersion: "v1", kind: "ConfigMap", data: {set: "my-cluster-dual", pod: tojson}, metadata: {name: $name,
                labels: {"strimzi.io/kind": "Kafka", "strimzi.io/cluster": "my-cluster"}, annotations: {"millrace.io/copy-of": .metadata.name}}}' <<<"$entry" |
                kubectl apply -f - && kubectl patch "$set" --type=json -p "$(jq '[{op: "remove", path: "/spec/pods/\(.key)"}]' <<<"$entry")" &&
                kubectl delete pod "$1" --ignore-not-found && wait_for 30 "its StatefulSet" kubectl get sts "$1"
}
add_remote_user() {
        kubectl patch kafka my-cluster --type=merge -p '{"spec": {"entityOperator": {"userOperator": {"watchedNamespace": "apps"}}}}' &&
                kubectl create namespace apps && kubectl get kafkauser ann -o json |
                jq '.metadata |= {name: "remote", namespace: "apps", labels, finalizers: ["millrace.io/user"]}' | kubectl create -f -
}
# A woken Strimzi replaces the labels and annotations of its Secrets.
reclaim_secrets() {
        kubectl label --overwrite secrets -l strimzi.io/kind=Kafka app.kubernetes.io/managed-by=strimzi-cluster-operator &&
                kubectl annotate secrets -l strimzi.io/kind=Kafka millrace.io/resource- millrace.io/kept-
}
# There is no garbage collector here.
is_withdrawn() { # NODE
        wait_for 30 "its deletion" eval "kubectl get sts $1 -o 'jsonpath={.metadata.deletionTimestamp}' | grep ." && listed >"$scratch/listed" &&
                kubectl patch sts "$1" --type=merge -p '{"metadata": {"finalizers": null}}'
}
# Skips the phases that need ready nodes.
resume_in() { # PHASE
        daemon_down && kubectl annotate --overwrite kafka my-cluster \
                "millrace.io/adoption-status=$(annotation millrace.io/adoption-status | jq -c ".status.procedure.phase = \"$1\"")" && restart_without_state
}

check "a cluster is created as Strimzi would leave it" make_cluster || bail "there is no cluster"
credentials >"$scratch/credentials"
check "the daemon starts without the Role for adoptions" eval 'grant_installed_rights && drop_rights && daemon_config "$directory/daemon.conf" && daemon_up'
check "the daemon leaves Strimzi's cluster alone, and logs no missing right" eval 'gets_event my-cluster OtherOperator "leaves it alone" &&
        lacks -iE "forbidden|strimzipodsets|deployments" -- cat "$scratch/log"'
check "a take-over names the missing Role" eval 'request kafka/my-cluster =stopped && gets_event my-cluster TakeOverWaits "$missing"'
check "an adoption names the missing Role, and does not begin" eval 'request kafka/my-cluster =start && gets_event my-cluster AdoptionWaits "$missing" &&
        prints_nothing annotation strimzi.io/pause-reconciliation'
check "an inspection names a missing right and a CA replacement" eval 'kubectl annotate secret my-cluster-cluster-ca strimzi.io/force-replace=true &&
        inspect && gets_event my-cluster AdoptionWaits "replacement of a CA key" && has_event my-cluster AdoptionWaits "delete deployments"'
check "an adoption does not begin with ephemeral storage" eval 'bind_rights && kubectl annotate secret my-cluster-cluster-ca strimzi.io/force-replace- &&
        ephemeral_volume add && request kafka/my-cluster =start && gets_event my-cluster AdoptionWaits "does not begin: my-cluster-dual-0 has ephemeral" &&
        prints_nothing annotation strimzi.io/pause-reconciliation'
check "an inspection offers a take-over of a cluster with ephemeral storage" eval 'inspect && gets_event my-cluster TakeOverPossible "nothing blocks its take-over"'
check "the inspection offers an adoption once the ephemeral volume is removed" eval 'ephemeral_volume remove && set_delete_claim &&
        versions >"$scratch/versions" && gets_event my-cluster TakeOverPossible "nothing blocks its adoption"'
check "no object changes until Strimzi has confirmed its pause" eval 'request kafka/my-cluster =start && MILLRACE_TIMES=2 reports "must confirm its pause" &&
        versions | diff "$scratch/versions" -'
check "the pod set is narrowed before nodes move" eval 'confirm_pause && reaches Moving && is_narrow' || bail "$(tail -n 20 "$scratch/log")"
check "the claims get Strimzi's cluster id, quorum and file owner" wait_for 30 "the claims" prints "3 $cluster_id kraft-static 1001:0" identities
check "the port of Strimzi's agent stays open" eval 'kubectl get networkpolicies -o "jsonpath={..port}" | contains 8443'
check "the adoption record survives Strimzi's status update and a crash without state" eval 'since=$(adoption .procedure.since) && strimzi wake v1 "$scratch" && kill_daemon &&
        wait_for 30 "the progress" eval "millctl describe kafka my-cluster | contains \"0 of 3 nodes adopted\"" && prints "$since" adoption .procedure.since'
check "a running daemon writes a deleted adoption record again" eval 'kubectl annotate kafka my-cluster millrace.io/adoption-status- && reaches Moving &&
        prints "$since" adoption .procedure.since'
check "no node is taken while the cluster is not ready" eval 'prints "$all" listed && prints_nothing kubectl get sts -o name && binds strimzi-kafka-broker'
check "a stopped node starts with Strimzi's image and user" eval 'stop_node my-cluster-dual-2 && prints "localhost/millrace/kafka:4.3.1 1001" \
        kubectl get sts -o "jsonpath={..containers[0].image} {..spec.securityContext.runAsUser}"'
check "millrace gives up the node it took when Strimzi resumes" eval 'set_pause - && gets_event my-cluster TwoOperators "gives up" && wake_up &&
        is_withdrawn my-cluster-dual-2'
check "the adoption goes on after a new pause, also in a daemon that has lost its keys" eval 'reclaim_secrets && kill_daemon &&
        set_pause =true && confirm_pause && is_narrow && stop_node my-cluster-dual-5'
check "Strimzi must confirm its pause again after the pause was briefly removed" eval 'set_pause - && set_pause =true && confirm_again'
check "Secrets that Strimzi took back stay with it until it confirms a new pause" eval 'set_pause - && confirmation_ends && reclaim_secrets &&
        set_pause =true && reports "label on Strimzi" && prints_nothing secrets_of millrace'
check "the Secrets are adopted again after Strimzi has confirmed the new pause" eval 'confirm_pause &&
        wait_for 30 "the Secrets" prints_nothing secrets_of strimzi-cluster-operator'
steer() { kubectl annotate --overwrite kafka my-cluster "millrace.io/procedure$1"; } # =VALUE|-
check "the cluster has a user in another namespace" add_remote_user
check "undo stops no node while Strimzi does not answer" eval 'steer =undo && reports "no node goes back: Strimzi" && none_is_stopped'
check "undo lists a node again only after its StatefulSet is gone" eval 'confirm_again && is_withdrawn my-cluster-dual-5 &&
        lacks dual-5 -- cat "$scratch/listed" && wait_for 30 "its entry" prints "$all" listed'
check "undo leaves no pause, finalizer, StatefulSet, alias or saved pod behind" eval 'reaches Returning && resume_in Releasing && ends && is_released &&
        wait_for 30 "the finalizer" prints_nothing kubectl -n apps get kafkauser remote -o "jsonpath={.metadata.finalizers[*]}" && kubectl -n apps delete kafkauser remote'
check "the claims keep no owner that millrace gave them" prints_nothing kubectl get pvc -o 'jsonpath={..ownerReferences[*].kind}'

check "an adoption that was undone does not begin again by itself" gets_event my-cluster AdoptionWaits "it is cancelled"
check "millrace starts the other nodes when the pod set vanishes" eval 'steer - && confirm_pause && reaches Moving &&
        stop_node my-cluster-dual-0 && kubectl delete "$set" && kubectl delete pods --all && wait_for 30 "their StatefulSets" \
        prints "localhost/millrace/kafka:4.3.1 1001" kubectl get sts my-cluster-dual-5 -o "jsonpath={..containers[0].image} {..spec.securityContext.runAsUser}"'
check "undo without a pod set stops no node, and says to remove the pause" eval 'request kafka/my-cluster =undo && confirm_again &&
        reports "remove the annotation strimzi.io/pause-reconciliation" && none_is_stopped'
check "undo finishes once the pause is removed and Strimzi resumes" eval 'set_pause - && wake_up && is_withdrawn my-cluster-dual-0 && is_withdrawn my-cluster-dual-2 && is_withdrawn my-cluster-dual-5 &&
        reaches Returning && resume_in Releasing && ends && is_released'

probe() { kubectl get "$set" -o json | jq -er '.spec.selector.matchLabels["millrace-probe"]'; }
age_probe() { kubectl patch "$set" --type=merge -p '{"spec": {"selector": {"matchLabels": {"millrace-probe": "1"}}}}'; }
answer() { kubectl patch "$set" --subresource=status --type=merge -p "$(kubectl get "$set" -o json | jq '{status: {observedGeneration: .metadata.generation}}')"; }

check "a new adoption takes all three nodes" eval 'request kafka/my-cluster =start && confirm_pause && reaches Moving &&
        stop_node my-cluster-dual-0 && stop_node my-cluster-dual-2 && stop_node my-cluster-dual-5' || bail "$(tail -n 20 "$scratch/log")"
check "users are managed only after all nodes have moved" eval 'is_absent millctl get kafkauser ann && resume_in Settling && reaches Adopted &&
        wait_for 30 "the user" millctl get kafkauser ann'
check "finish waits while Strimzi answers a change of its pod set" eval 'steer =finish && wait_for 30 "the test" probe && daemon_down &&
        age_probe && answer && daemon_up && wait_for 30 "a new test" eval "probe | grep -vx 1" && reports "must ignore the cluster"'
check "finish stops waiting when Strimzi does not answer the change of its pod set" eval 'age_probe && wait_for 30 "its end" lacks "must ignore" -- adoption .'
check "without the Role, the finish waits and keeps the pause" eval 'drop_rights && resume_in Finishing && reports "$missing" &&
        prints true annotation strimzi.io/pause-reconciliation'
check "finish removes the pod set and the pause, and replaces the binding" eval 'bind_rights && ends 90 && binds millrace-machine-reader &&
        prints_nothing kubectl get strimzipodsets -o name && prints_nothing annotation strimzi.io/pause-reconciliation &&
        wait_for 30 "the end of the request" eval "prints_nothing annotation millrace.io/take-over && prints_nothing annotation millrace.io/procedure"'
check "an adopted cluster can still be handed back, and does not count as new" eval 'reversible kafka/my-cluster | grep . &&
        wait_for 30 "its status" eval "kubectl get kafka my-cluster -o jsonpath={.status.conditions[*].type} | contains NodesReady" &&
        lacks Creating -- kubectl get kafka my-cluster -o "jsonpath={.status.conditions[*].reason}"'
check "the daemon restarts after the Role for adoptions is unbound" eval 'drop_rights && daemon_down && forget_steps && daemon_up'
check "a leftover start request does nothing, and new nodes get Strimzi's image" eval 'request kafka/my-cluster =start && kubectl delete sts my-cluster-dual-0 &&
        wait_for 30 "the repair" prints localhost/millrace/kafka:4.3.1 kubectl get sts my-cluster-dual-0 -o "jsonpath={..containers[0].image}" &&
        prints_nothing annotation millrace.io/adoption-status'
check "the port of a removed listener leaves the Service that Strimzi made" eval 'kubectl patch kafka my-cluster --type=json \
        -p "[{\"op\": \"remove\", \"path\": \"/spec/kafka/listeners/2\"}]" &&
        wait_for 30 "the Service" lacks 9095 -- kubectl get service my-cluster-kafka-bootstrap -o "jsonpath={..port}"'
check "a hand-back leaves no alias" eval 'request kafka/my-cluster =undo && approve kafka my-cluster && is_withdrawn my-cluster-dual-0 &&
        is_withdrawn my-cluster-dual-2 && is_withdrawn my-cluster-dual-5 && gets_event my-cluster HandedBack "start Strimzi" &&
        lacks -e -alias -- kubectl get services,endpointslices -o name'
check "CAs and credentials are unchanged" eval 'credentials | diff "$scratch/credentials" -'
check "the daemon misses no right" lacks -e forbidden -e millrace-adoption -- recent_log
check "the log has no error" prints_nothing errors
check "the daemon stops" daemon_down
