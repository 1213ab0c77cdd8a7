# What the tests of an adoption from Strimzi share; sourced after strimzi-lib.sh.
annotation() { kubectl get kafka/my-cluster -o json | jq -r --arg key "$1" '.metadata.annotations[$key] // empty'; } # KEY
adoption() { annotation millrace.io/adoption-status | jq -r ".status | $1"; }                                        # FILTER
reaches() { wait_for "${2:-30}" "the phase $1" prints "$1" adoption .procedure.phase || { adoption .conditions && false; }; } # PHASE [SECONDS]
reports() { wait_for "${2:-30}" "'$1'" eval "adoption . | contains '$1'" || { adoption .conditions && false; }; }    # TEXT [SECONDS]
ends() { wait_for "${1:-30}" "the end of the adoption" prints_nothing annotation millrace.io/adoption-status; }      # [SECONDS]
set_pause() { kubectl annotate kafka my-cluster "strimzi.io/pause-reconciliation$1"; }                               # =true|-
listed() { kubectl get strimzipodsets -o json | jq -r '[.items[].spec.pods[].metadata.name] | sort | join(" ")'; }
# Nothing is left that could disturb Strimzi, or a deletion.
is_released() {
        prints_nothing annotation strimzi.io/pause-reconciliation && wait_for 30 "the finalizers" prints_nothing finalizers &&
                prints_nothing kubectl get sts -o name && lacks -e -alias -- kubectl get services,endpointslices -o name &&
                lacks -e -saved- -- kubectl get configmaps,networkpolicies -o name
}
