#!/bin/bash
# A broker in a pod gets a second JBOD volume, and then loses its first one, which has its metadata log. A topic with one replica
# keeps all records, and the old claim is deleted, as is that of a removed broker. A dropped volume on which the reader pod finds
# records stays until an approval.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/majority.sh"

nodes_up 1 4.3.1
bootstrap=$bootstrap:9092
client() { in_clients "$1"; }
claim='type: persistent-claim, size: 1Gi, deleteClaim: true'
broker() { pool_spec data 1 broker "{type: jbod, volumes: [$1]}"; } # VOLUMES
set_volumes() { broker "$1" | kubectl apply -f -; }
has_log_dirs() { same "$1" "$(millctl kafka log-dirs list | grep -c kafka-log)"; }

daemon_config
check "the daemon starts" daemon_up
{ broker "{id: 0, $claim}" && pool_spec voter 1 controller && kafka_spec 4.3.1; } >"$spec"
check "a broker with one volume is applied" kubectl apply -f "$spec"
check "it becomes ready" settled 600 || bail "there is no cluster"
check "a topic is created" millctl kafka topics create orders -p 3 -r 1
check "it gets messages" orders_write

check "a volume is added" set_volumes "{id: 0, $claim}, {id: 1, $claim}"
check "the broker uses both" wait_for 300 "its restart" has_log_dirs 2 || bail "the volume is not in use"
check "the first volume is dropped" set_volumes "{id: 1, $claim}"
check "its claim is deleted" wait_for 300 "that" is_gone pvc/data-0-my-cluster-data-0
check "the cluster is ready" settled 300
check "the broker uses one volume" has_log_dirs 1
check "every message is there" orders_are 300

status() { kubectl get kafka my-cluster -o json | jq -r ".status.$1"; } # PATH
plant() { kubectl exec my-cluster-data-0-0 -c kafka -- sh -c "cd $1 && mkdir lost-0.0123-stray && echo x >lost-0.0123-stray/0.log"; } # DIRECTORY
second_dir() { millctl kafka log-dirs list | grep -o '/[^ ]*data-2/kafka-log0'; }
check "a second broker and another volume are added" eval 'pool_spec data 2 broker "{type: jbod, volumes: [{id: 1, $claim}, {id: 2, $claim}]}" | kubectl apply -f -'
check "both brokers use both volumes" wait_for 400 "the restart" has_log_dirs 4 || bail "the volume is not in use"
check "the cluster is ready" settled 300
check "the new broker gets records" eval 'millctl kafka topics create more -p 4 -r 1 && client "seq 100 | kcat -P -b $bootstrap -t more"'
check "records stay behind on the new volume" plant "$(second_dir)"
check "the daemon has seen the new topic" millctl wait kafka my-cluster --timeout 2m
check "the pool is scaled down" kubectl scale kafkanodepool data --replicas=1
check "its claims go without an approval" wait_for 300 "that" lacks my-cluster-data-2 -- kubectl get pvc,pods -o name
check "the volume with the records is dropped" set_volumes "{id: 1, $claim}"
check "the status names what the reader found" wait_for 300 "the approval" eval 'status "approvals[0].loss" | contains "lost-0.0123-stray/0.log"'
check "the claim stays" prints_nothing kubectl get pvc/data-2-my-cluster-data-0 -o 'jsonpath={.metadata.deletionTimestamp}'
check "its deletion is approved" kubectl annotate kafka my-cluster "millrace.io/approve=$(status 'approvals[0].token')"
check "it goes with its reader" wait_for 120 "that" lacks data-2-my-cluster -- kubectl get pvc,pods -o name
check "the cluster is ready" settled 300
check "every message is still there" orders_are 300
