# The verbs that look at pods and their machines.

our_pods() { kubectl get pods -l app.kubernetes.io/managed-by=millrace "$@"; } # OPTION...
ready_pods() { our_pods -o json | jq '[.items[].status.conditions[]? | select(.type == "Ready" and .status == "True")] | length'; }
are_ready() { same "$1" "$(ready_pods)"; } # NUMBER
are_none() { prints_nothing our_pods -o name; }
are_in_a_hurry() { our_pods -o json | jq -e '[.items[].metadata | .deletionTimestamp and .deletionGracePeriodSeconds <= 30] | all'; }
# If the garbage collector deletes a pod before the daemon does, the kubelet keeps its grace period of 900 seconds.
pods_go() { wait_for 240 "the pods" are_none; }
is_gone() { is_absent kubectl get "$1"; } # OBJECT

replaced() { # OBJECT CMD...: another one is there under its name
        local object=$1 uid
        uid=$(uid_of "$object")
        shift
        "$@" && wait_for 60 "another $object" is_another "$object" "$uid"
}

is_missed() { kubectl get node "$1" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}' | contains Unknown; } # NODE

# Documents of a file come and go one after the other, so a cluster may be without its pools for a moment.
has_not_failed() { no_step_failed_but "the cluster has no nodes|no node pool with replicas" daemon_entries; }
