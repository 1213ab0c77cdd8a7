#!/bin/bash
# Three KRaft nodes with TLS, SCRAM and ACLs run in hand-written units. They are adopted after a failed attempt, a crash of the daemon
# and an undo, under a load whose configuration never changes.
# level: gate-hosts
# patience: 1800
. "$(dirname "$0")/../worlds/one-host.sh"
OWN_HOME=/srv/bus/kafka
. "$(dirname "$0")/own-units-lib.sh"

id=MkU3OEVBNTcwNTJENDM2Qg
keys=/etc/bus
bootstrap=h1:7293,h1:7393
scram=org.apache.kafka.common.security.scram.ScramLoginModule

eventually() { wait_for 200 "$*" slowly "$@"; }
admin() { ctl kafka -b "$bootstrap" --ca-file $keys/ca.crt --cert-file $keys/node.crt --key-file $keys/node.key "$@"; }
configs() { java_tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap" --command-config $keys/admin.properties --entity-type brokers "$@"; }
changed() { ctl get "$1" "$2" -o json | jq "del(.status, .metadata.resourceVersion) | $3"; } # KIND NAME JQ-FILTER
running() { count_of . h1 systemctl list-units --plain --no-legend --state=active "$1"; } # PATTERN
supervise() { same "$1 $2" "$(running 'bus-*') $(running 'kafka@*')"; } # OLD-UNITS OUR-UNITS
has_brokers() { same "$1" "$(admin brokers list -o json | jq length)"; }
has_unit() { units | grep .; }

make_keys() (
        set -e
        mkdir -p "$(root_of h1)$keys" && cd "$(root_of h1)$keys"
        new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
        "${new[@]}" -subj /CN=bus-ca -keyout ca.key -out ca.crt
        for name in node user; do
                "${new[@]}" -subj "/O=Bus/CN=$name" -CA ca.crt -CAkey ca.key -addext subjectAltName=DNS:h1 \
                        -addext basicConstraints=CA:FALSE -keyout $name.key -out $name.crt
        done
        openssl pkcs12 -export -in node.crt -inkey node.key -passout pass:store-secret -out node.p12
        keytool -importcert -noprompt -file ca.crt -storetype JKS -keystore trust.jks -storepass trust-secret
        printf '%s\n' security.protocol=SSL "${stores[@]}" >admin.properties
        chmod 0644 node.p12
)
stores=(ssl.keystore.{type=PKCS12,location=$keys/node.p12,password=store-secret} ssl.truststore.{location=$keys/trust.jks,password=trust-secret})

# The quorum is dynamic, and each node has two disks beside that of the metadata.
install_node() { # ID
        local clients=APPS://h1:7${1}93,LOGIN://h1:7${1}94,INTERNAL://h1:$((9089 + $1))
        local format="--add-scram SCRAM-SHA-512=[name=alice,password=alice-secret] --add-scram SCRAM-SHA-256=[name=node,password=node-secret]"
        format+=" --initial-controllers 1@h1:7195:JEXY6aqzQY-32P5TStzaFg,2@h1:7295:MvDxzVmcRsaTz33bUuRU6A,3@h1:7395:07R5amHmR32VDA6jHkGbTA"
        OWN_UNIT=bus-$1 OWN_FORMAT=$format own_kraft h1 "$1" $id "${stores[@]}" controller.quorum.bootstrap.servers=h1:7195,h1:7295,h1:7395 \
                "log.dirs=/srv/bus/$1-a,/srv/bus/$1-b" "metadata.log.dir=/srv/bus/$1-metadata" \
                "listeners=$clients,QUORUM://h1:7${1}95" "advertised.listeners=$clients" \
                {sasl.mechanism.inter.broker.protocol,listener.name.internal.sasl.enabled.mechanisms}=SCRAM-SHA-256 \
                "listener.name.internal.scram-sha-256.sasl.jaas.config=$scram required username=\"node\" password=\"node-secret\";" \
                listener.security.protocol.map=APPS:SSL,LOGIN:SASL_SSL,INTERNAL:SASL_SSL,QUORUM:SSL controller.listener.names=QUORUM \
                inter.broker.listener.name=INTERNAL ssl.client.auth=required 'ssl.principal.mapping.rules=RULE:^CN=(\\w+),O=Bus$/$1/' \
                sasl.enabled.mechanisms=SCRAM-SHA-512 "listener.name.login.scram-sha-512.sasl.jaas.config=$scram required;" \
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer super.users=User:node \
                offsets.topic.replication.factor=2 message.max.bytes=2000000 initial.broker.registration.timeout.ms=300000 \
                controller.quorum.{fetch,request}.timeout.ms=8000
}

furnish() {
        admin topics create by-certificate by-password -p 3 -r 2 &&
                admin acls add User:user User:alice --operation All --topic '*' --group '*' &&
                admin quotas alter default-user --set producer_byte_rate=9000000 &&
                configs --entity-default --alter --add-config message.max.bytes=3000000,log.retention.ms=9999999999
}

identity() {
        h1 sh -c 'find /srv/bus/?-* /var/lib/bus-? -name meta.properties -o -path "*/by-*/partition.metadata" 2>/dev/null |
                xargs grep -hE "^(cluster.id|directory.id|topic_id)" | sort -u' &&
                admin groups describe readers -o json | jq -ce '[.. | objects | select(.committed) | [.partition, .committed]] | select(length > 0)' &&
                admin users list && admin acls list && admin quotas list
}
options() { configs --entity-name 2 --describe --all | sed -n 's/ sensitive=.*//p' | sort | grep .; }
record() { "$1" >"$(root_of h1)/root/$1"; } # FUNCTION
is_as_before() { "$1" | diff "$(root_of h1)/root/$1" -; } # FUNCTION

stage_build() {
        world_up
        set_up "the keys" make_keys
        must "Kafka is installed by hand" eval 'own_install h1 $release && install_node 1 && install_node 2 && install_node 3'
        must "the hand-written Kafka units start" own_start h1 bus-{1,2,3}
        must "the brokers in the hand-written units answer" eventually has_brokers 3
}

stage_load() {
        must "the unmanaged cluster gets topics, ACLs, a quota and dynamic options" furnish
        files=$(root_of h1)$keys
        as_user=(-X security.protocol=ssl -X "ssl.ca.location=$files/ca.crt" -X "ssl.certificate.location=$files/user.crt" -X "ssl.key.location=$files/user.key")
        must "the load starts" load_start by-certificate "${as_user[@]}"
        must "a group commits offsets" kcat -q "${as_user[@]}" -X auto.offset.reset=earliest -c 5 -G readers by-certificate
        must "ids, offsets, credentials and options are recorded" eval 'record identity && record options'
}

stage_inspect() {
        must "millctl adopt inspect writes the spec" h1 sh -c 'millctl adopt inspect >/root/kafka.yaml'
        check "the spec from adopt inspect has no password" lacks -E '(store|trust|node)-secret' -- h1 cat /root/kafka.yaml
        h1 sh -c 'sed s/9999999999/88888888/ /root/kafka.yaml >/root/shorter.yaml'
        check "a spec with a shorter retention is refused" refuses "differ in log.retention.ms" ctl adopt start -f /root/shorter.yaml
}

stage_one() {
        must "the adoption starts" ctl adopt start -f /root/kafka.yaml --no-wait
        must "the first adopted node gets a millrace unit" wait_for 100 "a unit" has_unit
        check "the daemon is killed during the adoption" h1 systemctl kill -s KILL millraced
        must "the daemon answers again after it was killed" wait_for 30 "the daemon" ctl get kafka my-cluster
        must "millrace runs one node, and the old units run two" wait_for 100 "the node" supervise 2 1
        check "the cluster cannot be deleted during the adoption" refuses "millctl procedure undo" ctl delete -f /root/kafka.yaml
}

stage_undo() {
        local before
        must "the adoption is undone" ctl procedure undo kafka my-cluster --timeout 15m
        check "the old units run all nodes after the undo" supervise 3 0
        before=$(pids bus-{1,2,3})
        check "the resources of the handed-back cluster are deleted" ctl delete -f /root/kafka.yaml --timeout 2m
        check "its nodes keep running" prints "$before" pids bus-{1,2,3}
}

stage_failure() {
        h1 sed '/^  inherited:/,$ s/^    config:$/&\n      kafka.metrics.reporters: no.such.Reporter/' /root/kafka.yaml >"$(root_of h1)/root/bad.yaml"
        must "the adoption hands back a node that fails on a wrong option" eval '{ ctl adopt start -f /root/bad.yaml --yes --timeout 10m 2>&1 || :; } | contains "handed back"'
        check "the status names the class that the failed node lacks" eval 'ctl describe kafka my-cluster | grep AdoptionFailed | contains no.such.Reporter'
        must "the old units run all nodes after the failed adoption" eventually supervise 3 0
}

stage_adopt() {
        must "the adoption moves all nodes to millrace's units" ctl adopt start -f /root/kafka.yaml --timeout 15m
        check "millrace's units run all nodes, and the old units run none" supervise 0 3
        check "the adopted nodes keep their user and their jars" prints 3 h1 pgrep -c -u "$OWN_USER" -f "$OWN_HOME.*kafka.Kafka"
        check "millctl kafka logs in to the adopted cluster without options" eval 'ctl kafka groups list | contains readers'
        check "other users can read no password of the adopted cluster" lacks -v ':0$' -- h1 sh -c \
                'runuser -u nobody -- grep -rcsE "(store|trust|node)-secret" /etc/millrace /etc/systemd /run/millrace*; [ $? -le 2 ]'
}

stage_finish() {
        local before
        before=$(all_pids)
        must "the adoption is finished" ctl procedure finish kafka my-cluster --timeout 5m
        must "the adopted cluster is ready" eventually is_settled
        check "an adopted broker reports the same options as before" is_as_before options
        check "an existing topic is imported as a KafkaTopic" wait_for 60 "the topics" slowly ctl get kafkatopic by-password
        check "a spec without the inherited section is refused" eval \
                '{ changed kafka my-cluster "del(.spec.inherited)" | ctl plan -f - 2>&1 || :; } | contains "put it back"'
        check "no node restarts when the adoption is finished" kept_running "$before"
}

stage_end() {
        check "ids, offsets, credentials, ACLs and quotas are the same as before the adoption" is_as_before identity
        check "status.clusterId is the cluster's original id" same $id "$(ctl get kafka my-cluster -o json | jq -r .status.clusterId)"
        check "a client with its old password writes and reads" scram_passes java_tool h1:7294 by-password $keys/ca.crt alice alice-secret
        check "no password is in the journal" lacks -E '(store|trust|node)-secret' -- h1 journalctl -q
        load_stop
}

for stage in build load inspect failure one undo adopt finish end; do
        "stage_$stage"
        note "$stage has ended after $SECONDS s"
done
