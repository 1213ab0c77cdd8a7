#!/bin/bash
# The example platform runs three real Kafka nodes as child processes of a daemon that is started by hand. It rolls them one at a time
# under a counting client, and refuses a node whose disk was emptied. The kernel's sockets and locks tell which nodes run.
# level: gate-hosts
. "$(dirname "$0")/../stack/lib.sh"
. "$worlds/verbs.sh"

own_network
MILLRACE_KEEP=yes # there are no hosts to take down
bootstrap=127.0.1.1:9092,127.0.1.2:9092,127.0.1.3:9092
root=$scratch/disk/Kafka/default/my-cluster
data=$root/claims/data-my-cluster-kafka-2/data

# The platform is a world of its own, and these are its verbs.
client() { "$@"; }
has_heard() { :; }
daemon_log() { cat "$scratch/daemon.log"; }
processes() { lock_holders; }
millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" "$@"; }
submit() { "$@" | millctl apply -f -; } # CMD...
cluster() { example kraft-persistent | sed "s/^    listeners:/    jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}\n&/; ${1:-}"; } # [SED]
pid_of() { ss -Hltnp "src 127.0.1.$(($1 + 1)):9092" | grep -oP 'pid=\K\d+'; } # NODE-ID
node_pids() { pid_of 0 && pid_of 1 && pid_of 2; }
lock_holders() { lslocks -rno PID,PATH | awk -v at="$root/nodes/" 'index($2, at) == 1 {print $1}'; }
node_count() { lock_holders | wc -l; }

# The daemon gets a process group of its own, as in a terminal.
start_daemon() {
        setsid "$MILLRACE_BUILD/millraced" -c "$scratch/settings.yaml" >>"$scratch/daemon.log" 2>&1 &
        daemon=$!
        wait_for 10 millraced millctl get kafkas
}
stop_daemon() { [ -z "$daemon" ] || { kill -- "-$daemon" && wait "$daemon" && daemon=; }; }

# Checks the settings with a platform that has only these members.
check_stub() { # INITIALIZERS
        cc -shared -fPIC -I "$MILLRACE_REPOSITORY/daemon/sdk" -o "$scratch/plugins/processes.so" -xc - <<<"#include \"plugin.h\"
                static const MrPlatformOps ops = {$1};
                const MrPlugin mr_plugin = {MR_PLUGIN_HEADER, \"processes\", .platform = &ops};" &&
                MILLRACE_PLUGINS=$scratch/plugins "$MILLRACE_BUILD/millraced" --check -c "$scratch/settings.yaml"
}

build_without() { # TEXT-OF-A-LINE
        cp -r "$MILLRACE_REPOSITORY/packaging/sdk/processes" "$scratch/flawed" && sed -i "/$1/d" "$scratch/flawed/observe.c" &&
                cc -shared -fPIC -D_GNU_SOURCE -I "$MILLRACE_REPOSITORY/daemon/sdk" -o "$scratch/flawed.so" "$scratch"/flawed/*.c -lsystemd
}

# Notes how many brokers listen, until the roll has replaced all three.
watch_roll() { # OLD-PIDS
        until [ "$(node_pids | grep -cvxF "$1")" = 3 ]; do
                ss -Hltn 'sport 9092' | wc -l
                sleep .2
        done >"$scratch/listening"
}

set_up Kafka downloading "$MILLRACE_REPOSITORY/tests/stack/distribution" $release
mkdir -p "$root" "$scratch"/{plugins,resources}
cat >"$scratch/settings.yaml" <<END
platform: processes
socket: $scratch/api.sock
state: $scratch/state.db
resources: $scratch/resources
platform_config:
  directory: $scratch/disk
  resource: Kafka/default/my-cluster
  software: kafka
  version: $release
  libs: $MILLRACE_TEST_CACHE/dist/kafka-$release/libs
END
daemon='' watcher=''
at_exit 'stop_daemon; { lock_holders; echo $watcher; } | xargs -r kill -KILL'

check "the example is not loaded by default" refuses "there is no platform plugin processes" \
        env MILLRACE_PLUGINS="$MILLRACE_BUILD" "$MILLRACE_BUILD/millraced" --check -c "$scratch/settings.yaml"
check "a platform without its operations is refused" refuses "lacks one of the operations" check_stub ".struct_size = sizeof(ops)"
check "a platform without its size is refused" refuses "have no struct_size" check_stub ""
install -m 0644 "$MILLRACE_BUILD"/{kafka,zookeeper,packaging/sdk/processes}.so "$scratch/plugins"
export MILLRACE_PLUGINS=$scratch/plugins
must "the daemon starts" start_daemon
must "the cluster is accepted" submit cluster
must "three nodes become ready" settled
check "the nodes are children of the daemon" same "$daemon $daemon $daemon" "$(ps -o ppid= -p "$(node_pids | paste -sd,)" | xargs)"
check "the example omits no vital fact" lacks PlatformOmitsFact -- millctl get kafka my-cluster -o yaml
check "the nodes listen only on loopback addresses" lacks -vE ' (\[::ffff:)?127\.0\.1\.[123]\]?:' -- ss -Hltn
check "recover-quorum says that it does not serve this platform" refuses "not on the platform processes" millctl recover-quorum my-cluster
check "logs says that this platform serves none" refuses "the platform processes serves no logs" millctl logs my-cluster-kafka-0
must "a topic with three replicas is created" submit echo '{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaTopic,
        metadata: {name: counted, labels: {strimzi.io/cluster: my-cluster}}, spec: {partitions: 6, replicas: 3}}'
must "the topic is ready" millctl wait kafkatopic/counted
must "the load starts" load_start counted

before=$(node_pids)
check "the load goes on without the daemon" eval 'stop_daemon && load_goes_on'
must "a new daemon finds the cluster ready" eval 'start_daemon && settled'
check "no node has restarted with the daemon" same "$before" "$(node_pids)"

watch_roll "$before" &
watcher=$!
must "a static option is accepted" submit cluster 's/^    config:/&\n      auto.create.topics.enable: false/'
must "the roll ends" eval 'settled && prints_nothing eval "node_pids | matching -xF \"\$before\""'
wait "$watcher"
watcher=
check "one node at a time was down" same "2 3" "$(sort -u "$scratch/listening" | xargs)"

check "a second cluster is refused" eval 'submit cluster "s/my-cluster/other/; s/name: kafka/name: other/; s/my-user/other/" &&
        wait_for 30 "the refusal" says "runs only Kafka/default/my-cluster" millctl describe kafka other'
check "the refused cluster can be deleted" millctl delete kafka other --timeout 120s

before=$(pid_of 0 && pid_of 1)
must "a node is killed while no daemon runs" eval 'stop_daemon && kill -KILL "$(pid_of 2)" && wait_for 10 "its end" prints 2 node_count'
find "$data" -mindepth 1 -delete
check "a supervisor's start refuses the emptied disk" refuses "meta.properties is missing" timeout 20 sh "$root/nodes/my-cluster-kafka-2/start"
must "the daemon starts again" start_daemon
check "the status names the emptied disk" wait_for 60 "the refusal" says "the disk of a known node is empty" millctl describe kafka my-cluster
check "the load goes on without that node" eval 'load_goes_on && load_goes_on'
check "the node has not started" prints 2 node_count
check "its disk was not formatted" prints_nothing ls -A "$data"
must "a user lets it start empty" millctl start-empty my-cluster-kafka-2 --yes
check "the cluster is ready again" settled
check "all replicas are in sync again" partitions_get counted '[.[].isrs | length] | unique' '[3]'
check "the other nodes kept running" same "$before" "$(pid_of 0 && pid_of 1)"
load_stop

# --- the example with one line less

must "a platform that does not say which claims had data is built" build_without 'claim.held_data ='
must "the daemon starts with that platform" eval 'stop_daemon && mv "$scratch/flawed.so" "$scratch/plugins/processes.so" && start_daemon'
check "the status warns of the omitted fact" wait_for 60 "the warning" says "does not report prepared of the claim" millctl describe kafka my-cluster

check "the cluster is deleted" millctl delete kafka my-cluster
check "no node is left" wait_for 60 "their end" prints 0 node_count
check "the data stays" ls "$root"/claims/data-my-cluster-kafka-{0,1,2}/data/kafka-log*/meta.properties
