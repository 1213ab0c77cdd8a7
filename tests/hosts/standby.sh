#!/bin/bash
# The control host of a cluster on three hosts loses its power, and there is no backup. A standby takes over with the commands of
# lost-control-host.md, and has the last changes. The former control host returns, changes nothing, and takes over again.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/recovery.sh"

copy=/var/lib/millrace-host/standby.copy
orders=/etc/millrace/resources.d/orders.yaml
standby_is() { same "$2" "$(host_field "$brain" "$1" .status.standby)"; } # HOST STATE
keys() { api /api/v1/namespaces/default/secrets/ann | jq -ec .data && api /api/v1/namespaces/default/secrets/my-cluster-cluster-ca-cert | jq -ec .data; }

world_up
check "a cluster is applied" ctl apply -f - < <(cluster_combined 3)
check "the cluster warns that there is no standby" warns NoStandby
check "a host without a standby copy cannot take over" refuses "run this on a standby" on h2 millctl host promote
must "the manual's commands set up standbys" typed standby h1
check "the NoStandby warning ends once there is a standby" wait_for 30 "its end" lacks_warning NoStandby
must "the cluster becomes ready" settled 300
find_bootstrap

retained orders 86400000 3 >"$(root_of h1)$orders"
check "a user is added" ctl apply -f - < <(resource KafkaUser ann "authentication: {type: scram-sha-512}")
check "a Secret is applied that makes the standby copy larger than one part" ctl apply -f - \
        <<<"{apiVersion: v1, kind: Secret, metadata: {name: large}, data: {k: $(head -c 500000 /dev/urandom | base64 -w0)}}"
check "the user and the topic become ready" wait_for 60 "both" ctl wait kafkauser/ann kafkatopic/orders
check "the topic takes messages" fill orders 100
check "the standby copy follows a change without a command" copy_follows h2 kafkauser ann
check "only root can read the standby copy and its key" same "600 root 600 root" "$(on h2 stat -c '%a %U' $copy ${copy%.*}.key | xargs)"
check "a host that is not a standby has no copy" on h3 test ! -e $copy
check "the manual's commands check the standby copy" typed standby-check h2
keys=$(keys) || bail "the keys cannot be read"
pids=$(pids_on h2 h3)

# --- the control host is lost

host crash h1
brain=h2
check "Kafka serves the messages without the control host" wait_for 60 "the messages" holds orders 100
check "the standby takes over with one command of the manual" typed takeover h2
check "the CA and the password are the same after the takeover" same "$keys" "$(keys)"
check "the third host is Online for the new control host" host_becomes h3 Online
check "the lost control host is listed as a stale standby" wait_for 30 "the status" standby_is h1 Stale
check "the NoStandby warning returns after the takeover" warns NoStandby
retained orders -1 3 >"$(root_of h2)$orders"
check "the new control host changes a topic's retention" wait_for 60 "the retention" retention_is orders -1
check "a second takeover is refused while the daemon runs" refuses "millraced is running" on h2 millctl host promote

# --- it returns before the new control host can reach it

on h2 systemctl stop millraced
host boot h1
check "the broker of the former control host answers after a boot" wait_for 120 "the broker" on h1 kcat -L -b h1:9092
check "the former control host's daemon leaves even its own host alone" wait_for 60 "the refusal" host_is_down h1 h1 "it is left alone"
check "the former control host's daemon has carried out no step" same 0 "$(brain=h1 metric steps_total)"
check "the manual's commands retire the former control host's daemon" typed retire h1
on h2 systemctl start millraced
check "the cluster settles after the former control host returns" settled 200
check "the former control host gets a current standby copy" wait_for 60 "the copy" standby_is h1 Current
check "the former control host's standby copy follows a change" copy_follows h1 kafkauser ann

# --- back again, while the control host runs

check "the former control host takes over again" says "Nothing waits for a review" on h1 millctl host promote --timeout 3m
brain=h1
check "the second takeover replaces an outdated resource file with the newer one" h1 grep -e "retention.ms: -1" $orders
check "a host refuses the displaced daemon after the second takeover" wait_for 30 "the refusal" host_is_down h2 h3 "the millraced on h1"
check "the topic has its messages after both takeovers" holds orders 100
check "the takeovers restart no node on the other hosts" same "$pids" "$(pids_on h2 h3)"

check "the manual's commands remove a standby" typed unstandby h1
check "a removed standby has no copy or key left" lacks standby -- on h2 ls ${copy%/*}
check "a backup with the host's key is made" ctl backup --host-key /root/local.backup
check "a backup with the host's key does not end the NoStandby warning" wait_for 30 "the warning" warning NoStandby
h1 sh -c 'umask 077; echo correct horse >/root/passphrase'
check "a backup with a passphrase is made" typed backup h1
check "a backup with a passphrase ends the NoStandby warning" wait_for 30 "its end" lacks_warning NoStandby
