# Nothing in use is lost unasked: a topic with clients, the fifth topic, a deleted namespace or CRD, an old file, and a user that was
# made by hand.
# worlds: one-host installed
# needs: tenants
# leaves: changed
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/applications.sh"

scram=$(status 'listeners[2].bootstrapServers')
no_wait=--wait=false
! on_hosts || no_wait=--no-wait
admin() { applications_ask "$1" admin "${@:2}"; } # VERB ARGUMENT...
as_user() { if on_hosts; then ctl "$@"; else "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" --daemon-namespace millrace "$@"; fi; }
in_namespace() { tenant KafkaTopic "$2" "partitions: 1, replicas: 1" | sed "s/^metadata: {/&namespace: $1, /"; } # NAMESPACE NAME
asks() { wait_for 60 "an approval" has "$1" "any(.status.approvals[]?; .loss | contains(\"$2\"))"; }             # KIND/NAME WORDS
approve() { as_user approve "${1%/*}" "${1#*/}" "$(field "$1" '.status.approvals[0].token')"; }                 # KIND/NAME
answer_all() { as_user "$1" deletions "$(as_user list approvals | sed -n "s/.* $1 -n default deletions //p")"; } # approve|decline
gets_answer() { wait_for 20 "the answer" prints "$2" applications_ask send "$1" orders; }                       # APPLICATION OUTCOME
dry_run() { as_user delete kafkatopic "$1" --dry-run 2>&1; } # TOPIC
is_in_use() { gets "kafkatopic/$1" "any(.status.conditions[]; .reason == \"InUse\" and (.message | contains(\"$2\")))"; } # TOPIC WORDS
is_idle() { dry_run "$1" | grep "10 messages" | grep -v "written in the last minute"; }                   # TOPIC

reader_start() { # TOPIC
        client sh -c 'echo $$ >"$0" && exec "$@"' "$scratch/reader.pid" kcat -q -u -b "$bootstrap" -X auto.offset.reset=earliest -G shop "$1" \
                >"$scratch/reader" &
        at_exit reader_stop
        wait_for 60 "the reader" test -s "$scratch/reader"
}
reader_stop() { [ ! -e "$scratch/reader.pid" ] || { kill "$(<"$scratch/reader.pid")" && rm "$scratch/reader.pid"; }; }

create_topics() {
        local name
        annotate kafka my-cluster millrace.io/namespaces=shop || return
        on_hosts || kubectl create namespace shop || return
        { for name in read written kept t{1..6}; do in_namespace default "$name"; done && in_namespace shop carts && in_namespace shop lists; } | res apply -f - || return
        for name in read kept carts lists t{1..6}; do fill "$name" 10 || return; done
}

test_old_file() {
        must "Kafka's admin client raises a retention" eval 'fill orders 10 && admin set orders retention.ms 86400000'
        must "the resource follows" gets kafkatopic/orders '.spec.config["retention.ms"] == 86400000'
        write KafkaTopic orders "partitions: 2, replicas: 1, config: {retention.ms: 7200000}" >/dev/null
        check "an old file asks before it shortens a retention that came from Kafka" asks kafkatopic/orders retention.ms
        check "Kafka keeps the longer retention" says retention.ms=86400000 admin options orders
        check "an approval shortens it" eval 'approve kafkatopic/orders && wait_for 30 "the option" says retention.ms=7200000 admin options orders'
}

make_by_hand() {
        kafka_tool kafka.admin.ConfigCommand --alter --entity-type users --entity-name legacy \
                --add-config 'SCRAM-SHA-512=[password=by-hand]' &&
                kafka_tool org.apache.kafka.tools.AclCommand --add --allow-principal User:legacy --producer --topic orders &&
                application_set by-hand "bootstrap.servers=$scram" security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 \
                        'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="legacy" password="by-hand";'
}
saved_secret() { res get secret "$1" -o json | jq '.metadata |= {name, labels}'; } # NAME

test_user_made_by_hand() {
        local spec revision
        spec="authentication: {type: scram-sha-512}, $(may Write)"
        must "a user is made with Kafka's tools" eval 'make_by_hand && gets_answer by-hand accepted'
        write KafkaUser legacy "$spec" >/dev/null
        check "a new KafkaUser asks before it replaces a password" asks kafkauser/legacy "replace its password"
        check "it names the rules that it would remove" asks kafkauser/legacy "remove these rules"
        check "deleting it leaves the user in Kafka" eval 'res delete kafkauser legacy --timeout=60s && gets_answer by-hand accepted'

        res apply -f - <<<'{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "legacy"}, "stringData": {"other": "x"}}' >/dev/null
        write KafkaUser legacy "authentication: {type: scram-sha-512}, $(may Read)" "millrace.io/confirm-first-sync: 'true'" >/dev/null
        check "a KafkaUser is refused if a foreign Secret has its name" unready kafkauser/legacy Secret
        check "a refused KafkaUser changes nothing in Kafka" gets_answer by-hand accepted
        check "deleting a refused KafkaUser leaves the user in Kafka" eval 'res delete kafkauser legacy --timeout=60s && gets_answer by-hand accepted'

        must "the resource asks again" eval 'res delete secret legacy && write KafkaUser legacy "$spec" && asks kafkauser/legacy password'
        check "an approval gives the user a generated password" eval 'approve kafkauser/legacy && ready kafkauser/legacy &&
                application_with_password legacy "$scram" && gets_answer legacy accepted && gets_answer by-hand locked-out'
        on_hosts && return
        saved_secret legacy >"$scratch/saved.json"
        revision=$(field kafkauser/legacy '.status.scramRevision | tojson')
        must "a deleted Secret gets a new password" eval 'res delete secret legacy &&
                gets kafkauser/legacy ".status.scramRevision | . != null and . != $revision" && gets_answer legacy locked-out'
        res apply -f "$scratch/saved.json" >/dev/null
        check "a Secret that is put back asks before its password counts" eval 'asks kafkauser/legacy "may be one that was revoked" && gets_answer legacy locked-out'
        check "that Secret is not overwritten" same "$(jq .data.password "$scratch/saved.json")" "$(saved_secret legacy | jq .data.password)"
        check "an approval takes its password" eval 'approve kafkauser/legacy && ready kafkauser/legacy && gets_answer legacy accepted'
}

test_use() {
        must "a group reads one topic, and a producer writes another" eval 'reader_start read && load_start written'
        must "the other topics have been idle for a minute" wait_for 90 "the minute" is_idle t6
        check "a dry run names the size and the group" eval 'dry_run read | grep "10 messages, .*read by the group shop"'
        res delete kafkatopic read written "$no_wait" >/dev/null
        check "the deletion of a topic that a group reads waits" is_in_use read "read by the group shop"
        check "the deletion of a topic that is written waits" is_in_use written "written in the last minute"
        check "the list of topics shows that" eval 'as_user get kafkatopic read | grep Deleting'
        check "both topics still work" eval 'holds read 10 && load_goes_on'
        reader_stop
        check "a topic goes by itself when its group has left" eval 'goes kafkatopic/read && partitions_get read length 0'
}

test_fifth() {
        check "the third and fourth topic with messages go at once" eval 'res delete kafkatopic t1 t2 --timeout=60s && partitions_get "t[12]" length 0'
        must "the daemon restarts" kill_daemon
        res delete kafkatopic t3 "$no_wait" >/dev/null
        check "the fifth needs an approval, also after a restart" asks kafkatopic/t3 "five or more with messages"
        check "one that was still pending needs it too, and shows both reasons" asks kafkatopic/written "within ten minutes, and it is in use"
        check "one command declines both" eval 'answer_all decline && wait_for 30 "the list" says "Nothing waits" as_user list approvals && holds t3 10'
        load_stop
        res delete kafkatopic t4 t5 "$no_wait" >/dev/null
        must "two more wait" eval 'asks kafkatopic/t4 "10 messages" && asks kafkatopic/t5 "10 messages"'
        check "one command approves both" eval 'answer_all approve && partitions_get "t[45]" length 0'
        on_hosts || return 0
        must "another one waits" eval 'res delete kafkatopic t6 "$no_wait" && asks kafkatopic/t6 "10 messages"'
        check "applying the resource again ends the wait" eval 'put KafkaTopic t6 "partitions: 1, replicas: 1" && holds t6 10'
}

is_told() { kubectl get events -o json | jq -e --arg topic "topic $1 " 'any(.items[]; .reason == "NotDeleted" and .involvedObject.kind == "Kafka" and
        (.message | contains($topic)))'; } # TOPIC

may_create() { # true|false
        kubectl get clusterroles -o json | jq --argjson may "$1" '.items |= map(select(.metadata.name == "millrace") |
                (.rules[] | select(.resources == ["kafkatopics"]) | .verbs) |= . - ["create"] + if $may then ["create"] else [] end)' |
                kubectl replace -f -
}

test_namespace_and_crd() {
        must "the daemon may no longer create topics" may_create false
        kubectl -n shop delete kafkatopic lists --wait=false >/dev/null
        check "a deletion asks if the daemon cannot check its namespace" wait_for 60 "an approval" eval \
                'kubectl -n shop get kafkatopic lists -o jsonpath={.status.approvals} | contains "right to create"'
        must "the daemon may create topics again" may_create true
        check "a namespace with a topic is deleted without a person" kubectl delete namespace shop --timeout=120s
        check "its topic stays, and the Kafka has an event that names it" eval 'holds carts 10 && holds lists 10 && wait_for 30 "the event" is_told carts'
        check "the CRD of topics is deleted without a person" kubectl delete crd kafkatopics.kafka.strimzi.io --timeout=120s
        check "topics with messages outlive their CRD" eval 'holds kept 10 && holds t6 10 && wait_for 30 "the event" is_told kept'
        check "the daemon has never crashed" daemon_never_crashed
}

must "the Java clients start" eval 'applications_start && application_anonymous admin "$bootstrap"'
must "topics with messages exist" create_topics
test_old_file
test_user_made_by_hand
test_use
test_fifth
on_hosts || test_namespace_and_crd
