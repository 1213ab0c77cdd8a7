#!/bin/bash
# What happens is told by Events of the API, with the rights the installation gives and no other: on the resource, on the
# pod or the set, counted when it repeats, nothing when nothing happens, and no pass depends on any of it.
. "$(dirname "$0")/lib.sh"

server_up
set_of=my-cluster-dual-role-0

millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" "$@"; }
merge() { kubectl patch "$1" --type=merge -p "$2"; } # OBJECT PATCH
is_settled() { millctl plan | contains "Nothing to do"; }
ours() { kubectl get events.events.k8s.io -A -o json | jq '[.items[] | select(.reportingController == "millrace.io/millraced")]'; }
# Of an object, of a reason: how often it was told, and in how many objects.
tally() { # KIND NAME REASON [WORDS]
        ours | jq -r --arg kind "$1" --arg name "$2" --arg reason "$3" --arg words "${4:-}" '[.[] | select(.regarding.kind == $kind and
                .regarding.name == $name and .reason == $reason and (.note | contains($words)))] | "\(length) \(map(.series.count // 1) | add // 0)"'
}
is_told() { [ "$(tally "$@" | cut -d' ' -f1)" -gt 0 ] || { ours | jq -r '.[] | "\(.regarding.kind)/\(.regarding.name) \(.reason) \(.note)"'; false; }; }
is_calm() { ours | jq -S . >"$scratch/calm" && sleep 6 && same "$(cat "$scratch/calm")" "$(ours | jq -S .)"; }

# Who may do what packaging/kubernetes gives, but for what a filter takes away.
rights() { # JQ-FILTER
        kubectl create --dry-run=client -o json -f "$MILLRACE_REPOSITORY/packaging/kubernetes/daemon/rights.yaml" |
                jq -s --arg ns default '{apiVersion: "v1", kind: "List", items: map(if .items then .items[] else . end) |
                map(.metadata.namespace = $ns | if .kind == "Role" then '"$1"' else .subjects[0].namespace = $ns end)}' | kubectl apply -f -
}
all_rights=.
no_events='.rules |= map(select(.resources | index("events") | not))'
account() {
        kubectl create serviceaccount millrace && kubectl create token millrace --duration=24h >"$scratch/token" &&
                kubectl config view --raw -o json | jq --arg token "$scratch/token" '.users[0].user = {tokenFile: $token}' >"$scratch/millrace.conf"
}

check "the controllers run" "$kube/kube" manage "$MILLRACE_STACK"
check "the kinds are known" established "$crds"/*.yaml
check "there is an account" account
check "with the rights of an installation" rights "$all_rights"
daemon_config "$scratch/millrace.conf" "namespaces: [default]"
check "the daemon begins" daemon_up

# --- a resource of the API

check "a cluster is applied" kubectl apply -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
check "its node is started" wait_for 20 "the pod" kubectl get pod "$set_of-0"
check "the cluster tells it" wait_for 10 "its events" is_told Kafka my-cluster Started "start $set_of"
check "the pod or its set tells it" wait_for 10 "its events" eval 'is_told Pod "$set_of-0" Started || is_told StatefulSet "$set_of" Started'
check "kubectl describe shows it" eval 'kubectl describe kafka my-cluster | tee "$scratch/describe" | contains "start $set_of"'
check "and who says so" contains millrace.io/millraced <"$scratch/describe"
check "kubectl get events shows it" eval 'kubectl get events | contains kafka/my-cluster'
check "each knows the other" eval 'ours | jq -e --arg pod "$set_of" ".[] | select(.regarding.kind == \"Kafka\" and .reason == \"Started\") |
        .related.name | startswith(\$pod)"'
check "all is told after a while" wait_for 60 "the last event" is_calm
note "$(ours | jq length) events for the first start"
check "of which there are few" eval '[ "$(ours | jq length)" -le 15 ]'
cp "$scratch/calm" "$scratch/before"
sleep 10
check "then no more is written" same "$(jq -S . "$scratch/before")" "$(ours | jq -S .)"

# --- what somebody else does, and what comes of it

check "a file is edited" merge "cm/$set_of" '{"data":{"server.properties":"broker.id=7"}}'
check "what repairs it is told" wait_for 15 "the event" is_told Kafka my-cluster Updated "$set_of"
spoil() { # the same again and again
        local n
        for n in 1 2 3 4; do
                kubectl scale "sts/$set_of" --replicas=0 && wait_for 15 "its pod" eval 'same 1 "$(kubectl get "sts/$set_of" -o jsonpath={.spec.replicas})"' || return
        done
}
check "a set is scaled down four times" spoil
is_counted() { [ "$(tally Kafka my-cluster "$1" | cut -d' ' -f2)" -ge "$2" ] || { tally Kafka my-cluster "$1"; false; }; }
check "which is told with a count" wait_for 30 "the count" eval 'is_counted Repaired 4 || is_counted Started 5'
check "in few objects" eval 'ours | jq -r ".[] | \"\(.regarding.kind) \(.reason) \(.series.count) \(.note)\""; [ "$(ours | jq length)" -le 25 ]'
check "kubectl get events shows how often" eval 'kubectl get events.v1. -o json | jq -e "[.items[] | select(.series.count > 1)] | length > 0"'
check "nothing that was planned has failed" eval '! grep -q "a step failed" "$scratch/log"'

# --- what is wrong

pod_fails() {
        kubectl patch "pod/$set_of-0" --subresource=status --type=merge -p '{"status":{"containerStatuses":[{"name":"kafka",
                "image":"x","imageID":"","ready":false,"restartCount":0,"state":{"waiting":{"reason":"ImagePullBackOff","message":"no such image"}}}]}}'
}
check "a pod without an image" pod_fails
check "is a warning of the cluster" wait_for 20 "the event" is_told Kafka my-cluster Failed "ImagePullBackOff: no such image"
check "and of the pod" wait_for 10 "the event" is_told Pod "$set_of-0" Failed "ImagePullBackOff: no such image"
check "as kubectl describe says" eval 'kubectl describe pod "$set_of-0" | grep Warning | contains ImagePullBackOff'
check "an edit that makes no sense" merge kafka/my-cluster '{"spec":{"kafka":{"version":"9.9.9"}}}'
check "is answered by an event" wait_for 10 "the event" is_told Kafka my-cluster InvalidResource "Kafka 9.9.9 is not known"
check "and put right" merge kafka/my-cluster '{"spec":{"kafka":{"version":"4.3.2"}}}'
check "a field without effect" merge kafka/my-cluster '{"spec":{"kafka":{"brokerRackInitImage":"example.com/init"}}}'
check "is a warning" wait_for 10 "the event" eval 'ours | jq -e ".[] | select(.regarding.name == \"my-cluster\" and .type == \"Warning\" and
        (.note | contains(\"brokerRackInitImage\")))"'

# --- what waits

heap() { merge knp/dual-role "{\"spec\": {\"jvmOptions\": {\"-Xmx\": \"$1\", \"-Xms\": \"$1\"}}}"; }
pod_starts() { kubectl delete pod "$set_of-0" --force --grace-period=0 --ignore-not-found; sleep 2; kubectl get pod "$set_of-0"; }
check "a pod that starts for long" wait_for 20 "the pod" pod_starts
check "is to be restarted" heap 300m
check "the roll says that it waits" wait_for 60 "the event" is_told Kafka my-cluster Waiting "it is still starting"
check "the pod has an event about the wait" wait_for 20 "the event" is_told Pod "$set_of-0" Waiting "restart $set_of"

# --- what is told of a pod that goes is told of its set, too

check "a pod that has ended" pod_fails
check "is replaced, since its set is another one" wait_for 40 "the pod" eval 'is_told StatefulSet "$set_of" Started || is_told StatefulSet "$set_of" Repaired'

# --- secrets

secrets() { kubectl get secrets -A -o json | jq -r '.items[] | select(.type != "kubernetes.io/service-account-token") | .data // {} | .[] | @base64d' 2>/dev/null |
        grep -aE '^[A-Za-z0-9+/=_-]{12,}$' | grep -v '^MI' | sort -u; }
secrets >"$scratch/secrets"
check "there are secrets" test -s "$scratch/secrets"
check "no secret is in an event" lacks -qFf "$scratch/secrets" -- ours

# --- files

check "a cluster of a file" eval 'sed "s/my-cluster/filed/g" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | sed "s/name: dual-role/name: of-file/" >"$scratch/resources.d/filed.yaml"'
check "tells it where it can" wait_for 30 "the events" eval 'is_told StatefulSet filed-of-file-0 Started || is_told Pod filed-of-file-0-0 Started'
check "which is on no resource" eval 'same "0 0" "$(tally Kafka filed Started)"'

# --- who may not write them

check "the rights to write events go" rights "$no_events"
forget_steps
ours | jq -S . >"$scratch/before"
edited() { kubectl get "$1" -o json | contains "$2"; }
spoiled() { merge "cm/$1" '{"data":{"server.properties":"broker.id=7"}}' && wait_for 20 "the file" fails edited "cm/$1" broker.id=7; } # NODE
check "what is edited meanwhile is put right" spoiled "$set_of"
check "what is missing is said" wait_for 20 "the log" is_logged "Events cannot be written"
check "and what" is_logged 'resource \"events\" in API group'
check "more is edited, and put right" spoiled filed-of-file-0
sleep 3
check "it is said once" same 1 "$(grep -c "Events cannot be written" "$scratch/log")"
check "nothing was written" same "$(cat "$scratch/before")" "$(ours | jq -S .)"
check "no pass has failed" eval '! tail -n "+$told" "$scratch/log" | grep "a step failed" | grep -v ImagePull'
check "with the rights" rights "$all_rights"
again() { spoiled filed-of-file-0; sleep 5; [ "$(ours | jq -S .)" != "$(cat "$scratch/before")" ]; }
check "they are written again" wait_for 100 "an event" again
check "the daemon ends as it should" daemon_down
