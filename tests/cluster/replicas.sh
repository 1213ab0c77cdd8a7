#!/bin/bash
# Replicas of a daemon without a memory of its own on a real API server: one leads, the others follow what it does, and
# whoever takes over goes on from what the API server keeps, with the same keys and without writing anything again.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
at_exit all_down
declare -A pid=()

millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/$1/api.sock" "${@:2}"; } # REPLICA

up() { # REPLICA
        local at=$scratch/$1
        mkdir -p "$at/resources.d"
        printf '%s\n' "platform: kubernetes" "resources: $at/resources.d" "socket: $at/api.sock" "state: ':memory:'" \
                "platform_config:" "  kubeconfig: $KUBECONFIG" "  lease: {namespace: default, identity: $1, duration_seconds: 6," \
                "    renew_deadline_seconds: 4, retry_period_seconds: 1}" >"$at/millraced.yaml"
        rm -f "$at/api.sock"
        "$MILLRACE_BUILD/millraced" --config "$at/millraced.yaml" >>"$at/log" 2>&1 &
        pid[$1]=$!
        wait_for 10 "the local API of $1" test -S "$at/api.sock"
}

down() { # REPLICA SIGNAL
        local it=${pid[$1]:-}
        unset "pid[$1]"
        [ -z "$it" ] || { kill "-$2" "$it" 2>/dev/null; wait "$it" 2>/dev/null; }
}

all_down() { for it in "${!pid[@]}"; do down "$it" TERM; done; }

holder() { kubectl get lease millrace -o 'jsonpath={.spec.holderIdentity}'; }
leads() { same "$1" "$(holder)"; }
ours() { kubectl get statefulset,persistentvolumeclaim,service,configmap,secret,poddisruptionbudget,networkpolicy,serviceaccount \
        --show-managed-fields -l app.kubernetes.io/managed-by=millrace -o json; }
# What we have written, and when.
writes() { ours | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.managedFields | map(select(.manager ==
        "millrace" and .subresource == null) | .time))"'; }
key_of() { kubectl get secret "$1" -o 'jsonpath={.data.ca\.key}'; }
is_planned_out() { millctl "$1" plan | contains "Nothing to do"; } # REPLICA
set_there() { kubectl get sts my-cluster-dual-role-0; }
heap_is() { kubectl get sts/my-cluster-dual-role-0 cm/my-cluster-dual-role-0 -o json | contains "$1"; }
edit() { # HEAP
        kubectl patch knp dual-role --type merge -p "{\"spec\": {\"jvmOptions\": {\"-Xmx\": \"$1\", \"-Xms\": \"$1\"}}}"
}

check "the CRDs are established" established "$crds"/*.yaml
check "the first replica starts" up a
check "the first replica takes the lease" wait_for 5 "the lease" leads a
check "a spec is applied" kubectl apply -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
check "the leader creates the spec's StatefulSet" wait_for 20 "the set" set_there
check "the first leader's plan becomes empty" wait_for 20 "the plan" is_planned_out a
key=$(key_of my-cluster-cluster-ca)
check "the cluster CA's key is stored in a Secret" test -n "$key"
before=$(writes)
check "a second replica starts" up b
check "the second replica logs which replica holds the lease" wait_for 10 "a word of it" grep -q "the replica a, which holds the lease default/millrace" "$scratch/b/log"
sleep 3
check "no object is written after the second replica starts" same "$before" "$(writes)"
check "the first replica keeps the lease after the second starts" leads a

# --- the leader is killed

start=$(seconds)
down a KILL
check "the second replica takes the lease after the leader is killed" wait_for 12 "the other" leads b
note "kill → the other leads: $(since "$start") s"
check "the new leader's plan is empty after the failover" wait_for 20 "the plan" is_planned_out b
check "the new leader has written no object after the failover" same "$before" "$(writes)"
check "the cluster CA's key is unchanged after the failover" same "$key" "$(key_of my-cluster-cluster-ca)"
check "the pool's heap size is changed" edit 300m
check "the new leader applies the changed heap size" wait_for 20 "the heap" heap_is Xmx300m
check "the new leader's plan is empty after the change of heap size" wait_for 20 "the plan" is_planned_out b
check "the cluster CA's key is unchanged after the change of heap size" same "$key" "$(key_of my-cluster-cluster-ca)"

# --- the leader ends as it should

check "the killed replica starts again" up a
check "the restarted replica logs that the other one holds the lease" wait_for 10 "a word of it" grep -q "the replica b, which holds the lease default/millrace" "$scratch/a/log"
start=$(seconds)
before=$(writes)
down b TERM
check "the standby replica takes the lease soon after the leader gets SIGTERM" wait_for 3 "the other" leads a
note "end → the other leads: $(since "$start") s"
check "no object is written after the handover on SIGTERM" eval 'wait_for 20 "the plan" is_planned_out a && same "$before" "$(writes)"'

# --- the lease is taken from the leader

check "the lease is patched to name another holder" kubectl patch lease millrace --type merge -p '{"spec": {"holderIdentity": "c"}}'
check "the leader logs that it has lost the lease" wait_for 12 "the log" grep -q "lease default/millrace is lost" "$scratch/a/log"
check "the former leader logs the new holder of the lease" wait_for 5 "the log" eval 'tail -n 5 "$scratch/a/log" | contains "the replica c, which holds the lease default/millrace"'
check "the former leader keeps running after it loses the lease" kill -0 "${pid[a]}"
check "the former leader leads again when the other holder's lease expires" wait_for 15 "the lease" leads a
check "the replica that regained the lease plans and writes nothing" eval 'wait_for 20 "the plan" is_planned_out a && same "$before" "$(writes)"'
down a KILL

# --- what only the API server remembers

check "a replica starts after all replicas have ended" up b
check "the only replica takes the killed leader's expired lease" wait_for 15 "the lease" leads b
check "the plan is empty after all replicas were restarted" wait_for 20 "the plan" is_planned_out b
check "the cluster CA's key is unchanged after all replicas were restarted" same "$key" "$(key_of my-cluster-cluster-ca)"
check "no replica logs the cluster CA's key" lacks -F "$(base64 -d <<<"$key" | sed -n 2p)" -- cat "$scratch"/*/log
