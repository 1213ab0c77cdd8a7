# millrace keeps the nodes that clients need: a broker that gets a partition just before its pool is deleted, and the voters beside
# a controller that runs without its files.
# worlds: three-hosts
# needs: nothing
# leaves: changed

spare=my-cluster-spare-1

cluster_spare() { pool brokers 1 broker && pool spare 1 broker && pool voters 3 controller && kafka_resource "$single_factors"; }
voter_on() { running_units "$1" | sed -n 's/^kafka@\(my-cluster-voters-[0-9]*\).*/\1/p'; } # HOST
stop_waits() { refuses "$2" ctl host ok-to-stop "$1"; } # HOST TEXT
takes_messages() { partitions_get orders 'map(.isrs | length)' "[1,1,1]" && fill orders 100 && holds orders 300; }

# The wait leaves the daemon with a view that is new, but lacks the topic.
test_new_partition() {
        local before=$(processes_of spare-1)
        must "a topic is created, and the pool of its broker is deleted at once" h1 sh -ec \
                'millctl wait kafka/my-cluster --for=condition=Ready; millctl kafka topics create orders -p 3 -r 1; millctl delete kafkanodepool spare'
        check "a broker without a pool stays for a partition that it has just got" plan_says "of orders"
        check "each partition of the new topic takes messages" takes_messages
        check "the broker with the new partition was never stopped" still_run "$before"
        mark
        must "the new topic is deleted" ctl kafka topics delete orders --yes
        must "the broker without a pool stops and goes when it is empty" eval 'tells "Normal Stopped $spare*" && settled'
}

# The only broker keeps running, so the test takes the two hosts without it.
test_lost_log() {
        local first second lost before
        read -r first second < <(printf '%s\n' "${machines[@]}" | grep -vx "$(host_of my-cluster-brokers-0)" | xargs)
        lost=$(voter_on "$first")
        must "a voter's host is ok to stop" ctl host ok-to-stop "$second" --wait
        must "a running voter loses only its metadata log" in_claim "data-$lost" 'rm -r "$(find . -name __cluster_metadata-0)"'
        check "no voter's host is ok to stop while another voter lacks its metadata log" stop_waits "$second" "'millctl restart $lost' copies it"
        must "a restart of the voter without its metadata log is requested" ctl restart "$lost"
        must "a voter's host is ok to stop when the restarted voter has the log again" ctl host ok-to-stop "$second" --wait --timeout 3m
        before=$(processes_of "${lost#my-cluster-}")
        in_claim "data-$lost" "rm -r ./*"
        check "no voter's host is ok to stop while another voter has lost its files" stop_waits "$second" "$lost is not ready: has lost its metadata log"
        check "the voter without its files gets no vote back" lacks "not set → CONTROLPLANE" -- ctl describe kafka my-cluster
        check "the voter without its files still runs" still_run "$before"
        must "the voter without its files is told to start empty" ctl start-empty "$lost" --yes
        must "a voter's host is ok to stop when the emptied voter is back" ctl host ok-to-stop "$second" --wait --timeout 3m
        must "a second voter stops once its host is ok to stop" on "$second" systemctl stop "kafka@$(voter_on "$second")"
        check "a quorum with the emptied voter creates a topic that takes messages" eval \
                'wait_for 30 "the topic" ctl kafka topics create orders -p 3 -r 1 && takes_messages'
}

cluster_up spare
test_new_partition
test_lost_log
