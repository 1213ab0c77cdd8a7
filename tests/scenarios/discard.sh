# Nodes give their data up when a command or an annotation asks for it, but only when nothing is lost by that. A load runs meanwhile.
# worlds: one-host
# needs: combined 3
# leaves: cluster

node() { echo "my-cluster-dual-$1"; }
in_log() { in_claim "data-$(node "$1")" "cd kafka-log$1 && $2"; } # ID COMMAND
catches_up() { settles && in_log "$1" "test ! -e trace" && partitions_get counted 'map(.isrs | length) | unique' "[3]"; } # ID

test_command() {
        local id own others
        must "a topic has one replica" eval 'ctl kafka topics create alone -p 1 -r 1 && partitions_get alone "map(.isrs | length)" "[1]"'
        id=$(partitions alone '.[0].leader')
        own=$(processes_of "dual-$id") others=$(processes_of "dual-[^$id]")
        in_log "$id" "touch trace"
        mark
        must "the node with the only replica is told to discard its data" ctl delete-data --yes "$(node "$id")" --reason "a damaged disk"
        check "the plan names the partition that the discard waits for" plan_says "1 partition is in sync on no other broker: alone-0"
        check "a node with the only replica keeps running" eval 'two_rounds && still_run "$own"'
        check "a node with the only replica keeps its data" in_log "$id" "test -e trace"

        must "the topic with one replica is deleted" ctl kafka topics delete alone --yes
        check "the event of the stop has the user's reason" tells "Normal Stopped $(node "$id"): *its data is discarded: a damaged disk*"
        check "an event says that the claim was removed" tells "Normal Removed $(node "$id"): *data-$(node "$id")*its data is discarded*"
        check "the event of the start has the user's reason" tells "* $(node "$id"): start $(node "$id"): its data was discarded: a damaged disk*"
        must "the discarded node catches up on new storage" catches_up "$id"
        check "a discard restarts no other node" still_run "$others"
        check "a discard is carried out only once" eval 'in_log "$id" "touch trace" && second_pass && in_log "$id" "rm trace"'
}

test_annotation() {
        in_log 2 "touch trace"
        mark
        must "delete-pod-and-pvc names a node" annotate kafka my-cluster "strimzi.io/delete-pod-and-pvc=$(node 2)"
        check "the claim of the annotated node is removed" tells "Normal Removed $(node 2): *data-$(node 2)*delete-pod-and-pvc*"
        must "the annotated node catches up on new storage" catches_up 2
        must "delete-pod-and-pvc is removed" annotate kafka my-cluster strimzi.io/delete-pod-and-pvc-
}

check "the discard of an unknown node is refused" refuses "nothing to discard" ctl delete-data --yes my-cluster-dual-7
must "the load starts" eval 'new_topic counted 3 3 "min.insync.replicas: 2" && load_start counted'
test_command
test_annotation
load_stop
must "the scenario's topic is deleted" delete_topics counted
