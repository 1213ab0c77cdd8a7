#!/bin/bash
# With ZooKeeper, and certificates that live for two minutes: see certificates.sh.
# alone: on a busy machine, a roll takes longer than the certificates live
MILLRACE_CERTIFICATES=with_short_lives exec "$(dirname "$0")/certificates.sh"
