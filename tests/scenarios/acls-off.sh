# A user keeps writing while its rules give way to superUsers, or go together with the cluster's authorization. A KafkaAccess does not
# move to a listener before the brokers have it. A user that is deleted while ACLs are off has no rights when they return.
# worlds: one-host
# needs: applications acls
# leaves: cluster
. "$worlds/applications.sh"

brokers() { processes_of 'dual-.|kafka-.'; }
access() {
        printf '%s\n' --- "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: web}, spec: {kafka: {name: my-cluster},
                user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: shop}}}"
}
others() { user former tls orders && user stranger tls && access; }
access_serves() { application_with_access web && is_everywhere accepted orders web; }
has_no_rules() { lacks -w "$1" -- applications_ask principals admin; } # PRINCIPAL

# In both commits, the document that takes away comes first. The new listener sorts before the one that the KafkaAccess has.
new_listener='{name: added, port: 9096, type: internal, tls: false, authentication: {type: scram-sha-512}}'
shop_as_super_user() { user shop scram-sha-512 && applications_kafka "ANONYMOUS, shop"; }
without_acls() { user till tls && applications_kafka ""; }

test_super_user() {
        local before
        before=$(brokers)
        must "with closed roll windows, one commit replaces a user's rules by superUsers" eval 'close_windows && apply shop_as_super_user && two_rounds'
        writers_noticed_nothing "while the roll for superUsers waits for its window" shop till
        check "the address in a KafkaAccess serves while the roll for a new listener waits" access_serves
        must "the brokers restart for superUsers" eval 'open_windows && rolled "$before" && settled'
        check "each broker gives the new super user everything" is_everywhere accepted payments shop
        check "the rules of the super user go after the roll" wait_for 60 "the removal" has_no_rules User:shop
        check "each broker still denies a user without rules" is_everywhere denied orders stranger
        check "the address in a KafkaAccess serves after the roll" access_serves
        writers_noticed_nothing "during the roll for superUsers" shop till
}

test_removal() {
        local before
        before=$(brokers)
        must "one commit removes a user's rules and the cluster's authorization" apply without_acls
        must "the brokers restart without ACLs" rolled "$before"
        check "without ACLs, each broker serves a user without rules" is_everywhere accepted orders stranger
        check "the user without its rules is ready" are_ready kafkauser/till
        writers_noticed_nothing "while ACLs are turned off" shop till
}

test_return() {
        local before
        before=$(brokers)
        must "a user with rules is deleted while ACLs are off" res delete kafkauser former --timeout 2m
        must "one edit turns ACLs on again" eval 'new_listener="" apply cluster_applications acls && rolled "$before"'
        check "when millctl wait returns, each broker denies the deleted user's certificate" is_everywhere denied orders former
        check "Kafka no longer has the rules of the deleted user" has_no_rules User:CN=former
        check "each broker denies the former super user what its rules do not give" is_everywhere denied payments shop
        check "the cluster settles when ACLs have returned" settles
        writers_noticed_nothing "while ACLs are turned on again" shop till
}

must "the applications have their credentials" eval 'applications_up && apply others && with_certificate former stranger'
must "each broker serves the users with rules" wait_for 30 "the logins" is_everywhere accepted orders shop till former
must "the address in a KafkaAccess serves" wait_for 30 "the KafkaAccess" access_serves
must "the applications write" writers_start orders 3 shop till
test_super_user
test_removal
test_return
must "the scenario's resources are deleted" eval 'res delete kafkaaccess web && res delete kafkauser stranger'
