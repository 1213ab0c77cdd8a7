#!/bin/bash
# A stopped Strimzi cluster of three nodes comes up under millrace with its messages, users and CAs, and millrace renews the CAs.
# In between it goes back twice: on request, and when Strimzi wakes up. At last it is recovered from its retained volumes. All
# this uses the commands of the manual, and the rights of an installation.
# patience: 3000
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/daemons-lib.sh"
. "$(dirname "$0")/strimzi-lib.sh"

nodes_up 1 4.3.1

manual() { (cd "$scratch" && python3 "$MILLRACE_REPOSITORY/tests/stack/manual.py" "$1" "$MILLRACE_REPOSITORY/packaging/doc/$2" -- bash -c); } # BLOCKS PAGE
# The clients keep the files that they got from Strimzi.
hand_out() { local name; for name in cluster-ca.crt user.crt user.key; do kubectl exec -i clients -- sh -c "cat >/tmp/$name && test -s /tmp/$name" <"$scratch/$name" || return; done; }
kcat="kcat -b $bootstrap:9093 -t orders -X security.protocol=ssl -X ssl.ca.location=/tmp/cluster-ca.crt
        -X ssl.certificate.location=/tmp/user.crt -X ssl.key.location=/tmp/user.key"
kcat=${kcat//$'\n'/}
writes() { in_clients "seq $1 $2 | $kcat -P -X acks=all"; } # FIRST LAST
has_messages() { same "$(seq "$1" | xargs)" "$(in_clients "timeout 60 $kcat -C -q -e -o beginning" | sort -nu | xargs)"; } # LAST
reads() { wait_for 60 "$1 messages" has_messages "$1"; }
ann_reads() {
        tool org.apache.kafka.tools.consumer.ConsoleConsumer --bootstrap-server "$bootstrap:9095" --topic orders --partition 0 --offset 0 \
                --max-messages 1 --timeout-ms 120000 --command-property security.protocol=SASL_PLAINTEXT --command-property sasl.mechanism=SCRAM-SHA-512 \
                --command-property "sasl.jaas.config=$(awk '$2 == "sasl.jaas.config" {print $3}' "$scratch/credentials" | base64 -d)" </dev/null | grep -x 1
}
has_identity() {
        same "0 $cluster_id kraft-static 2 $cluster_id kraft-static 5 $cluster_id kraft-static" "$(kubectl get pvc -o json |
                jq -r '.items[].metadata.annotations["millrace.io/identity"] | fromjson | "\(.node_id) \(.cluster_id) \(.quorum)"' | xargs)"
}
strimzi_is_ready() { kubectl wait --for=condition=Ready pods my-cluster-dual-{0,2,5} --timeout=600s; }
takes_over() { manual take-over strimzi-take-over.md && settled 300 && request kafka/my-cluster -; }
ca() { kubectl get secret "my-cluster-$1-cert" -o 'jsonpath={.data.ca\.crt}' | base64 -d; } # NAME
is_renewed() { # NAME
        differs "$(cat "$scratch/$1.crt")" "$(ca "$1")" && same "$(openssl x509 -noout -pubkey <"$scratch/$1.crt")" "$(ca "$1" | openssl x509 -noout -pubkey)" &&
                kubectl get secret "my-cluster-$1-cert" -o 'jsonpath={.metadata.annotations.millrace\.io/kept}' | contains 'ca-cert-generation":"3"'
}

check "Strimzi's cluster is created" eval 'strimzi_crds v1 && strimzi kafka v1 "$scratch"' || bail "there is no cluster"
"$kube/kube" certificate "$MILLRACE_STACK" daemon /CN=daemon
check "the daemon starts and reports that Strimzi runs the cluster" eval 'give daemon && KUBECONFIG=$directory/daemon.conf daemon_config && daemon_up && gets_event my-cluster OtherOperator Strimzi'
check "Strimzi's brokers are ready" strimzi_is_ready || bail "$(kubectl logs my-cluster-dual-0 --tail=20)"
check "a user of Strimzi writes messages" eval 'wait_for 30 "the keys" hand_out && writes 1 100'
credentials >"$scratch/credentials"

check "the running cluster passes the takeover inspection" eval 'manual inspect strimzi-take-over.md && gets_event my-cluster TakeOverPossible "nothing blocks"'
check "the cluster is stopped, and becomes ready under millrace" takes_over || bail "the cluster does not come up"
check "node ids, cluster id and kind of quorum are those of the data" has_identity
check "the topic and the users are ready after the takeover" kubectl wait --for=condition=Ready kafkatopic/orders kafkauser/my-user kafkauser/ann --timeout=180s
check "CAs and credentials are unchanged" eval 'credentials | diff "$scratch/credentials" -'
check "the TLS user reads the old messages and new ones" eval 'writes 101 200 && reads 200'
check "the SCRAM user logs in with the old password" ann_reads
check "the log has no error and no advice to install CRDs" prints_nothing errors

check "the cluster is handed back" eval 'manual hand-back strimzi-go-back.md && approve kafka my-cluster &&
        wait_for 120 "the event" has_event my-cluster HandedBack Strimzi &&
        prints_nothing kubectl get pods -l strimzi.io/cluster=my-cluster -o name && wait_for 30 "the finalizers" prints_nothing finalizers' || bail "it stays"
check "Strimzi runs the handed-back cluster with all messages" eval 'strimzi wake v1 "$scratch" && strimzi_is_ready && reads 200'
check "the cluster is taken over a second time" takes_over || bail "the cluster does not come up"
check "millrace gives way when Strimzi wakes up" eval 'refuses roleRef strimzi wake v1 "$scratch" &&
        gets_event my-cluster TwoOperators "gives up" && kubectl delete "$binding" && strimzi wake v1 "$scratch" &&
        wait_for 120 "the end of our nodes" prints_nothing kubectl get sts -o name'
check "no message is lost when millrace gives way to Strimzi" eval 'strimzi_is_ready && reads 200'
check "the cluster is taken over a third time" takes_over || bail "the cluster does not come up"

check "both CAs become due for renewal" kubectl patch kafka my-cluster --type=merge -p \
        '{"spec": {"clusterCa": {"validityDays": 900, "renewalDays": 400}, "clientsCa": {"validityDays": 900, "renewalDays": 400}}}'
check "millrace renews both CAs with their keys, as the next generation" wait_for 60 "the renewal" eval 'is_renewed cluster-ca && is_renewed clients-ca'

# --- only the volumes and a backup of the CAs are left

saved() { kubectl get "$@" -o json | jq '.items[] |= (del(.status) | .metadata |= {name, labels, annotations} | del(.metadata.annotations["millrace.io/take-over"]))'; }
lose_all() {
        saved kafka,kafkanodepool >"$scratch/my-cluster.yaml" && saved secrets my-cluster-{cluster,clients}-ca{,-cert} >"$scratch/secrets.yaml" &&
                daemon_down && rm "$scratch"/state.db* && kubectl patch kafka my-cluster --type=merge -p '{"metadata": {"finalizers": null}}' &&
                kubectl delete kafka,kafkanodepool --all &&
                pods_go && kubectl delete pvc --all && wait_for 30 "the CAs" is_gone secret/my-cluster-cluster-ca
}
for id in 0 2 5; do
        printf '%s\n' --- "apiVersion: v1" "kind: PersistentVolumeClaim" "metadata: {name: data-0-my-cluster-dual-$id}" \
                "spec: {volumeName: volume-$((id + 1)), accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
done >"$scratch/claims.yaml"
check "resources, statuses, claims and the daemon's state are lost" eval 'lose_all && daemon_up'
check "the cluster is applied on new claims without labels" manual volumes deleted-cluster.md
check "the cluster becomes ready on the retained volumes" settled 300
check "the new claims have the identity of the data" has_identity
check "a client with Strimzi's certificates reads all messages under the renewed CAs" reads 200
check "the daemon stops" daemon_down
