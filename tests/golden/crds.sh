#!/bin/bash
# packaging/kubernetes/crds is what the field tables say. To write it anew: MILLRACE_UPDATE_GOLDEN=1.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build
crds=packaging/kubernetes/crds

for kind in kafka kafkanodepool kafkatopic kafkauser kafkaconnect kafkaconnector kafkamirrormaker2 kafkamirrormaker kafkabridge kafkarebalance kafkaaccess; do
        file=$crds/${kind}s.kafka.strimzi.io.yaml
        [ $kind != kafkaaccess ] || file=$crds/kafkaaccesses.access.strimzi.io.yaml
        [ -z "${MILLRACE_UPDATE_GOLDEN:-}" ] || { mkdir -p "$crds"; "$build/millctl" crd "$kind" >"$file"; }
        verdict "the CRD of $kind matches the field tables" "$("$build/millctl" crd "$kind" 2>&1 | diff -u "$file" - 2>&1 | head -n 20)"
done
verdict "there are as many CRD files as kinds" "$(diff <("$build/millctl" crd | grep -c '^kind: CustomResourceDefinition') <(ls "$crds"/*.yaml | wc -l))"
