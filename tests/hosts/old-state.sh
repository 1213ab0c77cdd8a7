#!/bin/bash
# The daemon's state comes back from a copy, first on a single host and then as a snapshot of a control host. The review opens,
# messages stay, and a deleted user stays out. The standby keeps its newer copy, and takes over with the new key of a CA.
# level: gate-code
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/recovery.sh"

kept=/var/lib/millrace-host
secret() { api "/api/v1/namespaces/default/secrets/$1" | jq -er --arg key "$2" '.data[$key] | @base64d'; } # NAME KEY
serial_of() { jq -e .serial "$(root_of "$1")$kept/serial.json"; } # HOST
copy_digest() { on h2 sha256sum "$kept/standby.$1" | cut -d' ' -f1; } # NAME
standby_is() { same "$1" "$(host_field h1 h2 .status.standby)"; } # STATE
reviews() { same "$1" "$(count_of "The state is older" h1 journalctl -q -u millraced -o cat)"; } # COUNT
save() { h1 sh -ec 'systemctl stop millraced; rm -rf /root/old; mkdir /root/old; cp -a "$@" /root/old; systemctl start millraced' - "$@"; } # PATH...
go_back() { # PATH...
        h1 sh -ec 'systemctl stop millraced; for path; do rm -r "$path"; cp -a "/root/old/${path##*/}" "$path"; done; systemctl start millraced' - "$@"
}
is_calm() {
        local before
        before=$(serial_of h1) && sleep 3 && same "$before" "$(serial_of h1)"
}

hosts_fresh h1 h2
listeners="$plain_listener, {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}"
must "a cluster is applied" ctl apply -f - < <(one_node "millrace.io/topic-sync: one-way, millrace.io/ca-grace-period: '0'"
        retained orders 1000; user bob scram-sha-512)
must "the cluster becomes ready" settled 200
find_bootstrap
must "the topic and the user become ready" ctl wait kafkatopic/orders kafkauser/bob
check "Kafka has the user's password" says bob ctl kafka users

# --- a single host

must "the state folder is copied" save /var/lib/millrace
check "the retention grows" ctl apply -f - < <(retained orders -1)
check "the user is deleted" ctl delete kafkauser bob
check "the topic becomes ready" ctl wait kafkatopic/orders
check "the topic gets messages" fill orders 100
check "the daemon is killed" h1 systemctl kill -s KILL millraced
check "the cluster settles after the crash" eval 'wait_for 60 "the daemon" ctl get kafka && settled 60'
check "a restart and a crash open no review" reviews 0
pids=$(pids_on h1)

must "the copy comes back" go_back /var/lib/millrace
check "the review says what happened" says "has gone back in time" ctl review --timeout 2m
check "the review has the old retention" says "retention.ms: -1 → 1000" ctl review
check "the review has the deleted user" says "# KafkaUser/default/bob" ctl review
h1 systemctl restart millraced
check "the review outlasts a restart" says "retention.ms: -1 → 1000" ctl review --timeout 2m
check "the retention stays" retention_is orders -1
check "the messages stay" holds orders 100
check "the deleted user stays out" lacks bob -- ctl kafka users
check "the present specs are applied again" eval 'ctl apply -f - < <(retained orders -1) && ctl delete kafkauser bob && ctl wait kafkatopic/orders'
check "that ends the review" same "Nothing waits for a review." "$(ctl review)"
check "no node was restarted" same "$pids" "$(pids_on h1)"

# --- a snapshot of the control host, which takes its own serial back too

must "hosts are added" ctl host add root@h1 root@h2
must "h2 becomes a standby" ctl host standby h1 h2
check "the cluster settles on the added host" settled 200
check "the first term opens no review" reviews 1
must "the snapshot is taken" save /var/lib/millrace $kept/serial.json
must "the cluster settles before the change" settled 60
old=$(secret my-cluster-clients-ca-cert ca.crt)
check "a new key of the clients CA is requested" replace_key my-cluster-clients-ca
check "the CA is replaced" wait_for 120 "the CA" eval 'differs "$old" "$(secret my-cluster-clients-ca-cert ca.crt)"'
check "the cluster settles with the new CA" settled 200
check "the serial comes to rest" wait_for 60 "rest" is_calm
new=$(secret my-cluster-clients-ca-cert ca.crt)
written=$(on h2 stat -c %y $kept/serial.json)
check "a fresh observation is made" ctl wait kafka/my-cluster --for=condition=Ready
check "an idle daemon writes no serial" same "$written" "$(on h2 stat -c %y $kept/serial.json)"
check "both hosts have the same serial" same "$(serial_of h1)" "$(serial_of h2)"
h1 systemctl stop millraced
copy=$(copy_digest copy)
pids=$(pids_on h1)

must "the snapshot comes back" go_back /var/lib/millrace $kept/serial.json
check "the review names the old CA" says "go back to my-cluster-clients-ca" ctl review --timeout 2m
check "the standby is listed as stale" wait_for 30 "the status" standby_is Stale
check "its status says how to use its copy" says "'millctl host promote' on h2" host_field h1 h2 .status.standbyError
check "the cluster's status says so too" wait_for 30 "the warning" warning "'millctl host promote' on h2"
check "the old state has carried out no step" same 0 "$(metric steps_total)"
check "the standby keeps its copy" same "$copy" "$(copy_digest copy)"
check "the standby has saved it for after the review too" same "$copy" "$(copy_digest previous)"

h1 systemctl disable -q --now millraced
check "the standby takes over" says "Nothing waits for a review" on h2 millctl host promote --timeout 3m
brain=h2
check "the new control host has the new CA" same "$new" "$(secret my-cluster-clients-ca-cert ca.crt)"
check "the take-over does not count as an old state" reviews 0
check "the former control host gets the serial of the new term" wait_for 30 "the serial" eval 'same "$(cat "$(root_of h2)$kept/serial.json")" "$(cat "$(root_of h1)$kept/serial.json")"'
check "no node was restarted by the old state or the take-over" same "$pids" "$(pids_on h1)"
check "the topic still has its messages" holds orders 100
