# A retention of 30 days moves from topics to the brokers and back. Messages of ten days stay, although Kafka's default is seven.
# worlds: one-host
# needs: applications
# leaves: cluster
. "$worlds/applications.sh"

month=2592000000

# The topic "first" comes before the Kafka in each commit, and "last" after it.
document() { # first|kafka|last [OPTION-OF-BROKERS]: without that option, the topics have the retention
        local option="retention.ms: $month"
        [ -z "${2:-}" ] || option=
        if [ "$1" = kafka ]; then applications_kafka "" "${2:-}"; else resource KafkaTopic "$1" "partitions: 3, replicas: 3, config: {$option}"; fi
}
commit() { local name && for name in first kafka last; do document "$name" "$@"; done; } # [OPTION-OF-BROKERS]
at_once() { apply commit "$@"; }
# As with kubectl or Git, the daemon acts on each document before the next one arrives.
one_by_one() { local name && for name in first kafka last; do apply document "$name" "$@" && sleep 2 || return; done; }
# The pause outlasts the 30 seconds that a shorter default waits in any case.
with_a_late_roll() {
        local before
        before=$(processes)
        close_windows && at_once "$@" && sleep 40 && still_run "$before" && open_windows && settled
}

retention_is() { prints "$2" applications_ask retention admin "$1"; } # TOPIC TEXT
# The topic orders never has a retention of its own.
has_moved() { # topic|brokers
        local default=30
        [ "$1" = brokers ] || default=7
        retention_is first "30 days from the $1" && retention_is last "30 days from the $1" && retention_is orders "$default days from the brokers"
}
old_messages() { echo "first: $(read_all first | wc -l), last: $(read_all last | wc -l)"; }
add_old_messages() { local name && for name in first last; do applications_ask backdate admin "$name" 10 300 || return; done; }
# The topic "brief" loses its messages when Kafka has checked the retention.
kafka_has_checked() { applications_ask backdate admin brief 10 3 && wait_for 30 "Kafka's check" holds brief 0; }

move() { "${@:2}" && wait_for 60 "the move" has_moved "$1" && settled && kafka_has_checked; } # topic|brokers CMD...

test_move() { # HOW topic|brokers CMD...
        local before
        must "the topics get 300 old messages each" add_old_messages
        before=$(old_messages)
        must "the retention moves to the $2 $1" move "${@:2}"
        check "all old messages stay when the retention moves to the $2 $1" prints "$before" old_messages && note "$before"
}

must "the topics exist" eval 'applications_up && at_once && new_topic brief 3 3 "retention.ms: 1000" && are_ready kafkatopic/{first,last}'
test_move "in one apply" brokers at_once "log.retention.ms: $month"
test_move "in one apply" topic at_once
test_move "document by document" brokers one_by_one "log.retention.ms: $month"
test_move "document by document" topic one_by_one
test_move "with a late roll" brokers with_a_late_roll "log.retention.hours: 720"
test_move "with a roll" topic at_once
must "the scenario's topics are deleted" delete_topics first last brief
