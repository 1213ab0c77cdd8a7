#!/bin/bash
# Users on a real broker, under Strimzi's CRDs and without a state file: long names, rights that are removed while no daemon runs, and
# Secrets that outlast a declined deletion.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

in_kafka() { "$MILLRACE_BUILD/millctl" kafka "$1" list --bootstrap-server "$bootstrap" -o json; } # acls|users
loses() { wait_for 20 "the revocation" lacks "$2" -- in_kafka "$1"; }                         # acls|users NAME
# Lets a spec through that the daemon cannot decode.
drop_rules() { kubectl get crd kafkausers.kafka.strimzi.io -o json | jq 'del(.. | objects | .["x-kubernetes-validations"])' | kubectl replace -f -; }
password="authentication: {type: scram-sha-512}"
# A cut after 63 characters leaves a dash at the end of both labels.
long=$(printf 'u%053d-%07d-%0190d' 0 0 0)

server_up
broker_up
daemon_config "$KUBECONFIG"
echo "standalone: {bootstrap_servers: '$bootstrap'}" >>"$scratch/millraced.yaml"
must "a daemon starts under Strimzi's CRDs" eval 'strimzi_crds v1 && drop_rules && daemon_up'
for who in annie bobby carol david; do
        must "the user $who gets a password and a right" eval 'put KafkaUser $who "$password, $(may Read)" && says $who in_kafka acls && says $who in_kafka users'
done
check "users with names of 56, 65 and 253 characters become ready" \
        eval 'put KafkaUser "${long:0:56}" "$password" && put KafkaUser "${long:0:65}" "$password" && put KafkaUser "$long" "$password"'
check "a refused Secret shows the field" \
        eval 'tenant KafkaUser wordy "$password, template: {secret: {metadata: {annotations: {a: $(printf "x%0300000d" 0)}}}}" | kubectl create -f - &&
        soon status_has kafkauser/wordy metadata.annotations'

must "rights are removed while no daemon runs" eval 'daemon_down && write KafkaUser annie "$password" && write KafkaUser bobby "$(may Read)" &&
        write KafkaUser carol "authentication: {type: scram-sha-512, validityDays: 5}" && write KafkaUser david "$password" &&
        merge kafkauser/david "{\"status\": {\"conditions\": null}}" --subresource=status && restart_without_state'
check "a new daemon revokes the ACLs" loses acls annie
check "a new daemon revokes the password" loses users bobby
check "a revocation outlasts a refused spec" eval 'unready kafkauser/carol validityDays && put KafkaUser carol "$password" && loses acls carol'
check "a user without a record loses nothing" eval 'ready kafkauser/david && says david in_kafka acls'

# --- declined deletions

pruned=(p{1..6})
put_pruned() {
        local who
        for who in "${pruned[@]}"; do tenant KafkaUser "$who" "$password"; done | kubectl apply -f - &&
                for who in "${pruned[@]}"; do ready "kafkauser/$who" || return; done
}
passwords() { kubectl get secret "${pruned[@]}" -o json | jq -er '.items[].data.password'; }
have_owners() { kubectl get secret "${pruned[@]}" -o json | jq -e --argjson n "$1" 'all(.items[]; .metadata.ownerReferences | length == $n)'; } # NUMBER
# A busy daemon gets the events of users and Secrets together, and may handle the Secrets first.
delete_while_busy() { # PROPAGATION
        local r=0
        kill -STOP "$(daemon_pid)" || return
        kubectl annotate --overwrite secret p1 "touched=$1" && kubectl delete kafkauser "${pruned[@]}" --cascade="$1" --wait=false && garbage_is_collected || r=$?
        kill -CONT "$(daemon_pid)" && return "$r"
}
prune() { # PROPAGATION
        delete_while_busy "$1" && unready kafkauser/p1 confirm-deletion && unready kafkauser/p6 confirm-deletion
}
answer() { kubectl annotate kafkauser "${pruned[@]}" "millrace.io/confirm-deletion=$1" && kubectl wait --for=delete kafkauser "${pruned[@]}" --timeout=60s; }
# After an adoption, Strimzi and millrace have both written the owner.
share_owner() {
        kubectl get secret p1 -o json | jq '{apiVersion, kind, metadata: .metadata | {name, ownerReferences}}' |
                kubectl apply --server-side --field-manager=former-operator -f -
}
keeps_passwords() { garbage_is_collected && same "$saved" "$(passwords)"; }

must "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
must "six users get their passwords" put_pruned
saved=$(passwords)
for propagation in background foreground; do
        must "the users own their Secrets" eval 'wait_for 30 "the owners" have_owners 1 && share_owner'
        check "a deletion of six users in the $propagation waits" prune "$propagation"
        check "their Secrets lose their owners meanwhile" wait_for 30 "the Secrets" have_owners 0
        check "the resources go when the deletion is declined" answer false
        check "the Secrets outlast the garbage collector" keeps_passwords
        check "the returning users take their Secrets over from a new daemon" eval 'restart_without_state && put_pruned && keeps_passwords'
done
check "an approved deletion takes the passwords and the Secrets" eval 'prune background && answer true && loses users p1 && goes secret/p1 && goes secret/p6'
kubectl create namespace leaving >/dev/null
check "a declined deletion does not block the deletion of a namespace" eval 'kubectl config set-context --current --namespace=leaving && put_pruned &&
        kubectl delete namespace leaving --wait=false && unready kafkauser/p1 confirm-deletion && answer false && goes namespace/leaving'
