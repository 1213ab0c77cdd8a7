#!/bin/bash
# A KRaft cluster whose nodes have only IPv6 addresses, on hosts with several addresses. Two hosts then get new ones.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/several-addresses.sh"

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" "$spec"
scenario_addresses 9094
