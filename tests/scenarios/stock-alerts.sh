# A healthy cluster with safe drains fires no stock alert, also after a pod has returned. The budgets keep such a pod meanwhile.
# worlds: pods
# needs: combined 1
# leaves: changed

pod=my-cluster-dual-0-0
evict() { # [QUERY]
        kubectl create --raw "/api/v1/namespaces/default/pods/$pod/eviction${1-}" -f - 2>&1 \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}}"
}
is_kept() { { evict "?dryRun=All" || true; } | contains "disruption budget"; }
is_calm() { wait_for 180 "an open budget" evict "?dryRun=All" && wait_for 30 "the end of all alerts" prints_nothing stock_alerts; }

must "the cluster becomes drainable" status_becomes 'conditions[] | select(.type == "Drainable").status' True 180
check "no stock alert fires on a drainable cluster" is_calm
uid=$(uid_of "pod/$pod")
must "a pod is evicted without the daemon, and its successor runs" eval 'daemon_kill && evict && wait_for 120 "a new pod" is_another "pod/$pod" "$uid" &&
        kubectl wait "pod/$pod" --for=jsonpath={.status.phase}=Running --timeout=180s'
check "the budget keeps the new pod while it starts" is_kept
check "the budget keeps the new pod when it is ready" eval 'kubectl wait "pod/$pod" --for=condition=Ready --timeout=300s && is_kept'
must "the daemon starts again" daemon_up
check "no stock alert fires after the pod has caught up" is_calm
