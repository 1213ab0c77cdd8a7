# certmonger's local signer is both CAs of a node. While it is down, a renewal waits and a killed node comes back.
# worlds: one-host
# needs: nothing
# leaves: changed
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/issuers.sh"

node=my-cluster-dual-0 ca=/var/lib/certmonger/local

cluster_local() {
        ca_secret nodes "$scratch/nodes.crt" && ca_secret users "$scratch/users.crt" &&
                cluster_with_cas 1 "clusterCa: $(signed_by nodes), clientsCa: $(signed_by users)"
}
serial_is_not() { served "$bootstrap" -noout -serial | grep -vxF "$1"; } # SERIAL

set_up certmonger certmonger_unpack
set_up "its CAs" eval 'local_ca $ca >"$scratch/nodes.crt" && local_ca $ca/users >"$scratch/users.crt"'
must "root names the issuers" configure hostd issuers: "- {name: nodes, command: [$local_submit]}" \
        "- {name: users, command: [$local_submit, -d, $ca/users], namespaces: [default]}"
must "a cluster with two issuers becomes ready" settle apply cluster_local
must "the user logs in and writes" ann_starts_load
check "the node's certificate is from its issuer" is_served_from "$bootstrap" "$scratch/nodes.crt"
check "the user's certificate is from its issuer" openssl verify -CAfile "$scratch/users.crt" "$scratch/user.crt"

serial=$(served "$bootstrap" -noout -serial) before=$(processes)
# The command has no capabilities, so this locks it out.
must "the issuer goes down" h1 chmod 0 "$ca"
must "the node's certificate is to be renewed" annotate secret "$node" strimzi.io/force-renew=true
check "the status says that the renewal waits" warns IssuerWaits
check "the status says what the command answered" warns "local-submit cannot reach the CA"
check "the node keeps running" still_run "$before"
must "the node is killed" signal_node KILL "$node"
check "the node comes back without the issuer" wait_for 60 "the node" has_restarted "$before"
check "the node has its old certificate" wait_for 60 "its listener" prints "$serial" served "$bootstrap" -noout -serial
check "the load goes on without the issuer" load_goes_on

must "the issuer comes back" h1 chmod 700 "$ca"
check "the node gets a new certificate" wait_for 90 "the renewal" serial_is_not "$serial"
check "the cluster settles, and a second pass plans nothing" settles
check "the new certificate is from the issuer" is_served_from "$bootstrap" "$scratch/nodes.crt"
check "the warning is gone" lacks IssuerWaits -- status conditions
check "the load goes on after the renewal" load_goes_on
load_stop
