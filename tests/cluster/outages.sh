#!/bin/bash
# What goes wrong around an API server: it goes away or starts anew, and so does what keeps its data; connections are cut or
# fall silent; somebody else wants an object otherwise; a right, a quota or a policy forbids something; a namespace goes with
# all that is in it; a clock is wrong; a process stands still. Nothing is lost, nothing is done twice, and it is said once.
. "$(dirname "$0")/../worlds/api-server.sh"
. "$(dirname "$0")/daemons-lib.sh"

export MILLRACE_KUBE_AUDIT=yes
server_up
at_exit all_down
example=$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml
set_of=my-cluster-dual-role-0

millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/$1/api.sock" "${@:2}"; } # WHO
health() { curl -s --unix-socket "$scratch/$1/api.sock" "http://localhost/$2"; } # WHO PATH
is_settled() { millctl "$1" plan -n "$2" | contains "Nothing to do"; } # WHO NAMESPACE

# --- what the server keeps, and who asked it for what

apply() { kubectl apply -n "$1" -f "${2:-$example}"; } # NAMESPACE [FILE]
field() { kubectl get -n "$1" "$2" -o "jsonpath=$3"; } # NAMESPACE OBJECT PATH
is_there() { kubectl get -n "$1" "${2:-sts/$set_of}"; } # NAMESPACE [OBJECT]
ours() { kubectl get -n "$1" statefulset,persistentvolumeclaim,service,configmap,secret,poddisruptionbudget,networkpolicy,serviceaccount \
        --show-managed-fields -l app.kubernetes.io/managed-by=millrace -o json; } # NAMESPACE
# What was written, and when.
writes() { ours "$1" | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.managedFields | map(select(.manager ==
        "millrace" and .subresource == null) | .time))"'; }
# A change that concerns one object, and no node.
budget() { # NAMESPACE N
        kubectl patch -n "$1" kafka my-cluster --type=merge \
                -p "{\"spec\": {\"kafka\": {\"template\": {\"podDisruptionBudget\": {\"metadata\": {\"labels\": {\"budget\": \"$2\"}}}}}}}"
}
budget_is() { same "$2" "$(field "$1" pdb/my-cluster-kafka '{.metadata.labels.budget}')"; } # NAMESPACE N
status_says() { # NAMESPACE WORDS: the condition of the cluster
        kubectl get -n "$1" kafka my-cluster -o json | jq -r '.status.conditions[] | select(.type == "Ready") | .message' | contains "$2"
}
edit_file() { kubectl patch -n "$1" "cm/$set_of" --type=merge -p '{"data":{"server.properties":"broker.id=7"}}'; } # NAMESPACE
file_is_right() { field "$1" "cm/$set_of" '{.data.server\.properties}' | contains process.roles; } # NAMESPACE

# Requests that changed something, or tried to; no lease, and no status. WHO [SINCE, as `moment` says it]
changes() {
        jq -r --arg who "$1" --arg since "${2:-}" 'select(.user.username == $who and .requestReceivedTimestamp > $since and
                (.verb | IN("create", "update", "patch", "delete")) and .objectRef.resource != "leases" and .objectRef.subresource != "status") |
                "\(.requestReceivedTimestamp) \(.verb) \(.objectRef.namespace) \(.objectRef.resource)/\(.objectRef.name) \(.responseStatus.code)"' \
                "$directory/audit.log"
}
requests() { jq -r --arg who "$1" --arg since "$2" 'select(.user.username == $who and .requestReceivedTimestamp > $since) |
        "\(.requestReceivedTimestamp) \(.verb) \(.requestURI) \(.responseStatus.code)"' "$directory/audit.log"; } # WHO SINCE
# After a recovery, the same error is news.
repeated_errors() { news main | matching -o "Cannot observe.*works\|can be observed again" | uniq -d; }
moment() { date -u +%Y-%m-%dT%H:%M:%S.%6NZ; }

check "the CRDs are established" established "$crds"/*.yaml
check "the Kubernetes controllers start" "$kube/kube" manage "$MILLRACE_STACK"
for ns in one two three four quiet pair east west; do kubectl create namespace "$ns" >/dev/null; done

# --- a connection that has died without anybody being told: nothing else is asked on it, so only its silence tells

prepare quiet "[quiet]"
check "a daemon starts for an empty namespace" up quiet
check "the daemon of the empty namespace logs its first pass" wait_for 10 "the log" grep -q "The first pass" "$scratch/quiet/log"
sleep 1
mode quiet silence
silent=$(seconds)

# --- a daemon with two clusters

prepare main "[one, two, three, four]" "" nobodies
check "the main daemon starts with the rights of an installation" eval 'give main && up main'
check "two clusters are applied" eval 'apply one && apply two'
check "both clusters get their StatefulSets and have empty plans" eval 'wait_for 20 "one" is_there one && wait_for 20 "two" is_there two && wait_for 20 "the plan" is_settled main one && wait_for 20 "the plan" is_settled main two'
check "the main daemon's readiness probe answers ok" same ok "$(health main readyz)"

# --- connections are cut all the time

forget main
start=$(moment)
mode main cut 2
edits() { for i in {1..8}; do budget one "$i" && sleep 2.5 || return; done; }
check "a spec is changed eight times while connections are cut" edits
mode main pass
check "the last change made while connections were cut is carried out" wait_for 15 "the budget" budget_is one 8
check "the plan is empty after the cut connections" wait_for 10 "the plan" is_settled main one
# What is told comes later, a few at a time.
changes main "$start" | grep -v " events/" >"$scratch/changes"
note "$(told main "Cannot observe") times told; $(wc -l <"$scratch/changes") writes"
check "eight changes over cut connections cause at most ten writes" eval '[ -s "$scratch/changes" ] && [ "$(wc -l <"$scratch/changes")" -le 10 ]'
check "the log does not repeat an error while connections are cut" prints_nothing repeated_errors
check "watches resume after a cut connection without a new list request" prints_nothing eval 'requests main "$start" | matching " list "'

# --- somebody else wants a file otherwise, and takes it by force, five times a second

quarrel() {
        printf '%s\n' '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"'"$set_of"'","namespace":"two"},"data":{"server.properties":"broker.id=7"}}' >"$scratch/other"
        while [ -e "$scratch/other" ]; do
                curl -s -o /dev/null -X PATCH -H "Content-Type: application/apply-patch+yaml" --cacert "$directory/pki/ca.crt" \
                        --cert "$directory/pki/admin.crt" --key "$directory/pki/admin.key" --data-binary @"$scratch/other" \
                        "$server/api/v1/namespaces/two/configmaps/$set_of?fieldManager=other&force=true"
                sleep .2
        done
}
forget main
start=$(moment)
fight=$(seconds)
quarrel &
check "the daemon logs that another client keeps changing a ConfigMap" wait_for 15 "the log" grep -q "another client keeps changing configMap $set_of" "$scratch/main/log"
check "the status says that another client keeps changing an object" wait_for 10 "the status" status_says two "another client keeps changing it"

# --- meanwhile, a right is missing

without_services() { jq '(.items[] | select(.metadata.name == "millrace") | .rules) |= (map(.resources -= ["services"]) +
        [{apiGroups: [""], resources: ["services"], verbs: ["get", "list", "watch", "delete"]}])' "$scratch/rights" | kubectl apply -f -; }
check "the daemon's right to write Services is revoked" without_services
check "the bootstrap Service is deleted" kubectl delete -n one svc my-cluster-kafka-bootstrap
check "the status names the missing right to patch Services" wait_for 10 "the status" status_says one 'cannot patch resource "services"'
check "the cluster with the contested ConfigMap still takes a spec change" eval 'budget two 3 && wait_for 15 "the budget" budget_is two 3'
check "the daemon logs the missing right once" same 1 "$(told main 'Kafka/one/my-cluster: a step failed')"
check "the right to write Services is granted again" kubectl apply -f "$scratch/rights"
check "the deleted Service is recreated once the right is back" wait_for 20 "the service" is_there one svc/my-cluster-kafka-bootstrap
check "the status no longer names the missing right" wait_for 10 "the status" lacks "cannot patch" -- field one kafka/my-cluster '{.status.conditions[?(@.type=="Ready")]}'

# --- a quota, and a policy

is_forbidden() { refuses "in this place" kubectl create -n four pdb probe --selector=a=b --min-available=1 --dry-run=server; }
check "an admission policy refuses PodDisruptionBudgets" eval 'forbid four policy poddisruptionbudgets && wait_for 20 "it" is_forbidden'
check "a quota of one Service is created" kubectl create quota -n three small --hard=count/services=1
check "clusters are applied in the namespaces with the quota and the policy" eval 'apply three && apply four'
check "the status quotes the API server's error for an exceeded quota" wait_for 15 "the status" status_says three "exceeded quota: small"
check "the status quotes the refusal of the admission policy" wait_for 15 "the status" status_says four "no poddisruptionbudgets in this place"
check "another cluster takes a spec change while two are blocked" eval 'budget one 1 && wait_for 10 "the budget" budget_is one 1'
sleep 5
check "the daemon logs the quota error and the policy error once each" same "1 1" "$(told main "Kafka/three/my-cluster: a step failed") $(told main "Kafka/four/my-cluster: a step failed")"
check "the quota is raised to ten Services" kubectl patch quota -n three small --type=merge -p '{"spec":{"hard":{"count/services":"10"}}}'
check "the StatefulSet is created once the quota is raised" wait_for 30 "the set" is_there three
check "the admission policy is removed" forbid_no_more
check "the StatefulSet is created once the admission policy is gone" wait_for 30 "the set" is_there four

# --- a namespace goes, with all that is in it, and comes back

id_of() { kubectl get -n "$1" "pvc/data-0-$set_of" -o json | jq -er '.metadata.annotations["millrace.io/identity"] | fromjson | .cluster_id'; }
# As its kubelet would say it.
was_ready() {
        kubectl patch -n three "pod/$set_of-0" --subresource=status --type=merge -p "{\"status\": {\"conditions\": [{\"type\": \"Ready\",
                \"status\": \"True\", \"lastTransitionTime\": \"$(date -u +%FT%TZ)\"}]}}" && wait_for 15 "its data to be known" knows_data
}
knows_data() { [ -n "$(field three "cm/$set_of" '{.data.known}')" ]; }
id=$(id_of three)
check "a node's data is recorded once its pod is ready" was_ready
check "a namespace is deleted" kubectl delete namespace three --timeout=60s
check "the daemon forgets the cluster of the deleted namespace" wait_for 10 "it" is_absent millctl main get kafka my-cluster -n three
check "the namespace is recreated and its cluster applied again" eval 'kubectl create namespace three && apply three'
check "the cluster in the recreated namespace gets its StatefulSet" wait_for 30 "the set" is_there three
check "the cluster in the recreated namespace has a new cluster id" lacks -F "$id" -- id_of three

# --- of two namespaces with a Role each, one loses it

role() { kubectl create rolebinding apart -n "$1" --clusterrole=millrace --user=apart; } # NAMESPACE
comes_back() { kubectl delete -n "$1" svc my-cluster-kafka-bootstrap && wait_for 15 "the service" is_there "$1" svc/my-cluster-kafka-bootstrap; }
key_of() { field "$1" secret/my-cluster-cluster-ca '{.data.ca\.key}'; } # NAMESPACE
prepare apart "[east, west]" "" nobodies
check "a daemon starts with a RoleBinding in each of two namespaces" eval 'role east && role west && up apart'
check "the clusters in east and west get their StatefulSets" eval 'apply east && apply west && wait_for 20 "east" is_there east && wait_for 20 "west" is_there west'
check "the plans for east and west are empty" eval 'wait_for 20 "the plan" is_settled apart east && wait_for 20 "the plan" is_settled apart west'
key=$(key_of west)
check "the daemon's RoleBinding in west is deleted" kubectl delete rolebinding apart -n west
# Who looks already is not asked again before that ends.
mode apart cut 1
check "the daemon logs that it is forbidden to observe west" wait_for 20 "the log" grep -q "Cannot observe namespace west of kubernetes: .* is forbidden" "$scratch/apart/log"
mode apart pass
unseen() { millctl apart get kafka my-cluster -n west -o json | contains "namespace west cannot be observed"; }
check "the cluster's status says that west cannot be observed" wait_for 10 "its status" unseen
check "a Service in east is restored while west is forbidden" comes_back east
check "a restarted daemon restores a Service in east while west is forbidden" eval 'down apart; up apart && comes_back east'
check "a ConfigMap is edited in the forbidden namespace" edit_file west
sleep 3
check "the ConfigMap in west stays edited while west is forbidden" prints broker.id=7 field west "cm/$set_of" '{.data.server\.properties}'
check "the ConfigMap in west is restored once the RoleBinding is back" eval 'role west && wait_for 45 "the file" file_is_right west'
check "the cluster CA key in west is unchanged" eval '[ -n "$key" ] && [ "$(key_of west)" = "$key" ]'
down apart

# --- the end of the quarrel

sleep "$(awk -v s="$(since "$fight")" 'BEGIN {print s < 60 ? 60 - s : 0}')"
quarrelled=$(changes main "$start" | grep -c "two configmaps/$set_of")
note "$quarrelled writes in $(since "$fight") s of a quarrel, $(grep -c "\"objectRef\":{[^}]*\"namespace\":\"two\",\"name\":\"$set_of\"" "$directory/audit.log") of both"
check "the daemon's writes to the contested ConfigMap are rate-limited" eval '[ "$quarrelled" -ge 5 ] && [ "$quarrelled" -le $((6 + $(since "$fight" | cut -d. -f1) / 30)) ]'
check "the daemon logs the rate limit of its reverts once" same 1 "$(told main "); it is reverted at most")"
rm "$scratch/other"
check "the contested ConfigMap is restored once the other client stops" wait_for 40 "the file" file_is_right two

# --- what was deleted while nobody was there

names() { ours one | jq -r '.items[] | "\(.kind)/\(.metadata.name)"' | sort; }
before=$(names)
check "the daemon ends with status 0" down main
check "a cluster's objects are deleted while the daemon is down" kubectl delete -n one svc,cm,pdb,networkpolicy,sts -l app.kubernetes.io/managed-by=millrace --wait=false
check "the main daemon starts again" up main
is_whole() { same "$before" "$(names)"; }
check "the objects deleted while the daemon was down are recreated" wait_for 30 "the objects" is_whole
restarted=$(seconds)

# --- the quiet place

sleep "$(awk -v s="$(since "$silent")" 'BEGIN {print s < 90 ? 90 - s : 0}')"
check "a daemon whose connection fell silent still sees a new cluster" eval 'apply quiet && wait_for 15 "the set" is_there quiet'
check "the daemon logs the silent connection at most twice" eval '[ "$(told quiet "Cannot observe")" -le 2 ]'
down quiet

# --- two replicas: a clock is wrong, a connection falls silent, a process stands still

lease="lease: {namespace: default, duration_seconds: 10, renew_deadline_seconds: 8, retry_period_seconds: 1"
prepare a "[pair]" "$lease, identity: a}"
prepare b "[pair]" "$lease, identity: b}"
holder() { kubectl get lease millrace -o 'jsonpath={.spec.holderIdentity} {.spec.leaseTransitions}'; }
leads() { holder | contains "$1 "; }
check "the library that skews the clock is compiled" skew
check "replica a starts and takes the lease" eval 'up a && wait_for 10 "the lease" leads a'
before=$(holder)
check "replica b starts with its clock an hour ahead" up b "LD_PRELOAD=$scratch/skew.so" MILLRACE_SKEW=3600
check "the log of replica b has times an hour ahead" eval 'tail -n 1 "$scratch/b/log" | jq -r .TIME | contains "$(date -u -d "+1 hour" +%Y-%m-%dT%H)"'
check "the leader creates the StatefulSet of a new cluster" eval 'apply pair && wait_for 20 "the set" is_there pair'
sleep 12
check "replica a keeps the lease although the clock of b is ahead" same "$before" "$(holder)"
check "the standby replica has written nothing" prints_nothing changes b
mode b gone
missed() { millctl b get kafka -A >/dev/null && health b readyz | contains "cannot be reached"; }
check "the standby's readiness probe reports an unreachable API server" wait_for 10 "readyz" missed
mode b pass
check "the standby is ready again once it reaches the API server" wait_for 10 "readyz" eval 'same ok "$(health b readyz)"'
mode a silence
sleep 10
check "the leader keeps the lease when its connection falls silent" same "$before" "$(holder)"
check "the leader carries out a change after its connection fell silent" eval 'budget pair 2 && wait_for 10 "the budget" budget_is pair 2'

# In the middle of something: what it was told before, and what it was about to do, is all there when it goes on.
sed 's/name: my-cluster/name: large/' "$MILLRACE_REPOSITORY/etc/examples/kafka-persistent.yaml" >"$scratch/large.yaml"
begun() { kubectl get -n pair svc large-kafka-bootstrap; }
check "a cluster of six nodes is applied" apply pair "$scratch/large.yaml"
for _ in {1..200}; do ! begun >/dev/null 2>&1 || break; done
kill -STOP "${pid[a]}"
stopped=$(seconds)
check "replica b takes the lease while the leader is frozen by SIGSTOP" wait_for 20 "the lease" leads b
taken=$(moment)
all_made() { same 6 "$(kubectl get -n pair sts -l strimzi.io/cluster=large --no-headers | wc -l)"; }
check "the new leader creates all six StatefulSets" wait_for 30 "the sets" all_made
check "the new leader restores a deleted Service" eval 'kubectl delete -n pair svc large-kafka-bootstrap && wait_for 10 "it" begun'
sleep "$(awk -v s="$(since "$stopped")" 'BEGIN {print s < 30 ? 30 - s : 0}')"
kill -CONT "${pid[a]}"
check "the former leader logs the lost lease after SIGCONT" wait_for 5 "the log" grep -q "lease default/millrace is lost" "$scratch/a/log"
check "the former leader's readiness probe answers ok" wait_for 5 "readyz" eval 'same ok "$(health a readyz)"'
check "the former leader's process still runs" kill -0 "${pid[a]}"
check "the former leader has written nothing since it lost the lease" prints_nothing changes a "$taken"

# --- the API server goes away for a minute: two after the start, kinds that are not there are asked for again

sleep "$(awk -v s="$(since "$restarted")" 'BEGIN {print s < 70 ? 70 - s : 2}')"
one=$(writes one) two=$(writes two)
forget main
check "the API server goes away for a minute" "$kube/kube" away "$MILLRACE_STACK"
gone=$(seconds)
not_ready() { health main readyz | contains "cannot be reached"; }
check "the readiness probe reports the unreachable API server" wait_for 15 "readyz" not_ready
check "the liveness probe answers ok while the API server is away" same ok "$(health main healthz)"
cpu() { awk '{print $14 + $15}' "/proc/${pid[main]}/stat"; }
before=$(cpu)
sleep "$(awk -v s="$(since "$gone")" 'BEGIN {print 60 - s}')"
note "the daemon's CPU in that minute: $((($(cpu) - before) * 10)) ms"
check "the daemon logs an outage of a minute once" same 1 "$(told main 'Cannot observe')"
check "the API server comes back" "$kube/kube" back "$MILLRACE_STACK"
back=$(seconds)
check "the daemon logs that the API server can be observed again" wait_for 30 "the log" eval '[ "$(told main "can be observed again")" -ge 1 ]'
note "back → observed again: $(since "$back") s"
check "the readiness probe answers ok after the outage" wait_for 5 "readyz" eval 'same ok "$(health main readyz)"'
check "the plan is empty after the outage" wait_for 10 "the plan" is_settled main one
sleep 2
check "the outage causes no write to the objects of two clusters" eval 'same "$one" "$(writes one)" && same "$two" "$(writes two)"'
check "a ConfigMap is edited after the outage" edit_file one
check "the ConfigMap edited after the outage is restored" wait_for 10 "the file" file_is_right one

# --- it starts anew, and so does etcd

for what in "" etcd; do
        forget main
        start=$(moment)
        check "${what:-the API server} is restarted" eval '"$kube/kube" away "$MILLRACE_STACK" '$what' && "$kube/kube" back "$MILLRACE_STACK" '$what
        check "a spec is changed after a control plane restart" budget one "$((2 + ${#what}))"
        check "the change after a control plane restart is carried out" wait_for 30 "the budget" budget_is one "$((2 + ${#what}))"
        check "the plan is empty after a control plane restart" wait_for 20 "the plan" is_settled main one
        check "the log does not repeat an error of ${what:-the API server}" prints_nothing repeated_errors
        changes main "$start" | grep " 200" >"$scratch/changes"
        check "no object is written twice after a control plane restart" prints_nothing eval 'cut -d" " -f2-4 "$scratch/changes" | sort | uniq -d'
done

# --- no rights across the cluster, as where it is installed for one namespace

kubectl create namespace narrow >/dev/null
prepare narrow "[narrow]" "" nobodies
check "a daemon starts without the rights for cluster-scoped objects" eval 'kubectl create clusterrolebinding narrow --clusterrole=millrace --user=narrow && up narrow'
check "a cluster with a nodeport listener is applied" apply narrow "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml"
check "the nodeport cluster gets a StatefulSet without cluster-scoped rights" wait_for 20 "a set" is_there narrow sts/my-cluster-dual-0
warnings() { kubectl get -n narrow kafka my-cluster -o json | jq -r '.status.conditions[].message'; }
check "the status advises to bind the ClusterRole millrace-machine-reader" wait_for 10 "the warning" eval 'warnings | contains "bind the ClusterRole millrace-machine-reader"'
