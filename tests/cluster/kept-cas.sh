#!/bin/bash
# A deleted cluster keeps its CAs as long as it keeps its claims, against a real API server and its garbage collector.
# Each cluster is named after its case.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up
files=$scratch/resources.d

cluster() { # NAME [STORAGE] [MORE-OF-SPEC]
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $1, labels: {strimzi.io/cluster: $1}},
 spec: {replicas: 2, roles: [controller, broker], storage: {${2:-type: persistent-claim, size: 1Gi}}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: $1},
 spec: {${3:+$3,} kafka: {version: 4.3.1, authorization: {type: simple},
        listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}]}}}"
}
put_user() { # NAME CLUSTER [MORE-OF-SPEC]
        kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: $1, labels: {strimzi.io/cluster: $2}},
                spec: {authentication: {type: tls}, ${3:-}}}"
}
is_held() { jsonpath "kafkauser/$1" '{.metadata.finalizers}' | contains millrace.io/user; } # NAME
create() { cluster "$@" | kubectl apply -f -; }
secrets() { kubectl get secret "$1"-{cluster,clients}-ca{,-cert} --ignore-not-found "${@:2}"; } # NAME OPTION...
keys() { secrets "$1" -o json | jq -ec '[.items[].data] | select(length == 4)'; }               # NAME
has_no_cas() { prints_nothing secrets "$1" -o name; }
has_nodes() { kubectl get "sts/$1-$1-0" "secret/$1-$1-0" && keys "$1"; }
is_gone() { is_absent millctl get kafka "$1" && is_absent kubectl get "sts/$1-$1-0" && is_absent kubectl get "secret/$1-$1-0"; }
has_first_cas() { soon has_nodes "$1" && same "${first[$1]}" "$(keys "$1")"; }
has_new_cas() { # NAME
        local name
        soon has_nodes "$1" || return
        for name in cluster clients; do lacks -F "$(jsonpath "secret/$1-$name-ca" '{.data.ca\.key}')" -- echo "${first[$1]}" || return; done
}
delete_claims() { kubectl delete pvc -l "strimzi.io/cluster=$1" --timeout=60s; }
is_signed_by() { secret_entry "$2" "$3" | openssl verify -CAfile "$scratch/$1.crt"; } # CA SECRET KEY
lasts() { secret_entry "$1" "$2" | openssl x509 -noout -checkend $((($3 - 1) * 86400)) && ! secret_entry "$1" "$2" | openssl x509 -noout -checkend $((($3 + 1) * 86400)); } # SECRET KEY DAYS
is_planned() { millctl plan kafka "$1" >"$scratch/plan" && lacks -E 'secret.*-ca' -i -- cat "$scratch/plan"; }
# The owners that an earlier release wrote.
as_before() {
        local secret
        for secret in $(secrets "$1" -o name); do
                merge "$secret" "$(kubectl get "$secret" -o json | jq -c '{metadata: {ownerReferences: .metadata.ownerReferences | map(select(.kind == "Kafka"))}}')" || return
        done
}
are_shared() { secrets "$1" -o json | jq -e '[.items[].metadata.ownerReferences | length] == [3, 3, 3, 3]'; }

daemon_config "$KUBECONFIG"
echo "file_grace_seconds: 0" >>"$scratch/millraced.yaml"
cluster filed >"$files/filed.yaml"
must "the daemon starts" daemon_up
{
        for name in plain paused earlier unseen hasty; do cluster $name; done
        cluster deleting "type: persistent-claim, size: 1Gi, deleteClaim: true"
        cluster ephemeral "type: ephemeral"
        cluster explicit "" "clusterCa: {generateSecretOwnerReference: true}, clientsCa: {generateSecretOwnerReference: false}"
        echo "---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, labels: {strimzi.io/cluster: plain}}, spec: {authentication: {type: tls}}}"
} | kubectl apply -f - >/dev/null
declare -A first=()
for name in plain paused earlier unseen hasty filed deleting ephemeral explicit; do
        must "the cluster $name gets its CAs" soon has_nodes $name
        first[$name]=$(keys $name)
done
must "the user gets a certificate" soon secret_entry ann user.crt
user=$(secret_entry ann user.crt)
for name in cluster clients; do secret_entry "plain-$name-ca-cert" ca.crt >"$scratch/$name.crt"; done
check "the CAs last ten years" eval 'lasts plain-cluster-ca-cert ca.crt 3650 && lasts plain-clients-ca-cert ca.crt 3650'
check "the certificates of a node and a user last a year" eval 'lasts plain-plain-0 plain-plain-0.crt 365 && lasts ann user.crt 365'
check "no step on a CA is left" eval 'soon are_shared plain && soon is_planned plain && soon is_planned filed'

check "users without ACLs get a finalizer" eval 'put_user bob plain && put_user eve earlier && soon is_held bob && soon is_held eve'
must "they are deleted without a daemon" eval 'daemon_down; kubectl delete kafkauser bob eve --wait=false && daemon_up'
check "they go when their clusters have a record" eval 'kubectl wait --for=delete kafkauser bob eve --timeout=60s &&
        kubectl get secret {plain,earlier}-clients-ca-revoked'

# --- deleted while the daemon runs

check "the CAs of an earlier release get their claims as owners" eval 'soon are_shared earlier && as_before earlier && soon are_shared earlier'
must "a cluster is paused with the owners of an earlier release" eval 'kubectl annotate kafka/paused strimzi.io/pause-reconciliation=true &&
        soon eval "kubectl get kafka/paused -o json | contains ReconciliationPaused" && as_before paused'
must "the clusters are deleted" eval 'rm "$files/filed.yaml" && kubectl delete kafka plain paused deleting ephemeral explicit &&
        kubectl delete kafka earlier --cascade=foreground --timeout=90s'
for name in plain paused earlier filed; do
        check "the cluster $name leaves its CAs" eval "soon is_gone $name && same \"\${first[$name]}\" \"\$(keys $name)\""
done
for name in deleting ephemeral; do check "the cluster $name leaves no CA" eval "soon is_gone $name && soon has_no_cas $name"; done
check "an explicit generateSecretOwnerReference wins" eval 'soon is_gone explicit &&
        soon prints "secret/explicit-clients-ca secret/explicit-clients-ca-cert" eval "secrets explicit -o name | paste -sd \" \""'
check "the CAs stay while one claim does" eval 'kubectl delete pvc data-earlier-earlier-0 --timeout=60s &&
        soon eval "secrets earlier -o json | lacks data-earlier-earlier-0 -- cat" && keys earlier'
check "the CAs go with the last claim" eval 'delete_claims earlier && soon has_no_cas earlier'
check "so does the record of revoked certificates" soon is_absent kubectl get secret earlier-clients-ca-revoked
check "a new cluster of that name gets new CAs" eval 'create earlier && has_new_cas earlier'
check "the CAs of a cluster from a file go with its claims" eval 'delete_claims filed && soon has_no_cas filed'
check "a cluster that replaces another and its claims at once gets new CAs" eval 'kubectl delete kafka hasty && delete_claims hasty && create hasty &&
        soon has_new_cas hasty'

# --- without the daemon

check "a cluster that is deleted without a daemon leaves its CAs" eval 'daemon_down; kubectl delete kafka unseen --cascade=foreground --timeout=90s && keys unseen'
check "the CAs go with their claims without a daemon" eval 'delete_claims paused && soon has_no_cas paused'
check "the state file gives a new cluster no old CA" eval 'create paused && daemon_up && has_new_cas paused'
must "the daemon restarts without its state, as in a pod" restart_without_state
for name in plain unseen; do check "the cluster $name returns with its CAs" eval "create $name && has_first_cas $name"; done
check "the first ca.crt accepts a node's new certificate" is_signed_by cluster plain-plain-0 plain-plain-0.crt
secret_entry plain-trustbundle clients-ca.crt >"$scratch/trusted.crt"
check "the nodes trust the user's first certificate" eval 'same "$user" "$(secret_entry ann user.crt)" && is_signed_by trusted ann user.crt'
check "the name of a deleted user still waits for an approval" eval 'put_user bob plain "authorization: {type: simple, acls: [{resource: {type: cluster}, operations: [Describe]}]}" &&
        soon prints RevokedCertificate jsonpath kafkauser/bob "{.status.approvals[0].reason}"'
check "a deleted CA of the returned cluster comes back" eval 'soon are_shared plain && kubectl delete secret plain-cluster-ca && has_first_cas plain'
check "the daemon ends cleanly" daemon_down
