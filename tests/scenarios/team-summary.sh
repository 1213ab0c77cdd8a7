# Two clusters write their summaries into one ConfigMap of a team, and the last one takes it away. Kafka 4.4 warns of groupOptions.
# worlds: api-server
# needs: nothing
# leaves: changed

cluster() { # NAME RELEASE RULES
        kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $1, labels: {strimzi.io/cluster: $1}},
                spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}}}" &&
                kubectl apply -f - <<<"{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: $1, annotations: {millrace.io/teams: '$3'}},
                        spec: {kafka: {version: $2, authorization: {type: simple}, listeners: [$plain_listener]}}}"
}
messages() { kubectl get kafka "$1" -o 'jsonpath={.status.conditions[*].message}'; } # CLUSTER
summary() { kubectl get -n "$1" configmap millrace-team -o json; }                   # NAMESPACE
has_keys() { same "$2" "$(summary "$1" | jq -r '.data | keys | map(sub(".*\\."; "")) | join(" ")')"; } # NAMESPACE CLUSTERS

must "a team has its namespace" kubectl create namespace shop
must "two clusters accept the team" eval 'cluster new 4.4.0 "{shop: {groupOptions: true}, late: {}}" &&
        cluster old 4.3.2 "{shop: {groupOptions: true, maxUsers: 7}}"'
check "the team's ConfigMap has both summaries" soon has_keys shop "new old"
check "a summary has the team's limits" says "maxUsers: 7" summary shop
check "Kafka 4.4 warns of the options of groups" soon says "dead letters, and these teams may set them: shop;" messages new
check "Kafka 4.3 does not warn of them" lacks "dead letters" -- messages old
check "the daemon says which ConfigMap it cannot write" soon says "Cannot write the ConfigMap late/millrace-team" daemon_log
must "the second team gets its namespace" kubectl create namespace late

must "an entry is removed while the daemon is away" eval 'daemon_kill && cluster old 4.3.2 "{late: {}}" && daemon_up'
check "only that cluster's summary goes" soon has_keys shop new
check "the second team has its summaries" soon has_keys late "new old"
must "a cluster is deleted" kubectl delete --timeout 2m kafka/new kafkanodepool/new
check "the ConfigMap goes with its last summary" soon is_absent summary shop
check "a ConfigMap with another summary stays" soon has_keys late old
