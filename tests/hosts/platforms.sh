#!/bin/bash
# One daemon, as a service of a host with the rights of packaging/kubernetes and a kubeconfig, serves that host and a cluster:
# each has resources of its own and is put right, also while the API server of the other is away.
# level: gate-hosts
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"

export MILLRACE_KUBE_ADDRESS=10.77.0.1
kube=$MILLRACE_REPOSITORY/tests/stack/kube
within=(ip netns exec "millrace_$MILLRACE_STACK")

# Modules come over the network, which a host's has no way to.
"$kube/../programs" >"$scratch/kube" || bail "Kubernetes is not installed"
world_up
at_exit '"$kube/kube" down "$MILLRACE_STACK"'
"${within[@]}" "$kube/kube" up "$MILLRACE_STACK" || bail "the API server does not start"
"${within[@]}" "$kube/kube" manage "$MILLRACE_STACK"
eval "$("$kube/kube" env "$MILLRACE_STACK")"
kubectl() { "${within[@]}" kubectl "$@"; }
away() { "${within[@]}" "$kube/kube" away "$MILLRACE_STACK"; }
back() { "${within[@]}" "$kube/kube" back "$MILLRACE_STACK"; }

# What an administrator of the cluster does for one who has the host: rights in a namespace, and a kubeconfig.
give_rights() {
        kubectl create namespace kafka &&
                kubectl apply -n kafka -f "$MILLRACE_REPOSITORY/packaging/kubernetes/daemon/rights.yaml" &&
                kubectl create rolebinding host -n kafka --role=millrace --user=h1
}
give_kubeconfig() {
        local to=$(root_of h1)/etc/millrace from=/run/millrace-kube/$MILLRACE_STACK
        "$kube/kube" certificate "$MILLRACE_STACK" h1 /CN=h1 || return
        cp "$from/pki/ca.crt" "$from/pki/h1.crt" "$from/pki/h1.key" "$to"
        sed "s|$from/pki/|/etc/millrace/|g" "$from/h1.conf" >"$to/kubeconfig"
        h1 sh -c 'cd /etc/millrace && chgrp millrace ca.crt h1.crt h1.key kubeconfig && chmod 640 ca.crt h1.crt h1.key kubeconfig'
}
serve_both() {
        setting "platforms:" "- name: cluster" "  platform: kubernetes" '  state: ":memory:"' "  platform_config:" \
                "    kubeconfig: /etc/millrace/kubeconfig" "    namespaces: [kafka]" \
                "    lease: {namespace: kafka, identity: h1, duration_seconds: 10, renew_deadline_seconds: 8, retry_period_seconds: 1}"
        h1 systemctl restart millraced
}
crds() { kubectl apply --server-side -f "$MILLRACE_REPOSITORY/packaging/kubernetes/crds"; }
other() { ctl --socket /run/millrace/cluster.sock "$@"; }
set_is_there() { kubectl get -n kafka statefulset my-cluster-dual-role-0; }
set_has() { kubectl get -n kafka statefulset my-cluster-dual-role-0 -o json | jq -e "$1"; } # FILTER
edited() { h1 sh -c 'echo "# edited" >>/etc/millrace/nodes/my-cluster-kafka-0/server.properties'; }
repaired() { lacks "^# edited" -- h1 cat /etc/millrace/nodes/my-cluster-kafka-0/server.properties; }
kinds() { "$@" get kafka -A -o json | jq -c '[.items[].metadata | .namespace + "/" + .name]'; }

check "the CRDs are applied" crds
check "the host's user gets a Role in the namespace kafka" give_rights
check "the host gets a kubeconfig" give_kubeconfig
check "the daemon restarts with Kubernetes as a second platform" serve_both
check "a cluster is applied on the host" ctl apply -f - < <(example kafka-single)
kubectl apply -n kafka -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$scratch/applied" || note "$(cat "$scratch/applied")"
check "the cluster of the host becomes ready" ctl wait kafka/my-cluster --timeout=4m
check "the cluster on Kubernetes gets its StatefulSet" wait_for 30 "the set" set_is_there
check "the host's socket lists only the cluster on the host" same '["default/my-cluster"]' "$(kinds ctl)"
check "the Kubernetes platform's socket lists only the cluster on Kubernetes" same '["kafka/my-cluster"]' "$(kinds other)"
check "the Kafka resource on Kubernetes gets status conditions" wait_for 20 "the status" eval "kubectl get -n kafka kafka my-cluster -o json | jq -e '.status.conditions'"
check "the daemon runs as the user millrace" same millrace "$(h1 ps -o user= -p "$(h1 systemctl show -P MainPID millraced)")"
check "the daemon's journal has no forbidden request" lacks -i forbidden -- h1 journalctl -q -u millraced -o cat
before=$(all_pids)

check "server.properties is edited on the host" edited
check "the StatefulSet's image is edited on Kubernetes" kubectl patch -n kafka statefulset my-cluster-dual-role-0 --type=json -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "other"}]'
check "the edit of server.properties on the host is reverted" wait_for 30 "the file" repaired
check "the edit of the StatefulSet's image is reverted" wait_for 30 "the set" set_has '.spec.template.spec.containers[0].image != "other"'

daemon=$(h1 systemctl show -P MainPID millraced)
check "the API server goes away" away
check "server.properties is edited while the API server is away" edited
check "the edit on the host is reverted while the API server is away" wait_for 30 "the file" repaired
check "a spec change is applied on the host while the API server is away" ctl apply -f - < <(example kafka-single | sed "s/^    config:/&\n      log.retention.ms: 3600000000/")
check "the host's plan becomes empty while the API server is away" wait_for 60 "the plan" eval 'ctl plan kafka my-cluster | contains "Nothing to do"'
is_opened_again() { h1 journalctl -u millraced -o cat | grep -F "kubernetes is closed and opened again"; }
check "the daemon logs that it reopens the Kubernetes platform during the outage" wait_for 30 "the log" is_opened_again
check "the API server is back" back
kubectl delete -n kafka statefulset my-cluster-dual-role-0 >/dev/null
check "a StatefulSet deleted after the outage is recreated" wait_for 60 "the set" set_is_there
check "the daemon's process survives the outage of the API server" same "$daemon" "$(h1 systemctl show -P MainPID millraced)"

check "the daemon's unit restarts" h1 systemctl restart millraced
check "the host's plan is empty after the daemon's restart" wait_for 30 "the plan" eval 'ctl plan kafka my-cluster | contains "Nothing to do"'
check "the restarted daemon lists the cluster on Kubernetes" wait_for 30 "the other" eval '[ "$(kinds other)" = "[\"kafka/my-cluster\"]" ]'
check "the host's broker and ZooKeeper were never restarted" same "$before" "$(all_pids)"

setting "- {name: typo, platform: kubernetes, state: \":memory:\", platform_config: {namespace_selektor: a=b}}"
check "a typo in the settings of a platform is found before a reload" h1 sh -c 'millraced --check 2>&1 | grep -F "platforms[1].platform_config.namespace_selektor: there is no such field; did you mean namespace_selector?"'
setting "- {name: cluster, platform: openshift}"
h1 systemctl reload millraced 2>/dev/null
check "millraced --check reports a duplicate platform name with its path" h1 sh -c 'millraced --check 2>&1 | grep -F "platforms[2].name: there is another cluster"'
