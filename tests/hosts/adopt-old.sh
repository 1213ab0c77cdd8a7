#!/bin/bash
# Kafka 3.7 with a static quorum is adopted after a failed attempt. It gets another broker, is secured, and ends on Kafka 4.
# patience: 3600
MILLRACE_STACK=${MILLRACE_STACK:-adopt-old} MILLRACE_STAGES=${MILLRACE_STAGES:-build load inspect failure adopt finish grow secure shrink upgrade end} \
        RELEASE=3.7.2 exec "$(dirname "$0")/adopt.sh"
