#!/bin/bash
# OAuth and Strimzi's placeholders work with an image that has only Apache's jars: the pod gets the others from the daemon's image.
. "$(dirname "$0")/nodes-lib.sh"

version=${KAFKA_VERSION:-4.3.1}
nodes_up 1 "bare-$version"
images_of() { echo "\"$version\": \"localhost/bare:$version\""; }
address=$(ip -j -4 addr show nodes | jq -r '.[0].addr_info[0].local')
sso=https://$address:8443

server_start() {
        openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=sso -addext "subjectAltName=IP:$address" \
                -keyout "$scratch/tls.key" -out "$scratch/tls.crt" || return
        echo "writer pen" >"$scratch/clients"
        "$MILLRACE_REPOSITORY/tests/stack/authorization-server" "$scratch" >"$scratch/sso.log" 2>&1 &
        at_exit "kill $!"
        wait_for 30 "the authorization server" curl -sf --noproxy '*' --cacert "$scratch/tls.crt" "$sso/certs"
}
secret_share() {
        kubectl create secret generic sso --from-file="$scratch/tls.crt" --from-literal=partitions=3 &&
                kubectl create role sso --verb=get --resource=secrets --resource-name=sso &&
                kubectl create rolebinding sso --role=sso --serviceaccount=default:my-cluster-kafka
}
cluster() {
        cat <<END
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
spec:
  replicas: 1
  roles: [controller, broker]
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: "1"}}
  storage: {type: ephemeral}
  template: {kafkaContainer: {env: [{name: LIMIT, value: "50000"}]}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: my-cluster}
spec:
  kafka:
    version: $version
    listeners:
    - name: tokens
      port: 9092
      type: internal
      tls: false
      authentication:
        type: oauth
        enablePlain: true
        validIssuerUri: https://h1:8443
        jwksEndpointUri: $sso/certs
        tokenEndpointUri: $sso/token
        tlsTrustedCertificates: [{secretName: sso, certificate: tls.crt}]
    config:
      log.cleaner.dedupe.buffer.size: 4194304
      message.max.bytes: \${strimzienv:LIMIT}
      num.partitions: \${strimzisecrets:default/sso:partitions}
END
}
kcat_as() { echo "kcat -b $bootstrap:9092 -t demo -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=writer -X sasl.password=$1"; }
send() { in_clients "head -c $2 /dev/zero | $(kcat_as "$1") -P -X message.timeout.ms=30000 2>&1"; } # SECRET BYTES

set_up "an authorization server" server_start
set_up "a Secret that brokers may read" secret_share
check "the daemon starts" eval 'daemon_config && daemon_up'
check "a cluster with OAuth and placeholders becomes ready" eval 'cluster | kubectl apply -f - && settled 120' || bail "there is no cluster"
check "the image has no jar for OAuth" prints_nothing kubectl exec my-cluster-dual-0-0 -c kafka -- find /opt -name 'kafka-oauth*'
check "a client with the right secret writes" send pen 40000
check "a client with a wrong secret is refused" contains "Authentication failed" < <(send pencil 1)
check "the broker takes an option from a variable" contains "too large" < <(send pen 60000)
check "the broker takes an option from a Secret" contains "with 3 partitions" < <(in_clients "$(kcat_as pen) -L")
