#!/bin/bash
# A KafkaAccess gets its Secret with the rights of an installation, and only with its user's consent. Foreign Secrets and the
# resources of Strimzi's clusters stay unchanged. Without its CRD or its rights, everything else goes on.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/strimzi-lib.sh"

server_up

access() { # NAMESPACE NAME SPEC
        printf '%s\n' --- "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: $2}, spec: {$3}}" | kubectl -n "$1" apply -f -
}
cluster() { # NAMESPACE
        kubectl -n "$1" apply -f - <<-YAML && soon kubectl -n "$1" get sts/c-p-0 secret/ann
		---
		{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: p, labels: {strimzi.io/cluster: c}},
		  spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}}}
		---
		{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c},
		  spec: {kafka: {listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}]}}}
		---
		{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: ann, labels: {strimzi.io/cluster: c}},
		  spec: {authentication: {type: scram-sha-512}}}
	YAML
}
ours="kafka: {name: c, namespace: kafka}"
ann="user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: ann, namespace: kafka}"
consent() { kubectl -n kafka annotate --overwrite kafkauser ann "millrace.io/access-namespaces$1"; } # =LIST|-
query() { kubectl -n "$1" get "$2" -o json | jq -er "$3"; } # NAMESPACE OBJECT FILTER
status_says() { query web "kafkaaccess/$1" '.status.conditions[] | select(.type == "Ready") | "\(.status) \(.reason) \(.message)"' | contains "$2"; }
value() { secret_entry "$2" "$3" -n "$1"; } # NAMESPACE SECRET KEY
is_copied() { same "$(value kafka ann password)" "$(value web "$1" password)"; } # SECRET
is_gone() { prints_nothing kubectl -n web get secret "$1" --ignore-not-found -o name; }
version() { query "$1" "$2" .metadata.resourceVersion; } # NAMESPACE OBJECT
# As Strimzi's Access Operator makes it.
strimzis_secret() { # NAME
        kubectl -n web create -f - <<<"{apiVersion: v1, kind: Secret, type: servicebinding.io/kafka, stringData: {bootstrap.servers: old, password: old},
                metadata: {name: $1, labels: {app.kubernetes.io/managed-by: kafka-access-operator}, ownerReferences: [{kind: KafkaAccess, name: $1,
                        apiVersion: access.strimzi.io/v1alpha1, uid: $(query web "kafkaaccess/$1" .metadata.uid), controller: false}]}}"
}

# --- an installation of an earlier release, with a Role in each namespace. Only one of them has the new rights.

for name in kafka web; do kubectl create namespace $name >/dev/null; done
earlier_rights() {
        grant_installed_rights && kubectl -n web create rolebinding daemon --clusterrole=millrace --user=daemon &&
                jq '.items[] | select(.metadata.name == "millrace") | .metadata.name = "earlier" |
                        del(.rules[] | select(.apiGroups == ["access.strimzi.io"]))' "$scratch/rights" | kubectl create -f - &&
                kubectl create clusterrolebinding earlier --clusterrole=earlier --user=daemon && kubectl delete clusterrolebinding daemon
}
check "Strimzi runs a cluster, and KafkaAccess has no CRD" eval 'strimzi_crds v1 && strimzi kafka v1 "$scratch" && earlier_rights' || bail "no cluster"
daemon_config "$directory/daemon.conf" "namespaces: [default, kafka, web]"
check "the daemon starts" daemon_up
check "a cluster is created without the KafkaAccess CRD" cluster kafka || bail "$(tail -n 5 "$scratch/log")"
check "the KafkaAccess CRD is installed" established "$crds"/kafkaaccesses.*.yaml
check "a KafkaAccess is served where the daemon has the rights" eval 'access web app "$ours" &&
        soon prints c-kafka-bootstrap.kafka.svc:9093 value web app bootstrap.servers'
check "a namespace without KafkaAccess rights is still managed" eval 'kubectl -n kafka delete sts c-p-0 && soon kubectl -n kafka get sts c-p-0'
daemon_config "$directory/daemon.conf"
check "a daemon for all namespaces works without cluster-wide KafkaAccess rights" eval 'restart_without_state && kubectl -n kafka delete sts c-p-0 && soon kubectl -n kafka get sts c-p-0'
check "the log has no error about KafkaAccess" prints_nothing \
        jq -r 'select((.PRIORITY | tonumber) <= 3).MESSAGE | select(test("kafkaaccess"; "i"))' "$scratch/log"
check "the daemon restarts with cluster-wide KafkaAccess rights" eval 'kubectl create clusterrolebinding daemon --clusterrole=millrace --user=daemon && restart_without_state'

# --- consent

check "a user's credentials are refused without its consent" eval 'access web app "$ours, $ann, template: {secret: {metadata:
        {labels: {app.kubernetes.io/part-of: shop}, annotations: {reload: \"true\"}}}}" && soon status_says app "False NotShared" && soon is_gone app'
check "a user's credentials are copied with its consent" eval 'consent =web && soon is_copied app && soon status_says app True'
check "the Secret has the cluster's CA" same "$(value kafka c-cluster-ca-cert ca.crt)" "$(value web app ssl.truststore.crt)"
check "the Secret has its type, the template and its owner" prints "servicebinding.io/kafka shop true KafkaAccess" query web secret/app \
        '"\(.type) \(.metadata.labels["app.kubernetes.io/part-of"]) \(.metadata.annotations.reload) \(.metadata.ownerReferences[].kind)"'
check "the status names the Secret" prints app query web kafkaaccess/app .status.binding.name
before=$(value web app password)
has_new_password() { differs "$before" "$(value web app password)"; }
check "a new password is copied" eval 'kubectl -n kafka delete secret ann && soon has_new_password && soon is_copied app'
check "a deleted Secret comes back" eval 'kubectl -n web delete secret app && soon is_copied app'

# --- what others own

kubectl -n web create secret generic mine --from-literal=password=mine >/dev/null
check "a foreign Secret is refused" eval 'access web taken "$ours, $ann, secretName: mine" && soon status_says taken "does not belong to this resource"'
check "a KafkaAccess for Strimzi's cluster is applied" access web strimzis "kafka: {name: my-cluster, namespace: default}"
untouched() { version web secret/mine && version web kafkaaccess/strimzis && version web secret/app; }
before=$(untouched)
check "a daemon without state starts" eval 'restart_without_state && access web later "$ours" && soon status_says later True'
check "a new daemon changes no Secret, foreign or its own, nor Strimzi's KafkaAccess" same "$before" "$(untouched)"
check "the KafkaAccess for Strimzi's cluster has no status and no Secret" eval 'prints true query web kafkaaccess/strimzis ".status == null" && is_gone strimzis'

check "the copied Secret is deleted if the consent ended while the daemon was down" eval 'daemon_down && consent - && access web moved "$ours, $ann" &&
        strimzis_secret moved && restart_without_state && soon is_gone app'
check "without consent the Access Operator's Secret stays" eval 'soon status_says moved NotShared && prints old value web moved password'
check "with consent the Access Operator's Secret is taken over" eval 'consent =web && soon is_copied moved && soon status_says moved True'

# --- selectors choose the cluster, and the resources that name it follow

daemon_config "$KUBECONFIG" "selector: team=a, namespace_selector: team=a"
check "a daemon with selectors keeps the Secret of a selected cluster" eval 'soon is_copied app && before=$(version web secret/app) &&
        kubectl -n kafka label kafka c team=a && kubectl label namespace kafka web team=a && restart_without_state &&
        access web first "$ours" && soon status_says first True && prints "$before" version web secret/app'
is_left() { is_absent millctl get -n web kafkaaccess app; }
for object in kafka/c namespace/kafka; do
        check "the daemon leaves the Secret alone once $object is not selected" eval 'kubectl -n kafka label $object team- && soon is_left &&
                access web "new-${object%/*}" "$ours" && prints "$before" version web secret/app'
        check "the daemon serves a new KafkaAccess when $object is selected again" eval 'kubectl -n kafka label $object team=a && soon status_says "new-${object%/*}" True &&
                prints "$before" version web secret/app'
done

# --- removals

check "a renamed Secret leaves no copy" eval 'access web app "$ours, $ann, secretName: other" && soon is_copied other && soon is_gone app'
check "a deleted KafkaAccess takes its Secret along" eval 'kubectl -n web delete kafkaaccess later taken && soon is_gone later'
check "another user is refused" eval 'kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, spec: {},
        metadata: {name: wrong, namespace: kafka, labels: {strimzi.io/cluster: c}, annotations: {millrace.io/username: \"*\"}}}" &&
        soon prints InvalidResource query kafka kafkauser/wrong ".status.conditions[] | select(.type == \"Ready\").reason"'
# Kafka does not run here, so the finalizer would stay.
check "a deleted user takes its copies along, although another user is refused" eval 'remove -n kafka kafkauser ann && { kubectl -n kafka patch kafkauser ann --type=merge \
        -p "{\"metadata\": {\"finalizers\": null}}" || true; } && soon is_gone other && soon is_gone moved'
check "the foreign Secret is still there" prints mine value web mine password
