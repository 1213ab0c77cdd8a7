# A team cannot hurt its neighbors with options, replicas, quotas or a wrong label. The daemon also reaches the same Kafka as standalone.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2
# builds: teams

. "$worlds/../stack/teams.sh"

bootstrap=h1:9092
# The owner's tools and the standalone cluster use a listener without authentication.
open="s|^    listeners:|&\n    - $(admit_clients <<<"$plain_listener")|; s/^      type: simple/&\n      superUsers: [ANONYMOUS]/"
rules() { cluster "$open; s/^        maxUsers: 10/&\n        ${1:-}/; s/^    version:.*/&\n    quotas: {type: kafka, ${quotas:-}}/"; } # [FIELD-OF-SHOP]
labeled() { resource "${@:3}" | sed "s|{strimzi.io/cluster: my-cluster}|{$2}|" | as "$1" apply -f -; } # NAMESPACE LABELS KIND NAME SPEC
configs() { kafka_tool kafka.admin.ConfigCommand "$@"; }
acls() { kafka_tool org.apache.kafka.tools.AclCommand --list; }
topics() { client kcat -L -J -b "$bootstrap" | jq -r '[.topics[].topic] | sort | join(" ")'; }
of_kafka() { as kafka get kafka shared -o json | jq -er "$1"; } # FILTER
on_all() { may scram-sha-512 "{resource: {type: topic, name: '*'}, operations: [$1]}"; } # OPERATIONS
setting=standalone.namespaces

must "the daemon has an API and a standalone cluster" configure millraced "api: {names: [h1]}" \
        "standalone: {bootstrap_servers: '$bootstrap', namespaces: [kafka], sweep_ms: 2000}"
must "the owner and the teams get their roles" eval 'admit kafka edit && admit shop && admit billing'
must "a cluster without teams becomes ready" eval 'cluster "$open; /^  annotations:/,/maxPartitions: 50/d" && ready kafka kafka/shared'
must "the standalone cluster takes a user from any namespace" eval 'labeled shop "" KafkaUser early "$(on_all "Read, Write")" && ready shop kafkauser/early'
must "the cluster gets teams, and default quotas" eval 'quotas="producerByteRate: 2000000, controllerMutationRate: 0.01" &&
        rules "topicOptions: {flush.ms: {}}" && millctl wait -n kafka kafka/shared'

# --- the daemon's own quota. At the default rate, the second topic would wait for an hour.

check "the daemon has its own rate of mutations" says controller_mutation_rate=1000000 \
        configs --describe --entity-type users --entity-name CN=cluster-operator,O=io.strimzi
check "one team's large topic is created" eval 'write billing KafkaTopic billing.large "partitions: 40" && reports billing kafkatopic/billing.large Ready=True'
check "another team's topic follows it" eval 'write shop KafkaTopic shop.old "partitions: 1, replicas: 1, config: {flush.ms: 5000}" &&
        reports shop kafkatopic/shop.old Ready=True'

# --- a wrong label

check "a user without a label is refused" eval 'labeled shop "" KafkaUser spy "$(on_all All)" && reports shop kafkauser/spy $setting'
check "a topic with a wrong label is refused" eval 'labeled shop "strimzi.io/cluster: share" KafkaTopic billing.large "" &&
        reports shop kafkatopic/billing.large $setting && as shop delete --timeout 1m kafkatopic billing.large'
check "a named namespace still reaches the standalone cluster" eval 'labeled kafka "" KafkaTopic named "" && reports kafka kafkatopic/named Ready=True'
check "the earlier user has a warning" reports shop kafkauser/early BeyondTeamRule
check "the earlier user gains no right" eval 'labeled shop "" KafkaUser early "$(on_all All)" && reports shop kafkauser/early "Ready=False TeamRule"'
check "the earlier user can lose a right" eval 'labeled shop "" KafkaUser early "$(on_all Read)" && reports shop kafkauser/early Ready=True'
check "Kafka has only that right" same "principal=User:early, host=*, operation=READ" "$(acls | grep -o 'principal=.*operation=[A-Z]*')"
check "the earlier user is revoked" eval 'as shop delete --timeout 1m kafkauser early spy && prints_nothing acls'

# --- options

for option in compression.zstd.level:22 max.message.bytes:104857600 flush.messages:1 segment.jitter.ms:604800000; do
        check "${option%:*} is refused" is_refused "topicOptions: {${option%:*}:" KafkaTopic shop.hot "config: {compression.type: zstd, ${option/:/: }}"
done
check "Kafka has no refused topic, and still has the other team's" same "billing.large named shop.old" "$(topics)"
check "ordinary options need no rule" eval 'write shop KafkaTopic shop.hot "config: {compression.type: zstd, cleanup.policy: compact,
        min.insync.replicas: 1, message.timestamp.type: LogAppendTime}" && reports shop kafkatopic/shop.hot Ready=True'
rule="topicOptions: {flush.ms: {min: 5000, max: 5000}}"
check "the Kafka prints the rule for a value that it no longer allows" eval 'rules && reports kafka kafka/shared "$rule"'
check "that topic has a warning" reports shop kafkatopic/shop.old BeyondTeamRule
check "the topic is created again with that value" eval 'as shop delete --timeout 1m kafkatopic shop.old && kill_daemon && millctl wait -n kafka kafka/shared &&
        write shop KafkaTopic shop.old "partitions: 1, replicas: 1, config: {flush.ms: 5000}" && reports shop kafkatopic/shop.old Ready=True &&
        says flush.ms=5000 configs --describe --entity-type topics --entity-name shop.old'
check "the printed rule ends the warning" eval 'rules "$rule" && wait_for 30 "the status" lacks BeyondTeamRule -- conditions kafka kafka/shared'

# --- replicas

check "more replicas than brokers are the topic's refusal" eval 'write shop KafkaTopic shop.old "replicas: 3" && reports shop kafkatopic/shop.old "too few brokers"'
check "the Kafka waits for nothing" eval 'millctl wait -n kafka kafka/shared && lacks -E "WaitingForYou|cannot get" -- of_kafka .status'
check "the owner bounds the replicas" eval 'rules "maxReplicas: 1" && reports shop kafkatopic/shop.old "maxReplicas of the team shop is 1"'

# --- a lower default quota

token() { of_kafka '.status.approvals[] | select(.loss | contains("producerByteRate of billing.app becomes 1000000")).token'; }
rates() { configs --describe --entity-type users | grep -o 'producer_byte_rate=[0-9]*' | cut -d= -f2 | sort | xargs; }
must "a team's user has its own quota" eval 'write billing KafkaUser billing.app "$(may scram-sha-512 ""), quotas: {producerByteRate: 2000000}" &&
        ready billing kafkauser/billing.app'
must "a lower default lists an approval" eval 'quotas="producerByteRate: 1000000" && rules && wait_for 30 "the approval" token'
check "the user has a warning" reports billing kafkauser/billing.app BeyondTeamRule
check "the default falls at once, and the user's quota stays" wait_for 30 "the quotas" prints "1000000 2000000" rates
check "the approval lowers the user's quota" eval 'as kafka annotate kafka shared "millrace.io/approve=$(token)" &&
        wait_for 30 "the quotas" prints "1000000 1000000" rates'

# --- a refused file

refused_file=$(root_of h1)/etc/millrace/resources.d/refused.yaml
at_exit "rm -f $refused_file"
resource KafkaUser held "authentication: {type: wrong}" | sed 's/my-cluster/shared/; s/name: held/&, namespace: kafka/' >"$refused_file"
for name in held free; do
        must "Kafka has the stray user $name" configs --alter --add-config consumer_byte_rate=7 --entity-type users --entity-name $name
done
strays() { configs --describe --entity-type users | sed -n "s/.*'\(.*\)'.*consumer_byte_rate.*/\1/p" | xargs; }
check "a refused user holds back the pruning of its own name alone" eval 'as kafka annotate kafka shared millrace.io/stray-users=prune &&
        wait_for 90 "the pruning" prints held strays'
check "the Kafka says what it holds back" reports kafka kafka/shared "KafkaUser/kafka/held, it neither imports nor prunes"
