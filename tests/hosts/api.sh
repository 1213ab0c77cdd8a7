#!/bin/bash
# kubectl, Ansible and millctl on a second host create and drive a real cluster through the TLS listener. A real KafkaUser's
# certificate opens no route, a viewer gets no secret of the cluster, and a restored backup undoes no revocation.
# level: gate-hosts
KAFKA_VERSION=4.3.2
. "$(dirname "$0")/../worlds/one-host.sh"

here=$MILLRACE_REPOSITORY/tests/api
desk() { on h2 env -C /root HOME=/root LC_ALL=C.UTF-8 "$@"; }
k() { desk ./kubectl --kubeconfig "${user:-edit}.kubeconfig" "$@"; }
remotely() { desk millctl --kubeconfig "$1.kubeconfig" "${@:2}"; }
issue() { ctl kubeconfig "$@" -o - >"$home/$1.kubeconfig"; } # NAME OPTION...
play() { desk ansible-playbook -i localhost, -c local -e ansible_python_interpreter=/usr/bin/python3 "$here/playbook.yaml" </dev/null; }
save() { k get secret app -o "jsonpath={.data.user\\.$1}" | base64 -d >"$home/user.$1"; }

set_up Ansible "$MILLRACE_REPOSITORY/packaging/dependencies" ansible
programs=$("$MILLRACE_REPOSITORY/tests/stack/programs") || bail "there is no kubectl"
MILLRACE_START=no host_with_package h1 h2
home=$(root_of h2)/root
cp "$programs/kubectl" "$home/"
check "the daemon starts with the TLS listener of its API" setting "api: {}"
check "millctl writes kubeconfigs" eval 'issue edit --role edit && issue view --role view && issue revoked --role edit &&
        issue inside --role edit -n default'
must "kubectl connects from the second host" says millrace k version

for kind in events secrets; do
        desk systemd-run -q -d -p "StandardOutput=file:/root/$kind" ./kubectl --kubeconfig edit.kubeconfig get "$kind" -w --output-watch-events
done
{
        sed 's/^  storage:/  jvmOptions: {-Xms: 64m, -Xmx: 256m, -XX: {TieredStopAtLevel: "1"}}\n&/
                s/^      tls: true/&\n      authentication: {type: tls}/' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"
        printf '%s\n' "    config:" "      plugin.password: CANARY-first" "  entityOperator: {topicOperator: {}, userOperator: {}}" --- \
                "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaUser, metadata: {name: app, labels: {strimzi.io/cluster: my-cluster}}," \
                " spec: {authentication: {type: tls}}}" --- "{apiVersion: v1, kind: ConfigMap, metadata: {name: old}}"
} >"$home/cluster.yaml"
must "kubectl applies a cluster" k apply -f cluster.yaml
must "kubectl waits until the cluster and a user are ready" k wait kafka/my-cluster kafkauser/app --for condition=Ready --timeout 400s
check "kubectl get shows the ready nodes" wait_for 10 "the status" says 1/1 k get kafka
check "kubectl gets events" says my-cluster-dual-role-0 k get events -o wide
check "kubectl describe shows the events" eval 'k describe kafka my-cluster | grep -E "^ +Normal .* millrace "'
check "kubectl watches events" wait_for 10 "an event" grep my-cluster "$home/events"
check "kubectl watches generated Secrets" wait_for 10 "a Secret" grep -E "^ADDED +app " "$home/secrets"
check "kubectl annotates a generated Secret" k annotate secret my-cluster-cluster-ca-cert example.org/note=a

check "Ansible creates, changes, applies, deletes and reads" says changed=4 play
check "a second run of Ansible changes nothing" says changed=0 play
check "millctl finds Ansible's topic in Kafka" says orders remotely edit kafka topics list
check "millctl waits as a viewer" remotely view wait kafka/my-cluster --timeout 60s
check "millctl reads a node's log within its namespace" says "Kafka Server started" remotely inside logs my-cluster-dual-role-0
check "millctl plans within its namespace" remotely inside plan -f cluster.yaml

check "kubectl reads the KafkaUser's certificate" eval 'save crt && save key'
check "a KafkaUser's certificate gives access to no API route" desk "$here/routes.py" table kafka

everything() {
        user=view k get strimzi,events,configmaps -o yaml && remotely view describe kafka my-cluster -o json &&
                remotely view plan kafka my-cluster -o json && remotely view bundle bundle.tgz && tar -xzOf "$home/bundle.tgz"
}
check "millctl holds the node" remotely edit hold my-cluster-dual-role-0
check "kubectl changes an inline password" k patch kafka my-cluster --type merge -p '{"spec":{"kafka":{"config":{"plugin.password":"CANARY-second"}}}}'
check "a viewer sees the pending change" wait_for 20 "the plan" says plugin.password remotely view plan kafka my-cluster -o json
check "a viewer gets neither password from specs, events, plans or a bundle" lacks -e CANARY -e "PRIVATE KEY" -- everything
check "the journal has the write with its user and address" says "kafkas/my-cluster from $(host address h2): status 200" \
        h1 journalctl -o cat MILLRACE_USER=edit

check "millctl saves a backup" h1 sh -c 'umask 077; echo a long passphrase >/root/phrase; millctl backup --passphrase-file /root/phrase /root/backup'
check "millctl revokes a kubeconfig" ctl kubeconfig --revoke revoked
check "millctl restores the backup" h1 sh -ec 'systemctl stop millraced; cd /var/lib/millrace; rm -f state.db state.db-* state.db.backup
        millctl restore --passphrase-file /root/phrase /root/backup; systemctl start millraced'
check "a revoked kubeconfig gives access to no API route after the restore" desk "$here/routes.py" table revoked
check "kubectl deletes, and waits until the objects are gone" eval 'k create secret generic s && k delete secret/s configmap/notes --timeout 60s'
