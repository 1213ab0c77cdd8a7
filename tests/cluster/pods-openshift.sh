#!/bin/bash
# Kafka and the installed daemon run as the user that OpenShift chooses, and clients reach each broker through a Route. Then the
# Operator Lifecycle Manager installs and upgrades the daemon. stack/kube imitates OpenShift's admission, its router and that manager.
# level: gate-kubernetes
# The world has no network, so the types come first.
export MILLRACE_NODES_TYPES=${MILLRACE_NODES_TYPES:-$("$(dirname "$0")/../stack/kube/types" routing operators | xargs)}
. "$(dirname "$0")/../worlds/installed.sh"

installation=openshift/cluster-wide cluster_namespace=shop domain=apps.example.com
listeners='{name: outside, port: 9094, type: route, tls: true, authentication: {type: tls}}'

two_brokers() {
        pool dual 1 "controller, broker" && pool more 1 broker && kafka_resource "" && user my-user tls
        resource KafkaTopic wide "partitions: 4, replicas: 1"
}
route_hosts() { jsonpath routes '{..status.ingress[0].host}' | xargs -n 1 | sort; }
# The client's name server knows the hosts of the Routes, and nothing of Kubernetes.
from_outside() { route_hosts | sed 's/^/10.200.0.1 /' >"$scratch/hosts" && with_etc "$scratch/hosts" timeout 240 kcat -b "$bootstrap" "$@" "${trusting[@]}"; }
as_user() { from_outside "$@" -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key"; }
trusting=(-X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt")
save() { secret_entry "$1" "$2" >"$scratch/$2"; } # SECRET KEY
advertised() { as_user -L -J -m 20 | jq -r '.brokers[].name | rtrimstr(":443")' | sort; }
round_trip() {
        for partition in 0 1 2 3; do seq 25 | as_user -P -t wide -p "$partition" -X acks=all || return; done
        prints 100 count_of '' as_user -C -q -e -o beginning -t wide
}

machines_up
must "the API server has OpenShift's types and admission" eval 'established $MILLRACE_NODES_TYPES &&
        kubectl apply --server-side --validate=strict -f "$kube/routes.yaml" -f "$kube/restricted-v2.yaml" && make_project shop'
check "the project refuses a pod that runs as root" wait_for 30 "the policy" \
        refuses restricted-v2 kubectl -n shop run root --image=localhost/pause:1 --dry-run=server
"$kube/router" "$domain" 10.200.0.1 >"$scratch/asked" 2>"$scratch/router" &
at_exit "kill $!"
must "the daemon starts in a project" eval 'overlay_write && make_project millrace && daemon_up'
kubectl config set-context --current --namespace=shop >/dev/null

must "a cluster with a listener of the type route becomes ready" settle apply two_brokers
check "each broker runs as the project's user" prints "1000680000 1000680000" eval 'node exec 1 ps -C java -o uid= | xargs'
check "kubectl get kafkas shows the cluster as ready" eval 'kubectl get kafkas | grep "^my-cluster .* True"'
find_bootstrap
check "the bootstrap address is in the router's domain" contains ".$domain:443" <<<"$bootstrap"
must "the user and the topic become ready" eval 'kubectl wait --for=condition=Ready kafkauser/my-user kafkatopic/wide --timeout=240s &&
        save my-cluster-cluster-ca-cert ca.crt && save my-user user.crt && save my-user user.key'
hosts=$(route_hosts | grep -v bootstrap)
check "the brokers advertise the hosts of their Routes" wait_for 30 "the brokers" prints "$hosts" advertised
check "an outside client writes and reads through the Routes" round_trip
check "the router was asked for each broker" prints "$hosts" eval 'grep -xF "$hosts" "$scratch/asked" | sort -u'
check "the listener refuses a client without a certificate" refuses "SSL alert" from_outside -L -m 5
check "the daemon has missed no right" lacks forbidden -- daemon_entries
before=$(processes)
must "the daemon is uninstalled" daemon_down

# --- the Operator Lifecycle Manager

install_bundle() { # NAME
        kubectl kustomize "$MILLRACE_REPOSITORY/packaging/olm" | sed -E -e 's|[a-z./]*millrace/millraced:[0-9.]+|localhost/millrace/millraced:test|' \
                -e "s|^  name: millrace\.v.*|  name: millrace.$1|" >"$scratch/bundle.yaml" && "$kube/olm" operators "$scratch/bundle.yaml"
}
# The daemon then listens on another socket.
edit_settings() {
        kubectl -n operators get configmap millrace-settings -o json |
                jq '.data[] |= "socket: /run/millrace/edited.sock\n" + sub("socket: .*\n"; "")' | kubectl -n operators replace -f -
}
is_edit_in_force() {
        kubectl -n operators exec "$(kubectl -n operators get pods -o json | jq -r '.items[].metadata | select(.deletionTimestamp | not).name')" -- \
                millctl --socket /run/millrace/edited.sock get kafka
}
# Its daemon would give the nodes the default image of Kafka.
set_up "a paused cluster" annotate kafka my-cluster strimzi.io/pause-reconciliation=true
must "the bundle is installed" eval 'make_project operators && install_bundle v1'
must "the daemon creates its settings, and the user edits them" wait_for 30 "the ConfigMap" edit_settings
must "the bundle is upgraded" install_bundle v2
check "the edited settings are in force after the upgrade" wait_for 30 "the socket" is_edit_in_force
check "the nodes have outlasted all daemons" still_run "$before"
