#!/bin/bash
# One KRaft cluster on three fresh hosts, under load: a host is drained, loses its power, and is replaced.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

cp "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" "$spec"
hosts_fresh h1 h2 h3
scenario_first_commands
check "a producer starts" load_begin h1 h2 h3
scenario_drain_without_room h3
scenario_replace h2 h4 h3
scenario_lost_host_returns h2
host down h2
host_fresh h2
check "a new machine gets the name of the lost host" ctl host add root@h2
check "a new machine with the lost host's name is Online, not replaced" host_is h2 Online
load_end
