#!/bin/bash
# A cluster under load moves from a host into pods, into other pods, and back, with the commands of relocate.md. The first attempt
# is undone, and the second loses its link. Java writes with SCRAM and librdkafka with a certificate. The router is imitated:
# tests/stack/kube/router.
# patience: 5400
# alone: six nodes, two daemons and the clients take both processors, and a starved daemon gets no fresh view
package=$(dirname "$0")/../../packaging/build
MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$package")} || { echo "not ok 1 - the package builds"; exit 1; }
export MILLRACE_PACKAGE MILLRACE_VERSIONS=4.3.1 KAFKA_VERSION=4.3.1
. "$(dirname "$0")/../worlds/pods.sh"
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

# SIDE is "host", "pods", or "other" for the pods of a second namespace.
namespace_of() { if [ "$1" = other ]; then echo other; else echo default; fi; } # SIDE
ctl() { if [ "$1" = host ]; then h1 millctl "${@:2}"; else millctl "${@:2}" -n "$(namespace_of "$1")"; fi; } # SIDE ARGUMENT...
res() { if [ "$1" = host ]; then h1 millctl "${@:2}"; else kubectl -n "$(namespace_of "$1")" "${@:2}"; fi; } # SIDE ARGUMENT...
relocation() { ctl "$1" get kafka my-cluster -o json | jq -r ".status.relocation | $2"; } # SIDE FILTER
is_in() { relocation "$1" '"\(.phase): \(.message)"' | tee /dev/stderr | grep -qE "^($2):"; }
reaches() { wait_for 300 "the phase $2" is_in "$@" || { ctl "$1" describe kafka my-cluster | head -n 20 && false; }; } # SIDE PHASE
# The daemon runs in no pod here, so this kubectl imitates exec.
cat >"$scratch/kubectl" <<-SH
	#!/bin/sh
	[ "\$1" != exec ] || exec "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" relocation-step
	echo "\$*" >>"$scratch/kubectl.log"
	exec kubectl "\$@"
SH
chmod +x "$scratch/kubectl"
beside() { # SIDE
        [ "$1" != host ] || { echo "$MILLRACE_REPOSITORY/tests/stack/host exec h1" && return; }
        echo "$scratch/kubectl exec --kubeconfig $KUBECONFIG -i -n millrace deploy/millrace --"
}
sides() { source=$1 target=$2; }
relocate() { # COMMAND [OPTION...]
        client "$MILLRACE_BUILD/millctl" relocate "$1" my-cluster --timeout 6m "${@:2}" \
                --source "$(beside "$source")" -n "$(namespace_of "$source")" --target "$(beside "$target")" --target-namespace "$(namespace_of "$target")"
}

resources() {
        cat <<-YAML
	apiVersion: kafka.strimzi.io/v1
	kind: KafkaNodePool
	metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
	spec:
	  replicas: 3
	  roles: [controller, broker]
	  jvmOptions: {-Xms: 64m, -Xmx: 256m, "-XX": {TieredStopAtLevel: 1}}
	  storage: {type: persistent-claim, size: 1Gi}
	  template: {pod: {terminationGracePeriodSeconds: 25}}
	---
	apiVersion: kafka.strimzi.io/v1
	kind: Kafka
	metadata: {name: my-cluster}
	spec:
	  kafka:
	    version: 4.3.1
	    authorization: {type: simple}
	    listeners:
	    - {name: mtls, port: 9093, type: internal, tls: true, authentication: {type: tls}, configuration: {bootstrap: {alternativeNames: [kafka.$domain]}}}
	    - {name: scram, port: 9094, type: internal, tls: true, authentication: {type: scram-sha-512}}
	    config: {default.replication.factor: 3, min.insync.replicas: 2, offsets.topic.num.partitions: 3}
	YAML
        tenant KafkaUser my-user "authentication: {type: tls}, $(may All "{resource: {type: group, name: readers}, operations: [All]}, {resource: {type: topic, name: '*'}, operations: [Describe]}")"
        tenant KafkaUser ann "authentication: {type: scram-sha-512}, $(may All)"
        tenant KafkaUser bob "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: chosen, key: password}}}}"
        printf '%s\n' --- "$chosen"
        for topic in orders-java orders-c orders-read; do
                tenant KafkaTopic "$topic" "partitions: 3, replicas: 3"
        done
}
chosen='{apiVersion: v1, kind: Secret, metadata: {name: chosen}, stringData: {password: of-bob}}'
apply_export() { relocate export --network "$1" | sed "${2:-}" >"$spec" && res "$target" apply -f - <"$spec"; } # NETWORK [SED]
copy_password() { printf '%s\n' --- "$chosen" | res "$target" apply -f -; }
# Of the leaders or the preferred leaders: how many brokers have any, and whether their counts differ by at most one.
spread() { kcat -L -J -m 20 "${login[@]}" | jq -r "[.topics[].partitions[] | $1] | group_by(.) | map(length) | debug | \"\(length) \(max - min <= 1)\""; }
are_leaders_level() { prints "3 true" spread '.replicas[0].id' && wait_for 90 "the leaders" prints "3 true" spread .leader; }
brokers_are() { prints "$1" eval 'kcat -L -J -m 20 "${login[@]}" | jq -r "[.brokers[].id] | sort | join(\" \")"'; } # IDS
secret_of() { ctl "$1" get secret "$2" -o json | jq -r --arg key "$3" '.data[$key]' | base64 -d; } # SIDE NAME KEY
identity() { # SIDE
        ctl "$1" get kafka my-cluster -o json | jq -er .status.clusterId && ctl "$1" get kafkatopics -o json | jq -er '.items[].status.topicId' &&
                { secret_of "$1" my-cluster-cluster-ca-cert ca.crt && secret_of "$1" my-user user.crt && secret_of "$1" ann password; } | sha256sum
}
is_the_same() { wait_for 60 "the identity" prints "$before" identity "$1"; } # SIDE
writes_go_on() { load_goes_on && wait_for 60 "Java" eval "[ \"\$(producer acked h1)\" -gt $(($(producer acked h1) + 10)) ]"; }
remove_from_pods() { kubectl delete -f "$spec" --ignore-not-found --timeout=300s && kubectl delete pvc --all --timeout=120s && kubectl delete secret my-cluster-hand-over; }

has_nothing() { # SIDE
        local kind
        for kind in kafkas kafkanodepools kafkatopics kafkausers; do
                res "$1" get $kind -o json | jq -e '.items == []' || return
        done
        ctl "$1" list retained >"$scratch/retained" && ! grep my-cluster "$scratch/retained" && { [ "$1" = host ] || prints_nothing res "$1" get pvc -o name; }
}
finish_move() {
        [ "$target" = host ] || { res "$target" annotate kafka my-cluster millrace.io/procedure=finish; return; }
        h1 millctl procedure finish kafka my-cluster --timeout 6m
}
# The last three commands of the page.
end_move() { # IDS
        local move="$source to $target"
        check "$move: a clean-up before the finish is refused" refuses "no move to the target has finished" relocate clean-up --yes
        check "$move: the finish is accepted" finish_move
        check "$move: the clean-up ends" relocate clean-up --yes || bail "the move has not ended"
        check "$move: the source's disks stay" says "claim data-my-cluster-dual" relocate delete-data --dry-run
        check "$move: the source's disks are deleted" relocate delete-data --yes
        check "$move: nothing is left at the source" wait_for 60 "the claims" has_nothing "$source"
        check "$move: the target has no hand-over" is_absent res "$target" get secret my-cluster-hand-over
        check "$move: the target settles" ctl "$target" wait kafka/my-cluster --timeout 6m
        check "$move: only the target's brokers are left" wait_for 60 "the brokers" brokers_are "$1"
        check "$move: the leaders are level" are_leaders_level
        check "$move: the cluster id, topic ids, CA and credentials stay" is_the_same "$target"
        check "$move: the writes go on" writes_go_on
}

stage_start() {
        sides host pods
        # shellcheck disable=SC2086
        set_up "Routes" established $types
        set_up "the hosts of Routes" kubectl apply --server-side -f "$kube/routes.yaml"
        host_with_package h1
        set_up "a route between the host and the nodes" way
        set_up "DNS for the host and the pods" names_up
        router_up
        check "the daemon of the pods starts" eval 'daemon_config && daemon_up'
        resources | h1 millctl apply -f - >/dev/null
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
        ! relocate check 2>"$scratch/blockers" && cat "$scratch/blockers" && grep -q "both sides have the node id 2" "$scratch/blockers" &&
                grep -q "lacks the KafkaUser ann" "$scratch/blockers" && grep -q "the target cannot connect to h1:9091" "$scratch/blockers" &&
                grep -q "lacks the password in the Secret chosen" "$scratch/blockers" && grep -q "the source will not resolve my-cluster-dual-" "$scratch/blockers"
}
stage_check() {
        check "a target waits for its hand-over" eval 'apply_export routable s/10-19/2-4/ && kubectl delete kafkauser ann && reaches pods Waiting'
        h1 nft 'add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in iifname != lo tcp dport 9091 drop'
        check "relocate check lists a duplicate node id, a missing user and password, a closed port and unknown names" wait_for 30 "the blockers" lists_all_blockers
        check "relocate check estimates the time of the copy" grep -E "The copy has [0-9.]+ .iB, and takes at least 1 min" "$scratch/blockers"
        check "relocate check warns of the next upgrade" grep 'warning: .*next-node-ids: "\[0, 1, 2]"' "$scratch/blockers"
        h1 nft delete table inet test
        h1 sh -c 'echo search cluster.local >>/etc/resolv.conf'
        check "the names pass with the cluster domain in the search list" eval 'refuses "node id 2" relocate check && lacks "not resolve" -- eval "! relocate check 2>&1"'
        h1 sed -i /^search/d /etc/resolv.conf
        check "relocate check leaves no relocation in the source's status" same null "$(relocation host .)"
        check "the waiting target has no pod" are_none
        check "a waiting target can be deleted" kubectl delete -f "$spec" --ignore-not-found --timeout=120s
}

hand_over_to_pods() {
        copy_password && apply_export route && wait_for 60 "the check" relocate check && relocate hand-over >"$scratch/hand-over.yaml" &&
                kubectl create -f "$scratch/hand-over.yaml"
}
holds_restart() { h1 millctl plan kafka my-cluster | grep -A1 "^restart" | contains "handed over"; }
stage_undo() {
        check "the host hands the cluster over" hand_over_to_pods || bail "there is no hand-over"
        check "the hand-over shows no key or password" lacks -e "PRIVATE KEY" -e "$(secret_of host ann password)" -- cat "$scratch/hand-over.yaml"
        check "all replicas move into pods" reaches pods AwaitingFinish || bail "the copy has not ended"
        check "a finish at the source points to the target" eval '! h1 millctl procedure finish kafka my-cluster 2>"$scratch/said" && contains "at the target" <"$scratch/said"'
        check "the writes go on after the copy" writes_go_on
        check "the frozen source holds a restart back" eval 'h1 millctl restart my-cluster-dual-0 && wait_for 30 "the plan" holds_restart &&
                h1 millctl withdraw my-cluster-dual-0'
        check "an undo gives the cluster back" eval 'kubectl annotate kafka my-cluster millrace.io/procedure=undo && reaches pods Returned && reaches host null'
        check "only the host's brokers are left after the undo" wait_for 60 "the brokers" brokers_are "0 1 2"
        check "the leaders are level after the undo" are_leaders_level
        check "the target can be deleted after the undo" remove_from_pods
        check "the undo keeps the cluster id, topic ids, CA and credentials" is_the_same host
        check "the writes go on after the undo" writes_go_on
        note "after the undo: longest gap $(producer gap h1) s for Java, longest wait $(longest_wait) s for librdkafka"
}

# The export, and the first three commands of the page.
begin_move() { # NETWORK SED [OPTION...]
        set_up "the user's own Secret" copy_password
        check "$source to $target: the export is applied" apply_export "$1" "$2"
        check "$source to $target: the check passes" relocate check || wait_for 120 "the check" relocate check
        check "$source to $target: the move starts" relocate start "${@:3}" || bail "there is no move"
}

stage_into_pods() {
        begin_move route "" --no-wait
        check "the copy begins" reaches pods "Copying|AwaitingFinish"
        check "the link between the host and the pods is cut" cut_link
        check "the source's topics are deleted, and its daemon restarts" eval 'h1 millctl delete kafkatopic orders-java orders-c orders-read && h1 systemctl restart millraced'
        sleep 45
        nft delete table inet cut
        check "the copy ends when the link is back" says "All replicas are at the target" relocate start || bail "the copy has not ended"
        check "the writes go on when the link is back" writes_go_on
        check "the source's brokers run until the finish" wait_for 60 "the brokers" brokers_are "0 1 2 10 11 12"
        note "with the cut link: longest gap $(producer gap h1) s for Java, longest wait $(longest_wait) s for librdkafka"
        calm_since=$(date +%s)
        sed -i '/^slow/d' "$scratch/load.log"
        bootstrap=kafka.$domain:443
        check "the bootstrap name leads to the pods" brokers_are "0 1 2 10 11 12"
        end_move "10 11 12"
        check "the clean-up removes the Routes between the nodes" wait_for 60 "the Routes" eval 'same 0 "$(inner_routes pods)"'
}

inner_routes() { res "$1" get routes -o json | jq '[.items[].metadata.name | select(test("-(ctrl|repl)$"))] | length'; } # SIDE
open_source() {
        res "$source" annotate kafka my-cluster millrace.io/node-addresses=route && wait_for 60 "the Routes" prints 6 inner_routes "$source" &&
                ctl "$source" wait kafka/my-cluster --timeout 6m
}

stage_across() {
        sides pods other
        set_up "a second namespace" kubectl create namespace other
        check "the source's pods get six Routes" open_source
        # One router gives a host to only one Route.
        begin_move route "s/kafka.$domain/other.$domain/"
        bootstrap=other.$domain:443
        end_move "20 21 22"
}

stage_back() {
        local ids="30 31 32"
        [ "$target" = other ] || ids="20 21 22"
        sides "$target" host
        check "the pods get six Routes for the move to the host" open_source
        begin_move hosts ""
        bootstrap=h1:9093
        end_move "$ids"
        check "kubectl gets the options of the side's command" grep -e "^--kubeconfig $KUBECONFIG .* patch " "$scratch/kubectl.log"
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

for stage in ${MILLRACE_STAGES:-start check undo into_pods across back end}; do
        "stage_$stage"
done
