#!/bin/bash
# The user's settings survive upgrades by the Operator Lifecycle Manager, also from a release whose bundle owned them. The daemon runs
# in a real pod, always of this build. OLM is imitated: tests/stack/kube/olm.
. "$(dirname "$0")/../worlds/pods.sh"

# What comes over the network is there before it is gone.
types=${MILLRACE_NODES_TYPES:-$("$kube/types" operators)}
export MILLRACE_NODES_TYPES=$types
git -C "$MILLRACE_REPOSITORY" cat-file -e 366c17f6 || bail "this test needs a full clone"
nodes_up 1

k() { kubectl -n millrace "$@"; }
install_bundle() { # PACKAGING NAME
        kubectl kustomize "$1/olm" | sed -E -e 's|[a-z./]*millrace/millraced:[0-9.]+|localhost/millrace/millraced:test|' \
                -e "s|^  name: millrace\.v.*|  name: millrace.$2|" >"$scratch/bundle.yaml" && "$kube/olm" millrace "$scratch/bundle.yaml"
}
released() { git -C "$MILLRACE_REPOSITORY" archive 366c17f6 packaging | tar -xC "$scratch"; }
# The daemon listens on a socket of the user's choice.
edit_settings() { # SOCKET
        k get configmap millrace-settings -o json | jq --arg line "socket: /run/millrace/$1" '.data[] |= $line + "\n" + sub("socket: .*\n"; "")' | k replace -f -
}
is_in_force() { # SOCKET
        local pod
        pod=$(k get pods -o json | jq -r '.items[] | select(.metadata.deletionTimestamp | not).metadata.name')
        k exec "$pod" -- millctl --socket "/run/millrace/$1" get kafka
}
restart() { k rollout restart deployment/millrace && k rollout status deployment/millrace --timeout=180s; }

check "the ClusterServiceVersion CRD is established" established "$types"
check "the namespace millrace is created" kubectl create namespace millrace
check "the released OLM bundle is installed" eval 'released && install_bundle "$scratch/packaging" v1'
check "the user edits the daemon's settings ConfigMap" edit_settings first.sock
check "the released OLM bundle is upgraded to this version" install_bundle "$MILLRACE_REPOSITORY/packaging" v2
check "the edited settings are in force after the OLM upgrade" is_in_force first.sock
check "the edited settings are in force after a restart of the upgraded daemon" eval 'restart && is_in_force first.sock'

check "without the user's settings the daemon starts with the defaults" eval 'k delete configmap millrace-settings && restart && is_in_force api.sock'
check "the daemon creates the deleted settings ConfigMap, and the user edits it" wait_for 30 "the ConfigMap" edit_settings second.sock
check "the OLM bundle is upgraded a second time" install_bundle "$MILLRACE_REPOSITORY/packaging" v3
check "the second edit of the settings is in force after the second upgrade" is_in_force second.sock
