#!/bin/bash
# What happens is told by Events of the API, with the rights the installation gives and no other: on the resource, on the
# pod or the set, counted when it repeats, nothing when nothing happens, and no pass depends on any of it.
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
set_of=my-cluster-dual-role-0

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

check "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
check "the CRDs are established" established "$crds"/*.yaml
check "a ServiceAccount is created for the daemon" account
check "the ServiceAccount gets the rights of an installation" rights "$all_rights"
daemon_config "$scratch/millrace.conf" "namespaces: [default]"
check "the daemon starts" daemon_up

# --- a resource of the API

check "a cluster is applied" kubectl apply -f "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
check "the cluster's pod is created" wait_for 20 "the pod" kubectl get pod "$set_of-0"
check "the Kafka resource gets a Started event" wait_for 10 "its events" is_told Kafka my-cluster Started "start $set_of"
check "the pod or its StatefulSet gets a Started event" wait_for 10 "its events" eval 'is_told Pod "$set_of-0" Started || is_told StatefulSet "$set_of" Started'
check "kubectl describe kafka shows the Started event" eval 'kubectl describe kafka my-cluster | tee "$scratch/describe" | contains "start $set_of"'
check "kubectl describe kafka names millraced as the source of events" contains millrace.io/millraced <"$scratch/describe"
check "kubectl get events shows an event of the Kafka resource" eval 'kubectl get events | contains kafka/my-cluster'
check "the Kafka resource's Started event names the node as its related object" eval 'ours | jq -e --arg pod "$set_of" ".[] | select(.regarding.kind == \"Kafka\" and .reason == \"Started\") |
        .related.name | startswith(\$pod)"'
check "the events stop changing after the first start" wait_for 60 "the last event" is_calm
note "$(ours | jq length) events for the first start"
check "the first start produces at most 15 events" eval '[ "$(ours | jq length)" -le 15 ]'
cp "$scratch/calm" "$scratch/before"
sleep 10
check "no event is written while nothing happens" same "$(jq -S . "$scratch/before")" "$(ours | jq -S .)"

# --- what somebody else does, and what comes of it

check "a node's ConfigMap is edited by hand" merge "cm/$set_of" '{"data":{"server.properties":"broker.id=7"}}'
check "the repair of an edited ConfigMap gives an Updated event" wait_for 15 "the event" is_told Kafka my-cluster Updated "$set_of"
spoil() { # the same again and again
        local n
        for n in 1 2 3 4; do
                kubectl scale "sts/$set_of" --replicas=0 && wait_for 15 "its pod" eval 'same 1 "$(kubectl get "sts/$set_of" -o jsonpath={.spec.replicas})"' || return
        done
}
check "a StatefulSet is scaled down and restored four times" spoil
is_counted() { [ "$(tally Kafka my-cluster "$1" | cut -d' ' -f2)" -ge "$2" ] || { tally Kafka my-cluster "$1"; false; }; }
check "repeated repairs of a StatefulSet are counted in events" wait_for 30 "the count" eval 'is_counted Repaired 4 || is_counted Started 5'
check "there are at most 25 Event objects after repeated repairs" eval 'ours | jq -r ".[] | \"\(.regarding.kind) \(.reason) \(.series.count) \(.note)\""; [ "$(ours | jq length)" -le 25 ]'
check "kubectl get events shows the count of a repeated event" eval 'kubectl get events.v1. -o json | jq -e "[.items[] | select(.series.count > 1)] | length > 0"'
check "no step has failed during the first start and the repairs" lacks "a step failed" -- cat "$scratch/log"

# --- what is wrong

pod_fails() {
        kubectl patch "pod/$set_of-0" --subresource=status --type=merge -p '{"status":{"containerStatuses":[{"name":"kafka",
                "image":"x","imageID":"","ready":false,"restartCount":0,"state":{"waiting":{"reason":"ImagePullBackOff","message":"no such image"}}}]}}'
}
check "the pod's status is set to ImagePullBackOff" pod_fails
check "ImagePullBackOff gives a Failed event on the Kafka resource" wait_for 20 "the event" is_told Kafka my-cluster Failed "ImagePullBackOff: no such image"
check "ImagePullBackOff gives a Failed event on the pod" wait_for 10 "the event" is_told Pod "$set_of-0" Failed "ImagePullBackOff: no such image"
check "kubectl describe pod shows ImagePullBackOff as a warning" eval 'kubectl describe pod "$set_of-0" | grep Warning | contains ImagePullBackOff'
check "an unknown Kafka version is applied" merge kafka/my-cluster '{"spec":{"kafka":{"version":"9.9.9"}}}'
check "an unknown Kafka version gives an InvalidResource event" wait_for 10 "the event" is_told Kafka my-cluster InvalidResource "Kafka 9.9.9 is not known"
check "a known Kafka version is applied again" merge kafka/my-cluster '{"spec":{"kafka":{"version":"4.3.2"}}}'
check "a field without effect is applied" merge kafka/my-cluster '{"spec":{"kafka":{"brokerRackInitImage":"example.com/init"}}}'
check "a field without effect gives a Warning event" wait_for 10 "the event" eval 'ours | jq -e ".[] | select(.regarding.name == \"my-cluster\" and .type == \"Warning\" and
        (.note | contains(\"brokerRackInitImage\")))"'

# --- what waits

heap() { merge knp/dual-role "{\"spec\": {\"jvmOptions\": {\"-Xmx\": \"$1\", \"-Xms\": \"$1\"}}}"; }
pod_starts() { kubectl delete pod "$set_of-0" --force --grace-period=0 --ignore-not-found; sleep 2; kubectl get pod "$set_of-0"; }
check "the failed pod is replaced by one that never becomes ready" wait_for 20 "the pod" pod_starts
check "a new heap size, which needs a restart, is applied" heap 300m
check "a roll that waits for a starting pod gives the Kafka resource a Waiting event" wait_for 60 "the event" is_told Kafka my-cluster Waiting "it is still starting"
check "a pod whose restart waits gets a Waiting event" wait_for 20 "the event" is_told Pod "$set_of-0" Waiting "restart $set_of"

# --- what is told of a pod that goes is told of its set, too

check "the status of the pod that awaits a restart is set to ImagePullBackOff" pod_fails
check "the failed pod's StatefulSet has a Started or Repaired event" wait_for 40 "the pod" eval 'is_told StatefulSet "$set_of" Started || is_told StatefulSet "$set_of" Repaired'

# --- secrets

secrets() { kubectl get secrets -A -o json | jq -r '.items[] | select(.type != "kubernetes.io/service-account-token") | .data // {} | .[] | @base64d' 2>/dev/null |
        grep -aE '^[A-Za-z0-9+/=_-]{12,}$' | grep -v '^MI' | sort -u; }
secrets >"$scratch/secrets"
check "the Secrets hold values to search the events for" test -s "$scratch/secrets"
check "no secret is in an event" lacks -qFf "$scratch/secrets" -- ours

# --- files

check "a cluster is written to a file in resources.d" eval 'sed "s/my-cluster/filed/g" "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" | sed "s/name: dual-role/name: of-file/" >"$scratch/resources.d/filed.yaml"'
check "a cluster from a file gets a Started event on its StatefulSet or pod" wait_for 30 "the events" eval 'is_told StatefulSet filed-of-file-0 Started || is_told Pod filed-of-file-0-0 Started'
check "a cluster from a file gets no Started event on a Kafka resource" eval 'same "0 0" "$(tally Kafka filed Started)"'

# --- who may not write them

check "the daemon's rights to write events are revoked" rights "$no_events"
forget_steps
ours | jq -S . >"$scratch/before"
spoiled() { merge "cm/$1" '{"data":{"server.properties":"broker.id=7"}}' && wait_for 20 "the file" lacks -F broker.id=7 -- kubectl get "cm/$1" -o json; } # NODE
check "an edited ConfigMap is repaired without the right to write events" spoiled "$set_of"
check "the daemon logs that it cannot write events" wait_for 20 "the log" is_logged "Events cannot be written"
check "the log names events as the forbidden resource" is_logged 'resource \"events\" in API group'
check "a second ConfigMap is repaired without the right to write events" spoiled filed-of-file-0
sleep 3
check "the daemon logs the missing right to write events once" same 1 "$(grep -c "Events cannot be written" "$scratch/log")"
check "no event is written without the right" same "$(cat "$scratch/before")" "$(ours | jq -S .)"
check "no step fails while the right to write events is missing" no_step_failed_but ImagePull recent_log
check "the daemon's rights to write events are restored" rights "$all_rights"
again() { spoiled filed-of-file-0; sleep 5; differs "$(cat "$scratch/before")" "$(ours | jq -S .)"; }
check "events are written again once the right is back" wait_for 100 "an event" again
check "the daemon exits cleanly" daemon_down
