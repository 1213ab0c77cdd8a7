#!/bin/bash
# Slips with node pools on a real host, with counted messages. No empty broker gets the id of a running one, a broker without
# a pool is still watched and started, and a cluster that is applied again under another pool name waits.
# level: gate-hosts
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"

storage="type: persistent-claim, size: 100Mi"
real=kafka@my-cluster-kafka-0.service

cluster() { claim=$storage apply kafka_resource "offsets.topic.replication.factor: 1" "replicas: 1, $jvm, storage: {$storage}"; }
brokers() { pool "$1" "$2" broker "$storage" | sed "s/my-cluster/${3:-&}/" | ctl apply -f -; } # POOL REPLICAS [CLUSTER]
soon() { wait_for 180 "$*" "$@"; }
brokers_are() { h1 ls /etc/millrace/nodes | sed -n '/zookeeper/d; s/^my-cluster-//p' | prints "$*" xargs; }
ready() { ctl wait kafka my-cluster --for=condition=Ready --timeout 4m; }
send() { seq "$2" "$3" | ctl kafka produce "$1"; }                                     # TOPIC FIRST LAST
has_messages() { same "$(seq "$2")" "$(ctl kafka consume "$1" | sort -n)"; }           # TOPIC COUNT
comes_back() { h1 systemctl stop "$1" && soon is_state "$1" active && ready; }         # UNIT

world_up
set_up "a short grace time" setting "grace_seconds: 2"
must "a cluster without pools becomes ready" eval 'cluster && ready'
check "the cluster without pools accepts 100 messages" eval 'ctl kafka topics create data -p 1 -r 1 && send data 1 100 && ready'

# --- a first pool that is not named kafka

pid=$(pids "$real")
check "a pool is applied" brokers b 1
check "its broker gets a free id" soon brokers_are b-1 kafka-0
check "the status says that the first broker needs a pool named kafka" soon warning "need a pool named kafka"
check "the cluster is ready with the pool" ready
check "the first broker has not restarted" same "$pid" "$(pids "$real")"
check "a broker without a pool is started again after a stop" comes_back "$real"
check "the broker without a pool has all 100 messages" has_messages data 100

# --- a typo in the label of the only pool

check "the first broker is removed once its topic is deleted" eval 'ctl kafka topics delete data --yes && soon brokers_are b-1'
check "the pool's broker accepts 1000 messages" eval 'ready && ctl kafka topics create more -p 1 -r 1 && send more 1 1000 && ready'
check "the pool gets a cluster label with a typo" brokers b 1 my-clutser
check "the status suggests the right cluster for the mistyped label" soon warning "did you mean my-cluster?"
check "the daemon restarts while the pool's label is mistyped" h1 systemctl restart millraced
check "the broker of the mislabelled pool is started again after a stop" comes_back kafka@my-cluster-b-1.service
must "no other broker is started while the pool's label is mistyped" brokers_are b-1
check "the broker of the mislabelled pool accepts 200 more messages" send more 1001 1200
pid=$(all_pids)
check "the cluster settles when the pool's label is corrected" eval 'brokers b 1 && settled'
check "no node restarts when the pool's label is corrected" kept_running "$pid"
check "all 1200 messages are there after the pool's label is corrected" has_messages more 1200

# --- applied again under another pool name

check "the cluster and its pool are deleted" eval 'ctl delete kafkanodepool b && ctl delete kafka my-cluster'
check "the deleted cluster is applied again with another pool name" eval 'brokers x 1 && cluster'
check "the status names the claim that the former pool left" soon warning data-my-cluster-b-1
check "no broker is started under the new pool name" brokers_are
check "the cluster becomes ready when the former pool is applied" eval 'brokers x 0 && brokers b 1 && ready'
check "all 1200 messages are there after the former pool is applied" has_messages more 1200
