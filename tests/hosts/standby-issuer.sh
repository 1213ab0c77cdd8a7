#!/bin/bash
# An issuer signs for a cluster on three hosts, and the standby lacks it. The control host is lost and replaced, while a client that
# verifies names counts its writes. The node on the new host waits for its certificate, and no write fails.
export MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/issuers.sh"

ca=/var/lib/certmonger/local

issuer_add() { # HOST NAMESPACE
        on "$1" sed -i -e "\$a issuers: [{name: nodes, command: [$local_submit], namespaces: [$2]}]" -e '/^issuers:/d' /etc/millrace/hostd.yaml &&
                on "$1" systemctl try-restart millrace-hostd
}
spec_make() {
        sed -e "0,/^spec:/s|^spec:|&\n  clusterCa: $(signed_by nodes | xargs)|" \
                -e 's|^metadata: {name: my-cluster|&, annotations: {millrace.io/dedicated-issuer: "true"}|' \
                "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml"
        ca_secret nodes "$scratch/ca.crt"
}
misses() { same "$2" "$(host_field "$brain" "$1" '.status.missingIssuers | tojson')"; } # HOST JSON
load_begin_with_tls() {
        local key
        host up client && cp "$scratch/ca.crt" "$(root_of client)/root/" || return
        for key in user.crt user.key; do
                api /api/v1/namespaces/default/secrets/my-user | jq -er ".data[\"$key\"] | @base64d" >"$(root_of client)/root/$key" || return
        done
        CREDENTIALS=/root REPLICATION=3 KEYS=30 DELIVERY_TIMEOUT=90000 producer start client h2.millrace.test:9094,h3.millrace.test:9094 load
}
start_waits() { own describe | contains 'its certificate lacks the name h4' && warning IssuerWaits; }
serves_as() { on client openssl s_client -connect "$1:9093" -CAfile /root/ca.crt -verify_hostname "$1" -verify_return_error </dev/null; } # HOST

hosts_fresh h1 h2 h3
check "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c || bail "there are no hosts"
set_up certmonger eval 'certmonger_unpack && brain=h2 certmonger_unpack'
set_up "certmonger's CA" eval 'local_ca $ca >"$scratch/ca.crt" && cp -a "$(root_of h1)$ca" "$(root_of h2)${ca%/*}/"'
set_up "the issuer" issuer_add h1 default
check "a cluster with an issuer is applied" ctl apply -f - < <(spec_make)
check "the cluster with an issuer becomes ready" settled 400 || bail "there is no cluster"
check "hosts that are not standbys need no issuer" lacks IssuerMissing -- ctl get kafka my-cluster -o json
check "a producer starts" load_begin_with_tls || bail "there is no load"

check "host standby names the missing issuer" says "h2: lacks the issuer nodes" on h1 millctl host standby h1 h2
check "the standby's status names the missing issuer" misses h2 '["nodes"]'
check "the cluster warns that its standby lacks the issuer" wait_for 30 "the warning" warning "the standby h2 lacks the issuer nodes"
set_up "the issuer" issuer_add h2 default
check "a standby with the issuer misses none" wait_for 60 "the status" misses h2 null
set_up "the issuer" issuer_add h2 other
check "an issuer for other namespaces counts as missing" wait_for 60 "the status" misses h2 '["nodes"]'

pids=$(pids_on h2 h3)
host crash h1
brain=h2
check "the standby is promoted" ctl host promote --timeout 3m
check "the lost control host is Offline" becomes h1 Offline
host_fresh h4
check "a preview of the replacement names the missing issuer" wait_for 60 "the brokers to notice" \
        says "the control host h2 lacks the issuer nodes" on h2 millctl host replace h1 root@h4 --dry-run
check "the lost host is replaced" ctl host replace h1 root@h4
check "the status says that the node waits for a certificate with its new name" wait_for 90 "the wait" start_waits
check "the new host boots again" eval 'host poweroff h4 && host boot h4 && becomes h4 Online'
sleep 20 # a start would have begun by now
check "the node does not run on the new host without its certificate" prints_nothing units_on h4
check "the load goes on while the node waits" load_goes_on

set_up "the issuer" issuer_add h2 default
check "the cluster settles once the issuer is added" settled 500
check "the node proves its new name" serves_as h4.millrace.test
check "the warning ends once the issuer is added" lacks IssuerMissing -- ctl get kafka my-cluster -o json
check "the other nodes have not restarted" same "$pids" "$(pids_on h2 h3)"
load_end
