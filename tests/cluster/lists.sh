#!/bin/bash
# A list of several pages arrives while all other streams of the connection are idle. With small buffers, libcurl 7.88 stalls in
# one start out of ten, until the request times out after 30 s.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up

starts() { # TIMES
        for _ in $(seq "$1"); do
                daemon_down
                forget_steps
                daemon_up && MILLRACE_TIMES=1 wait_for 25 "the first pass" is_logged "The first pass over" || return
        done
}

check "the CRDs of topics and users are established" established "$crds"/kafka{topics,users}.*.yaml
check "500 KafkaTopics are created" "$MILLRACE_REPOSITORY/tests/bench/tenants-load" "/run/millrace-kube/$MILLRACE_STACK" make topic 500
daemon_config "$KUBECONFIG"
# None has these labels, so the daemon only lists them.
echo "standalone: {bootstrap_servers: '127.0.0.1:1', labels: {team: other}}" >>"$scratch/millraced.yaml"
: >"$scratch/log"
check "no list request stalls in 40 starts of the daemon" starts 40
