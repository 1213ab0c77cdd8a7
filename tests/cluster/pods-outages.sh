#!/bin/bash
# While a producer in a pod counts what is acknowledged, a machine with a broker is drained, and another one cut off; the API
# server is away for a minute, what keeps its data starts anew, the daemon dies in the middle of a roll, and pods die while
# there is no daemon. Brokers need none of them to go on, and all is as it was when they are back.
# patience: 3000
. "$(dirname "$0")/../worlds/pods.sh"

nodes_up 3 4.3.1
brokers_up

# --- a machine is drained, as for its maintenance, and given back

victim=$(node_with_broker)
drained() { kubectl drain "$victim" --ignore-daemonsets --delete-emptydir-data --force --timeout=120s && given_back; }
given_back() { kubectl uncordon "$victim"; }
survives "$victim is drained" drained
check "$victim is drained: no write waits for a session timeout" is_gentle

# Two brokers share a machine since then; one that is replaced finds the machine that is empty.
neighbour() { kubectl get pods -l strimzi.io/cluster=my-cluster -o json |
        jq -r '[.items | group_by(.spec.nodeName)[] | select(length > 1)][0][0].metadata.name'; }
apart() { local pod && pod=$(neighbour) && replaced "pod/$pod" remove "pod/$pod"; }
survives "the pod of a broker that shares a machine is replaced" apart

# --- a machine is cut off: nobody knows whether its broker runs

victim=$(node_with_broker)
cut_off() { node cut "${victim#node}" && wait_for 40 "the node to be missed" is_missed "$victim"; }
line=$(wc -l <"$scratch/acks")
check "$victim is cut off, and Kubernetes reports its state as Unknown" cut_off
check "messages are still acknowledged while a machine is cut off" goes_on
check "two broker pods stay ready while a machine is cut off" eval 'sleep 10; are_ready 2'
note "$victim cut off: longest gap $(gap "$line") s"
survives "$victim is reconnected to the network" node mend "${victim#node}"

# --- without those that manage

away_for() { # SECONDS [etcd]
        "$kube/kube" away "$MILLRACE_STACK" "${@:2}" && sleep "$1" && goes_on && "$kube/kube" back "$MILLRACE_STACK" "${@:2}" &&
                wait_for 60 "the API server" kubectl get --raw /readyz
}
harms_no_pod "the API server is away for a minute" away_for 60
harms_no_pod "etcd is restarted" away_for 3 etcd

# The pause lets each broker catch up, which its pod does not show.
alone() {
        local pod
        daemon_killed
        for pod in pod/my-cluster-dual-{0,1,2}-0; do
                replaced "$pod" remove "$pod" && wait_for 90 "three brokers" are_ready 3 && goes_on && sleep 20 || return
        done
        daemon_up
}
daemon_killed() {
        local pid=$daemon
        daemon=
        kill -KILL "$pid"
        wait "$pid" 2>/dev/null
        true
}
survives "each deleted broker pod comes back while the daemon is down" alone

# --- the daemon dies in the middle of a roll

rolled_on() {
        roll_begin 400 && wait_for 60 "the first restart" is_rolling && daemon_killed && daemon_up && roll_end
}
survives "a roll completes after the daemon is killed in the middle" rolled_on
check "the daemon dies in a roll: no write waits for a session timeout" is_gentle

brokers_down
