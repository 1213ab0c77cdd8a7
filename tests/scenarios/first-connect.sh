# The examples of connect-details.md work with the quickstart's cluster.
# worlds: one-host
# needs: quickstart
# leaves: cluster
# releases: 4.3.2
. "$worlds/manual.sh"

sink_logs() { echo "$1" | kcat -P -t my-topic && wait_for 120 "the message" says "$1" ctl logs my-connect-connect-0; } # MESSAGE

must "the manual's commands start a worker and a connector" follow_manual reference/connect-details first-connect
check "the connector writes a message to the worker's log" sink_logs in-the-clear
before=$(processes | grep ^my-connect)
must "the worker restarts with TLS and a certificate" eval 'apply manual_block reference/connect-details connect.yaml && wait_for 120 "the worker" has_restarted "$before" &&
        ctl wait kafkaconnect/my-connect --timeout 5m'
check "the connector goes on with TLS" sink_logs with-a-certificate
must "the example is deleted" ctl delete -f /usr/share/doc/millrace/examples/connect.yaml
must "its topics are deleted" kafka_tool org.apache.kafka.tools.TopicCommand --delete --topic 'my-.*'
