#!/bin/bash
# Connect's workers on two hosts: only these reach the REST port, and the tasks of a lost host move to the other.
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/workers.sh"

export MILLRACE_VERSIONS=4.3.1
outside_clients=yes
create() { # FROM TO NAME CONFIG
        wait_for 60 "the connector $3" on "$1" curl -s --fail-with-body -X PUT -H 'Content-Type: application/json' -d "$4" "http://$2:8083/connectors/$3/config"
}
tasks_on() { same "$1" "$(h1 curl -sf 'http://h1:8083/connectors?expand=status' | jq -r '[.[].status.tasks[] | "\(.state) \(.worker_id | sub("[.].*:"; ":"))"] | sort | join(",")')"; }
has_last() { same "$1" "$(h1 sh -c 'tail -n 1 /run/connect/*/work/out')"; }

hosts_fresh h1 h2
host up h3 || bail "the third host does not boot"
secured_kafka a 4.3.1 | ctl apply -f - >/dev/null
check "Kafka runs on the first host" settles_as kafka/a || bail "there is no cluster"
check "both hosts are added" ctl host add root@h1 root@h2 || bail "there are no hosts"
file_connect 4.3.1 2 "$(by_mtls a)" | ctl apply -f - >/dev/null
check "two Connect workers become ready" settles_as kafkaconnect/c || { ctl describe kafkaconnect c; bail "there are no workers"; }
check "each host reaches the worker of the other" eval 'create h1 h2 source "$file_source" && create h2 h1 sink "$file_sink"'
check "each worker has a task" wait_for 60 "the tasks" tasks_on "RUNNING h1:8083,RUNNING h2:8083"
check "a third host reaches Kafka" on h3 kcat -L -m 20 -b h1:9092
check "a third host reaches the REST port of neither worker" eval 'refuses "curl: (7)" on h3 curl -sS -m 3 http://h1:8083/ && refuses "curl: (7)" on h3 curl -sS -m 3 http://h2:8083/'
host crash h2
check "the tasks of a crashed host move to the other worker" wait_for 60 "the tasks" tasks_on "RUNNING h1:8083,RUNNING h1:8083"
check "the tasks deliver a new message after a host has crashed" eval 'echo 101 | h1 kcat -P -b h1:9092 -t lines && wait_for 60 "the line" has_last 101'
host boot h2
check "a rebooted host's worker gets a task again" wait_for 60 "the tasks" tasks_on "RUNNING h1:8083,RUNNING h2:8083"
