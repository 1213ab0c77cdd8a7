#!/bin/bash
# The daemon as a systemd service of a host outside of the cluster, with a kubeconfig and the rights of an installation: three brokers in
# pods are made, rolled and repaired by it, as by a daemon that is a pod itself.
package=$(dirname "$0")/../../packaging/build
MILLRACE_PACKAGE=${MILLRACE_PACKAGE:-$("$package")} || { echo "not ok 1 - the package builds"; exit 1; }
export MILLRACE_PACKAGE MILLRACE_VERSIONS=4.3.1 MILLRACE_CLASSES=no MILLRACE_START=no
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/daemons-lib.sh"

nodes_up 3 4.3.1

# --- the daemon on a host

sees() { h1 curl -sk "https://10.200.0.1:${server##*:}/version"; }

# What an administrator of the cluster does for one who has the host.
account() {
        local to=$(root_of h1)/etc/millrace
        give h1 && MILLRACE_KUBE_ADDRESS=10.200.0.1 "$kube/kube" certificate "$MILLRACE_STACK" h1 /CN=h1 &&
                cp "$directory/pki/ca.crt" "$directory/pki/h1.crt" "$directory/pki/h1.key" "$to" &&
                sed "s|$directory/pki/|/etc/millrace/|g" "$directory/h1.conf" >"$to/kubeconfig" &&
                h1 sh -c 'cd /etc/millrace && chgrp millrace ca.crt h1.crt h1.key kubeconfig && chmod 640 ca.crt h1.crt h1.key kubeconfig'
}

daemon_config() {
        printf '%s\n' "platform: kubernetes" "platform_config:" "  kubeconfig: /etc/millrace/kubeconfig" "  namespaces: [default]" \
                "  launcher_image: localhost/millrace/millraced:test" "  images: {kafka: {$(images_of)}}" >"$(root_of h1)/etc/millrace/millraced.yaml"
}
daemon_up() {
        daemon=h1
        h1 systemctl start millraced
}
daemon_down() {
        [ -n "$daemon" ] || return 0
        daemon=
        h1 systemctl stop millraced && same success "$(h1 systemctl show -P Result millraced)"
}
daemon_log() { h1 journalctl -u millraced -o cat --no-pager; }
millctl() { h1 millctl "$@"; }

host_with_package h1
check "a route from the host to the Kubernetes cluster is set up" way
check "the host reaches the API server" wait_for 10 "it" sees
check "the host gets a kubeconfig with the rights of an installation" account
brokers_up
check "the daemon's service runs as the user millrace" same millrace "$(h1 ps -o user= -p "$(h1 systemctl show -P MainPID millraced)")"
check "the daemon logs no forbidden request" lacks -i forbidden -- daemon_log

rolled() { roll_begin 400 && roll_end; }
survives "a roll replaces all broker pods" rolled
check "a roll: no write waits for a session timeout" is_gentle
survives "a deleted pod is recreated" replaced pod/my-cluster-dual-0-0 remove pod/my-cluster-dual-0-0
survives "a deleted StatefulSet is recreated" replaced statefulset/my-cluster-dual-1 remove statefulset/my-cluster-dual-1
was_killed() { h1 systemctl kill -s KILL millraced && wait_for 30 "the service" h1 systemctl is-active millraced; }
harms_no_pod "the daemon's unit is active again after SIGKILL" was_killed

# --- ways for those outside change with the brokers that tell them, one after the other

# Where brokers say that they are: "HOST:PORT", a line for each. Whoever is asked names those whose listener is called like its own.
advertised() {
        local address
        for address in $(kubectl get pods -l strimzi.io/cluster=my-cluster -o 'jsonpath={.items[*].status.podIP}'); do
                # shellcheck disable=SC2086
                kcat -L -m 1 -b "$address:9096" $options 2>/dev/null | sed -n 's/^  broker [0-9]* at \([^ ]*\).*/\1/p'
        done | sort -u
}
is_reached() { # HOST:PORT
        local host=${1%:*}
        [[ $host != node* ]] || host=10.200.0.$((10 + ${host#node}))
        timeout 1 bash -c "exec 3<>/dev/tcp/$host/${1##*:}" 2>/dev/null
}
look_outside() { # how many there are, and how many of them nobody reaches
        local way there=0 lost=0
        for way in $(advertised); do
                there=$((there + 1))
                is_reached "$way" || lost=$((lost + 1))
        done
        echo "$there $lost"
}
looks_begin() {
        touch "$scratch/looking"
        options="$(outside_options) -X ssl.endpoint.identification.algorithm=none"
        while [ -e "$scratch/looking" ]; do look_outside; sleep .3; done >"$scratch/looks" &
        looking=$!
}
looks_end() {
        rm "$scratch/looking" && wait "$looking"
        note "seen from outside: $(sort "$scratch/looks" | uniq -c | awk '{printf "%s%d times %d brokers, %d out of reach", (NR > 1 ? "; " : ""), $1, $2, $3}')"
        # One that restarts is not named; what was seen just then may be a moment old.
        awk '$1 == 3 && $2 == 0 {n++} {bad = 3 - $1 + $2 >= 2 ? bad + 1 : 0; worst = bad > worst ? bad : worst} END {exit !(NR >= 30 && n >= 2 && worst < 2)}' \
                "$scratch/looks" || { uniq -c "$scratch/looks"; return 1; }
}
check "all brokers are reached from outside" eval 'looks_begin; wait_for 20 "the ways" grep -qx "3 0" "$scratch/looks"'

# A listener that keeps its ports under another name: only one service can have them.
ports="[{broker: 0, nodePort: 32010}, {broker: 1, nodePort: 32011}, {broker: 2, nodePort: 32012}]"
survives "the listener gets fixed node ports" change "s/\(name: outside, .*\)}$/\1, configuration: {preferredNodePortAddressType: Hostname, bootstrap: {nodePort: 32009}, brokers: $ports}}/"
check "fixed node ports: no write waits for a session timeout" is_gentle
survives "the listener gets another name" change 's/name: outside/name: beyond/'
check "the listener gets another name: no write waits for a session timeout" is_gentle
check "two brokers are never unreachable from outside at once" looks_end
check "the renamed listener's Services have the fixed node ports" same "32009 32010 32011 32012" \
        "$(kubectl get services -o json | jq -r '[.items[] | select(.metadata.name | contains("beyond")) | .spec.ports[].nodePort] | sort | join(" ")')"
check "the renamed listener's status names the brokers' Kubernetes nodes" same "$(kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -r '[.items[].spec.nodeName] | sort | join(" ")')" \
        "$(kubectl get kafka my-cluster -o json | jq -r '[.status.listeners[] | select(.name == "beyond") | .addresses[].host] | sort | join(" ")')"
check "no Service with the listener's old name is left" lacks outside -- kubectl get services -o name
brokers_down
