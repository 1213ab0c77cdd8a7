# A broker keeps its messages while retention moves to another option, and when an administrator has set it by hand. apply names
# what a change deletes, and a typo in a size can be taken back.
# worlds: one-host
# needs: nothing
# leaves: changed

month="log.retention.ms: 2592000000" minutes="log.retention.minutes: 43200"

cluster_retention() { # OPTIONS [SIZE]
        pool dual 1 "controller, broker" "type: persistent-claim, size: ${2:-100Mi}"
        kafka_resource "log.retention.check.interval.ms: 500, log.initial.task.delay.ms: 0${1:+, $1}"
}
retain() { apply cluster_retention "$@" 2>&1; } # as cluster_retention
topics() { for i in $(seq "$1"); do resource KafkaTopic "t$i" "config: {retention.ms: $2}"; done; } # NUMBER RETENTION
# The topic "brief" loses its message when Kafka has checked the retention.
keeps_all() { another_pass && another_pass && fill brief 1 && wait_for 30 "Kafka's check" holds brief 0 && holds data 1000; }
configs() { kafka_tool kafka.admin.ConfigCommand --entity-type brokers --entity-name 0 "$@"; }
token() { status 'approvals[] | select(.reason == "RetentionOverride") | .token' | grep .; }

cluster_up retention "log.retention.ms: 1000"
must "the retention grows while the broker runs" settle retain "$month"
must "a topic takes 1000 messages" eval 'ctl kafka topics create data -p 1 -r 1 && new_topic brief 1 1 "retention.ms: 1" && fill data 1000'

check "apply names the shorter retention when the option is removed" outputs "warning: Kafka/default/my-cluster: in topics without \
their own retention.ms, messages older than 7 days are deleted (before: 30 days); the brokers hold" retain ""
check "without the option, the broker does not fall back to the retention that it started with" keeps_all
must "the retention of a month is applied again" settle retain "$month"

before=$(processes)
must "the roll windows are closed" annotate kafka my-cluster "millrace.io/roll-windows=* * * * * ? 2199"
check "millctl apply names no loss for the same retention in minutes" lacks deleted -- retain "$minutes"
check "the messages stay while the restart waits for its window" eval 'keeps_all && still_run "$before"'
must "the broker restarts when the windows open" eval 'annotate kafka my-cluster millrace.io/roll-windows- &&
        wait_for 120 "a restart" has_restarted "$before" && settled'
check "the restarted broker has no override of the retention" lacks log.retention.ms -- configs --describe
check "the restarted broker has all messages" holds data 1000

check "a typo in the storage size reaches the claim" eval 'retain "$minutes" 100Ti &&
        wait_for 30 "the claim" in_claim data-my-cluster-dual-0 "grep -q 109951162777600 ../claim.json"'
check "a typo in the storage size can be taken back" eval 'settle retain "$minutes" && lacks -e StorageChange -e DiskTooSmall -- status "conditions[].reason"'

must "101 topics become ready" eval 'apply topics 101 60000 && ctl wait kafkatopic/t{1,101}'
check "unchanged topics give no warning" lacks warning -- eval 'apply topics 101 60000 2>&1'
check "millctl plan names a topic's shorter retention" previews "loss     in topic t1, messages older than 1 second" topics 1 1000
check "millctl apply names the loss in each of 101 topics, beside its usual output" eval 'apply topics 101 1000 >"$scratch/out" 2>"$scratch/err" &&
        same "101 101 101" "$(wc -l <"$scratch/out") $(grep -c " configured$" "$scratch/out") $(grep -c "older than 1 second" "$scratch/err")"'

must "an administrator sets an unlimited retention" configs --alter --add-config log.retention.ms=-1
must "a spec with a retention of one second is applied" retain "$minutes, log.retention.ms: 1000"
must "the change of an administrator's retention waits for an approval" wait_for 90 "the approval" token
check "the messages stay until the shorter retention is approved" keeps_all
check "the approved retention deletes the messages" eval 'annotate kafka my-cluster "millrace.io/approve=$(token)" && wait_for 60 "the deletion" holds data 0'
