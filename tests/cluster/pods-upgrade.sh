# An upgrade of the installed daemon from $MILLRACE_UPGRADE_FROM restarts no pod. The daemon has no state of its own here: the new one
# knows only what the old one left in the API server.
earlier=$("$(dirname "$0")/../stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier release # SKIP it needs a full clone" && exit 0 ;;
*) echo "not ok - the earlier release builds" && exit 1 ;;
esac
. "$(dirname "$0")/../worlds/installed.sh"
. "$(dirname "$0")/../stack/upgrade-applications.sh"

nodes_up 1 3.9.1 4.3.1 4.3.2

install_earlier() {
        MILLRACE_BUILD=$earlier/build/package/meson "$earlier/packaging/container/assemble" --name localhost/millrace/millraced:earlier \
                --output "$scratch/earlier.tar" daemon && "$kube/nodes" load "$MILLRACE_STACK" "$scratch/earlier.tar" &&
                MILLRACE_REPOSITORY=$earlier daemon_config && sed -i 's/\btest\b/earlier/' "$scratch/overlay/kustomization.yaml" && daemon_up
}
client() { resolver_write && with_etc "$scratch/resolv.conf" "$@"; }
is_alone() { same 1 "$(in_millrace get pods --no-headers | wc -l)"; }
upgrade() {
        cp -r "$MILLRACE_REPOSITORY/packaging/kubernetes" "$scratch/packaging/" &&
                sed -i 's/\bearlier\b/test/' "$scratch/overlay/kustomization.yaml" && daemon_up && wait_for 60 "the old daemon to end" is_alone
}
restart_daemon() { in_millrace delete pod -l app.kubernetes.io/name=millrace && wait_for 60 "the deployment" is_up; }

# One cluster with ZooKeeper. One with a separate controller, a broker-only option, a Service per broker and no version.
spec_make() {
        sed -E 's/(replicas|factor|isr): [23]/\1: 1/' "$specs/zookeeper.yaml" | with_logins 9095
        echo ---
        sed -E -e 's/(replicas|factor): [23]/\1: 1/; s/my-cluster/other/; s/my-user/other-user/; /^    version:/d' \
                -e 's/^    config:/    - {name: each, port: 9094, type: cluster-ip, tls: false}\n&\n      group.initial.rebalance.delay.ms: 0/' \
                "$specs/kraft-dedicated.yaml" | with_logins 9095
}
version_of() { sed -n "s/^  version: '\(.*\)',/\1/p" "$1/meson.build" | head -n 1; } # SOURCES
are_managed_by() { # SOURCES
        kubectl get kafka -o json | jq -e --arg version "$(version_of "$1")" '[.items[].status |
                .operatorLastSuccessfulVersion == $version and any(.conditions[]; .type == "Ready" and .status == "True")] == [true, true]' &&
                lacks -vxE '#.*|Nothing to do\.|' -- eval 'millctl plan 2>&1'
}
ours() { kubectl get "$1" -l app.kubernetes.io/managed-by=millrace -o json | jq -r ".items[] | $2"; } # KINDS EXPRESSION
processes() { ours pods '"\(.metadata.name) \(.metadata.uid) \(.metadata.deletionTimestamp) \(.status.containerStatuses[].containerID)"'; }
certificates() { ours secrets '.data | to_entries[] | select(.key | endswith(".crt")).value' | sha256sum; }

check "the earlier release is installed" install_earlier || bail "there is nothing to upgrade from"
spec_make >"$spec"
check "two clusters are applied" kubectl apply -f "$spec"
check "both clusters become ready under the earlier release" wait_for 150 "the clusters" are_managed_by "$earlier" || bail "the earlier release runs no clusters"
check "four pods are ready under the earlier release" are_ready 4
applications_before_upgrade
before=$(processes) issued=$(certificates)

check "the daemon is upgraded to this version" upgrade
check "the upgraded daemon takes over both clusters" wait_for 60 "the clusters" are_managed_by "$MILLRACE_REPOSITORY"
check "the upgrade has restarted no pod" same "$before" "$(processes)" || daemon_log | grep -i restart | cut -c1-400
check "the upgrade has changed no certificate" same "$issued" "$(certificates)"
check "no step of the upgraded daemon failed" has_not_failed
check "every object names its owner" same "Kafka/default/my-cluster Kafka/default/other" \
        "$(ours sts,pvc,svc,cm,pdb,networkpolicy,sa '.metadata.annotations["millrace.io/resource"]' | sort -u | xargs)"
check "messages pass with ZooKeeper" passes in_clients $bootstrap:9092 demo ""
check "messages pass with KRaft" passes in_clients other-kafka-bootstrap:9092 demo ""

check "the new daemon restarts" restart_daemon
check "the restarted daemon has nothing to do" wait_for 60 "the clusters" are_managed_by "$MILLRACE_REPOSITORY"
check "the daemon's restart has restarted no pod" same "$before" "$(processes)"
applications_after_upgrade

check "a static option restarts the broker" replaced pod/my-cluster-kafka-0-0 \
        kubectl patch kafka.v1beta2.kafka.strimzi.io my-cluster --type=merge -p '{"spec":{"kafka":{"config":{"queued.max.requests":400}}}}'
check "the cluster settles after the broker's restart" settled
check "the daemon stops cleanly" daemon_down
