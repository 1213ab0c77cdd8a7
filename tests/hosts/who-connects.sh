#!/bin/bash
# A listener without a login admits only Hosts, also one that is added later, and also after a boot without the daemon. Connect's REST
# API admits no account but root, neither on its worker's host nor on the control host. Nor does JMX without a password.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$worlds/connect.sh"

# The specs stay as they are written here.
outside_clients=
h2() { on h2 "$@"; }
connects() { "$1" timeout 3 bash -c "exec 3<>/dev/tcp/h1/$2"; } # h1|h2|client PORT
is_rejected() { refuses "Connection refused" connects "$@"; }
rest() { "$1" setpriv --reuid "$2" curl -sSf -m 10 --noproxy '*' "http://${3:-h2}:8083/connectors"; } # h1|h2 ACCOUNT [ADDRESS]
on_h2='template: {pod: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution:
        {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [h2]}]}]}}}}}'
kafka_with() { # PEERS
        secured_kafka a 4.3.1 | sed "s|type: internal, tls: false|&${1:+, networkPolicyPeers: [$1]}|; s|kafka: {version|kafka: {jmxOptions: {}, version|"
}
jmx_rejects() { refuses "Connection refused" h1 setpriv --reuid "$1" bash -c 'exec 3<>/dev/tcp/127.0.0.1/9999'; } # ACCOUNT

hosts_fresh h1 h2
h1 mv /usr/sbin/nft /usr/sbin/nft.away
check "the plan says who may connect" says "admits   plain: only loopback, the control host, every Host" ctl plan -f - < <(kafka_with "")
apply kafka_with "" >/dev/null
check "a new broker waits for nftables" wait_for 30 "the plan" says "install the package nftables" ctl plan
check "no broker runs without nftables" no_units
h1 mv /usr/sbin/nft.away /usr/sbin/nft
# Both would otherwise try again only after a while.
h1 systemctl restart millrace-peers && h1 systemctl reload millraced
must "Kafka runs on one host" settles_as kafka/a
broker=$(all_pids)
check "its own host connects" connects h1 9092
check "a machine that is no Host is rejected" is_rejected h2 9092
check "a listener with a login admits that machine" connects h2 9095
check "describe says who may connect" says "admits      scram: any address" ctl describe kafka a
check "JMX without a password admits root" prints admitted \
        h1 java -Xmx64m -XX:TieredStopAtLevel=1 "$MILLRACE_REPOSITORY/tests/stack/Jmx.java" service:jmx:rmi:///jndi/rmi://127.0.0.1:9999/jmxrmi ""
check "JMX rejects other accounts, also that of workers" eval 'jmx_rejects nobody && jmx_rejects kafka-connect'

must "both machines become Hosts" ctl host add root@h1 root@h2
check "the added Host is admitted" wait_for 30 "the filter" connects h2 9092
check "another machine is still rejected" is_rejected client 9092
apply object KafkaConnect c "spec: {version: 4.3.1, replicas: 1, bootstrapServers: 'h1:9092', $heap, $(group c), config: {$light}, $on_h2}" >/dev/null
apply kafka_with "{ipBlock: {cidr: 10.77.0.1/32}}, {podSelector: {}}" >/dev/null
check "a network beside a selector is admitted" wait_for 30 "the filter" connects client 9092
check "the Hosts are admitted beside the peers" connects h2 9092
apply kafka_with "{podSelector: {}}" >/dev/null
check "a selector admits nobody" wait_for 30 "the filter" is_rejected client 9092
check "none of this has restarted the broker" kept_running "$broker"

must "a worker runs on the second host" settles_as kafkaconnect/c
check "root reaches the REST API from both hosts" eval 'rest h1 root && rest h2 root'
check "another account of the worker's host is rejected" eval 'refuses "curl: (7)" rest h2 nobody && refuses "curl: (7)" rest h2 nobody 127.0.0.1'
check "another account of the control host is rejected" refuses "curl: (7)" rest h1 nobody
check "that account reaches Kafka" h1 setpriv --reuid nobody bash -c 'exec 3<>/dev/tcp/h1/9092'
check "a second pass plans nothing" wait_for 30 "an empty plan" unplanned
must "the workers are deleted" ctl delete kafkaconnect c
check "no rule of theirs stays on the control host" wait_for 10 "the reload" lacks 8083 -- h1 nft list table inet millrace

h1 systemctl mask -q millraced millrace-hostd
h1 sync
must "the broker's host boots without the daemon" eval 'host crash h1 && host boot h1'
check "a Host connects after the boot" wait_for 60 "the broker" connects h2 9092
check "another machine is rejected after the boot" is_rejected client 9092
check "JMX rejects other accounts after the boot" jmx_rejects nobody
