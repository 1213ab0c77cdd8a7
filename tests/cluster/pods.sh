#!/bin/bash
# The cluster that "millctl init" prints runs in real pods. The daemon is a pod of its own image, with the rights of its installation.
# MILLRACE_KUBERNETES=1.37 runs this on another Kubernetes, which it compiles the first time.
# level: ci
export KAFKA_VERSION=4.3.2
. "$(dirname "$0")/../worlds/installed.sh"
. "$worlds/../stack/pages.sh"

plugin() { "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" "$@"; }
each() { kubectl get "$1" -l app.kubernetes.io/managed-by=millrace -o json | jq -r ".items[] | $2" | sort | uniq -c | xargs; } # KIND FILTER
may() { kubectl auth can-i "$@" --as=system:serviceaccount:millrace:millrace; }
daemon_pod() { in_millrace get pods -o name; }

# What is copied, and the libraries that Containerfile.daemon asks for by name. The base has what these need in turn.
image_bytes() {
        local name
        awk '/COPY/ {print $3 * 1e6}' "$scratch/sizes"
        for name in jansson archive curl microhttpd rdkafka yaml-0 crypto ssl sqlite3 systemd pcre2-8 unistring; do
                stat -L -c %s "$(ldconfig -p | sed -n "s|^\tlib$name\.so.* => ||p" | head -n 1)"
        done
}
is_image_small() { image_bytes | awk '{n += $1} END {print n / 1e6 " MB"; exit NR < 13 || n > 40e6}'; }

as_shop() { kafka_tool "org.apache.kafka.tools.$1" --command-config "$scratch/shop/client.properties" "${@:2}"; } # CLASS ARGUMENT...
shop_writes() { seq 100 | as_shop ConsoleProducer --topic orders; }
shop_reads() { as_shop consumer.ConsoleConsumer --topic orders --group "$1" --from-beginning --max-messages 100 --timeout-ms 120000; } # GROUP
admitted_pods() {
        kubectl get networkpolicy my-cluster-network-policy-kafka -o json | jq -r '[.spec.ingress[].from[]? | select(.namespaceSelector)][0] |
                "-n \(.namespaceSelector.matchLabels[]) -l \(.podSelector.matchLabels | to_entries | map("\(.key)=\(.value)") | join(","))"' |
                xargs kubectl get pods -o name
}

world_up
[ -z "${MILLRACE_KUBERNETES:-}" ] || check "the API server is of $MILLRACE_KUBERNETES" says "\"v$MILLRACE_KUBERNETES." kubectl get --raw /version
check "the daemon's image has at most 40 MB beyond its base" is_image_small

must "the spec of millctl init is applied" apply tiny_example kubernetes
must "the cluster, its topic and its user become ready" plugin wait kafka/my-cluster kafkatopic/orders kafkauser/shop --timeout 15m
check "the cluster settles" settled
check "six StatefulSets have a ready pod and the headless Service" prints "6 1 my-cluster-kafka-brokers" each statefulsets '"\(.status.readyReplicas) \(.spec.serviceName)"'
check "each node has a bound claim" prints "6 Bound" each pvc .status.phase
check "the cluster's NetworkPolicy admits the daemon's pod" same "$(daemon_pod)" "$(admitted_pods)"

find_bootstrap
must "client-config writes the user's files" plugin client-config shop --dir "$scratch/shop"
check "the user writes with TLS and its password" shop_writes

before=$(processes)
check "the daemon has logged its steps" says "$step_entry" daemon_entries
check "no step has failed" has_not_failed
check "the daemon has missed no right" lacks forbidden -- daemon_entries
check "the daemon may not run commands in pods" same no "$(may create pods --subresource=exec)"
check "the daemon has never crashed" daemon_never_crashed
must "the daemon's pod is replaced" kill_daemon
check "the new daemon finds the cluster settled" eval 'wait_for 60 "its first pass" says "The first pass over" daemon_log && settled'
# A budget closes while a node answers too slowly.
check "the new daemon has applied no step" lacks -P "^(?!.*update podDisruptionBudget).*$step_entry" -- daemon_entries
check "the new daemon has restarted no node" still_run "$before"

check "the user reads its messages" same "$(seq 100)" "$(shop_reads shop | sort -n)"
check "the ACLs refuse the user another group" says GroupAuthorizationException shop_reads other
check "the daemon is uninstalled" daemon_down
check "the nodes outlast the daemon" still_run "$before"
