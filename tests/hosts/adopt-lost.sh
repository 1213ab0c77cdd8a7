#!/bin/bash
# The control host h2 loses its state, and has no backup. h1 adopts the cluster, under a producer with a certificate of the lost CA.
# With MILLRACE_KEEP, MILLRACE_STAGES="adopt secure" goes on with those stages.
# patience: 2400
. "$(dirname "$0")/../worlds/three-hosts.sh"

export MILLRACE_STACK_DISK=8g

explain() { ctl describe kafka second; }
old() { on h2 millctl "$@"; }
running() { on h1 systemctl list-units --plain --no-legend --state=running "$1" && on h2 systemctl list-units --plain --no-legend --state=running "$1"; }
is_secured() { is_settled second && lacks_warning InternalTraffic second || { sleep 5; false; }; }

resources() {
        cat <<-P
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
		spec:
		  replicas: 3
		  roles: [controller, broker]
		  storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}
		  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: "1", UseSerialGC: "true"}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: my-cluster}
		spec:
		  kafka:
		    version: 4.3.1
		    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}]
		    authorization: {type: simple, superUsers: [CN=writer]}
		    config: {min.insync.replicas: 2, log.cleaner.dedupe.buffer.size: 4194304, offsets.topic.num.partitions: 1}
		  entityOperator: {userOperator: {}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaUser
		metadata: {name: writer, labels: {strimzi.io/cluster: my-cluster}}
		spec: {authentication: {type: tls}}
	P
}

stage_build() {
        hosts_fresh h2 h1
        must "the first control host adds the hosts" old host add root@h1 root@h2
        must "a cluster and a user become ready under the first control host" eval 'resources | old apply -f - && old wait kafka my-cluster --timeout 10m && old wait kafkauser writer'
        must "a user gets a certificate" eval 'old secret get writer -o /root/writer && old secret get my-cluster-cluster-ca-cert -o /root/writer'
}

stage_produce() {
        CREDENTIALS=/root/writer REPLICATION=3 DELIVERY_TIMEOUT=900000 must "the producer starts" producer start h2 h1.millrace.test:9093,h2:9093 counted 5
}

stage_lose() {
        must "the control host loses its state" on h2 sh -c 'systemctl disable -q --now millraced && rm -r /var/lib/millrace'
        must "both hosts leave the lost control host" eval 'old host leave && ctl host leave'
        must "a daemon starts on the other host" h1 systemctl enable -q --now millraced
        check "a host with nodes is not added by mistake" refuses "add --with-nodes" on h1 millctl host add root@h2
        must "the hosts are added with their nodes" ctl host add --with-nodes root@h1 root@h2
        check "adopt inspect refuses the old name of the cluster" refuses "choose another with --name" on h1 millctl adopt inspect
}

stage_adopt() {
        must "adopt inspect writes a spec under a new name" h1 sh -c 'millctl adopt inspect --name second >/root/kafka.yaml'
        must "adopt start moves all nodes" ctl adopt start -f /root/kafka.yaml --timeout 15m
        check "the old units have stopped" prints_nothing running 'kafka@my-cluster-*'
        must "the adoption finishes" ctl procedure finish kafka second --timeout 5m
        check "the daemon cannot delete the old claims" refuses "nothing to discard" on h1 millctl delete-data my-cluster-dual-0 --yes
        check "a quorum recovery can read an adopted log" says voter.2= on h1 /usr/libexec/millrace/millrace-recover --instance second-kafka-0 inspect
}

stage_secure() {
        must "a spec that moves internal traffic to the new CA is applied" eval 'h1 sed "s/internalTraffic: inherited/internalTraffic: mtls/" /root/kafka.yaml | ctl apply -f -'
        must "the cluster settles with the new CA for internal traffic" wait_for 400 "three rolls" is_secured
        check "the listeners with the lost CA are closed" prints_nothing h1 ss -Hltn 'sport = :9090 or sport = :9091'
}

stage_count() {
        check "the producer with a certificate of the lost CA stops" producer stop h2
        check "no message was lost during the adoption" producer report h2
        note "$(tail -n 1 "$scratch/check")"
}

change() { ctl get kafka second -o json | jq "{apiVersion, kind, metadata: {name: .metadata.name}, spec} | $1" | ctl apply -f - && ctl wait kafka second --timeout 10m && settled 150 second; }

stage_clients() {
        must "a listener with the new CAs is added" change '.spec.kafka.listeners += [.spec.kafka.listeners[0] + {name: "new", port: 9094}]'
        must "the user gets a new certificate" eval 'resources | tail -n 4 | sed s/my-cluster/second/ | ctl apply -f - && ctl wait kafkauser writer &&
                ctl secret get writer -o /root/writer && ctl secret get second-cluster-ca-cert -o /root/writer'
        CREDENTIALS=/root/writer REPLICATION=3 DELIVERY_TIMEOUT=900000 must "a producer starts with the new listener and the new certificate" producer start h1 \
                "$(ctl get kafka second -o json | jq -r '.status.listeners[] | select(.name == "new").bootstrapServers')" moved 5
        must "the old listener is removed" change 'del(.spec.kafka.listeners[0], .spec.inherited.listeners)'
        check "the port of the removed listener is closed" prints_nothing h1 ss -Hltn 'sport = :9093'
        check "the producer on the new listener lost no message" eval 'producer stop h1 && producer report h1'
}

for stage in ${MILLRACE_STAGES:-build produce lose adopt secure count clients}; do "stage_$stage"; done
