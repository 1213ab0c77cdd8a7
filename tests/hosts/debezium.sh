#!/bin/bash
# Changes of a PostgreSQL table arrive in Kafka through Debezium's connector, also after its password has changed. The worker has
# Kafka 3.9, unless KAFKA_VERSION names another release.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"
. "$(dirname "$0")/../stack/database.sh"

version=${KAFKA_VERSION:-3.9.1}
export MILLRACE_VERSIONS=$version
consume() { h1 kcat -C -q -e -b h1:9092 -t "$1"; }

"$MILLRACE_REPOSITORY/packaging/dependencies" database >&2 || bail "there is no PostgreSQL"
plugin=$("$MILLRACE_REPOSITORY/tests/stack/debezium") || bail "there is no Debezium"
world_up
h1 sh -c "mkdir -p /opt/kafka/plugins && tar -xf $plugin -C /opt/kafka/plugins"
check "PostgreSQL runs" database_up || bail "there is no database"
try_debezium "$version" 127.0.0.1
