#!/bin/bash
# The log has each request that returns the values of a Secret, and the reports of millctl kafka. Users' text stays text there.
# level: ci
. "$(dirname "$0")/lib.sh"

secrets=/api/v1/namespaces/team/secrets
table="Accept: application/json;as=Table;v=v1;g=meta.k8s.io"
ask() { curl -sS --unix-socket api.sock -X "$1" "http://localhost$2" -H "Content-Type: application/${type:-json}" "${@:3}"; } # METHOD PATH [OPTION...]
patch() { type=$1 ask PATCH "$secrets/$2" -d "$3"; } # TYPE NAME BODY
logged() { # CMD...: prints the entries that it causes, and keeps its answer
        local before
        before=$(wc -l <daemon.log) && "$@" >answer && tail -n "+$((before + 1))" daemon.log | matching -E "Secret read|Kafka write"
}
is_read() { says "$1" logged "${@:2}" && grep -e Q0FOQVJZ -e CANARY answer; } # TEXT CMD...
is_no_read() { prints_nothing logged "$@" && lacks -e Q0FOQVJZ -e CANARY -- cat answer; } # CMD...
secret() { echo "{\"metadata\": {\"name\": \"$1\"}, \"stringData\": {\"a\": \"CANARY\"}}"; } # NAME
report() { jq -n "$1" | ask POST /apis/millrace.io/v1/namespaces/team/kafkas/c/commands -d @-; } # JQ

check "the daemon starts" start_daemon || bail "no daemon"
set_up "a kubeconfig" millctl kubeconfig ann --role team -n team
check "the answer of a create is logged" is_read "Secret read by uid:$(id -u): POST" ask POST $secrets -d "$(secret one)"
check "a get is logged with its user" is_read "Secret read by ann: GET $secrets/one from 127.0.0.1: team/one." remotely ann get secret one -o json
check "a list is logged with its names" is_read team/one. ask GET /api/v1/secrets
check "a watch is logged" is_read "a watch begins" ask GET "$secrets?watch=1&timeoutSeconds=1"
check "the answer of an update is logged" is_read team/one. ask PUT $secrets/one -d "$(secret one)"
check "the answer of an apply is logged" is_read team/one. patch apply-patch+yaml one "$(secret one)"
check "the answer of an empty patch in a dry run is logged" is_read team/one. patch merge-patch+json "one?dryRun=All" {}
check "the answer of a deletion in a dry run is logged" is_read team/one. ask DELETE "$secrets/one?dryRun=All"
check "a table with whole objects is logged" is_read team/one. ask GET "$secrets?includeObject=Object" -H "$table"
check "a table of names is not logged" is_no_read ask GET $secrets -H "$table"
check "an empty list is not logged" is_no_read ask GET "$secrets?labelSelector=a"
check "a missing Secret is not logged" is_no_read ask GET $secrets/absent
for view in describe plan record draft fresh hand-over; do
        check "the route $view returns no values of a Secret" is_no_read ask GET /apis/millrace.io/v1/namespaces/team/secrets/one/$view
done
set_up "kubectl's annotation" patch merge-patch+json one '{"metadata": {"annotations": {"kubectl.kubernetes.io/last-applied-configuration": "CANARY"}}}'
check "a table with kubectl's copy of the values is logged" is_read team/one. ask GET $secrets -H "$table"
check "a backup is logged" says "POST /apis/millrace.io/v1/backups" logged ask POST /apis/millrace.io/v1/backups
for i in {10..39}; do ask POST $secrets -d "$(secret "s$i")" >/dev/null; done
check "the entry of a long list is bounded" is_read "team/s28 and 11 more." ask GET $secrets

check "a reported name cannot end its quotes or its line" says 'groups delete "a\x22 \x0a\x1b%s\x5c\xe2\x80\xae" "".' \
        logged report '{command: "groups delete", names: ["a\" \n\u001b%s\\\u202e", ""]}'
check "a long reported name is cut" says " \"$(printf 'x%.0s' {1..300})\"..." logged report '{command: "produce", names: ["x" * 100000]}'
for body in '{command: "a\nb"}' '{command: "produce\n"}' '{command: "produce", names: [range(51) | tostring]}' '{command: "produce", names: [{}]}'; do
        check "the report $body is refused" eval 'prints_nothing logged report "$body" && grep 422 answer'
done
check "the log has no value" lacks -e CANARY -e Q0FOQVJZ -- cat daemon.log

# This daemon reaches no host service, so it has no previews.
set_up "a topic" millctl apply -f "$here/team.yaml"
check "a failed preview does not block an edit" eval 'VISUAL="sed -i /partitions/s/1/2/" says "could not be previewed" millctl edit kafkatopic own &&
        says "partitions: 2" millctl get kafkatopic own -o yaml'
check "a failed preview does not block a deletion" says "1 deletion could not be previewed" millctl delete kafkatopic own --no-wait
