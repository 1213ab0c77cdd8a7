# PostgreSQL on the host h1, and Debezium's connector on the KafkaConnect "c" of connectors.sh. The script defines h1, and:
#
#   consume TOPIC   prints all messages

postgres() { h1 runuser -u postgres -- "$(echo /usr/lib/postgresql/*/bin/"$1")" "${@:2}"; } # PROGRAM ARGUMENT...
sql() { postgres psql -h /tmp -qc "$1"; }
password() { object Secret db "stringData: {password: $1}" v1 | res apply -f -; }
has_changes() { same "$1" "$(consume shop.public.orders | jq -r 'select(.) | .op + ((.after // .before).id | tostring)' | uniq | xargs)"; }
gets_changes() { wait_for 60 "the changes" has_changes "$1"; }

database_up() {
        h1 install -d -o postgres /srv/db && postgres initdb -D /srv/db --no-sync &&
                h1 sh -c 'printf "%s\n" "local all all trust" "host all all all scram-sha-256" >/srv/db/pg_hba.conf' &&
                h1 systemd-run --uid=postgres /usr/lib/postgresql/*/bin/postgres -D /srv/db -k /tmp -h '*' -c wal_level=logical &&
                wait_for 30 "the database" sql "select 1" &&
                sql "create role reader superuser login password 'first-password';
                        create table orders (id int primary key, what text); insert into orders values (1, 'a')" &&
                password first-password
}

# Kafka comes first, because the admin client of 4.3 spins while no broker answers.
try_debezium() { # VERSION ADDRESS-OF-THE-DATABASE [FIELDS-OF-CONNECT]
        kafka_spec "$1" | res apply -f - >/dev/null
        check "Kafka is ready" settles_as kafka/my-cluster || return
        connect_spec "$1" 1 true "${3:-}" | res apply -f - >/dev/null
        check "the worker is ready" settles_as kafkaconnect/c || return
        write_connector shop "class: io.debezium.connector.postgresql.PostgresConnector, config: {
  database.hostname: $2, database.user: reader, database.password: '\${strimzisecrets:default/db:password}', database.dbname: postgres,
  topic.prefix: shop, plugin.name: pgoutput, errors.max.retries: 0,
  value.converter: org.apache.kafka.connect.json.JsonConverter, value.converter.schemas.enable: false}" >/dev/null
        check "Debezium's connector is ready" settles_as kafkaconnector/shop || return
        check "Debezium's snapshot arrives in the topic" gets_changes r1
        sql "insert into orders values (2, 'b'); update orders set what = 'c' where id = 1; delete from orders where id = 2"
        check "an insert, an update and a delete arrive" gets_changes "r1 c2 u1 d2"

        sql "alter role reader password 'second-password'"
        sql "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'reader'" >/dev/null
        check "the task fails when the database password changes" gets kafkaconnector/shop 'any(.status.conditions[]; .reason == "TaskFailed")'
        sql "insert into orders values (3, 'd')"
        check "the new password goes into the Secret" password second-password
        check "the connector is ready again with the new password" ready kafkaconnector/shop
        check "the row inserted while the task was down arrives" gets_changes "r1 c2 u1 d2 c3"
}
