# A listener comes before its certificate, and a mount before its Secret. Clients notice neither.
# worlds: pods
# needs: combined 3
# leaves: changed

own_listener='{name: own, port: 9098, type: internal, tls: true,
        configuration: {brokerCertChainAndKey: {secretName: late, certificate: tls.crt, key: tls.key}}}'
mount='template: {pod: {volumes: [{name: v, secret: {secretName: mounted}}]}, kafkaContainer: {volumeMounts: [{name: v, mountPath: /mnt/v}]}}'

waits_for() { wait_for 60 "the wait" eval "status 'conditions[].message' | contains 'secret $1 does not exist'"; } # SECRET
all_files() { for id in 0 1 2; do node_file "my-cluster-dual-$id" launch && node_file "my-cluster-dual-$id" server.properties || return; done; }
# The pod's own probe, with a description that has a port of the next process.
probe_passes() {
        { node_file my-cluster-dual-0 launch | grep . && echo "ready 9098"; } |
                kubectl exec -i my-cluster-dual-0-0 -c kafka -- sh -c 'cat >/tmp/launch && /run/millrace/launch --ready /tmp'
}
create_certificate() {
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kafka -keyout "$scratch/late.key" -out "$scratch/late.crt" &&
                kubectl create secret tls late --cert "$scratch/late.crt" --key "$scratch/late.key"
}

before=$(processes) files=$(all_files)
listeners="$plain_listener, $own_listener" must "the spec names two Secrets that do not exist" apply cluster_combined 3 "$mount"
must "the status names the Secret of the listener" waits_for late
check "the probe checks only the ports that the process started with" probe_passes
check "the nodes keep their files" prints "$files" all_files
check "a new client finds all brokers" prints 3 brokers_listed
must "the certificate is created" create_certificate
must "the status names the Secret of the mount" waits_for mounted
check "no node restarts without its mount" still_run "$before"
must "the last Secret is created" kubectl create secret generic mounted --from-literal=a=b
must "the nodes restart by themselves" wait_for 400 "the roll" has_restarted "$before"
must "the cluster settles" settles
bootstrap=${bootstrap%:*}:9098 check "the new listener serves" kcat -L -m 20 -X security.protocol=ssl -X enable.ssl.certificate.verification=false
