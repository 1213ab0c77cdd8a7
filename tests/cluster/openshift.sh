#!/bin/bash
# The installation for OpenShift, on an API server with its published types: rights for routes and no more, pods that fit into what
# restricted-v2 of OpenShift allows, objects for its console; and the daemon at work with these rights. routes.sh has the
# changes of Routes, and pods-openshift.sh has real clients.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
packaging=$MILLRACE_REPOSITORY/packaging
account=system:serviceaccount:millrace:millrace

# shellcheck disable=SC2046 # a list of files
must "the CRDs are installed" established "$crds" $(third_party_crds routing console)
check "the restricted-v2 policies for pods are applied" kubectl apply --server-side --validate=strict -f "$kube/restricted-v2.yaml"
check "the policy for the hosts of Routes is applied" kubectl apply --server-side --validate=strict -f "$kube/routes.yaml"

check "the project millrace is created" make_project millrace pod-security.kubernetes.io/enforce=restricted
check "the namespaced installation for OpenShift is applied" kubectl apply --server-side --validate=strict -k "$packaging/openshift/namespaced"

# --- pods

# Objects of a file, one a line.
documents() { kubectl create --dry-run=client --validate=false -o json -f "$1" | jq -cS 'if .kind == "List" then .items[] else . end'; } # FILE

# Pods of what makes pods, as its controller would make them.
pods() {
        jq 'select(.kind == "Deployment" or .kind == "StatefulSet") | {apiVersion: "v1", kind: "Pod", metadata: (.spec.template.metadata +
                {name: .metadata.name, namespace: "millrace"}), spec: (.spec.template.spec | .serviceAccountName = "millrace")}'
}
assigned() { kubectl create --dry-run=server -o json -f "$1" >"$scratch/assigned"; } # PODS
every_pod() { jq -se "map(if .kind == \"List\" then .items[] else . end) | length == $1 and all(.[]; $2)" "$scratch/assigned"; } # N CONDITION
own_user='[.spec.containers[], .spec.initContainers[]?] | all(.securityContext.runAsUser == 1000680000)'
fills_in=".metadata.annotations[\"openshift.io/scc\"] == \"restricted-v2\" and .spec.securityContext.fsGroup == 1000680000 and ($own_user)"
nodes_of() { # PLATFORM SPEC
        millctl plan --platform "$1" -n millrace -f "$2" -o manifests >"$scratch/manifests" &&
                documents "$scratch/manifests" | pods >"$scratch/pods.json" && [ -s "$scratch/pods.json" ]
}

kubectl -n millrace get deployment/millrace -o json | pods >"$scratch/daemon.json"
jq '.spec.securityContext.runAsUser = 1000' "$scratch/daemon.json" >"$scratch/foreign.json"
check "a pod with a user outside the project's range is refused" soon refuses "runAsUser must be in the range" assigned "$scratch/foreign.json"
check "a pod with a hostPath volume is refused" eval 'jq ".spec.volumes += [{name: \"a\", hostPath: {path: \"/\"}}]" "$scratch/daemon.json" >"$scratch/foreign.json" &&
        refuses "restricted volume type" assigned "$scratch/foreign.json"'
check "the daemon's pod is admitted" assigned "$scratch/daemon.json"
check "the daemon's pod gets the user and group of the project" every_pod 1 "$fills_in"
for spec in etc/examples/kafka-persistent etc/examples/kraft-single-node tests/golden/parity/listener-route tests/golden/parity/rack-shelf; do
        check "pods for OpenShift are rendered from $(basename "$spec")" nodes_of openshift "$MILLRACE_REPOSITORY/$spec.yaml"
        check "the node pods rendered for OpenShift are admitted" assigned "$scratch/pods.json"
        check "the node pods get the user and group of the project" every_pod "$(jq -s length "$scratch/pods.json")" "$fills_in"
done
check "pods for Kubernetes are rendered from kraft-single-node" nodes_of kubernetes "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
check "the node pods rendered for Kubernetes are not admitted" refuses restricted-v2 assigned "$scratch/pods.json"

# --- rights

may() { kubectl auth can-i "$@" --as="$account" 2>"$scratch/warning"; } # VERB RESOURCE -n NAMESPACE
check "the daemon may create Routes, including those with custom hosts" eval 'same "yes yes" "$(may create routes.route.openshift.io -n millrace) $(may create routes.route.openshift.io/custom-host -n millrace)"'
check "the daemon may not create Routes in another namespace" same no "$(may create routes.route.openshift.io -n default)"
check "the daemon may not update the status of Routes" same no "$(may update routes.route.openshift.io/status -n millrace)"
check "the daemon may not create RoleBindings" same no "$(may create rolebindings.rbac.authorization.k8s.io -n millrace)"

# --- at work with them

configure() {
        kubectl -n millrace get configmap millrace-settings -o json | jq -r '.data["millraced.yaml"]' |
                sed -e "s|lease: .*|lease: {name: millrace, namespace: millrace, identity: here}|" -e "/^platform_config:/a\\  kubeconfig: $scratch/kubeconfig" \
                        -e "s|^resources: .*|resources: $scratch/resources.d|" -e '/^http:/,$d' >"$scratch/millraced.yaml"
        echo "socket: $scratch/api.sock" >>"$scratch/millraced.yaml"
        mkdir -p "$scratch/resources.d"
}
route() { # NAME PATH
        kubectl -n millrace get route "$1" -o "jsonpath=$2"
}
# Its pod is told where it is; here it is a process.
export STRIMZI_NAMESPACE=millrace
check "a kubeconfig is written with a token of the daemon's ServiceAccount" eval 'account_config millrace -n millrace >"$scratch/kubeconfig"'
check "the installed settings name the platform openshift" eval 'configure && contains "platform: openshift" <"$scratch/millraced.yaml"'
check "a new Route gets a generated host" soon eval 'kubectl create --dry-run=server -o "jsonpath={.spec.host}" -f - <<<"{apiVersion: \
        route.openshift.io/v1, kind: Route, metadata: {name: web}, spec: {to: {kind: Service, name: web}}}" | contains web-default.apps.example.com'
check "the daemon starts" daemon_up
check "a cluster with route listeners is applied" kubectl -n millrace apply -f "$MILLRACE_REPOSITORY/tests/golden/parity/listener-route.yaml"
check "the bootstrap Route gets the custom host of the spec" soon eval 'same rboot.example.com "$(route my-cluster-kafka-rth-bootstrap "{.spec.host}")"'
# What the router would say.
admit() { # [END-OF-NAME]
        local name
        for name in $(kubectl -n millrace get routes -o name | grep -E -- "(${1:-})\$"); do
                kubectl -n millrace get "$name" -o json | jq '{status: {ingress: [{host: .spec.host,
                        routerName: "default", conditions: [{type: "Admitted", status: "True"}]}]}}' >"$scratch/admitted" &&
                        kubectl -n millrace patch "$name" --subresource=status --type=merge --patch-file="$scratch/admitted" || return
        done
}
is_told() { admit && kubectl -n millrace get configmap my-cluster-mixed-0 -o json | contains "$1"; } # HOST
check "the bootstrap Route has TLS passthrough" eval 'same passthrough "$(route my-cluster-kafka-rth-bootstrap "{.spec.tls.termination}")"'
made() { kubectl -n millrace get statefulsets -l strimzi.io/pool-name=mixed -o 'jsonpath={.items[*].metadata.name}'; }
first_made() { admit "bootstrap|-0" && same my-cluster-mixed-0 "$(made)"; }
check "only the node whose Routes are admitted gets a StatefulSet" soon first_made
check "the daemon restarts with its state only in memory" eval 'contains "state: \":memory:\"" <"$scratch/millraced.yaml" && daemon_down && daemon_up'
check "a node advertises the host that the router chose" soon is_told my-cluster-mixed-rt-0-millrace.apps.example.com:443
all_made() { same "my-cluster-mixed-0 my-cluster-mixed-1 my-cluster-mixed-2" "$(made)"; }
check "the other nodes get StatefulSets once their Routes are admitted" soon all_made
founders() { kubectl -n millrace get configmap "my-cluster-mixed-$1" -o json | jq -r .data.launch | grep -A 1 -- " --initial-controllers"; } # ID
check "the first and the last node have the same initial controllers" eval 'founders 0 | contains ",2@" && same "$(founders 0)" "$(founders 2)"'
status_of() { kubectl -n millrace get kafka my-cluster -o json | jq -c ".status$1"; } # FILTER
is_in_status() { kubectl -n millrace get kafka my-cluster -o json | jq -e '.status.listeners[] | select(.name == "rth") | .bootstrapServers == "rboot.example.com:443"'; }
check "the status has the bootstrap address of the route listener" soon is_in_status
refuse() { # ROUTE
        kubectl -n millrace get route "$1" -o json | jq '{status: {ingress: [{host: .spec.host, routerName: "default", conditions: [{type: "Admitted",
                status: "False", reason: "HostAlreadyClaimed", message: "elsewhere"}]}]}}' >"$scratch/refused" &&
                kubectl -n millrace patch route "$1" --subresource=status --type=merge --patch-file="$scratch/refused"
}
is_warned() { # ROUTE
        kubectl -n millrace get kafka my-cluster -o json | jq -r '.status.conditions[] | select(.type == "Warning") | "\(.reason) \(.message)"' |
                contains "RouteRefused route $1 does not lead to $1: HostAlreadyClaimed: elsewhere"
}
properties() { kubectl -n millrace get configmap my-cluster-mixed-0 -o json | jq '.data["server.properties"]'; }
before=$(properties)
for route in my-cluster-kafka-rth-bootstrap my-cluster-mixed-rt-0; do
        check "a Route is marked as refused by the router" refuse "$route"
        check "the status quotes the router's reason for refusing a Route" soon is_warned "$route"
done
check "the status lacks the bootstrap address while its Route is refused" lacks -F '"bootstrapServers":"rboot.example.com:443"' -- status_of .listeners
check "a node keeps its configuration when its Route is refused" same "$before" "$(properties)"
check "the bootstrap address returns to the status once its Route is admitted" eval 'admit && soon is_in_status'
check "the warning about a refused Route ends once the Route is admitted" lacks "route my-cluster-kafka-rth-bootstrap does not lead to" -- status_of .conditions

check "a node's pod security context names no user" soon eval 'kubectl -n millrace get statefulset my-cluster-mixed-0 -o json >"$scratch/set" &&
        jq -e ".spec.template.spec.securityContext == {fsGroupChangePolicy: \"OnRootMismatch\", runAsNonRoot: true, seccompProfile: {type: \"RuntimeDefault\"}}" "$scratch/set"'
is_signed() { openssl verify -CAfile <(secret_entry my-cluster-clients-ca-cert ca.crt -n millrace) <(secret_entry ann user.crt -n millrace); }
check "a KafkaUser with TLS authentication is applied" kubectl -n millrace apply -f - <<<'{"apiVersion": "kafka.strimzi.io/v1", "kind": "KafkaUser",
        "metadata": {"name": "ann", "labels": {"strimzi.io/cluster": "my-cluster"}}, "spec": {"authentication": {"type": "tls"}}}'
check "the KafkaUser gets a certificate signed by the clients CA" soon is_signed
check "the Secret of a deleted KafkaUser is removed" eval 'kubectl -n millrace delete kafkauser ann --wait=false &&
        soon is_absent kubectl -n millrace get secret ann'
check "the daemon's log has no forbidden request" lacks forbidden -- cat "$scratch/log"
without_routes() {
        kubectl -n millrace get role millrace -o json | jq 'del(.rules[] | select(.apiGroups == ["route.openshift.io"]))' | kubectl replace -f -
}
check "the daemon's rights for Routes are revoked" without_routes
check "the bootstrap Route is deleted" kubectl -n millrace delete route my-cluster-kafka-rth-bootstrap
check "the daemon logs that access to Routes is forbidden" soon eval 'grep forbidden "$scratch/log" | contains "routes"'

# --- for the console

samples() { kubectl kustomize "$packaging/openshift/console" >"$scratch/console.yaml" && documents "$scratch/console.yaml" | jq -c 'select(.kind == "ConsoleYAMLSample")'; }
is_example() { # SAMPLE
        local file
        jq -r .spec.yaml <<<"$1" >"$scratch/sample.yaml"
        kubectl apply --server-side --dry-run=server --validate=strict -f "$scratch/sample.yaml" || return
        same "$(jq -r '"\(.spec.targetResource.apiVersion) \(.spec.targetResource.kind)"' <<<"$1")" "$(documents "$scratch/sample.yaml" | jq -r '"\(.apiVersion) \(.kind)"')" || return
        for file in "$MILLRACE_REPOSITORY"/etc/examples/*.yaml; do documents "$file"; done | contains "$(documents "$scratch/sample.yaml")"
}
check "the API server accepts the objects for the console" kubectl apply --server-side --dry-run=server --validate=strict -k "$packaging/openshift/console"
samples >"$scratch/samples"
check "the console objects include YAML samples" test -s "$scratch/samples"
while IFS= read -r sample; do
        check "$(jq -r .metadata.name <<<"$sample") is one of the examples" is_example "$sample"
done <"$scratch/samples"
