# A spec that names no option. The cluster loses a broker, is drained machine by machine, is upgraded and downgraded, and is deleted and
# applied again. No message is lost, no write is refused in a drain, and the first ca.crt still works.
# worlds: three-hosts
# releases: 4.2.1 4.3.1
# needs: nothing
# leaves: changed

. "$worlds/../stack/applications.sh"

# The small heaps and the version are for this test only.
cluster_minimal() { # [RELEASE]
        pool dual 3 "controller, broker" "type: persistent-claim, size: 1Gi"
        resource Kafka my-cluster "kafka: {version: ${1:-4.2.1}, listeners: [$plain_listener, {name: tls, port: 9093, type: internal, tls: true}]}"
}
minimum_of() { # TOPIC
        kafka_tool kafka.admin.ConfigCommand --describe --all --entity-type topics --entity-name "$1" | sed -n 's/^ *min.insync.replicas=\([0-9]*\) .*/\1/p'
}
features() { client java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" org.apache.kafka.tools.FeatureCommand \
        --bootstrap-server "$bootstrap" describe 2>/dev/null; }
metadata_version() { features | grep -oP 'metadata.version.*FinalizedVersionLevel: \K\S+'; }
first_ca_works() {
        bootstrap=$(status 'listeners[1].bootstrapServers') kcat -L -m 20 -X security.protocol=ssl -X "ssl.ca.location=$scratch/first/ca.crt"
}
# The next machine follows as soon as millctl allows it.
maintain() { # NUMBER
        ctl host maintain "h$1" --wait --timeout 5m && ctl host undrain "h$1"
}
changes_to() { # RELEASE
        local before
        before=$(processes) && apply cluster_minimal "$1" && wait_for 400 "the roll" has_restarted "$before" && settled && status_is kafkaVersion "$1"
}

cluster_up minimal
check "the cluster is not told to add any line" lacks -e FormerDefaults -e Replication -- status conditions
must "a client keeps the first ca.crt" secret_copy my-cluster-cluster-ca-cert "$scratch/first"
check "the first ca.crt lasts nine years and more" openssl x509 -noout -checkend $((9 * 365 * 86400)) -in "$scratch/first/ca.crt"
must "a client creates a topic by writing to it" eval 'echo first | kcat -P -t counted'
check "that topic has three replicas" partitions_get counted '.[0].isrs | length' 3
check "it needs two of them in sync" prints 2 minimum_of counted
must "topics with two and three replicas are created" eval 'new_topic pairs 3 2 && new_topic orders 3 3'
check "the topic with two replicas needs one in sync" prints 1 minimum_of pairs
check "the topic with three replicas needs two" prints 2 minimum_of orders
must "the load starts" load_start counted

victim=my-cluster-dual-0
before=$(processes_of "${victim#my-cluster-}")
must "a broker is killed" signal_node KILL "$victim"
must "the killed broker comes back" eval 'wait_for 120 "the broker" has_restarted "$before" && settled'

must "two applications write without a retry" eval 'applications_start && application_anonymous one "$bootstrap" &&
        application_anonymous two "$bootstrap" && writers_start orders 3 one && writers_start pairs 3 two'
before=$(processes)
for machine in 1 2 3; do
        must "machine $machine is drained" maintain "$machine"
done
must "each broker has restarted in the drains" eval 'wait_for 180 "the brokers" has_restarted "$before" && settled'
writers_noticed_nothing "during the drains" one two

metadata=$(metadata_version)
must "the cluster is upgraded" changes_to 4.3.1
check "millctl wait does not wait for the metadata version" millctl wait kafka/my-cluster --timeout 60s
check "the upgrade has kept the metadata version" prints "$metadata" metadata_version
must "the cluster is downgraded" changes_to 4.2.1
load_stop

must "the cluster is deleted" eval 'cluster_minimal | res delete --timeout 300s -f - && wait_for 180 "the nodes to end" prints_nothing processes'
cluster_up minimal
check "the first ca.crt works after the cluster has come back" first_ca_works
check "each acknowledged message is still there" eval 'read_all counted | sort -u | prints_nothing comm -23 <(cut -d" " -f2 "$scratch/acked" | sort) -'
check "the cluster that came back still needs two replicas in sync" prints 2 minimum_of counted
check "it is still not told to add any line" lacks FormerDefaults -- status conditions
