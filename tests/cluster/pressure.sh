#!/bin/bash
# An API server that has enough: its own priority levels refuse what is more than one thing at a time, and something on the way
# refuses half of all. Everything gets done, nothing is asked for before it may be, and not too often.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

server_up
proxy=
at_exit '[ -z "$proxy" ] || kill "$proxy"'
pki=/run/millrace-kube/$MILLRACE_STACK/pki

cluster() { # NAME
        sed "s/my-cluster/$1/g; s/name: dual-role/name: $1/" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | kubectl apply -f -
}
account() {
        kubectl create serviceaccount millrace && kubectl create clusterrolebinding millrace --clusterrole=cluster-admin \
                --serviceaccount=default:millrace && kubectl create token millrace --duration=24h >"$scratch/token"
}
config() { # SERVER
        kubectl config view --raw -o json | jq --arg token "$scratch/token" --arg server "$1" '.users[0].user = {tokenFile: $token} |
                .clusters[0].cluster.server = $server' >"$scratch/millrace.conf"
}
check "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
check "the CRDs are established" established "$crds"/*.yaml
check "a ServiceAccount with a token is created for the daemon" account

# --- the server refuses all it does

refused_since() { [ "$(refusals)" -gt "$1" ]; }
config "$server"
daemon_config "$scratch/millrace.conf"
check "the daemon starts" daemon_up
check "a cluster is applied before the API server throttles" cluster calm
check "the first cluster's pod is created before the API server throttles" wait_for 30 "the pod" kubectl get pod calm-calm-0-0
check "a priority level limits the daemon to one request at a time" level 0 "{kind: ServiceAccount, serviceAccount: {name: millrace, namespace: default}}" "*"
sleep 3
before=$(refusals)
start=$(seconds)
check "three clusters are applied under the priority level" eval 'cluster one && cluster two && cluster three'
check "the API server rejects a request of the daemon under the priority level" wait_for 30 "a refusal" refused_since "$before"
for name in one two three; do
        check "the pod of cluster $name is created under the priority level" wait_for 120 "the pod" kubectl get pod "$name-$name-0-0"
done
check "the plan becomes empty under the priority level" wait_for 90 "the plan" is_settled
note "refused in $(since "$start") s: $(($(refusals) - before))"
check "the API server rejects at most 500 requests of the daemon" eval '[ "$(($(refusals) - before))" -le 500 ]'
check "no step fails under the priority level, except with status 429" no_step_failed_but "answers 429" cat "$scratch/log"
check "the daemon exits cleanly under the priority level" daemon_down

# --- something on the way refuses half

check "the priority level is removed" level_no_more
sleep 3
check "a certificate is issued for the proxy that refuses half of all requests" "$kube/kube" certificate "$MILLRACE_STACK" way /CN=way IP:127.0.0.1
share() { echo "$1 $2" >"$scratch/new" && mv "$scratch/new" "$scratch/share"; }
share 0.5 3
"$kube/refuse.py" "$server" "$pki" way "$scratch" 2>"$scratch/proxy.log" &
proxy=$!
check "the refusing proxy listens" wait_for 10 "its port" test -s "$scratch/port"
config "https://127.0.0.1:$(cat "$scratch/port")"
check "the daemon starts behind the refusing proxy" eval 'forget_steps; rm -f "$scratch/state.db"*; daemon_up'
check "the daemon finishes its first pass behind the refusing proxy" wait_for 120 "the first pass" is_logged "The first pass over"
check "a cluster is applied while the proxy refuses requests" cluster way
check "the cluster's pod is created while the proxy refuses requests" wait_for 200 "the pod" kubectl get pod way-way-0-0
check "the plan becomes empty while the proxy refuses requests" wait_for 120 "the plan" is_settled
total=$(wc -l <"$scratch/requests")
refused=$(grep -c ' 429 ' "$scratch/requests")
note "$total requests, $refused of them refused"
check "the proxy has refused at least 20 requests" eval '[ "$refused" -ge 20 ]'
# The same request, apart from how far a watch has come, is not made again before it may be.
early() { awk '{sub(/resourceVersion=[0-9]*/, ""); key = $3 " " $4} key in until && $1 < until[key] {print "after", $1 - until[key] + 2.9, "s:", $0} {delete until[key]}
        $2 == 429 {until[key] = $1 + 2.9}' "$scratch/requests"; }
check "the daemon retries no refused request before its Retry-After" prints_nothing early
most() { awk '{sec = int($1); n[sec]++} END {for (sec in n) if (n[sec] > most) most = n[sec]; print most}' "$scratch/requests"; }
note "in the worst second: $(most)"
check "the daemon sends the proxy at most 150 requests in any second" eval '[ "$(most)" -le 150 ]'
# Each kind has its own watch. While that of the pools is refused, the daemon sees a cluster without its pool.
failed_steps() { tail -n "+$told" "$scratch/log" | matching "a step failed" | matching -v -e later -e "the cluster has no nodes"; }
check "no step fails because of a refused request" prints_nothing failed_steps
check "the daemon exits cleanly behind the refusing proxy" daemon_down
