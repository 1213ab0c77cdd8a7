#!/bin/bash
# millrace-place learns labels and addresses of a machine from a real API server, as the account of a pod that has the
# right to read machines and no other, and says what is missing when it has not.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
account=$scratch/account
mkdir "$account"

machine() {
        kubectl apply -f - <<-END
		{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "m1", "labels": {"example.com/shelf": "s7"}}}
	END
        kubectl patch node m1 --subresource=status --type=merge -p '{"status": {"addresses": [
                {"type": "InternalIP", "address": "10.0.0.7"}, {"type": "ExternalDNS", "address": "m1.example.com"}]}}'
}

# As the kubelet does it: the token is a link.
token() {
        kubectl create serviceaccount my-cluster-kafka && mkdir "$account/..data" || return
        kubectl create token my-cluster-kafka >"$account/..data/token" && ln -s ..data/token "$account/token"
        cp "$directory/pki/ca.crt" "$account/ca.crt"
}

place() { # WHAT...
        local address=${server#https://}
        NODE_NAME=m1 KUBERNETES_SERVICE_HOST=${address%:*} KUBERNETES_SERVICE_PORT=${address##*:} \
                "$MILLRACE_BUILD/millrace-place" --account "$account" "$scratch/place" "$@"
}

# What the lowering makes of a cluster with a rack of another label, and nothing else.
binding() {
        sed 's/^  kafka:$/&\n    rack: {topologyKey: example.com\/shelf}/' "$MILLRACE_REPOSITORY/etc/examples/kafka-single.yaml" \
                >"$scratch/rack.yaml"
        millctl plan --platform kubernetes -f "$scratch/rack.yaml" -o manifests >"$scratch/manifests" || return
        awk -v RS='---\n' '/\nkind: ClusterRoleBinding\n/' "$scratch/manifests" >"$scratch/binding"
        kubectl apply --server-side -f "$MILLRACE_REPOSITORY/packaging/kubernetes/cluster-wide/machines.yaml" &&
                kubectl apply --server-side -f "$scratch/binding"
}

may() { same "$1" "$(kubectl auth can-i "${@:2}" --as=system:serviceaccount:default:my-cluster-kafka 2>/dev/null)"; }

check "a Node with a label and addresses is created" machine
check "a ServiceAccount with a token is created" token
check "millrace-place names the ClusterRole to bind when it may not read the Node" refuses "bind the ClusterRole millrace-machine-reader" place A=label:example.com/shelf
check "the ClusterRoleBinding that millctl plans for a rack is applied" binding
check "millrace-place succeeds once it may read the Node" wait_for 20 "the right" place A=label:example.com/shelf B=address: C=address:InternalIP D=label:none
check "millrace-place writes the Node's label and addresses" same "A=s7 B=m1.example.com C=10.0.0.7 D= " "$(tr '\n' ' ' <"$scratch/place")"
check "the pod's ServiceAccount may not list Nodes" may no list nodes
check "the pod's ServiceAccount may not read Secrets" may no get secrets
rm "$account/token"
check "millrace-place fails without a token" refuses "$account/token" place A=label:example.com/shelf
