# The example of one node that is broker and controller. It is formatted once, clients reach it with certificates of the user's own
# CA, it is repaired to match its spec, and its claim outlives it.
# worlds: one-host
# needs: nothing
# leaves: nothing

node=my-cluster-dual-role-0
unit=kafka@$node.service
spec=$scratch/spec.yaml

cluster_example() { cat "$spec"; }
change() { sed -i "$1" "$spec" && apply cluster_example; } # SED
identity() { h1 grep -E '^(cluster|directory).id=' "/var/lib/millrace-data/data-0-$node/data/kafka-log0/meta.properties" | sort; }
configs() { kafka_tool kafka.admin.ConfigCommand --entity-type brokers --entity-name 0 "$@"; }
restarts() { wait_for 180 "a restart" has_restarted "$before"; }
exports() { metrics | grep -xF "$1{namespace=\"default\",strimzi_io_cluster=\"my-cluster\"$2} $3"; } # METRIC LABELS VALUE
lag_becomes() { wait_for 60 "a lag of $1" exports kafka_consumergroup_lag_sum ',consumergroup="readers",topic="demo"' "$1"; }

# As Strimzi wants it, with an RSA key.
clients_ca() {
        [ -e "$scratch/clients.crt" ] || openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj "/CN=our clients" \
                -addext keyUsage=critical,keyCertSign,cRLSign -keyout "$scratch/clients.key" -out "$scratch/clients.crt" 2>/dev/null
        echo ---
        jq -cn --rawfile crt "$scratch/clients.crt" --rawfile key "$scratch/clients.key" '{apiVersion: "v1", kind: "List", items: [
                {apiVersion: "v1", kind: "Secret", metadata: {name: "my-cluster-clients-ca-cert"}, stringData: {"ca.crt": $crt}},
                {apiVersion: "v1", kind: "Secret", metadata: {name: "my-cluster-clients-ca"}, stringData: {"ca.key": $key}}]}'
}

test_clients() {
        local trust=(-X security.protocol=ssl -X ssl.ca.location=/root/my-user/ca.crt)
        check "the node runs Kafka $release" outputs "kafka-$release/libs" command_line "$unit"
        check "the only node leads its quorum" eval 'same leader "$(ctl kafka quorum list -o json | jq -r ".[].role")"'
        check "the listeners plain and tls answer" same "1 1" "$(brokers_listed) $(broker_count h1:9093 "${trust[@]}")"
        check "the listener mtls refuses a client without a certificate" refuses "SSL alert" broker_count h1:9094 -m 5 "${trust[@]}"
        check "the user's own CA has signed a KafkaUser's certificate" openssl verify -CAfile "$scratch/clients.crt" "$(root_of h1)/root/my-user/user.crt"
        check "a KafkaUser writes and reads over mTLS" passes h1:9094 demo "$(tls_options my-user)"
        check "the pool has a status of its own" is kafkanodepool/dual-role '.status.observedGeneration == .metadata.generation' true
}

test_lag() {
        check "millctl kafka sets offsets without further options" eval \
                'ctl kafka groups reset readers --topic demo --to 40 --yes && ctl kafka groups reset test-1 --topic demo --to 40 --yes'
        check "millctl kafka shows a group's lag" same 60 "$(ctl kafka -c my-cluster groups list readers -o json | jq ".[0].lag")"
        check "millctl kafka works with a user's certificate" ctl kafka topics list demo -b h1:9094 --ca-file /root/my-user/ca.crt \
                --cert-file /root/my-user/user.crt --key-file /root/my-user/user.key
        check "millctl kafka fails for an account without access to the socket" refuses "you may not use" h1 runuser -u daemon -- millctl kafka topics
        must "the exporter is turned on" change "/^  kafka:/i\  kafkaExporter: {topicExcludeRegex: ^__, groupRegex: '^[a-z]+\$'}"
        check "the metrics have a group's lag" lag_becomes 60
        check "the exporter's filters leave out topics and groups" lacks -e __consumer_offsets -e test-1 -- metrics
        check "the exported lag follows a commit" eval 'ctl kafka groups reset readers --to +50 --yes && lag_becomes 10'
        mark
        check "a bad filter of the exporter is logged" eval 'change "s/: ^__,/: (,/" && wait_for 30 "the warning" journal_says "topicExcludeRegex: .* missing closing"'
        check "an exporter with a bad filter reports that it is down" exports millrace_exporter_up "" 0
        must "the exporter is turned off" eval 'change /kafkaExporter/d && settles'
        check "the exporter's metrics disappear when it is turned off" lacks -e ^kafka_ -e ^millrace_exporter -- metrics
}

test_live_changes() {
        mark
        h1 sh -c "rm /etc/millrace/nodes/$node/server.properties; echo x >>/etc/systemd/system/$unit.d/50-millrace.conf"
        check "a removed file is written again" tells "Warning Repaired $node: create file $node/server.properties: it was removed"
        check "an edited drop-in is written again" tells "Warning Repaired $node: update unit $node: 50-millrace.conf was edited and is written again*"
        must "an administrator sets a replication throttle" configs --alter --add-config leader.replication.throttled.rate=999999
        must "a dynamic option changes" eval 'change "s/^    config:/&\n      log.retention.ms: 7200000000/" && settles'
        configs --describe --all >"$scratch/configs"
        check "the running broker has a changed dynamic option" grep -F "  log.retention.ms=7200000000 " "$scratch/configs"
        check "an administrator's replication throttle stays" grep -F DYNAMIC_BROKER_CONFIG:leader.replication.throttled.rate "$scratch/configs"
}

test_restarts() {
        mark
        signal_node KILL "$node"
        check "a killed node runs again, with an event" eval 'restarts && tells "Warning Repaired $node: *" && settles'
        mark
        h1 systemctl stop "$unit"
        check "a node that was stopped by hand is started after the grace period" eval \
                'tells "Warning Repaired $node: start $node: *stopped by hand*millctl hold $node*" && settles'
        before=$(processes)
        must "a static option restarts the node" eval 'change "s/^    config:/&\n      queued.max.requests: 400/" && restarts && settles'
        check "the event of the restart names the static option" tells "Normal Restarted $node: *queued.max.requests: not set → 400"
        check "the restarted broker has the static option" outputs "  queued.max.requests=400 " configs --describe --all
        before=$(processes)
        check "millctl restart restarts the node" eval 'ctl restart "$node" --reason "an errand" && restarts && settles'
        must "the cluster settles after a power cut of its host" eval 'host crash h1 && host boot h1 && settles'
        check "the messages outlive a power cut" holds demo 100
        check "the node was formatted only once" same "$formatted" "$(identity)"
}

test_claim() {
        must "a cluster without deleteClaim is deleted" delete cluster_example
        check "a deleted cluster has no unit" no_units
        check "a deleted cluster has no files" prints_nothing h1 find /etc/millrace/nodes -mindepth 1
        check "a claim without deleteClaim outlives its cluster" same "$formatted" "$(identity)"
        must "the deleted cluster is applied again" eval 'apply cluster_example && settles'
        check "a cluster that is applied again has its ids and messages" eval 'same "$formatted" "$(identity)" && holds demo 100'
        must "the cluster gets deleteClaim, and is deleted" eval 'change "s/deleteClaim: false/deleteClaim: true/" && settles && delete cluster_example'
        check "a claim with deleteClaim goes with its cluster" prints_nothing claims
}

configure millraced "grace_seconds: 6"
sed -e "s/version: 4.3.2/version: $release/" -e '/^  kafka:/i\  clientsCa: {generateCertificateAuthority: false}' \
        -e "/^      tls: true/a\    - {name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}\n    $jvm" \
        "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | with_config >"$spec"
resource KafkaUser my-user "authentication: {type: tls}" >>"$spec"
must "the user brings a CA for clients" apply clients_ca
cluster_up example
secret_files my-user
formatted=$(identity) before=$(processes)
test_clients
test_lag
test_live_changes
check "neither the exporter, repaired files nor a dynamic option restart the node" still_run "$before"
test_restarts
test_claim
cluster_down clients_ca
