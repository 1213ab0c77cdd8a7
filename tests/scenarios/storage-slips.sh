# A change to ephemeral storage is not carried out and deletes no claim. A cluster that is applied again under another pool name
# waits until its claims are reused or deleted.
# worlds: api-server
# needs: nothing
# leaves: changed

persistent="type: persistent-claim, size: 1Gi, deleteClaim: true"
kept="type: persistent-claim, size: 1Gi"
listeners="listeners: [$plain_listener]"

cluster_says() { kubectl get kafka "$1" -o 'jsonpath={.status.conditions[*].message}' | contains "$2"; } # CLUSTER TEXT
names() { kubectl get "$1" -l "strimzi.io/cluster=$2" -o 'jsonpath={.items[*].metadata.name}'; } # KIND CLUSTER
are() { prints "$3" names "$1" "$2"; }                                                           # KIND CLUSTER NAMES
are_bound() { same "$2" "$(kubectl get pvc -l "strimzi.io/cluster=$1" --no-headers | grep -c Bound)"; } # CLUSTER COUNT
storage() {
        kubectl get pvc,sts -l strimzi.io/cluster=old -o json |
                jq -c '[.items[] | [.metadata.uid, .metadata.deletionTimestamp, .spec.resources, .spec.template.spec.volumes]]'
}
disks() {
        local i
        for i in 1 2 3 4 5 6; do
                kubectl create -f - <<<"{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk-$i},
                        spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /nonexistent}}}" || return
        done
}
one_node() { # CLUSTER NAME ROLES STORAGE
        kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $2,
                labels: {strimzi.io/cluster: $1}}, spec: {replicas: 1, roles: [$3], storage: {$4}}}"
}
with_zookeeper() { # STORAGE
        one_node old one broker "$1" && one_node old two broker "type: jbod, volumes: [{id: 0, $persistent}, {id: 1, $1}]" &&
                kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: old},
                        spec: {kafka: {version: 3.9.1, $listeners}, zookeeper: {replicas: 1, storage: {$1}}}}"
}
with_kraft() { # POOL
        one_node c "$1" "controller, broker" "$kept" &&
                kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c}, spec: {kafka: {$listeners}}}"
}
cas="c-clients-ca c-clients-ca-cert c-cluster-ca c-cluster-ca-cert"
delete_kraft() { kubectl delete kafka/c "kafkanodepool/$1" && soon are sts c "" && soon are pod c "" && soon are secret c "$cas"; } # POOL

must "six persistent volumes exist" disks

# --- the type of storage

check "a cluster with ZooKeeper gets four claims" eval 'with_zookeeper "$persistent" && soon are_bound old 4'
check "a cluster with ZooKeeper gets its StatefulSets" soon are sts old "old-one-0 old-two-1 old-zookeeper-0"
before=$(storage)
check "a single volume, one of a JBOD and ZooKeeper's become ephemeral in the spec" with_zookeeper "type: ephemeral"
for claim in data-old-one-0 data-1-old-two-1 data-old-zookeeper-0; do
        check "the status says that $claim stays" soon cluster_says old "storage $claim stays a persistent claim"
done
check "the daemon restarts without state" kill_daemon
check "the plan of the next daemon keeps the persistent claims" soon eval 'millctl plan kafka old | contains "stays a persistent"'
check "no step removes a claim" lacks "remove  *persistentVolumeClaim" -- millctl plan kafka old
check "the claims and the volumes of the pods are unchanged" same "$before" "$(storage)"

# The last release has changed the pod's volume, and was stopped before it deleted the claim.
converted() {
        kubectl get sts old-one-0 -o json | jq '.spec.template.spec.volumes |= map(if .persistentVolumeClaim then {name, emptyDir: {}} else . end)' |
                kubectl replace -f - && kubectl delete pod old-one-0-0
}
check "a node runs on ephemeral storage beside its claim" eval 'daemon_kill; converted && daemon_up'
check "the status no longer names the claim of a node on ephemeral storage" soon lacks "storage data-old-one-0 stays" -- kubectl get kafka old -o 'jsonpath={.status.conditions}'
check "no step removes the claim beside ephemeral storage" lacks "remove  *persistentVolumeClaim" -- millctl plan kafka old
check "the claim beside ephemeral storage is not deleted" same "Bound" "$(kubectl get pvc data-old-one-0 -o 'jsonpath={.status.phase}{.metadata.deletionTimestamp}')"

# --- applied again under another pool name

check "a KRaft cluster gets its claim" eval 'with_kraft a && soon are_bound c 1 && soon are sts c c-a-0'
claim=$(uid_of pvc/data-c-a-0)
check "the cluster is deleted, and applied under another pool name" eval 'delete_kraft a && with_kraft b'
check "the status names the claim of the former pool" soon cluster_says c "data-c-a-0; apply each pool as it was, such as a "
check "no node, claim or node's certificate is made under the other pool name" eval 'are sts c "" && are pvc c data-c-a-0 &&
        soon are secret c "$cas c-cluster-operator-certs c-trustbundle"'
check "the former pool is applied again" eval 'kubectl delete kafkanodepool b && with_kraft a'
check "the node returns" soon are sts c c-a-0
check "the node has its former claim" same "$claim" "$(uid_of pvc/data-c-a-0)"
check "the cluster waits again under another pool name" eval 'delete_kraft a && with_kraft b && soon cluster_says c "or delete those claims"'
check "the claim of the former pool is deleted" kubectl delete pvc data-c-a-0
check "a new cluster starts once the former pool's claim is gone" soon eval 'names sts c | contains c-b-'
