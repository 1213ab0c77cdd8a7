# The roll windows stay closed, and a new listener's Secret is missing. A dropped clients CA is refused nevertheless, and
# the node restarts as it is before its certificate expires. A day lasts 9 seconds here.
# worlds: one-host pods
# needs: nothing
# leaves: changed

mutual='{name: one, port: 9094, type: internal, tls: true, authentication: {type: tls}}'
late='{name: late, port: 9098, type: internal, tls: true, authentication: {type: tls},
        configuration: {brokerCertChainAndKey: {secretName: late, certificate: tls.crt, key: tls.key}}}'

short_days() {
        if on_hosts; then
                printf '%s\n' "certificate_day_seconds: 9" "resync_seconds: 10" >>"$(root_of h1)/etc/millrace/millraced.yaml"
        else
                printf '%s\n' "certificate_day_seconds: 9" "resync_seconds: 10" >>"$scratch/millraced.yaml"
        fi && kill_daemon
}
cluster_short() { # LISTENERS
        pool dual 1 "controller, broker"
        listeners=$1 kafka_resource "" "" "clusterCa: {validityDays: 30, renewalDays: 20}"
        resource KafkaUser ann "authentication: {type: tls}"
}
secret_value() { res get secret "$1" -o json | jq -er --arg key "$2" '.data[$key] | @base64d'; } # SECRET KEY
save_user() { secret_value ann user.crt >"$scratch/$1.crt" && secret_value ann user.key >"$scratch/$1.key"; } # NAME
logs_in() { # NAME
        secret_value my-cluster-cluster-ca-cert ca.crt >"$scratch/ca.crt" &&
                kcat -L -m 8 -X security.protocol=ssl -X "ssl.ca.location=$scratch/ca.crt" \
                        -X "ssl.certificate.location=$scratch/$1.crt" -X "ssl.key.location=$scratch/$1.key" 2>&1
}
is_refused() { { logs_in "$1" || true; } | contains alert; } # NAME
shown() { client timeout 10 openssl s_client -connect "$bootstrap" </dev/null 2>/dev/null | sed -n '/BEGIN CERT/,/END CERT/p' | grep .; }
offer() { status "approvals[] | select(.reason == \"DropFormerCA\") | .$1"; } # FIELD
is_unused() { offer loss | contains "no user's Secret depends on it"; }
first_has_expired() { refuses "will expire" openssl x509 -noout -checkend 0 -in "$scratch/first.crt"; }

must "the daemon gets short days" short_days
must "a cluster with short-lived certificates is applied" apply cluster_short "$mutual"
must "its windows are closed" annotate kafka my-cluster 'millrace.io/roll-windows=* * * ? * * 2199'
must "a client connects" wait_for 200 "the broker" eval 'find_bootstrap && save_user old && logs_in old && shown >"$scratch/first.crt"'
before=$(processes) options=$(node_file my-cluster-dual-0 server.properties)
must "a listener comes before its Secret" apply cluster_short "$late, $mutual"
must "a new key for the clients CA is requested" annotate secret my-cluster-clients-ca strimzi.io/force-replace=true
check "the status warns that the renewal waits" wait_for 120 "the warning" \
        eval "status 'conditions[].message' | contains 'my-cluster-dual-0 has not loaded its new'"
check "the node has not restarted before the deadline" still_run "$before"

check "the new clients CA signs, although the node's changes wait" wait_for 200 "the offer" is_unused
check "the user drops the former CA" annotate kafka my-cluster "millrace.io/approve=$(offer token)"
check "a client of the dropped CA is refused" wait_for 150 "the refusal" is_refused old
check "the node restarts for its certificate" wait_for 200 "the restart" has_restarted "$before"
check "the first certificate expires" wait_for 200 "its end" first_has_expired
# The only node may be restarting for its third certificate.
check "a client connects after the end of the first certificate" wait_for 60 "the broker" eval 'save_user new && logs_in new'
check "the client of the dropped CA is still refused" is_refused old
check "the node has kept its configuration" prints "$options" node_file my-cluster-dual-0 server.properties
check "the status still names the missing Secret" eval "status 'conditions[].message' | contains 'secret late does not exist'"
