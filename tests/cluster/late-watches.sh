#!/bin/bash
# Strimzi wakes up and labels a claim or a Service as its own, while the daemon's watches are late. That label is all that shows the
# second operator, so no write of the daemon may replace it. Other concurrent changes do not fail a write.
# A watch that a proxy breaks each time shows in the log and in /readyz.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
manager=app.kubernetes.io/managed-by

k() { kubectl -n "$ns" "$@"; }
new_cluster() {
        ns=case-$tests_run
        proxy_mode pass && kubectl create namespace "$ns" && k apply -f "$single_node" &&
                wait_for 30 "the node" k get statefulset my-cluster-dual-role-0 && forget_steps
}
label_of() { k get "$object" -o json | jq -r --arg key "$1" '.metadata.labels[$key]'; } # KEY
strimzi_labels() { k label --overwrite "$object" "$manager=strimzi-cluster-operator"; }
change_spec() { k patch kafka my-cluster --type=merge -p "spec: {kafka: {template: {$template: {metadata: {labels: {team: a}}}}}}"; }
has_tried() { recent_log | contains "Strimzi has taken" || prints millrace label_of "$manager"; }
stays_with_strimzi() { wait_for 30 "the daemon's write" has_tried && prints strimzi-cluster-operator label_of "$manager"; }
is_reported() { k get events --field-selector reason=TwoOperators -o name | grep .; }

try() { # WHAT TEMPLATE OBJECT
        local template=$2 object=$3 both="/${3%/*}[?].*watch=true" foreign="%21%3Dmillrace.*watch=true"

        check "Strimzi's label on $1 is not repaired as drift" eval 'new_cluster && proxy_mode hold "$foreign" && strimzi_labels && stays_with_strimzi'
        check "an update does not take $1 from Strimzi" eval 'new_cluster && proxy_mode hold "$both" && strimzi_labels && change_spec && stays_with_strimzi'
        check "Strimzi's label on $1 is reported when the watches catch up" eval 'proxy_mode pass && wait_for 30 "the event" is_reported'
        check "an update of $1 succeeds after a change that the daemon has not seen" eval 'new_cluster && proxy_mode hold "$both" &&
                k label "$object" other=b && change_spec && wait_for 30 "the label" prints a label_of team && prints b label_of other'
}

must "the CRDs are installed" crds_install
must "the daemon starts behind a proxy" eval 'proxy_up "$KUBECONFIG" "$directory/pki" && daemon_config "$scratch/proxy.conf" && daemon_up'
try "a claim" persistentVolumeClaim persistentvolumeclaims/data-0-my-cluster-dual-role-0
try "a Service" bootstrapService services/my-cluster-kafka-bootstrap

readyz() { curl -sS --fail-with-body --unix-socket "$scratch/api.sock" http://localhost/readyz; }
must "the proxy breaks each watch of the topics" eval 'proxy_mode break "kafkatopics.*watch=" && restart_daemon'
check "the daemon logs that the watch makes no progress" wait_for 60 "the message" is_logged "each watch ends at once"
check "the daemon is not ready" soon refuses kafkatopics readyz
check "the daemon is ready once the watch works" eval 'proxy_mode pass && wait_for 90 "the daemon" readyz'
