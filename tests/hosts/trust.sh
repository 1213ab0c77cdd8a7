#!/bin/bash
# Release 0.3 trusted the root of an own chain, and ignored ca2.crt. An upgrade keeps that for a cluster and a Connect, and restarts
# nothing. After the approvals, a sibling CA's client is refused and the partner's is admitted. Brokers keep a listener's good pair.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/../stack/upgrades.sh"
. "$(dirname "$0")/../stack/workers.sh"

certificate() { # NAME ISSUER IS-CA [DAYS]
        local signer=(-CA "$2.crt" -CAkey "$2.key")
        [ "$1" != "$2" ] || signer=(-key "$1.key")
        openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -subj "/CN=$1" -out request &&
                openssl x509 -req -in request -days "${4:-800}" -extfile <(echo "basicConstraints=critical,CA:$3") -out "$1.crt" "${signer[@]}"
}
make_certificates() (
        mkdir -p "$pki" && cd "$pki" && certificate root root TRUE && certificate partner partner TRUE &&
                certificate issuing root TRUE && certificate sibling root TRUE && certificate member issuing FALSE &&
                certificate stranger sibling FALSE && certificate guest partner FALSE && certificate expired issuing FALSE -1 &&
                cat issuing.crt root.crt >chain.crt && cat sibling.crt >>stranger.crt
)
secret() { # NAME KEY=FILE...
        local pair data=
        for pair in "${@:2}"; do data+="${pair%=*}: $(base64 -w0 "$pki/${pair#*=}"), "; done
        object Secret "$1" "data: {$data}" v1
}
apply_cluster() {
        {
                secret my-cluster-cluster-ca ca.key=issuing.key
                secret my-cluster-clients-ca ca.key=issuing.key
                secret my-cluster-cluster-ca-cert ca.crt=chain.crt
                secret my-cluster-clients-ca-cert ca.crt=chain.crt ca2.crt=partner.crt
                secret own crt=member.crt key=member.key
                secret member crt=member.crt key=member.key
                object KafkaNodePool "dual, labels: {strimzi.io/cluster: my-cluster}" \
                        "spec: {replicas: 1, roles: [controller, broker], $heap, storage: {type: persistent-claim, size: 1Gi}}"
                object Kafka my-cluster "spec: {clusterCa: {generateCertificateAuthority: false}, clientsCa: {generateCertificateAuthority: false},
  kafka: {version: 4.3.1, config: {offsets.topic.replication.factor: 1, offsets.topic.num.partitions: 1, log.cleaner.dedupe.buffer.size: 4194304},
    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}},
      {name: own, port: 9094, type: internal, tls: true, configuration: {brokerCertChainAndKey: {secretName: own, certificate: crt, key: key}}}]}}"
                object KafkaConnect c "spec: {version: 4.3.1, replicas: 1, bootstrapServers: 'my-cluster-kafka-bootstrap:9093', $(trusts my-cluster),
  authentication: {type: tls, certificateAndKey: {secretName: member, certificate: crt, key: key}}, $heap, $(group c), config: {$light}}"
        } | ctl apply -f -
}
# Java sends its certificate only if the broker names its CA. kcat always does, so the broker decides.
logs_in() { # CLIENT PORT
        h1 kcat -L -m 15 -b "h1:$2" -X security.protocol=ssl -X ssl.ca.location=/root/pki/chain.crt \
                -X "ssl.certificate.location=/root/pki/$1.crt" -X "ssl.key.location=/root/pki/$1.key" 2>&1
}
is_refused() { { logs_in "$@" || true; } | contains "alert"; }
both_ready() { settled 400 && wait_for 400 "the Connect" is_resource_ready kafkaconnect/c; }
approval() { ctl get "$1" "$2" -o json | jq -er ".status.approvals[] | select(.reason == \"TrustChange\") | .$3"; } # KIND NAME FIELD
lists() { approval "$1" "$2" loss | contains "$3"; }
approve() { ctl approve "$1" "$2" "$(approval "$1" "$2" token)"; }
worker_trusts() { same "$1" "$(h1 sh -c 'cat /etc/millrace/nodes/c-connect-0/trusted-*.crt' | grep -c BEGIN)"; } # NUMBER
shows() { h1 sh -c 'openssl s_client -connect h1:9094 </dev/null 2>/dev/null' | openssl x509 -noout -subject | contains "$1"; }
sends() { ctl kafka topics create greetings && h1 sh -c 'echo hello | millctl kafka produce greetings'; }

earlier_build 1377447d
earlier_on_hosts world_up
pki=$(root_of h1)/root/pki
set_up "the certificates" make_certificates
check "the earlier release runs a cluster and a Connect with a chain" eval 'apply_cluster && both_ready' || bail "there is no cluster"
check "the earlier release admits a sibling CA's client" logs_in stranger 9093
before=$(processes)

check "the host is upgraded" upgrade_host
check "the cluster's approval lists the dropped root CA" wait_for 120 "the approval" lists kafka my-cluster "my-cluster-clients-ca drops CN=root"
check "the cluster's approval lists the added partner CA" lists kafka my-cluster "my-cluster-clients-ca adds CN=partner"
check "the Connect's approval lists the dropped root CA" wait_for 120 "the approval" lists kafkaconnect c "drops CN=root"
check "the cluster and the Connect are ready after the upgrade" both_ready
check "the upgrade restarts neither the broker nor the worker" same "$before" "$(processes)"
check "the sibling CA's client is still admitted before the approval" logs_in stranger 9093
check "the partner CA's client is still refused before the approval" is_refused guest 9093
check "the worker still trusts the root CA before the approval" worker_trusts 2

check "the user approves the cluster's change of trust" approve kafka my-cluster
check "the partner CA's client is admitted after the approval" wait_for 300 "the new trust" logs_in guest 9093
check "the user approves the Connect's change of trust" approve kafkaconnect c
check "the worker trusts only the issuing CA after the approval" wait_for 300 "the new trust" worker_trusts 1
check "the cluster and the Connect are ready after the approvals" both_ready
check "the issuing CA's client is admitted after the approval" logs_in member 9093
for port in 9093 9091 9090; do check "the sibling CA's client is refused on port $port after the approval" is_refused stranger $port; done
check "millctl sends a message after the root CA is dropped" sends

before=$(processes)
check "an expired listener certificate with a wrong key is applied" ctl apply -f - < <(secret own crt=expired.crt key=guest.key)
check "a warning names the listener's wrong key and its expired certificate" wait_for 60 "the warning" warning "does not match the certificate, and the certificate expired on"
check "the broker keeps serving its valid listener certificate" shows member
check "the valid listener certificate and key are applied again" ctl apply -f - < <(secret own crt=member.crt key=member.key)
calm "the cluster is ready with the valid listener certificate"
check "the bad listener certificate and its repair restart nothing" same "$before" "$(processes)"
