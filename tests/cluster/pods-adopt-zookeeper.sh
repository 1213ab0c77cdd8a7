#!/bin/bash
# A cluster of Strimzi 0.45 with three ZooKeeper members is adopted under counting clients. It goes back once from a mixed ensemble.
# After the finish it rolls, and migrates to KRaft. MILLRACE_SHAPE=0.45-zookeeper-pools starts with a node pool.
# patience: 5400
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/strimzi-live-lib.sh"
. "$(dirname "$0")/adoption-lib.sh"

nodes_up 1 strimzi-3.9.1

explain() {
        millctl describe kafka my-cluster
        kubectl logs -l strimzi.io/pool-name=controller --tail=-1 | grep -E "Migration|Registration|ZooKeeper" | tail -n 60
}
members() { kubectl get pods -l "strimzi.io/name=my-cluster-zookeeper${1:+,app.kubernetes.io/managed-by=$1}" -o json | jq -er '.items[].status.podIP'; } # MANAGER, or "" for all
modes() {
        local address
        for address in $(members ""); do
                echo srvr | timeout 20 openssl s_client -quiet -connect "$address:2181" -cert "$scratch/cluster-operator.crt" \
                        -key "$scratch/cluster-operator.key" 2>/dev/null
        done | sed -n 's/^Mode: //p' | sort | xargs
}
all_serve() { wait_for 120 "the ensemble" slowly prints "follower follower leader" modes; }
# Without the request, no further node is taken.
mix() { request kafka/my-cluster =start && wait_for 300 "a member" slowly members millrace && request kafka/my-cluster - && all_serve; }
restart_old_members() {
        local pod pods
        pods=$(kubectl get pods -l strimzi.io/controller-name=my-cluster-zookeeper -o name | grep .) || return
        for pod in $pods; do kubectl delete "$pod" && all_serve || return; done
}
addresses() { kubectl get services -o json | jq -c '.items[] | select(.metadata.name | endswith("-alias") | not).spec | [.clusterIP, .ports[].nodePort // empty]'; }
is_unchanged() { { identity && addresses; } | diff "$scratch/before" -; }
answers_outside() {
        local port ports
        ports=$(kubectl get services -o 'jsonpath={..nodePort}' | grep .) || return
        for port in $ports; do in_clients "kcat -L -m 30 -b $(kubectl get pod clients -o 'jsonpath={.status.hostIP}'):$port" | contains "3 brokers" || return; done
}
add_pool() { # NAME REPLICAS ROLE
        kubectl get kafka my-cluster -o json | jq --arg name "$1" --argjson n "$2" --arg role "$3" '{apiVersion, kind: "KafkaNodePool",
                metadata: {$name, labels: {"strimzi.io/cluster": "my-cluster"}}, spec: {replicas: $n, roles: [$role],
                jvmOptions: .spec.zookeeper.jvmOptions, storage: (.spec.kafka.storage // .spec.zookeeper.storage)}}' | kubectl create -f -
}
add_pools() {
        { kubectl get kafkanodepool dual || add_pool kafka 3 broker; } && kubectl annotate --overwrite kafka my-cluster strimzi.io/node-pools=enabled &&
                settled && add_pool controller 1 controller
}
migrate() { # VALUE STATE
        kubectl annotate --overwrite kafka my-cluster "strimzi.io/kraft=$1" &&
                kubectl wait kafka/my-cluster "--for=jsonpath={.status.kafkaMetadataState}=$2" --timeout=1800s
}

must "Strimzi runs a cluster with ZooKeeper" strimzi_up "${MILLRACE_SHAPE:-0.45-zookeeper}"
must "clients count over mTLS and SCRAM" eval 'counting_begin && { identity && addresses; } >"$scratch/before"'
"$kube/kube" certificate "$MILLRACE_STACK" daemon /CN=daemon
must "the daemon starts beside Strimzi" eval 'give daemon && KUBECONFIG=$directory/daemon.conf daemon_config && daemon_up'
check "the cluster passes the inspection" eval 'request kafka/my-cluster =inspect && gets_event my-cluster TakeOverPossible "nothing blocks its adoption"'

must "a ZooKeeper member of millrace joins those of Strimzi" mix
must "each of Strimzi's members joins the mixed ensemble after a restart" restart_old_members
must "undo hands the mixed cluster back to Strimzi" eval 'request kafka/my-cluster =undo && ends 300 && is_released && strimzi_is_ready && all_serve'
check "the undo keeps ids, offsets, credentials and addresses" eval 'is_unchanged && counting_goes_on'

must "all nodes are adopted" eval 'request kafka/my-cluster =start && reaches Adopted 600'
check "the topic and the users become ready" wait_for 60 "the finalizers" slowly eval 'finalizers | contains millrace.io/user &&
        kubectl wait --for=condition=Ready kafkatopic/orders kafkauser/my-user kafkauser/ann'
check "each node port leads to its broker" answers_outside
must "the adoption finishes" eval 'strimzi_scale 0 && request kafka/my-cluster =finish && ends 120'
check "the keys that Strimzi's nodes shared are deleted" prints_nothing kubectl get secrets my-cluster-{kafka-brokers,zookeeper-nodes} --ignore-not-found
must "a roll closes the control plane port" eval 'settled 300 && lacks 9090 -- kubectl get pods -o "jsonpath={..containerPort}"'
check "the adoption keeps ids, offsets, credentials and addresses" is_unchanged

must "the cluster migrates to KRaft" eval 'add_pools && migrate migration KRaftPostMigration && migrate enabled KRaft'
check "no send has failed, and no message is lost" counting_end
note "$(xargs <"$scratch/check")"
# A budget may refuse an eviction for a moment, as in any roll.
check "the log has no error but refused evictions" prints_nothing eval 'errors | sed "/disruption budget/d"'
check "the daemon stops" daemon_down
