#!/bin/bash
# The record of new users, on a real broker. The daemon is killed after each write of a creation, and users are edited, deleted and
# replaced while it is down. Kafka then has exactly what the remaining resources ask for, and what an administrator has put there.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/../stack/tenants.sh"

password="authentication: {type: scram-sha-512}"
confirmed="millrace.io/confirm-deletion: 'true'"

start() { STRIMZI_KAFKA_BOOTSTRAP_SERVERS=$bootstrap STRIMZI_OPERATOR_NAMESPACE=operators daemon_up; }
configure() { daemon_state=:memory: daemon_config "$1" "namespaces: [default], lease: {namespace: operators${2:+, $2}}"; } # KUBECONFIG [MORE-OF-LEASE]
kafka() { "$MILLRACE_BUILD/millctl" kafka "$@" --bootstrap-server "$bootstrap"; }
named() { kafka "$1" list -o json | matching -o "$2-[a-z0-9]*" | sed "s/^$2-//" | sort -u | xargs; } # acls|users PREFIX
in_kafka() { wait_for 30 "the $1 of $2" prints "$3" named "$1" "$2"; }                                 # acls|users PREFIX NAMES
logs_in() { # USER PASSWORD
        echo "$2" | "$MILLRACE_BUILD/millctl" kafka topics list -b "$scram" --ca-file "$scratch/broker/ca.crt" --user "$1" --password-file -
}
by_hand() { echo by-hand | kafka users set "$1" --new-password-file -; } # USER
maps() { kubectl -n operators get configmaps -l app.kubernetes.io/component=new-resources -o json; }
has_records() { prints "$1" eval "maps | jq '[.items[].data[]] | length'"; } # NUMBER
has_waits() { prints "$1" eval "maps | jq '[.items[].data[] | fromjson | select(.status.approvals)] | length'"; } # NUMBER
approve_held() { # REGEX: of the numbers in the names
        local words
        millctl list approvals | grep -oP "to approve: millctl \Kapprove kafkauser held-$1 .*" >"$scratch/commands" || return
        while read -ra words; do millctl "${words[@]}" || return; done <"$scratch/commands"
}
goes_on() { put KafkaUser "later-$1" "$password"; } # NAME: the daemon has done what came before this user
all_ready() { kubectl wait --for=condition=Ready --timeout=120s kafkauser "$@"; } # NAME...
all_have() { kubectl get kafkausers -o json | jq -e "all(.items[]; $1)"; }   # JQ-TEST
are_finished() { wait_for 60 "the finalizers" all_have '.metadata | .deletionTimestamp or (.finalizers | length > 0)' && wait_for 30 "the records" has_records 0; }

refuse_finalizers() { forbid default kafka.strimzi.io kafkausers UPDATE kubectl label kafkauser/trial a=b; }

# --- the steps: each stops the daemon from going further, and waits until it is there

names="again edited gone guarded kept stays"
before_secret() { proxy_mode hold '^PATCH./api/v1/namespaces/default/secrets/'; }
reach_secret() { wait_for 30 "a Secret" eval 'kubectl get secrets | grep secret-' && in_kafka users secret ""; }
before_record() { proxy_mode hold '^POST.*/configmaps|"kind":.?"ConfigMap"'; }
reach_record() { wait_for 30 "the records" has_records 8 && in_kafka users record "" && in_kafka acls record ""; }
before_kafka() { forbid default kafka.strimzi.io kafkausers/status UPDATE merge kafkauser/trial '{"status": {"secret": "a"}}' --subresource=status; }
reach_kafka() { in_kafka users kafka "$names" && in_kafka acls kafka "$names" && has kafkauser/kafka-stays '.status == null and .metadata.finalizers == null'; }
before_status() { refuse_finalizers; }
reach_status() { all_ready status-{again,edited,gone,guarded,kept,stays} && has kafkauser/status-stays '.metadata.finalizers == null'; }
before_finalizer() { forbid operators "" configmaps "UPDATE, DELETE" kubectl -n operators delete configmap trial; }
reach_finalizer() { wait_for 30 "the finalizers" all_have '.metadata.name == "trial" or .metadata.deletionTimestamp or (.metadata.finalizers | contains(["millrace.io/user"]))' && has_records 6; }

create() { # STEP NAME...
        local who
        for who in "${@:2}"; do tenant KafkaUser "$1-$who" "$password, $(may Read)" "$confirmed"; done | kubectl create -f -
}
# Another finalizer keeps the resource "guarded". The name "again" gets a new resource, unless the old one has its finalizer.
# Only then does the annotation of "kept" outlast the deletion.
change() { # STEP
        kubectl annotate --overwrite "kafkauser/$1-kept" millrace.io/confirm-deletion=false &&
                kubectl patch "kafkauser/$1-edited" --type=json -p '[{"op": "remove", "path": "/spec/authorization"}]' &&
                merge "kafkauser/$1-guarded" "$(kubectl get "kafkauser/$1-guarded" -o json | jq -c '{metadata: {finalizers: (.metadata.finalizers + ["example.com/guard"])}}')" &&
                remove kafkauser "$1"-{again,gone,guarded,kept} || return
        [ "$1" = finalizer ] || write KafkaUser "$1-again" "$password"
}

play() { # STEP USERS ACLS [NAME...]: who has a password and ACLs in the end; further resources
        # shellcheck disable=SC2086
        must "$1: the daemon gets that far" eval "create $1 $names ${*:4} && before_$1 && start && reach_$1"
        daemon_kill
        proxy_mode pass
        [[ $1 == secret || $1 == record ]] || set_up "the end of the policy" forbid_no_more
        [ "$1" != record ] || must "$1: an administrator takes two of the names" eval 'by_hand record-late && by_hand record-lost && remove kafkauser record-lost'
        must "$1: users change while it is down" eval "change $1 && start"
        check "$1: the right users have passwords" in_kafka users "$1" "$2"
        check "$1: the right users have ACLs" in_kafka acls "$1" "$3"
        check "$1: the user that stays logs in" eval "ready kafkauser/$1-stays && logs_in $1-stays \$(secret $1-stays password)"
        [ "$1" = finalizer ] || check "$1: the new resource of an old name becomes ready" ready "kafkauser/$1-again"
        check "$1: the finalizers come, and the records go" eval 'merge kafkauser/trial "{\"metadata\": {\"finalizers\": [\"example.com/guard\"]}}" && are_finished'
        daemon_down
}

server_up
at_exit 'replica two daemon_kill'
broker_up
must "the CRDs are there" eval 'established "$crds"/kafka{topics,users}.*.yaml && kubectl create namespace operators &&
        kubectl -n operators create configmap trial && tenant KafkaUser trial "" | kubectl create -f -'
set_up "the proxy" proxy_up "$KUBECONFIG" "$directory/pki"
configure "$scratch/proxy.conf"
replica two configure "$KUBECONFIG" "identity: two"

play secret "again edited stays" "stays"
play record "again edited late lost stays" "late stays" late lost
check "a password that was set by hand is neither replaced nor deleted" eval 'logs_in record-late by-hand && logs_in record-lost by-hand && unready kafkauser/record-late approve'
play kafka "again edited stays" "stays"
play status "again edited stays" "stays"
play finalizer "edited kept stays" "kept stays"

# --- while the daemon runs

must "forty users become ready while finalizers are refused" eval 'create many {10..49} && refuse_finalizers && start && in_kafka users many "$(seq 10 49 | xargs)" && ready kafkauser/many-49'
check "they share a few ConfigMaps" eval 'has_records 40 && maps | jq -e ".items | length <= 10"'
maps | jq '.items[0] | .metadata |= {name, labels, namespace: "default"} | .data |= (to_entries[:1] | from_entries | map_values(gsub("many-[0-9]+"; "record-lost")))' >"$scratch/forged"
check "a deleted one leaves Kafka" eval 'kubectl delete kafkauser many-10 && in_kafka users many "$(seq 11 49 | xargs)" && wait_for 30 "its record" has_records 39'
check "a record in a team's namespace counts for nothing" eval 'kubectl create -f "$scratch/forged" && daemon_kill && kubectl delete kafkauser many-11 && start &&
        in_kafka users many "$(seq 12 49 | xargs)" && logs_in record-lost by-hand'
replaced=(twice-{30..49})
check "many that are deleted and applied again need no approval" eval 'confirmed= create twice {30..49} && all_ready "${replaced[@]}" && kubectl delete kafkauser "${replaced[@]}" &&
        create twice {30..49} && all_ready "${replaced[@]}" && wait_for 30 "the password" logs_in twice-30 "$(secret twice-30 password)"'
check "a mass deletion waits for approvals" eval 'replica two start && confirmed= create held {10..19} && all_ready held-{10..19} && kubectl delete kafkauser held-{10..19} &&
        wait_for 30 "the waits" has_waits 10 && in_kafka users held "$(seq 10 19 | xargs)"'
check "the listed commands approve, although the resources are gone" eval 'approve_held "1[0-5]" && millctl annotate kafkauser held-19 millrace.io/confirm-deletion=false &&
        in_kafka users held "16 17 18 19" && wait_for 30 "the records" has_waits 3'
check "the few others still wait after a change of the leader" eval 'daemon_kill && wait_for 60 "the new leader" replica two approve_held 16 &&
        in_kafka users held "17 18 19" && goes_on second && in_kafka users held "17 18 19"'
check "they still wait after a restart" eval 'replica two daemon_down && start && wait_for 60 "the daemon" approve_held 17 && in_kafka users held "18 19" &&
        goes_on third && in_kafka users held "18 19" &&
        approve_held 18 && in_kafka users held 19'
check "a declined deletion stays declined" in_kafka users finalizer "edited kept stays"
check "the others get their finalizers later" eval 'forbid_no_more && are_finished'
must "many users with finalizers wait for approvals" eval 'confirmed= create burst {10..19} && all_ready burst-{10..19} && are_finished &&
        unwrite=$(kubectl get kafkauser/burst-19 -o json | jq -c "[{op: \"replace\", path: \"/status\", value: .status}]") &&
        remove kafkauser burst-{10..19} && wait_for 30 "the waits" all_have ".status.approvals or (.metadata.name | startswith(\"burst-\") | not)"'
check "one whose status the daemon had not written yet waits too" eval 'daemon_kill && kubectl patch kafkauser/burst-19 --subresource=status --type=json -p "$unwrite" && start &&
        unready kafkauser/burst-19 approve && in_kafka users burst "$(seq 10 19 | xargs)"'
must "they are approved" eval 'kubectl annotate kafkauser burst-{10..19} millrace.io/confirm-deletion=true && in_kafka users burst ""'
check "a record that a restore has brought back deletes no user" eval 'daemon_down && sed s/record-lost/many-12/g "$scratch/forged" | jq ".metadata.namespace = \"operators\"" |
        kubectl create -f - && start && are_finished && ready kafkauser/many-12 && logs_in many-12 "$(secret many-12 password)"'
check "a daemon that may not record writes the finalizer first" eval 'forbid operators "" configmaps CREATE kubectl -n operators create configmap another &&
        put KafkaUser unrecorded "$password" && has kafkauser/unrecorded ".metadata.finalizers != null" && has_records 0'
