#!/bin/bash
# An old backup is restored with the commands of restore.md. It shortens no retention, brings back no user or ACL, and removes
# nothing newer. Only a consent makes it change Kafka.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/recovery.sh"

scram_user() { # NAME OPERATIONS
        resource KafkaUser "$1" "authentication: {type: scram-sha-512},
          authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [$2]}]}"
}
access() { ctl kafka acls && ctl kafka users; }

world_up
must "a cluster that prunes users is applied" ctl apply -f - < <(
        one_node "millrace.io/stray-users: prune" "authorization: {type: simple, superUsers: [ANONYMOUS]}"
        retained orders 60000; retained logs 60000; scram_user ann "Read, Write"; scram_user bob Read; scram_user unchanged Read)
must "the cluster becomes ready" settled 200
find_bootstrap
check "the topics and users become ready" ctl wait kafkatopic/{orders,logs} kafkauser/{ann,bob,unchanged}
h1 sh -c 'umask 077; echo correct horse >/root/passphrase'
check "the manual's backup works" typed backup h1

# --- changes after the backup

retained orders -1 >"$(root_of h1)/root/orders.yaml"
{ retained orders -1; retained logs -1; retained newer -1; scram_user ann Read; scram_user carol Read; } >"$scratch/later"
check "retention grows, an ACL is revoked, a topic and a user are added" ctl apply -f - <"$scratch/later"
check "a user is deleted" ctl delete kafkauser bob
check "the topics and users changed after the backup become ready" ctl wait kafkatopic/{orders,logs,newer} kafkauser/{ann,carol}
for name in orders logs newer; do check "$name gets messages" fill "$name" 100; done
access=$(access)
check "the user added after the backup has access" contains carol <<<"$access"
pids=$(all_pids)

# --- the restore

check "the manual's restore states the age, and its review shows the differences" typed host-restore h1
check "the newer user waits for a confirmation" wait_for 60 "the warning" warning "may be newer than the restored state"
h1 systemctl restart millraced
check "the plans still wait after a restart" eval 'ctl review --timeout 3m | contains "retention.ms: -1 → 60000"'
check "a user that matches the backup is not in the review" lacks unchanged -- ctl review
check "the restore does not shorten the retention" retention_is logs -1
check "no user or ACL came back, and none was removed" same "$access" "$(access)"
code=$(ctl review | awk '/^To carry out all/ {print $NF}')

check "the manual's commands for consent work" typed consent h1
check "the accepted retention is set" wait_for 30 "the retention" retention_is logs 60000
check "the accepted retention deletes the messages of the topic logs" wait_for 90 "the retention" holds logs 0
check "the corrected topic has its messages" holds orders 100
check "the topic created after the backup has its messages" holds newer 100
check "the code of earlier plans is refused" refuses "is not the code" ctl review accept "$code"
check "users and ACLs are unchanged after the consent to the retention" same "$access" "$(access)"
check "the current review code is accepted" same "KafkaUser/default/ann accepted" "$(ctl review accept "$(ctl review | awk 'END {print $NF}')")"
check "the accepted plan grants the ACL of the backup" wait_for 30 "the ACL" eval 'ctl kafka acls | grep "ann.*Write"'
check "the review shows that nothing waits for a review" same "Nothing waits for a review." "$(ctl review)"
check "no node was restarted" kept_running "$pids"

# --- a CA's key was replaced after the backup

check "clients get no time for a new CA" ctl annotate kafka my-cluster millrace.io/ca-grace-period=0
check "a new key of the cluster CA is requested" replace_key my-cluster-cluster-ca
check "the wait for the new key warns of another CA" eval 'ctl wait kafka/my-cluster --for=condition=Ready --timeout 8m 2>&1 | contains "another CA: my-cluster-cluster-ca gets a new key"'
h1 systemctl stop millraced
check "the backup is restored again" ctl restore /root/millrace.backup --passphrase-file /root/passphrase
h1 systemctl start millraced
for verb in "review --timeout 1s" "plan kafka my-cluster" "wait kafka/my-cluster --timeout 1s"; do
        check "millctl ${verb%% *} names the old CA" wait_for 60 "the plan" \
                eval "{ ctl $verb 2>&1 || :; } | contains 'another CA: the nodes go back to my-cluster-cluster-ca'"
done
