# Clients with OAuth tokens. One listener checks them with the keys of an authorization server, and one asks that server. The name in
# a token decides what a client may do. A host needs extra jars for that.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/extras.sh"

sso=$scratch/sso server=10.77.0.1
oauth="type: oauth, enablePlain: true, validIssuerUri: 'https://h1:8443', userNameClaim: preferred_username,
        tlsTrustedCertificates: [{secretName: sso, certificate: ca.crt}]"
listeners="{name: keys, port: 9095, type: internal, tls: false, authentication: {$oauth,
                jwksEndpointUri: 'https://$server:8443/certs', tokenEndpointUri: 'https://$server:8443/token'}},
        {name: asked, port: 9096, type: internal, tls: false, authentication: {$oauth, enableOauthBearer: false,
                introspectionEndpointUri: 'https://$server:8443/introspect', clientId: kafka, clientSecret: {secretName: sso, key: secret}}}"

cluster_tokens() { # SECRET-OF-THE-BROKER
        echo ---
        jq -cn --arg secret "$1" --rawfile ca "$sso/tls.crt" '{apiVersion: "v1", kind: "Secret", metadata: {name: "sso"}, stringData: {$secret, "ca.crt": $ca}}'
        pool dual 1 "controller, broker"
        kafka_resource "" "authorization: {type: simple, superUsers: [writer]}"
}
ask_server() { client curl -sf --noproxy '*' --cacert "$sso/tls.crt" "https://$server:8443/$1" "${@:2}"; } # TARGET OPTION...
server_starts() {
        mkdir -p "$sso"
        openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=sso -addext "subjectAltName=IP:$server" -keyout "$sso/tls.key" -out "$sso/tls.crt"
        printf '%s\n' "kafka knock" "writer pen" "stranger stone" >"$sso/clients"
        client sh -c 'echo $$ >"$1/pid" && exec "$0" "$1"' "$worlds/../stack/authorization-server" "$sso" >"$sso/log" 2>&1 &
        at_exit 'kill "$(cat "$sso/pid")"'
        wait_for 30 "the authorization server" ask_server certs
}

as() { kcat -t demo -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X "sasl.username=$1" -X "sasl.password=$2" "${@:3}"; } # NAME PASSWORD OPTION...
writes() { printf "%0${3:-1}d\n" 0 | as "$1" "$2" -P -X message.timeout.ms=30000 2>&1; } # NAME PASSWORD [BYTES]
is_refused() { refuses "$1" writes "${@:2}"; } # WHY NAME PASSWORD [BYTES]
writes_with_a_token() {
        bootstrap=${bootstrap/%9095/9096} writes writer "$(ask_server token -u writer:pen -d grant_type=client_credentials | jq -r .access_token)"
}
topics_by_bearer() {
        printf '%s\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=OAUTHBEARER \
                sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler \
                "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
oauth.client.id=\"writer\" oauth.client.secret=\"pen\" oauth.token.endpoint.uri=\"https://$server:8443/token\" \
oauth.ssl.truststore.location=\"$sso/tls.crt\" oauth.ssl.truststore.type=\"PEM\";" >"$scratch/bearer"
        client java -Xmx128m -XX:TieredStopAtLevel=1 -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*:$extras/*" \
                org.apache.kafka.tools.TopicCommand --bootstrap-server "$bootstrap" --command-config "$scratch/bearer" --list
}

must "an authorization server runs" server_starts
set_up "the jars for OAuth" extras_fetch oauth
must "a cluster with OAuth listeners is applied" apply cluster_tokens knock
check "describe names the jar that OAuth lacks" wait_for 60 "the message" \
        outputs "put the jar kafka-oauth-server and those it needs into its libs or extras" ctl describe kafka my-cluster
check "no node starts without the jars for OAuth" is_state kafka@my-cluster-dual-0 inactive
extras_use
cluster_up tokens knock

check "an OAuth client with a valid secret writes and reads" eval 'writes writer pen 40000 && as writer pen -C -q -e | contains 0000'
check "an OAuth client with a wrong secret is refused" is_refused "Authentication failed" writer pencil
check "a known OAuth client without ACLs is refused" is_refused "authorization failed" stranger stone
check "a listener with introspection accepts a token" writes_with_a_token
check "a Java client logs in with a token that it fetched" eval 'topics_by_bearer | contains demo'

before=$(processes)
mark
sed -i 's/^kafka .*/kafka again/' "$sso/clients"
check "the broker restarts for its new client secret" eval 'apply cluster_tokens again && wait_for 120 "the broker" has_restarted "$before"'
check "the broker checks tokens with its new client secret" eval 'settles && writes_with_a_token'
check "an event names the client secret as the cause of the restart" tells "Normal Restarted my-cluster-dual-0: *oauth-asked-9096.secret*"
check "no client secret is in the journal" lacks -E "knock|oauth.client.secret=.?again" -- h1 journalctl -q -o cat
