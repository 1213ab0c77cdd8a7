#!/bin/bash
# The alerts fire when they should, by promtool. A real Prometheus gives our pods the labels that Strimzi's dashboards ask for.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

folder=packaging/kubernetes/monitoring
programs=$(tests/stack/prometheus 2>"$scratch/fetch") || { cat "$scratch/fetch" >&2 && exit 1; }
export PATH=$programs:$PATH
run() { errors_of /usr/bin/python3 tests/golden/monitoring.py "$1" "$(realpath "$build")" "$scratch"; }

verdict "each alert fires on its fault, names it, and is silent before" "$(run alerts)"
verdict "the PodMonitor gives Strimzi's labels to Kafka, ZooKeeper, Connect and the bridge" "$(run labels)"
sed -n 's/^##* //p' packaging/doc/troubleshooting.md | tr 'A-Z ' 'a-z-' | tr -d ",'" >"$scratch/sections"
verdict "each alert links to a section of the troubleshooting page" \
        "$(sed -n 's/.*runbook_url: .*#//p' "$folder/rules.yaml" | grep -vxFf "$scratch/sections")"
verdict "the rules and the dashboard use only metrics of the daemon" "$(
        grep -ohP '\b(millrace|strimzi)_(?!io_)\w+' "$folder"/{rules.yaml,dashboard.json} |
                grep -vxFf <(grep -rohP '(millrace|strimzi)_\w+' daemon/engine daemon/kafka/view daemon/site.c)
)"
