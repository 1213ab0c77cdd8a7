# What the scenarios of teams share: the cluster of the manual's example, a role for each team, and Kafka's Java clients.
# A scenario needs the header "builds: teams".

files=$MILLRACE_REPOSITORY/etc/examples/teams
program=$(downloading "$worlds/../stack/programs")/kubectl
class_path=$("$worlds/../stack/teams/build")

explain() { millctl describe -n kafka kafka shared; grep -v $'^\tat ' "$scratch/clients.log" | tail -n 8; daemon_log | tail -n 15; }

# --- resources. The owner's namespace is kafka

as() { client "$program" --kubeconfig "$scratch/$1.conf" --cache-dir "$scratch/cache" -n "$@"; } # NAMESPACE ARGUMENT...
admit() { ctl kubeconfig "$1" --role "${2:-team}" -n "$1" -o - >"$scratch/$1.conf"; } # NAMESPACE [ROLE]
cluster() { # [SED-SCRIPT]
        with_config <"$files/cluster.yaml" | sed -e "s/^  roles:.*/&\n  $jvm/; s/^    config:/&\n      ${small_options//, /\\n      }\n      transaction.state.log.num.partitions: 1/" \
                -e "s/^    config:/&\n      share.coordinator.state.topic.num.partitions: 1/" \
                -e "${1:-}" | as kafka apply -f -
}
write() { resource "${@:2}" | sed s/my-cluster/shared/ | as "$1" apply -f -; } # NAMESPACE KIND NAME SPEC [ANNOTATIONS]
conditions() { as "$1" get "$2" -o json | jq -r '.status.conditions[]? | "\(.type)=\(.status) \(.reason): \(.message)"'; } # NAMESPACE KIND/NAME
reports() { wait_for 30 "the status of $2" says "$3" conditions "$1" "$2"; } # NAMESPACE KIND/NAME TEXT
ready() { as "$1" wait --for condition=Ready --timeout 10m "${@:2}"; }      # NAMESPACE KIND/NAME...
is_refused() { write shop "${@:2}" && reports shop "${2,,}/$3" "Ready=False TeamRule" && reports shop "${2,,}/$3" "$1"; } # TEXT KIND NAME SPEC [ANNOTATIONS]
may() { echo "authentication: {type: $1}, authorization: {type: simple, acls: [$2]}"; } # TYPE RULES
access() { # NAMESPACE USER [ITS-NAMESPACE]
        printf '%s\n' --- "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $2-access}, spec: {kafka: {name: shared,
                namespace: kafka}, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: $2, namespace: ${3:-$1}}}}" | as "$1" apply -f -
}
# Writes each key of the Secret of the user's KafkaAccess to a file in $scratch/USER.
fetch() { # NAMESPACE USER
        local key value
        mkdir -p "$scratch/$2" && as "$1" get secret "$2-access" -o json >"$scratch/secret.json" || return
        while read -r key value; do
                base64 -d <<<"$value" >"$scratch/$2/$key"
        done < <(jq -r '.data | to_entries[] | "\(.key) \(.value)"' "$scratch/secret.json")
}
connect() { access "$@" && wait_for 30 "the Secret" fetch "$@"; } # NAMESPACE USER

# --- clients

no_topic=TopicAuthorizationException

clients_start() {
        coproc clients { client java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:disable -cp "$class_path" Clients 2>"$scratch/clients.log"; }
}
asks() { echo "$scratch/$*" >&"${clients[1]}" && read -r answer <&"${clients[0]}"; } # USER VERB ARGUMENT...: sets $answer
gets() { asks "${@:2}" && same "$1" "$answer"; }                                     # ANSWER USER VERB ARGUMENT...
soon() { wait_for 15 "the answer" gets "$@"; }
