#!/bin/bash
# Kafka, and the daemon as it is installed there, in pods that run as whom OpenShift chooses, and clients that reach each broker
# through Routes. Its admission and its router are imitated: tests/stack/kube/restricted-v2.yaml, tests/stack/kube/router.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

# What comes over the network is there before it is gone.
types=${MILLRACE_NODES_TYPES:-$("$kube/types" routing | xargs)}
export MILLRACE_NODES_TYPES=$types
nodes_up 1 4.3.2
installation=openshift/cluster-wide
domain=apps.example.com
router=

router_up() {
        "$kube/router" "$domain" 10.200.0.1 >"$scratch/asked" 2>"$scratch/router" &
        router=$!
        sleep 1
        kill -0 "$router" || { cat "$scratch/router"; return 1; }
}
router_down() { [ -z "$router" ] || { kill "$router"; router=; }; }
at_exit router_down

project() { # NAMESPACE
        kubectl label namespace "$1" scc=restricted-v2 && kubectl annotate namespace "$1" openshift.io/sa.scc.uid-range=1000680000/10000 \
                openshift.io/sa.scc.supplemental-groups=1000680000/10000 openshift.io/sa.scc.mcs=s0:c26,c15
}
refuses_root() { ! kubectl -n shop run root --image=localhost/clients:1 --dry-run=server; }

# Somebody outside, who knows names as a company's name server would tell them.
outside() {
        kubectl get routes -o json | jq -r '.items[].status.ingress[0].host | "10.200.0.1 \(.)"' >"$scratch/hosts"
        unshare --mount sh -c "mount --bind '$scratch/hosts' /etc/hosts; $*"
}
first_contact() { millctl get kafka my-cluster -o json | jq -r '.status.listeners[] | select(.name == "outside").bootstrapServers'; }
brokers() { outside "kcat -L -J -m 20 -b $(first_contact) $(outside_options)" | jq -r '.brokers[].name' | sort | xargs; }
name_of() { kubectl get route "my-cluster-dual-outside-$1" -o 'jsonpath={.status.ingress[0].host}'; } # ID
each_was_asked() {
        local id
        for id in 0 1 2; do grep -qx "$(name_of "$id")" "$scratch/asked" || return; done
}

# shellcheck disable=SC2086
check "routes are known" established $types
check "their hosts are treated as on OpenShift" kubectl apply --server-side --validate=strict -f "$kube/routes.yaml"
check "policies for pods are there" kubectl apply --server-side --validate=strict -f "$kube/restricted-v2.yaml"
check "default has the ranges of a project" project default
check "a project" eval 'kubectl create namespace shop && project shop'
check "which has no room for root" wait_for 30 "the policy" refuses_root
check "the router begins" router_up
check "the settings of the daemon" daemon_config
check "a project for it" project millrace
check "the daemon begins" daemon_up
# No SCC admission runs in default.
becomes_ready "the README's example in default" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" 1
cluster_end "the README's example in default"
kubectl config set-context --current --namespace=shop >/dev/null
millctl() { in_millrace exec deployment/millrace -- millctl "$@" -n shop; }
sed 's/type: nodeport/type: route/' "$specs/kraft-combined.yaml" >"$scratch/routes.yaml"
becomes_ready "routes" "$scratch/routes.yaml" 3
check "each process runs as whom the project has" same "1000680000 1000680000 1000680000" "$(node exec 1 ps -C java -o uid= | xargs)"
check "the first contact has the router's name" eval 'first_contact | contains ".$domain:443"'
check "brokers tell clients the names of their routes" same "$(for id in 0 1 2; do echo "$(name_of $id):443"; done | xargs)" "$(brokers)"
tenant KafkaTopic wide "partitions: 6, replicas: 3" >"$scratch/topic.yaml"
check "a KafkaTopic with replicas on all of them" eval 'kubectl apply -f "$scratch/topic.yaml" && kubectl wait --for=condition=Ready kafkatopic/wide --timeout=120s'
check "messages from outside" passes outside "$(first_contact)" wide "$(outside_options)"
check "went to each broker by its name" each_was_asked
check "nobody gets in without a certificate" fails outside "kcat -L -m 5 -b $(first_contact) -X security.protocol=ssl -X ssl.ca.location=$scratch/ca.crt"

set_host() { # [HOST] of broker 0
        kubectl patch kafka/my-cluster --type=json -p "[{op: add, path: /spec/kafka/listeners/4/configuration, value: {brokers: [{broker: 0${1:+, host: $1}}]}}]"
}
is_told() { brokers | contains "$1:443"; } # HOST
# The cluster also counts as settled while the router has not answered yet.
is_reached_at() { # HOST
        wait_for 300 "a broker at $1" is_told "$1" && settled 300 && passes outside "$(first_contact)" wide "$(outside_options)"
}
generated=$(name_of 0)
before=$(uids)
check "another project holds a host" kubectl -n millrace create -f - <<<"{apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: web},
        spec: {host: taken.example.com, to: {kind: Service, name: web}, port: {targetPort: 80}}}"
check "the router refuses it to a broker" eval 'set_host taken.example.com && wait_for 30 "the warning" eval "condition Warning | contains HostAlreadyClaimed"'
check "clients stay on the old host" passes outside "$(first_contact)" wide "$(outside_options)"
check "no broker has restarted" same "$before" "$(uids)"
check "clients follow the broker to a free host" eval 'set_host free.example.com && is_reached_at free.example.com'
check "and back to the generated one when that is removed" eval 'set_host && is_reached_at "$generated"'
check "the daemon ends as it should" daemon_down
