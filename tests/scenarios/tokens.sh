# Clients with OAuth tokens. One listener checks them with the keys of an authorization server, and one asks that server. The name in
# a token decides what a client may do.
# worlds: one-host
# needs: nothing
# leaves: nothing
. "$worlds/../stack/extras.sh"

sso=$(root_of h1)/srv/sso
oauth="type: oauth, enablePlain: true, validIssuerUri: 'https://h1:8443', userNameClaim: preferred_username,
        tlsTrustedCertificates: [{secretName: sso, certificate: ca.crt}]"
listeners="$plain_listener,
        {name: keys, port: 9095, type: internal, tls: false, authentication: {$oauth,
                jwksEndpointUri: 'https://h1:8443/certs', tokenEndpointUri: 'https://h1:8443/token'}},
        {name: asked, port: 9096, type: internal, tls: false, authentication: {$oauth, enableOauthBearer: false,
                introspectionEndpointUri: 'https://h1:8443/introspect', clientId: kafka, clientSecret: {secretName: sso, key: secret}}}"

cluster_tokens() { # SECRET-OF-THE-BROKER
        jq -cn --arg secret "$1" --rawfile ca "$sso/tls.crt" '{apiVersion: "v1", kind: "Secret", metadata: {name: "sso"}, stringData: {$secret, "ca.crt": $ca}}'
        pool dual 1 "controller, broker"
        kafka_resource "" "authorization: {type: simple, superUsers: [writer]}"
}
ask_server() { client curl -sf --cacert "$sso/tls.crt" "https://h1:8443/$1" "${@:2}"; } # TARGET OPTION...
server_starts() {
        mkdir -p "$sso"
        openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=h1 -addext subjectAltName=DNS:h1 -keyout "$sso/tls.key" -out "$sso/tls.crt"
        printf '%s\n' "kafka knock" "writer pen" "stranger stone" >"$sso/clients"
        h1 systemd-run -q --unit=sso "$MILLRACE_REPOSITORY/tests/stack/authorization-server" /srv/sso && at_exit 'h1 systemctl stop sso' &&
                wait_for 30 "the authorization server" ask_server certs
}

as() { echo "-X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=$1 -X sasl.password=$2"; } # NAME PASSWORD
passes_with_a_token() { passes h1:9096 demo "$(as writer "$(ask_server token -u writer:pen -d grant_type=client_credentials | jq -r .access_token)")"; }
is_refused() { # WHY NAME PASSWORD
        ! h1 sh -c "echo x | kcat -P -b h1:9095 -t demo -X message.timeout.ms=15000 $(as "$2" "$3")" 2>"$scratch/refused" && contains "$1" <"$scratch/refused"
}
topics_by_bearer() {
        printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=OAUTHBEARER \
                sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler \
                "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
oauth.client.id=\"writer\" oauth.client.secret=\"pen\" oauth.token.endpoint.uri=\"https://h1:8443/token\" \
oauth.ssl.truststore.location=\"$sso/tls.crt\" oauth.ssl.truststore.type=\"PEM\";" >"$scratch/bearer"
        client java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*:$extras/*" \
                org.apache.kafka.tools.TopicCommand --bootstrap-server h1:9095 --command-config "$scratch/bearer" --list
}

set_up "the jars for OAuth" extras_fetch oauth
must "an authorization server runs" server_starts
must "a cluster with OAuth listeners is applied" apply cluster_tokens knock
check "describe names the jar that OAuth lacks" wait_for 60 "the message" \
        outputs "put the jar kafka-oauth-server and those it needs into its libs or extras" ctl describe kafka my-cluster
check "no node starts without the jars for OAuth" is_state kafka@my-cluster-dual-0 inactive
configure hostd && extras_use
must "the cluster becomes ready with the jars for OAuth" settled

check "a client with a secret that the server knows can write" passes h1:9095 demo "$(as writer pen)"
check "a client with a wrong secret is refused" is_refused "Authentication failed" writer pencil
check "a known client without rights is refused" is_refused "authorization failed" stranger stone
check "a Java client gets in with a token that it fetched" eval 'topics_by_bearer | contains demo'
check "a listener with introspection accepts a token" passes_with_a_token

mark
sed -i 's/^kafka .*/kafka again/' "$sso/clients"
must "the broker's client secret changes" apply cluster_tokens again
check "the broker restarts for its new client secret" tells "Normal Restarted my-cluster-dual-0: *oauth-asked-9096.secret*"
check "the broker checks tokens with its new client secret" eval 'settles && passes_with_a_token'
check "no client secret is in the journal" lacks -E "knock|oauth.client.secret=.?again" -- h1 journalctl -q -o cat
cluster_down cluster_tokens again
