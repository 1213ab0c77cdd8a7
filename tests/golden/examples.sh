#!/bin/bash
# Strimzi's own examples of Connect, mirrors and the bridge give a plan on every platform. They are not in this repository:
# MILLRACE_STRIMZI_EXAMPLES names folders that hold them, separated by colons.
. "$(dirname "$0")/../lint/tap.sh"

if [ -z "${MILLRACE_STRIMZI_EXAMPLES:-}" ]; then
        echo "ok $((++checks)) - Strimzi's examples # SKIP MILLRACE_STRIMZI_EXAMPLES is not set"
        exit
fi

refusals() { # FILE
        local platform said
        for platform in rhel-baremetal kubernetes openshift; do
                said=$(MILLRACE_PLUGINS=$build "$build/millctl" --socket /nowhere plan --platform "$platform" -f "$1" 2>&1) ||
                        echo "$platform: $(tail -n 3 <<<"$said")"
        done
}

IFS=: read -ra folders <<<"$MILLRACE_STRIMZI_EXAMPLES"
for folder in "${folders[@]}"; do
        mapfile -t files < <(grep -rlE --include='*.yaml' '^kind: Kafka(Connect|Mirror|Bridge)' "$folder" | sort)
        [ ${#files[@]} -gt 0 ] || verdict "$folder has examples of Connect, mirrors or the bridge" "it has no example"
        for file in "${files[@]}"; do
                verdict "$file gives a plan on every platform" "$(refusals "$file")"
        done
done
