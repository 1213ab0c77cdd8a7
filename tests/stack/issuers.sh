# Real issuers on the host h1: Debian's certmonger, and Vault from conda-forge.

# --- certmonger. Its helpers need no daemon. The packages are only unpacked, and not on this machine, where every host would start it.

local_submit=/usr/lib/certmonger/local-submit
certmonger_unpack() {
        local cache=$MILLRACE_TEST_CACHE/certmonger apt=("$MILLRACE_REPOSITORY/packaging/dependencies" --wait apt-get -qy)
        local download=("${apt[@]}" -o "Dir::Cache::archives=$cache" --download-only --reinstall --no-install-recommends install certmonger)
        mkdir -p "$cache/partial"
        [ -e "$cache/ready" ] || { "${download[@]}" || { "${apt[@]}" update && "${download[@]}"; }; } || return
        touch "$cache/ready" && h1 dpkg --force-unsafe-io --no-triggers --unpack "$cache"/*.deb
}
local_ca() { # DIRECTORY: makes a CA there, and prints its certificate
        h1 mkdir -p "$1" && h1 env CERTMONGER_OPERATION=FETCH-ROOTS "$local_submit" -d "$1" | openssl x509
}

# --- Vault, in its mode for development

vault_url=http://127.0.0.1:8200/v1
vault_submit=/usr/libexec/millrace/millrace-vault-submit
vault() { h1 curl -sS --fail-with-body --noproxy '*' -H 'X-Vault-Token: of-the-test' "$vault_url/$1" ${2:+-d "$2"}; } # PATH [JSON]
vault_up() {
        local cache=$MILLRACE_TEST_CACHE/conda
        mkdir -p "$cache" && flock "$cache/vault.lock" sh -c '[ -e "$0/vault/ready" ] ||
                { micromamba create -y -q -r "$0/root" -p "$0/vault" --override-channels -c conda-forge vault && touch "$0/vault/ready"; }' "$cache" &&
                h1 systemd-run --unit vault -E HOME=/root "$cache/vault/bin/vault" server -dev -dev-no-store-token -dev-root-token-id=of-the-test &&
                wait_for 30 Vault vault sys/mounts/pki '{"type": "pki", "config": {"max_lease_ttl": "87600h"}}' &&
                vault sys/policies/acl/kafka '{"policy": "path \"pki/sign/kafka\" {capabilities = [\"update\"]}"}' &&
                vault auth/token/create '{"policies": ["kafka"]}' | jq -er .auth.client_token | h1 sh -c 'umask 077 && cat >/etc/millrace/vault-token'
}
vault_ca() { # NAME: makes a CA, and prints its certificate
        vault pki/root/generate/internal "{\"common_name\": \"$1\", \"issuer_name\": \"$1\", \"ttl\": \"43800h\"}" | jq -er .data.certificate
}
# The role replaces the organization, and shortens the lifetime to 20 days.
vault_signs_with() { # NAME
        vault pki/roles/kafka "{\"issuer_ref\": \"$1\", \"allow_any_name\": true, \"organization\": \"Example\", \"max_ttl\": \"480h\"}"
}

# --- for scenarios: a cluster whose only listener asks for certificates, with the user ann and her topic

ca_secret() { # NAME FILE
        echo ---
        jq -cn --arg name "$1" --rawfile ca "$2" '{apiVersion: "v1", kind: "Secret", metadata: {$name}, stringData: {"ca.crt": $ca}}'
}
signed_by() { # ISSUER: a CA of the spec, whose certificate is in the Secret of that name
        echo "{generateCertificateAuthority: false, type: cert-manager,
                certManager: {issuerRef: {name: $1}, caCertRef: {secretName: $1, certificate: ca.crt}}}"
}
cluster_with_cas() { # NODES FIELDS-OF-SPEC [GRACE-PERIOD]
        pool dual "$1" "controller, broker"
        resource Kafka my-cluster "kafka: {version: $release, authorization: {type: simple}, config: {$small_options},
                listeners: [{name: mtls, port: 9094, type: internal, tls: true, authentication: {type: tls}}]},
                entityOperator: {topicOperator: {}, userOperator: {}}${2:+, $2}" "millrace.io/ca-grace-period: '${3:-0}'"
        resource KafkaTopic orders "partitions: $1, replicas: $1, config: {min.insync.replicas: $(($1 / 2 + 1))}"
        resource KafkaUser ann "authentication: {type: tls}, $(may "Read, Write")"
}

as_ann=(-X security.protocol=ssl -X "ssl.ca.location=$scratch/trusted.crt"
        -X "ssl.certificate.location=$scratch/user.crt" -X "ssl.key.location=$scratch/user.key")
trust_cluster_ca() { secret my-cluster-cluster-ca-cert ca.crt >>"$scratch/trusted.crt"; }
ann_starts_load() {
        ready kafkatopic/orders && ready kafkauser/ann && find_bootstrap && trust_cluster_ca &&
                secret ann user.crt >"$scratch/user.crt" && secret ann user.key >"$scratch/user.key" && load_start orders "${as_ann[@]}"
}
served() { # ADDRESS OPTION...: prints a part of the certificate that a client gets there
        client timeout 20 openssl s_client -connect "$1" -cert "$scratch/user.crt" -key "$scratch/user.key" </dev/null 2>/dev/null |
                openssl x509 -nameopt RFC2253 "${@:2}"
}
is_served_from() { served "$1" | openssl verify -no-CApath -no-CAstore -CAfile "$2"; } # ADDRESS CA-FILE
