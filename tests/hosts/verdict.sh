#!/bin/bash
# What no exit of a process shows, on three real nodes: a frozen broker, a frozen majority, a replaced Java and a new host name. A
# kill is not blamed on the log, and consume reads what it can. The times are printed.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/majority.sh"

signal() { h1 systemctl kill -s "$1" "${@:2}"; } # SIGNAL UNIT...
says() { ctl describe kafka my-cluster | contains "$1"; }
verdict_is() { ctl get kafka my-cluster -o json | jq -r '.status.verdict | "\(.state): \(.message)"' | contains "$1"; }
comes_to() { # TEXT
        local began=$SECONDS
        wait_for 150 "the verdict" verdict_is "$1" && echo "# $1 after $((SECONDS - began)) s" >>"$scratch/times"
}
fill() {
        ctl kafka topics create spread -p 3 -r 1 &&
                for i in 0 1 2; do h1 sh -c "echo m$i | millctl kafka produce spread --partition $i" || return; done
}
reads_the_rest() { ! ctl kafka consume spread >"$scratch/read" 2>&1 && same 2 "$(grep -c '^m[0-2]$' "$scratch/read")"; }
observed() { ctl wait kafka/my-cluster --timeout 3m; }

host_with_package h1
# Only an address that comes from the host's name can change with it.
h1 sh -c 'sed -i /^address:/d /etc/millrace/hostd.yaml && systemctl restart millrace-hostd'
{ pool_spec dual 3 "controller, broker" && kafka_spec 4.3.1; } | ctl apply -f - >/dev/null
check "three combined nodes become ready" ctl wait kafka/my-cluster --for=complete --timeout 8m || bail "there is no cluster"
check "each broker gets a partition with one replica" fill
nodes=(kafka@my-cluster-dual-{0,1,2})

signal STOP "${nodes[2]}"
check "a frozen broker takes its partition offline" comes_to "Offline: 1 partition of spread"
check "consume prints the other partitions, and fails" reads_the_rest
signal CONT "${nodes[2]}"
check "it comes back" comes_to Healthy

signal STOP "${nodes[@]:1}"
check "a frozen majority is an outage" comes_to "Offline: my-cluster-dual-1 and my-cluster-dual-2 do not answer"
check "the node that answers says so" wait_for 90 "a view" says "answers, but"
check "it stays an outage without a view" verdict_is Offline
signal CONT "${nodes[@]:1}"
check "the majority comes back" comes_to Healthy

check "a node on the installed Java has no warning" fails says "Java that"
h1 sh -c 'java=$(readlink -f "$(command -v java)") && cp -p "$java" "$java.new" && mv "$java.new" "$java" && hostname renamed'
# A running hostd keeps the name that it started with.
h1 systemctl restart millrace-hostd
check "the cluster stays ready under a new host name" observed
check "a replaced Java is named" says "my-cluster-dual-0, my-cluster-dual-1 and my-cluster-dual-2 run on a Java that"
check "the nodes keep their address" wait_for 60 "the warning" says "still advertise h1"
h1 hostname h1

signal KILL "${nodes[0]}"
check "a killed node says so" wait_for 60 "its message" says "killed by signal KILL"
check "it comes back" observed
check "the restarted node runs on the installed Java" wait_for 60 "the warning" says "JavaReplaced: my-cluster-dual-1 and my-cluster-dual-2 run"
cat "$scratch/times"
