#!/bin/bash
# A broker in a pod gets a second JBOD volume, and then loses its first one, which has its metadata log. A topic with one replica
# keeps all records, and the old claim is deleted.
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
