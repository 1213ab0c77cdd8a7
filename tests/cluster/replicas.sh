#!/bin/bash
# Two replicas of a daemon without a state file. One leads. Whoever takes over goes on from what the API server keeps, with the same
# keys and without writing anything again. The clock of the replica b is an hour ahead.
# level: gate-kubernetes
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"

daemon_state=:memory:

configure() { # NAME, which is also its user
        "$kube/kube" certificate "$MILLRACE_STACK" "$1" "/O=system:masters/CN=$1" && proxy_up "$directory/$1.conf" &&
                daemon_config "$scratch/proxy.conf" "lease: {namespace: default, identity: $1, duration_seconds: 10, renew_deadline_seconds: 8, retry_period_seconds: 1}"
}
lease() { jsonpath lease/millrace "{.spec.$1}"; } # FIELD
leads() { prints "$1" lease holderIdentity; }     # NAME
follows() { is_logged "the replica $1, which holds the lease default/millrace"; } # NAME
# So many renewals take longer than a lease lasts.
is_renewed_often() { # NAME
        local i transitions=$(lease leaseTransitions) last
        for i in {1..12}; do
                last=$(lease renewTime) && soon eval 'differs "$last" "$(lease renewTime)"' || return
        done
        leads "$1" && prints "$transitions" lease leaseTransitions
}
takes_over() { soon leads "$1" && replica "$1" first_pass_ends && replica "$1" comes_to_rest; } # NAME
ca_key() { secret_entry my-cluster-cluster-ca ca.key; }
readiness() { curl -s --unix-socket "$scratch/api.sock" http://localhost/readyz; }
set_heap() { merge knp/dual-role "{\"spec\": {\"jvmOptions\": {\"-Xmx\": \"$1\"}}}" && soon says "Xmx$1" kubectl get sts,cm -o json; } # SIZE

server_up
at_exit 'replica a daemon_kill; replica b daemon_kill'
must "the CRDs are installed" crds_install
for name in a b; do set_up "the replica $name" replica $name configure $name; done
set_up "a wrong clock" eval 'ln -s 3600 "$scratch/b/skew" && skew_build "$scratch/b/skew.so"'

must "the first replica leads, and creates a cluster" eval 'replica a daemon_up && soon leads a && kubectl apply -f "$single_node" &&
        soon kubectl get sts my-cluster-dual-role-0 && replica a comes_to_rest'
key=$(ca_key)
must "the second replica logs who holds the lease" eval 'replica b daemon_up && soon replica b follows a'
check "its clock is ahead" test "$(date -d "$(tail -n 1 "$scratch/b/log" | jq -r .TIME)" +%s)" -gt $(($(date +%s) + 1800))
check "the leader keeps the lease although that clock is ahead" is_renewed_often a
check "the standby is not ready while it cannot reach the API server" eval 'replica b proxy_mode gone && soon says "cannot be reached" replica b readiness'
check "the standby is ready again afterwards" eval 'replica b proxy_mode pass && soon prints ok replica b readiness'
check "the leader keeps the lease when its connection falls silent" eval 'replica a proxy_mode silence && is_renewed_often a'

check "the standby takes over from a killed leader" eval 'replica a daemon_kill && takes_over b'
check "it has written nothing, as a standby or as the new leader" prints_nothing audited_writes b
check "the new leader carries out a change" set_heap 300m

must "the killed replica returns as the standby" eval 'rm "$scratch/a/log" && replica a daemon_up && soon replica a follows b && replica b comes_to_rest'
start=$(audit_time)
check "a leader that ends gives up the lease" eval 'replica b daemon_down && lacks "^b$" -- eval "echo holder; lease holderIdentity"'
check "the standby takes over, and writes nothing" eval 'takes_over a && prints_nothing audited_writes a "$start"'

# The leader freezes in the middle of its work. What it was about to do is all there when it goes on.
large_sets() { count_of . kubectl get sts -l strimzi.io/cluster=large -o name; }
must "the other replica returns as the standby" eval 'rm "$scratch/b/log" && replica b daemon_up && soon replica b follows a'
must "the leader freezes while it creates six nodes" eval 'sed "s/name: my-cluster/name: large/" "$MILLRACE_REPOSITORY/etc/examples/kafka-persistent.yaml" |
        kubectl apply -f - && kill -STOP "$(replica a daemon_pid)"'
check "the standby takes over from the frozen leader" soon leads b
start=$(audit_time)
check "the new leader creates all nodes" soon prints 6 large_sets
check "the former leader goes on as the standby" eval ': >"$scratch/a/log" && kill -CONT "$(replica a daemon_pid)" &&
        soon replica a is_logged "lease default/millrace is lost" && soon replica a follows b && soon prints ok replica a readiness'
check "the former leader has written nothing since it lost the lease" prints_nothing audited_writes a "$start"

check "the key of the CA has outlasted all leaders" prints "$key" ca_key
check "no replica has logged that key" lacks -F "$(sed -n 2p <<<"$key")" -- cat "$scratch"/{a,b}/log
