#!/bin/bash
# Secrets that users wrote. A copy from before 0.5 follows its password, and a newer one needs consent, also with a CRD that prunes the
# status. A pause keeps no copy of a CA's key. A mounted Secret with a name like a CA's may be missing for a while.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up

put() { printf '%s\n' --- "$1" | kubectl apply -f -; }
secret() { put "{apiVersion: v1, kind: Secret, metadata: {name: $1, annotations: {${3-}}}, stringData: {k: $2}}"; } # NAME VALUE [ANNOTATION]
shared="millrace.io/access-namespaces: web"
access() { # NAME
        put "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $1, namespace: web}, spec: {kafka: {name: c,
                namespace: default}, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: ann, namespace: default}}}"
}
cluster() {
        put "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: p, labels: {strimzi.io/cluster: c}},
                spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral},
                template: {pod: {volumes: [{name: v, secret: {secretName: remote-cluster-ca}}, {name: w, secret: {secretName: c-clients-ca}}]}}}}" &&
                put "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c}, spec: {kafka: {listeners: [
                        {name: login, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}]}}}" &&
                put "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, labels: {strimzi.io/cluster: c}, annotations: {$shared}},
                        spec: {authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: db, key: k}}}}}}"
}
# As the CRD of Strimzi's Access Operator does.
prune() {
        kubectl get crd kafkaaccesses.access.strimzi.io -o json | jq 'del(.spec.versions[].schema.openAPIV3Schema.properties.status |
                .["x-kubernetes-preserve-unknown-fields"], .properties.sourceWithoutConsent)' | kubectl replace -f -
}
password() { secret_entry "$2" password -n "$1"; } # NAMESPACE NAME
is_gone() { prints_nothing kubectl -n web get secret "$1" --ignore-not-found -o name; }
mounted() { kubectl get sts c-p-0 -o "jsonpath={.spec.template.spec.volumes[?(@.name==\"$1\")].secret.secretName}"; }
# Release 0.4.0 kept no record in the status, and no source in the user's Secret.
make_old() {
        kubectl -n web patch kafkaaccess old --subresource=status --type=merge -p '{"status": {"conditions": null}}' &&
                kubectl get secret ann -o json | sed 's/copied-from/unused/g' | kubectl replace -f -
}
pause_with_key() { # NAMESPACE KIND NAME
        kubectl -n "$1" annotate "$2" "$3" strimzi.io/pause-reconciliation=true &&
                kubectl get secret c-cluster-ca -o json | jq '{data: {password: .data["ca.key"]}}' |
                kubectl -n "$1" patch secret "$3" --patch-file /dev/stdin
}

daemon_config "$KUBECONFIG"
check "the daemon starts with a CRD that prunes" eval 'established "$crds"/kafka*.yaml && prune && kubectl create namespace web && daemon_up'
check "a password is copied with consent" eval 'secret remote-cluster-ca crt && secret db one "$shared" && cluster && access old && access new &&
        soon prints one password web old && soon prints one password web new' || bail "$(tail -n 5 "$scratch/log")"
check "only the Secret without a CA's key is mounted" eval 'soon prints remote-cluster-ca mounted v && prints millrace-withheld mounted w'
check "the node waits for a mounted Secret that is missing" eval 'kubectl delete secret remote-cluster-ca &&
        soon eval "millctl describe kafka c | contains \"secret remote-cluster-ca\""'
check "the pod's template keeps that Secret" prints remote-cluster-ca mounted v

check "a new copy ends if its consent ended while the daemon was down" eval 'secret remote-cluster-ca crt && daemon_down && make_old &&
        secret db one && restart_without_state && soon is_gone new'
check "an old copy follows a password that changed while the daemon was down" eval 'soon status_has kafkaaccess/old "older than that rule" -n web &&
        daemon_down && secret db two && restart_without_state && soon prints two password web old'
check "an old copy follows a password that changed during the upgrade" eval 'daemon_down && make_old && secret db three &&
        restart_without_state && soon prints three password web old'
check "paused resources lose their copies of a CA's key" eval 'daemon_down && pause_with_key default kafkauser ann && pause_with_key web kafkaaccess old &&
        restart_without_state && soon is_gone old && soon prints three password default ann && soon status_has kafkauser/ann "give that CA a new key"'
