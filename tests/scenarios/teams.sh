# Two teams share the cluster of the manual's example. Each has only its own role, and Kafka's Java clients show what its users can do.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2
# builds: teams

. "$worlds/../stack/teams.sh"

topics="billing.invoices:6 payroll:1 shop.orders:6 shop.totals-counts-changelog:6 shop.totals-words-repartition:6"
is_unharmed() {
        gets "$topics" auditor topics && gets "invoice paid" shop.app read billing.invoices shop.readers &&
                gets "invoice paid" billing.app read billing.invoices billing.readers && gets "done" shop.app write shop.orders pear
}

# --- the owner sets up two teams

must "the API is on the network" configure millraced "api: {names: [h1]}"
must "the owner and the teams get their roles" eval 'admit kafka edit && admit shop && admit billing'
must "the example's cluster is applied" cluster
# Java starts while the node does.
clients_start
must "the example's cluster becomes ready" ready kafka kafka/shared
check "the example's cluster has no warning about teams" lacks Team -- conditions kafka kafka/shared
must "the owner has a user that sees everything" write kafka KafkaUser auditor \
        "$(may tls "{resource: {type: topic, name: '*'}, operations: [All]}, {resource: {type: cluster}, operations: [DescribeConfigs]}")"
for team in shop billing; do
        must "the team $team applies its file" as $team apply -f "$files/$team.yaml"
        must "the topic and the user of $team become ready" ready $team -f "$files/$team.yaml"
        must "a KafkaAccess of $team has the credentials of its user" connect $team $team.app
done
must "the owner has a topic without a resource" eval 'connect kafka auditor && soon "done" auditor create payroll && gets "done" auditor write payroll salary'

# --- what clients may do

check "a user with a password writes to its team's topic" soon "done" shop.app write shop.orders apple
check "a user has its team's transactional ids" gets "done" shop.app transact shop.orders apple shop.checkout
check "a user reads in its team's group" gets "apple apple" shop.app read shop.orders shop.readers
check "a user with a certificate writes to its team's topic" eval 'soon "done" billing.app write billing.invoices invoice && gets "done" billing.app write billing.invoices paid'
check "a user reads a topic that the owner has granted" gets "invoice paid" shop.app read billing.invoices shop.readers
check "Kafka Streams counts exactly once, and purges its repartition topic" gets "{apple=2}" shop.app count shop.orders shop.totals 2
check "the team's quota is its user's default" gets "[{producer_byte_rate=5242880.0}]" auditor quota shop.app
check "a user within its quota is not throttled" gets "not throttled" shop.app flood shop.orders

check "a granted topic takes no writes" gets $no_topic shop.app write billing.invoices forged
check "a user cannot read the owner's topic" gets $no_topic shop.app read payroll shop.readers
check "a user cannot read another team's topic" gets $no_topic billing.app read shop.orders billing.readers
check "a user does not see foreign topics" gets billing.invoices:6 billing.app topics
check "a user cannot join another team's group" gets GroupAuthorizationException shop.app read billing.invoices billing.readers
check "a user cannot fence another team's producer" gets TransactionalIdAuthorizationException billing.app transact billing.invoices forged shop.checkout
check "a user creates no topic outside of its streams" gets $no_topic shop.app create shop.extra
check "a user's write creates no topic" gets $no_topic shop.app write shop.auto x
check "a user cannot delete a foreign topic" gets $no_topic shop.app delete billing.invoices
check "a user cannot add partitions" gets $no_topic shop.app grow shop.orders
check "a user cannot lift a retention" gets $no_topic shop.app keep shop.orders
check "a user cannot give itself rights" gets ClusterAuthorizationException shop.app grant shop.app

# --- what the owner sees

usage() { millctl describe -n kafka kafka shared | tr -s ' '; }
check "describe shows a team's usage and limits, with the topics of Streams" wait_for 60 "the usage" says " shop 3 18 of 200 1 of 10 7d of 30d 2 " usage
check "the metrics have a team's usage and limit" same "limit 200 usage 18" \
        "$(metrics | sed -n 's/^millrace_team_\([a-z]*\){.*team="shop",resource="partitions"}/\1/p' | sort | xargs)"

# --- what a team may apply

check "a team cannot change the rules" refuses Forbidden as shop annotate -n kafka kafka shared millrace.io/teams-
check "a team cannot read the key of the clients CA" refuses Forbidden as shop get -n kafka secret shared-clients-ca
check "a team cannot read another team's Secret" refuses Forbidden as shop get -n billing secret billing.app
check "a KafkaAccess gets no credentials of another team" eval 'access shop billing.app billing &&
        reports shop kafkaaccess/billing.app-access Ready=False && is_absent as shop get secret billing.app-access'
check "a topic beyond the budget is refused" is_refused "maxPartitions of the team shop is 200, it uses 18" KafkaTopic shop.big "partitions: 183"
check "an endless retention is refused" is_refused "maxRetention of the team shop is 30d" KafkaTopic shop.long "config: {retention.ms: -1}"
for name in payroll billing.invoices; do
        check "a team cannot take over $name" is_refused "has only the prefixes [shop.]" KafkaTopic $name "partitions: 9" \
                "millrace.io/confirm-first-sync: 'true', millrace.io/confirm-deletion: 'true'"
done
check "a right on a foreign topic is refused" is_refused 'Read on topic "payroll"' KafkaUser shop.spy \
        "$(may tls "{resource: {type: topic, name: payroll}, operations: [Read]}")"
check "the name of another user is refused" is_refused "is named CN=auditor" KafkaUser shop.twin "$(may scram-sha-512 "")" "millrace.io/username: CN=auditor"
check "a quota above the ceiling is refused" is_refused "allow 5242880" KafkaUser shop.fast "$(may tls ""), quotas: {producerByteRate: 9999999}"
check "a refused user gets no Secret" same secret/shop.app,secret/shop.app-access "$(as shop get secrets -o name | paste -sd,)"
check "a team deletes its refused resources" as shop delete --timeout 2m kafkatopic/{shop.big,shop.long,payroll,billing.invoices} kafkauser/shop.{spy,twin,fast}
check "the refused resources have harmed no topic or client" is_unharmed

# --- what a team does without a ticket

summary() { as "$1" get configmap millrace-team -o 'jsonpath={.data.kafka\.shared}'; } # NAMESPACE
topic_version() { as shop get kafkatopic shop.orders -o 'jsonpath={.metadata.resourceVersion}'; }
admin() { millctl kafka -n kafka "$@"; }
listed() { admin acls list -o json "$@" | jq -r '.[] | select(.operation == "Read" or .operation == "All") | "\(.principal) \(.pattern) \(.name)"'; }
isolation() { admin groups config "$1" | grep share.isolation.level | xargs; } # GROUP
tool_rights() { # GROUP-OPERATIONS
        may tls "{resource: {type: group, name: shop., patternType: prefix}, operations: [$1]}, {resource: {type: transactionalId, name: till}, operations: [Write]},
                {resource: {type: transactionalId, name: shop., patternType: prefix}, operations: [Write]},
                {resource: {type: topic, name: shop., patternType: prefix}, operations: [Read, Write, DescribeConfigs]},
                {resource: {type: topic, name: billing.invoices}, operations: [Read]},
                {resource: {type: topic, name: shop.app., patternType: prefix}, operations: [Create, Delete]}" | tr -d '\n'
}
wider='s/streams: .*/streams: [shop.totals-, shop.app.]\n        transactionalIds: [till]/'

check "a team reads its rules with its own role" wait_for 30 "the summary" says "maxPartitions: 200" summary shop
check "a team reads its usage" wait_for 60 "the usage" says "partitions: 18" summary shop
check "a team cannot read another team's summary" refuses Forbidden as shop get -n billing configmap millrace-team
check "a team cannot change its summary" refuses Forbidden as shop annotate configmap millrace-team a=b
check "a team reads no other ConfigMap" refuses Forbidden as shop get configmap other

check "an older transactional id needs a rule" is_refused 'Write on transactional' KafkaUser shop.tool "$(tool_rights Read | sed s/shop.app./shop.totals-/)"
must "the rules get that id, and one prefix for Streams" eval 'cluster "$wider" && write shop KafkaUser shop.tool "$(tool_rights "Read, Delete")" &&
        ready shop kafkauser/shop.tool && connect shop shop.tool'
must "the new user has its rights" soon "${topics/ payroll:1/}" shop.tool topics
before=$(topic_version)
for name in left right; do
        check "the application $name of Kafka Streams runs under the one prefix" gets "{invoice=1, paid=1}" shop.tool count billing.invoices "shop.app.$name" 2
done
check "the summary follows the usage" wait_for 90 "the usage" says "partitions: 42" summary shop
check "the new usage has not written to the team's topic" same "$before" "$(topic_version)"
check "a user has its team's older transactional id" gets "done" shop.tool transact shop.orders plum till
check "a user deletes its team's group" eval 'gets "done" shop.tool forget shop.readers && refuses "not found" admin groups describe shop.readers'
check "a user cannot delete another team's group" gets GroupAuthorizationException shop.tool forget billing.readers
check "a user cannot set a group's options" gets GroupAuthorizationException shop.tool isolate shop.jobs
check "a team cannot give itself that right" is_refused "groupOptions: true" KafkaUser shop.tool "$(tool_rights "Read, Delete, AlterConfigs")"
must "the owner allows the options of groups" eval 'cluster "$wider; s/maxUsers: 10/&\n        groupOptions: true/" && ready shop kafkauser/shop.tool'
check "a user sets its group's options" soon "done" shop.tool isolate shop.jobs
check "a user cannot set the options of another team's group" gets GroupAuthorizationException shop.tool isolate billing.readers
check "millctl shows a group's options" wait_for 15 "the option" says "read_committed group" isolation shop.jobs
check "before Kafka 4.4, the options of groups cause no warning" lacks TeamsNotSeparated -- conditions kafka kafka/shared

check "millctl lets a share group start at the oldest message" admin groups alter shop.jobs --set share.auto.offset.reset=earliest
check "the share group gets the old messages" gets "invoice paid" shop.app share billing.invoices shop.jobs 2
check "millctl resets the share group" wait_for 60 "the reset" admin groups reset shop.jobs --to earliest --yes
check "the share group gets its messages again" gets "invoice paid" shop.app share billing.invoices shop.jobs 2

for row in "shop.app literal billing.invoices" "CN=billing.app prefix billing." "CN=auditor literal *" "CN=cluster-operator,O=io.strimzi super-user *"; do
        check "the ACLs of a topic include $row" says "User:$row" listed --topic billing.invoices
done
check "the ACLs of a group are only those that apply" same "User:CN=billing.app prefix billing." "$(listed --group billing.readers | grep -v super-user)"

for name in shop.app.{left,right}-{counts-changelog,words-repartition}; do
        must "the team deletes $name" gets "done" shop.tool delete "$name"
done
must "the team deletes the user, and the example's rules are back" eval 'as shop delete --timeout 2m kafkaaccess/shop.tool-access kafkauser/shop.tool &&
        cluster && soon "$topics" auditor topics'

# --- the rules change

password() { fetch shop shop.app && cat "$scratch/shop.app/password"; }
cp -r "$scratch/shop.app" "$scratch/former"
must "the Kafka warns of unreadable rules" eval 'cluster s/maxUsers/maxUser/ && reports kafka kafka/shared InvalidTeamRules'
check "unreadable rules refuse a new topic" is_refused unreadable KafkaTopic shop.later "partitions: 1"
check "unreadable rules harm no topic or client" is_unharmed
check "kubectl deletes a generated Secret, which renews the password under unreadable rules" eval 'as shop delete --timeout 2m secret shop.app &&
        wait_for 30 "a new password" eval "differs \"\$(<$scratch/former/password)\" \"\$(password)\"" &&
        soon SaslAuthenticationException former topics && soon "done" shop.app write shop.orders pear'

must "the rules are removed" eval 'cluster "/^  annotations:/,/maxPartitions: 50/d" && reports shop kafkauser/shop.app "no longer accepts"'
must "the daemon restarts without rules" eval 'kill_daemon && wait_for 30 "the API" as kafka get kafka shared && millctl wait -n kafka kafka/shared --for=condition=Ready'
check "the Kafka warns of the namespaces that it no longer accepts" reports kafka kafka/shared "renewed: billing and shop;"
check "removed rules take the team's summary away" wait_for 30 "the ConfigMap to go" is_absent summary shop
check "removed rules harm no topic or client" is_unharmed
check "removed rules leave the teams their Secrets" eval 'fetch shop shop.app && fetch billing billing.app && as billing get secret billing.app'

must "the rules are back, and the refused topic is created" eval 'cluster && ready shop kafkatopic/shop.later && ready billing -f "$files/billing.yaml"'
check "a team changes its topic" eval 'write shop KafkaTopic shop.later "partitions: 2" && soon "${topics/shop.orders/shop.later:2 shop.orders}" auditor topics'
check "a team deletes its topic" eval 'as shop delete --timeout 2m kafkatopic shop.later && soon "$topics" auditor topics'

token() { as kafka get kafka shared -o json | jq -er '.status.approvals[] | select(.loss | contains("shop.app loses allow Read on topic \"billing.invoices\"")).token'; }
must "tighter rules list an approval" eval 'cluster "/reads:/d; s/: 200/: 1/; s/30d/1d/; s/5242880/10000/" && wait_for 30 "the approval" token'
check "millctl lists the approvals of all namespaces" says "# Kafka/kafka/shared" millctl list approvals
check "the Kafka warns of a team beyond its budget" reports kafka kafka/shared "the team shop has 18 partitions, and maxPartitions is 1"
check "a user is warned of its excess right" reports shop kafkauser/shop.app BeyondTeamRule
check "tighter rules harm no topic or client" is_unharmed
check "tighter rules lower no quota" gets "[{producer_byte_rate=5242880.0}]" auditor quota shop.app
must "the owner approves" as kafka annotate kafka shared "millrace.io/approve=$(token)"
check "the approval removes the excess right" soon $no_topic shop.app read billing.invoices shop.readers
check "the approval lowers the quota, and leaves the other rights" soon throttled shop.app flood shop.orders
check "the approval deletes no topic" gets "$topics" auditor topics

check "a deleted user's certificate has no rights" eval 'as billing delete --timeout 2m kafkauser billing.app && soon $no_topic billing.app write billing.invoices late'

must "the cluster gets a super user, and opens what has no ACL" \
        cluster 's/^    authorization:/&\n      superUsers: [CN=root]/; s/^    config:/&\n      allow.everyone.if.no.acl.found: true/'
check "the ACLs of a group without any say that everyone may use it" wait_for 90 "the restart" says "User:* no-acl free" listed --group free
check "the ACLs of a group include the owner's super user" wait_for 90 "the list" says "User:CN=root super-user" listed --group shop.readers
check "a group with an ACL is not open to everyone" wait_for 90 "the list" lacks no-acl -- listed --group shop.readers
