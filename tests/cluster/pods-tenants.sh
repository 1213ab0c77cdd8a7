#!/bin/bash
# Topics and users in pods, with real clients. The daemon is a pod with the rights of its installation.
# patience: 3000
. "$(dirname "$0")/nodes-lib.sh"
. "$(dirname "$0")/installed-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

nodes_up 1 3.9.1 4.3.1
at=$bootstrap
res() { kubectl "$@"; }
client() { kubectl exec -i clients -- sh -c "$1"; }

# Reads the daemon's port as Prometheus does: from another namespace, by the Service in packaging/kubernetes/monitoring.
scrape() { client "wget -q -O - http://millrace.millrace.svc:8085/metrics"; }
exports() { scrape | grep -xF "$1{namespace=\"default\",strimzi_io_cluster=\"my-cluster\"$2} $3"; } # METRIC LABELS VALUE
lag_is() { wait_for 60 "a lag of $1" exports kafka_consumergroup_lag_sum ',consumergroup="readers",topic="lagging"' "$1"; }
commit() { millctl kafka groups reset "$1" --topic lagging --to "$2" --yes; } # GROUP OFFSET
exporter() { kubectl patch kafka my-cluster --type merge -p "{\"spec\": {\"kafkaExporter\": $1}}"; } # JSON
pods() { kubectl get pods -l strimzi.io/cluster=my-cluster -o 'jsonpath={..uid} {..restartCount}'; }

try_lag() {
        local before
        before=$(pods)
        check "a topic for the lag" put KafkaTopic lagging "partitions: 1, replicas: 1"
        check "it gets messages" client "seq 100 | kcat -P -b $plain -t lagging"
        check "millctl kafka sets offsets from the daemon's pod" eval 'commit readers 40 && commit test-1 40'
        check "the exporter is turned on" exporter '{"groupRegex": "^[a-z]+$"}'
        check "a pod scrapes the lag" lag_is 60
        check "the filter applies" lacks test-1 -- scrape
        check "the metrics follow a commit" eval 'commit readers 90 && lag_is 10'
        check "the exporter is turned off" exporter null
        check "its metrics go" wait_for 30 "their end" eval 'scrape >"$scratch/metrics" && ! grep -e ^kafka_ -e ^millrace_exporter "$scratch/metrics"'
        check "the exporter needs no pod and no restart" same "$before" "$(pods)"
}

check "the settings of the daemon" daemon_config
check "the daemon starts" daemon_up
check "it has a Service for its metrics" in_millrace apply -f "$MILLRACE_REPOSITORY/packaging/kubernetes/monitoring/service.yaml"
for shape in 4.3.1/kraft/dual 3.9.1/zookeeper/kafka 3.9.1/kraft/dual; do
        IFS=/ read -r version quorum tool_pool <<<"$shape"
        tenants_spec "$version" "$quorum" >"$spec"
        check "$version, $quorum: the cluster is ready" eval 'kubectl apply -f "$spec" && settled 300' || bail "there is no cluster"
        try_tenants "$version"
        try_lag
        cluster_end "$version, $quorum"
        check "finalizers do not outlive the cluster" kubectl delete kafkatopics,kafkausers --all --timeout=60s
done
check "the daemon never restarted" daemon_down
