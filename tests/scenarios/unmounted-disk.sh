# A node whose disk is not mounted keeps its vote, and serves when the disk returns. The vote of a lost disk moves to the new one.
# worlds: three-hosts
# needs: combined 3
# leaves: cluster

data=/var/lib/millrace-data
node=$(running_units h2 | sed -n 's/^kafka@\(.*\)\.service.*/\1/p')

voters() { kafka_tool org.apache.kafka.tools.MetadataQuorumCommand describe --status | sed -n 's/^CurrentVoters: *//p' | jq -r '.[] | "\(.id) \(.directoryId)"' | sort | grep .; }
takes_messages() { partitions_get orders 'map(.isrs | length > 1) | all' true 120 && wait_for 30 "a write" fill orders 10; }
has_one_new_voter() { same "3 1" "$(wc -l <<<"$1") $(grep -cvxF -e "$first" <<<"$1")"; } # VOTERS

must "a topic with three replicas takes messages" eval 'new_topic orders 3 3 "min.insync.replicas: 2" && takes_messages'
first=$(voters)

must "a node is stopped, and its disk leaves an empty mount point" on h2 sh -ec "systemctl stop kafka@$node; mv $data /srv/disk; mkdir $data"
check "the plan asks for the missing disk" plan_says "bring back the disk"
check "the daemon makes two more rounds" two_rounds
check "a node without its disk keeps its vote" same "$first" "$(voters)"
check "nothing is written under the empty mount point" prints_nothing on h2 ls -A "$data"
must "another host fails, and the disk is mounted again" eval 'host crash h3 && on h2 mount --bind /srv/disk $data'
check "two nodes of three take writes when the disk is back" eval 'wait_for 90 "the node" on h2 systemctl is-active "kafka@$node" && takes_messages'
must "the cluster settles when the failed host is back" settle host boot h3
check "the same disks vote as before" same "$first" "$(voters)"

must "the disk is replaced by an empty one" on h2 sh -ec "systemctl stop kafka@$node; umount $data; mkdir /srv/new; mount --bind /srv/new $data"
check "the plan says that the data is lost" plan_says "has lost its data"
must "the node starts empty on request" settle ctl start-empty "$node" --yes
check "the new disk votes under a new directory id" has_one_new_voter "$(voters)"
check "the topic takes messages after the replacement" takes_messages
must "the scenario's topic is deleted" delete_topics orders
