# Helpers for topics and users. The script defines what they use of these:
#
#   res ARGUMENT...          millctl or kubectl
#   tool CLASS ARGUMENT...   one of Kafka's tools
#   $plain                   the address of their plain listener

tenant() { # KIND NAME SPEC [ANNOTATIONS]
        printf '%s\n' --- "apiVersion: kafka.strimzi.io/v1" "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}, annotations: {${4:-}}}" "spec: {$3}"
}
has() { res get "$1" -o json | jq -c "del(.metadata.managedFields) | ., ($2)" | tee /dev/stderr | tail -n 1 | grep -qx true; } # KIND/NAME JQ-TEST
gets() { wait_for 30 "$1" has "$@"; }
ready() { gets "$1" '.status.observedGeneration == .metadata.generation and any(.status.conditions[]?; .type == "Ready" and .status == "True")'; }
unready() { gets "$1" "any(.status.conditions[]?; .status == \"False\" and (.message | contains(\"$2\")))"; } # KIND/NAME WORDS
write() { tenant "$@" | res apply -f -; }
put() { write "$@" && ready "${1,,}/$2"; }
goes() { wait_for 30 "$1 to go" is_absent res get "$1"; }
secret() { res get secret "$1" -o json | jq -r --arg key "$2" '.data[$key]' | base64 -d; } # NAME KEY
may() { echo "authorization: {type: simple, acls: [{resource: {type: topic, name: ord, patternType: prefix}, operations: [$1]}${2:+, $2}]}"; }

configs() { tool kafka.admin.ConfigCommand --bootstrap-server "$plain" "$@"; }
topics() { tool org.apache.kafka.tools.TopicCommand --bootstrap-server "$plain" "$@"; }
