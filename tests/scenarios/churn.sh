# One daemon lives through many rounds, and holds no more after the last than after the warm-up. In each round, topics, users and
# clusters come and go under new names, clients watch and scrape, and a CA is renewed. At the end, the API server is lost and returns.
# Without nodes, nothing becomes ready.
# MILLRACE_CHURN_MINUTES=60 goes on for that long, with a pause after each round. The first quarter is then the warm-up.
# worlds: api-server
# needs: nothing
# leaves: changed
. "$worlds/levels.sh"

minutes=${MILLRACE_CHURN_MINUTES:-0} rounds=4 # at least
socket=$scratch/api.sock

remove_all() { "$@" | res delete --timeout 10m -f -; } # CMD...: deletes what it prints

# --- clusters

one_node() { # MACHINE STORAGE PORT
        resource KafkaNodePool dual "replicas: 1, roles: [controller, broker], $jvm, storage: {$2}, template: {pod: {affinity: {nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [
                {key: kubernetes.io/hostname, operator: In, values: [$1]}]}]}}}}}"
        listeners="${plain_listener/9092/$3}, {name: scram, port: $(($3 + 1)), type: internal, tls: true, authentication: {type: scram-sha-512}},
                {name: mtls, port: $(($3 + 2)), type: internal, tls: true, authentication: {type: tls}}" \
                kafka_resource "offsets.topic.replication.factor: 1" "authorization: {type: simple}" "entityOperator: {topicOperator: {}, userOperator: {}}"
}
lasting() { one_node node1 "$claim" 9092 && user lasting tls orders; }
passing() { # NAME MACHINE
        local storage=${claim/size:/class: none, size:}
        [ "$2" != node1 ] || storage="type: ephemeral"
        { one_node "$2" "$storage" $((10000 + 10 * round + ${#1} % 2 * 5)) && user "$1" scram-sha-512 orders; } |
                sed "s/my-cluster/$1/g; s/name: dual,/name: $1,/; s/^metadata: {/&namespace: team-$round, /"
}
# One of them finds no machine.
two_clusters() { passing "runs-$round" node1 && passing "waits-$round" absent; }
is_reported() { millctl get -n "team-$round" "$1" -o json | jq -e '.status.conditions[0]'; } # KIND/NAME
clusters_pass() {
        kubectl create namespace "team-$round" && apply two_clusters &&
                wait_for 60 "a status" is_reported "kafka/waits-$round" && wait_for 60 "a status" is_reported "kafka/runs-$round" &&
                remove_all two_clusters || return
        wait_for 60 "their objects to go" prints_nothing objects -n "team-$round" -l app.kubernetes.io/managed-by=millrace &&
                kubectl delete namespace "team-$round" --timeout 10m
}

# The daemon lets the users of a deleted cluster go, and meanwhile they are deleted too.
crowd() { passing crowd absent && for i in {1..120}; do user "u$i" scram-sha-512 orders; done | sed "s/my-cluster/crowd/; s/^metadata: {/&namespace: team-0, /"; }
crowd_is_held() { same 121 "$(count_of millrace.io/user kubectl get kafkausers -n team-0 -o custom-columns=:.metadata.finalizers)"; }
crowd_passes() {
        local round=0
        kubectl create namespace team-0 && apply crowd && wait_for 60 "the finalizers" slowly crowd_is_held && remove_all crowd &&
                wait_for 30 "their Secrets to go" prints_nothing kubectl get secrets -n team-0 -o name && kubectl delete namespace team-0 --timeout 10m
}

# --- topics and users

tenants() { # PREFIX RETENTION
        local i confirmed="millrace.io/confirm-deletion: 'true'"
        for i in {1..15}; do resource KafkaTopic "$1-$i" "partitions: 1, replicas: 1, config: {retention.ms: $2}" "$confirmed"; done
        resource KafkaTopic "$1-typo" "config: {retention.mss: $2}" "$confirmed"
        for i in tls scram-sha-512; do
                { user "$1-$i-a" "$i" "$1-$2" && user "$1-$i-b" "$i" "$1-$2"; } | sed "s|annotations: {|&$confirmed|"
        done
        printf '%s\n' --- "{apiVersion: v1, kind: ConfigMap, metadata: {name: $1}, data: {a: '$2'}}" \
                --- "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $1}, spec: {kafka: {name: my-cluster},
                        user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: $1-tls-a}}}"
}
is_seen() { is "$1" .status.observedGeneration "$2"; } # KIND/NAME GENERATION
tenants_pass() { # PREFIX
        local generation
        for generation in 1 2; do
                apply tenants "$1" "${generation}000000" && wait_for 60 "the last user" is_seen "kafkauser/$1-scram-sha-512-b" "$generation" || return
        done
        remove_all tenants "$1" 0
}

# --- clients

request() { curl -s --unix-socket "$socket" "$@"; } # OPTION... URL...
# These clients hang up, which curl reports as 28.
watches() {
        request -Z --no-progress-meter --parallel-immediate --max-time 3 "http://localhost/apis/kafka.strimzi.io/v1/{kafkas,kafkatopics,kafkausers}?watch=true" \
                "http://localhost/api/v1/events?watch=true" >"$scratch/watched"
        [ $? = 28 ] && grep -c '"ADDED"' "$scratch/watched"
}
clients_ask() {
        request -f "http://localhost/{metrics,readyz,apis/millrace.io/v1/namespaces/default/kafkas/my-cluster/describe}?n=[1-20]" >/dev/null &&
                request "http://localhost/apis/kafka.strimzi.io/v1/namespaces/absent-$round-[1-20]/kafkas/absent" | contains NotFound &&
                millctl plan && lasting | millctl plan -f - || return
        kill -HUP "$born"
}

# --- renewals

content() { res get secret "$1" -o json | jq -e .data | cksum; } # SECRET
has_changed() { differs "$2" "$(content "$1")"; }                # SECRET CONTENT
renew() { # SECRET
        local before
        before=$(content "$1") && annotate secret "$1" "strimzi.io/force-renew=$round" && wait_for 60 "the renewal of $1" has_changed "$1" "$before"
}

# --- the rounds

play_round() {
        local batch watcher
        round=$((round + 1))
        must "round $round: clusters come and go" clusters_pass
        watches >/dev/null &
        watcher=$!
        for ((batch = 0; batch < (minutes ? 4 : 1); batch++)); do
                must "round $round: topics and users come and go" tenants_pass "r$round-$batch"
        done
        must "round $round: clients watch, ask and reload" eval "wait $watcher && clients_ask"
        must "round $round: the CA is renewed" renew my-cluster-cluster-ca-cert
        # The controllers then back off for up to a minute, which would slow down the next round.
        [ "$round" -lt "$rounds" ] || must "round $round: the API server is lost, and returns" \
                eval '"$kube/kube" away "$MILLRACE_STACK" && "$kube/kube" back "$MILLRACE_STACK"'
        [ "$minutes" = 0 ] || sleep 60
        # The daemon gives free memory back when its last watch ends.
        must "round $round: the levels are read" eval 'watches && wait_for 10 "a reading" read_levels "$scratch/levels"'
        note "round $round, $((SECONDS - began)) s: $(show_levels "$scratch/levels")"
}

must "a cluster is made" eval 'apply lasting && wait_for 60 "its CA" content my-cluster-cluster-ca-cert'
check "a cluster that is deleted just before its users leaves none of their Secrets" crowd_passes
born=$(daemon_pid) round=0 began=$SECONDS

while [ "$round" -lt 2 ] || [ $((SECONDS - began)) -lt $((minutes * 15)) ]; do play_round; done
mv "$scratch/levels" "$scratch/warm"
note "the warm-up ends"
while [ "$round" -lt "$rounds" ] || [ $((SECONDS - began)) -lt $((minutes * 60)) ]; do play_round; done

check "the daemon has lived through all rounds" kill -0 "$born"
for quantity in "$scratch"/warm/*; do
        check "${quantity##*/} is back at its level after the warm-up" returns_to "$scratch/warm" "${quantity##*/}"
done
