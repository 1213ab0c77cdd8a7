#!/bin/bash
# What OpenShift's projects do to an installation and its nodes: the rights of a project administrator, image streams, and projects
# without SCC admission. The API server and its controllers are real. This script plays the kubelet, and tests/stack/kube has the
# imitations of OpenShift's roles and admission.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up routing builds streams
packaging=$MILLRACE_REPOSITORY/packaging
platform=openshift daemon_state=:memory:
check "OpenShift's roles and admission are imitated" kubectl apply --server-side -f "$kube/project-admin.yaml" -f "$kube/restricted-v2.yaml" -f "$kube/image-policy.yaml"

project=shop
k() { kubectl -n "$project" "$@"; }
has() { k get "$1" -o json | jq -e "$2"; } # OBJECT CONDITION
start_daemon() { daemon_config "$@" && daemon_up; } # KUBECONFIG [MORE-OF-PLATFORM-CONFIG]
connect() { # FIELDS [OPTION...]
        k apply -f - "${@:2}" <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: {replicas: 1, bootstrapServers: 'k:9092', $1}}"
}
set=statefulset/c-connect-0 worker=pod/c-connect-0-0
worker_runs() { pod_runs c-connect-0-0 -n "$project"; }
has_no_plan() { millctl plan kafkaconnect c -n "$project" | contains "Nothing to do"; }

# --- a project administrator installs

overlay() {
        mkdir "$scratch/overlay" && ln -s "$packaging" "$scratch/packaging" &&
                echo "{resources: [../packaging/openshift/namespaced], namespace: $project}" >"$scratch/overlay/kustomization.yaml"
}
ann_installs() { kubectl --as=ann apply --server-side -k "$scratch/overlay"; }
# The commands of the manual, as a cluster administrator runs them in a clone.
grant() {
        sed -n '/^oc apply .*installer/,/^```/{/^```/!p}' "$packaging/doc/openshift.md" | sed 's/^oc /kubectl /' >"$scratch/grant" &&
                [ -s "$scratch/grant" ] && (cd "$MILLRACE_REPOSITORY" && bash -e "$scratch/grant")
}
check "a project is created with the user ann as its administrator" eval 'make_project "$project" && overlay && k create rolebinding admin --clusterrole=admin --user=ann'
check "OpenShift's role admin lets the project administrator create Routes" soon k auth can-i create routes.route.openshift.io --as=ann
check "the role admin alone cannot grant the daemon's rights" refuses "not currently held" ann_installs
check "a cluster administrator binds the shipped ClusterRole" grant
check "the project administrator installs millrace once the ClusterRole is bound" soon ann_installs || { ann_installs; kubectl apply --server-side -k "$scratch/overlay"; } >&2
check "the project administrator may create a KafkaConnect" connect "" --as=ann --dry-run=server
check "the project administrator may not create a Kafka in another project" same no "$(kubectl auth can-i create kafkas.kafka.strimzi.io -n default --as=ann | cut -d' ' -f1)"

# --- image streams, with the rights that ann gave the daemon

repository=image-registry.openshift-image-registry.svc:5000/shop
digest() { printf 'sha256:%064d' "$1"; } # NUMBER
push() { # STREAM NUMBER: to the tag 1
        k apply -f - <<<"{apiVersion: image.openshift.io/v1, kind: ImageStream, metadata: {name: $1}, spec: {lookupPolicy: {local: true}}}" &&
                k patch imagestream "$1" --subresource=status --type=merge -p "$(jq -n --arg repository "$repository/$1" --arg image "$(digest "$2")" \
                        '{status: {dockerImageRepository: $repository, tags: [{tag: "1", items: [
                                {created: "2026-01-01T00:00:00Z", generation: 1, $image, dockerImageReference: "\($repository)@\($image)"}]}]}}')"
}
is_resolved() {
        k create --dry-run=server -o json -f - <<<'{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {selector: {matchLabels: {a: b}},
                template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: "connect:1"}]}}}}' | contains "connect@$(digest 1)"
}
rolls_to() { soon has $worker ".spec.containers[0].image == \"$repository/connect@$(digest "$1")\"" && worker_runs && soon has_no_plan; } # NUMBER
state() { k get $worker $set -o json | jq -c '.items[].metadata | [.uid, .generation]'; }
restart() { restart_daemon && another_pass && soon has_no_plan; }
check "admission resolves the tag of a stream" eval 'push connect 1 && push launcher 7 && soon is_resolved'
check "the daemon runs with its installed rights" eval 'account_config millrace -n shop >"$scratch/kubeconfig" &&
        start_daemon "$scratch/kubeconfig" "namespaces: [shop], launcher_image: \"launcher:1\""'
check "a worker gets the image of the tag" eval 'connect "image: \"connect:1\"" && rolls_to 1'
check "a worker's pod has the project's fsGroup and the policy OnRootMismatch" has $worker '.spec.securityContext | .fsGroup == 1000680000 and .fsGroupChangePolicy == "OnRootMismatch"'
check "a restarted daemon writes nothing for a worker with an image stream" eval 'restart && same 0 "$(steps)"'
check "a moved tag rolls the worker" eval 'push connect 2 && rolls_to 2'
check "a tag that moved while the daemon was down rolls the worker" eval 'daemon_down && push connect 3 && daemon_up && rolls_to 3'
before=$(state)
check "a deleted stream gives a warning" eval 'k delete imagestream connect && soon has kafkaconnect/c "any(.status.conditions[]; .reason == \"ImageTagMissing\")"'
check "a worker whose stream is deleted keeps its pod across a restart of the daemon" eval 'restart && same "$before" "$(state)"'
check "nothing that the daemon needs is forbidden" lacks forbidden -- cat "$scratch/log"
daemon_down

# --- projects without SCC admission

has_user() { has $worker '.spec.securityContext | .runAsUser == 1000 and .fsGroup == 1000'; }
check "the daemon runs for two more projects" start_daemon "$KUBECONFIG" "namespaces: [default, system]"
project=default
check "a worker in the project default gets the user that it has on Kubernetes" eval 'make_project "$project" && connect "" && soon k get $worker && has_user'
project=system
check "a worker's pod is created in a project whose run level turns admission off" eval 'make_project "$project" openshift.io/run-level=0 && connect "" && soon k get $worker'
worker_fails() {
        k patch $worker --subresource=status --type=merge -p '{"status": {"containerStatuses": [{"name": "connect", "image": "x", "imageID": "",
                "ready": false, "restartCount": 0, "state": {"waiting": {"reason": "CreateContainerConfigError"}}}]}}'
}
check "a worker that fails without a user in a run-level project gets one" eval 'worker_fails && soon has_user && worker_runs'
before=$(state)
check "a worker that was given a user keeps its pod across a restart of the daemon" eval 'restart && same "$before" "$(state)"'
