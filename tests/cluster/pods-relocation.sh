#!/bin/bash
# A cluster under load moves from a host into pods through a router, and back. The first attempt is undone, and the second loses its
# link. Java writes with SCRAM and librdkafka with a certificate. The router is imitated: tests/stack/kube/router.
# patience: 3600
package=$(dirname "$0")/../../packaging/build
MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$package")} || { echo "not ok 1 - the package builds"; exit 1; }
export MILLRACE_PACKAGE MILLRACE_VERSIONS=4.3.1 KAFKA_VERSION=4.3.1
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../worlds/clients.sh"

types=${MILLRACE_NODES_TYPES:-$("$kube/types" routing | xargs)}
export MILLRACE_NODES_TYPES=$types
nodes_up 1 4.3.1
platform=openshift domain=apps.example.com scenario=readers load_job=

# --- two daemons, and a network in which each side resolves and reaches the other

client() { with_etc "$scratch/resolv.conf" "$@"; }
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
daemon_up() {
        rm -f "$scratch/api.sock"
        unshare --mount sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$scratch/resolv.conf" \
                "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml" >>"$scratch/log" 2>&1 &
        daemon=$!
        wait_for 10 "the local API" test -S "$scratch/api.sock"
}
cut_link() { nft 'add table inet cut; add chain inet cut in { type filter hook prerouting priority -300; }; add rule inet cut in iifname way drop'; }

# SIDE is "host" or "pods".
ctl() { if [ "$1" = host ]; then h1 millctl "${@:2}"; else millctl "${@:2}"; fi; }   # SIDE ARGUMENT...
res() { if [ "$1" = host ]; then h1 millctl "${@:2}"; else kubectl "${@:2}"; fi; }   # SIDE ARGUMENT...
relocation() { ctl "$1" get kafka my-cluster -o json | jq -r ".status.relocation | $2"; } # SIDE FILTER
is_in() { relocation "$1" '"\(.phase): \(.message)"' | tee /dev/stderr | grep -qE "^($2):"; }
reaches() { wait_for 300 "the phase $2" is_in "$@" || { ctl "$1" describe kafka my-cluster | head -n 20 && false; }; } # SIDE PHASE
relocate() { # FROM COMMAND
        local there=--target
        [ "$1" = pods ] || there=--source
        client "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" relocate "$2" my-cluster "$there" "$MILLRACE_REPOSITORY/tests/stack/host exec h1"
}

resources() { # POOL FIRST-ID LISTENER-TYPE [ANNOTATIONS]
        local name="alternativeNames: [kafka.$domain]"
        [ "$3" != route ] || name="host: kafka.$domain"
        cat <<-YAML
	apiVersion: kafka.strimzi.io/v1
	kind: KafkaNodePool
	metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}, annotations: {strimzi.io/next-node-ids: "[$2-$(($2 + 2))]"}}
	spec:
	  replicas: 3
	  roles: [controller, broker]
	  jvmOptions: {-Xms: 64m, -Xmx: 256m, "-XX": {TieredStopAtLevel: 1}}
	  storage: {type: persistent-claim, size: 1Gi}
	  template: {pod: {terminationGracePeriodSeconds: 40}}
	---
	apiVersion: kafka.strimzi.io/v1
	kind: Kafka
	metadata: {name: my-cluster, annotations: {${4:-}}}
	spec:
	  kafka:
	    version: 4.3.1
	    authorization: {type: simple}
	    listeners:
	    - {name: mtls, port: 9093, type: $3, tls: true, authentication: {type: tls}, configuration: {bootstrap: {$name}}}
	    - {name: scram, port: 9094, type: $3, tls: true, authentication: {type: scram-sha-512}}
	    config: {default.replication.factor: 3, min.insync.replicas: 2, offsets.topic.num.partitions: 3}
	YAML
        tenant KafkaUser my-user "authentication: {type: tls}, $(may All "{resource: {type: group, name: readers}, operations: [All]}")"
        tenant KafkaUser ann "authentication: {type: scram-sha-512}, $(may All)"
        for topic in orders-java orders-c orders-read; do
                tenant KafkaTopic "$topic" "partitions: 3, replicas: 3"
        done
}
joins='millrace.io/join: "true"'
in_pods() { resources pods "$1" route "$joins, millrace.io/node-addresses: route" >"$spec"; } # FIRST-ID
brokers_are() { prints "$1" eval 'kcat -L -J -m 20 "${login[@]}" | jq -r "[.brokers[].id] | sort | join(\" \")"'; } # IDS
secret_of() { ctl "$1" get secret "$2" -o json | jq -r --arg key "$3" '.data[$key]' | base64 -d; } # SIDE NAME KEY
identity() { # SIDE
        ctl "$1" get kafka my-cluster -o json | jq -er .status.clusterId && ctl "$1" get kafkatopics -o json | jq -er '.items[].status.topicId' &&
                { secret_of "$1" my-cluster-cluster-ca-cert ca.crt && secret_of "$1" my-user user.crt && secret_of "$1" ann password; } | sha256sum
}
is_the_same() { wait_for 60 "the identity" prints "$before" identity "$1"; } # SIDE
writes_go_on() { load_goes_on && wait_for 60 "Java" eval "[ \"\$(producer acked h1)\" -gt $(($(producer acked h1) + 10)) ]"; }
remove_from_pods() { kubectl delete -f "$spec" --ignore-not-found --timeout=300s && kubectl delete pvc --all --timeout=120s && kubectl delete secret my-cluster-hand-over; }

stage_start() {
        # shellcheck disable=SC2086
        set_up "Routes" established $types
        set_up "the hosts of Routes" kubectl apply --server-side -f "$kube/routes.yaml"
        host_with_package h1
        set_up "a route between the host and the nodes" way
        set_up "DNS for the host and the pods" names_up
        router_up
        check "the daemon of the pods starts" eval 'daemon_config && daemon_up'
        resources old 0 internal | h1 millctl apply -f - >/dev/null
        check "the cluster becomes ready on the host" h1 millctl wait kafka/my-cluster kafkauser/{my-user,ann} kafkatopic/orders-{java,c,read} --timeout 10m ||
                bail "there is no cluster"
        before=$(identity host)
        keys=$(root_of h1)/root/keys
        mkdir "$keys"
        secret_of host my-cluster-cluster-ca-cert ca.crt >"$keys/ca.crt"
        for key in user.crt user.key; do secret_of host my-user $key >"$keys/$key"; done
        login=(-X security.protocol=ssl -X "ssl.ca.location=$keys/ca.crt" -X "ssl.certificate.location=$keys/user.crt" -X "ssl.key.location=$keys/user.key")
        bootstrap=h1:9093
        check "a group reads 30 messages" eval 'seq 30 | kcat -P -t orders-read "${login[@]}" && same 30 "$(group_read orders-read -e "${login[@]}" | wc -l)"'
        check "librdkafka writes with a certificate" load_start orders-c "${login[@]}"
        CREDENTIALS=/root/keys LOGIN=ann:$(secret_of host ann password) READ_FROM=h1:9093 DELIVERY_TIMEOUT=900000 \
                check "Java writes with SCRAM" producer start h1 h1:9094 orders-java 20
}

lists_all_blockers() {
        ! relocate host check 2>"$scratch/blockers" && cat "$scratch/blockers" && grep -q "both sides have the node id 2" "$scratch/blockers" &&
                grep -q "lacks the KafkaUser ann" "$scratch/blockers" && grep -q "the target cannot connect to h1:9091" "$scratch/blockers"
}
stage_check() {
        in_pods 2
        check "a target waits for its hand-over" eval 'kubectl apply -f "$spec" && kubectl delete kafkauser ann && reaches pods Waiting'
        h1 nft 'add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in iifname != lo tcp dport 9091 drop'
        check "relocate check lists a duplicate node id, a missing user and a closed port" wait_for 30 "the blockers" lists_all_blockers
        check "relocate check estimates the time of the copy" grep -E "The copy has [0-9.]+ .iB, and takes at least 1 min" "$scratch/blockers"
        h1 nft delete table inet test
        check "relocate check leaves no relocation in the source's status" same null "$(relocation host .)"
        check "the waiting target has no pod" are_none
        check "a waiting target can be deleted" kubectl delete -f "$spec" --ignore-not-found --timeout=120s
}

hand_over_to_pods() {
        in_pods 10
        kubectl apply -f "$spec" && wait_for 60 "the check" relocate host check && relocate host hand-over >"$scratch/hand-over.yaml" &&
                kubectl create -f "$scratch/hand-over.yaml"
}
holds_restart() { h1 millctl plan kafka my-cluster | grep -A1 "^restart" | contains "handed over"; }
stage_undo() {
        check "the host hands the cluster over" hand_over_to_pods || bail "there is no hand-over"
        check "the hand-over shows no key or password" lacks -e "PRIVATE KEY" -e "$(secret_of host ann password)" -- cat "$scratch/hand-over.yaml"
        check "all replicas move into pods" reaches pods AwaitingFinish || bail "the copy has not ended"
        check "a finish at the source points to the target" eval '! h1 millctl procedure finish kafka my-cluster 2>"$scratch/said" && contains "at the target" <"$scratch/said"'
        check "the writes go on after the copy" writes_go_on
        check "the frozen source holds a restart back" eval 'h1 millctl restart my-cluster-old-0 && wait_for 30 "the plan" holds_restart &&
                h1 millctl withdraw my-cluster-old-0'
        check "an undo gives the cluster back" eval 'kubectl annotate kafka my-cluster millrace.io/procedure=undo && reaches pods Returned && reaches host null'
        check "only the host's brokers are left after the undo" wait_for 60 "the brokers" brokers_are "0 1 2"
        check "the target can be deleted after the undo" remove_from_pods
        check "the undo keeps the cluster id, topic ids, CA and credentials" is_the_same host
        check "the writes go on after the undo" writes_go_on
        note "after the undo: longest gap $(producer gap h1) s for Java, longest wait $(longest_wait) s for librdkafka"
}

stage_into_pods() {
        check "the host hands the cluster over again" hand_over_to_pods || bail "there is no hand-over"
        check "the copy begins" reaches pods "Copying|AwaitingFinish"
        check "the link between the host and the pods is cut" cut_link
        check "the source's topics are deleted, and its daemon restarts" eval 'h1 millctl delete kafkatopic orders-java orders-c orders-read && h1 systemctl restart millraced'
        sleep 45
        nft delete table inet cut
        check "the copy ends when the link is back" reaches pods AwaitingFinish || bail "the copy has not ended"
        check "the writes go on when the link is back" writes_go_on
        check "the source's brokers run until the finish" wait_for 60 "the brokers" brokers_are "0 1 2 10 11 12"
        note "with the cut link: longest gap $(producer gap h1) s for Java, longest wait $(longest_wait) s for librdkafka"
        calm_since=$(date +%s)
        sed -i '/^slow/d' "$scratch/load.log"
        bootstrap=kafka.$domain:443
        check "the bootstrap name leads to the pods" brokers_are "0 1 2 10 11 12"
        check "a finish moves the quorum into pods" eval 'kubectl annotate kafka my-cluster millrace.io/procedure=finish && reaches pods "Joined|null" && reaches host Left' ||
                bail "the move has not ended"
        check "only the brokers in pods are left" brokers_are "10 11 12"
        check "the pods keep the cluster id, topic ids, CA and credentials" is_the_same pods
        check "the cluster settles in pods" settled 300
        check "the source can be deleted, and keeps its disks" eval 'h1 millctl delete kafka my-cluster && h1 millctl delete kafkanodepool old && h1 millctl delete kafkauser my-user ann &&
                same 3 "$(h1 millctl list retained | grep -c my-cluster-old)"'
        check "the writes go on in pods" writes_go_on
}

inner_routes() { kubectl get routes -o name | grep -cE -- '-(ctrl|repl)$'; }
restarts_for() { # ANNOTATION ROUTES
        local before
        before=$(uids)
        kubectl annotate kafka my-cluster "$1" && wait_for 300 "new pods" eval '[ "$(comm -12 <(uids) - <<<"$before" | wc -l)" = 0 ]' &&
                settled 300 && wait_for 30 "the Routes" eval "same $2 \"\$(inner_routes)\""
}
stage_addresses() {
        check "the pods restart without node-addresses, and their Routes are removed" restarts_for millrace.io/node-addresses- 0
        check "the writes go on after node-addresses is removed" writes_go_on
        check "the pods restart with node-addresses=route, and get six Routes" restarts_for millrace.io/node-addresses=route 6
}

hand_over_to_host() {
        ! relocate pods hand-over 2>"$scratch/advice" && eval "$(grep '^  kubectl annotate' "$scratch/advice")" && relocate pods hand-over | h1 millctl apply -f -
}
stage_back() {
        check "the retained disks on the host are deleted" eval 'for id in 0 1 2; do h1 millctl delete-data my-cluster-old-$id --yes || exit; done | cat'
        resources new 20 internal "$joins" | h1 millctl apply -f - >/dev/null
        check "relocate check passes for the move back to the host" wait_for 60 "the check" relocate pods check
        check "the pods hand the cluster over, with the annotation that millctl advises" hand_over_to_host || bail "there is no hand-over"
        check "millctl follows the copy to the host" h1 millctl procedure resume kafka my-cluster --timeout 20m
        check "millctl finishes the move to the host" h1 millctl procedure finish kafka my-cluster --timeout 20m
        bootstrap=h1:9093
        check "no pod is left after the move to the host" eval 'reaches pods Left && wait_for 60 "the pods" are_none'
        check "only the host's new brokers are left" brokers_are "20 21 22"
        check "the host keeps the cluster id, topic ids, CA and credentials" is_the_same host
        check "the writes go on after the move back to the host" writes_go_on
}

stage_end() {
        note "after the cut: longest gap $(producer gap h1 "${calm_since:-0}") s for Java"
        check "the consumer group resumes from its offsets after the moves" eval 'seq 5 | kcat -P -t orders-read "${login[@]}" && same 5 "$(group_read orders-read -e "${login[@]}" | wc -l)"'
        load_stop
        producer stop h1
        check "Java has lost no message, and no write failed" producer report h1
        sed 's/^/# /' "$scratch/check"
        check "the daemon of the pods exits cleanly" daemon_down
}

for stage in ${MILLRACE_STAGES:-start check undo into_pods addresses back end}; do
        "stage_$stage"
done
