#!/bin/bash
# Slips with node pools on a real host, with counted messages. No empty broker gets the id of a running one, a broker without
# a pool is still watched and started, and a cluster that is applied again under another pool name waits.
# The last release has made the first slip already, and its empty broker waits for the id.
. "$(dirname "$0")/../worlds/one-host.sh"

export KAFKA_VERSION=3.9.1 MILLRACE_VERSIONS=3.9.1
storage="{type: persistent-claim, size: 100Mi}"
jvm="{-Xms: 32m, -Xmx: 192m, -XX: {TieredStopAtLevel: 1}}"
real=kafka@my-cluster-kafka-0.service

cluster() {
        ctl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: my-cluster}, spec: {
                kafka: {version: 3.9.1, replicas: 1, storage: $storage, jvmOptions: $jvm, config: {offsets.topic.replication.factor: 1},
                        listeners: [{name: plain, port: 9092, type: internal, tls: false}]},
                zookeeper: {replicas: 1, jvmOptions: $jvm, storage: $storage}}}"
}
pool() { # NAME REPLICAS [CLUSTER]
        ctl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaNodePool, metadata: {name: $1,
                labels: {strimzi.io/cluster: ${3:-my-cluster}}}, spec: {replicas: $2, roles: [broker], storage: $storage}}"
}
soon() { wait_for 180 "$*" "$@"; }
brokers_are() { h1 ls /etc/millrace/nodes | sed -n '/zookeeper/d; s/^my-cluster-//p' | prints "$*" xargs; }
ready() { ctl wait kafka my-cluster --for=condition=Ready --timeout 4m; }
send() { seq "$2" "$3" | ctl kafka produce "$1"; }                                     # TOPIC FIRST LAST
has_messages() { same "$(seq "$2")" "$(ctl kafka consume "$1" | sort -n)"; }           # TOPIC COUNT
comes_back() { h1 systemctl stop "$1" && soon is_state "$1" active && ready; }         # UNIT
upgrade() { cp "$package" "$(root_of h1)/var/tmp/this.deb" && h1 dpkg --force-confold -i /var/tmp/this.deb; }
twin_has_tried() { h1 journalctl -u kafka@my-cluster-b-0 --no-pager -o cat | contains NodeExists; }

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
earlier=$(MILLRACE_UPGRADE_FROM=366c17f6 "$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
MILLRACE_PACKAGE=$(ls "$earlier"/build/packages/*.deb) host_with_package h1
set_up "a short grace time" setting "grace_seconds: 2"
check "a cluster without pools becomes ready" eval 'cluster && ready' || bail "there is no cluster"
check "the cluster without pools accepts 100 messages" eval 'ctl kafka topics create data -p 1 -r 1 && send data 1 100 && ready'

# --- a first pool that is not named kafka

pid=$(pids "$real")
check "the last release starts an empty broker with a running broker's id" eval 'pool b 1 && soon twin_has_tried'
check "the package is upgraded to this version" upgrade
check "the upgraded daemon removes the duplicate broker and gives its pool a free id" soon brokers_are b-1 kafka-0
check "the status says that the first broker needs a pool named kafka" soon warning "need a pool named kafka"
check "the cluster is ready after the upgrade" ready
check "the first broker has not restarted" same "$pid" "$(pids "$real")"
check "a broker without a pool is started again after a stop" comes_back "$real"
check "the broker without a pool has all 100 messages" has_messages data 100

# --- a typo in the label of the only pool

check "the first broker is removed once its topic is deleted" eval 'ctl kafka topics delete data --yes && soon brokers_are b-1'
check "the pool's broker accepts 1000 messages" eval 'ready && ctl kafka topics create more -p 1 -r 1 && send more 1 1000 && ready'
check "the pool gets a cluster label with a typo" pool b 1 my-clutser
check "the status suggests the right cluster for the mistyped label" soon warning "did you mean my-cluster?"
check "the daemon restarts while the pool's label is mistyped" h1 systemctl restart millraced
check "the broker of the mislabelled pool is started again after a stop" comes_back kafka@my-cluster-b-1.service
check "no other broker is started while the pool's label is mistyped" brokers_are b-1 || { h1 journalctl -u millraced -n 40 --no-pager | sed 's/^/# /'; bail "the broker is gone"; }
check "the broker of the mislabelled pool accepts 200 more messages" send more 1001 1200
pid=$(all_pids)
check "the cluster settles when the pool's label is corrected" eval 'pool b 1 && settled'
check "no node restarts when the pool's label is corrected" kept_running "$pid"
check "all 1200 messages are there after the pool's label is corrected" has_messages more 1200

# --- applied again under another pool name

check "the cluster and its pool are deleted" eval 'ctl delete kafkanodepool b && ctl delete kafka my-cluster'
check "the deleted cluster is applied again with another pool name" eval 'pool x 1 && cluster'
check "the status names the claim that the former pool left" soon warning data-my-cluster-b-1
check "no broker is started under the new pool name" brokers_are
check "the cluster becomes ready when the former pool is applied" eval 'pool x 0 && pool b 1 && ready'
check "all 1200 messages are there after the former pool is applied" has_messages more 1200
