#!/bin/bash
# The control host of the last release is upgraded first. It manages the other hosts until millctl host upgrade, and no node restarts.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$worlds/../stack/upgrades.sh"

has_package() { is "host/$1" .status.version "$(version_of "$2")"; } # HOST SOURCES

earlier_build
earlier_on_hosts world_up
cluster_up combined 3
must "the load starts" eval 'new_topic load 3 3 && load_start load'
before=$(processes)
must "this version is installed on the control host" upgrade_host
check "another host keeps its package" wait_for 30 "the daemon" has_package h2 "$earlier"
check "the cluster settles beside the older hosts" settles
check "an older host cannot be replaced as a lost one" refuses "is not lost" ctl host replace h2 root@h3 --lose-data
check "the new daemon is killed before the other hosts are upgraded" kill_daemon
check "the load goes on beside the older hosts" load_goes_on
check "millctl host upgrade upgrades the other hosts" wait_for 30 "the daemon" ctl host upgrade
check "another host has this version" wait_for 60 "the host" has_package h2 "$MILLRACE_REPOSITORY"
check "the cluster settles after the upgrade of all hosts" settles
check "no node has restarted" still_run "$before"
load_stop
