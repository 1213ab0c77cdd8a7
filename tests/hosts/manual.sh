#!/bin/bash
# Follows install.md on a host that has only the package and Kafka, up to a client with a password.
export MILLRACE_VERSIONS=4.3.2 MILLRACE_START=no
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/pages.sh"

world_up
set_up "Kafka's scripts" kafka_scripts "$(root_of h1)/usr/local/bin"
follow_page first-host "$(root_of h1)/root" install \
        "$MILLRACE_REPOSITORY/tests/stack/host" exec h1 env -C /root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash -c || exit
check "the page's command deletes the trial cluster" eval 'h1 millctl delete -f /root/kafka.yaml && is_absent h1 millctl get kafka my-cluster'
