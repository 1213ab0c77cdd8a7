# Four brokers become three by `replicas` alone, under load. The move is cancelled once, and the daemon and a broker are killed
# during it. A topic with one replica takes writes meanwhile.
# worlds: one-host pods
# needs: brokers 4
# leaves: cluster

# A partition has more replicas while it moves.
most='map(.replicas | length) | max'
moves() { partitions_get single "$most" 2; }

must "topics with three replicas and with one are created" eval 'new_topic counted 4 3 && new_topic single 4 1'
must "the topic with one replica takes 20 MB" fill single 5000
must "a group reads the topic with one replica" group_reads single 20000
must "the load starts" load_start counted
check "a preview of two brokers names the topics with more replicas" \
        previews "too few brokers would remain for the replicas of __consumer_offsets, counted" pool kafka 2 broker
check "a preview of three brokers shows the bytes to move" previews "the scale-down moves 4." pool kafka 3 broker
check "a preview of three brokers announces the procedure 'Moves'" previews "More steps follow as the procedure 'Moves' runs" pool kafka 3 broker
staying=$(processes_of 'kafka-[0-2]')

must "an annotation limits the replication rate" throttle 20Ki
must "the pool is scaled to three brokers" res scale kafkanodepool kafka --replicas=3
must "the scale-down moves partitions" moves
check "Kafka's own tool shows the throttles" eval 'options_of brokers | contains throttled.rate && options_of topics | contains throttled.replicas'
must "an annotation cancels the scale-down" eval 'annotate kafka my-cluster millrace.io/procedure=cancel && status_becomes procedure.phase null'
check "no partition moves after the scale-down is cancelled" partitions_have single "$most" 1
check "millctl wait fails for a broker that stays after the cancellation" refuses "could only time out: an earlier undo" millctl wait kafka my-cluster --timeout 10s
check "a wait for Ready names that broker" \
        eval 'millctl wait kafka my-cluster --for=condition=Ready --timeout 120s 2>&1 >/dev/null | grep "^warning: .*kafka-3 stays"'
must "partitions move again when the cancel annotation is removed" eval 'annotate kafka my-cluster millrace.io/procedure- && moves'
check "a topic with one replica takes writes while it moves" fill single 10
check "the status counts the moved bytes" status_becomes 'procedure.progress.bytesDone > 0' true
must "the daemon is killed during the move" kill_daemon
check "the restarted daemon still has the move in the status" status_becomes procedure.phase Moving
check "the move is still under way after the daemon's restart" partitions_have single "$most" 2
must "the leaving broker is killed" signal_node KILL my-cluster-kafka-3
must "an annotation raises the replication rate" throttle 20Mi
must "millctl wait returns after the scale-down" millctl wait kafka my-cluster --timeout 600s
check "the removed broker is gone when millctl wait returns" lacks kafka-3 -- nodes
check "the cluster settles with three brokers" settles

find_bootstrap
check "Kafka lists three brokers" same 3 "$(brokers_listed)"
check "the removed broker is unregistered" status_becomes 'registeredNodeIds | length' 3
check "the status has no procedure after the scale-down" status_becomes procedure.phase null
check "the claim of the removed broker is deleted without an approval" wait_for 120 "its end" lacks kafka-3 -- claims
check "no remaining broker has restarted" still_run "$staying"
check "no throttle or lowered minimum remains" moves_left_nothing
check "the group resumes from its offsets after the scale-down" group_reads single 40
check "the topic with one replica has every message" holds single 20040
load_stop
must "the scenario's topics and annotation are removed" eval 'delete_topics counted single && annotate kafka my-cluster millrace.io/replication-throttle-'
