#!/bin/bash
# The daemon loses rights, in one namespace and then for one kind. It writes nothing because of that, and goes on when they return.
# Then lists of namespaces and selectors choose what it follows, and it leaves the rest alone.
# level: gate-kubernetes
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"

node=my-cluster-dual-role-0 service=svc/my-cluster-kafka-bootstrap
daemon_state=:memory:

add_cluster() { kubectl apply -n "$1" -f "$single_node"; }                                        # NAMESPACE
bind_role() { kubectl create rolebinding daemon -n "$1" --clusterrole=millrace --user=daemon; } # NAMESPACE
has_no_plan() { millctl plan -n "$1" | contains "Nothing to do"; }                                # NAMESPACE
has_alias() { kubectl get -n "$1" "endpointslice/$node-alias-ipv4" "sts/$node"; }                 # NAMESPACE
# Except for the Service that this script deletes.
writes() { audited_writes daemon "$start" | matching -v "services/${service#*/} "; }
repairs() { comes_back "$service" -n "$1"; } # NAMESPACE
# The server checks rights only when a watch begins.
with_cuts() { # CMD...
        local status=0
        proxy_mode cut 1
        soon "$@" || status=$?
        proxy_mode pass
        return "$status"
}
without() { # RESOURCE
        jq --arg it "$1" '(.items[] | select(.metadata.name == "millrace") | .rules) |=
                (map(.resources -= [$it]) | map(select(.resources != [])))' "$scratch/rights" | kubectl apply -f -
}
with_all() { kubectl apply -f "$scratch/rights"; }
restart() { daemon_down && forget_steps && daemon_up; }

control_plane_up
for ns in east west late; do set_up "the namespace $ns" kubectl create namespace $ns; done
must "a daemon starts with a RoleBinding in two of its three namespaces" eval 'grant_installed_rights &&
        kubectl delete clusterrolebinding daemon{,-adoption,-machines} && bind_role east && bind_role west && proxy_up "$directory/daemon.conf" &&
        daemon_config "$scratch/proxy.conf" "namespaces: [east, west, late], aliases: true" && daemon_up'
must "new clusters get aliases while a third namespace is forbidden" eval 'add_cluster east && add_cluster west && soon has_alias east && soon has_alias west'
check "a cluster gets aliases in a namespace that has just opened" eval 'add_cluster late && bind_role late && soon has_alias late'
must "the plans are empty" eval 'another_pass && soon has_no_plan east && soon has_no_plan west && soon has_no_plan late'
start=$(audit_time)

# --- one namespace

check "the loss of the RoleBinding in west is noticed" eval 'kubectl delete rolebinding daemon -n west && with_cuts is_logged "Cannot observe namespace west"'
check "a Service in east is restored while west is forbidden" repairs east
check "the cluster in east has no warning about rights" soon lacks Unreadable -- conditions_of kafka/my-cluster -n east
check "a restarted daemon restores a Service in east while west is forbidden" eval 'restart && repairs east'
check "a Service in west is restored when its RoleBinding is back" eval 'bind_role west && repairs west'
check "the cluster in west has no warning about rights" soon lacks Unreadable -- conditions_of kafka/my-cluster -n west
check "the loss of a namespace has caused no write" prints_nothing writes

# --- one kind

check "the status names the lost right to list EndpointSlices" eval 'without endpointslices &&
        with_cuts status_has kafka/my-cluster "list and watch endpointslices" -n east'
check "a Service is restored while EndpointSlices are forbidden" repairs east
check "the warning goes when the right is back" eval 'with_all && soon lacks Unreadable -- conditions_of kafka/my-cluster -n east'
check "the loss of EndpointSlices has caused no write" prints_nothing writes

# Each start knows only what it may read.
for kind in kafkanodepools persistentvolumeclaims secrets statefulsets; do
        start=$(audit_time)
        check "a daemon that may not list $kind says so" eval 'daemon_down && without $kind && restart && soon eval "recent_log | grep \"Cannot observe.*$kind\""'
        check "the daemon goes on when it may list $kind" eval 'with_all && repairs east'
        check "the loss of $kind has caused no write" prints_nothing writes
done

check "a Service is restored without the right to write Events" eval 'without events && merge "cm/$node" "{\"data\": {\"server.properties\": \"a\"}}" -n east &&
        soon is_logged "Events cannot be written" && repairs east && with_all'
check "a node port without rights for machines gets its node, and advice" eval 'sed "s/my-cluster/outward/; s/dual-role/outward/; s/type: internal/type: nodeport/" \
        "$single_node" | kubectl apply -n east -f - && soon kubectl get -n east sts/outward-outward-0 &&
        soon status_has kafka/outward "bind the ClusterRole millrace-machine-reader" -n east'

# --- what the daemon follows. It has a state file here, so it remembers what it has followed.

daemon_state=
sets() { kubectl get sts,cm,svc -A -l app.kubernetes.io/managed-by=millrace -o json | jq -r '.items[].metadata | "\(.name) \(.uid) \(.generation)"'; }
is_followed() { millctl get kafka my-cluster -n "$1"; } # NAMESPACE
follow() { daemon_config "$directory/daemon.conf" "$1" && restart; } # SETTINGS
stays_deleted() { kubectl delete -n "$1" "$service" && another_pass && repairs "$2" && is_absent kubectl get -n "$1" "$service"; } # NAMESPACE A-FOLLOWED-ONE
may_choose() {
        kubectl create clusterrole millrace-namespaces --verb=get,list,watch --resource=namespaces &&
                kubectl create clusterrolebinding millrace-namespaces --clusterrole=millrace-namespaces --user=daemon
}

must "a daemon follows two namespaces" eval 'kubectl create clusterrolebinding daemon --clusterrole=millrace --user=daemon &&
        follow "namespaces: [east, west]" && first_pass_ends && is_followed west'
check "it does not follow a third" is_absent is_followed late
before=$(sets)
check "a namespace that leaves the list is forgotten" eval 'follow "namespaces: [east]" && soon is_absent is_followed west'
check "the objects of that namespace stay" eval 'first_pass_ends && another_pass && prints "$before" sets'
check "a cluster that does not match a selector is forgotten" eval 'follow "selector: team=a" && soon is_absent is_followed east'
check "a cluster that gets the label is followed" eval 'kubectl label -n late kafka my-cluster team=a && soon is_followed late'
check "the objects of the other clusters stay" eval 'another_pass && prints "$before" sets'

check "a selector of namespaces needs the right to read them" eval 'follow "namespace_selector: kafka=managed" && soon is_logged "namespaces cannot be watched"'
check "with that right, the daemon follows a labelled namespace" eval 'may_choose && kubectl label namespace east kafka=managed && soon is_followed east'
check "it leaves a namespace without the label alone" eval 'is_absent is_followed west && stays_deleted west east'
check "it repairs that namespace once it has the label" eval 'kubectl label namespace west kafka=managed && soon kubectl get -n west "$service"'
check "it leaves a namespace alone that loses the label" eval 'kubectl label namespace east kafka- && soon is_absent is_followed east && stays_deleted east west'
check "the daemon ends cleanly" daemon_down
