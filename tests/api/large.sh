#!/bin/bash
# Objects at the size limit neither stop the daemon nor keep it from starting. bench/texts.sh measures them.
# level: ci
. "$(dirname "$0")/lib.sh"

awk 'BEGIN {
        printf "{apiVersion: v1, kind: ConfigMap, metadata: {name: pairs}, data: {a: \""
        for (i = 0; i < 120000; i++) printf "user=u%06d,token=t%06d;", i, i
        print "\"}}" }' >pairs.yaml
# 2 MB of YAML become 6 MB of JSON.
awk 'BEGIN {
        printf "{apiVersion: v1, kind: ConfigMap, metadata: {name: escapes}, data: {a: \""
        for (i = 0; i < 1000000; i++) printf "\\e"
        print "\"}}" }' >escapes.yaml
value() { remotely view get configmap "$1" -o json | jq -r ".data.a | $2"; } # NAME FILTER

check "the daemon starts" start_daemon || bail "no daemon"
set_up "a kubeconfig" millctl kubeconfig view --role view
check "a ConfigMap with 120,000 passwords in one line is accepted" millctl apply -f pairs.yaml
mv escapes.yaml resources/
check "the daemon reads a resource file that is larger than 4 MiB as JSON" wait_for 60 "the file" millctl get configmap escapes
check "the daemon restarts with both large ConfigMaps" eval 'stop_daemon && start_daemon' || bail "no daemon"
check "a viewer gets the long line masked from its first password on" same "user=u000000,token=(masked for the role view)" "$(value pairs .)"
check "the large ConfigMap from the file has its complete value" same 1000000 "$(value escapes length)"
