# What the tests beside Strimzi share.
cluster_id=U3RyaW16aU1hZGVUaGlzMQ

strimzi() { "$MILLRACE_REPOSITORY/tests/cluster/strimzi.py" "$@"; }

# Applies CRDs that have only this version, like those of Strimzi 0.45 (v1beta2) and 1.x (v1).
strimzi_crds() { # VERSION
        [ -s "$scratch/crds.json" ] || kubectl create --dry-run=client --validate=false -f "$crds" -o json | jq -s . >"$scratch/crds.json"
        strimzi crds "$1" <"$scratch/crds.json" | kubectl apply --server-side --force-conflicts -f - && crds_are_served
}
# kubectl caches the versions that a server has.
crds_are_served() { wait_for 30 "the CRDs" kubectl wait --for=condition=Established crd --all && kubectl api-resources >/dev/null; }

# The ConfigMap with the fields of a status that these CRDs drop, and what the status says it has.
map_of() { kubectl get "$@" -o json | jq -r '"\(.metadata.name)-status-\(.metadata.uid)"'; } # RESOURCE...
saved_condition() { kubectl get "$@" -o json | jq -r '.status.conditions[] | select(.type == "StatusSaved") | "\(.status) \(.message)"'; }
saved() { # FILTER RESOURCE...
        kubectl get configmap "$(map_of "${@:2}")" -n "$(kubectl get "${@:2}" -o 'jsonpath={.metadata.namespace}')" -o json |
                jq -r --arg key "$(saved_condition "${@:2}" | cut -d' ' -f2)" ".data[\$key] | fromjson | $1"
}

has_event() { kubectl get events --field-selector "involvedObject.name=$1,reason=$2" -o 'jsonpath={..message}' | contains "$3"; } # NAME REASON TEXT
gets_event() { wait_for 30 "the event $2" has_event "$@"; }

request() { kubectl annotate --overwrite "$1" "millrace.io/take-over$2"; } # RESOURCE =VALUE|-
open_token() { millctl get "$1" "$2" -o json | jq -er '.status.approvals[0].token'; } # KIND NAME
approve() { wait_for 30 "the approval" open_token "$@" && kubectl annotate --overwrite "$@" "millrace.io/approve=$(open_token "$@")"; }
binding=clusterrolebinding/strimzi-default-my-cluster-kafka-init
binds() { wait_for 30 "the binding" prints "$1" kubectl get "$binding" -o 'jsonpath={.roleRef.name}'; } # ROLE
reversible() { kubectl get "$1" -o 'jsonpath={.metadata.annotations.millrace\.io/reversible}'; }      # RESOURCE
finalizers() { kubectl get kafkas,kafkausers -o 'jsonpath={..finalizers[*]}'; }
errors() { jq -r 'select((.PRIORITY | tonumber) <= 3 or (.MESSAGE | contains("CRDs"))).MESSAGE' "$scratch/log"; }

# The CAs and everything that users log in with.
credentials() {
        kubectl get secrets my-cluster-{cluster,clients}-ca{,-cert} my-user ann -o json |
                jq -r '.items[] | .metadata.name as $name | .data | to_entries[] | "\($name) \(.key) \(.value)"'
}
