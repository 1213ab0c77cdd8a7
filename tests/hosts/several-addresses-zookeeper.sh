#!/bin/bash
# As several-addresses.sh, with ZooKeeper.
MILLRACE_VERSIONS=3.9.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/several-addresses.sh"

# A test host has a disk of 4 GiB.
sed s/10Gi/1Gi/ "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" >"$spec"
scenario_addresses 9093
