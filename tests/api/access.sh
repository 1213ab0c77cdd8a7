#!/bin/bash
# The TLS listener on loopback: every route against every kind of caller, masks, expiry, revocation, limits and the log.
# level: ci
. "$(dirname "$0")/lib.sh"

routes() { "$here/routes.py" "$@"; }
restart() { stop_daemon && "$@" && start_daemon; } # CMD...: runs in between

issue() {
        millctl kubeconfig view --role view && millctl kubeconfig edit --role edit && millctl kubeconfig revoked --role edit &&
                millctl kubeconfig inside --role edit -n team && millctl kubeconfig outside --role edit -n other,default &&
                millctl kubeconfig member --role team -n team
}

# As a clients CA issues it, for the name of an API user. hosts/api.sh uses a real KafkaUser.
kafka_user() {
        local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc)
        "${new[@]}" -subj "/O=io.strimzi/CN=clients-ca v0" -keyout ca.key -out ca.crt &&
                "${new[@]}" -subj /CN=user:edit -CA ca.crt -CAkey ca.key -keyout user.key -out user.crt
}

# Prints the files of workers in that namespace, whose options name a Secret of "team".
referring() { # NAMESPACE
        millctl plan --platform rhel-baremetal -o manifests -f - <<END
{apiVersion: v1, kind: Secret, metadata: {name: one, namespace: team}, stringData: {login: CANARY}}
---
{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaConnect, metadata: {name: c, namespace: $1},
 spec: {replicas: 1, bootstrapServers: 'k:9092', config: {login: '\${strimzisecrets:team/one:login}'}}}
END
}

check "the daemon starts" start_daemon || bail "no daemon"
set_up "a Kafka user's certificate" kafka_user
check "millctl writes kubeconfigs" issue || bail "no kubeconfigs"
check "only their owner can read a kubeconfig and the CA" same "600 600" "$(stat -c %a view.kubeconfig state.db.access | xargs)"
check "a kubeconfig overwrites no file" refuses "exists already" millctl kubeconfig view --role edit
check "an unknown role is refused" refuses "view or edit" millctl kubeconfig bad --role admin
check "a kubeconfig with an empty namespace is refused" refuses namespaces millctl kubeconfig bad --role view -n ''
check "a refused kubeconfig request leaves no file" test ! -e bad.kubeconfig
check "the list of kubeconfigs shows their namespaces" says other,default millctl kubeconfig
check "millctl applies through a kubeconfig" remotely inside apply -f "$here/secrets.yaml"
check "masks and namespaces hold in lists, tables and watches" routes forms
check "the daemon restarts after kubeconfigs are issued" restart cp state.db.backup old.db
check "a revocation ends an open watch" routes ends revoked "$MILLRACE_BUILD/millctl" --socket api.sock kubeconfig --revoke revoked
check "the daemon starts on a state from before the revocation" restart cp old.db state.db
check "the old state does not undo the revocation" refuses "was revoked" remotely revoked get configmaps

check "every route answers the role view as expected" routes table view
check "every route answers the role edit as expected" routes table edit
check "every route answers a user of the namespace as expected" routes table inside
check "every route answers a user of other namespaces as expected" routes table outside
check "every route answers the role team as expected" routes table member
check "a team cannot name another kind or namespace in a body" routes team_bodies
check "every route answers as expected on the plain port" routes table plain "$plain_port"
check "every route answers a client without a certificate as expected" routes table none
check "every route answers a Kafka user's certificate as expected" routes table kafka
check "every route answers a revoked certificate as expected" routes table revoked
check "a namespace limit holds for names in a body" routes bodies
check "a spec can refer to a Secret of its namespace" says team/one/login referring team
check "a spec cannot refer to a Secret of another namespace" lacks team/one/login -- referring other
check "sizes and connections of a user are bounded" routes limits
check "a large upload without the right is refused at its headers" routes uploads "$plain_port"

check "millctl writes a kubeconfig for ten seconds" millctl kubeconfig brief --role view --expires 10s
mkdir apart && cp ./*.kubeconfig apart/
(cd apart && routes ends brief touch began) >expiry.log 2>&1 &
expiry=$!
check "a watch begins before its kubeconfig expires" wait_for 5 "the watch" test -e apart/began
check "connections, sizes and time are bounded before authentication" routes guests
check "the expiry of a kubeconfig ends an open watch" wait "$expiry" || cat expiry.log

bundle() { remotely view bundle bundle.tgz && tar -xzOf bundle.tgz; }
check "a viewer's bundle has no secret" lacks CANARY -- bundle
check "millctl reads in the kubeconfig's namespace" says one remotely inside get kafkaconnectors
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: two}}' >two.yaml
check "millctl applies in the kubeconfig's namespace" remotely inside apply -f two.yaml
check "a file's namespace wins over the kubeconfig's" remotely edit apply -f "$here/secrets.yaml"
for kind in kafkaconnector configmap; do
        remotely view get "$kind" one -n team -o yaml >masked.yaml
        check "a viewer's copy of a $kind cannot be applied" refuses "is masked" remotely edit apply -f masked.yaml
done
check "millctl says where --kubeconfig belongs" refuses "before the verb" millctl get kafka --kubeconfig view.kubeconfig
check "millctl says that a new kubeconfig is valid in all namespaces" says "in all namespaces" millctl kubeconfig wide --role view
check "a viewer gets no logs" refuses "role edit" remotely view logs node-0
check "a verb for the control host refuses a kubeconfig" refuses "control host" remotely edit backup backup.file
sed "s/authority-data: .*/authority-data: $(base64 -w0 ca.crt)/" edit.kubeconfig >distrust.kubeconfig
check "millctl checks the server's certificate" refuses "certificate" remotely distrust get configmaps

check "a write is logged with its user" grep -F "by inside: PATCH /api/v1/namespaces/team/secrets/one from 127.0.0.1: status 201" daemon.log
check "a local write is logged with its account" grep -F "by uid:$(id -u): POST /apis/millrace.io/v1/kubeconfigs (view)" daemon.log
check "a refused write is logged" grep -F "refused 127.0.0.1: view: POST" daemon.log
check "the log of refusals is bounded" grep -F "Further refusals" daemon.log
check "the log has no secret" lacks -e CANARY -e "PRIVATE KEY" -- cat daemon.log

check "the daemon starts without its list of certificates" restart rm state.db.access
check "old kubeconfigs are refused once the list of certificates is lost" refuses "make a new one" remotely edit get configmaps
check "the daemon starts without the api setting" restart sed -i /^api:/d settings.yaml
check "the TLS listener is off by default" refuses "check its setting api" remotely edit get configmaps
check "millctl says how to turn on the TLS listener" refuses "api: {}" millctl kubeconfig new --role view
check "the daemon ends cleanly" stop_daemon
