#!/bin/bash
# Files of resources.d with real Kafka: one that vanishes, breaks or takes over an applied topic costs no message and no key.
# Port 9090 is taken meanwhile, as by Cockpit.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"

world_up
etc=$(root_of h1)/etc/millrace
move_in() { local name; for name; do mv "$etc/$name.yaml" "$etc/resources.d/"; done; }
move_out() { local name; for name; do mv "$etc/resources.d/$name.yaml" "$etc/"; done; }
add_file() { cat >"$etc/$1.yaml" && move_in "$1"; }
add_resource() { resource "${@:2}" | add_file "$1"; } # FILE KIND NAME SPEC
secret() { field "secret/$1" ".data[\"$2\"] | @base64d"; } # NAME KEY
keys() { { secret bob password && secret ann user.key && secret my-cluster-cluster-ca-cert ca.crt && secret mine word; } | sha256sum; }
ready() { wait_for 30 "$1" is_resource_ready "$1"; } # KIND/NAME
is_doomed() { becomes "$1" 'any(.status.conditions[]?; .status == "False" and (.message | contains("deleted after")))' true; } # KIND/NAME
goes() { wait_for 30 "$1 to go" is_absent ctl get "$1"; } # KIND/NAME
ctl_prints() { outputs "$1" ctl "${@:2}"; } # TEXT ARGUMENT...
as_bob() { h1 millctl kafka brokers -b h1:9095 --ca-file /root/ca/ca.crt --user bob --password-file /root/password; }

set_up "another program on port 9090" h1 systemd-run --unit other --socket-property ListenStream=9090 sleep infinity
listeners="$plain_listener, {name: scram, port: 9095, type: internal, tls: true, authentication: {type: scram-sha-512}}"
pool dual 1 "controller, broker" | add_file pool
kafka_resource "auto.create.topics.enable: false" "" "entityOperator: {topicOperator: {}}" | admit_clients | add_file cluster
add_resource topic KafkaTopic orders ""
{ user bob scram-sha-512 && user ann tls; } | add_file users
printf '%s\n' 'apiVersion: v1' 'kind: Secret' 'metadata: {name: mine}' 'stringData: {word: x}' | add_file secret
must "a cluster from resource files becomes ready" settled
find_bootstrap
check "its control plane avoids the taken port" says :19090 node_file my-cluster-dual-0 server.properties
check "the topic and the users from resource files are ready" eval 'ready kafkatopic/orders && ready kafkauser/bob && ready kafkauser/ann'
check "the topic from a resource file takes messages" fill orders 100
password=$(secret bob password | tee "$(root_of h1)/root/password") first_keys=$(keys) broker=$(processes)
ctl secret get my-cluster-cluster-ca-cert -o /root/ca >/dev/null
check "a SCRAM user from a resource file logs in" wait_for 30 "the login" as_bob

# --- files vanish and return

move_out topic users secret pool cluster
check "the status of a topic whose file is removed says when it is deleted" is_doomed kafkatopic/orders
check "the default grace time is 15 minutes" is kafkatopic/orders \
        '.metadata | (.deleteAfter | fromdate) - (.deletionTimestamp | fromdate) | . / 60 | round' 15
check "a user whose file is removed cannot log in" wait_for 30 "the revocation" refuses uthentication as_bob
end=$(field kafkatopic/orders .metadata.deleteAfter)
check "millctl get shows the end of a topic's grace time" ctl_prints "$end" get kafkatopics
check "millctl get secrets has a DELETE-AFTER column during a grace time" ctl_prints DELETE-AFTER get secrets
check "millctl plan shows the time that a topic's deletion waits for" ctl_prints "deleted after $end" plan kafkatopic orders
check "millctl describe warns that the cluster's file is removed" wait_for 30 "the warning" ctl_prints "FileRemoved: " describe kafka my-cluster
check "the daemon restarts during a grace time" h1 systemctl restart millraced
check "a grace time keeps its end across a restart of the daemon" wait_for 60 "the plan" ctl_prints "deleted after $end" plan kafkatopic orders
move_in topic users secret pool cluster
for name in kafkatopic/orders kafkauser/bob kafkauser/ann secret/mine kafkanodepool/dual kafka/my-cluster; do
        check "the returning file cancels the deletion of $name" becomes $name '.metadata | [.deleteAfter, .deletionTimestamp]' '[null,null]'
done
check "the topic has all its messages after its file returns" eval 'ready kafkatopic/orders && holds orders 100'
check "a user logs in with the old password after the file returns" wait_for 30 "the login" as_bob
check "no key or password has changed after the files return" same "$first_keys" "$(keys)"
check "the broker has not restarted while its files were gone" still_run "$broker"

# --- between millctl apply and a file

check "a topic created by millctl apply takes messages" eval 'new_topic payments 1 1 && fill payments 100'
add_resource payments KafkaTopic payments "partitions: 2"
check "a resource file takes over a topic created by millctl apply" partitions_get payments length 2
check "millctl describe names the file that took over a topic" ctl_prints resources.d/payments.yaml describe kafkatopic payments
check "a topic keeps its messages when a file takes it over" holds payments 100
move_out payments
check "millctl apply takes a topic back from a removed file" eval 'is_doomed kafkatopic/payments && new_topic payments 2 1'
check "a topic keeps its messages when millctl apply takes it back" holds payments 100

# --- broken files

add_resource topic KafkaTopic orders "partitions: many"
add_resource new KafkaTopic new "replicas: few"
check "millctl get shows the file error of a resource that was never created" wait_for 30 "the error" ctl_prints "new.yaml:5:18: spec.replicas" get kafkatopic new
check "millctl describe shows the file error of a resource that was never created" ctl_prints "new.yaml:5:18: spec.replicas" describe kafkatopic new
check "millctl get shows the error of a changed file" ctl_prints "topic.yaml:5:20: spec.partitions" get kafkatopics
check "millctl describe shows the error of a changed file with its resource" ctl_prints "file error  /etc/millrace/resources.d/topic.yaml:5:20" describe kafkatopic orders
move_out new
add_resource topic KafkaTopic orders ""
check "the file errors go once the files are fixed or removed" wait_for 30 "the files" lacks refused -- eval 'ctl get kafkatopics 2>&1'

# --- files under way, and hostile ones

mark
is_logged() { wait_for 15 "the journal" journal_says "$1"; } # REGEX
is_kept() { is kafka/my-cluster .metadata.deletionTimestamp null && is_ready && still_run "$broker"; }
has_source() { wait_for 10 "the source" ctl_prints "resources.d/$1" describe kafka my-cluster; } # FILE
cp "$etc/resources.d/cluster.yaml" "$scratch/cluster.yaml"
head -n 5 "$scratch/cluster.yaml" >"$etc/resources.d/cluster.yaml"
check "a file that was left half written is refused" is_logged "Its previous content stays in effect"
: >"$etc/resources.d/cluster.yaml"
check "an emptied file is refused" is_logged "remove the file, otherwise write it again"
check "neither takes the cluster down" is_kept
add_file cluster <"$scratch/cluster.yaml"
add_file twin <"$scratch/cluster.yaml"
check "the same resource in two files is refused" is_logged "already; remove one of the two"
move_out cluster
check "the duplicate takes over when the first file is removed" has_source twin.yaml
mv "$etc"/resources.d/{twin,renamed}.yaml
check "a renamed file keeps its cluster" eval 'has_source renamed.yaml && wait_for 30 "the cluster" is_kept'

daemon=$(property millraced MainPID)
mkfifo "$etc/resources.d/pipe.yaml"
ln -s /dev/zero "$etc/resources.d/zero.yaml"
ln -s loop.yaml "$etc/resources.d/loop.yaml"
{ echo "a0: &a0 x" && for n in {1..10}; do echo "a$n: &a$n [$(printf "*a$((n - 1)), %.0s" {1..10})]"; done; } | add_file bomb
check "a bomb of aliases is refused" is_logged "once its aliases are copied"
head -c 100M /dev/zero | tr '\0' '#' | add_file huge
check "a file of 100 MB is refused" is_logged "larger than 4194304 bytes"
check "the daemon outlasts these, a pipe, a device and a loop of links" prints "$daemon" property millraced MainPID
rm "$etc"/resources.d/{pipe,zero,loop,bomb,huge}.yaml

# --- the end of a grace time

move_out users
check "millctl delete ends a grace time" eval 'is_doomed kafkauser/ann && ctl delete kafkauser ann --timeout=60s && goes secret/ann'
echo "file_grace_seconds: soon" >>"$etc/millraced.yaml"
check "the daemon's reload fails on an invalid setting" refuses "Job for millraced.service failed" h1 systemctl reload millraced
check "the daemon keeps running after a failed reload" same "$daemon" "$(h1 systemctl show -P MainPID millraced)"
sed -i 's/: soon$/: 5/' "$etc/millraced.yaml"
check "the daemon reloads a short grace time" h1 systemctl reload millraced
move_out topic
check "a topic whose file is removed is deleted after the short grace time" eval 'partitions_get orders length 0 90 && goes kafkatopic/orders'
check "a running grace time is not shortened by the new setting" prints "$password" secret bob password
