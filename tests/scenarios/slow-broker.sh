# A broker is frozen for four seconds of every five. millrace reports it, and holds back other restarts. With the annotation it stops the
# broker, and the writes over a second become fewer. Before that, busy but even brokers give no finding.
# MILLRACE_EVEN_MINUTES sets how long they are busy. MILLRACE_MEASURE=1 also prints what a demotion and a restart give.
# worlds: three-hosts pods
# needs: nothing
# leaves: changed
# builds: confluent-kafka
. "$worlds/../stack/tenants.sh"

slow=my-cluster-dual-1
listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}"

cluster_logins() {
        pool dual 3 "controller, broker"
        kafka_resource "min.insync.replicas: 2" "" "entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaUser ann "authentication: {type: scram-sha-512}"
}
stays_even() { # MINUTES
        local until=$((SECONDS + $1 * 60))
        while [ "$SECONDS" -lt "$until" ]; do
                head -c 10000000 /dev/zero | tr '\0' x | fold -w 10000 | kcat -P -t busy -X acks=all && lacks_warning SlowBroker && sleep 2 || return
        done
}
# It follows the broker through a restart.
stutter() {
        while [ -e "$scratch/stutters" ]; do
                with_pid_of "$slow" 'while kill -s STOP "$pid"; do sleep 4; kill -s CONT "$pid"; sleep 1; done'
                sleep 2
        done
}
# Sets `share` to the percentage of the writes in the next 40 seconds that take over a second.
measure() { # WHEN
        local all slow_ones
        all=$(acked) slow_ones=$(grep -c ^slow "$scratch/load.log")
        sleep 40
        all=$(($(acked) - all)) slow_ones=$(($(grep -c ^slow "$scratch/load.log") - slow_ones))
        share=$((slow_ones * 100 / (all > 0 ? all : 1)))
        note "$1, $slow_ones of $all writes took over a second"
}
is_stopped() { [ -z "$(processes_of dual-1)" ]; }
is_in_sync() { partitions_get counted 'map(.isrs | length) | min' 3 300; }

cluster_up logins
must "the user and the topics are ready" eval 'ready kafkauser/ann && new_topic counted 3 3 &&
        new_topic busy 3 3 "retention.bytes: 20000000, segment.bytes: 10000000"'
must "the load starts" load_start_as ann counted
check "busy but even brokers give no finding" stays_even "${MILLRACE_EVEN_MINUTES:-1}"
check "the metrics have the response time of each broker" prints 3 eval 'metrics | grep -c ^millrace_node_response_milliseconds'

touch "$scratch/stutters"
at_exit 'rm -f "$scratch/stutters"'
stutter >/dev/null 2>&1 &
stutter_job=$! began=$SECONDS
measure "while the broker stutters"
before=$share
must "the broker is reported" wait_for 180 "the warning" warning "SlowBroker: $slow"
note "the warning came after $((SECONDS - began)) s"
check "the verdict names it" verdict_becomes "$slow answers much slower"
check "a metric names it" eval 'metrics | grep "^millrace_node_slow.*node_id=\"1\"} 1"'
check "top has the response times" says RESPONSE millctl top brokers
check "its stop needs an approval" status_becomes 'approvals[0].reason' StopSlowBroker
! on_hosts || check "another host may not stop" outputs "$slow is slow" millctl host ok-to-stop "$(host_of my-cluster-dual-0)"

check "a demotion takes its leaders" eval 'annotate kafka my-cluster "millrace.io/demoted-brokers=[1]" &&
        partitions_get counted "any(.leader == 1 or .replicas[0] == 1)" false 120'
if [ -n "${MILLRACE_MEASURE:-}" ]; then
        measure "after a demotion"
        processes=$(processes_of dual-1)
        check "its own restart does not wait" eval 'millctl restart "$slow" && wait_for 240 "the restart" has_restarted "$processes" && is_in_sync'
        measure "after a restart"
fi
annotate kafka my-cluster millrace.io/demoted-brokers-

must "the user allows stops" annotate kafka my-cluster millrace.io/stop-slow-broker=true
began=$SECONDS
must "the broker stops" wait_for 300 "the stop" is_stopped
note "it had stopped $((SECONDS - began)) s after the annotation"
rm "$scratch/stutters"
wait "$stutter_job"
measure "after its stop"
check "the writes over a second have halved" test $((share * 2)) -lt "$before"
check "the status says why it is stopped" warns "the slow broker $slow stops for 10 minutes"

must "the user turns the remedy off" annotate kafka my-cluster millrace.io/disabled-remedies=stop-slow-broker
check "the broker returns" is_in_sync
check "the cluster is healthy" status_becomes verdict.state Healthy 120
load_stop
