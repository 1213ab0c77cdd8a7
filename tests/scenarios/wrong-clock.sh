# The daemon's clock jumps past the end of all certificates, and then before their start. It warns, and goes on working.
# No certificate changes, and no node restarts.
# worlds: one-host
# needs: combined 3
# leaves: cluster

jump=$((400 * 86400))
authority() { node_file my-cluster-dual-0 cluster-ca.crt; }
# Any change of the Kafka makes the daemon look at once.
set_clock() { daemon_clock "$1" && annotate kafka my-cluster "example.com/clock=$1"; } # SECONDS

at_exit 'daemon_clock 0'
must "the load starts" eval 'new_topic counted 3 3 && load_start counted'
before=$(processes) trusted=$(authority)

must "the daemon's clock jumps ahead" set_clock "$jump"
check "the cluster warns of a clock that is ahead" warns "ClockSkew: the daemon's clock is about 400 days ahead"
check "a topic is created while the clock is ahead" new_topic ahead 1 3
must "the daemon's clock jumps back" set_clock "-$jump"
check "the cluster warns of a clock that is behind" warns "ClockSkew: the daemon's clock is about 400 days behind"
check "a topic is created while the clock is behind" new_topic behind 1 3
must "the daemon's clock is corrected" set_clock 0
check "the warning ends with its cause" status_becomes 'conditions | any(.reason == "ClockSkew")' false
check "the cluster is ready after a wrong clock" settled 60
check "a wrong clock restarts no node" still_run "$before"
check "a wrong clock renews no CA" same "$trusted" "$(authority)"
load_stop
must "the scenario's topics and annotation are removed" eval 'delete_topics counted ahead behind && annotate kafka my-cluster example.com/clock-'
