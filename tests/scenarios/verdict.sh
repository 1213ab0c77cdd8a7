# The verdict shows what no exit of a process shows: a frozen broker, a frozen majority, a replaced Java and a new host name. A
# kill is not blamed on the log, and "millctl kafka consume" reads what it can.
# worlds: one-host
# needs: combined 3
# leaves: changed

describes() { outputs "$1" ctl describe kafka my-cluster; }                  # TEXT
comes_to_describe() { wait_for 90 "the description" describes "$1"; }        # TEXT
reads_the_rest() { ! ctl kafka consume spread >"$scratch/read" 2>&1 && same 2 "$(grep -cx '0*1' "$scratch/read")"; }
signal_majority() { h1 systemctl kill -s "$1" kafka@my-cluster-dual-{1,2}; } # SIGNAL
observed() { ctl wait kafka/my-cluster --for=condition=Ready --timeout 10m; }

must "each broker has a partition with one replica and one message" eval \
        'new_topic spread 3 1 && partitions_get spread "map(.leader) | sort" "[0,1,2]" && fill spread 1'

signal_node STOP my-cluster-dual-2
check "the verdict names the partition of a frozen broker" verdict_becomes "Offline: 1 partition of spread"
check "consume prints the partitions that are online, and fails" reads_the_rest
signal_node CONT my-cluster-dual-2
must "the verdict is Healthy when the frozen broker resumes" verdict_becomes Healthy

signal_majority STOP
check "the verdict is Offline while a majority is frozen" verdict_becomes "Offline: my-cluster-dual-1 and my-cluster-dual-2 do not answer"
check "describe says that the third node still answers beside a frozen majority" comes_to_describe "answers, but"
check "the verdict stays Offline while the majority stays frozen" verdict_is Offline
signal_majority CONT
must "the verdict is Healthy when the frozen majority resumes" verdict_becomes Healthy

check "nodes on the installed Java have no warning" lacks "Java that" -- ctl describe kafka my-cluster
h1 sh -c 'java=$(readlink -f "$(command -v java)") && cp -p "$java" "$java.new" && mv "$java.new" "$java"'
# Only an address that comes from the host's name can change with it.
h1 sh -c 'sed -i /^address:/d /etc/millrace/hostd.yaml && sed -i "s/ h1.millrace.test//" /etc/hosts && systemctl restart millrace-hostd'
must "the cluster stays ready when its address comes from the host's name" observed
check "nodes whose address is the host's name have no warning" lacks "still advertise" -- ctl describe kafka my-cluster
h1 hostname renamed
check "the cluster stays ready under a new host name" observed
check "a warning names the nodes on a replaced Java" describes "my-cluster-dual-0, my-cluster-dual-1 and my-cluster-dual-2 run on a Java that"
check "the nodes keep their address under a new host name" comes_to_describe "still advertise h1"
h1 hostname h1

signal_node KILL my-cluster-dual-0
check "describe names the signal that killed a node" comes_to_describe "killed by signal KILL"
check "the cluster is ready again after a node is killed" observed
check "the JavaReplaced warning no longer names a node that has restarted" comes_to_describe "JavaReplaced: my-cluster-dual-1 and my-cluster-dual-2 run"
