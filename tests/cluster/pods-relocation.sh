#!/bin/bash
# A cluster under load moves from a host into pods with the commands of relocate.md, and loses the link between them on the way.
# stack/kube/router imitates the router. The simulator has the undo and the other directions.
# level: gate-kubernetes
# patience: 3000
# alone: six nodes, two daemons and the clients take both processors, and a starved daemon gets no fresh view
# The world has no network, so the package and the types come first.
MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$(dirname "$0")/../../packaging/build")} || { echo "not ok 1 - the package builds" && exit 1; }
export MILLRACE_PACKAGE MILLRACE_NODES_TYPES=${MILLRACE_NODES_TYPES:-$("$(dirname "$0")/../stack/kube/types" routing | xargs)}
. "$(dirname "$0")/../worlds/pods.sh"

platform=openshift domain=apps.example.com scenario=readers

# --- two daemons, and a network in which each side resolves and reaches the other

names_up() {
        echo "nameserver 10.220.0.10" | tee "$scratch/resolv.conf" | h1 sh -c 'rm -f /etc/resolv.conf; cat >/etc/resolv.conf' &&
                kubectl -n kube-system get configmap dns -o json | jq --arg more "errors
                        template IN A $domain {
                                answer \"{{ .Name }} 60 IN A 10.200.0.1\"
                        }
                        template IN AAAA $domain
                        hosts {
                                $(host address h1) h1
                                fallthrough
                        }" '.data.Corefile |= sub("errors"; $more)' | kubectl replace -f - &&
                kubectl -n kube-system delete pods -l k8s-app=dns --grace-period=1 && wait_for 60 "the names" h1 getent hosts "a.$domain"
}
router_up() {
        "$kube/router" "$domain" 10.200.0.1 >"$scratch/asked" 2>"$scratch/router" &
        at_exit "kill $!"
}
cut_link() { nft 'add table inet cut; add chain inet cut in { type filter hook prerouting priority -300; }; add rule inet cut in iifname way drop'; }

# SIDE is "host" or "pods".
at() { if [ "$1" = host ]; then h1 millctl "${@:2}"; else millctl "${@:2}"; fi; } # SIDE ARGUMENT...
relocation() { at "$1" get kafka my-cluster -o json | jq -r ".status.relocation | $2"; } # SIDE FILTER
is_in() { relocation pods '"\(.phase): \(.message)"' | tee /dev/stderr | grep -qE "^($1):"; }
reaches() { wait_for 300 "the phase $1" is_in "$1"; } # PHASE
# The daemon runs in no pod here, so this kubectl imitates exec.
install /dev/stdin "$scratch/kubectl" <<-SH
	#!/bin/sh
	[ "\$1" != exec ] || exec "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" relocation-step
	exec kubectl "\$@"
SH
relocate() { # COMMAND [OPTION...]
        client "$MILLRACE_BUILD/millctl" relocate "$1" my-cluster --timeout 15m "${@:2}" --source "$MILLRACE_REPOSITORY/tests/stack/host exec h1" \
                --target "$scratch/kubectl exec --kubeconfig $KUBECONFIG -i -n millrace deploy/millrace --" -n default --target-namespace default
}

rights="authorization: {type: simple, acls: [{resource: {type: topic, name: '*'}, operations: [All]}, {resource: {type: group, name: '*'}, operations: [All]}]}"
chosen='{apiVersion: v1, kind: Secret, metadata: {name: chosen}, stringData: {password: of-bob}}'
listeners="{name: mtls, port: 9093, type: internal, tls: true, authentication: {type: tls}, configuration: {bootstrap: {alternativeNames: [kafka.$domain]}}},
        {name: scram, port: 9094, type: internal, tls: true, authentication: {type: scram-sha-512}}"
resources() {
        pool dual 3 "controller, broker" "type: persistent-claim, size: 1Gi"
        kafka_resource "default.replication.factor: 3, min.insync.replicas: 2" "authorization: {type: simple}"
        resource KafkaUser my-user "authentication: {type: tls}, $rights"
        resource KafkaUser ann "authentication: {type: scram-sha-512}, $rights"
        resource KafkaUser bob "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: chosen, key: password}}}}"
        printf '%s\n' --- "$chosen"
        for name in load words read; do resource KafkaTopic "$name" "partitions: 3, replicas: 3"; done
}
apply_export() { relocate export --network "$1" | sed "${2:-}" >"$spec" && kubectl apply -f "$spec"; } # NETWORK [SED]
# Of the leaders or the preferred leaders: how many brokers have any, and whether their counts differ by at most one.
spread() { kcat -L -J -m 20 "${login[@]}" | jq -r "[.topics[].partitions[] | $1] | group_by(.) | map(length) | debug | \"\(length) \(max - min <= 1)\""; }
are_leaders_level() { prints "3 true" spread '.replicas[0].id' && wait_for 90 "the leaders" prints "3 true" spread .leader; }
broker_ids() { kcat -L -J -m 20 "${login[@]}" | jq -r '[.brokers[].id] | sort | join(" ")'; }
secret_of() { at "$1" get secret "$2" -o json | jq -r --arg key "$3" '.data[$key]' | base64 -d; } # SIDE NAME KEY
identity() { # SIDE
        at "$1" get kafka my-cluster -o json | jq -er .status.clusterId && at "$1" get kafkatopics -o json | jq -er '.items[].status.topicId' &&
                { secret_of "$1" my-cluster-cluster-ca-cert ca.crt && secret_of "$1" my-user user.crt && secret_of "$1" ann password; } | sha256sum
}
group_takes() { seq "$1" | kcat -P -t read "${login[@]}" && prints "$1" count_of '' group_read read -e "${login[@]}"; } # NUMBER
java_tool() { client java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" "$@"; }
has_blockers() { # TEXT...
        local text
        for text; do refuses "$text" relocate check || return; done
}
is_host_empty() {
        local kind
        for kind in kafkas kafkanodepools kafkatopics kafkausers; do at host get $kind -o json | jq -e '.items == []' || return; done
        at host list retained | prints_nothing matching my-cluster
}

# --- a cluster on the host

machines_up
# shellcheck disable=SC2086 # a list of files
set_up "Routes" established $MILLRACE_NODES_TYPES
set_up "the hosts of Routes" kubectl apply --server-side -f "$kube/routes.yaml"
host_with_package h1
set_up "a route between the host and the nodes" way
set_up "DNS for the host and the pods" names_up
router_up
must "the daemon of the pods starts" eval 'pods_config && daemon_up'
must "the cluster becomes ready on the host" eval 'resources | at host apply -f - &&
        at host wait kafka/my-cluster kafkauser/{my-user,ann} kafkatopic/{load,words,read} --timeout 10m'
before=$(identity host) password=$(secret_of host ann password) bootstrap=h1:9093
secret_of host my-cluster-cluster-ca-cert ca.crt >"$scratch/ca.crt"
for key in user.crt user.key; do secret_of host my-user $key >"$scratch/$key"; done
login=(-X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt" -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key")
check "a group reads 30 messages" group_takes 30
must "the load starts, with a certificate" load_start load "${login[@]}"

# --- a target that cannot take the cluster

check "a target waits for its hand-over" eval 'apply_export routable s/10-19/2-4/ && kubectl delete kafkauser ann && reaches Waiting'
check "relocate check names a duplicate node id, a missing user and password, and unknown names" wait_for 30 "the blockers" has_blockers \
        "both sides have the node id 2" "lacks the KafkaUser ann" "lacks the password in the Secret chosen" "the source will not resolve my-cluster-dual-"
check "the check leaves no relocation in the source's status" prints null relocation host .
check "the waiting target has no pod" are_none
must "the waiting target can be deleted" kubectl delete -f "$spec" --ignore-not-found --timeout=240s

# --- the move

must "the export is applied, and passes the check" eval 'kubectl apply -f - <<<"$chosen" && apply_export route && wait_for 120 "the check" relocate check'
must "the move starts" relocate start --no-wait
check "the hand-over shows no key or password" lacks -e "PRIVATE KEY" -e "$password" -- \
        eval 'kubectl get secret my-cluster-hand-over -o json | jq -r ".data[] | @base64d"'
must "the copy begins" reaches "Copying|AwaitingFinish"
set_up "a cut link" cut_link
# Kafka's sessions end meanwhile.
sleep 20
check "the source's topics are deleted, and its daemon restarts" eval 'at host delete kafkatopic load words read && h1 systemctl restart millraced'
nft delete table inet cut
must "the copy ends when the link is back" says "All replicas are at the target" relocate start
check "the writes go on" load_goes_on
check "the source's brokers run until the finish" wait_for 60 "the brokers" prints "0 1 2 10 11 12" broker_ids
bootstrap=kafka.$domain:443
check "the bootstrap name leads to the pods" prints "0 1 2 10 11 12" broker_ids

check "a clean-up before the finish is refused" refuses "no move to the target has finished" relocate clean-up --yes
must "the move finishes, and the clean-up ends" eval 'annotate kafka my-cluster millrace.io/procedure=finish && relocate clean-up --yes'
check "the source's disks stay" says "claim data-my-cluster-dual" relocate delete-data --dry-run
check "nothing is left on the host when they are deleted" eval 'relocate delete-data --yes && wait_for 60 "the claims" is_host_empty'
check "the target has no hand-over" is_absent kubectl get secret my-cluster-hand-over
check "the target settles" settled
check "only the target's brokers are left" wait_for 60 "the brokers" prints "10 11 12" broker_ids
check "the leaders are level" are_leaders_level
check "the cluster id, topic ids, CA and credentials stay" wait_for 60 "the identity" prints "$before" identity pods
check "the group goes on from its offsets" group_takes 5
check "a password of the host works in the pods" scram_passes java_tool "$(status 'listeners[] | select(.name == "scram").bootstrapServers')" words "$scratch/ca.crt" ann "$password"
load_stop
check "the daemon of the pods ends cleanly" daemon_down
