# One broker with a listener of every type. Clients reach each under its declared name and port, and find the broker where it says
# that it is. Limits of connections and peers change without a restart, and the certificate of a user is served.
# worlds: one-host
# needs: nothing
# leaves: nothing

node=my-cluster-dual-0
cluster_ca=/root/my-user/ca.crt own_ca=/root/own-ca.crt
# "client" runs on the bridge, so it is another machine.
outsider=10.77.0.1 outside_clients=
limit="maxConnections: 3" first_peers="" other_peers=""

own_certificate() { # COMMON-NAME: makes own.crt and own.key
        openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" -keyout "$scratch/own.key" |
                openssl x509 -req -CA "$(root_of h1)$own_ca" -CAkey "$scratch/own-ca.key" -days 1 -extfile <(echo subjectAltName=DNS:balancer.test) |
                cat - "$(root_of h1)$own_ca" >"$scratch/own.crt"
} 2>/dev/null

listener() { echo "{name: $1, port: $2, type: $3, tls: $4, $5${other_peers:+, networkPolicyPeers: [$other_peers]}},"; } # NAME PORT TYPE TLS FIELDS
all_listeners() {
        echo "{name: plain, port: 9092, type: internal, tls: false${first_peers:+, networkPolicyPeers: [$first_peers]}},"
        listener tls 9093 internal true "configuration: {brokers: [{broker: 0, advertisedHost: internal.test}]}"
        listener service 9094 cluster-ip true "authentication: {type: tls}, configuration: {bootstrap: {alternativeNames: [kafka.test, '*.wild.test', 10.1.2.3]}}"
        listener route 9095 route true "configuration: {bootstrap: {host: boot.route.test}, hostTemplate: '{nodePodName}.route.test'}"
        listener ingress 9096 ingress true "configuration: {bootstrap: {host: boot.ingress.test}, brokers: [{broker: 0, host: zero.ingress.test}]}"
        listener gateway 9097 tlsroute true "configuration: {parentRefs: [{name: g}], bootstrap: {host: boot.gateway.test}, hostTemplate: 'broker-{nodeId}.gateway.test'}"
        listener balancer 9098 loadbalancer true "configuration: {brokerCertChainAndKey: {secretName: own-certificate, certificate: tls.crt, key: tls.key},
                advertisedHostTemplate: balancer.test, advertisedPortTemplate: '9098 + {nodeId}'${limit:+, $limit}}"
        listener nodes 9099 nodeport false "configuration: {brokers: [{broker: 0, nodePort: 32000, advertisedHost: nodes.test}]}"
        listener scram 9100 internal true "authentication: {type: scram-sha-512}"
        listener custom 9101 internal true "authentication: {type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: PLAIN,
                plain.sasl.jaas.config: 'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"secret of ann\";'}}"
}
cluster_listeners() {
        jq -cn --rawfile crt "$scratch/own.crt" --rawfile key "$scratch/own.key" \
                '{apiVersion: "v1", kind: "Secret", metadata: {name: "own-certificate"}, stringData: {"tls.crt": $crt, "tls.key": $key}}'
        pool dual 1 "controller, broker"
        resource KafkaUser my-user "authentication: {type: tls}"
        listeners=$(all_listeners | tr '\n' ' ') kafka_resource "" "authorization: {type: simple, superUsers: [ANONYMOUS, CN=my-user, ann]}"
}
changes() { must "$1" eval 'apply cluster_listeners && settles'; } # NAME

tls() { echo "-X security.protocol=ssl -X ssl.endpoint.identification.algorithm=https -X ssl.ca.location=${1:-$cluster_ca}"; }
sasl() { echo "$(tls | sed s/=ssl/=sasl_ssl/) -X sasl.mechanisms=PLAIN -X sasl.username=ann -X 'sasl.password=$1'"; } # PASSWORD
advertised() { h1 sh -c "kcat -L -J -m ${patience:-20} -b $*" | jq -r '.brokers[].name'; } # BOOTSTRAP OPTION...
reached() { same "$2" "$(advertised "$1" "${@:3}")" && passes "$1" demo "${@:3}"; }        # BOOTSTRAP ADVERTISED OPTION...
turns_away() { patience=5 refuses "$1" advertised "${@:2}"; }                              # TEXT BOOTSTRAP OPTION...
balancer_answers() { same balancer.test:9098 "$(advertised balancer.test:9098 "$(tls $own_ca)")"; }
lets_in() { client timeout --verbose 3 bash -c "exec 3<>/dev/tcp/h1/$1"; } # PORT
rejects() { refuses "Connection refused" lets_in "$1" && h1 bash -c "exec 3<>/dev/tcp/h1/$1"; } # PORT
topics_by_scram() { ctl kafka topics list -b h1:9100 --ca-file $cluster_ca --user ann --password-file - <<<"$1"; } # PASSWORD
reported() { status "listeners[] | select(.name == \"$1\") | $2"; }                                                # LISTENER FILTER
served() { h1 openssl s_client -connect "h1:$1" -servername x </dev/null 2>/dev/null | openssl x509 -noout "${@:2}"; } # PORT OPTION...
rules() { h1 nft list table inet millrace; }

test_clients() {
        check "an internal listener advertises the host's address" reached h1:9092 h1:9092
        check "an internal listener advertises a declared host" reached h1:9093 internal.test:9093 "$(tls)"
        check "a cluster-ip listener accepts a user's certificate" reached kafka.test:9094 h1:9094 "$(tls_options my-user)" \
                -X ssl.endpoint.identification.algorithm=https
        check "a listener with mTLS refuses a client without a certificate" turns_away "SSL alert" kafka.test:9094 "$(tls)"
        check "a route advertises the host of its template" reached boot.route.test:9095 "$node.route.test:9095" "$(tls)"
        check "an ingress advertises the broker's declared host" reached boot.ingress.test:9096 zero.ingress.test:9096 "$(tls)"
        check "a tlsroute advertises the host of its template" reached boot.gateway.test:9097 broker-0.gateway.test:9097 "$(tls)"
        check "a loadbalancer serves the user's own certificate" reached balancer.test:9098 balancer.test:9098 "$(tls $own_ca)"
        check "the cluster's CA did not sign the user's own certificate" turns_away "certificate verify failed" balancer.test:9098 "$(tls)"
        check "a nodeport listener listens on its node port" reached nodes.test:32000 nodes.test:32000
        check "a nodeport listener does not listen on its other port" eval 'lets_in 9098 && refuses "Connection refused" lets_in 9099'
        check "a SCRAM listener accepts the right password" eval \
                'ctl kafka users set ann --new-password-file - <<<geheim && wait_for 20 "the password" topics_by_scram geheim'
        check "a SCRAM listener refuses a wrong password" refuses uthentication topics_by_scram falsch
        check "a custom listener accepts the password of its listenerConfig" reached h1:9101 h1:9101 "$(sasl "secret of ann")"
        check "a custom listener refuses a wrong password" turns_away "SASL authentication error" h1:9101 "$(sasl x)"
}

test_status() {
        local name
        check "a route's status has the bootstrap host, then the broker's" same "boot.route.test:9095,$node.route.test:9095" "$(reported route .bootstrapServers)"
        check "a nodeport's status has the node port" same "nodes.test 32000" "$(reported nodes '.addresses[0] | "\(.host) \(.port)"')"
        check "a listener's status has the user's own certificate" same "$(cat "$scratch/own.crt")" "$(reported balancer '.certificates[0]')"
        check "another listener's status has the cluster's CA" same "$(h1 cat $cluster_ca)" "$(reported tls '.certificates[0]')"
        for name in internal.test kafka.test x.wild.test boot.ingress.test "$node.route.test"; do
                check "the broker's certificate has the name $name" outputs "does match" served 9093 -checkhost "$name"
        done
        check "the broker's certificate has a declared address" outputs "does match" served 9093 -checkip 10.1.2.3
        check "a warning names a field that hosts ignore" warns "spec.kafka.listeners[5].configuration.parentRefs"
        check "no listener's password is in a unit file" lacks "secret of ann" -- h1 grep -r "" /etc/systemd/system
}

test_limits() {
        client bash -c 'for _ in 1 2 3; do exec {fd}<>/dev/tcp/h1/9098; done; echo $$; exec sleep 600' >"$scratch/held" &
        must "a client holds three connections" wait_for 20 "the connections" test -s "$scratch/held"
        at_exit 'kill "$(cat "$scratch/held")"'
        # Kafka leaves such a connection waiting, and sends no error.
        check "maxConnections refuses a fourth connection" turns_away "Failed to acquire metadata" balancer.test:9098 "$(tls $own_ca)"
        limit="maxConnections: 20" && changes "maxConnections is raised"
        check "a raised maxConnections admits a fourth connection" balancer_answers
        limit="" && changes "maxConnections is removed"
        check "the broker has no limit without maxConnections" says " listener.name.balancer-9098.max.connections=2147483647 " \
                java_tool kafka.admin.ConfigCommand --bootstrap-server h1:9092 --describe --all --entity-type brokers --entity-name 0
}

test_peers() {
        local command own_host="{ipBlock: {cidr: $(host address h1)/32}}"
        check "an internal listener without a login or peers rejects another machine" eval 'rejects 9092 && rejects 9093'
        check "a listener with a login admits another machine" lets_in 9100
        first_peers=$own_host && changes "one listener gets peers"
        check "a listener with peers refuses another machine" rejects 9092
        check "the peers of one listener leave the others open" lets_in 32000
        check "a listener with peers admits clients on its own host" reached h1:9092 h1:9092
        for command in "systemctl "{restart,stop,start}" nftables" "nft -f /etc/nftables.conf" "nft flush "{ruleset,"chain inet millrace input"}; do
                check "the peers are in force again after '$command'" eval 'h1 $command && wait_for 5 "the rules" eval "rules | grep reject"'
        done
        check "the restored rules refuse another machine" rejects 9092
        other_peers=$own_host && changes "all listeners get peers"
        check "peers on all listeners close all ports to another machine" eval 'rejects 9092 && rejects 32000'
        first_peers="{ipBlock: {cidr: 10.77.0.0/24}}" other_peers=$first_peers && changes "the peers become a whole network"
        check "a machine in the peers' network is admitted" lets_in 9092
        first_peers="{ipBlock: {cidr: 10.77.0.0/24, except: [$outsider/32]}}" other_peers=$first_peers && changes "the peers get an exception"
        check "a machine in the peers' exception is refused" rejects 9092
        h1 sh -c 'systemctl stop millrace-peers && nft delete table inet millrace'
        check "hostd puts the peers in force when it starts" eval 'h1 systemctl restart millrace-hostd && wait_for 5 "the rules" rules'
        first_peers="" other_peers="" && changes "all peers are removed"
        check "each listener has its default again when its peers are removed" wait_for 5 "the reload" eval 'lets_in 32000 && rejects 9092'
}

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=our-own -keyout "$scratch/own-ca.key" -out "$(root_of h1)$own_ca" 2>/dev/null
own_certificate balancer
echo "$(host address h1)" {internal,kafka,balancer,nodes,{boot,"$node"}.route,{boot,zero}.ingress,{boot,broker-0}.gateway}.test >>"$(root_of h1)/etc/hosts"
cluster_up listeners
secret_files my-user
test_clients
test_status
before=$(processes)
test_limits
test_peers
check "neither limits of connections nor peers restart the broker" still_run "$before"

own_certificate another
first_peers="{ipBlock: {cidr: $outsider/32}}" && changes "the user's own certificate is replaced, and a listener gets peers"
check "clients get the replaced certificate, and reach the broker" eval 'served 9098 -subject | contains another && balancer_answers'
check "the cluster has rules for its peers before its deletion" rules
cluster_down cluster_listeners
check "no rule outlives its cluster" wait_for 5 "the reload" refuses "Error: No such file" rules
check "millrace-peers ends without peers" wait_for 5 "its end" is_state millrace-peers inactive
