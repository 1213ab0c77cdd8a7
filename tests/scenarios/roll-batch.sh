# The brokers of one rack restart in pairs under load, once their window opens. In pods, their budget allows only one.
# worlds: one-host pods
# needs: brokers 4 1
# leaves: cluster

# Kafka lists only the brokers that serve.
count_brokers() { while [ -e "$scratch/counting" ]; do brokers_listed 3 2>/dev/null; sleep 1; done; }

must "a topic with four replicas and min.insync.replicas of two is created" new_topic counted 4 4 "min.insync.replicas: 2"
must "the load starts" load_start counted
before=$(processes_of 'kafka-.')
must "an annotation allows restarts in batches by rack" annotate kafka my-cluster millrace.io/roll-batch=rack
must "an annotation closes the window for requested restarts" annotate kafka my-cluster 'millrace.io/roll-windows.request=* * * * * ? 1999'
must "an annotation asks the brokers to restart" annotate kafkanodepool kafka strimzi.io/manual-rolling-update=1
must "the plan names the closed window" wait_for 60 "the plan" eval 'millctl plan kafka my-cluster | contains "no window of"'
check "no broker restarts while the window is closed" still_run "$before"

touch "$scratch/counting"
at_exit 'rm -f "$scratch/counting"'
count_brokers >"$scratch/serving" &
counting=$!
must "an annotation opens the window for requested restarts" annotate kafka my-cluster 'millrace.io/roll-windows.request=* * * * * ?'
must "all brokers restart in the open window" wait_for 400 "the roll" has_restarted "$before"
must "the cluster settles after the roll" settles
rm "$scratch/counting"
wait "$counting"
check "two brokers were away at once, as four replicas with a minimum of two allow" same 2 "$(sort -n "$scratch/serving" | head -n 1)"
load_stop
must "the scenario's annotations are removed" eval 'annotate kafka my-cluster millrace.io/roll-batch- &&
        annotate kafka my-cluster millrace.io/roll-windows.request-'
must "the scenario's topic is deleted" delete_topics counted
