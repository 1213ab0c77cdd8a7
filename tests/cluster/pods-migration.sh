#!/bin/bash
# A broker in a pod leaves ZooKeeper by Strimzi's annotations, returns to it, and leaves for good. The daemon loses its state on the
# way. Messages, ACLs, quotas and a SCRAM user stay, and the old spec harms no pod afterwards.
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/../stack/majority.sh"

nodes_up 1 3.9.1 4.3.1
bootstrap=$bootstrap:9092
client() { in_clients "$1"; }
must() { check "$@" || { millctl describe kafka my-cluster | sed 's/^/# /'; bail "the next steps depend on that"; }; }
in_state() { same "$1" "$(kubectl get kafka my-cluster -o 'jsonpath={.status.kafkaMetadataState}')"; }
reach() { kubectl annotate --overwrite kafka my-cluster "strimzi.io/kraft=$1" && wait_for 400 "$2" in_state "$2"; } # VALUE STATE
compared() { kubectl get kafka my-cluster -o json | jq '[.status.procedure.data.metadata[] | keys[] | select(test("ann"))] | length'; }

{ pool_spec kafka 1 broker && kafka_spec 3.9.1 | sed 's,/v1$,/v1beta2,'; } >"$spec"
cat >>"$spec" <<'YAML'
    authorization: {type: simple, superUsers: [ANONYMOUS]}
  zookeeper:
    replicas: 1
    jvmOptions: {-Xms: 64m, -Xmx: 128m, -XX: {TieredStopAtLevel: 1}}
    storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: ann, labels: {strimzi.io/cluster: my-cluster}}
spec:
  authentication: {type: scram-sha-512}
  authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Read, Write]}]}
  quotas: {producerByteRate: 1000000, requestPercentage: 50}
YAML
daemon_config
check "the daemon starts" daemon_up
must "a cluster with ZooKeeper is applied" kubectl apply -f "$spec"
must "it becomes ready" settled 600
check "so does the user" kubectl wait kafkauser/ann --for=condition=Ready --timeout=120s
check "a topic is created" millctl kafka topics create orders -p 3 -r 1
check "it gets messages" orders_write

check "a pool of controllers is applied" kubectl apply -f <(pool_spec controller 1 controller)
must "the metadata is copied" reach migration KRaftDualWriting
check "the record has the user's ACL, quota and credential" same 3 "$(compared)"
daemon_down
rm -f "$scratch"/state.db*
check "a daemon without state starts" daemon_up
must "the broker runs on KRaft" reach migration KRaftPostMigration
check "it takes messages" orders_write
must "the broker returns" reach rollback KRaftDualWriting
must "the cluster returns" reach disabled ZooKeeper
check "the controller's claim is gone" wait_for 60 "that" is_gone pvc/data-my-cluster-controller-1
must "it migrates again" reach migration KRaftPostMigration
must "the migration ends" reach enabled KRaft
check "ZooKeeper's objects go, with its claim" wait_for 120 "that" lacks zookeeper -- kubectl get pods,statefulsets,services,pvc -o name

before=$(uids)
forget_zookeeper() { kubectl patch kafkas.v1beta2.kafka.strimzi.io my-cluster --type=merge -p '{"metadata": {"annotations": {"strimzi.io/kraft": null}}, "spec": {"zookeeper": null}}'; }
check "spec.zookeeper is removed" forget_zookeeper
check "the cluster is ready" settled 120
check "the old file is applied" kubectl apply -f "$spec"
check "the status refuses it" wait_for 60 "that" eval 'kubectl get kafka my-cluster -o json | contains "cannot go back"'
check "it is corrected" forget_zookeeper
check "the cluster is ready again" settled 120
check "no pod was replaced" same "$before" "$(uids)"
check "it takes messages" orders_write
check "every message is there" orders_are 900
