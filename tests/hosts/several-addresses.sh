#!/bin/bash
# A KRaft cluster whose nodes have only IPv6 addresses, on hosts with several addresses. One host then gets a new address.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/several.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

address_add() { on "$1" sh -c "ip address add $2/64 dev host0 nodad"; } # HOST ADDRESS
node_address() { # HOST ADDRESS
        ctl get host "$1" -o json | jq --arg address "$2" '{apiVersion, kind, metadata: {name: .metadata.name}, spec: (.spec | .nodeAddress = $address)}' |
                ctl apply -f -
}
advertises() { same "$*" "$(h1 sh -c 'kcat -L -J -m 20 -b "[fd77::1]:9092"' | jq -r '[.brokers[].name | gsub("[][]"; "")] | sort | join(" ")')"; }
# librdkafka 2.0 cannot match an IPv6 address with a certificate, so openssl does that.
passes_tls() { # ADDRESS
        h1 sh -c "openssl s_client -connect '[$1]:9093' -CAfile /root/my-user/ca.crt -verify_ip $1 -verify_return_error -brief </dev/null" &&
                passes "'[$1]:9094'" demo $(tls_options my-user) -X ssl.endpoint.identification.algorithm=none
}
has_all_messages() { same "$1" "$(h1 sh -c 'kcat -C -q -e -o beginning -b "[fd77::1]:9092" -t demo | wc -l')"; } # NUMBER

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" "$spec"
hosts_fresh h1 h2 h3
for n in 1 2 3; do
        address_add "h$n" "fd77::$n"
done
check "the hosts are added over IPv6" ctl host add root@h1 'h2=root@[fd77::2]' 'h3=root@[fd77::3]' || bail "there are no hosts"
for n in 1 2 3; do
        check "the nodes of h$n get its IPv6 address" node_address "h$n" "fd77::$n"
done
check "the cluster is applied" ctl apply -f - <"$spec"
check "it becomes ready" settled || bail "there is no cluster"
check "the brokers advertise these addresses" advertises fd77::1:9092 fd77::2:9092 fd77::3:9092
check "messages pass" passes "'[fd77::1]:9092'" demo
secret_files my-user
check "also over mutual TLS" passes_tls fd77::2

address_add h3 fd77::33
on h3 sh -c 'ip address delete fd77::3/64 dev host0'
check "h3 has lost its address: it is offline" becomes h3 Offline
check "its nodes get the new one" node_address h3 fd77::33
check "the daemon follows it" ctl host add 'h3=root@[fd77::33]'
check "the brokers advertise it" wait_for 120 "the new address" advertises fd77::1:9092 fd77::2:9092 fd77::33:9092
calm "the cluster has followed"
check "its certificate has the new address" passes_tls fd77::33
check "no message was lost" has_all_messages 300
check "describe says that it survives the loss of a host" survives
