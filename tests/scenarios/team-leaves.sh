# A team takes over a user while its application writes, and is removed again. The steps are those of the manual.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2
# builds: teams

. "$worlds/../stack/teams.sh"
. "$worlds/../stack/applications.sh"

pages=("$MILLRACE_REPOSITORY/packaging/doc/team-hand-over.md" "$MILLRACE_REPOSITORY/packaging/doc/remove-team.md")
without_shop='/^      shop:/,/^        quotas:/d'
with_older_names='s/^        prefixes: \[shop.\]/&\n        users: [legacy]\n        topics: [orders]/'
with_heir="$without_shop; s/^      billing:/      store: {prefixes: [shop.]}\n&/"
writes_orders="{resource: {type: topic, name: orders}, operations: [Write]}"
no_login=SaslAuthenticationException

approval() { as kafka get kafka shared -o json | jq -er --arg reason "$1" ".status.approvals[]? | select(.reason == \$reason).$2"; } # REASON FIELD
lists() { wait_for 30 "the approval" says "$2" approval "$1" loss; }                                                                # REASON TEXT
lists_none() { same "[]" "$(as kafka get kafka shared -o json | jq -c '.status.approvals // []')"; }
approve() { as kafka annotate --overwrite kafka shared "millrace.io/approve=$(approval "$1" token)"; } # REASON
in_kafka() { local noun && for noun in acls users quotas topics groups; do millctl kafka $noun -n kafka || return; done; }
block() { sed -n "/checked: $1 /,/^\`\`\`\$/p" "${pages[@]}" | sed '1,2d; $d'; } # MARK
typed() { # MARK [TOKEN]
        "$worlds/../stack/manual.py" "$1" "${pages[@]}" -- "$worlds/../stack/host" exec h1 env -C /root bash -c 'eval "${1/TOKEN/$0}"' "${2:-none}"
}
# It has the same settings as the clients, but keeps writing.
application_start() { # USER TOPIC
        local at=$scratch/$1
        applications_start && application_set "$1" "bootstrap.servers=$(<"$at/bootstrap.servers")" security.protocol=SASL_SSL sasl.mechanism=SCRAM-SHA-512 \
                "sasl.jaas.config=$(<"$at/sasl.jaas.config")" ssl.truststore.type=PEM "ssl.truststore.location=$at/ssl.truststore.crt" && writers_start "$2" 1 "$1"
}
plan() { # SED-SCRIPT
        sed "$1" "$files/cluster.yaml" | sed -n '/^---/,$p' | millctl plan -f -
}

hand_over() {
        block legacy.yaml >"$(root_of h1)/root/legacy.yaml" && typed hand-over
}

remove_team() {
        as shop delete --timeout 2m kafkaaccess --all && cp "$files/shop.yaml" "$(root_of h1)/root" &&
                typed remove-team "$(approval FormerTeam token)"
}

# --- the owner has an application, and a user that it has left in Kafka

must "the API is on the network" configure millraced "api: {names: [h1]}"
must "the owner and the teams get their roles" eval 'admit kafka edit && admit shop && admit billing'
must "the cluster is applied without the team" cluster "$without_shop"
clients_start
must "the cluster becomes ready" ready kafka kafka/shared
must "the team billing has its topic and its user" eval 'as billing apply -f "$files/billing.yaml" && ready billing -f "$files/billing.yaml" &&
        connect billing billing.app && soon "done" billing.app write billing.invoices invoice'
must "the owner has a topic and two users" eval 'millctl kafka topics create -n kafka orders --partitions 1 &&
        write kafka KafkaUser legacy "$(may scram-sha-512 "$writes_orders")" &&
        write kafka KafkaUser shop.batch "$(may scram-sha-512 "$writes_orders")" "millrace.io/confirm-deletion: \"false\"" &&
        ready kafka kafkauser/{legacy,shop.batch} && connect kafka legacy && connect kafka shop.batch &&
        as kafka delete --timeout 2m kafkaaccess/{legacy,shop.batch}-access kafkauser/shop.batch && soon "done" legacy write orders first'
must "the application writes" application_start legacy orders

# --- the team arrives

must "the team gets its entry" cluster "$with_older_names"
check "a user waits while Kafka has a password that it did not set" eval 'write shop KafkaUser shop.batch "$(may scram-sha-512 "$writes_orders")" &&
        reports shop kafkauser/shop.batch "Ready=False ExistingPassword"'
check "that user gets no Secret" is_absent as shop get secret shop.batch
check "deleting it leaves the password and the ACLs" eval 'as shop delete --timeout 2m kafkauser shop.batch && gets "done" shop.batch write orders kept'
must "the Kafka lists an approval for a new password" eval 'write shop KafkaUser shop.batch "$(may scram-sha-512 "$writes_orders")" &&
        reports shop kafkauser/shop.batch "Ready=False ExistingPassword" && lists ExistingPassword "shop/shop.batch would replace"'
check "the old password works until the owner approves" gets "done" shop.batch write orders waiting
must "the owner approves" eval 'approve ExistingPassword && ready shop kafkauser/shop.batch'
check "the generated password replaces the old one" eval 'soon $no_login shop.batch topics && connect shop shop.batch && soon "done" shop.batch write orders new'

must "the owner hands the application's user over" hand_over
check "the application logs in with its old password" gets "done" legacy write orders second
writers_noticed_nothing "while its user is handed over" legacy

must "the team has its topic, and a user with a certificate" eval 'as shop apply -f "$files/shop.yaml" &&
        sed -n "/^---/,\$p" "$files/shop.yaml" | sed "s/shop.app/shop.signed/; s/scram-sha-512/tls/" | as shop apply -f - &&
        ready shop kafkatopic/shop.orders kafkauser/shop.{app,signed} && connect shop shop.app && connect shop shop.signed'
has_access() {
        gets "done" legacy write orders more && gets "done" shop.signed transact shop.orders apple shop.checkout &&
                gets invoice shop.signed read billing.invoices shop.readers && gets invoice shop.app read billing.invoices shop.readers
}
must "the team's clients have their access" wait_for 15 "the access" has_access

# --- it leaves

check "the plan warns of a team that would get its names" says "former team shop still have ACLs on names of billing and store" plan "$with_heir"
must "the entry is removed" cluster "$without_shop"
check "an approval names the passwords and ACLs of its users" lists FormerTeam \
        "the passwords of legacy, shop.app, shop.batch; the ACLs of CN=shop.signed, legacy, shop.app, shop.batch;"
check "a user says that its deletion changes nothing" reports shop kafkauser/shop.signed "leaves the cluster unchanged"
check "delete says that access stays" says "revokes nothing: CN=shop.signed keeps" millctl delete -n shop kafkauser shop.signed --dry-run
must "the team deletes two of its users" as shop delete --timeout 2m kafkauser shop.{signed,batch}
must "the daemon restarts" eval 'kill_daemon && wait_for 30 "the API" as kafka get kafka shared && millctl wait -n kafka kafka/shared --for=condition=Ready &&
        wait_for 30 "the daemon to reach Kafka" in_kafka'
check "the approval still names the deleted users" lists FormerTeam "shop.batch; the ACLs of CN=shop.signed,"
check "the clients keep their access without the approval" has_access
writers_noticed_nothing "until the approval" legacy

must "the owner removes the team with all that it leaves behind" remove_team
check "the approval is used up" wait_for 30 "the status" lists_none
check "Kafka has nothing of the team" lacks -e shop -e legacy -e orders -- in_kafka
check "the Kafka has no warning about the team" wait_for 30 "the status" lacks shop -- conditions kafka kafka/shared
check "the team's role has ended" refuses "logged in" as shop get kafkausers
check "the other team goes on" gets "done" billing.app write billing.invoices paid
must "the next team gets the prefix, and a topic" eval 'admit store && cluster "$with_heir" && write store KafkaTopic shop.orders "partitions: 1" && ready store kafkatopic/shop.orders'

for user in legacy shop.app shop.batch; do
        check "the password of $user is refused" gets $no_login $user topics
done
for operation in "write shop.orders x" "read billing.invoices shop.readers" "transact shop.orders x shop.checkout" "create shop.totals-x" \
        "delete shop.orders" "grow shop.orders" "keep shop.orders" "quota legacy" "grant CN=shop.signed"; do
        check "the certificate is denied: $operation" eval 'asks shop.signed "$operation" && contains AuthorizationException <<<"$answer"'
done
check "the certificate sees no topic" eval 'asks shop.signed topics && same none "${answer:-none}"'
