# Each verb that destroys data says so first, and the daemon logs the writes of millctl kafka. A team works with only its role.
# worlds: one-host
# needs: tenants
# leaves: changed

team() { ctl --kubeconfig /root/shop.kubeconfig "$@"; }
errors_of() { { "$@" >/dev/null; } 2>&1; } # CMD...
edit_orders() { h1 env "VISUAL=sed -i $1" millctl edit kafkatopic orders; } # SED-SCRIPT
retention_is() { same "$2" "$(ctl kafka topics config "$1" -o json | jq -r '.. | select(.key? == "retention.ms").value')"; } # TOPIC VALUE
writes() { daemon_log | sed -n 's/^Kafka write by uid:0: .*kafkas.my-cluster.commands from the local socket: //p'; }
last_write() { writes | tail -n 1; }
is_logged() { wait_for 10 "the entry" prints "$1." last_write; } # TEXT
logs() { ctl kafka "${@:2}" && is_logged "$1"; } # TEXT ARGUMENT...
rehearse() { "$@" | ctl delete --dry-run -f - 2>&1; } # CMD...

must "topics that millctl kafka makes get no resource" annotate kafka my-cluster millrace.io/topic-sync=one-way millrace.io/namespaces=shop
must "orders has messages" eval 'ctl wait kafkatopic/orders && seq 5 | kcat -P -t orders'
messages=$(count_of '' read_all orders)

# --- edit and delete

check "edit names a shorter retention" says "KafkaTopic/default/orders: in topic orders, messages older than 1 hour are deleted (before: 2 hours)" edit_orders s/7200000/3600000/
check "the edit reaches Kafka" wait_for 30 "the retention" retention_is orders 3600000
check "a harmless edit has no warning" prints_nothing errors_of edit_orders s/3600000/-1/
must "the harmless edit reaches Kafka" wait_for 30 "the retention" retention_is orders -1
check "edit names the loss of a removed option" says "older than 7 days are deleted (before: no limit)" edit_orders /retention.ms/d
before=$(processes)
check "delete --dry-run names a topic's messages" says "topic orders is deleted with all its messages" ctl delete kafkatopic orders --dry-run
check "delete --dry-run names a pool's nodes" says "it loses the KafkaNodePool more and its nodes" ctl delete kafkanodepool more --dry-run
check "delete -f names a cluster" says "the cluster is deleted" rehearse cluster_tenants
check "delete -f names the storage of its pools" says "my-cluster-more-1 is deleted" rehearse cluster_tenants
check "a topic that goes with its cluster has no loss of its own" lacks -e "topic orders is" -e "it loses" -e "not be previewed" -- rehearse cluster_tenants
must "the topic is unmanaged" annotate kafkatopic orders strimzi.io/managed=false
check "an unmanaged topic loses nothing" prints_nothing errors_of ctl delete kafkatopic orders
check "the previews have changed nothing" eval 'holds orders "$messages" && still_run "$before" && settled 60'

# --- millctl kafka

earlier=$(writes | wc -l)
check "topics create is logged without values" logs 'topics create "raw" "--replicas" "--set=segment.ms"' topics create raw -r 2 --set segment.ms=987654321
check "alter --dry-run names a shorter retention" says "warning: in topic raw, messages older than 1 second are deleted (before: 7 days)" \
        ctl kafka topics alter raw --set retention.ms=1000 --dry-run
check "alter names fewer replicas" says "topic raw goes from 2 replicas to 1" ctl kafka topics alter raw --replicas 1 --dry-run
check "alter names compaction" says "all but the last message of each key" ctl kafka topics alter raw --set cleanup.policy=compact --dry-run
check "alter --dry-run names a misspelled option" says retention.ms ctl kafka topics alter raw --set retention.mss=1 --dry-run
check "alter --dry-run refuses fewer partitions" refuses "cannot reduce" ctl kafka topics alter orders --partitions 1 --dry-run
check "alter knows the brokers' default without the daemon" says "(before: 7 days)" ctl kafka topics alter raw --set retention.ms=1000 --dry-run -b "$bootstrap"
check "topics delete --dry-run names the messages" says "topic raw is deleted with all its messages" ctl kafka topics delete raw --dry-run
check "dry runs change and log nothing" eval 'retention_is raw 604800000 && same $((earlier + 1)) "$(writes | wc -l)"'
check "a harmless alter has no warning" prints_nothing errors_of ctl kafka topics alter raw --set retention.ms=2592000000
check "alter names the loss of an unset option, and is logged" says "older than 7 days are deleted (before: 30 days)" \
        logs 'topics alter "raw" "--unset=retention.ms"' topics alter raw --unset retention.ms
check "that alter reaches Kafka" wait_for 10 "the retention" retention_is raw 604800000
check "the preview adds no option to the topic" lacks -e cleanup.policy -e min.insync -- ctl kafka topics list raw -o json
check "produce is logged" logs 'produce "raw"' produce raw <<<CANARY
check "topics elect is logged" logs 'topics elect' topics elect
must "a group has offsets" group_reads raw 1
check "a reset without --yes is not logged" logs 'topics elect' groups reset "$scenario" --to earliest
check "groups reset is logged" logs "groups reset \"$scenario\" \"--to\" \"--topic=raw\"" groups reset "$scenario" --to earliest --topic raw --yes
check "groups delete is logged" logs "groups delete \"$scenario\"" groups delete "$scenario" --yes
check "transactions abort finds no transaction" refuses transaction ctl kafka transactions abort raw --partition 0 --offset 0 --yes
check "that attempt is logged" is_logged 'transactions abort "raw" "--offset" "--partition=0"'
check "users set is logged" logs 'users set "ann" "--new-password-file"' users set ann --new-password-file - <<<CANARY
check "acls add is logged" logs 'acls add "User:ann" "--operation=Read" "--topic=raw"' acls add User:ann --operation Read --topic raw
check "quotas alter is logged" logs 'quotas alter "user=ann" "--set=producer_byte_rate"' quotas alter user=ann --set producer_byte_rate=987654321
check "acls remove is logged" logs 'acls remove "User:ann" "--all"' acls remove User:ann --all
check "users delete is logged" logs 'users delete "ann"' users delete ann --yes
check "many names take several entries" logs 'acls add "User:51" "--on-cluster" "--operation=Describe"' acls add User:{1..51} --operation Describe --on-cluster
check "topics delete names its loss, and is logged" says "with all its messages" logs 'topics delete "raw"' topics delete raw --yes
must "a relay hides the route for reports" h1 systemd-run --unit older --socket-property ListenStream=/run/older.sock python3 -c '
import select, socket
server = socket.socket(fileno=3)
server.setblocking(True)
while True:
    with server.accept()[0] as client, socket.socket(socket.AF_UNIX) as daemon:
        daemon.connect("/run/millrace/api.sock")
        while data := (source := select.select([client, daemon], [], [])[0][0]).recv(65536):
            (daemon if source is client else client).sendall(data.replace(b"/commands ", b"/unknown "))'
check "a write goes on with a warning if the daemon cannot log it" says "the daemon has not logged this command" ctl --socket /run/older.sock kafka topics delete orders --yes
check "that write reaches Kafka" wait_for 10 "the deletion" refuses "not found" ctl kafka topics list orders
check "the log has no value" lacks -e CANARY -e 987654321 -- daemon_log

# --- a team

own=$MILLRACE_REPOSITORY/tests/api/team.yaml
program=$(downloading "$MILLRACE_REPOSITORY/tests/stack/programs")/kubectl
on_h1() { h1 /root/kubectl --kubeconfig "/root/$1.kubeconfig" "${@:2}"; } # USER ARGUMENT...
login() { echo --- && echo "{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {password: other}}"; }
# The owner's workers in the team's namespace use the team's Secret. They have no nodes.
workers() { resource KafkaConnect hidden "version: $release, replicas: 0, bootstrapServers: 'localhost:1', groupId: a, configStorageTopic: b, statusStorageTopic: c,
        offsetStorageTopic: d, authentication: {type: scram-sha-512, username: u, passwordSecret: {secretName: login, password: password}}"; }
must "the TLS listener is on" configure millraced "api: {address: 127.0.0.1}"
must "the host has kubectl" eval 'h1 sh -c "cat >/root/kubectl && chmod +x /root/kubectl" <"$program"'
must "a team and an editor get kubeconfigs" eval 'wait_for 30 "the daemon" ctl kubeconfig shop --role team -n shop -o /root/shop.kubeconfig &&
        ctl kubeconfig editor --role edit -n shop -o /root/editor.kubeconfig'
check "a team applies without a warning" prints_nothing errors_of team apply -f - <"$own"
check "a team waits with millctl" team wait kafkatopic/own kafkauser/own --timeout 60s
check "a team waits with kubectl" on_h1 shop wait kafkatopic/own --for condition=Ready
for words in "get all" "describe kafkatopic own" "get secret own" "wait kafkauser/own" plan; do
        # shellcheck disable=SC2086 # a command line
        check "a team's millctl $words has no warning" prints_nothing errors_of team $words
done
check "a team cannot use millctl kafka" refuses "role team" team kafka topics -n default
must "the owner has workers in that namespace" eval 'workers | ctl apply -n shop -f -'
check "an editor sees the workers' events" wait_for 30 "an event" says hidden on_h1 editor get events
check "a team sees its own events" says KafkaUser on_h1 shop get events
check "a team lists no other events" lacks -e KafkaConnect -e ^default -- on_h1 shop get events -A
check "a team watches no other events" lacks -e KafkaConnect -e '"default"' -- on_h1 shop get --raw "/api/v1/events?watch=1&timeoutSeconds=1"
check "the owner's preview of the Secret has the workers" says hidden eval 'login | ctl plan -n shop -o json -f -'
check "the team's preview lacks them" lacks hidden -- eval 'login | team plan -o json -f -'
check "a team previews the deletion of its file" says "topic own is deleted" team delete --dry-run -f - <"$own"
check "a team's delete names a user's loss" says "clients lose the credentials or rights of own" team delete kafkauser own --timeout 60s
must "the cluster stops" ctl stop kafka my-cluster --timeout 3m
check "edit names the loss while Kafka cannot be read" says "older than 1 second" \
        h1 env "VISUAL=sed -i '/^spec:/a\\  config: {retention.ms: 1000}'" millctl edit kafkatopic own -n shop
check "delete names the loss while Kafka cannot be read" says "topic own is deleted with all its messages" team delete kafkatopic own --no-wait
