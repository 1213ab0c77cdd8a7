# A cluster whose nodes have only IPv6 addresses, and whose hosts get new ones; sourced after several-cluster.sh.

address_add() { on "$1" sh -c "ip address add $2/64 dev host0 nodad"; } # HOST ADDRESS
node_address() { # HOST ADDRESS
        ctl get host "$1" -o json | jq --arg address "$2" '{apiVersion, kind, metadata: {name: .metadata.name}, spec: (.spec | .nodeAddress = $address)}' |
                ctl apply -f -
}
advertises() { same "$*" "$(h1 sh -c 'kcat -L -J -m 20 -b "[fd77::1]:9092"' | jq -r '[.brokers[].name | gsub("[][]"; "")] | sort | join(" ")')"; }
# librdkafka 2.0 cannot match an IPv6 address with a certificate, so openssl does that.
passes_tls() { # ADDRESS
        h1 sh -c "openssl s_client -connect '[$1]:$mutual_port' -CAfile /root/my-user/ca.crt -cert /root/my-user/user.crt -key /root/my-user/user.key \
                -verify_ip $1 -verify_return_error -brief </dev/null" &&
                passes "'[$1]:$mutual_port'" demo $(tls_options my-user) -X ssl.endpoint.identification.algorithm=none
}
has_all_messages() { same "$1" "$(h1 sh -c 'kcat -C -q -e -o beginning -b "[fd77::1]:9092" -t demo | wc -l')"; } # NUMBER

scenario_ipv6() {
        local n
        hosts_fresh h1 h2 h3
        for n in 1 2 3; do
                address_add "h$n" "fd77::$n"
        done
        check "the hosts are added over IPv6" ctl host add root@h1 'h2=root@[fd77::2]' 'h3=root@[fd77::3]' || bail "there are no hosts"
        for n in 1 2 3; do
                check "the nodes of h$n get its IPv6 address" node_address "h$n" "fd77::$n"
        done
        check "the cluster is applied" ctl apply -f - <"$spec"
        check "the cluster with IPv6 addresses becomes ready" settled || bail "there is no cluster"
        check "the brokers advertise their IPv6 addresses" advertises fd77::1:9092 fd77::2:9092 fd77::3:9092
        check "messages are produced and consumed over IPv6" passes "'[fd77::1]:9092'" demo
        secret_files my-user
        check "messages are produced and consumed over IPv6 with mutual TLS" passes_tls fd77::2
}

# A client on h3 still reaches the broker there, and writes what its followers cannot fetch.
write_unfollowed() {
        local name
        for name in h1 h2; do on "$name" sh -c 'ip -6 neighbour flush all'; done
        on h3 sh -c 'ip address add fd77::3/128 dev lo
                for p in 0 1 2; do echo m | kcat -P -b "[fd77::33]:9092" -t spread -p $p -X acks=1 -X message.timeout.ms=20000; done
                ip address delete fd77::3/128 dev lo'
}
is_unfollowed() { h1 sh -c 'kcat -L -J -b "[fd77::1]:9092" -t spread' | jq -e '.topics[0].partitions | any(.isrs | length == 1)'; }

scenario_address_lost() {
        check "a topic has a leader on each host" ctl kafka topics create spread --partitions 3 --replicas 3
        address_add h3 fd77::33
        on h3 sh -c 'ip address delete fd77::3/64 dev host0'
        write_unfollowed
        MILLRACE_TIMES=1 wait_for 50 "the followers" is_unfollowed >/dev/null 2>&1 || note "no follower fell out of sync"
        check "h3 goes offline when it loses its address" becomes h3 Offline
        check "the nodeAddress of h3 is set to its new address" node_address h3 fd77::33
        check "h3 is added again at its new address" ctl host add 'h3=root@[fd77::33]'
        check "the broker on h3 advertises its new address" wait_for 120 "the new address" advertises fd77::1:9092 fd77::2:9092 fd77::33:9092
        calm "the cluster settles after h3 has changed its address"
        check "the certificate of the broker on h3 has the new address" passes_tls fd77::33
}

scenario_address_added() {
        address_add h2 fd77::22
        check "the nodes of h2 get a new address, and the former one stays" node_address h2 fd77::22
        check "the broker on h2 advertises its new address" wait_for 120 "the new address" advertises fd77::1:9092 fd77::22:9092 fd77::33:9092
        calm "the cluster settles after h2 has got a second address"
        check "the certificate of the broker on h2 has the new address" passes_tls fd77::22
}

scenario_addresses() { # PORT: of the listener with mutual TLS
        mutual_port=$1
        scenario_ipv6
        scenario_address_lost
        scenario_address_added
        check "no message was lost" has_all_messages 400
        check "describe says that the cluster survives the loss of a host" survives
}
