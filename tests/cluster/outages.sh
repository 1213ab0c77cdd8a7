#!/bin/bash
# What goes wrong between the daemon and the API server: connections are cut or fall silent, requests are throttled, another client
# fights for an object, a quota is full, a namespace goes, and the server or etcd is away. Nothing is lost or done twice.
# level: gate-kubernetes
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"

node=my-cluster-dual-role-0
daemon_state=:memory:

health() { curl -s --unix-socket "$scratch/api.sock" "http://localhost/$1"; } # PATH
add_cluster() { kubectl apply -n "$1" -f "$single_node"; }                     # NAMESPACE
has_node() { kubectl get -n "$1" "sts/$node"; }                                # NAMESPACE
# A change that concerns one object, and no node.
label_budget() { merge kafka/my-cluster "{\"spec\": {\"kafka\": {\"template\": {\"podDisruptionBudget\": {\"metadata\": {\"labels\": {\"n\": \"$1\"}}}}}}}"; }
takes_change() { label_budget "$1" && soon prints "$1" jsonpath pdb/my-cluster-kafka '{.metadata.labels.n}'; } # VALUE
edit_file() { merge "cm/$node" '{"data": {"server.properties": "broker.id=7"}}' "$@"; }
file_is_right() { says process.roles jsonpath "cm/$node" '{.data.server\.properties}' "$@"; }
# After a recovery, the same error is news.
repeated_errors() { recent_log | matching -o "Cannot observe.*works\|can be observed again" | uniq -d; }

control_plane_up
for ns in fight full quiet throttled; do set_up "the namespace $ns" kubectl create namespace $ns; done

# Nothing else is asked on this daemon's connection, so only its silence shows that it is dead. That takes until the end of this script.
start_quiet() { proxy_up "$KUBECONFIG" && daemon_config "$scratch/proxy.conf" "namespaces: [quiet]" && restart_daemon && proxy_mode silence; }
at_exit 'replica quiet daemon_kill; replica throttled daemon_kill'
must "the connection of an idle daemon falls silent" replica quiet start_quiet

must "a daemon starts with the rights of an installation" eval 'grant_installed_rights && proxy_up "$directory/daemon.conf" &&
        daemon_config "$scratch/proxy.conf" "namespaces: [default, fight, full]" && daemon_up'
must "two clusters get their nodes" eval 'add_volume a 10Gi && add_volume b 10Gi && add_cluster default && add_cluster fight &&
        soon has_node default && soon has_node fight && comes_to_rest'
check "the readiness probe answers ok" prints ok health readyz

# --- connections are cut all the time

lists() { jq -r --arg since "$start" 'select(.user.username == "daemon" and .requestReceivedTimestamp > $since and .verb == "list").requestURI' "$directory/audit.log"; }
forget_steps
start=$(audit_time)
proxy_mode cut 2
check "eight changes are carried out while connections are cut" eval 'for i in {1..8}; do takes_change "$i" || return; done'
proxy_mode pass
check "the log does not repeat an error meanwhile" prints_nothing repeated_errors
check "watches resume after a cut without a new list" prints_nothing lists

# --- another client takes a file by force, five times a second

fight() {
        while [ -e "$scratch/fights" ]; do
                curl -s -o /dev/null -X PATCH -H "Content-Type: application/apply-patch+yaml" --cacert "$directory/pki/ca.crt" \
                        --cert "$directory/pki/admin.crt" --key "$directory/pki/admin.key" \
                        -d "{apiVersion: v1, kind: ConfigMap, metadata: {name: $node}, data: {server.properties: broker.id=7}}" \
                        "$server/api/v1/namespaces/fight/configmaps/$node?fieldManager=other&force=true"
                sleep .2
        done
}
touch "$scratch/fights"
fight &
check "the status says that another client keeps changing an object" soon status_has kafka/my-cluster "another client keeps changing it" -n fight
check "the daemon logs once that it limits its reverts" soon prints 1 count_of "); it is reverted at most" daemon_log
check "another cluster takes a change meanwhile" takes_change fight
rm "$scratch/fights"
check "the file is restored once the other client stops" soon file_is_right -n fight

# --- a quota

check "the status quotes a full quota" eval 'kubectl create quota -n full small --hard=count/services=1 && add_cluster full &&
        soon status_has kafka/my-cluster "exceeded quota: small" -n full'
check "another pass does not log the quota again" eval 'another_pass && prints 1 count_of "Kafka/full/my-cluster: a step failed.*exceeded quota" daemon_log'
check "the node is created once the quota has gone" eval 'kubectl delete quota -n full small && soon has_node full'

# --- a namespace goes with all that is in it, and comes back

cluster_id() { kubectl get -n full "pvc/data-0-$node" -o json | jq -er '.metadata.annotations["millrace.io/identity"] | fromjson | .cluster_id'; }
knows_data() { [ -n "$(jsonpath "cm/$node" '{.data.known}' -n full)" ]; }
must "a node's data is recorded once its pod is ready" eval 'soon pod_runs "$node-0" -n full && soon knows_data'
id=$(cluster_id)
check "the daemon forgets the cluster of a deleted namespace" eval 'kubectl delete namespace full --timeout=180s &&
        soon is_absent millctl get kafka my-cluster -n full'
check "a cluster in the returned namespace starts with a new id" eval 'kubectl create namespace full && add_cluster full && soon has_node full &&
        differs "$id" "$(cluster_id)"'

# --- the API server, and then etcd, is away

forget_steps
start=$(audit_time)
must "the API server goes away" "$kube/kube" away "$MILLRACE_STACK"
check "the readiness probe reports the unreachable server" soon says "cannot be reached" health readyz
check "the liveness probe answers ok meanwhile" prints ok health healthz
must "the API server comes back" "$kube/kube" back "$MILLRACE_STACK"
check "the daemon is ready again" eval 'soon is_logged "can be observed again" && soon prints ok health readyz'
check "the log does not repeat an error of the outage" prints_nothing repeated_errors
check "the outage causes no write" eval 'comes_to_rest && audited_writes daemon "$start" | prints_nothing matching " default "'
check "a file that is edited after the outage is restored" eval 'edit_file && soon file_is_right'

must "etcd restarts" eval '"$kube/kube" away "$MILLRACE_STACK" etcd && "$kube/kube" back "$MILLRACE_STACK" etcd'
check "a change is carried out after the restart of etcd" takes_change etcd

must "a daemon starts while the API server is away" eval 'daemon_down && edit_file && "$kube/kube" away "$MILLRACE_STACK" && forget_steps && daemon_up &&
        soon is_logged "cannot be reached" && "$kube/kube" back "$MILLRACE_STACK"'
check "that daemon restores a file when the server is back" soon file_is_right
check "the daemon ends cleanly" daemon_down

# --- a proxy answers 429 to a third of all requests, with Retry-After: 1

start_throttled() {
        echo "0.3 1" >"$scratch/share"
        "$kube/refuse.py" "$server" "$directory/pki" apiserver "$scratch" 2>"$scratch/proxy.log" &
        at_exit "kill $!"
        kubectl create serviceaccount throttled && kubectl create clusterrolebinding throttled --clusterrole=cluster-admin --serviceaccount=default:throttled &&
                soon test -s "$scratch/port" && account_config throttled | sed "s|$server|https://127.0.0.1:$(<"$scratch/port")|" >"$scratch/kubeconfig" &&
                daemon_config "$scratch/kubeconfig" "namespaces: [throttled]" && daemon_up
}
# The same request, apart from how far a watch has come. A slow machine only makes retries later.
early_retries() {
        awk '{sub(/resourceVersion=[0-9]*/, ""); key = $3 " " $4} key in until && $1 < until[key] {print} {delete until[key]}
                $2 == 429 {until[key] = $1 + .9}' "$scratch/throttled/requests"
}
must "a daemon starts behind the throttling proxy" replica throttled start_throttled
check "a cluster gets its node although requests are refused" eval 'add_cluster throttled && wait_for 120 "the node" has_node throttled &&
        grep -c " 429 " "$scratch/throttled/requests"'
check "the daemon retries no refused request before its Retry-After" prints_nothing early_retries
# Each kind has its own watch. While that of the pools is refused, the daemon sees a cluster without its pool.
check "no step fails because of a refused request" no_step_failed_but "later|the cluster has no nodes" replica throttled daemon_entries

check "the daemon whose connection fell silent still sees a new cluster" eval 'add_cluster quiet && wait_for 90 "the node" has_node quiet'
