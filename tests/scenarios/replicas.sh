# One broker becomes three, and __consumer_offsets gets more replicas. Two topics then change theirs under load, with a
# cancellation and a killed daemon.
# worlds: one-host
# needs: brokers 1
# leaves: cluster

shape='map([(.replicas, .isrs) | length]) | unique'
ends_with() { partitions_get "$1" "$shape" "[[$2,$2]]" 200 && becomes "kafkatopic/$1" .status.replicasChange null; } # TOPIC REPLICAS

must "two topics with one replica are created" eval 'new_topic counted 4 1 && new_topic large 4 1'
must "the large topic takes 20 MB" fill large 5000
must "a group reads the large topic" group_reads large 20000
must "the cluster grows to three brokers" apply cluster_brokers 3
must "__consumer_offsets gets the three replicas that the spec now names" partitions_get __consumer_offsets "$shape" "[[3,3]]" 400
must "the load starts" load_start counted

must "an annotation limits the rate of the large topic" annotate kafkatopic large millrace.io/replication-throttle=20Ki
must "the large topic asks for a second replica" topic large 4 2
must "the second replica is being copied" partitions_get large "$shape" "[[2,1]]"
check "Kafka's own tool shows the rate of the annotation" eval 'options_of brokers | contains "throttled.rate=20480 "'
check "a topic with fewer replicas than its minimum takes writes during the copy" fill large 10
must "the daemon is killed during the copy" kill_daemon
must "the next daemon reports the change of replicas" becomes kafkatopic/large .status.replicasChange.state ongoing
check "the copy is unfinished after the daemon's restart" partitions_have large "$shape" "[[2,1]]"
must "the former number of replicas cancels the change" eval 'topic large 4 1 && ends_with large 1'

must "the limit of the large topic is removed" annotate kafkatopic large millrace.io/replication-throttle-
must "two topics get three replicas at once" eval 'topic counted 4 3 && topic large 4 3 && ends_with counted 3 && ends_with large 3'
check "a topic under load drops a replica" eval 'topic counted 4 2 && ends_with counted 2'
check "the cluster settles after the changes of replicas" settles
check "no throttle or lowered minimum remains" moves_left_nothing
check "the group goes on from its offsets" group_reads large 40
load_stop
must "the scenario's topics are deleted" delete_topics counted large
