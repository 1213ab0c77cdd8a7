#!/bin/bash
# Files of resources.d with real Kafka: one that vanishes, breaks or takes over an applied topic costs no message and no key.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/tenants.sh"

export KAFKA_VERSION=4.3.1
export MILLRACE_VERSIONS=$KAFKA_VERSION
at=h1 plain=h1:9092 producer_class=org.apache.kafka.tools.ConsoleProducer
tool() { java_tool "$@"; }
client() { h1 sh -c "$1"; }

world_up
etc=$(root_of h1)/etc/millrace
move_in() { local name; for name; do mv "$etc/$name.yaml" "$etc/resources.d/"; done; }
move_out() { local name; for name; do mv "$etc/resources.d/$name.yaml" "$etc/"; done; }
add_file() { cat >"$etc/$1.yaml" && move_in "$1"; }
has_messages() { same 100 "$(client "timeout 60 kcat -C -q -e -b $plain -t $1" | grep -c '^[0-9]')"; }
fill() { gets_shape "$1" "1 1" && client "seq 100 | kcat -P -b $plain -t $1"; }
keys() { { secret bob password && secret ann user.key && secret my-cluster-cluster-ca-cert ca.crt && secret mine word; } | sha256sum; }
broker_pid() { h1 systemctl show -P MainPID kafka@my-cluster-dual-0; }
deadline() { ctl get "$1" -o json | jq -er .metadata.deleteAfter; }
ctl_prints() { local text=$1; shift; { ctl "$@" 2>&1 || true; } | contains "$text"; } # TEXT ARGUMENT...

tenant KafkaNodePool dual "replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi, deleteClaim: true},
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}" | add_file pool
tenant Kafka my-cluster "entityOperator: {topicOperator: {}}, kafka: {version: $KAFKA_VERSION, config: {auto.create.topics.enable: false},
  listeners: [{name: plain, port: 9092, type: internal, tls: false},
    {name: scram, port: 9095, type: internal, tls: false, authentication: {type: scram-sha-512}}]}" | add_file cluster
tenant KafkaTopic orders "" | add_file topic
{ tenant KafkaUser bob "authentication: {type: scram-sha-512}" && tenant KafkaUser ann "authentication: {type: tls}"; } | add_file users
printf '%s\n' 'apiVersion: v1' 'kind: Secret' 'metadata: {name: mine}' 'stringData: {word: x}' | add_file secret
check "a cluster from resource files becomes ready" eval 'gets kafka/my-cluster true && settled 300' || bail "there is no cluster"
check "the topic and the users from resource files are ready" eval 'ready kafkatopic/orders && ready kafkauser/bob && ready kafkauser/ann'
check "the topic from a resource file takes messages" fill orders
jaas=$(secret bob sasl.jaas.config) first_keys=$(keys) first_pid=$(broker_pid)
check "a SCRAM user from a resource file logs in" wait_for 30 "the login" as_bob "$jaas"

# --- files vanish and return

move_out topic users secret pool cluster
check "the status of a topic whose file is removed says when it is deleted" unready kafkatopic/orders "it is deleted after"
check "the default grace time is 15 minutes" has kafkatopic/orders \
        '.metadata | (.deleteAfter | fromdate) - (.deletionTimestamp | fromdate) | . / 60 | round == 15'
check "a user whose file is removed cannot log in" wait_for 30 "the revocation" is_out "$jaas"
end=$(deadline kafkatopic/orders)
check "millctl get shows the end of a topic's grace time" ctl_prints "$end" get kafkatopics
check "millctl get secrets has a DELETE-AFTER column during a grace time" ctl_prints DELETE-AFTER get secrets
check "millctl plan shows the time that a topic's deletion waits for" ctl_prints "deleted after $end" plan kafkatopic orders
check "millctl describe warns that the cluster's file is removed" wait_for 30 "the warning" ctl_prints "FileRemoved: " describe kafka my-cluster
check "the daemon restarts during a grace time" h1 systemctl restart millraced
check "a grace time keeps its end across a restart of the daemon" wait_for 60 "the plan" ctl_prints "deleted after $end" plan kafkatopic orders
move_in topic users secret pool cluster
for name in kafkatopic/orders kafkauser/bob kafkauser/ann secret/mine kafkanodepool/dual kafka/my-cluster; do
        check "the returning file cancels the deletion of $name" gets $name '.metadata | .deleteAfter == null and .deletionTimestamp == null'
done
check "the topic has all its messages after its file returns" eval 'ready kafkatopic/orders && has_messages orders'
check "a user logs in with the old password after the file returns" wait_for 30 "the login" as_bob "$jaas"
check "no key or password has changed after the files return" same "$first_keys" "$(keys)"
check "the broker has not restarted while its files were gone" same "$first_pid" "$(broker_pid)"

# --- between millctl apply and a file

check "a topic created by millctl apply takes messages" eval 'put KafkaTopic payments "" && fill payments'
tenant KafkaTopic payments "partitions: 2" | add_file payments
check "a resource file takes over a topic created by millctl apply" gets_shape payments "2 1"
check "millctl describe names the file that took over a topic" ctl_prints resources.d/payments.yaml describe kafkatopic payments
check "a topic keeps its messages when a file takes it over" has_messages payments
move_out payments
check "millctl apply takes a topic back from a removed file" eval 'unready kafkatopic/payments "deleted after" && put KafkaTopic payments "partitions: 2"'
check "a topic keeps its messages when millctl apply takes it back" has_messages payments

# --- broken files

tenant KafkaTopic orders "partitions: many" | add_file topic
tenant KafkaTopic new "replicas: few" | add_file new
check "millctl get shows the file error of a resource that was never created" wait_for 30 "the error" ctl_prints "new.yaml:5:18: spec.replicas" get kafkatopic new
check "millctl describe shows the file error of a resource that was never created" ctl_prints "new.yaml:5:18: spec.replicas" describe kafkatopic new
check "millctl get shows the error of a changed file" ctl_prints "topic.yaml:5:20: spec.partitions" get kafkatopics
check "millctl describe shows the error of a changed file with its resource" ctl_prints "file error  /etc/millrace/resources.d/topic.yaml:5:20" describe kafkatopic orders
move_out new
tenant KafkaTopic orders "" | add_file topic
check "the file errors go once the files are fixed or removed" wait_for 30 "the files" lacks refused -- eval 'ctl get kafkatopics 2>&1'

# --- the end of a grace time

move_out users
check "millctl delete ends a grace time" eval 'unready kafkauser/ann "deleted after" && ctl delete kafkauser ann --timeout=60s && goes secret/ann'
echo "file_grace_seconds: soon" >>"$etc/millraced.yaml"
daemon=$(h1 systemctl show -P MainPID millraced)
check "the daemon's reload fails on an invalid setting" refuses "Job for millraced.service failed" h1 systemctl reload millraced
check "the daemon keeps running after a failed reload" same "$daemon" "$(h1 systemctl show -P MainPID millraced)"
sed -i 's/: soon$/: 5/' "$etc/millraced.yaml"
check "the daemon reloads a short grace time" h1 systemctl reload millraced
move_out topic
check "a topic whose file is removed is deleted after the short grace time" eval 'goes kafkatopic/orders && gets_shape orders ""'
check "a running grace time is not shortened by the new setting" same "$jaas" "$(secret bob sasl.jaas.config)"
