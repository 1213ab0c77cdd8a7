#!/bin/bash
# Creating never overwrites, against a real API server: a restore while the daemon runs, in several orders and with the commands
# of the manual; objects that have a wanted name; and new credentials after a leak.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

world_up
node=my-cluster-dual-role-0
ns=kafka

k() { kubectl -n "$ns" "$@"; }
enter() { ns=$1; kubectl create namespace "$ns" >/dev/null; }
status_says() { conditions_of "$1" -n "$ns" | grep "^Ready " | contains "$2"; } # RESOURCE TEXT
value() { k get secret "$1" -o json | jq -er --arg key "$2" '.data[$key]'; } # SECRET KEY
has_changed() { differs "$3" "$(value "$1" "$2")"; } # SECRET KEY VALUE
is_answered() { k get "$1" -o json | jq -e --arg key "$2" '.metadata.annotations[$key] == null'; } # OBJECT ANNOTATION
versions() { k get "$@" -o 'jsonpath={..metadata.resourceVersion}'; }
credentials() { k get secret ann bob my-cluster-{cluster,clients}-ca{,-cert} -o json | jq -c '.items[].data' | sha256sum; }
manual() { (cd "$scratch" && "$MILLRACE_REPOSITORY/tests/stack/manual.py" "$1" "$MILLRACE_REPOSITORY"/packaging/doc/{backups,restore-kubernetes}.md -- sh -c); }
add_user() { # NAME TYPE
        k apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}},
                spec: {authentication: {type: $2}, quotas: {producerByteRate: 1000}}}"
}
# No Kafka answers here, so the entries of the users are left alone.
remove_users() { k annotate kafkauser "$@" millrace.io/confirm-deletion=false && k delete kafkauser "$@" --timeout=60s; }
# As Velero does: without uid, status and owners.
restore() { # KIND-OR-NAME...
        local what
        for what; do
                jq --arg what "$what" '.items |= map(select("\(.kind)/\(.metadata.name)" | test("^\($what)(/|$)")) | del(.status) |
                        .metadata |= {name, labels, annotations, finalizers})' "$scratch/all.json" | k create -f - || return
        done
}
# The daemon has written each Secret when it has an owner again.
is_complete() {
        k get sts "$node" && k get secret ann bob my-cluster-{cluster,clients}-ca{,-cert} -o json >"$scratch/secrets" &&
                jq -e '[.items[].metadata.ownerReferences] | all' "$scratch/secrets"
}
have_finalizers() { k get kafkausers -o json | jq -e '[.items[].metadata.finalizers] | all'; }
have_no_owners() { k get secret ann bob -o json | jq -e '[.items[].metadata.ownerReferences] | any | not'; }
is_restored() { soon is_complete && same "$saved" "$(credentials)"; }
lose_all_but_claims() {
        remove_users --all && k delete secret ann bob --ignore-not-found && k delete -f "$single_node" &&
                soon is_absent millctl get kafka my-cluster -n "$ns" && k delete secret my-cluster-{cluster,clients}-ca{,-cert} &&
                soon eval 'prints_nothing k get secrets,sts -o name'
}

enter kafka
check "a cluster and two users get their Secrets" eval 'add_volume disk 100Gi && k apply -f "$single_node" && add_user ann scram-sha-512 && add_user bob tls &&
        soon is_complete && k wait pvc --all --for=jsonpath={.status.phase}=Bound --timeout=90s' || bail "there is no cluster"
check "the users get their finalizers" soon have_finalizers
saved=$(credentials)
k get pvc,secrets,kafkanodepools,kafkas,kafkausers -o json >"$scratch/all.json"

# --- a deletion that is declined in advance

for propagation in background foreground; do
        check "the Secrets lose their owners" eval 'k annotate kafkauser ann bob millrace.io/confirm-deletion=false && soon have_no_owners'
        check "the users are deleted in the $propagation" k delete kafkauser ann bob --cascade=$propagation --timeout=60s
        check "the users return with the same password and certificate" eval 'add_user ann scram-sha-512 && add_user bob tls && is_restored && soon have_finalizers'
done

# --- the commands of the manual

check "the manual's command makes a backup" manual restore
check "everything but the claim is deleted" lose_all_but_claims
check "the manual's command restores the backup" manual restore-apply
check "the restored CAs and credentials are those of the backup" is_restored
check "the resources are restored without their Secrets" eval 'lose_all_but_claims && restore KafkaNodePool Kafka KafkaUser'
check "a cluster with a bound claim waits and says how to go on" soon status_says kafka/my-cluster millrace.io/new-secrets=true
check "the manual's command asks for new Secrets" manual restore-lost
check "the cluster and its users get new Secrets" soon is_complete
check "the new-secrets annotation is removed once it is used" soon is_answered kafka/my-cluster millrace.io/new-secrets

# --- other orders, in other namespaces

enter late
check "users, claim and cluster are restored first" restore KafkaUser PersistentVolumeClaim KafkaNodePool Kafka
check "the cluster names its claim and the missing CA" soon status_says kafka/my-cluster \
        "data-0-$node has data of this cluster, but the Secret my-cluster-cluster-ca is missing"
check "a restored user names its missing Secret" soon status_says kafkauser/ann "the Secret ann is missing"
check "no Secret, StatefulSet or Service is created while the CA is missing" prints_nothing k get secrets,sts,svc -o name
check "the cluster still waits when a CA's key is restored without its certificate" eval 'restore "Secret/.*-ca" &&
        soon status_says kafka/my-cluster "the Secret my-cluster-cluster-ca-cert is missing"'
check "the cluster gets its StatefulSet once the CAs' keys and certificates are back" eval 'restore "Secret/.*-ca-cert" && soon k get sts "$node"'
check "the users' Secrets are restored last" restore Secret/ann Secret/bob
check "Secrets that come after their resources are used" is_restored
check "a copy with the id of a live cluster gets a warning" soon eval 'k get kafka/my-cluster -o "jsonpath={.status.conditions}" | contains "in the namespace kafka has the id"'

enter first
jq '.items[].metadata.labels["velero.io/restore-name"] = "r"' "$scratch/all.json" >"$scratch/labelled" && mv "$scratch/labelled" "$scratch/all.json"
check "a cluster with Velero's label waits even before its claim is restored" eval 'restore KafkaNodePool Kafka KafkaUser &&
        soon status_says kafka/my-cluster "this cluster comes from a backup"'
check "the claim and the Secrets are restored after the cluster" restore PersistentVolumeClaim Secret
check "a cluster that was restored first uses its Secrets" is_restored
check "the StatefulSet and its template inherit no label of Velero" lacks velero.io -- k get sts "$node" -o json
check "a user's Secret that loses its label keeps its password" eval 'k label secret ann app.kubernetes.io/managed-by- &&
        soon eval "k get secrets -l app.kubernetes.io/managed-by=millrace -o name | contains secret/ann" && is_restored'

# --- new credentials

for pair in ann/password bob/user.key; do
        who=${pair%/*} key=${pair#*/}
        before=$(value "$who" "$key")
        check "deleting a Secret makes a new $key" eval 'k delete secret "$who" && soon has_changed "$who" "$key" "$before"'
        before=$(value "$who" "$key")
        check "force-renew makes a new $key" eval 'k annotate secret "$who" strimzi.io/force-renew=true &&
                soon has_changed "$who" "$key" "$before" && soon is_answered "secret/$who" strimzi.io/force-renew'
done
before=$(value ann password) authority=$(value my-cluster-cluster-ca ca.key)
check "Secrets are deleted while the daemon is down" eval 'daemon_down; k delete secret ann my-cluster-cluster-ca && daemon_up'
check "the state file does not bring the password back" soon has_changed ann password "$before"
check "the state file brings the CA back" soon eval 'same "$authority" "$(value my-cluster-cluster-ca ca.key)"'

# --- names that are taken

for name in billing web; do k create secret generic $name --from-literal=password=of-a-database >/dev/null; done
before=$(versions secret billing web)
check "two KafkaUsers with the names of unrelated Secrets are applied" eval 'add_user billing scram-sha-512 && add_user web tls'
for name in billing web; do
        check "the user $name is refused because an unrelated Secret has its name" soon status_says kafkauser/$name "the Secret $name exists and does not belong to this resource"
done
check "a user's refusal warns that a Secret handed over is overwritten and deleted" soon status_says kafkauser/web "overwrite and delete it"
check "refused users can be deleted" remove_users billing web
check "the unrelated Secrets were never written" same "$before" "$(versions secret billing web)"
check "a Secret that is handed over keeps its password" eval 'k annotate secret billing "millrace.io/resource=KafkaUser/$ns/billing" &&
        add_user billing scram-sha-512 && soon value billing sasl.jaas.config && value billing sasl.jaas.config | base64 -d | contains of-a-database'

enter taken
k create serviceaccount my-cluster-kafka >/dev/null
k create service clusterip my-cluster-kafka-bootstrap --tcp=80 >/dev/null
k create configmap "$node" --from-literal=a=b >/dev/null
declare -A version=()
objects=(ServiceAccount/my-cluster-kafka Service/my-cluster-kafka-bootstrap "ConfigMap/$node")
for object in "${objects[@]}"; do version[$object]=$(versions "$object"); done
check "a cluster is applied whose object names are already taken" k apply -f "$single_node"
for object in "${objects[@]}"; do
        check "the Kafka's status names the unrelated $object" soon status_says kafka/my-cluster "the ${object/\// } exists and does not belong"
        check "the unrelated $object was not written" same "${version[$object]}" "$(versions "$object")"
        k annotate "$object" millrace.io/resource=Kafka/taken/my-cluster >/dev/null
done
check "the cluster gets its StatefulSet once the unrelated objects are handed over" soon k get sts "$node"
check "the daemon ends cleanly" daemon_down
