# A running node goes from its own CA to Vault, whose role changes the subject and the lifetime. A client that trusts both loses nothing.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/issuers.sh"

cluster_vault() { ca_secret vault "$scratch/$1.crt" && cluster_with_cas 1 "clusterCa: $(signed_by vault)"; } # CA
trusts_only() { prints "$(openssl x509 -in "$1")" secret my-cluster-cluster-ca-cert ca.crt; } # CA-FILE
arrives_at() { # CA
        wait_for 240 "the node's certificate" is_served_from "$bootstrap" "$scratch/$1.crt" &&
                wait_for 240 "the old CA to go" trusts_only "$scratch/$1.crt" && settles 240 && load_goes_on
}
follows_the_role() { # ADDRESS
        served "$1" -noout -subject | contains O=Example && served "$1" -noout -checkend $((19 * 86400)) &&
                refuses "will expire" served "$1" -noout -checkend $((21 * 86400))
}
# The daemon is a super user only if the nodes know its new subject.
daemon_manages() { put KafkaTopic "$1" "partitions: 1, replicas: 1"; } # TOPIC

set_up Vault vault_up
set_up "Vault's CA" eval 'vault_ca first >"$scratch/first.crt" && vault_signs_with first'
cp "$scratch/first.crt" "$scratch/trusted.crt"
must "Vault is configured as an issuer in hostd.yaml" configure hostd issuers: \
        "- {name: vault, command: [$vault_submit, '$vault_url/pki/sign/kafka', /etc/millrace/vault-token]}"
must "a cluster with its own CA becomes ready" settle apply cluster_with_cas 1 ""
must "the user logs in and writes" ann_starts_load

must "the cluster CA is changed to Vault" apply cluster_vault first
must "the node gets a certificate from Vault, and the cluster's own CA is dropped" arrives_at first
check "the certificate has the role's organization and lifetime" follows_the_role "$bootstrap"
check "the daemon still manages topics after the change to Vault" daemon_manages after-first
load_stop
check "Vault's token is not in the journal of millrace" lacks -F "$(h1 cat /etc/millrace/vault-token)" -- h1 journalctl -u 'millrace*'
