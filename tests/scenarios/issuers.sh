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
set_up "certmonger's CAs" eval 'local_ca $ca >"$scratch/nodes.crt" && local_ca $ca/users >"$scratch/users.crt"'
must "two issuers are configured in hostd.yaml" configure hostd issuers: "- {name: nodes, command: [$local_submit]}" \
        "- {name: users, command: [$local_submit, -d, $ca/users], namespaces: [default]}"
must "a cluster with two issuers becomes ready" settle apply cluster_local
must "the user logs in and writes" ann_starts_load
check "the node's certificate is from its issuer" is_served_from "$bootstrap" "$scratch/nodes.crt"
check "the user's certificate is from its issuer" openssl verify -CAfile "$scratch/users.crt" "$scratch/user.crt"

serial=$(served "$bootstrap" -noout -serial) before=$(processes)
# The command has no capabilities, so this locks it out.
must "the issuer goes down" h1 chmod 0 "$ca"
must "a renewal of the node's certificate is requested" annotate secret "$node" strimzi.io/force-renew=true
check "the status says that the renewal waits for the issuer" warns IssuerWaits
check "the status quotes the error of the issuer's command" warns "local-submit cannot reach the CA"
check "the node keeps running while the issuer is down" still_run "$before"
must "the node is killed" signal_node KILL "$node"
check "the node comes back without the issuer" wait_for 60 "the node" has_restarted "$before"
check "the restarted node keeps its old certificate while the issuer is down" wait_for 60 "its listener" prints "$serial" served "$bootstrap" -noout -serial
check "the load goes on without the issuer" load_goes_on

must "the issuer comes back" h1 chmod 700 "$ca"
check "the node gets a new certificate when the issuer is back" wait_for 90 "the renewal" serial_is_not "$serial"
check "the cluster settles, and a second pass plans nothing" settles
check "the new certificate is from the issuer" is_served_from "$bootstrap" "$scratch/nodes.crt"
check "the IssuerWaits warning is gone after the renewal" lacks IssuerWaits -- status conditions
check "the load goes on after the renewal" load_goes_on
load_stop
