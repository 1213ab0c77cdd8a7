#!/bin/bash
# `millctl adopt` on one host: a broker with SCRAM over TLS, JKS stores and a JAAS file is inspected, handed back and adopted.
# `millctl procedure` steers it.
# patience: 1200
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/own-units-lib.sh"

procedure() { ctl procedure "$1" kafka my-cluster "${@:2}"; } # VERB OPTION...
client() { ctl kafka -b h1:9092 "$@"; }
stores=$MILLRACE_REPOSITORY/tests/golden/stores

install_by_hand() {
        own_install h1 3.9.1 &&
                own_write h1 0644 /etc/streams/key.jks <"$stores/key.jks" && own_write h1 0644 /etc/streams/trust.jks <"$stores/trust.jks" &&
                own_write h1 0644 /etc/streams/jaas.conf <<<'KafkaServer {
                        org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="hush-scram"; };' &&
                OWN_OPTIONS=-Djava.security.auth.login.config=/etc/streams/jaas.conf OWN_FORMAT='-S SCRAM-SHA-512=[name=admin,password=hush-scram]' \
                        own_kraft h1 7 MkU3OEVBNTcwNTJENDM2Qg controller.quorum.voters=7@h1:9093 \
                        listeners=PLAINTEXT://h1:9092,CONTROLLER://h1:9093,SASL_SSL://h1:9094 security.inter.broker.protocol=SASL_SSL \
                        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL \
                        sasl.{enabled.mechanisms,mechanism.inter.broker.protocol}=SCRAM-SHA-512 ssl.key.password=hush-key \
                        ssl.{keystore.location=/etc/streams/key.jks,truststore.location=/etc/streams/trust.jks} \
                        ssl.{key,trust}store.password=hush-store offsets.topic.replication.factor=1 &&
                own_start h1 kafka
}

world_up
set_up "a manual installation of Kafka" install_by_hand
check "a topic is created on the hand-installed broker" wait_for 300 "the broker" slowly client topics create orders -p 1 -r 1
check "the hand-installed broker gets log.retention.ms at run time" on h1 "$OWN_HOME/bin/kafka-run-class.sh" kafka.admin.ConfigCommand --bootstrap-server h1:9092 \
        --alter --broker-defaults --add-config log.retention.ms=999999999

check "inspect refuses a host that has not joined" refuses "has not joined" ctl adopt inspect h1 h2
check "inspect writes the spec" on h1 sh -c 'millctl adopt inspect >/root/kafka.yaml 2>/root/report || ! cat /root/report'
check "the spec has the option that was set at run time" on h1 grep -q "log.retention.ms: 999999999" /root/kafka.yaml
check "neither the spec nor the report has a password" lacks hush -- on h1 cat /root/kafka.yaml /root/report
check "a dry run of start succeeds" ctl adopt start -f /root/kafka.yaml --dry-run
check "inspect and the dry run create no Kafka and no Secret" prints_nothing ctl get kafkas,secrets
check "inspect and the dry run leave no consent" prints_nothing on h1 ls /var/lib/millrace-host/consents
check "a user who is not root is given the command for the consent" refuses "millctl adopt consent kafka.service" \
        on h1 setpriv --reuid=nobody --regid=millrace --clear-groups millctl adopt inspect

on h1 sh -c 'sed -e s/TieredStopAtLevel/NoSuchFlag/ -e s/999999999/88888888/ /root/kafka.yaml >/root/wrong.yaml'
check "start refuses a shorter retention" refuses "differ in log.retention.ms" ctl adopt start -f /root/wrong.yaml
check "start --yes accepts a shorter retention, and hands back a node that fails" refuses "was handed back" \
        ctl adopt start -f /root/wrong.yaml --yes --timeout 8m
check "start moves the node with a corrected file" ctl adopt start -f /root/kafka.yaml --timeout 8m || bail "the node has not moved"
check "describe shows that millrace runs the node" eval 'ctl describe kafka my-cluster | contains "run by       millrace"'
check "describe marks the phase Adopted" eval 'ctl describe kafka my-cluster | contains "Settling, [Adopted], Finishing"'
check "the take-over annotation survives an apply" eval 'ctl apply -f /root/kafka.yaml && ctl get kafka my-cluster -o yaml | contains "take-over: start"'
check "the cluster cannot be deleted during the adoption" refuses "millctl procedure undo" ctl delete -f /root/kafka.yaml
check "the topic is imported" wait_for 120 "the topic" slowly ctl get kafkatopic orders

check "undo hands the node back" procedure undo --timeout 8m
check "finish is refused after undo" refuses "no procedure" procedure finish
pid=$(on h1 systemctl show -P MainPID kafka)
check "the imported topic's resource is deleted" ctl delete kafkatopic orders --timeout 1m
check "the resources of the handed-back cluster are deleted" ctl delete -f /root/kafka.yaml --timeout 1m
check "the handed-back broker keeps running when its resources are deleted" prints "$pid" on h1 systemctl show -P MainPID kafka
check "the handed-back broker still has its topic" client topics describe orders

on h1 install -m 0644 /root/kafka.yaml /etc/millrace/resources.d/
check "the Kafka is loaded from a file in resources.d" wait_for 60 "the Kafka" slowly ctl get kafka my-cluster
check "the take-over annotation is refused without the host's consent" eval 'ctl annotate kafka my-cluster millrace.io/take-over=start &&
        wait_for 60 "the refusal" eval "ctl get kafka my-cluster -o yaml | contains \"has not consented\""'
check "start is requested for a file's cluster" ctl adopt start my-cluster --no-wait
check "pause holds the adoption" wait_for 60 "the pause" slowly procedure pause --timeout 3m
check "describe shows the pause" eval 'ctl describe kafka my-cluster | contains "the adoption, paused"'
check "finish is refused before the node has moved" refuses "cannot finish yet" procedure finish
check "resume moves the node" procedure resume --timeout 8m
check "finish ends the adoption" procedure finish --timeout 3m
check "the finish annotation is removed" wait_for 60 "its removal" slowly lacks "procedure: finish" -- ctl get kafka my-cluster -o yaml
check "undo is refused after finish" refuses "cannot be undone" procedure undo
check "no password is in the journal" lacks hush -- on h1 journalctl -q
