#!/bin/bash
# The API groups of optional kinds answer 503 or nothing, as an aggregated API server does while it is down. Only what needs them waits.
. "$(dirname "$0")/routes-lib.sh"

server_up
proxy=
at_exit '[ -z "$proxy" ] || kill "$proxy"'
check "the API server treats Routes as OpenShift does" openshift_up routing builds

proxy_up() {
        echo "0 0" >"$scratch/share"
        "$kube/refuse.py" "$server" "/run/millrace-kube/$MILLRACE_STACK/pki" apiserver "$scratch" 2>"$scratch/proxy" &
        proxy=$!
        kubectl create serviceaccount millrace && kubectl create clusterrolebinding millrace --clusterrole=cluster-admin --serviceaccount=default:millrace &&
                soon test -s "$scratch/port" || return
        kubectl config view --raw -o json | jq --arg token "$(kubectl create token millrace)" --arg server "https://127.0.0.1:$(cat "$scratch/port")" \
                '.users[0].user = {token: $token} | .clusters[0].cluster.server = $server' >"$scratch/kubeconfig"
}
outage() { echo "$1 route.openshift.io build.openshift.io gateway.networking.k8s.io events.k8s.io rbac.authorization.k8s.io" >"$scratch/outage"; } # MODE
comes_back() { # OBJECT
        local was
        was=$(uid_of "$1")
        remove "$1" && soon is_another "$1" "$was"
}
build_ends() {
        kubectl patch "$(kubectl get builds -o name)" --subresource=status --type=merge -p "{\"status\": {\"phase\": \"Complete\",
                \"outputDockerImageReference\": \"example.com/connect:1\", \"output\": {\"to\": {\"imageDigest\": \"sha256:$(printf %064d 1)\"}}}}"
}
no_build() { prints_nothing kubectl get builds -o name; }
state() {
        broker_state && first_contact && kubectl get statefulset/k-connect-0 buildconfig/k-connect-build route/c-c-out-0 -o json |
                jq -c '.items[] | [.metadata.uid, .spec]' | sha256sum
}
plain='{name: plain, port: 9092, type: internal, tls: false}'
routed='{name: out, port: 9094, type: route, tls: true}'

check "a proxy starts in front of the API server" proxy_up
openshift_config "$scratch/kubeconfig"
sed -i 's/^state: .*/state: ":memory:"/' "$scratch/millraced.yaml"
daemon_up >/dev/null
{
        cluster c "$routed" && cluster inner "$plain" && cluster old "$routed" && kubectl apply -f - <<END
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: k}, spec: {replicas: 1, bootstrapServers: "k:9092", build: {
  output: {type: docker, image: "example.com/connect:1"}, plugins: [{name: db, artifacts: [{type: jar, url: "https://example.com/a.jar"}]}]}}}
END
} >/dev/null
check "a worker runs a built image" eval 'soon build_ends && soon kubectl get pod/k-connect-0-0 && soon no_build'
check "brokers have Routes" soon eval 'router && kubectl get pod/c-c-0-0 pod/old-old-0-0 pod/inner-inner-0-0 && is_settled'
before=$(state)

outage 503
check "a cluster with Routes reports a 503 on Routes in its status" soon status_says kafka/c "routes cannot be watched: the API server answers 503"
check "a KafkaConnect with a build reports that Builds are unreadable" soon status_says kafkaconnect/k "Unreadable build"
check "a cluster without Routes reports nothing unreadable during the outage" lacks Unreadable -- conditions kafka/inner
check "a deleted Service of a cluster without Routes comes back during the outage" comes_back service/inner-kafka-bootstrap
check "a deleted Service of a cluster with Routes comes back during the outage" comes_back service/c-kafka-bootstrap
check "a new Route waits during the outage, and the status says why" eval 'cluster new "$routed" && soon eval "conditions kafka/new | grep \"create route .* waits: routes cannot be watched\""'

# An earlier release wrote no host on the Service.
daemon_down
kubectl annotate service/old-kafka-out-bootstrap millrace.io/host- >/dev/null
certificate=$(kubectl get secret/old-old-0 -o 'jsonpath={.data}')
outage silence
check "a new daemon restores a Service while the optional API groups do not answer" eval 'remove service/c-kafka-bootstrap && daemon_up && soon kubectl get service/c-kafka-bootstrap'
check "the status says that the optional API groups do not answer" soon eval 'status_says kafka/c "routes cannot be watched: the API server does not answer" &&
        status_says kafkaconnect/k "does not answer" && status_says kafka/old "does not answer"'
check "brokers, addresses and workers stay unchanged during the outage" same "$before" "$(state)"
check "no restart is planned during the outage" lacks -E '^ *restart' -- millctl describe kafka c
check "a broker's certificate is kept while the host of its Route is unknown" same "$certificate" "$(kubectl get secret/old-old-0 -o 'jsonpath={.data}')"
check "a cluster without Routes is deleted during the outage" eval 'kubectl delete kafka/inner && soon is_logged "Kafka/default/inner is deleted"'
check "the deletion of a cluster with Routes waits during the outage" eval 'kubectl delete kafka/old && soon is_absent kubectl get statefulset/old-old-0 && lacks "Kafka/default/old is deleted" -- recent_log'

rm "$scratch/outage"
check "the waiting Route is created after the outage" soon kubectl get route/new-new-out-0
check "the waiting deletion of a cluster with Routes finishes after the outage" soon is_logged "Kafka/default/old is deleted"
check "the warnings about failed watches go after the outage" soon eval 'lacks "cannot be watched" -- conditions kafka/c && lacks "cannot be watched" -- conditions kafkaconnect/k'
check "the outage has caused no build and no change" eval 'no_build && same "$before" "$(state)"'
check "no step has failed because of the outage" lacks "a step failed" -- cat "$scratch/log"

# OpenShift always has Routes, so these answers are outages too.
for code in 403 404; do
        check "$code on Routes: a Route is deleted while the daemon is down" eval 'daemon_down && remove route/c-kafka-out-bootstrap &&
                echo "$code route.openshift.io" >"$scratch/outage" && daemon_up'
        check "$code on Routes: a deleted Service comes back" comes_back service/c-kafka-bootstrap
        check "$code on Routes: the status reports the API server's answer" soon status_says kafka/c "routes cannot be watched: the API server answers $code"
        rm "$scratch/outage"
        check "$code on Routes: the deleted Route comes back after the outage" wait_for 30 "the Route" kubectl get route/c-kafka-out-bootstrap
done

# The write of the Route comes before that of the Service, and ends only with its timeout.
echo "writes route.openshift.io" >"$scratch/outage"
check "a deleted Service comes back while the write of a Route hangs" eval 'remove route/c-kafka-out-bootstrap &&
        remove service/c-kafka-bootstrap && wait_for 100 "the Service" kubectl get service/c-kafka-bootstrap'
echo "403 route.openshift.io" >"$scratch/outage"
check "a deletion that waits for a 403 on Routes names the missing right" eval 'soon status_says kafka/new 403 && kubectl delete kafka/new &&
        soon eval "millctl plan | grep -A1 \"^remove *route new\" | grep \"waits: .*account list and watch routes\""'
rm "$scratch/outage"
check "the waiting deletion finishes once the 403 on Routes ends" wait_for 60 "the deletion" is_logged "Kafka/default/new is deleted"
