#!/bin/bash
# An upgrade of the installed daemon from each release restarts no pod, and keeps all that the release has stored. The daemon has no
# state of its own here: the new one knows only what the old one left in the API server. MILLRACE_UPGRADE_FROM names other commits.
# level: gate-kubernetes
# patience: 5400
commits=${MILLRACE_UPGRADE_FROM:-$("$(dirname "$0")/../stack/earlier" --list)}
# The world has no network for these builds. upgrade_from reports a failure.
for commit in $commits; do "$(dirname "$0")/../stack/earlier" "$commit" >/dev/null; done
MILLRACE_VERSIONS="3.9.1 4.3.1 4.3.2 bridge-4.3.1"
. "$(dirname "$0")/../worlds/installed.sh"
. "$worlds/../stack/upgrades.sh"

earlier_installed() {
        MILLRACE_BUILD=$earlier/programs "$earlier/packaging/container/assemble" --name localhost/millrace/millraced:earlier \
                --output "$scratch/earlier.tar" daemon && "$kube/nodes" load "$MILLRACE_STACK" "$scratch/earlier.tar" &&
                rm -rf "$scratch/packaging" && MILLRACE_REPOSITORY=$earlier overlay_write &&
                sed -i 's/\btest\b/earlier/' "$scratch/overlay/kustomization.yaml" && daemon_up && kubectl api-resources
}
earlier_up() {
        machines_up
        must "the earlier release is installed" earlier_installed
}
is_alone() { same 1 "$(in_millrace get pods --no-headers | wc -l)"; }
upgrade() {
        cp -r "$MILLRACE_REPOSITORY/packaging/kubernetes" "$scratch/packaging/" &&
                sed -i 's/\bearlier\b/test/' "$scratch/overlay/kustomization.yaml" && daemon_up && wait_for 60 "the old daemon to end" is_alone
}
owners() {
        kubectl get sts,pvc,svc,cm,pdb,networkpolicy,sa -l app.kubernetes.io/managed-by=millrace -o json |
                jq -r '[.items[].metadata.annotations["millrace.io/resource"]] | unique | join(" ")'
}
upgraded() {
        check "no step of the upgraded daemon has failed" has_not_failed
        check "every object names its owner" \
                prints "Kafka/default/my-cluster Kafka/default/other$(! has_workers || echo " KafkaBridge/default/b KafkaConnect/default/c")" owners
}

for commit in $commits; do
        upgrade_from "$commit"
done
