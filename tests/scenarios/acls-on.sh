# One edit turns ACLs on. No user with the right rules is refused, and each broker enforces the rules when "millctl wait" returns.
# worlds: one-host
# needs: applications
# leaves: cluster
. "$worlds/applications.sh"

# The user "early" has its rules before the edit, and shop and till get theirs with it.
other_users() { user early scram-sha-512 orders && user guest scram-sha-512; }

must "the applications have their credentials" eval 'applications_up && apply other_users && with_password early guest'
must "without ACLs, each broker serves every user" wait_for 30 "the logins" is_everywhere accepted orders shop till early guest
must "the applications write" writers_start orders 3 shop till early

before=$(processes_of 'dual-.|kafka-.')
check "the plan names the user that has no rules" preview_has guest cluster_applications acls
must "one edit turns ACLs on" apply cluster_applications acls
must "millctl wait returns after the brokers have restarted" rolled "$before"
after=$(processes)
check "when millctl wait returns, each broker denies a user without rules" is_everywhere denied orders guest
check "when millctl wait returns, each broker denies what a user's rules do not give" is_everywhere denied payments shop till early
check "each broker serves the users with rules" is_everywhere accepted orders shop till early
check "Kafka has the rules of these users" acls_name User:CN=till User:early User:shop
check "the cluster settles with ACLs" settles
check "no node restarts after millctl wait has returned" still_run "$after"
check "the spec has only the super user that the edit gave it" is kafka/my-cluster .spec.kafka.authorization.superUsers '["ANONYMOUS"]'
writers_noticed_nothing "while ACLs are turned on" shop till early

# A deleted password could make a broker lose others at its next start. The scenario "broker-passwords" shows that.
must "the scenario's users go, and their passwords stay" eval 'annotate kafkauser early guest millrace.io/confirm-deletion=false && delete other_users'
