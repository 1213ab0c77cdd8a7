# A killed broker shows how many logs it has loaded, and then how far it is behind.
# worlds: one-host pods
# needs: brokers 2 1
# leaves: changed

described() { millctl describe kafka my-cluster | grep -E "$1"; } # REGEX
logs() { kafka_tool org.apache.kafka.tools.LogDirsCommand --describe --broker-list 1 | grep -o '"partition"' | wc -l; }
progresses() { metrics | grep '^millrace_resource_progressing{.* 1$'; }

must "two topics are created" eval 'new_topic many 300 2 && new_topic slow 1 2'
must "their replicas are in sync" partitions_get "many|slow" 'map(.isrs | length) | unique' "[2]"
# A new replica is in the ISR before its broker has created the log.
must "the broker has their logs" wait_for 90 "the logs" slowly prints 301 logs
must "a catch-up is throttled" kafka_tool kafka.admin.ConfigCommand --alter --entity-type brokers --entity-name 1 \
        --add-config follower.replication.throttled.rate=50000
must "the throttle covers one topic" kafka_tool kafka.admin.ConfigCommand --alter --entity-type topics --entity-name slow \
        --add-config follower.replication.throttled.replicas=0:1
must "a broker is frozen" signal_node STOP my-cluster-kafka-1
must "it drops out of sync" partitions_get slow 'map(.isrs | length)' "[1]"
must "it misses messages" fill slow 20000
must "it is killed" signal_node KILL my-cluster-kafka-1
# These logs may load between two reports, so a count of 0 must do.
check "describe counts its logs" wait_for 180 "the count" described "loading logs: [0-9]+ of 301"
check "describe shows its backlog" wait_for 180 "the backlog" described "behind +[1-9][0-9]* messages"
check "the metrics call that progress" wait_for 30 "the metric" progresses
