#!/bin/bash
# The cluster of adopt.sh goes back after all nodes have moved. Once it is adopted, it is secured and gets another broker.
# patience: 3600
MILLRACE_STACK=${MILLRACE_STACK:-adopt-later} MILLRACE_STAGES=${MILLRACE_STAGES:-build load inspect adopt undo adopt finish secure grow shrink end} \
        exec "$(dirname "$0")/adopt.sh"
