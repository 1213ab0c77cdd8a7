#!/bin/bash
# Kafka, and the daemon as it is installed there, in pods that run as whom OpenShift chooses, and clients that reach each broker
# through Routes. Its admission and its router are imitated: tests/stack/kube/restricted-v2.yaml, tests/stack/kube/router.
. "$(dirname "$0")/../worlds/installed.sh"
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
refuses_root() { refuses restricted-v2 kubectl -n shop run root --image=localhost/clients:1 --dry-run=server; }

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
check "the CRDs for routing are established" established $types
check "the policy that imitates OpenShift's Route hosts is applied" kubectl apply --server-side --validate=strict -f "$kube/routes.yaml"
check "the policies that imitate the restricted-v2 SCC are applied" kubectl apply --server-side --validate=strict -f "$kube/restricted-v2.yaml"
check "the namespace default gets the id ranges of an OpenShift project" project default
check "the project shop is created" eval 'kubectl create namespace shop && project shop'
check "the project shop refuses a pod that runs as root" wait_for 30 "the policy" refuses_root
check "the router starts" router_up
check "the daemon's settings are written" daemon_config
check "the daemon's namespace gets the id ranges of an OpenShift project" project millrace
check "the daemon starts" daemon_up
# No SCC admission runs in default.
becomes_ready "the README's example in default" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" 1
cluster_end "the README's example in default"
kubectl config set-context --current --namespace=shop >/dev/null
millctl() { in_millrace exec deployment/millrace -- millctl "$@" -n shop; }
sed 's/type: nodeport/type: route/; s/version: 4.3.1/version: 4.3.2/' "$specs/kraft-combined.yaml" >"$scratch/routes.yaml"
becomes_ready "listener of type route" "$scratch/routes.yaml" 3
check "each broker runs with the project's uid" same "1000680000 1000680000 1000680000" "$(node exec 1 ps -C java -o uid= | xargs)"
check "the bootstrap address is in the router's domain" eval 'first_contact | contains ".$domain:443"'
check "brokers tell clients the names of their routes" same "$(for id in 0 1 2; do echo "$(name_of $id):443"; done | xargs)" "$(brokers)"
tenant KafkaTopic wide "partitions: 6, replicas: 3" >"$scratch/topic.yaml"
check "a KafkaTopic with replicas on all three brokers becomes ready" eval 'kubectl apply -f "$scratch/topic.yaml" && kubectl wait --for=condition=Ready kafkatopic/wide --timeout=120s'
check "an outside client writes and reads messages through the Routes" passes outside "$(first_contact)" wide "$(outside_options)"
check "the router was asked for each broker by the host of its Route" each_was_asked
check "the Route listener refuses a client without a certificate" refuses "SSL alert" outside "kcat -L -m 5 -b $(first_contact) -X security.protocol=ssl -X ssl.ca.location=$scratch/ca.crt"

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
check "a Route in another project claims a host" kubectl -n millrace create -f - <<<"{apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: web},
        spec: {host: taken.example.com, to: {kind: Service, name: web}, port: {targetPort: 80}}}"
check "a warning says that the router refuses a broker the claimed host" eval 'set_host taken.example.com && wait_for 30 "the warning" eval "condition Warning | contains HostAlreadyClaimed"'
check "clients still write and read while the broker's new host is refused" passes outside "$(first_contact)" wide "$(outside_options)"
check "no broker has restarted for the refused host" same "$before" "$(uids)"
check "clients follow the broker to a free host" eval 'set_host free.example.com && is_reached_at free.example.com'
check "clients follow the broker back to its generated host" eval 'set_host && is_reached_at "$generated"'
check "the daemon stops cleanly" daemon_down
