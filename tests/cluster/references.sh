#!/bin/bash
# Release 0.4.0 copies the key of a CA, and passwords whose Secrets do not consent. After the upgrade the key's copies are gone, the
# passwords keep following, and new copies need consent. A KafkaAccess also gets a JAAS line and the CA of an own certificate.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

earlier=$("$worlds/../stack/earlier" 6d374270)/programs || bail "release 0.4.0 cannot be built"
server_up

put() { printf '%s\n' --- "$1" | kubectl apply -f -; }
secret() { put "{apiVersion: v1, kind: Secret, metadata: {name: $1}, stringData: {password: $2}}"; }
access() { # NAME [USER]
        put "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $1, namespace: web}, spec: {kafka: {name: c,
                namespace: default}${2:+, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: $2, namespace: default\}}}}"
}
login() { # NAME SECRET KEY
        put "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser,
                metadata: {name: $1, labels: {strimzi.io/cluster: c}, annotations: {millrace.io/access-namespaces: web}},
                spec: {authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: $2, key: $3}}}}}}"
}
cluster() {
        local new=(openssl req -x509 -newkey rsa:2048 -nodes)
        (cd "$scratch" && "${new[@]}" -subj /CN=root -keyout ca.key -out ca.crt &&
                "${new[@]}" -subj /CN=kafka -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -keyout tls.key -out tls.crt) &&
                kubectl create secret generic served --from-file="$scratch"/{ca.crt,tls.crt,tls.key} &&
                put "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: p, labels: {strimzi.io/cluster: c}},
                        spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral},
                        template: {pod: {volumes: [{name: v, secret: {secretName: c-clients-ca}}]}}}}" &&
                put "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c}, spec: {kafka: {listeners: [
                        {name: login, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}},
                        {name: first, port: 9095, type: internal, tls: true,
                        configuration: {brokerCertChainAndKey: {secretName: served, certificate: tls.crt, key: tls.key}}}]}}}"
}
copy() { kubectl -n web get secret "$1" -o json | jq -er ".data[\"${2:-password}\"] // empty | @base64d"; } # NAME [KEY]
status_says() { kubectl get "${@:2}" -o 'jsonpath={.status.conditions}' | contains "$1"; }                         # TEXT OBJECT...
is_withheld() { status_says NotShared -n web kafkaaccess "$1" && prints_nothing kubectl -n web get secret "$1" --ignore-not-found -o name; }
holders() {
        kubectl get secrets -A -o json | jq -r '(.items[] | select(.metadata.name == "c-cluster-ca").data["ca.key"] | @base64d | split("\n")[1]) as $line |
                [.items[] | select(any(.data[]?; @base64d | contains($line))).metadata | "\(.namespace)/\(.name)"] | join(" ")'
}
mounted() { kubectl get sts c-p-0 -o 'jsonpath={.spec.template.spec.volumes[?(@.name=="v")].secret.secretName}'; }
versions() { kubectl -n web get secret "$@" -o 'jsonpath={..resourceVersion}'; }

check "the CRDs are installed" eval 'established "$crds"/kafka*.yaml && kubectl create namespace web'
start_earlier() { daemon_config "$KUBECONFIG" && MILLRACE_BUILD=$earlier MILLRACE_PLUGINS=$earlier daemon_up; }
check "release 0.4.0 creates a cluster" eval 'start_earlier && cluster && soon prints c-clients-ca mounted' || bail "$(tail -n 5 "$scratch/log")"
check "release 0.4.0 copies the key of the CA" eval 'login eve c-cluster-ca ca.key && access eve eve &&
        soon prints "default/c-cluster-ca default/eve web/eve" holders'
check "release 0.4.0 copies passwords without consent" eval 'secret db one && secret till one && login ann db password && login till till password &&
        access ann ann && access till till && access own && soon prints one copy ann && soon prints one copy till'
before=$(versions ann)

check "the daemon is upgraded" restart_without_state
check "only the CA's Secret has its key" soon prints default/c-cluster-ca holders
check "the user's status advises a new key" soon status_says "give that CA a new key" kafkalogin eve
check "the pod's template loses the mounted key, with a warning" eval 'soon prints millrace-withheld mounted && soon status_says AuthorityKey kafka c'
check "a new user with the key of a CA is refused" eval 'login bob c-clients-ca ca.key && soon status_says "holds the key of a CA" kafkalogin bob'
check "an old copy stays unchanged, with a warning" eval 'soon status_says "older than that rule" -n web kafkaaccess ann && prints "$before" versions ann'
check "a password in a Secret with the user's name gets a JAAS line" soon eval 'copy till sasl.jaas.config | contains "password=\"one\";"'
check "the trust store has the CA of an own certificate" soon prints "$(cat "$scratch/ca.crt")" copy own ssl.truststore.crt
check "old copies follow passwords that change while the daemon is down" eval 'soon status_says "older than that rule" -n web kafkaaccess till &&
        daemon_down && secret db two && secret till two && restart_without_state && soon prints two copy ann && soon prints two copy till'
check "a new copy of the same Secret needs consent" eval 'access new ann && soon is_withheld new'
check "an old copy ends with a changed reference" eval 'secret next three && login ann next password && soon is_withheld ann'
check "the Secret's consent allows the copy" eval 'kubectl annotate secret next millrace.io/access-namespaces=web && soon prints three copy ann'
before=$(versions ann till own)
check "a daemon without state changes no copy" eval 'restart_without_state && access last ann && soon prints three copy last &&
        prints "$before" versions ann till own'
check "the copy ends with the Secret's consent" eval 'kubectl annotate secret next millrace.io/access-namespaces- && soon is_withheld ann'
