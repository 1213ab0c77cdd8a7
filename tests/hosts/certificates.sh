#!/bin/bash
# Keys and certificates of three nodes are renewed and replaced. Nodes, clients and the daemon trust each other at every moment, nothing
# acknowledged is lost, and nodes restart only for their own certificates and for a new key of the cluster CA.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"

kept=/root/kept # what a client was given when it came, and keeps

ask() { # SECRET ANNOTATION: a Secret without values asks for something
        printf '%s\n' "apiVersion: v1" "kind: Secret" "metadata: {name: $1, annotations: {strimzi.io/$2: \"true\"}}" | ctl apply -f -
}


# --- what there is

secret() { api "/api/v1/namespaces/default/secrets/$1"; }
value() { secret "$1" | jq -r --arg key "$2" '.data[$key] // "" | @base64d'; } # SECRET KEY
names() { openssl crl2pkcs7 -nocrl -certfile /dev/stdin | openssl pkcs7 -print_certs -noout | sed -n 's/^subject=.*CN = //p' | sort | paste -sd,; }
trusted() { value my-cluster-trustbundle "$1-ca.crt" | names; }                                        # cluster|clients
authority() { value "my-cluster-$1-ca-cert" ca.crt | openssl x509 -noout "${@:2}"; }                   # cluster|clients OPTION...
issuer_of() { value "$1" "$2.crt" | openssl x509 -noout -issuer | sed 's/.*CN = //'; }                 # SECRET PREFIX
# Whoever only looks shows a certificate, too, so that no broker has to tell of one who has none.
looked() { h1 sh -c "openssl s_client -connect h1:$1 -cert $kept/user.crt -key $kept/user.key ${*:2} </dev/null 2>/dev/null"; } # PORT OPTION...
trusted_are() { same "$2" "$(trusted "$1")"; } # cluster|clients NAMES
signed_by() { same "$1" "$(issuer_of "$2" "$3")"; } # AUTHORITY SECRET PREFIX
shown() { looked "$1" | openssl x509; }                                                                # PORT
shows() { # SECRET PORT...: each port shows the certificate of the secret
        local port expected
        expected=$(value "$1" "$1.crt" | openssl x509)
        for port in "${@:2}"; do same "$expected" "$(shown "$port")" || return; done
}
are_trusted_by() { # FILE PORT...: a file of the host
        local port
        for port in "${@:2}"; do looked "$port" -CAfile "$1" | grep -q "Verify return code: 0 " || { echo "$port is not"; return 1; }; done
}

trust() { value my-cluster-trustbundle cluster-ca.crt >"$root/root/trust"; } # what a client would trust now

# --- who uses it

came() { grep -c '^acked' "$root/var/lib/came"; }

served_all() {
        ! grep -B 5 '^failed' "$root/var/lib/came" || return
        h1 sh -c "kcat -C -q -e -o beginning -b $secured -t comers $(tls_options kept)" | sort >"$scratch/found"
        sed -n 's/^acked/comer/p' "$root/var/lib/came" | sort | prints_nothing comm -23 - "$scratch/found" && [ "$(came)" -gt 10 ]
}

# --- whoever refuses a certificate says so, at one end or the other

refused='Failed authentication with|failed authentication due to|SSLHandshakeException|PKIX path|certificate_(unknown|expired)|bad_certificate|unknown_ca|verify failed'
refusals() {
        h1 journalctl --no-pager -o cat --since "@$mark" | matching -E "$refused" | sed -E 's/^[-0-9]+ [0-9:,]+ //; s/[0-9]{3,}/N/g' | cut -c1-230
}
nobody_refused() { prints_nothing eval 'refusals | sort | uniq -c | sort -rn | head -n 8' || { around_refusal; return 1; }; }
# Who it was is seen by what else happened in the second before the first one.
around_refusal() {
        local at
        at=$(h1 journalctl --no-pager -o short-unix --since "@$mark" | grep -m 1 -E "$refused" | cut -d' ' -f1)
        h1 journalctl --no-pager -o short-precise --since "@$(awk -v at="$at" 'BEGIN {printf "%.3f", at - 1}')" --until "@$at" | cut -c1-260 | tail -n 15
}
stranger() { # comes with a certificate of his own making
        h1 sh -c "cd /root && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=stranger -keyout s.key -out s.crt 2>/dev/null
                kcat -L -m 5 -b $1 -X security.protocol=ssl -X ssl.ca.location=/root/trust -X ssl.certificate.location=s.crt -X ssl.key.location=s.key"
}

# --- in which order

# The daemon's log, and each reload in the brokers' own words. The daemon logs no request that timed out, yet a broker may have obeyed it.
reloaded='Created new SERVER SSL engine'
journal() { h1 journalctl --no-pager -o with-unit --since "@$mark" | matching -E " millraced\.service\[|$reloaded"; }
in_order() { # REGEX...: all that matches one comes before all that matches the next, and something matches each
        local regex first last=0 before=
        journal >"$scratch/journal"
        for regex; do
                first=$(grep -nE -- "$regex" "$scratch/journal" | head -n 1 | cut -d: -f1)
                [ -n "$first" ] || { echo "nothing says: $regex"; cat "$scratch/journal"; return 1; }
                [ "$first" -gt "$last" ] || { echo "line $first says '$regex', but '$before' still comes in $last"; cat "$scratch/journal"; return 1; }
                last=$(grep -nE -- "$regex" "$scratch/journal" | tail -n 1 | cut -d: -f1)
                before=$regex
        done
}
# Lines from the first that matches one up to the first that matches another. Each of the regular expressions must match there.
stage() { # FROM TO REGEX...
        local regex
        journal | sed -nE "/$1/,/${2:-never}/p" >"$scratch/stage"
        for regex in "${@:3}"; do grep -qE -- "$regex" "$scratch/stage" || { echo "nothing says there: $regex"; cat "$scratch/stage"; return 1; }; done
}

# --- the cluster

cluster_secure() { # [FIELDS-OF-SPEC [FIELDS-OF-CLIENTS-CA]]
        local listeners="$plain_listener, {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}"
        pool dual 3 "controller, broker"
        kafka_resource "" "" "clientsCa: {${2:-validityDays: 365}}${1:+, $1}" |
                sed "s|annotations: {|&millrace.io/ca-key-type: RSA-2048, millrace.io/ca-grace-period: '0'|"
        user my-user tls
}

test_renewal() {
        local before key leaf serial
        before=$(all_pids) key=$(authority cluster -pubkey) serial=$(authority cluster -serial) leaf=$(shown 9093)
        check "a renewal of the cluster CA is requested" ask my-cluster-cluster-ca-cert force-renew
        calm "the cluster settles after the cluster CA is renewed"
        check "the renewed cluster CA has a new certificate" differs "$serial" "$(authority cluster -serial)"
        check "the renewed cluster CA keeps its key" same "$key" "$(authority cluster -pubkey)"
        check "a broker keeps its certificate when the cluster CA is renewed" same "$leaf" "$(shown 9093)"
        check "a renewal of a user's certificate is requested" ask my-user force-renew
        calm "the cluster settles after a user's certificate is renewed"
        check "the renewed user has a new certificate" wait_for 30 "it" eval 'differs "$(h1 cat $kept/user.crt)" "$(value my-user user.crt)"'
        check "renewing the cluster CA and a user's certificate restarts no node" kept_running "$before"
}

is_renewed() { differs "$1" "$(authority cluster -serial)"; } # FORMER SERIAL
# A CA lasts ten years by default, so these terms make it due, and the nodes' certificates too.
test_due() {
        local key serial leaf
        key=$(authority cluster -pubkey) serial=$(authority cluster -serial) leaf=$(shown 9093)
        check "a spec that makes the cluster CA due for renewal is applied" apply cluster_secure \
                "clusterCa: {validityDays: 4000, renewalDays: 3999, certificateExpirationPolicy: renew-certificate}"
        check "a cluster CA that is due gets a new certificate" wait_for 60 "another certificate" is_renewed "$serial"
        calm "the cluster settles after a due cluster CA is renewed"
        check "a broker whose certificate was due serves a new one" eval 'differs "$leaf" "$(shown 9093)" && shows my-cluster-dual-0 9093'
        check "a cluster CA that was due keeps its key" same "$key" "$(authority cluster -pubkey)"
        check "the original validity of the cluster CA is applied again" apply cluster_secure
        calm "the cluster settles with the CA's original validity"
}

replaced="update secret my-cluster-cluster-ca: requested by the annotation"
trusted_too="update secret my-cluster-trustbundle: .* must be trusted, too"
signed_anew="update secret my-cluster-[a-z]*-[0-9]: its CA has a new key"
needless="update secret my-cluster-trustbundle: nothing needs to trust .* any more"

# Each node restarts three times: to trust the new CA, for its own certificate, and to drop the old CA.
test_cluster_key() {
        local key
        key=$(authority cluster -pubkey)
        value my-cluster-cluster-ca-cert ca.crt >"$root/root/former.crt"
        check "the cluster CA has signed the brokers' certificates before its key is replaced" are_trusted_by /root/former.crt 9093 9103 9113
        mark
        check "a new key for the cluster CA is requested" ask my-cluster-cluster-ca force-replace
        must "the trust bundle ends up with only the new cluster CA" wait_for 400 "the last stage" slowly trusted_are cluster "cluster-ca v1"
        must "the last roll ends" ctl wait kafka/my-cluster --timeout 10m
        calm "the cluster settles after the cluster CA's key is replaced"
        check "the replaced cluster CA has a new key" differs "$key" "$(authority cluster -pubkey)"
        check "the new cluster CA is trusted, then signs, then the old one is dropped" in_order "$replaced" "$trusted_too" "$signed_anew" "$needless"
        check "every node loads the new cluster CA before it signs a certificate" stage "$trusted_too" "$signed_anew" 'restart.*dual-'{0,1,2}/cluster-ca.crt
        check "every node loads its new certificate before the old cluster CA is dropped" stage "$signed_anew" "$needless" 'restart.*dual-'{0,1,2}.pem
        check "the brokers serve their new certificates" eval 'shows my-cluster-dual-0 9093 && shows my-cluster-dual-1 9103'
        check "the new cluster CA verifies them" eval 'trust && are_trusted_by /root/trust 9093 9103 9113'
}

# Certificates of clients are due, which a change of their terms brings about, and their authority's key goes with them.
# With less than half of renewalDays left, they would not wait for a window.
terms() { # WINDOW
        apply cluster_secure "maintenanceTimeWindows: ['$1']" "validityDays: 400, renewalDays: 399, certificateExpirationPolicy: replace-key"
}
test_window() {
        local before user
        before=$(all_pids) user=$(value my-user user.crt)
        check "a spec makes the clients CA due outside of the maintenance window" terms "* * * * * ? 2199"
        check "a warning says that the renewal waits for the maintenance window" wait_for 60 "the warning" warning "it is renewed in the next window of spec.maintenanceTimeWindows"
        calm "the cluster settles while a renewal waits for its window"
        check "the clients CA is not replaced outside of the maintenance window" same "clients-ca v0" "$(trusted clients)"
        check "a user's certificate is not renewed outside of the maintenance window" same "$user" "$(value my-user user.crt)"
        check "no node restarts while a renewal waits for the maintenance window" kept_running "$before"
}
is_rsa() { openssl x509 -noout -text | contains "Public Key Algorithm: rsaEncryption"; }
test_kinds_of_keys() {
        check "both CAs have RSA keys, as the annotation asks" eval 'for one in cluster clients; do value my-cluster-$one-ca-cert ca.crt | is_rsa || return; done'
        check "a broker has an RSA key, like its CA" eval 'shown 9093 | is_rsa'
        check "a user has an RSA key, like its CA" eval 'value my-user user.crt | is_rsa'
}

test_clients_key() {
        local before
        before=$(all_pids)
        mark
        check "the maintenance window opens" terms "* * * * * ?"
        check "the user gets a certificate from the new clients CA" wait_for 120 "it" signed_by "clients-ca v1" my-user user
        calm "the cluster settles with the new clients CA"
        check "the new clients CA is trusted before it signs the user's certificate" in_order \
                "$trusted_too" "$reloaded" "update secret my-user: its CA has a new key"
        check "replacing the clients CA's key restarts no node" kept_running "$before"
        check "the old clients CA stays trusted beside the new one" same "clients-ca v0,clients-ca v1" "$(trusted clients)"
        check "a client with a certificate from the old clients CA is served" eval 'trust && broker_count $secured "$(tls_options kept | sed s:/root/kept/ca.crt:/root/trust:)"'
}

# Values that open something, those of the authorities among them, are in no log.
no_secret_is_logged() {
        local name
        h1 journalctl --no-pager -o export >"$scratch/log"
        {
                for name in my-cluster-clients-ca-cert my-user $(nodes); do
                        secret "$name" | jq -r '.data | to_entries[] | select(.key | test("password$|key$")) | .value | @base64d'
                done
                cp "$root/var/lib/millrace/state.db.backup" "$scratch/state.db"
                python3 -c 'import sqlite3, sys; [print(key) for key, in sqlite3.connect(sys.argv[1]).execute(sys.argv[2])]' \
                        "$scratch/state.db" "SELECT CAST(value AS TEXT) FROM secrets WHERE name LIKE 'my-cluster-%-ca' AND key = 'ca.key'"
        } | grep '.\{12\}' | grep -v -e '-----' >"$scratch/patterns"
        grep -qF "my-cluster-trustbundle" "$scratch/log" && [ "$(wc -l <"$scratch/patterns")" -ge 20 ] || { wc -l "$scratch/patterns"; return 1; }
        ! grep -aF -f "$scratch/patterns" "$scratch/log" && ! grep -a "PRIVATE KEY" "$scratch/log"
}

world_up
root=$(root_of h1)
setting "resync_seconds: 5"
cluster_up secure
secured=$(status 'listeners[1].bootstrapServers')
must "the user gets its files" eval 'ctl wait kafkauser/my-user && secret_files my-user && h1 cp -r /root/my-user $kept'
must "the load starts" eval 'new_topic load 3 3 && new_topic comers 1 3 && load_start load'
mark
begun=$mark
must "new clients come all the time" h1 systemd-run -q --unit=comers -p StandardOutput=truncate:/var/lib/came \
        "$MILLRACE_REPOSITORY/tests/stack/comers" "$secured" comers my-user my-cluster
test_kinds_of_keys
test_renewal
test_due
test_cluster_key
test_window
test_clients_key

h1 systemctl stop comers
load_stop
trust && h1 sh -c "cat /root/trust >>$kept/ca.crt"
check "every new client was served, and none of their messages is lost" served_all
note "$(came) clients came"
mark=$begun
check "the journal shows no refused certificate" nobody_refused
check "a client with a self-signed certificate is refused" refuses "SSL alert" stranger "$secured"
check "the journal shows that refusal" wait_for 10 "the journal" says "Failed authentication with" refusals
check "no secret is in any log" no_secret_is_logged
