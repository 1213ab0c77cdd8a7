#!/bin/bash
# (l) A roll of three large brokers under load, against a careful roll by hand with Kafka's own defaults.
. "$(dirname "$0")/../stack/large.sh"

daemon_ticks() { h1 cat "/proc/$(property millraced MainPID)/stat" | awk '{print $14 + $15}'; }
roll_by_daemon() { roll_brokers && prints 0 load unpreferred; }

# Kafka's own loggers and threads, and no class-data archive.
use_defaults() { # HOST
        on "$1" sh -ec 'cd /etc/millrace/nodes/*-brokers-*
                sed -i "/^num.recovery.threads/d; /^num.replica.fetchers/d" server.properties
                sed -i "/^logger.request/!s/level=WARN/level=INFO/" log4j2.properties
                rm /var/lib/millrace-dist/archives/*.jsa'
}

# The load's client asks and elects. Kafka's tools would start a JVM each time, which is slower.
roll_by_hand() {
        local name
        for name in h1 h2 h3; do
                on "$name" systemctl restart "$(broker_on "$name")" && wait_for 300 "the replicas" slowly prints 0 load lagging &&
                        wait_for 300 "the leaders" slowly eval 'load elect && prints 0 load unpreferred' || return
        done
}

large_up
under_load "the warm-up" sleep 30
ticks=$(daemon_ticks)
under_load "the daemon's roll" roll_by_daemon
by_daemon=("$took" "$slowest" $(($(daemon_ticks) - ticks)))
h1 systemctl stop millraced
must "the brokers get Kafka's defaults" eval 'use_defaults h1 && use_defaults h2 && use_defaults h3'
under_load "the second warm-up" sleep 30
under_load "the roll by hand" roll_by_hand
(
        . "$(dirname "$0")/lib.sh"
        figure_against "(l) roll of three large brokers" "${by_daemon[0]}" s "$took" 0.8 0
        figure_against "(l) its slowest write" "${by_daemon[1]}" s "$slowest" 1 0
        # A tick is a hundredth of a second.
        figure "(l) the daemon's CPU during it" "$(rate "${by_daemon[2]}" "${by_daemon[0]}")" % 2
        told "(l) the roll by hand" "$took" s
        told "(l) the slowest write by hand" "$slowest" s
)
