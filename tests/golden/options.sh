#!/bin/bash
# The table of Kafka's options is what the releases at hand say, one of each line of them; stack/distribution gets them.
# level: ci
. "$(dirname "$0")/../lint/tap.sh"

verdict "a Java compiler is installed" "$(errors_of packaging/dependencies nodes)"
verdict "the Kafka distributions are assembled" "$(errors_of tests/stack/distribution 3.9.1 4.3.1)"
verdict "the table of broker and topic options matches Kafka's own" "$(tests/stack/options.py | head -n 20)"
