#!/bin/bash
# What the platforms make of every spec is accepted by a real API server, with strict validation of fields. Specs of golden/parity
# may be refused on paper already, with their place, where explained.tsv there says why.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
check "the third-party CRDs for routing and builds are established" established $(third_party_crds routing builds)

# Why a spec is refused on paper; fails when it is not.
refusal() { # PLATFORM FILE
        ! millctl plan --platform "$1" -f "$2" -o manifests 2>"$scratch/refused" >"$scratch/plan" && grep -F "$2" "$scratch/refused"
}

is_explained() { # REFUSAL
        local pattern
        while IFS= read -r pattern; do
                [[ "a refused = objects → $1" != $pattern ]] || return 0
        done < <(sed -n 's/^!\t\(.*\)\t.*/\1/p' "$MILLRACE_REPOSITORY/tests/golden/parity/explained.tsv")
        return 1
}

lowered() { millctl plan --platform "$1" -f "$2" -o manifests >"$3"; } # PLATFORM FILE MANIFESTS

mkdir "$scratch/manifests"
for file in $(specs); do
        for platform in kubernetes openshift; do
                spec="$(basename "$(dirname "$file")")-$(basename "$file" .yaml)-on-$platform"
                if [[ $file == */parity/* ]] && why=$(refusal "$platform" "$file"); then
                        check "$spec is refused for a reason that explained.tsv lists" is_explained "$why"
                else
                        check "$spec is rendered as manifests" lowered "$platform" "$file" "$scratch/manifests/$spec"
                fi
        done
done
check_many accepts "$scratch"/manifests/*

sed "s/podManagementPolicy/podManagementPolicies/" "$scratch/manifests/examples-kafka-persistent-on-kubernetes" >"$scratch/wrong"
check "a manifest with a wrong field is refused" eval 'many accepts "$scratch/wrong" | contains podManagementPolicies'
