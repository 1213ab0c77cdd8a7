# One edit turns ACLs on. No user with the right rules is refused, and each broker enforces the rules when "millctl wait" returns.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/applications.sh"

listeners="$plain_listener, {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}},
        {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"
cluster_applications() { # [acls]
        pool dual 3 "controller, broker"
        kafka_resource "auto.create.topics.enable: false, min.insync.replicas: 2" "${1:+authorization: {type: simple, superUsers: [ANONYMOUS]\}}" \
                "entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaTopic orders "partitions: 3, replicas: 3"
        user shop scram-sha-512 "${1:+orders}"
        user till tls "${1:+orders}"
}
address_of() { status "listeners[] | select(.name == \"$1\").bootstrapServers"; } # LISTENER
log_in() {
        local name
        millctl wait kafkatopic/orders kafkauser/{shop,till,early,guest} --timeout 4m && applications_start || return
        for name in shop early guest; do application_with_password "$name" "$(address_of scram)" || return; done
        application_with_certificate till "$(address_of mtls)"
}

# The user "early" has its rules before the edit, and shop and till get theirs with it.
other_users() { user early scram-sha-512 orders && user guest scram-sha-512; }

cluster_up applications
must "the applications have their credentials" eval 'apply other_users && log_in'
must "without ACLs, each broker serves every user" wait_for 30 "the logins" is_everywhere accepted orders shop till early guest
must "the applications write" writers_start orders 3 shop till early

before=$(processes)
check "the plan names the user that has no rules" preview_has guest cluster_applications acls
must "one edit turns ACLs on" apply cluster_applications acls
must "millctl wait returns after the brokers have restarted" eval 'millctl wait kafka/my-cluster --timeout 10m && has_restarted "$before"'
after=$(processes)
check "when millctl wait returns, each broker denies a user without rules" is_everywhere denied orders guest
check "when millctl wait returns, each broker denies what a user's rules do not give" is_everywhere denied payments shop till early
check "each broker serves the users with rules" is_everywhere accepted orders shop till early
check "the cluster settles with ACLs" settles
check "no node restarts after millctl wait has returned" still_run "$after"
check "the spec has only the super user that the edit gave it" is kafka/my-cluster .spec.kafka.authorization.superUsers '["ANONYMOUS"]'
writers_noticed_nothing "while ACLs are turned on" shop till early
