#!/bin/bash
# The table of annotations has every key that the code or the manual uses, and explain and the warnings follow it.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build
millctl() { "$build/millctl" "$@"; }

# Labels, finalizers and other names with the same prefixes.
others='millrace.io/(v1|adding|caught-up|closed|imported|cluster-scoped|user|record|millraced|roll)
strimzi.io/(cluster|kind|name|component-type|pod-name|pool-name|broker-role|controller-role|controller|revision|crd-install|topic-operator)'
keys_in() { # FILE...
        grep -ohP '(?<![\w.])(millrace|strimzi)(\\\\)?\.io/[\w-]*\w' "$@" | tr -d '\134' | sort -u | grep -vxE "$others"
}
millctl explain annotations -o markdown | grep -oP '^\| `\K[^`:]+' | sort >"$scratch/rows"
mapfile -t code < <(sources | grep -vE '/(annotation-rows|core-annotations)\.c$')
verdict "the table of annotations has every key that the code uses" "$(keys_in "${code[@]}" | comm -23 - "$scratch/rows")"
verdict "the table of annotations has every key that the manual names" \
        "$(keys_in packaging/doc/*.md packaging/man/* | grep ^millrace | comm -23 - "$scratch/rows")"
verdict "no key has two rows in the table of annotations" "$(uniq -d "$scratch/rows")"
echo 'f("millrace.io/new", "kafka.strimzi.io/v1");' >"$scratch/new.c"
verdict "the search for annotation keys finds a new key in a source" "$(diff <(echo millrace.io/new) <(keys_in "$scratch/new.c"))"
verdict "the key that pauses a procedure is written once" \
        "$(grep -n 'millrace\.io/procedure' "${code[@]}" | grep -v '^daemon/sdk/annotation.h:')"

says() { # NAME TEXT ARGUMENT...
        local output
        output=$(millctl "${@:3}" 2>&1)
        verdict "$1" "$([[ $output == *"$2"* ]] || echo "$output")"
}
says "explain shows one annotation" "on: Kafka, KafkaTopic" explain millrace.io/replication-throttle
says "explain corrects a misspelled annotation key" "did you mean millrace.io/procedure?" explain millrace.io/procedur
says "explain lists the annotations of a kind" millrace.io/username explain kafkauser.metadata.annotations
verdict "explain does not list a topic's annotation for a KafkaUser" "$(millctl explain kafkauser.metadata.annotations | grep topic-id)"

plan() { # ANNOTATIONS [LABEL]: the warnings about a rebalance with them
        printf '%s\n' "apiVersion: kafka.strimzi.io/v1" "kind: KafkaRebalance" "spec: {}" \
                "metadata: {name: r, annotations: {$1}, labels: {strimzi.io/cluster: c${2:+, $2}}}" |
                cat tests/specs/kraft-one.yaml <(echo ---) - >"$scratch/r.yaml"
        millctl plan --platform rhel-baremetal -f "$scratch/r.yaml" >"$scratch/plan" 2>&1 || echo "it is refused"
        grep -o 'metadata\..*' "$scratch/plan"
}
warns() { verdict "$1" "$(diff <(echo "$3") <(plan "$2" "${4:-}"))"; } # NAME ANNOTATIONS WARNING [LABEL]
warns "a misplaced key gets a warning with its kinds" "millrace.io/replication-throttle: 5Mi" \
        'metadata.annotations["millrace.io/replication-throttle"]: has no effect on a KafkaRebalance; set it on: Kafka, KafkaTopic'
warns "a misspelled key gets a warning with the right one" "millrace.io/scaledown: manual" \
        'metadata.annotations["millrace.io/scaledown"]: is unknown and has no effect; write millrace.io/scale-down on: Kafka'
warns "a key of Strimzi with our prefix gets a warning" "millrace.io/pause-reconciliation: 'true'" \
        'metadata.annotations["millrace.io/pause-reconciliation"]: is unknown and has no effect; write strimzi.io/pause-reconciliation'
warns "our key with Strimzi's prefix gets a warning" "strimzi.io/procedure: pause" \
        'metadata.annotations["strimzi.io/procedure"]: is unknown and has no effect; write millrace.io/procedure on: Kafka, KafkaBridge, KafkaConnect, KafkaMirrorMaker, KafkaMirrorMaker2'
warns "a misspelled prefix gets a warning" "milrace.io/procedure: pause" \
        'metadata.annotations["milrace.io/procedure"]: is unknown and has no effect; write millrace.io/procedure on: Kafka, KafkaBridge, KafkaConnect, KafkaMirrorMaker, KafkaMirrorMaker2'
warns "a misspelled switch of Strimzi gets a warning" "strimzi.io/pause-reconcilation: 'true'" \
        'metadata.annotations["strimzi.io/pause-reconcilation"]: is unknown and has no effect; write strimzi.io/pause-reconciliation'
warns "a switch with a misspelled value gets a warning" "strimzi.io/pause-reconciliation: ture" \
        'metadata.annotations["strimzi.io/pause-reconciliation"]: has no effect with this value; write "true" or "false"'
warns "an unknown key without a close match gets a warning" "millrace.io/colour: red" \
        "metadata.annotations[\"millrace.io/colour\"]: is unknown and has no effect; 'millctl explain annotations' lists the keys"
warns "an annotation among the labels gets a warning" "" \
        'metadata.labels["millrace.io/procedure"]: has no effect as a label; move it below metadata.annotations' "millrace.io/procedure: pause"
verdict "the daemon's own keys and those of other tools get no warning" \
        "$(plan "millrace.io/resource: a, millrace.io/done: b, strimzi.io/other: c, example.com/procedure: d")"

annotated() { # KIND ANNOTATION: prints the name of a file with that cluster
        sed "/^kind: $1\$/,/^spec:/ s|^metadata:\$|&\n  annotations: {$2}|" etc/examples/kraft-single-node.yaml >"$scratch/annotated.yaml"
        echo "$scratch/annotated.yaml"
}
says "hosts say that they enlarge no volume" "a host does not enlarge its disks" \
        plan --platform rhel-baremetal -f "$(annotated KafkaNodePool 'millrace.io/max-volume-size: 1Ti')"
says "a limit of volumes without a unit is refused" "write one such as 500Gi" \
        plan --platform kubernetes -f "$(annotated KafkaNodePool 'millrace.io/max-volume-size: "500"')"
says "a misspelled remedy is refused" 'there is no remedy "slow-producer"' \
        plan --platform kubernetes -f "$(annotated Kafka 'millrace.io/disabled-remedies: slow-producer')"
