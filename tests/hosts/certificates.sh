#!/bin/bash
# Keys and certificates are replaced under the hands of everybody who uses them: brokers, ZooKeeper, controllers, clients
# and the daemon itself trust each other at every moment, nothing acknowledged is lost, and what can read its
# certificates again while it runs is not restarted. First with ZooKeeper, RSA and a maintenance window, then with a quorum of
# controllers, authorities of a user's own, and certificates that live for a minute and a half: certificates-kraft.sh.
. "$(dirname "$0")/../worlds/one-host.sh"

spec=$scratch/spec.yaml
kept=/root/kept # what a client was given when it came, and keeps

ask() { # SECRET ANNOTATION: a Secret without values asks for something
        printf '%s\n' "apiVersion: v1" "kind: Secret" "metadata: {name: $1, annotations: {strimzi.io/$2: \"true\"}}" | ctl apply -f -
}

only_set_aside_cas_remain() {
        local name
        for name in my-user my-cluster-{cluster-ca,cluster-ca-cert}; do ctl delete secret $name || return; done
        same "$(echo my-cluster-{clients,cluster}-ca{,-cert}.aside)" \
                "$(ctl get secret -o json | jq -r '[.items[].metadata.name | sub("aside-.*"; "aside")] | sort_by(rtrimstr(".aside")) | join(" ")')"
}

# --- what there is

secret() { api "/api/v1/namespaces/default/secrets/$1"; }
value() { secret "$1" | jq -r --arg key "$2" '.data[$key] // "" | @base64d'; } # SECRET KEY
keys() { secret "$1" | jq -r '.data | keys[]' | sort | xargs; }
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

servers() { ctl get kafka my-cluster -o json | jq -r --arg name "$1" '.status.listeners[] | select(.name == $name) | .bootstrapServers'; } # LISTENER
clients_begin() { # [FILE]: one producer and one consumer that keep what they have, and clients that come anew
        CREDENTIALS=$kept REPLICATION=2 producer start h1 $bootstrap load || return
        h1 systemd-run -q --unit=consumer -p SuccessExitStatus=143 -p "StandardOutput=truncate:/var/lib/consumed" -p "StandardError=truncate:/var/lib/consumer" \
                java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$MILLRACE_TEST_CACHE/dist/kafka-${KAFKA_VERSION:-3.9.1}/libs/*" \
                org.apache.kafka.tools.consumer.ConsoleConsumer --bootstrap-server $bootstrap --topic load --from-beginning \
                --consumer.config /var/lib/test-producer/client.properties &&
                h1 systemd-run -q --unit=comers -p "StandardOutput=truncate:/var/lib/came" \
                        "$MILLRACE_REPOSITORY/tests/stack/comers" $bootstrap comers my-user my-cluster "${1:-}"
}
came() { grep -c '^acked' "$root/var/lib/came"; }

clients_end() { # WHAT
        h1 systemctl stop comers
        producer stop h1
        trust && h1 sh -c "cat /root/trust >>$kept/ca.crt"
        check "$1: the producer lost nothing" eval 'producer report h1 | tee "$scratch/report"'
        note "$1: $(cat "$scratch/report")"
        check "$1: the long-running consumer received every acknowledged message" wait_for 30 "the rest" consumed_all
        h1 systemctl stop consumer
        check "$1: every new client was served, and none of their messages is lost" served_all
        note "$1: $(came) clients came"
}
consumed_all() { tail -n 3 "$root/var/lib/consumer"; prints 0 count_of . comm -23 "$root/var/lib/test-producer/acked" <(sort -u "$root/var/lib/consumed"); }
served_all() {
        ! grep -B 5 '^failed' "$root/var/lib/came" || return
        h1 sh -c "kcat -C -q -e -o beginning -b $bootstrap -t comers $(tls_options kept)" | sort >"$scratch/found"
        sed -n 's/^acked/comer/p' "$root/var/lib/came" | sort | prints_nothing comm -23 - "$scratch/found" && [ "$(came)" -gt 20 ]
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
each_started() { # TIMES UNIT...
        local unit
        for unit in "${@:2}"; do same "$unit $1" "$unit $(starts "$unit")" || return; done
}

# --- with ZooKeeper

zookeeper_spec() { # [LINE...]: more of the spec
        cat <<-P
		apiVersion: kafka.strimzi.io/v1beta2
		kind: Kafka
		metadata: {name: my-cluster, annotations: {millrace.io/ca-key-type: RSA-2048, millrace.io/ca-grace-period: "0"}}
		spec:
		$(printf '  %s\n' "${@:-maintenanceTimeWindows: []}")
		  kafka:
		    version: 3.9.1
		    replicas: 2
		    listeners:
		    - {name: plain, port: 9092, type: internal, tls: false}
		    - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}
		    config: {default.replication.factor: 2, min.insync.replicas: 1, offsets.topic.replication.factor: 2}
		    jvmOptions: {-Xms: 64m, -Xmx: 200m, -XX: {TieredStopAtLevel: 1}}
		    storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}
		  zookeeper:
		    replicas: 3
		    jvmOptions: {-Xms: 32m, -Xmx: 64m, -XX: {TieredStopAtLevel: 1}}
		    storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}
		---
		apiVersion: kafka.strimzi.io/v1beta2
		kind: KafkaUser
		metadata: {name: my-user, labels: {strimzi.io/cluster: my-cluster}}
		spec: {authentication: {type: tls}}
	P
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
        check "the renewed user has a new certificate" differs "$(h1 cat $kept/user.crt)" "$(value my-user user.crt)"
        check "renewing the cluster CA and a user's certificate restarts no node" kept_running "$before"
}

is_renewed() { differs "$1" "$(authority cluster -serial)"; } # FORMER SERIAL
test_due() {
        local key serial
        key=$(authority cluster -pubkey) serial=$(authority cluster -serial)
        check "a spec that makes the cluster CA due for renewal is applied" ctl apply -f - < <(
                zookeeper_spec "clusterCa: {validityDays: 400, renewalDays: 399, certificateExpirationPolicy: renew-certificate}")
        check "a cluster CA that is due gets a new certificate" wait_for 60 "another certificate" is_renewed "$serial"
        calm "the cluster settles after a due cluster CA is renewed"
        check "a cluster CA that was due keeps its key" same "$key" "$(authority cluster -pubkey)"
        check "the original validity of the cluster CA is applied again" ctl apply -f - <"$spec"
        calm "the cluster settles with the CA's original validity"
}

replaced="update secret my-cluster-cluster-ca: requested by the annotation"
trusted_too="update secret my-cluster-trustbundle: .* must be trusted, too"
signed_anew="update secret my-cluster-[a-z]*-[0-9]: its CA has a new key"
needless="update secret my-cluster-trustbundle: nothing needs to trust .* any more"

# Brokers read their files again, members of the ensemble restart: for trust, for their own, and for trust again.
test_cluster_key() {
        local brokers ensemble key
        brokers=$(pids $(kafka 0) $(kafka 1)) key=$(authority cluster -pubkey)
        ensemble="$(zookeeper 0) $(zookeeper 1) $(zookeeper 2)"
        value my-cluster-cluster-ca-cert ca.crt >"$root/root/former.crt"
        check "the cluster CA has signed the brokers' certificates before its key is replaced" are_trusted_by /root/former.crt 9093 9103
        mark
        check "a new key for the cluster CA is requested" ask my-cluster-cluster-ca force-replace
        check "the trust bundle ends up with only the new cluster CA" wait_for 240 "the last stage" trusted_are cluster "cluster-ca v1"
        calm "the cluster settles after the cluster CA's key is replaced"
        check "the replaced cluster CA has a new key" differs "$key" "$(authority cluster -pubkey)"
        check "the new cluster CA is trusted, then signs, then the old one is dropped" in_order "$replaced" "$trusted_too" "$signed_anew" "$needless"
        check "every node loads the new cluster CA before it signs a certificate" stage "$trusted_too" "$signed_anew" \
                restart.*zookeeper-{0,1,2}/cluster-ca.crt kafka-{0,1}".service.*$reloaded"
        check "every node loads its new certificate before the old cluster CA is dropped" stage "$signed_anew" "$needless" \
                restart.*zookeeper-{0,1,2}.pem kafka-{0,1}".service.*$reloaded"
        check "every node loads the trust bundle again after the old cluster CA is dropped" stage "$needless" "" restart.*zookeeper-{0,1,2}/cluster-ca.crt kafka-{0,1}".service.*$reloaded"
        check "replacing the cluster CA's key restarts no broker" same "$brokers" "$(pids $(kafka 0) $(kafka 1))"
        check "each ZooKeeper node restarts once per stage of the key replacement" each_started 3 $ensemble
        check "the brokers serve their new certificates" eval 'shows my-cluster-kafka-0 9093 && shows my-cluster-kafka-1 9103'
        check "the old cluster CA does not verify a broker's new certificate" grep "^Verification error: " < <(looked 9093 -CAfile /root/former.crt)
        check "the new cluster CA verifies the brokers' new certificates" eval 'trust && are_trusted_by /root/trust 9093 9103'
        check "no write waits for a session timeout while the cluster CA's key is replaced" short_gap
        check "the old cluster CA is gone from the trust bundle and the CA's Secret" same "cluster-ca v1 ca.crt ca.p12 ca.password" "$(trusted cluster) $(keys my-cluster-cluster-ca-cert)"
}

# Certificates of clients are due, which a change of their terms brings about, and their authority's key goes with them.
terms() { # WINDOW
        zookeeper_spec "clientsCa: {validityDays: 400, renewalDays: 399, certificateExpirationPolicy: replace-key}" \
                "maintenanceTimeWindows: ['$1']" | ctl apply -f -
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

test_clients_key() { # WHAT HOW CMD...: whatever runs is told
        local before
        before=$(all_pids)
        mark
        check "$1: $2" "${@:3}"
        check "$1: the user gets a certificate from the new clients CA" wait_for 120 "it" signed_by "clients-ca v1" my-user user
        calm "$1: the cluster settles with the new clients CA"
        check "$1: the new clients CA is trusted before it signs the user's certificate" in_order \
                "$trusted_too" "$reloaded" "update secret my-user: its CA has a new key"
        check "$1: replacing the clients CA's key restarts no node" kept_running "$before"
        check "$1: the old clients CA stays trusted beside the new one" same "clients-ca v0,clients-ca v1" "$(trusted clients)"
        check "$1: a client with a certificate from the old clients CA is served" eval 'trust && broker_count $bootstrap "$(tls_options kept | sed s:/root/kept/ca.crt:/root/trust:)"'
}

cluster_begin() { # WHAT
        from=$(seconds)
        check "$1: a cluster is applied" ctl apply -f - <"$spec"
        calm "$1: the cluster becomes ready"
        slow=$(since "$from" | awk '{n = int($1 / 20) + 1; print (n > 3 ? 3 : n)}')
        note "Ready after $(since "$from") s"
        secret_files my-user
        h1 sh -c "rm -rf $kept && cp -r /root/my-user $kept"
        bootstrap=$(servers tls)
        ports=$(tr , '\n' <<<"$bootstrap" | sed 's/.*://')
        mark
        begun=$mark
}
cluster_end() { # WHAT
        mark=$begun
        clients_end "$1"
        check "$1: the journal shows no refused certificate" nobody_refused
        check "$1: a client with a self-signed certificate is refused" refuses "SSL alert" stranger $bootstrap
        check "$1: the journal shows the refusal of a self-signed certificate" says "Failed authentication with" refusals
}

# --- with a quorum of controllers, one of them on its own and two that are brokers, too

kraft_spec() {
        cat <<-P
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: my-cluster}
		spec:
		  clusterCa: {generateCertificateAuthority: false, validityDays: 10, renewalDays: 5}
		  kafka:
		    version: 4.3.1
		    listeners:
		    - {name: plain, port: 9092, type: internal, tls: false}
		    - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}
		    config: {default.replication.factor: 2, min.insync.replicas: 1, offsets.topic.replication.factor: 2}
		    jvmOptions: {-Xms: 64m, -Xmx: 200m, -XX: {TieredStopAtLevel: 1}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaUser
		metadata: {name: my-user, labels: {strimzi.io/cluster: my-cluster}}
		spec: {authentication: {type: tls}}
	P
        pool controller 1 controller
        pool mixed 2 "controller, broker"
}
pool() { # NAME REPLICAS ROLES
        printf '%s\n' --- "apiVersion: kafka.strimzi.io/v1" "kind: KafkaNodePool" "metadata: {name: $1, labels: {strimzi.io/cluster: my-cluster}}" \
                "spec: {replicas: $2, roles: [$3], storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}"
}

own_authority() { # NUMBER: made by somebody else, and given to the cluster
        local file=$root/root/own-$1
        [ -e "$file.crt" ] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=own v$1" \
                -addext keyUsage=critical,keyCertSign,cRLSign -keyout "$file.key" -out "$file.crt" 2>/dev/null
        printf '%s\n' "apiVersion: v1" "kind: Secret" "metadata: {name: my-cluster-cluster-ca-cert}" "stringData:" "  ca.crt: |"
        sed 's/^/    /' "$file.crt"
        printf '%s\n' --- "apiVersion: v1" "kind: Secret" "metadata: {name: my-cluster-cluster-ca}" "stringData:" "  ca.key: |"
        sed 's/^/    /' "$file.key"
}

quorum() { java_tool org.apache.kafka.tools.MetadataQuorumCommand --bootstrap-server "$(servers plain)" describe "$@"; }
leader() { quorum --status | sed -n 's/^LeaderId:[[:space:]]*//p'; }
leader_epoch() { quorum --status | sed -n 's/^LeaderEpoch:[[:space:]]*//p'; }
led_by_another() { # EPOCH NODE: later than the epoch, and not by the node
        local found
        found=$(quorum --status | sed -nE 's/^Leader(Id|Epoch):[[:space:]]*//p' | xargs)
        echo "leader and epoch: $found"
        [ "${found% *}" -ge 0 ] && [ "${found% *}" != "$2" ] && [ "${found#* }" -gt "$1" ]
}
caught_up() { # all three members follow at once
        quorum --replication | tee "$scratch/quorum" | awk 'NR > 1 && $NF ~ /Leader|Follower/ && $4 <= 2 {n++} END {exit n != 3}' || { cat "$scratch/quorum"; return 1; }
}
nodes() { units | sed 's/.*@\(.*\)\.service/\1/'; }
all_run() { # the lag of a node that has just stopped is still low
        local unit
        for unit in $(units); do is_state "$unit" active || return; done
        same 2 "$(broker_count "$(servers plain)")"
}
certificates_keep() { # NAME: what the nodes show now
        local node
        mkdir "$scratch/$1"
        for node in $(nodes); do value "$node" "$node.crt" >"$scratch/$1/$node"; done
}
expired() { # DIRECTORY: all certificates in it
        local file
        for file in "$1"/*; do refuses "will expire" openssl x509 -noout -checkend 0 -in "$file" || { echo "$file lives"; return 1; }; done
}
all_of() { for node in $(nodes); do same "$1" "$(issuer_of "$node" "$node")" || return; done; } # AUTHORITY
days_of_seconds() { # SECONDS
        sed -i '/^certificate_day_seconds/d' "$root/etc/millrace/millraced.yaml"
        setting "certificate_day_seconds: $1"
}

# Certificates made from here on end after 90 seconds, longer where nodes take long to start, and are renewed when half of
# that is left: the three of them have to restart meanwhile.
lives_begin() { # SECONDS: of a day
        days_of_seconds $(($1 * slow))
        mark
        check "a second user-provided cluster CA is applied" ctl apply -f - < <(own_authority 2)
        check "every node gets a certificate from the second user-provided CA" wait_for 240 "new certificates" all_of "own v2"
        check "the first user-provided CA is dropped from the trust bundle" wait_for 150 "the end" trusted_are cluster "own v2"
}
test_own_key() {
        local node
        epoch=$(leader_epoch)
        lives_begin 9
        check "the second user-provided CA is trusted, then signs, then the first is dropped" in_order "$trusted_too" "$signed_anew" "$needless"
        check "every node restarts to trust the second CA before it signs a certificate" stage "$trusted_too" "$signed_anew" \
                $(for node in $(nodes); do echo "restart.*$node/cluster-ca.crt"; done)
        check "every node restarts with its new certificate before the first CA is dropped" stage "$signed_anew" "$needless" \
                $(for node in $(nodes); do echo "restart.*$node.pem"; done)
}

test_short_lives() {
        check "the restarts for new certificates have raised the quorum's leader epoch" [ "$(leader_epoch)" -gt "$epoch" ]
        check "no write waits for a session timeout while KRaft nodes get new certificates" short_gap
        test_dead_controller
        days_of_seconds 86400
        calm "the KRaft cluster settles with long-lived certificates again"
        check "KRaft brokers serve certificates that last for days again" live_for_days $ports
        check "the KRaft nodes' short-lived certificates were renewed before they expired" tells_of_renewals "(controller|mixed)"
}

# Nobody has prepared anything for this one. Whoever leads next has a certificate that lives as shortly, and so have those who
# follow. Renewals restart one node after the other all the time, and with two brokers the one that is left must not be next, so
# there is a pause.
test_dead_controller() {
        local before now unit pid from
        check "the cluster is paused, to stop the restarts for renewals" ctl pause kafka my-cluster
        check "every node runs while the cluster is paused" wait_for 120 "all nodes" all_run
        check "every controller has caught up before the active one is killed" wait_for 60 "the quorum" caught_up
        now=$(leader_epoch) before=$(leader)
        unit=kafka@$(nodes | grep -- "-$before$").service
        pid=$(property "$unit" MainPID)
        certificates_keep then
        check "the active controller is killed" h1 systemctl kill -s KILL "$unit"
        check "another controller takes over from the killed one" wait_for 15 "another leader" led_by_another "$now" "$before"
        check "the killed controller runs again" wait_for 60 "it" started_anew "$unit" "$pid"
        check "every controller catches up with the new leader" wait_for 60 "the quorum" caught_up
        check "the paused cluster is resumed" ctl resume kafka my-cluster
        from=$(date +%s)
        check "the certificates that the nodes had when the controller was killed expire" wait_for 180 "its end" expired "$scratch/then"
        check "every controller is caught up after the old certificates have expired" wait_for 60 "the quorum" caught_up
        note "longest gap of acknowledgements since it was back: $(producer gap h1 "$from") s"
}
short_gap() { is_no_session_timeout "$(producer gap h1)"; }
live_for_days() { # PORT...
        local port
        for port; do shown "$port" | openssl x509 -noout -checkend 86400 || return; done
}
tells_of_renewals() { # ROLE...: nodes of each
        local role
        for role; do journal | grep -E "update secret my-cluster-$role-[0-9]: expires in" || return; done
        lacks -E "update secret my-cluster-.*: it expired" -- journal
}

# The same with ZooKeeper, whose members restart each time.
test_short_lives_with_zookeeper() {
        lives_begin 12
        certificates_keep first
        check "the first short-lived certificates expire" wait_for 240 "their end" expired "$scratch/first"
        check "no write waits for a session timeout during renewals with ZooKeeper" short_gap
        days_of_seconds 86400
        calm "the ZooKeeper cluster settles with long-lived certificates again"
        check "brokers with ZooKeeper serve certificates that last for days again" live_for_days $ports
        check "the ZooKeeper nodes' Secrets have certificates that last for days again" members_live_for_days
        check "certificates of brokers and ZooKeeper nodes were renewed before they expired" tells_of_renewals kafka zookeeper
        check "a ZooKeeper node is killed" h1 systemctl kill -s KILL "$(zookeeper 1)"
        calm "the cluster settles after a ZooKeeper node is killed"
}
members_live_for_days() {
        local n
        for n in 0 1 2; do value "my-cluster-zookeeper-$n" "my-cluster-zookeeper-$n.crt" | openssl x509 -noout -checkend 86400 || return; done
}

# Values that open something, those of the authorities among them, are in no log.
no_secret_is_logged() {
        local name
        h1 journalctl --no-pager -o export >"$scratch/log"
        {
                for name in my-cluster-clients-ca-cert my-user $(nodes); do
                        secret "$name" | jq -r '.data | to_entries[] | select(.key | test("password$|key$")) | .value | @base64d'
                done
                h1 sqlite3 -readonly /var/lib/millrace/state.db "SELECT value FROM secrets WHERE name = 'my-cluster-clients-ca' AND key = 'ca.key'"
                cat "$root"/root/own-*.key
        } | grep '.\{12\}' | grep -v -e '-----' >"$scratch/patterns"
        grep -qF "my-cluster-trustbundle" "$scratch/log" && [ "$(wc -l <"$scratch/patterns")" -ge 20 ] || { wc -l "$scratch/patterns"; return 1; }
        ! grep -aF -f "$scratch/patterns" "$scratch/log" && ! grep -a "PRIVATE KEY" "$scratch/log"
}

with_zookeeper() {
        zookeeper_spec >"$spec"
        cluster_begin "with ZooKeeper"
        check "with ZooKeeper: the clients start" clients_begin
        test_renewal
        test_due
        test_cluster_key
        test_kinds_of_keys
        test_window
        test_clients_key "with ZooKeeper" "a spec that opens the maintenance window is applied" terms "* * * * * ?"
        check "no write has waited for a session timeout after both CA keys are replaced" short_gap
        cluster_end "with ZooKeeper"
        check "with ZooKeeper: the cluster is deleted" ctl delete -f - <"$spec"
        check "only the set-aside CAs remain once the Secrets with requests are deleted" only_set_aside_cas_remain
}

with_controllers() {
        export KAFKA_VERSION=4.3.1
        kraft_spec >"$spec"
        check "with controllers: a user-provided cluster CA is applied" ctl apply -f - < <(own_authority 1)
        own_authority 2 >/dev/null
        cluster_begin "with controllers"
        check "the user-provided CA has signed every node's certificate" all_of "own v1"
        h1 sh -c "cat /root/own-*.crt >>$kept/ca.crt"
        check "with controllers: the clients start" clients_begin $kept/ca.crt
        test_clients_key "with controllers" "a new key for the clients CA is requested" ask my-cluster-clients-ca force-replace
        test_own_key
        test_short_lives
        cluster_end "with controllers"
        check "no secret is in any log" no_secret_is_logged
        deleted_soon "with controllers"
}

with_short_lives() {
        zookeeper_spec "clusterCa: {generateCertificateAuthority: false, validityDays: 10, renewalDays: 5}" >"$spec"
        check "short-lived certificates with ZooKeeper: a user-provided cluster CA is applied" ctl apply -f - < <(own_authority 1)
        own_authority 2 >/dev/null
        cluster_begin "short-lived certificates with ZooKeeper"
        h1 sh -c "cat /root/own-*.crt >>$kept/ca.crt"
        check "short-lived certificates with ZooKeeper: the clients start" clients_begin $kept/ca.crt
        test_short_lives_with_zookeeper
        cluster_end "short-lived certificates with ZooKeeper"
        deleted_soon "short-lived certificates with ZooKeeper"
}

world_up
root=$(root_of h1)
setting "resync_seconds: 5"
for part in ${MILLRACE_CERTIFICATES:-with_zookeeper}; do $part; done
