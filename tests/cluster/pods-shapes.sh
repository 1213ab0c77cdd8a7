#!/bin/bash
# More shapes than those of tests/cluster/pods.sh: Kafka 3.9 with ZooKeeper, and controllers apart from brokers; and an image that is laid
# out as Strimzi's are. The daemon is a pod of its own image, from its manifests.
. "$(dirname "$0")/../worlds/installed.sh"

nodes_up 1 3.9.1 3.9.2 4.3.1 strimzi-4.3.1

check "the daemon's settings are written" daemon_config
check "the daemon starts" daemon_up

becomes_ready "zookeeper" "$specs/zookeeper.yaml" 6
check "zookeeper: the client pod has the user's certificate" wait_for 120 "the file" has_file /user/user.crt
check "zookeeper: the client pod has the cluster CA" wait_for 120 "the file" has_file /authority/ca.crt
check "zookeeper: messages are written and read in plain text" passes in_clients $bootstrap:9092 demo ""
check "zookeeper: messages are written and read over mTLS" passes in_clients $bootstrap:9093 demo "$mtls"
cluster_end "zookeeper"

# The first example that comes with Strimzi 0.45, as it is.
becomes_ready "Strimzi's example" "$MILLRACE_REPOSITORY/tests/golden/parity/zk-kafka-persistent.yaml" 6
check "Strimzi's example: the client pod has the new cluster's CA" wait_for 120 "the file" same_authority
check "Strimzi's example: messages are written and read in plain text" passes in_clients $bootstrap:9092 demo ""
check "Strimzi's example: messages are written and read over TLS" passes in_clients $bootstrap:9093 demo "$tls"
cluster_end "Strimzi's example"

becomes_ready "dedicated controllers" "$specs/kraft-dedicated.yaml" 6
check "dedicated controllers: the client pod has the new cluster's CA" wait_for 120 "the file" same_authority
check "dedicated controllers: messages are written and read over mTLS" passes in_clients $bootstrap:9093 demo "$mtls"
cluster_end "dedicated controllers"

sed 's|^    version: 4.3.1|&\n    image: localhost/strimzi/kafka:latest-kafka-4.3.1|' "$specs/kraft-one.yaml" >"$scratch/image.yaml"
becomes_ready "another image" "$scratch/image.yaml" 1
image_of_node() { kubectl get pod my-cluster-dual-role-0-0 -o 'jsonpath={.spec.containers[0].image}'; }
check "another image: the pod runs the image that the spec names" same localhost/strimzi/kafka:latest-kafka-4.3.1 "$(image_of_node)"
check "another image: messages are written and read in plain text" passes in_clients $bootstrap:9092 demo ""
cluster_end "another image"

# All nodes end at once, and some miss their quorum.
ready_in() { same "$2" "$(kubectl -n "$1" get pods --no-headers 2>/dev/null | grep -c ' 1/1 ')"; } # NAMESPACE NUMBER
check "a second namespace is created" kubectl create namespace brief
check "a cluster of three brokers is applied in the second namespace" kubectl -n brief apply -f "$specs/kraft-combined.yaml"
check "the three brokers in the second namespace become ready" wait_for 300 "the pods" ready_in brief 3
check "three running brokers are deleted with their Kafka" kubectl -n brief delete kafka --all --cascade=foreground --timeout=100s
check "their namespace is then deleted within 100 seconds" kubectl delete namespace brief --timeout=100s
check "the daemon has never restarted, and is uninstalled" daemon_down
