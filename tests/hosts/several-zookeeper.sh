#!/bin/bash
# A cluster with ZooKeeper on several hosts, under load: each host loses its power, network, disk and clock; hosts come and go.
# patience: 5400
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

# A test host has a disk of 4 GiB.
sed s/10Gi/1Gi/ "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" >"$spec"
scenario_all
