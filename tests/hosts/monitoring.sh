#!/bin/bash
# Debian's Prometheus, with the shipped configuration and rules, finds real brokers on three hosts by discovery. Every query of
# the dashboard returns data. A killed broker fires an alert that names it, and a lost host shows in the metrics.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"

shipped=/usr/share/millrace/monitoring
cluster() {
        cat <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: metrics}
data:
  rules: |
    includeObjectNames: ["kafka.server:type=ReplicaManager,name=LeaderCount"]
    rules: [{pattern: ".*Value", name: kafka_server_replicamanager_leadercount}]
END
        cluster_combined 3 "metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: metrics, key: rules}}}"
        resource KafkaTopic strict "partitions: 2, replicas: 3, config: {min.insync.replicas: 3}"
        resource KafkaTopic spare "partitions: 4, replicas: 3, config: {min.insync.replicas: 2}"
        resource KafkaTopic single "partitions: 3, replicas: 1, config: {min.insync.replicas: 1}"
}
prometheus_start() {
        cp "$programs/prometheus" "$(root_of h1)/usr/local/bin/" &&
                { echo 'global: {scrape_interval: 4s, evaluation_interval: 4s}' && h1 cat $shipped/prometheus.yaml; } >"$(root_of h1)/etc/prometheus.yaml" &&
                h1 systemd-run -q -u scraper /usr/local/bin/prometheus --config.file /etc/prometheus.yaml \
                        --storage.tsdb.path /var/tmp/prometheus --web.listen-address 127.0.0.1:9900
}
query() { h1 curl -sf http://127.0.0.1:9900/api/v1/query --data-urlencode "query=$1" | jq -e '.data.result[]'; }
comes_true() { wait_for 120 "$1" query "$1"; } # QUERY
dashboard_has_data() {
        local queries one
        mapfile -t queries < <(h1 cat $shipped/dashboard.json | jq -r '.panels[].targets[].expr,
                (.templating.list[].query | capture("label_values\\((?<series>.*), (?<name>\\w+)\\)") | "count by (\(.name)) (\(.series))")' |
                sed 's/\$namespace/default/g; s/\$cluster/my-cluster/g')
        [ ${#queries[@]} -gt 20 ] || return
        for one in "${queries[@]}"; do comes_true "$one" || return; done
}
fires() { h1 curl -sf http://127.0.0.1:9900/api/v1/alerts | jq -r '.data.alerts[] | select(.state == "firing") | .annotations.summary' | contains "$1"; }
# Kafka decides how many partitions of the topic "single" are on the lost host.
counts_partitions() {
        local n
        n=$(h1 kcat -L -J -m 20 -b h1:9092 | jq '[.topics[].partitions[] | select(.leader == -1)] | length') &&
                query "millrace_partitions == 9 and millrace_partitions_offline == $n and
                        millrace_partitions_under_replicated == 6 + $n and millrace_partitions_under_min_isr == 2 + $n"
}
# Strimzi's name for the expiry ends in an abbreviated unit.
# promtool's status 3 means that it has findings.
format_problems() { api /metrics | { "$programs/promtool" check metrics 2>&1 || [ $? = 3 ]; } | matching -v '^strimzi_certificate.*abbreviated units'; }

programs=$("$MILLRACE_REPOSITORY/tests/stack/prometheus") || bail "there is no Prometheus"
hosts_fresh h1 h2 h3
printf 'http: {address: 127.0.0.1, port: 8085}\n' >>"$(root_of h1)/etc/millrace/millraced.yaml"
check "the daemon restarts with its TCP port" h1 systemctl restart millraced
must "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
must "the cluster is applied" apply cluster
must "the cluster becomes ready" settled 400
check "Prometheus starts" prometheus_start
check "the topics exist" ctl wait kafkatopic strict spare single --timeout 120s
check "a backup is made" h1 sh -c 'echo a-long-passphrase-for-tests >/root/pass && chmod 600 /root/pass &&
        millctl backup /root/backup --passphrase-file /root/pass'
check "promtool accepts the daemon's metrics" prints_nothing format_problems
must "one job scrapes a node on each host" comes_true 'count(count by (node_name) (up{job="millrace-nodes"} == 1)) == 3'
check "the nodes' series have the labels of Strimzi's queries" comes_true 'count(kafka_server_replicamanager_leadercount{namespace="default",
        strimzi_io_cluster="my-cluster", strimzi_io_kind="Kafka", strimzi_io_name="my-cluster-kafka", container="kafka",
        kubernetes_pod_name=~"my-cluster-dual-[012]"}) == 3'
check "every query of the dashboard returns data" dashboard_has_data
check "describe shows the disk usage of each node" wait_for 360 "the next measurement" eval 'own describe | jq -e "all(.nodes[].storage[0]; .used > 0 and .capacity > .available)"'
check "all three brokers report the size and free space of their file systems" \
        eval 'own record | jq -e "[.. | .space? | objects | .[] | objects | .[] | select(.size > .free)] | length == 3"'
check "the page that the alerts link to is installed" h1 test -e /usr/share/doc/millrace/manual/troubleshooting.md
check "no alert fires for a healthy cluster" query 'absent(ALERTS{alertstate="firing"})'

victim=$(own describe | jq -r '.nodes[] | select(.host == "h3") | .name')
check "a broker is killed" on h3 systemctl kill -s KILL "kafka@$victim"
check "an alert fires and names the killed broker" wait_for 120 "the alert" fires "Node $victim of Kafka default/my-cluster exited"
host crash h3
check "MillraceHostDown is raised for the crashed host" comes_true 'ALERTS{alertname="MillraceHostDown", host="h3"}'
check "MillraceNodeDown is raised for the node on the crashed host" comes_true "ALERTS{alertname=\"MillraceNodeDown\", node=\"$victim\"}"
check "MillraceScrapeFailed is raised for the node on the crashed host" comes_true "ALERTS{alertname=\"MillraceScrapeFailed\", node=\"$victim\"}"
check "the counts of partitions agree with kcat" wait_for 120 "the counts" counts_partitions
