# The real cert-manager signs for both CAs. Nodes keep serving while it is down or denies, and a client that trusts the old and the
# new CA notices neither a renewal nor the change of CA.
# worlds: pods installed
# needs: nothing
# leaves: changed
# builds: cert-manager

pki=$scratch/pki
listeners='{name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}'
as_ann=(-X security.protocol=ssl -X "ssl.ca.location=$pki/trusted" -X "ssl.certificate.location=$pki/user.crt" -X "ssl.key.location=$pki/user.key")

# --- the company's side

new_ca() { # NAME [PARENT]
        openssl req -x509 -newkey rsa:2048 -nodes -days 400 -subj "/O=Company/CN=$1" -addext keyUsage=critical,keyCertSign \
                -keyout "$pki/$1.key" -out "$pki/$1.crt" ${2:+-CA "$pki/$2.crt" -CAkey "$pki/$2.key"}
}
put_secret() { kubectl create secret "$@" --dry-run=client -o json | kubectl apply -f -; } # ARGUMENT...
# The issuer ROLE signs with the first CA. The Secret ROLE-trust has the certificate of the second, and no key.
use_ca() { # ROLE NAMESPACE CA TRUSTED-CA
        put_secret tls "$1-key" -n "$2" --cert "$pki/$3.crt" --key "$pki/$3.key" && put_secret generic "$1-trust" "--from-file=ca.crt=$pki/$4.crt"
}
make_cas() {
        mkdir -p "$pki" && new_ca first && new_ca people && new_ca root && new_ca second root && cat "$pki"/{first,root}.crt >"$pki/trusted" &&
                kubectl create namespace cert-manager && use_ca nodes default first first && use_ca users cert-manager people people
}
issuer() { echo "{apiVersion: cert-manager.io/v1, kind: $1, metadata: {name: $2}, spec: {ca: {secretName: $2-key}}}" | sed '1i ---'; } # KIND ROLE
install_issuers() { established "$program"/crds/*.yaml && apply issuer Issuer nodes && apply issuer ClusterIssuer users; }

controllers_start() { # CONTROLLER...
        "$program/cert-manager" "$KUBECONFIG" "$@" >>"$scratch/cert-manager.log" 2>&1 &
        controllers=$!
}
controllers_stop() { [ -z "${controllers:-}" ] || kill "$controllers"; controllers=; }
cert_manager_start() { controllers_start issuers clusterissuers certificaterequests-{issuer-ca,approver}; }
requests() { kubectl get certificaterequests -o name; }
# As cmctl deny does.
deny_all() {
        requests | xargs -r -I{} kubectl patch {} --subresource=status --type=merge \
                -p '{"status": {"conditions": [{"type": "Denied", "status": "True", "reason": "Policy", "message": "not on Fridays"}]}}'
}

# --- the user's side

ca_of() { # ROLE KIND
        echo "{generateCertificateAuthority: false, type: cert-manager,
                certManager: {issuerRef: {name: $1, kind: $2, group: cert-manager.io}, caCertRef: {secretName: $1-trust, certificate: ca.crt}}}"
}
cluster_issued() {
        pool dual 1 "controller, broker" && pool more 1 broker
        kafka_resource "offsets.topic.replication.factor: 1, min.insync.replicas: 1" "authorization: {type: simple}" \
                "clusterCa: $(ca_of nodes Issuer), clientsCa: $(ca_of users ClusterIssuer), entityOperator: {topicOperator: {}, userOperator: {}}"
        resource KafkaUser ann "authentication: {type: tls}, authorization: {type: simple, acls: [{resource: {type: topic, name: counted}, operations: [All]}]}"
}
cluster_other() { cluster_combined 1 | sed 's/my-cluster/other/; s/name: dual/name: alone/'; }

secret_value() { kubectl get secret "$1" -o json | jq -er --arg key "$2" '.data[$key] | @base64d'; } # SECRET KEY
fetch_user() { secret_value ann user.crt >"$pki/user.crt" && secret_value ann user.key >"$pki/user.key"; }
is_told() { status conditions | contains "$1"; } # TEXT

# What each broker presents: "SERIAL SUBJECT". It fails unless the name is right and the CA vouches for it.
presented() { # CA
        local address
        for address in $(kcat "${as_ann[@]}" -L -J -m 20 | jq -r '.brokers | sort_by(.id)[].name'); do
                client openssl s_client -connect "$address" -verify_hostname "${address%:*}" -verify_return_error -CAfile "$pki/$1.crt" \
                        -cert "$pki/user.crt" -key "$pki/user.key" </dev/null 2>/dev/null >"$scratch/handshake" || return
                openssl x509 -in "$scratch/handshake" -noout -serial -subject -nameopt RFC2253 | xargs
        done
}
both_present() { same 2 "$(presented "$1" | grep -cE 'subject=CN=my-cluster-kafka-[0-9a-f]{8},O=io.strimzi$')"; } # CA
has_new_certificate() { local now && now=$(presented first) && [ "$(wc -l <<<"$now")" = 2 ] && [ "${now%%$'\n'*}" != "${1%%$'\n'*}" ]; } # PRESENTED
explain() { millctl describe kafka my-cluster; kubectl get certificaterequests -o wide; daemon_log | tail -n 30; tail "$scratch/cert-manager.log"; }

set_up "cert-manager" eval 'program=$("$worlds/../stack/cert-manager/build")'
set_up "the company's CAs" make_cas
at_exit controllers_stop

must "two clusters are applied, and one asks for cert-manager" eval 'apply cluster_issued && apply cluster_other &&
        annotate kafka my-cluster millrace.io/ca-grace-period=0'
check "the status says that cert-manager is not installed" wait_for 30 "the status" is_told "cert-manager is not installed"
check "a cluster with its own CAs becomes ready without cert-manager" wait_for 120 "the other cluster" is_resource_ready kafka/other
check "no node runs without its certificate" lacks ^my-cluster -- processes
must "the cluster with its own CAs is deleted" remove kafka/other kafkanodepool/alone

must "cert-manager is installed" eval 'install_issuers && cert_manager_start'
must "the cluster and its user become ready" eval 'settled && wait_for 60 "the user" is_resource_ready kafkauser/ann && fetch_user'
find_bootstrap
check "the cluster CA's Secret has the company's CA" same "$(cat "$pki/first.crt")" "$(secret_value my-cluster-cluster-ca-cert ca.crt)"
check "the ClusterIssuer has signed the user's certificate" openssl verify -purpose sslclient -CAfile "$pki/people.crt" "$pki/user.crt"
check "the Issuer has signed the brokers' certificates" both_present first
check "no CertificateRequest remains after the first certificates are issued" prints_nothing requests
must "the load starts with the user's certificate" eval 'new_topic counted 2 2 && load_start counted "${as_ann[@]}"'

certificates=$(presented first)
controllers_stop
must "a renewal is asked for while cert-manager is down" annotate secret my-cluster-dual-0 strimzi.io/force-renew=true
check "a warning says that the issuer does not answer" eval 'warns IssuerWaits && warns "is not approved yet"'
check "the Kafka owns the open CertificateRequest" same "$(uid_of kafka/my-cluster)" "$(kubectl get certificaterequests -o 'jsonpath={.items[0].metadata.ownerReferences[0].uid}')"
before=$(processes_of more-1)
check "a deleted pod comes back while cert-manager is down" eval 'remove pod my-cluster-more-1-0 && wait_for 90 "the pod" has_restarted "$before" &&
        wait_for 60 "the brokers" both_present first'
before=$(processes)
check "a manual restart goes through while cert-manager is down" eval 'annotate kafka my-cluster strimzi.io/manual-rolling-update=now &&
        wait_for 120 "the nodes" has_restarted "$before" && wait_for 60 "the brokers" both_present first && load_goes_on'

controllers_start issuers clusterissuers certificaterequests-issuer-ca
check "the status quotes the denial of a CertificateRequest" wait_for 60 "the denial" eval 'is_told "not on Fridays" || { deny_all; false; }'
check "the brokers keep their certificates while the renewal is denied" same "$certificates" "$(presented first)"
controllers_stop
cert_manager_start
check "the renewal goes through once it is approved" eval 'wait_for 120 "the new certificate" has_new_certificate "$certificates" && settled && load_goes_on'
check "the IssuerWaits warning ends after the renewal" lacks IssuerWaits -- status conditions

must "the company changes to an intermediate CA under a new root" use_ca nodes default second root
check "the brokers change to the new CA" eval 'wait_for 300 "the new certificates" both_present root && settled'
check "the cluster CA's Secret has only the new CA" wait_for 120 "the end of the old CA" eval 'same "$(cat "$pki/root.crt")" "$(secret_value my-cluster-cluster-ca-cert ca.crt)"'
check "the load goes on after the change of CA" eval 'settled && load_goes_on'
load_stop
check "no CertificateRequest remains after the change of CA" prints_nothing requests
check "no key is in the daemon's log" lacks "PRIVATE KEY" -- daemon_log
