#!/bin/bash
# A cluster with KRaft on several hosts, under load: each host loses its power, network, disk and clock; hosts come and go.
# patience: 5400
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" "$spec"
scenario_all
