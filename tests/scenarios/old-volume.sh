# etcd goes back to a time before a broker was added. The broker is added again, and does not start empty over its only replica. Its old
# volume brings the messages back, or start-empty gives them up. A discard of that broker ends when its annotation is removed.
# worlds: pods
# needs: nothing
# leaves: changed

added=my-cluster-more-1
discard=strimzi.io/delete-pod-and-pvc

cluster_growing() { # BROKERS-OF-THE-SECOND-POOL
        pool dual 1 "controller, broker" && pool more "$1" broker
        kafka_resource "min.insync.replicas: 1, $single_factors"
}
verdict_says() { wait_for 40 "the verdict" eval "status verdict | contains ${1@Q}"; } # TEXT
restore() { "$kube/kube" restore "$MILLRACE_STACK" "$scratch/etcd" && wait_for 120 "the pod's end" prints 0 count_of "$added" nodes; }
# A daemon that runs meanwhile remembers the broker's claim, and treats it as lost.
goes_back() { daemon_kill && restore && daemon_up; }
is_held_back() { apply cluster_growing 1 && warns "VolumesMissing: $added is new" && is_absent kubectl get "pvc/data-$added" && is_absent kubectl get "sts/$added"; }
# The controller of volumes ignores the restored version of an object, so the volume gets a newer one.
claim_old_volume() {
        annotate "pv/$volume" example.com/touched=true || return
        kubectl create -f - <<<"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-$added},
                spec: {volumeName: $volume, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
}
annotation() { kubectl get "sts/$added" -o json | jq -r --arg key "$discard" '.metadata.annotations[$key]'; }
volume_of_added() { kubectl get "pvc/data-$added" -o 'jsonpath={.spec.volumeName}'; }

cluster_up growing 0
must "etcd is saved" "$kube/kube" backup "$MILLRACE_STACK" "$scratch/etcd"
must "a broker is added" settle apply cluster_growing 1
must "its only replica takes 100 messages" eval 'kafka_tool org.apache.kafka.tools.TopicCommand --create --topic only --replica-assignment 1 && fill only 100'
volume=$(volume_of_added)

must "its StatefulSet asks for a discard" annotate "sts/$added" "$discard=true"
check "the discard waits for an approval" status_becomes 'approvals[0].reason' LoseMessages
check "the request and its annotation outlast the daemon" eval 'kill_daemon && status_becomes "approvals[0].reason" LoseMessages && same true "$(annotation)"'
check "removing the annotation withdraws the discard" eval 'annotate "sts/$added" "$discard-" && status_becomes requests null && settled 60'

must "etcd goes back under a running daemon" restore
check "the daemon sees that the broker's partition is offline" status_becomes verdict.state Offline 90
check "the daemon takes the restored spec" wait_for 60 "the spec" eval 'daemon_log | contains "pool more replicas 1 → 0"'
check "the broker gets no empty claim" is_absent kubectl get "pvc/data-$added"

must "etcd goes back without a daemon" goes_back
check "the verdict advises to restore the broker's volume first" verdict_says "restore its old volume"
check "the broker that is added again gets no claim" is_held_back
check "it starts when its old volume is claimed" settle claim_old_volume
# The broker's name may not resolve at once.
check "its partition has every message" wait_for 30 "the messages" holds only 100

must "etcd goes back again, and the old volume is lost" eval 'goes_back && kubectl delete "pv/$volume"'
check "the broker waits again" is_held_back
check "start-empty lets it start" settle millctl start-empty "$added" --yes
check "its partition is served, without the messages" eval 'partitions_get only "map(.leader)" "[1]" && wait_for 30 "the partition" holds only 0'

volume=$(volume_of_added)
must "the topic is deleted" millctl kafka topics delete only --yes
check "a discard that nothing holds replaces the claim" eval 'annotate "sts/$added" "$discard=true" &&
        wait_for 180 "another volume" eval "differs $volume \"\$(volume_of_added)\"" && settled 180'
check "the annotation is gone before the broker runs again" same null "$(annotation)"
