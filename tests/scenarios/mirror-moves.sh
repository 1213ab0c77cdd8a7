# One commit adds a listener with TLS and a password, and moves two mirrors to it. The cluster is the source of "out" and the target of
# "back". A load passes through both during the whole roll, although the mirrors arrive first.
# worlds: one-host pods
# needs: brokers 2 1
# leaves: changed
. "$worlds/connect.sh"

other_cluster() { { pool single 1 "controller, broker" && kafka_resource "offsets.topic.replication.factor: 1"; } | sed s/my-cluster/other/g; }
copy() { # NAME SOURCE TARGET TOPIC REPLICAS-IN-SOURCE REPLICAS-IN-TARGET
        object KafkaMirrorMaker2 "$1" "spec: {version: $release, replicas: 1, $heap,
  target: {alias: to-$1, $3, $(group "$1"), config: {${light//factor: 1/factor: $6}}},
  mirrors: [{source: {alias: $1, $2}, topicsPattern: $4, sourceConnector: {config: {refresh.topics.interval.seconds: 2,
    replication.factor: $6, offset-syncs.topic.replication.factor: $5, sync.topic.acls.enabled: false}}}]}"
}
mirrors() { # CLIENT of my-cluster
        local other="bootstrapServers: 'other-kafka-bootstrap:9092'"
        copy out "$1" "$other" orders 2 1
        copy back "$other" "$1" out.orders 1 2
}
with_listener() {
        listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: true, authentication: {type: scram-sha-512}}" cluster_brokers 2 1
        resource KafkaUser my-cluster-scram "authentication: {type: scram-sha-512}"
}

both() { "$1" kafkamirrormaker2/out "${@:2}" && "$1" kafkamirrormaker2/back "${@:2}"; } # FUNCTION [ARGUMENT...]
runs() { becomes "$1" '[.status.connectors[]? | .connector, .tasks[]? | .state] | join(" ")' "RUNNING RUNNING" 240; } # KIND/NAME
has_copies() { read_all back.out.orders | sort -u | prints_nothing comm -23 "$scratch/wanted" -; }
copies() { cut -d' ' -f2 "$scratch/acked" | sort >"$scratch/wanted" && wait_for 120 "the copies" slowly has_copies; }
goes_on_copying() { load_goes_on && copies; }
# The brokers stamp each copy when it arrives.
longest_gap() { read_all back.out.orders -f '%T\n' | sort -n | awk 'NR > 1 && $1 - last > most {most = $1 - last} {last = $1} END {print int(most / 1000)}'; }
worker_log() { # KIND/NAME
        if on_hosts; then h1 journalctl -u "connect@${1#*/}-mirrormaker2-0" --no-pager -o cat; else kubectl logs "${1#*/}-mirrormaker2-0-0"; fi
}
logs_in() { worker_log "$1" | contains "Successfully logged in"; } # KIND/NAME
# Connect leaves a placeholder as it is if the worker lacks the file.
never_failed() { lacks -e 'uncaught and unrecoverable' -e 'Failed to start' -e 'Error while starting' -- worker_log "$1"; } # KIND/NAME

must "a second cluster starts" eval 'apply other_cluster && settled 300 other'
must "the topics exist" eval 'new_topic orders 1 2 && new_topic back.out.orders 1 2 "message.timestamp.type: LogAppendTime"'
must "both mirrors run" eval "apply mirrors \"bootstrapServers: 'my-cluster-kafka-bootstrap:9092'\" && both runs"
must "a load passes through both mirrors" eval 'load_start orders && goes_on_copying'
before=$(workers)

must "the roll will pause" annotate kafka my-cluster millrace.io/roll-pause.configuration=1h
must "the mirrors arrive before their listener" apply mirrors "$(by_scram my-cluster)"
check "the mirrors name the port that they wait for" both unready "port 9095"
check "the mirrors keep copying before the listener arrives" goes_on_copying
first=$(processes_of kafka-0)
must "one broker restarts with the listener" eval 'apply with_listener && wait_for 120 "the pause" says "the roll pauses" millctl plan kafka/my-cluster &&
        millctl restart my-cluster-kafka-0 && wait_for 180 "the broker" has_restarted "$first"'
check "the mirrors name the broker that they wait for" both status_says "my-cluster-kafka-1 of the Kafka my-cluster first restarts"
check "the mirrors keep copying while one broker has the listener" eval 'partitions_get orders ".[0].isrs | length" 2 180 && goes_on_copying'
check "no worker has restarted yet" still_run "$before"

must "the roll ends" settle annotate kafka my-cluster millrace.io/roll-pause.configuration-
check "the workers restart, and the mirrors become ready" eval 'wait_for 180 "the workers" has_restarted "$before" && both runs && both settles_as'
check "the mirrors keep copying after the move" goes_on_copying
check "the connectors use the new listener" both logs_in
check "no connector or task has failed" both never_failed
load_stop
note "the longest gap between two copies was $(longest_gap) s"
