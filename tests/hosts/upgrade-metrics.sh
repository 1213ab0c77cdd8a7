#!/bin/bash
# The third release had no metrics agent. An upgrade of the control host, and later of the broker's host, restarts nothing. After its
# next restart the broker is scraped, with the agent of the package. The hosts have no network and no extra jars.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"

apply_cluster() {
        ctl apply -f - <<'END'
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: dual, labels: {strimzi.io/cluster: my-cluster}}
spec:
  replicas: 1
  roles: [controller, broker]
  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: 1}}
  storage: {type: persistent-claim, size: 1Gi}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: my-cluster}
spec:
  kafka:
    version: 4.3.1
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
    config: {log.cleaner.dedupe.buffer.size: 4194304}
    metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: metrics, key: rules}}}
END
}
apply_rules() {
        ctl apply -f - <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: metrics}
data:
  rules: |
    includeObjectNames: ["kafka.server:type=ReplicaManager,name=LeaderCount"]
    rules: [{pattern: ".*Value", name: kafka_leaders}]
END
}
upgrade() { cp "$package" "$(root_of h1)/var/tmp/this.deb" && h1 dpkg --force-confold -i /var/tmp/this.deb; }
pid() { on h2 systemctl show --property MainPID --value kafka@my-cluster-dual-0; }
warnings() { ctl get kafka my-cluster -o json | jq -r '.status.conditions[] | select(.reason == "MetricsUnavailable") | .message'; }
warns() { warnings | contains "$1"; }
serves() { h1 curl -sf --noproxy '*' http://h2:9404/metrics | contains "$1"; }

earlier=$(MILLRACE_UPGRADE_FROM=366c17f6 "$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/*.deb) hosts_fresh h1 h2
check "the earlier release adds a host" ctl host add root@h2 || bail "there is no host"
check "the earlier release runs a broker without a metrics agent or its rules" eval 'apply_cluster && settled 400' || bail "there is no cluster"
before=$(pid)
[ "$before" -gt 0 ] || bail "the broker is not on h2"
check "the control host is upgraded" upgrade
check "a warning asks for the upgrade of the broker's host" wait_for 120 "the warning" warns "millctl host upgrade"
check "the cluster is ready after the control host's upgrade" ctl wait kafka/my-cluster --for=condition=Ready
check "the broker's host is upgraded" ctl host upgrade
check "a warning asks for a restart to load the metrics agent" wait_for 120 "the warning" warns "millctl restart"
calm "the cluster is ready after the upgrade of the broker's host"
check "the upgrades of both hosts do not restart the broker" same "$before" "$(pid)"
check "the user restarts the cluster" ctl restart kafka my-cluster
check "the broker serves the metrics of its JVM" wait_for 300 "the agent" serves jvm_memory_used_bytes
check "a warning names the missing ConfigMap with the metrics rules" warns "there is no ConfigMap metrics"
check "the ConfigMap with the metrics rules is applied" apply_rules
check "the broker serves the metric that the rules define" wait_for 300 "the metric" serves kafka_leaders
calm "the cluster is ready with the metrics agent"
check "no warning about metrics is left" prints_nothing warnings
