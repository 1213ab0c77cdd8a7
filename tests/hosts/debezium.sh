#!/bin/bash
# Changes of a PostgreSQL table arrive in Kafka through Debezium's connector, also after its password has changed.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/tenants.sh"
. "$(dirname "$0")/../stack/connectors.sh"

export MILLRACE_VERSIONS=4.3.1
debezium=3.7.1.Final
plugin=$MILLRACE_TEST_CACHE/debezium-connector-postgres-$debezium-plugin.tar.gz
res() { ctl "$@"; }
postgres() { h1 runuser -u postgres -- "$(echo /usr/lib/postgresql/*/bin/"$1")" "${@:2}"; } # PROGRAM ARGUMENT...
sql() { postgres psql -h /tmp -qc "$1"; }
password() { echo "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: $1}}" | ctl apply -f -; }
has_changes() { same "$1" "$(h1 kcat -C -q -e -b h1:9092 -t shop.public.orders | jq -r 'select(.) | .op + ((.after // .before).id | tostring)' | uniq | xargs)"; }
gets_changes() { wait_for 60 "the changes" has_changes "$1"; }

"$MILLRACE_REPOSITORY/packaging/dependencies" database >&2 || bail "there is no PostgreSQL"
[ -e "$plugin" ] || HOME=${HOME:-/root} mvn -q -B -ntp -f "$MILLRACE_REPOSITORY/tests/stack/pom.xml" dependency:copy "-DoutputDirectory=$MILLRACE_TEST_CACHE" \
        "-Dartifact=io.debezium:debezium-connector-postgres:$debezium:tar.gz:plugin" </dev/null >&2 || bail "there is no Debezium"
host_with_package h1
h1 sh -c "mkdir -p /opt/kafka/plugins && tar -xf $plugin -C /opt/kafka/plugins && install -d -o postgres /srv/db"
check "PostgreSQL runs" eval 'postgres initdb -D /srv/db --auth-host=scram-sha-256 &&
        h1 systemd-run --uid=postgres /usr/lib/postgresql/*/bin/postgres -D /srv/db -k /tmp -c wal_level=logical &&
        wait_for 30 "the database" sql "select 1"'
sql "create role reader superuser login password 'first-password'; create table orders (id int primary key, what text); insert into orders values (1, 'a')"

password first-password >/dev/null
workers_up 4.3.1 1 true
check "the connector is ready" put_connector shop "class: io.debezium.connector.postgresql.PostgresConnector, config: {
  database.hostname: 127.0.0.1, database.user: reader, database.password: '\${strimzisecrets:default/db:password}', database.dbname: postgres,
  topic.prefix: shop, plugin.name: pgoutput, errors.max.retries: 0,
  value.converter: org.apache.kafka.connect.json.JsonConverter, value.converter.schemas.enable: false}"
check "the snapshot arrives" gets_changes r1
sql "insert into orders values (2, 'b'); update orders set what = 'c' where id = 1; delete from orders where id = 2"
check "an insert, an update and a delete arrive" gets_changes "r1 c2 u1 d2"

sql "alter role reader password 'second-password'"
sql "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'reader'" >/dev/null
check "with another password in the database the task fails" gets kafkaconnector/shop 'any(.status.conditions[]; .reason == "TaskFailed")'
sql "insert into orders values (3, 'd')"
check "the new password goes into the Secret" password second-password
check "the connector heals" ready kafkaconnector/shop
check "and the row of the meantime arrives" gets_changes "r1 c2 u1 d2 c3"
