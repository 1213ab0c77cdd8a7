#!/bin/bash
# One broker of Kafka 3.4 with a standalone ZooKeeper is adopted, and ends on Kafka 4. See adopt-zookeeper.sh.
# patience: 2400
export MILLRACE_STAGES=${MILLRACE_STAGES:-build adopt finish secure upgrade scale acls migrate four}
exec "$(dirname "$0")/adopt-zookeeper.sh" 3.4.1 1
