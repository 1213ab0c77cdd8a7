#!/bin/bash
# Debezium in a pod reads the PostgreSQL of a host, with a password from Strimzi's provider of Secrets. The daemon is a pod with the
# rights of its installation.
"$(dirname "$0")/../../packaging/dependencies" database >&2 || { echo "not ok 1 - PostgreSQL is installed"; exit 1; }
. "$(dirname "$0")/../worlds/installed.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"
. "$(dirname "$0")/../stack/database.sh"

consume() { within kcat -C -q -e -o beginning -b "$bootstrap:9092" -t "$1"; }

nodes_up 1 4.3.1 debezium-4.3.1
set_up "the host" host up h1
set_up "a route between the host and the nodes" way
check "PostgreSQL runs on the host" database_up || bail "there is no database"
check "the daemon starts" eval 'daemon_config && daemon_up'
check "the workers' account may read the password" eval 'kubectl create role db --verb=get --resource=secrets --resource-name=db &&
        kubectl create rolebinding db --role=db --serviceaccount=default:c-connect'
try_debezium 4.3.1 10.77.0.11 "$heap, image: 'localhost/debezium:4.3.1'"
check "the daemon has never crashed" daemon_down
