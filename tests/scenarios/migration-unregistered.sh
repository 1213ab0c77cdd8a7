# A firewall makes the registration of a migration's controller time out. Kafka 3.9 does not retry it, so the daemon restarts that node.
# worlds: one-host
# needs: nothing
# leaves: changed

cluster_single() { example kafka-persistent | sed 's/\(replicas\|factor\|isr\): [23]$/\1: 1/'; }
controller_log() { h1 journalctl -u kafka@my-cluster-controller-1 -o cat; }

cluster_up single
user=$(h1 systemctl show -P UID kafka@my-cluster-kafka-0)
must "a firewall lets Kafka connect only to ZooKeeper" h1 nft "add table inet test; add chain inet test output {type filter hook output priority 0;};
        add rule inet test output meta skuid $user tcp flags == syn tcp dport != 2181 reject with tcp reset"
must "a migration begins" eval 'apply pool kafka 1 broker "type: persistent-claim, size: 10Gi" &&
        apply pool controller 1 controller && annotate kafka my-cluster strimzi.io/kraft=migration'
must "the controller's registration times out" wait_for 60 "the timeout" outputs "timed out before sending the request" controller_log
h1 nft delete table inet test
must "the migration reaches KRaftPostMigration without help" status_becomes kafkaMetadataState KRaftPostMigration 200
check "the daemon says why it restarted the controller" outputs "it has not registered" daemon_log
