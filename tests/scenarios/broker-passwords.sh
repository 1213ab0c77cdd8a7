# Each broker lets in exactly the users that exist, although Kafka loses passwords when a node starts. A declined deletion keeps them.
# worlds: one-host
# needs: applications acls
# leaves: changed
. "$worlds/applications.sh"

# A node that starts loses all passwords if no snapshot has a user, and if a deleted user comes first in Kafka's hash map. This name does.
trigger=temp1518
batch=(batch-{1..6})

batch_users() { local name && for name in "${batch[@]}"; do user "$name" scram-sha-512 orders; done; }
add_trigger() { apply user "$trigger" scram-sha-512 && are_ready "kafkauser/$trigger"; }
waits_for_approval() { local name && for name in "${batch[@]}"; do is "kafkauser/$name" '.status.approvals | length' 1 || return; done; }
delete_batch() { res delete kafkauser "${batch[@]}" --no-wait && wait_for 60 "the approvals" waits_for_approval; }
is_batch_gone() { local name && for name in "${batch[@]}"; do is_absent res get kafkauser "$name" || return; done; }
confirm() { annotate kafkauser "${batch[@]}" "millrace.io/confirm-deletion=$1" && wait_for 60 "the deletions" is_batch_gone; } # true|false
logs_in() { wait_for 30 "the logins" slowly is_everywhere accepted orders "$@"; } # NAME...
restart() { # NUMBER
        local before
        before=$(processes_of "dual-$1")
        millctl restart "my-cluster-dual-$1" && wait_for 180 "the restart" has_restarted "$before" && are_ready kafka/my-cluster
}
visits_are() { prints "$2" visits "$1" orders; } # NAME OUTCOMES

test_declined_deletion() {
        must "six deletions of users wait for an approval" delete_batch
        must "the deletions are declined" confirm false
        must "the six users return" eval 'apply batch_users && are_ready "${batch[@]/#/kafkauser/}"'
        check "each broker accepts the passwords from before the declined deletion" is_everywhere accepted orders "${batch[@]}"
        must "the applications read their Secrets again" with_password "${batch[@]}"
}

# The daemon is stopped for the first restart, so that the loss can be seen.
test_loss() {
        local node
        must "a node restarts while the daemon is stopped" eval 'h1 systemctl stop millraced && h1 systemctl restart "$(unit dual-1)"'
        must "Kafka loses a password on that broker alone" wait_for 60 "the broker" slowly visits_are shop "accepted locked-out accepted"
        must "the daemon starts" eval 'h1 systemctl start millraced && wait_for 30 "the daemon" ctl get kafka && are_ready kafka/my-cluster'
        check "each broker accepts the password that a node lost while the daemon was stopped" logs_in shop
        for node in 0 2; do
                must "millctl restarts node $node" restart "$node"
                check "each broker accepts the password after the restart of node $node" logs_in shop
        done
        check "the user with the lost password is ready without an approval" are_ready kafkauser/shop
}

test_approved_deletion() {
        local before
        before=$(processes)
        check "users keep their access on each broker while their deletion waits" logs_in "${batch[@]}"
        must "the six deletions are approved" confirm true
        check "no broker accepts the password of a deleted user" is_everywhere locked-out orders "${batch[@]}"
        check "the deletions end no node" eval 'settled && still_run "$before"'
        # With this user back, a node loses nothing at its start, and shows all that the metadata log has.
        must "a node restarts without a loss" eval 'add_trigger && restart 1'
        check "no broker accepts the password of a deleted user after a later restart" is_everywhere locked-out orders "${batch[@]}"
        check "each broker still serves the other users" is_everywhere accepted orders shop till
}

must "the applications have their credentials" eval 'applications_up && apply batch_users && with_password "${batch[@]}"'
must "each broker serves the users" logs_in shop "${batch[@]}"
must "the application with a certificate writes" writers_start orders 3 till
must "a user is created and deleted" eval 'add_trigger && res delete kafkauser "$trigger" --timeout 2m'
test_declined_deletion
must "six deletions of users wait for an approval again" delete_batch
test_loss
test_approved_deletion
writers_noticed_nothing "while passwords are lost and deleted" till
