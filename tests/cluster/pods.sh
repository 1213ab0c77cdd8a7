#!/bin/bash
# Kafka in real pods on real nodes, from the files that hosts get: each shape becomes ready, and other people's clients send
# and read messages over it, from inside and from outside. The daemon is a pod of its own image, from its manifests.
. "$(dirname "$0")/../worlds/installed.sh"

nodes_up 3 3.9.1 4.3.1

# As somebody who is no part of the cluster: by a port of a machine, and with what was handed over. No certificate names
# machines, which come and go.
outside_address() {
        echo "10.200.0.12:$(kubectl get service my-cluster-kafka-outside-bootstrap -o 'jsonpath={.spec.ports[0].nodePort}')"
}

password=words-of-ann
scram_set() {
        tool kafka.admin.ConfigCommand --bootstrap-server "$bootstrap:9092" --alter --add-config "SCRAM-SHA-512=[password=$password]" \
                --entity-type users --entity-name ann
}
scram() { scram_passes tool "$bootstrap:9095" words /etc/millrace/node/cluster-ca.crt ann "$1"; } # PASSWORD

check "the daemon's settings are written" daemon_config
check "the daemon starts" daemon_up

# --- one node of both roles

becomes_ready "one node" "$specs/kraft-one.yaml" 1
check "one node: the client pod has the cluster's CA certificate" wait_for 120 "the file" has_file /authority/ca.crt
check "one node: messages are written and read over the plain listener" passes in_clients $bootstrap:9092 demo ""
check "one node: messages are written and read over TLS" passes in_clients $bootstrap:9093 demo "$tls"
for codec in gzip snappy lz4 zstd; do
        check "one node: the broker takes messages in $codec" passes in_clients $bootstrap:9092 demo "-z $codec -X linger.ms=200"
done
check "one node: the broker has loaded the native codecs" has_native_codecs kubectl exec my-cluster-dual-role-0-0 -- sh -c 'cat /proc/[0-9]*/maps'
# The same pod, and no restart of what is in it.
pod() { kubectl get pod my-cluster-dual-role-0-0 -o "jsonpath=$1"; }
asks_for() { same "$1" "$(pod '{.spec.containers[0].resources.requests.cpu}')"; }
before=$(pod '{.metadata.uid} {.status.containerStatuses[0].restartCount}')
check "one node: the pod requests 100m of CPU" asks_for 100m
sed 's/cpu: 100m/cpu: 150m/' "$specs/kraft-one.yaml" >"$scratch/more.yaml"
spec_use "$scratch/more.yaml"
check "one node: the pod's CPU request follows the spec to 150m" wait_for 60 "the pod" asks_for 150m
check "one node: the cluster settles after the change of CPU request" settled 120
check "one node: the change of CPU request does not restart the pod" same "$before" "$(pod '{.metadata.uid} {.status.containerStatuses[0].restartCount}')"
cluster_end "one node"

# --- three of both roles, with a listener of each kind that needs nothing else

becomes_ready "combined" "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" 3
check "combined: the client pod has the user's certificate" wait_for 120 "the file" has_file /user/user.crt
check "combined: the client pod has the new cluster's CA certificate" wait_for 120 "the file" same_authority
check "combined: messages are written and read over TLS" passes in_clients $bootstrap:9093 demo "$tls"
check "combined: messages are written and read over mTLS" passes in_clients $bootstrap:9094 demo "$mtls"
check "combined: a SCRAM password is set for a user" scram_set
check "combined: messages are written and read with SCRAM" scram "$password"
check "combined: a SCRAM client with a wrong password fails" refuses "invalid credentials" scram other
check "combined: an outside client writes and reads through a node port" passes outside "$(outside_address)" demo "$(outside_options) -X ssl.endpoint.identification.algorithm=none"
check "combined: the mTLS listener refuses a client without a certificate" refuses "SSL alert" in_clients "kcat -L -m 5 -b $bootstrap:9094 $tls"
cluster_end "combined"
check "the daemon stops cleanly" daemon_down
