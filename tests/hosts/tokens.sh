#!/bin/bash
# Clients with tokens: a listener whose broker checks them by the keys of an authorization server, and one whose broker asks that
# server. Who a token says somebody is decides what they may do.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"

export KAFKA_VERSION=4.3.2 MILLRACE_VERSIONS=4.3.2
unit=kafka@my-cluster-dual-role-0.service
extras=$MILLRACE_TEST_CACHE/dist/extras-oauth

# Without what Kafka has.
extras_fetch() (
        exec 9>"$extras.lock" && flock 9 || return
        [ ! -e "$extras" ] || return 0
        rm -rf "$extras.new"
        mvn -q -B -ntp -f "$MILLRACE_REPOSITORY/tests/stack/pom.xml" -P oauth dependency:copy-dependencies "-DoutputDirectory=$extras.new" \
                -DincludeGroupIds=io.strimzi,com.nimbusds,com.jayway.jsonpath,net.minidev,org.ow2.asm </dev/null &&
                chmod -R a+rX "$extras.new" && mv -T "$extras.new" "$extras"
)
extras_use() {
        sed -i "s|^  directory:.*|&\n  extras: $extras|" "$root/etc/millrace/hostd.yaml"
        h1 systemctl try-restart millrace-hostd
}

server_begin() {
        mkdir -p "$root/srv/sso"
        openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=h1 -addext subjectAltName=DNS:h1 \
                -keyout "$root/srv/sso/tls.key" -out "$root/srv/sso/tls.crt" 2>/dev/null
        printf '%s\n' "kafka knock" "writer pen" "stranger stone" >"$root/srv/sso/clients"
        h1 systemd-run -q --unit=sso "$MILLRACE_REPOSITORY/tests/stack/authorization-server" /srv/sso
        wait_for 30 "the authorization server" h1 curl -sf --cacert /srv/sso/tls.crt https://h1:8443/certs
}
secret_make() { # SECRET-OF-THE-BROKER
        printf '%s\n' "apiVersion: v1" "kind: Secret" "metadata: {name: sso}" "stringData:" "  secret: $1" "  ca.crt: |"
        sed 's/^/    /' "$root/srv/sso/tls.crt"
}
spec_print() {
        sed '/^    - name: tls/,/^    # There/d; /^    config:/,$d' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
        cat <<'END'
    - name: keys
      port: 9095
      type: internal
      tls: false
      authentication:
        type: oauth
        enablePlain: true
        validIssuerUri: https://h1:8443
        jwksEndpointUri: https://h1:8443/certs
        tokenEndpointUri: https://h1:8443/token
        userNameClaim: preferred_username
        tlsTrustedCertificates: [{secretName: sso, certificate: ca.crt}]
    - name: asked
      port: 9096
      type: internal
      tls: false
      authentication:
        type: oauth
        enableOauthBearer: false
        enablePlain: true
        validIssuerUri: https://h1:8443
        introspectionEndpointUri: https://h1:8443/introspect
        userNameClaim: preferred_username
        clientId: kafka
        clientSecret: {secretName: sso, key: secret}
        tlsTrustedCertificates: [{secretName: sso, certificate: ca.crt}]
    authorization: {type: simple, superUsers: [writer]}
    config: {default.replication.factor: 1, offsets.topic.replication.factor: 1, transaction.state.log.replication.factor: 1}
END
}

as() { echo "-X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=$1 -X sasl.password=$2"; } # NAME PASSWORD
token_of() { # NAME SECRET
        h1 curl -sf --cacert /srv/sso/tls.crt -u "$1:$2" -d grant_type=client_credentials https://h1:8443/token | jq -r .access_token
}
written() { h1 sh -c "echo x | kcat -P -b $1 -t demo -X message.timeout.ms=15000 $2 2>&1"; } # BOOTSTRAP OPTIONS
not_written() { # WHY BOOTSTRAP OPTIONS
        ! written "$2" "$3" >"$scratch/refused" && contains "$1" <"$scratch/refused"
}
# A client of Java that gets its token by itself.
by_bearer() { # NAME SECRET
        printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=OAUTHBEARER \
                sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler \
                "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
oauth.client.id=\"$1\" oauth.client.secret=\"$2\" oauth.token.endpoint.uri=\"https://h1:8443/token\" \
oauth.ssl.truststore.location=\"/srv/sso/tls.crt\" oauth.ssl.truststore.type=\"PEM\";" >"$root/root/client.properties"
        h1 java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$KAFKA_VERSION/libs/*:$extras/*" \
                org.apache.kafka.tools.TopicCommand --bootstrap-server h1:9095 --command-config /root/client.properties --list
}

extras_fetch || bail "the classes for tokens cannot be fetched"
host_with_package h1
root=$(root_of h1)
check "an authorization server runs" server_begin
check "its secret is applied" eval 'secret_make knock | ctl apply -f -'
check "the cluster is applied" eval 'spec_print | ctl apply -f -'
check "without the classes nothing starts, and it says which" wait_for 60 "the message" eval \
        'ctl describe kafka my-cluster | contains "put the jar kafka-oauth-server and those it needs into its libs or extras"'
check "nothing runs" same inactive "$(state_of "$unit")"
extras_use
check "with them it is ready" settled 300 || bail "it does not run"

check "who shows a secret that the server knows can write" passes h1:9095 demo "$(as writer pen)"
check "who does not is refused" not_written "Authentication failed" h1:9095 "$(as writer pencil)"
check "who is known may do what they may, and no more" not_written "authorization failed" h1:9095 "$(as stranger stone)"
check "a client of Java shows a token of its own" eval 'by_bearer writer pen | contains demo'
check "a listener that asks the server takes a token, too" passes h1:9096 demo "$(as writer "$(token_of writer pen)")"

mark
sed -i 's/^kafka .*/kafka again/' "$root/srv/sso/clients"
check "the broker's own secret changes" eval 'secret_make again | ctl apply -f -'
check "it restarts for that" tells "Normal Restarted my-cluster-dual-role-0: *oauth-asked-9096.secret*"
calm "with its new secret: back to the spec"
check "and asks with that" passes h1:9096 demo "$(as writer "$(token_of writer pen)")"
check "no secret is in the journal" lacks -E "knock|oauth.client.secret=.?again" -- h1 journalctl -q -o cat
