#!/bin/bash
# An adopted broker moves to another host under a counting producer, but only with that host's address. The other node has a
# certificate that expires soon.
# patience: 1200
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/own-units-lib.sh"

export MILLRACE_STACK_DISK=8g MILLRACE_VERSIONS=4.3.1
id=MkU3OEVBNTcwNTJENDM2Qg
node=my-cluster-kafka2-2

eventually() { wait_for 60 "$*" slowly "$@"; }
brokers() { ctl kafka -b h1:9092 brokers list -o json | jq -r 'map(.host // .address | sub(":.*"; "")) | join(" ")'; }
runs_on() { on "$1" systemctl is-active "kafka@$node"; } # HOST
edit_entry() { # JQ-FILTER
        ctl get kafka my-cluster -o json | jq "del(.status, .metadata.resourceVersion) | (.spec.inherited.nodes[] | select(.id == 2)) |= ($1)" | ctl apply -f -
}

make_key() (
        cd "$(root_of h1)/etc" && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 10 -subj /CN=h1 -keyout bus.key -out bus.crt &&
                cat bus.key bus.crt >bus.pem && chmod 0644 bus.pem
)
install_nodes() {
        local lines=(controller.quorum.voters=1@h1:9093 offsets.topic.replication.factor=2 initial.broker.registration.timeout.ms=300000
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL" ssl.{key,trust}store.type=PEM
                ssl.{key,trust}store.location=/etc/bus.pem ssl.endpoint.identification.algorithm=)
        own_install h1 4.3.1 && make_key && OWN_UNIT=bus-1 own_kraft h1 1 $id "${lines[@]}" &&
                OWN_UNIT=bus-2 own_kraft h1 2 $id "${lines[@]}" process.roles=broker listeners=PLAINTEXT://:9192 advertised.listeners=PLAINTEXT://h1:9192 &&
                cp -p "$(root_of h1)/etc/bus.pem" "$(root_of h2)/etc/" && own_start h1 bus-{1,2}
}

hosts_fresh h1 h2
must "the hosts are added" ctl host add root@h1 root@h2
must "Kafka runs in hand-written units" eval 'install_nodes && eventually prints "h1 h1" brokers'
must "the cluster in hand-written units is adopted" eval 'h1 sh -c "millctl adopt inspect >/root/kafka.yaml" && ctl adopt start -f /root/kafka.yaml --timeout 10m &&
        ctl procedure finish kafka my-cluster --timeout 5m && eventually is_settled'
check "an inherited certificate that expires soon gets a warning" eventually warning "CONTROLLER of my-cluster-kafka-1 expires within"
check "a metric has the expiry of the inherited certificate" eval 'api /metrics | grep "^millrace_certificate_expiration_timestamp_seconds.*old-controller"'
must "the producer starts" eval 'ctl kafka -b h1:9092 topics create counted -p 4 -r 2 && DELIVERY_TIMEOUT=300000 producer start h1 h1:9092 counted 5'

check "the preview of an adopted broker's move names spec.inherited.nodes" eval 'ctl move $node h2 --dry-run | contains spec.inherited.nodes'
must "the move waits for an entry for the new host" eval 'ctl move $node h2 && eventually warning "set host: h2" && runs_on h1'
must "the move waits while the broker's entry has the old host's address" eval 'edit_entry ".host = \"h2\"" && eventually warning "h1 is an address of h1" && runs_on h1'
must "the broker moves once its entry has the new host's address" eval 'edit_entry ".config[\"advertised.listeners\"] = \"PLAINTEXT://h2:9192\"" &&
        eventually runs_on h2 && eventually is_settled && prints "h1 h2" brokers'
check "the producer stops" producer stop h1
check "no message of the producer failed or was lost" producer report h1
note "$(tail -n 1 "$scratch/check")"
