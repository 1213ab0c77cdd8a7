# After a new key for the clients CA, the user drops the former one. The running broker then refuses its certificates on each listener.
# worlds: one-host
# needs: nothing
# leaves: changed

listeners='{name: one, port: 9094, type: internal, tls: true, authentication: {type: tls}},
        {name: two, port: 9095, type: internal, tls: true, authentication: {type: tls}}'

cluster_mutual() { cluster_combined 1 && resource KafkaUser ann "authentication: {type: tls}"; }
secret_value() { res get secret "$1" -o json | jq -er --arg key "$2" '.data[$key] | @base64d'; } # SECRET KEY
save_user() { secret_value ann user.crt >"$scratch/$1.crt" && secret_value ann user.key >"$scratch/$1.key"; } # NAME
logs_in() { # NAME LISTENER
        bootstrap=$(status "listeners[$2].bootstrapServers") kcat -L -m 8 -X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt" \
                -X "ssl.certificate.location=$scratch/$1.crt" -X "ssl.key.location=$scratch/$1.key" 2>&1
}
is_refused() { { logs_in "$@" || true; } | contains alert; } # NAME LISTENER
offer() { status "approvals[] | select(.reason == \"DropFormerCA\") | .$1"; } # FIELD
is_unused() { offer loss | contains "no user's Secret depends on it"; }

must "a cluster with mutual TLS becomes ready" settle apply cluster_mutual
must "the user's certificate is copied" eval 'wait_for 60 "the user" save_user stolen && secret_value my-cluster-cluster-ca-cert ca.crt >"$scratch/ca.crt"'
before=$(processes)
must "a new key for the clients CA is requested" annotate secret my-cluster-clients-ca strimzi.io/force-replace=true
must "the status names the former CA, on which no user depends" wait_for 240 "the offer" is_unused
check "the cluster settles while the former CA is trusted" settles
check "the cluster is healthy while the former CA is trusted" status_becomes verdict.state Healthy
check "the copied certificate works while the former CA is trusted" logs_in stolen 0

must "the user drops the former CA" annotate kafka my-cluster "millrace.io/approve=$(offer token)"
check "the cluster settles without the former CA" eval 'status_becomes approvals null && settled'
for listener in 0 1; do check "listener $listener refuses the copied certificate" is_refused stolen $listener; done
check "the user's new certificate works" eval 'save_user new && logs_in new 0'
check "the former CA stays dropped under a new daemon" eval 'kill_daemon && settled && is_refused stolen 0'
check "dropping the former CA restarts no node" still_run "$before"
