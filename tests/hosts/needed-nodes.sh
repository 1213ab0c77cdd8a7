#!/bin/bash
# millrace keeps the nodes that clients need: a broker that gets a partition just before its pool is deleted, and the voters beside
# a controller that runs without its files. A client counts its messages.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/several.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/majority.sh"

spare=my-cluster-spare-1
client() { h1 sh -c "$1"; }
ready() { ctl wait kafka/my-cluster --timeout 5m; }
plan_says() { ctl plan | contains "$1"; }
host_of() { described --arg name "$1" '.nodes[] | select(.name == $name) | .host'; } # NODE
pid_of() { on "$1" systemctl show -P MainPID "kafka@$2.service"; } # HOST NODE
stop_waits() { # HOST TEXT
        local said
        ! said=$(ctl host ok-to-stop "$1" 2>&1) && contains "$2" <<<"$said"
}

# The wait leaves the daemon with a view that is new, but lacks the topic.
test_new_partition() {
        local where before
        where=$(host_of "$spare")
        before=$(pid_of "$where" "$spare")
        check "a topic is created, and the pool of its broker is deleted at once" h1 sh -ec \
                'millctl wait kafka/my-cluster; millctl kafka topics create orders -p 3 -r 1; millctl delete kafkanodepool spare'
        check "the broker stays for its partitions" wait_for 30 "the plan" plan_says "of orders"
        check "every partition takes messages" orders_write
        check "every message is read" orders_are 300
        check "the broker was never stopped" same "$before" "$(pid_of "$where" "$spare")"
        mark
        check "the topic is deleted" ctl kafka topics delete orders --yes
        check "the empty broker stops" tells "Normal Stopped $spare*"
        check "it is then removed" settled 120
}

# The only broker keeps running, so the test takes the two hosts without it.
test_lost_log() {
        local others lost
        mapfile -t others < <(printf '%s\n' h1 h2 h3 | grep -vx "$(host_of my-cluster-brokers-0)")
        lost=$(nodes_on "${others[0]}")
        check "a voter's host is ok to stop" ctl host ok-to-stop "${others[1]}" --wait
        on "${others[0]}" sh -c "rm -r /var/lib/millrace-data/data-$lost/data/*"
        check "it is not once another voter has lost its files" stop_waits "${others[1]}" "$lost is not ready: has lost its metadata log"
        check "that voter still runs" are "${others[0]}" running
        check "it is told to start empty" ctl start-empty "$lost" --yes
        check "the host is ok to stop when the voter is back" ctl host ok-to-stop "${others[1]}" --wait --timeout 3m
        check "its voter stops" on "${others[1]}" systemctl stop "kafka@$(nodes_on "${others[1]}").service"
        check "the quorum creates a topic" wait_for 30 "the topic" ctl kafka topics create orders -p 3 -r 1
        check "the topic takes messages" orders_write
        check "all of them are read" orders_are 300
}

{ pool_spec brokers 1 broker && pool_spec spare 1 broker && pool_spec voters 3 controller && kafka_spec 4.3.1; } >"$spec"
hosts_fresh h1 h2 h3
check "three hosts are added" ctl host add root@h1 root@h2 root@h3 || bail "there are no hosts"
check "the cluster is applied" ctl apply -f - <"$spec"
check "it becomes ready" ready || bail "there is no cluster"
bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
test_new_partition
test_lost_log
