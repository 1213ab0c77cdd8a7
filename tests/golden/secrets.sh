#!/bin/bash
# Secrets in offline plans for Kubernetes: the labels of a user's, and what a pod gets from that of a CA.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build
example=etc/examples/kraft-single-node.yaml
manifests() { "$build/millctl" plan --platform kubernetes -o manifests -f "$example" -f - 2>&1; }

# A cut after 63 characters leaves a dash at the end of both labels.
long=$(printf 'u%053d-%07d-%0190d' 0 0 0)
verdict "the labels of a user with a long name are valid" "$(manifests <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser,
        metadata: {name: $long, labels: {strimzi.io/cluster: my-cluster}}, spec: {authentication: {type: scram-sha-512}}}" |
        grep -oP 'app.kubernetes.io/[a-z-]+: \K.*u00.*' | diff - <(printf '%s\n' "${long:0:62}" "strimzi-${long:0:54}"))"

mkdir "$scratch/ca"
verdict "OpenSSL writes a CA in several forms" "$(errors_of env -C "$scratch/ca" sh -ec '
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -keyout ca.key -out x.crt
        openssl x509 -in x.crt -outform der -out x.cer
        openssl pkey -in ca.key -outform der -out x.der
        openssl pkcs12 -export -in x.crt -inkey ca.key -passout pass: -out x.p12
        cat x.crt ca.key >x.pem
        cat x.cer x.der >x.both')"
verdict "a pod mounts only the certificates of a Secret with a CA's key" "$({
        "$build/millctl" create secret generic other-cluster-ca "--from-file=$scratch/ca" --dry-run -o yaml
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: more, labels: {strimzi.io/cluster: my-cluster}},
                spec: {replicas: 1, roles: [broker], storage: {type: ephemeral},
                template: {pod: {volumes: [{name: ca, secret: {secretName: other-cluster-ca}}]}}}}"
} | manifests | grep -oP 'path: \Kx\..*' | diff - <(printf '%s\n' x.cer x.crt))"
