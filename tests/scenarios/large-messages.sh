# The settings of large-messages.md let 5 MB through three replicas, and real clients print the errors that it quotes.
# worlds: one-host
# needs: quickstart
# leaves: cluster
# releases: 4.3.2
. "$worlds/manual.sh"

section=$(<"$MILLRACE_REPOSITORY/packaging/doc/large-messages.md")
limit_of() { grep "^| $1 " <<<"$section" | cut -d'`' -f2; } # PRODUCER
fails_with() { contains "\`$1\`" <<<"$section" && refuses "$@"; } # ERROR CMD...
java_sends() { kafka_tool org.apache.kafka.tools.ConsoleProducer --sync --topic "$1" --command-property "${2:-acks=all}" <"$scratch/large"; } # TOPIC [SETTING]
# From standard input, kcat would refuse the message before librdkafka sees it.
librdkafka_sends() { kcat -P -t "$1" -X "${2:-acks=all}" "$scratch/large"; } # TOPIC [SETTING]
reads_both() { same 10000002 "$("$@" | wc -c)"; } # CMD...
for_all_topics() { cluster_quickstart | sed "s/^    config:/&\n      message.max.bytes: 10485760/"; }

printf %05000000d 0 >"$scratch/large"
must "the topics are ready" eval 'apply manual_block large-messages large.yaml && new_topic small 1 3 && wait_for 60 "the topic" is_resource_ready kafkatopic/scans'
check "Java names the producer's limit" fails_with "the value of the max.request.size configuration" java_sends scans
check "Java names its exception" fails_with RecordTooLargeException java_sends scans
check "Java names the topic's limit" fails_with "larger than the max message size the server will accept" java_sends small "$(limit_of Java)"
check "librdkafka names the producer's limit" fails_with "Message size too large" librdkafka_sends scans
check "librdkafka names the topic's limit" fails_with "Message size too large" librdkafka_sends small "$(limit_of librdkafka)"
check "Java sends with both limits raised" java_sends scans "$(limit_of Java)"
check "librdkafka sends with both limits raised" librdkafka_sends scans "$(limit_of librdkafka)"
check "Java reads with its defaults" reads_both kafka_tool org.apache.kafka.tools.consumer.ConsoleConsumer --topic scans \
        --from-beginning --max-messages 2 --timeout-ms 120000
check "librdkafka reads with its defaults" reads_both read_all scans
check "all replicas stay in sync" partitions_have scans '.[0].isrs | length' 3
must "the brokers get the limit" settle apply for_all_topics
check "the brokers' limit serves a topic without one" librdkafka_sends small "$(limit_of librdkafka)"
must "the scenario's topics are deleted" delete_topics scans small
