#!/bin/bash
# Connectors on two workers in pods. The daemon is a pod with the rights of its installation.
# patience: 3000
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"
sink_file=/tmp/out overwrite=--overwrite
. "$(dirname "$0")/../stack/connectors.sh"

nodes_up 1 4.3.1
res() { kubectl "$@"; }
rest() { curl -sf -H 'Content-Type: application/json' "${@:2}" "http://$(kubectl get pod c-connect-0-0 -o 'jsonpath={.status.podIP}'):8083$1"; }
arrived() { within kcat -C -q -e -b "$bootstrap:9092" -t lines; }
workers_log() { kubectl logs --tail=-1 -l strimzi.io/kind=KafkaConnect; }

check "the settings of the daemon" daemon_config
check "the daemon starts" daemon_up
try_connectors 4.3.1
check "a connector is scaled" eval 'kubectl scale kafkaconnector sink --replicas=2 && is_in sink "[\"RUNNING\", \"RUNNING\", \"RUNNING\"]"'
check "the daemon never restarted" daemon_down
