#!/bin/bash
# The daemon loses rights, in one namespace of two and then for all. It writes nothing because of that, and goes on when they return.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

export MILLRACE_KUBE_AUDIT=yes
server_up
at_exit all_down
node=my-cluster-dual-role-0
soon() { wait_for 30 "$1" "$@"; }

apply() { kubectl apply -n "$1" -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"; } # NAMESPACE
bind() { kubectl create rolebinding main -n "$1" --clusterrole=millrace --user=main; }          # NAMESPACE
is_settled() { "$MILLRACE_BUILD/millctl" --socket "$scratch/main/api.sock" plan -n "$1" | contains "Nothing to do"; } # NAMESPACE
has_alias() { kubectl get -n "$1" "endpointslice/$node-alias-ipv4" "sts/$node"; } # NAMESPACE
conditions() { kubectl get -n "$1" kafka my-cluster -o json | jq -r '.status.conditions[] | "\(.reason) \(.message)"'; } # NAMESPACE
status_says() { conditions "$1" | contains "$2"; } # NAMESPACE TEXT
moment() { date -u +%Y-%m-%dT%H:%M:%S.%6NZ; }
# What the daemon has tried to change, except for statuses, Events and the Service that this test deletes.
writes() { # SINCE
        jq -r --arg since "$1" 'select(.user.username == "main" and .requestReceivedTimestamp > $since and
                (.verb | IN("create", "update", "patch", "delete")) and .objectRef.resource != "events" and .objectRef.subresource != "status" and
                .objectRef.name != "my-cluster-kafka-bootstrap") | "\(.verb) \(.objectRef.namespace) \(.objectRef.resource)/\(.objectRef.name)"' \
                "$directory/audit.log"
}
repairs() { kubectl delete -n "$1" svc/my-cluster-kafka-bootstrap && soon kubectl get -n "$1" svc/my-cluster-kafka-bootstrap; } # NAMESPACE
# The server checks rights only when a watch begins.
with_cuts() {
        mode main cut 1
        soon "$@"
        local r=$?
        mode main pass
        return "$r"
}
without() { # RESOURCE
        jq --arg it "$1" '(.items[] | select(.metadata.name == "millrace") | .rules) |=
                (map(.resources -= [$it]) | map(select(.resources != [])))' "$scratch/rights" | kubectl apply -f -
}
restart() { down main; forget main; up main; }

must "the control plane is ready" eval 'established "$crds"/*.yaml && "$kube/kube" manage "$MILLRACE_STACK"'
for ns in east west late; do kubectl create namespace "$ns" >/dev/null; done
prepare main "[east, west, late]" "aliases: true" nobodies
must "a daemon starts with a RoleBinding in two of its three namespaces" eval 'rights >"$scratch/rights" && kubectl apply -f "$scratch/rights" &&
        bind east && bind west && up main'
must "new clusters get aliases while a third namespace is forbidden" eval 'apply east && apply west && soon has_alias east && soon has_alias west'
check "a cluster gets aliases in a namespace that has just opened" eval 'apply late && bind late && soon has_alias late'
must "the plans are empty" soon eval 'is_settled east && is_settled west && is_settled late'
sleep 2
start=$(moment)

# --- one namespace

check "the loss of the RoleBinding in west is noticed" eval 'kubectl delete rolebinding main -n west &&
        with_cuts grep -q "Cannot observe namespace west" "$scratch/main/log"'
check "a Service in east is restored while west is forbidden" eval 'sleep 3; repairs east'
check "the cluster in east has no warning about rights" lacks Unreadable -- conditions east
check "a restarted daemon restores a Service in east while west is forbidden" eval 'restart && repairs east'
check "a Service in west is restored when its RoleBinding is back" eval 'bind west && repairs west'
check "the cluster in west has no warning about rights" soon lacks Unreadable -- conditions west
check "the loss of a namespace has caused no write" prints_nothing writes "$start"

# --- one kind

check "the status names the lost right to list EndpointSlices" eval 'without endpointslices && with_cuts status_says east "list and watch endpointslices"'
check "a Service is restored while EndpointSlices are forbidden" repairs east
check "the plan is empty while EndpointSlices are forbidden" soon is_settled east
check "the warning goes when the right is back" eval 'kubectl apply -f "$scratch/rights" && soon lacks Unreadable -- conditions east'
check "a daemon that starts without that right warns too" eval 'without endpointslices && restart && soon status_says east "may not read EndpointSlices"'
check "the loss of EndpointSlices has caused no write" prints_nothing writes "$start"

# The daemon's store is in memory, so each start knows only what it may read.
for resource in kafkanodepools persistentvolumeclaims secrets statefulsets pods networkpolicies; do
        start=$(moment)
        check "a daemon that may not list $resource says so" eval 'down main; without $resource && restart &&
                soon eval "news main | grep \"Cannot observe.*$resource\""'
        check "the daemon goes on when it may list $resource" eval 'kubectl apply -f "$scratch/rights" && repairs east'
        check "the loss of $resource has caused no write" prints_nothing writes "$start"
done
