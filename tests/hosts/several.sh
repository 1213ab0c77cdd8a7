#!/bin/bash
# The cluster that "millctl init" prints, on three tainted hosts in three zones, under load. One host is drained. Another one loses its
# power, is replaced, and returns.
# level: ci
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

placement='template: {pod: {tolerations: [{key: dedicated, value: kafka, effect: NoSchedule}]}}'
as_shop=(-X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt"
        -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key")

# The user has a certificate, because Debian 12's librdkafka cannot log in to Kafka 4 with a password.
printed() { # [FIELD-OF-POOLS]
        ctl init my-cluster --platform hosts --size laptop --zones a,b,c | sed -E "s/version: .*/version: $release/; s/scram-sha-512/tls/
                s/^  jvmOptions: .*/  $jvm\n  ${1:-}/; s/size: 2Gi/size: 1Gi/; s/^( *)auto.create.*/&\n\1log.cleaner.dedupe.buffer.size: 4194304/"
}
taint() { # HOST
        field "host/$1" '{apiVersion, kind, metadata: (.metadata | {name, labels}),
                spec: (.spec + {taints: [{key: "dedicated", value: "kafka", effect: "NoSchedule"}]})}' | ctl apply -f -
}
save() { field "secret/$1" ".data[\"$2\"] | @base64d" >"$scratch/$2"; } # SECRET KEY
shop_starts() {
        ctl wait kafkatopic/orders kafkauser/shop --timeout 4m && find_bootstrap && save shop user.crt && save shop user.key &&
                save my-cluster-cluster-ca-cert ca.crt && load_start orders "${as_shop[@]}"
}
racks() { for machine; do on "$machine" sh -c 'sed -n s/^broker.rack=//p /etc/millrace/nodes/*-brokers-*/server.properties'; done | xargs; } # HOST...

world_up
check "millctl get hosts shows a host as online, with its zone" eval 'ctl get hosts | grep -E "^h2 +True +Online +b +0 +ok +[0-9]"'
must "the hosts are tainted" eval 'taint h1 && taint h2 && taint h3'
must "the cluster is applied" apply printed
check "no host fits without a toleration" warns NoHostFits
check "no node runs without a toleration" prints_nothing processes
must "the cluster becomes ready with a toleration" eval 'apply printed "$placement" && ctl wait kafka/my-cluster --timeout 10m'
note "it is ready after $SECONDS s"
check "each host has one broker and one controller" is_spread h1 h2 h3
check "each broker's rack is the zone of its host" prints "a b c" racks h1 h2 h3
check "the new cluster survives the loss of a host" survives_a_host
calm "the new cluster settles"
must "the user shop writes" shop_starts

# --- a drain without a free host

drained=$(nodes_on h3)
must "h3 is drained" ctl host drain h3 --wait --timeout 5m
check "its nodes have stopped" prints_nothing units_on h3
check "they stay assigned to it" prints "$drained" nodes_on h3
check "it keeps their data" has_data_on h3
check "the load goes on while a host is drained" load_goes_on
must "the cluster is ready after the drain is taken back" eval 'ctl host undrain h3 && ctl wait kafka/my-cluster --timeout 10m'

# --- a lost host

lost=$(nodes_on h2) others=$(pids_on h1 h3)
host crash h2
host_fresh h4
must "h2 is offline after it loses its power" host_becomes h2 Offline
check "the load goes on without h2" load_goes_on
must "h4 replaces the lost host" wait_for 30 "the brokers to notice" ctl host replace h2 root@h4
check "the lost nodes are assigned to h4" wait_for 60 "the nodes" prints "$lost" nodes_on h4
must "the cluster is ready after the replacement" ctl wait kafka/my-cluster --timeout 10m
check "the new broker has the rack of the lost one" prints b racks h4
check "the cluster survives the loss of a host again" survives_a_host

must "the replaced host boots again" host boot h2
check "its old nodes are stopped" wait_for 120 "the units to go" prints_nothing units_on h2
check "it keeps their data" has_data_on h2
calm "the cluster settles after the replaced host has returned"
check "no node of another host has restarted" prints "$others" pids_on h1 h3
check "the replaced host is removed" ctl host remove h2
load_stop
