#!/bin/bash
# A spec that Java, the kubelet, OpenShift or a library cannot run as written says so in its plan, and a similar one that works does not.
# level: short
. "$(dirname "$0")/../lint/tap.sh"
. "$(dirname "$0")/reviewing.bash"
shopt -s lastpipe

says() { # NAME PLATFORM PATTERN, with the spec as input. A pattern that begins with ! must not match.
        local output
        output=$("$build/millctl" --socket /nowhere plan --platform "$2" -n "${namespace:-shop}" -f - 2>&1) || output+=$'\nREFUSED'
        verdict "$1" "$(if [[ $output = *REFUSED ]]; then false; elif grep -qE -- "${3#!}" <<<"$output"; then [[ $3 != !* ]]; else [[ $3 = !* ]]; fi || echo "$output")"
}
cluster() { # [FIELDS OF THE POOL [LISTENER [FIELDS OF kafka [FIELDS OF spec]]]]
        resource KafkaNodePool p "replicas: 3, roles: [controller, broker], storage: {type: ${storage:-persistent-claim, size: 1Gi}}, ${1:-}"
        resource Kafka shop "kafka: {version: 4.3.2, listeners: [{name: a, port: 9094, ${2:-type: internal, tls: true}}], ${3:-}}, ${4:-}"
}
connect() { resource KafkaConnect c "replicas: 2, groupId: g, configStorageTopic: a, offsetStorageTopic: b, statusStorageTopic: c, $1"; }
ensemble() {
        resource Kafka shop "kafka: {version: 3.9.1, replicas: 3, storage: {type: ephemeral}, listeners: [{name: a, port: 9094, type: internal, tls: true}]},
                zookeeper: {replicas: 3, storage: {type: persistent-claim, size: 1Gi}, $1}" | sed 's|/v1,|/v1beta2,|'
}
pod() { echo "template: {pod: {securityContext: {$1}}}"; }
container() { echo "template: {${2:-kafka}Container: {securityContext: {$1}}}"; }

openssl ecparam -name prime256v1 -genkey -noout -out key
certificate() { # NAME [EXTENSION...]
        local extensions=("${@:2}")
        openssl req -x509 -config /dev/null -key key -subj "/CN=$1" -days 7300 "${extensions[@]/#/-addext=}" | base64 -w0
}
own() { # CA CERTIFICATE
        cluster '' '' '' "$1Ca: {generateCertificateAuthority: false}"
        echo "--- {apiVersion: v1, kind: Secret, metadata: {name: shop-$1-ca-cert}, data: {ca.crt: $2}}"
}
for ca in cluster clients; do
        own $ca "$(certificate a keyUsage=keyCertSign)" | says "a $ca CA needs basicConstraints" kubernetes 'CN=a lacks basicConstraints'
done
own cluster "$(certificate a basicConstraints=CA:TRUE keyUsage=digitalSignature)" | says "a key usage needs keyCertSign" kubernetes 'is not a CA'
own cluster "$(certificate a basicConstraints=CA:TRUE)" | says "a CA needs no key usage" kubernetes '!basicConstraints|not a CA'

host() {
        echo "{apiVersion: millrace.io/v1alpha1, kind: Host, metadata: {name: h}, spec: {address: my_ssh, nodeAddress: '$1',
                machineId: '$(printf %032d 1)', hostKey: ssh-ed25519 AAAA}}"
}
for name in kafka_1.example.com kafka-.example.com a..b "$(printf %064d 0).example.com"; do
        host "$name" | says "Java refuses the address ${name:0:20}" hosts 'nodeAddress.*TLS handshake'
done
for name in Kafka-1.example.com. 192.0.2.1 2001:db8::1; do
        host "$name" | says "Java accepts the address $name" hosts '!handshake'
done
outside() { cluster '' "type: nodeport, tls: ${2:-true}, configuration: {$1}"; }
outside 'brokers: [{broker: 1, advertisedHost: b_1.example}]' | says "Java refuses an advertised host" kubernetes 'b_1.example fails'
outside 'advertisedHostTemplate: "b_{nodeId}.example"' | says "Java refuses the result of a template" hosts 'b_0.example fails'
outside 'bootstrap: {alternativeNames: ["*.example", all_b]}' | says "Java refuses an alternative name" kubernetes 'all_b fails'
outside 'advertisedHostTemplate: "b_{nodeId}.example"' false | says "any name works without TLS" kubernetes '!handshake'
connect 'bootstrapServers: "a:1,k_1:9093", tls: {trustedCertificates: []}' | says "Java refuses a server of Connect" kubernetes 'k_1 fails'
connect 'bootstrapServers: "k_1:9093", tls: {trustedCertificates: []}, config: {ssl.endpoint.identification.algorithm: ""}' |
        says "a worker need not verify names" kubernetes '!handshake'

for field in 'runAsUser: 0' 'fsGroup: 0' 'runAsUser: 1001'; do
        cluster "$(pod "$field")" | says "OpenShift refuses $field" openshift "restricted-v2 refuses.* $field;"
done
cluster "$(container 'privileged: true')" | says "OpenShift refuses a privileged container" openshift 'refuses.*privileged'
cluster "$(container 'runAsUser: 5' init)" | says "OpenShift refuses the user of an init container" openshift 'refuses.*runAsUser: 5'
connect "bootstrapServers: 'a:1', $(pod 'fsGroup: 0')" | says "OpenShift refuses a worker" openshift 'refuses the pods of c-connect'
ensemble "$(pod 'runAsUser: 0')" | says "OpenShift refuses ZooKeeper" openshift 'refuses the pods of shop-zookeeper'
cluster "$(pod 'runAsUser: 1000680000, runAsGroup: 0')" | says "an id of a project may pass" openshift '!restricted'
cluster 'template: {pod: {securityContext: {runAsUser: 0}, metadata: {annotations: {openshift.io/required-scc: anyuid}}}}' |
        says "another SCC may admit root" openshift '!restricted'
cluster "$(pod 'runAsUser: 0')" | namespace=default says "a system project has no SCC" openshift '!restricted'
cluster "$(pod 'runAsUser: 0')" | says "Kubernetes runs a pod as root" kubernetes '!restricted|kubelet'
cluster "$(container 'runAsUser: 0')" | says "the kubelet refuses root under runAsNonRoot" kubernetes 'kubelet does not start'

budget() { echo "template: {podDisruptionBudget: {maxUnavailable: $1}}"; }
cluster '' '' "$(budget 0)" | says "a budget of 0 blocks upgrades" kubernetes 'warning.*shop-kafka has maxUnavailable: 0.*AKS'
ensemble "$(budget 0)" | says "that of ZooKeeper does" kubernetes 'shop-zookeeper has maxUnavailable: 0'
connect "bootstrapServers: 'a:1', $(budget 0)" | says "that of Connect does" openshift 'c-connect has maxUnavailable: 0'
cluster '' '' "$(budget 1)" | says "a budget of 1 does not" kubernetes '!AKS'

tokens() { cluster '' "type: internal, tls: true, authentication: {$1}"; }
keys='type: oauth, jwksEndpointUri: "https://a/keys", checkIssuer: false'
tokens "$keys, validIssuerUri: 'https://a'" | says "the issuer is checked if it is named" kubernetes 'warning.*ignores checkIssuer while validIssuerUri'
tokens "$keys" | says "it is not checked without a name" kubernetes '!checkIssuer'
tokens 'type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: OAUTHBEARER,
        oauthbearer.sasl.server.callback.handler.class: io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler,
        oauthbearer.sasl.jaas.config: "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=a
        oauth.check.issuer=false oauth.valid.issuer.uri=a oauth.jwks.endpoint.uri=\"https://a/keys\";"}' |
        says "so it is with the type custom" kubernetes 'ignores oauth.check.issuer while'

change() { # NAME CODE PATTERN ABSENT-PATTERN OLD NEW
        mkdir -p old new && echo "$5" >old/a.yaml && echo "$6" >new/a.yaml
        verdict "$1" "$(gives "$2" "$3" "$4")"
}
plain=$(cluster) unwritable='^warning .*cannot write the old files'
change "another user cannot write the old files" 1 "$unwritable" - "$plain" "$(cluster "$(pod 'runAsUser: 2000')")"
change "nor can that of a container" 1 "$unwritable" - "$plain" "$(cluster "$(container 'runAsUser: 2000')")"
change "nor can the default user" 1 "$unwritable" - "$(cluster "$(pod 'runAsUser: 2000')")" "$plain"
change "nor can that of ZooKeeper" 1 "$unwritable" - "$(ensemble '')" "$(ensemble "$(pod 'runAsUser: 2000')")"
change "an explicit policy holds nothing back" 0 "$unwritable" - "$plain" "$(cluster "$(pod 'runAsUser: 2000, fsGroupChangePolicy: OnRootMismatch')")"
for field in 'fsGroup: 2000' 'fsGroupChangePolicy: Always'; do
        change "with $field the kubelet opens the files" 0 '^restart' "$unwritable" "$plain" "$(cluster "$(pod "runAsUser: 2000, $field")")"
done
change "a worker has no old files" 0 '^restart' "$unwritable" "$(connect "bootstrapServers: 'a:1'")" "$(connect "bootstrapServers: 'a:1', $(pod 'runAsUser: 2000')")"

good=$(own cluster "$(certificate a basicConstraints=CA:TRUE subjectKeyIdentifier=01)")
change "a renamed CA is no renewal" 1 '^unknown .*subject' - "$good" "$(own cluster "$(certificate b basicConstraints=CA:TRUE subjectKeyIdentifier=01)")"
change "nor is one with another key id" 1 '^unknown .*CA' - "$good" "$(own cluster "$(certificate a basicConstraints=CA:TRUE subjectKeyIdentifier=02)")"
flawed=$(own cluster "$(certificate a keyUsage=keyCertSign subjectKeyIdentifier=none)")
change "a renewal without constraints is an error" 1 '^error .*basicConstraints' - "$good" "$flawed"
change "its correction passes" 0 - basicConstraints "$flawed" "$good"
