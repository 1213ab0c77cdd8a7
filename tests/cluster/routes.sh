#!/bin/bash
# Hosts of Routes and TLSRoutes change while a router answers late or refuses. The router answers only when this script lets it.
# Then the API groups of optional kinds answer 503 or nothing, as an aggregated API server does while it is down. Only what needs
# them waits. pods-openshift.sh has real clients.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

platform=openshift
domain=apps.example.com
router() { "$kube/router" "$domain"; }

route_for() { # NAMESPACE [HOST]
        echo "{apiVersion: route.openshift.io/v1, kind: Route, metadata: {name: web, namespace: $1},
                spec: {${2:+host: $2,} to: {kind: Service, name: web}, port: {targetPort: 80}}}"
}
generates_hosts() { route_for default | kubectl create --dry-run=server -o 'jsonpath={.spec.host}' -f - | contains "$domain"; }

cluster() { # NAME LISTENERS
        kubectl apply -f - <<END
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $1, labels: {strimzi.io/cluster: $1}},
  spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: $1}, spec: {kafka: {version: 4.3.1, listeners: [$2]}}}
END
}
first_contact() { kubectl get kafka/c -o json | jq -r '.status.listeners[0].bootstrapServers'; }
advertises() { kubectl get configmap/c-c-0 -o json | jq -r '.data["server.properties"]' | grep ^advertised | contains "//$1:443"; } # HOST
# What a restart of the broker would change.
broker_state() { kubectl get statefulset/c-c-0 configmap/c-c-0 secret/c-c-0 -o json | jq -c '.items[] | [.spec, .data]' | sha256sum; }

control_plane_up routing builds
must "the API server treats Routes as OpenShift does" eval 'kubectl apply --server-side -f "$kube/routes.yaml" && soon generates_hosts'
daemon_config "$KUBECONFIG"
must "the daemon starts" daemon_up
kubectl create namespace other >/dev/null
for name in taken taken-too; do route_for other "$name.example.com" | sed "s/name: web,/name: $name,/" | kubectl create -f - >/dev/null; done

# shellcheck disable=SC2120 # the calls with arguments are in checks
listener() { # [BROKER-HOST [BOOTSTRAP-HOST]]
        cluster c "{name: out, port: 9094, type: ${type:-route}, tls: true, configuration: {${type:+parentRefs: [{name: gate\}],}
                brokers: [{broker: 0${1:+, host: $1}}], bootstrap: {${2:+host: $2}}}}" && soon is_observed kafka/c
}
# The hosts that are admitted for a Service.
served() { # SERVICE
        kubectl get routes -o json | jq -r --arg to "$1" '[.items[] | select(.spec.to.name == $to) | .status.ingress[]? |
                select(.conditions[0].status == "True") | .host] | sort | join(" ")'
}
serves() { router && same "$2" "$(served "$1")"; } # SERVICE HOSTS
route_specs() { kubectl get routes,tlsroutes -o json | jq '.items[].spec'; }
is_asked_for() { route_specs | contains "\"$1\""; } # HOST
host_of() { kubectl get "route/$1" -o 'jsonpath={.spec.host}'; }
has_name() { kubectl get secret/c-c-0 -o json | jq -r '.data["c-c-0.pem"] | @base64d' | openssl x509 -noout -ext subjectAltName | contains "DNS:$1"; }
# A pod that only starts is never restarted, and one that has failed is replaced at once.
turn() {
        local was
        soon kubectl get pod/c-c-0-0 && was=$(uid_of pod/c-c-0-0) && pod_fails c-c-0-0 && soon is_another pod/c-c-0-0 "$was"
}
is_untouched() { same "$before" "$(broker_state)" && lacks -E '^ *restart' -- millctl plan; }
generated=c-c-out-0-default.$domain
bootstrap=c-kafka-out-bootstrap-default.$domain

listener >/dev/null
check "a broker advertises the generated host" soon eval 'router && advertises "$generated" && kubectl get pod/c-c-0-0 && unplanned'
before=$(broker_state)

# --- refused hosts

check "the daemon asks for a broker host that another project holds" eval 'listener taken.example.com taken-too.example.com && soon is_asked_for taken.example.com'
check "the broker is unchanged while the router has not answered" is_untouched
check "the status says that it waits for a router to admit the host" soon status_has kafka/c "waits for a router to admit taken.example.com"
router
check "the status reports the router's refusal of a host" soon status_has kafka/c "a route in another namespace holds taken.example.com"
check "the broker is unchanged after the router refuses its new host" is_untouched
check "the broker's old host is still served after the refusal" serves c-c-out-0 "$generated"
check "the old bootstrap host is still served and in the status after the refusal" eval 'serves c-kafka-out-bootstrap "$bootstrap" && same "$bootstrap:443" "$(first_contact)"'
check "a restart of the daemon leaves the broker with a refused host unchanged" eval 'restart_daemon && another_pass && soon is_untouched'
check "removing the refused hosts from the spec restarts nothing" eval 'listener && soon lacks -F taken.example.com -- route_specs && soon unplanned && is_untouched'

# --- admitted hosts

check "the daemon asks for the free broker and bootstrap hosts of the spec" eval 'listener own.example.com boot.example.com && soon is_asked_for own.example.com && soon is_asked_for boot.example.com'
check "the old and the new host both lead to the broker until it restarts" serves c-c-out-0 "$generated own.example.com"
check "the broker's certificate gets the admitted hosts" soon eval 'has_name own.example.com && has_name boot.example.com'
check "the old bootstrap host is served until the broker has the new certificate" serves c-kafka-out-bootstrap "boot.example.com $bootstrap"
check "the status names the old bootstrap host until the broker restarts" same "$bootstrap:443" "$(first_contact)"
check "the broker's new certificate keeps the old bootstrap host" has_name "$bootstrap"
check "the broker advertises its new host only when its pod is replaced" eval 'advertises "$generated" && turn && advertises own.example.com'
check "one Route each remains for the broker and the bootstrap Service" soon eval 'router && same "c-c-out-0 c-kafka-out-bootstrap" "$(kubectl get routes -o "jsonpath={.items[*].metadata.name}")"'
check "the broker's Route and the bootstrap address have the new hosts" soon eval 'serves c-c-out-0 own.example.com && same boot.example.com:443 "$(first_contact)" && unplanned'

# --- removed hosts

check "the spec drops the broker's host" listener "" boot.example.com
check "the plan has a restart of the broker whose host was dropped" soon eval 'millctl plan | grep -E "^restart +c-c-0"'
check "the Route keeps a dropped host until the broker's pod is replaced" same own.example.com "$(host_of c-c-out-0)"
pod_fails c-c-0-0 >/dev/null
check "the Route gets a generated host after the broker's pod fails" soon eval 'same "$generated" "$(host_of c-c-out-0)"'
check "the broker advertises its old host until the generated one is admitted" advertises own.example.com
check "the broker advertises the generated host once it is admitted" soon eval 'router && advertises "$generated"'
check "the broker's dropped host is no longer served after the move" soon serves c-c-out-0 "$generated"
check "the cluster settles after the broker returns to its generated host" eval 'soon unplanned && before=$(broker_state)'
check "a dropped bootstrap host is generated again" eval 'listener && soon eval "router && same $bootstrap:443 \$(first_contact)"'
check "the return to the generated bootstrap host restarts nothing" eval 'soon serves c-kafka-out-bootstrap "$bootstrap" && soon unplanned && is_untouched'

before=$(broker_state)
check "the cluster settles when the spec names the generated bootstrap host" eval 'listener "" "$bootstrap" && soon unplanned'
check "dropping the generated bootstrap host from the spec restarts nothing" eval 'listener && soon eval "serves c-kafka-out-bootstrap $bootstrap && unplanned" && is_untouched'

# An earlier release left the host on the Route, without owning it, and wrote no annotation on the Service.
daemon_down
kubectl patch route/c-kafka-out-bootstrap --type=merge -p '{"spec": {"host": "left.example.com"}}' >/dev/null
kubectl annotate service/c-kafka-out-bootstrap millrace.io/host- >/dev/null
router
daemon_up >/dev/null
check "a host that an earlier release dropped gives a warning" soon status_has kafka/c "HostNotInSpec route c-kafka-out-bootstrap keeps the host left.example.com"
check "a host that an earlier release dropped is still served and in the status" eval 'serves c-kafka-out-bootstrap left.example.com && same left.example.com:443 "$(first_contact)"'

# --- gateways

# The gateway has a listener for example.com.
gateway() {
        kubectl get tlsroutes -o json | jq '.items[] | .metadata.generation as $generation | (.spec.hostnames[0] | endswith(".com")) as $fits |
                .status.parents = [{parentRef: {name: "gate"}, controllerName: "example.com/gate", conditions: [{type: "Accepted",
                status: (if $fits then "True" else "False" end), reason: (if $fits then "Accepted" else "NoMatchingListenerHostname" end),
                message: "", observedGeneration: $generation, lastTransitionTime: "2020-01-01T00:00:00Z"}]}]' | kubectl replace --subresource=status -f -
}
type=tlsroute
check "the listener moves to a gateway" eval 'listener g0.example.com g.example.com && soon has_name g0.example.com && turn && soon unplanned && gateway'
before=$(broker_state)
check "the status reports the gateway's refusal of a host" eval 'listener g0.example.org g.example.com && soon is_asked_for g0.example.org && gateway &&
        soon status_has kafka/c NoMatchingListenerHostname'
check "the broker keeps its old host when the gateway refuses the new one" eval 'is_untouched && is_asked_for g0.example.com'
check "the broker moves to a host that the gateway accepts" eval 'listener g1.example.com g.example.com && soon is_asked_for g1.example.com && gateway &&
        soon has_name g1.example.com && turn && advertises g1.example.com && soon lacks -F g0.example.com -- route_specs'
check "no step has failed, apart from the pods that this script fails" lacks -P "a step failed(?!.*no such image)" -- cat "$scratch/log"

# --- outages of optional kinds

outage_proxy_up() {
        echo "0 0" >"$scratch/share"
        "$kube/refuse.py" "$server" "$directory/pki" apiserver "$scratch" 2>"$scratch/proxy.log" &
        at_exit "kill $!"
        kubectl create serviceaccount millrace && kubectl create clusterrolebinding millrace --clusterrole=cluster-admin --serviceaccount=default:millrace &&
                soon test -s "$scratch/port" && account_config millrace | sed "s|$server|https://127.0.0.1:$(<"$scratch/port")|" >"$scratch/kubeconfig"
}
outage() { echo "$1 route.openshift.io build.openshift.io gateway.networking.k8s.io events.k8s.io rbac.authorization.k8s.io" >"$scratch/outage"; } # MODE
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

must "the cluster is deleted" eval 'kubectl delete kafka,kafkanodepool c --cascade=foreground --timeout=120s && soon is_absent millctl get kafka c'
must "a daemon without a state file starts behind a proxy" eval 'outage_proxy_up && daemon_state=:memory: daemon_config "$scratch/kubeconfig" && restart_daemon'
{
        cluster c "$routed" && cluster inner "$plain" && cluster old "$routed" && kubectl apply -f - <<END
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: k}, spec: {replicas: 1, bootstrapServers: "k:9092", build: {
  output: {type: docker, image: "example.com/connect:1"}, plugins: [{name: db, artifacts: [{type: jar, url: "https://example.com/a.jar"}]}]}}}
END
} >/dev/null
check "a worker runs a built image" eval 'soon build_ends && soon kubectl get pod/k-connect-0-0 && soon no_build'
check "brokers have Routes" soon eval 'router && kubectl get pod/c-c-0-0 pod/old-old-0-0 pod/inner-inner-0-0 && unplanned'
before=$(state)

outage 503
check "a cluster with Routes reports a 503 on Routes in its status" soon status_has kafka/c "routes cannot be watched: the API server answers 503"
check "a KafkaConnect with a build reports that Builds are unreadable" soon status_has kafkaconnect/k "Unreadable build"
check "a cluster without Routes reports nothing unreadable during the outage" lacks Unreadable -- conditions_of kafka/inner
check "a deleted Service of a cluster without Routes comes back during the outage" comes_back service/inner-kafka-bootstrap
check "a deleted Service of a cluster with Routes comes back during the outage" comes_back service/c-kafka-bootstrap
check "a new Route waits during the outage, and the status says why" eval 'cluster new "$routed" && soon eval "conditions_of kafka/new | grep \"create route .* waits: routes cannot be watched\""'

# An earlier release wrote no host on the Service.
daemon_down
kubectl annotate service/old-kafka-out-bootstrap millrace.io/host- >/dev/null
certificate=$(kubectl get secret/old-old-0 -o 'jsonpath={.data}')
outage silence
check "a new daemon restores a Service while the optional API groups do not answer" eval 'remove service/c-kafka-bootstrap && daemon_up && soon kubectl get service/c-kafka-bootstrap'
check "the status says that the optional API groups do not answer" soon eval 'status_has kafka/c "routes cannot be watched: the API server does not answer" &&
        status_has kafkaconnect/k "does not answer" && status_has kafka/old "does not answer"'
check "brokers, addresses and workers stay unchanged during the outage" same "$before" "$(state)"
check "no restart is planned during the outage" lacks -E '^ *restart' -- millctl describe kafka c
check "a broker's certificate is kept while the host of its Route is unknown" same "$certificate" "$(kubectl get secret/old-old-0 -o 'jsonpath={.data}')"
check "a cluster without Routes is deleted during the outage" eval 'kubectl delete kafka/inner && soon is_logged "Kafka/default/inner is deleted"'
check "the deletion of a cluster with Routes waits during the outage" eval 'kubectl delete kafka/old && soon is_absent kubectl get statefulset/old-old-0 && lacks "Kafka/default/old is deleted" -- recent_log'

rm "$scratch/outage"
check "the waiting Route is created after the outage" soon kubectl get route/new-new-out-0
check "the waiting deletion of a cluster with Routes finishes after the outage" soon is_logged "Kafka/default/old is deleted"
check "the warnings about failed watches go after the outage" soon eval 'lacks "cannot be watched" -- conditions_of kafka/c && lacks "cannot be watched" -- conditions_of kafkaconnect/k'
check "the outage has caused no build and no change" eval 'no_build && same "$before" "$(state)"'
check "no step has failed because of the outage" lacks "a step failed" -- recent_log

# OpenShift always has Routes, so a refusal is an outage too.
check "a daemon that starts with 403 on Routes reports it" eval 'daemon_down && remove route/c-kafka-out-bootstrap &&
        echo "403 route.openshift.io" >"$scratch/outage" && daemon_up && soon status_has kafka/c "routes cannot be watched: the API server answers 403"'
check "a deleted Service comes back meanwhile" comes_back service/c-kafka-bootstrap

check "a deletion that waits for a 403 on Routes names the missing right" eval 'soon status_has kafka/new 403 && kubectl delete kafka/new &&
        soon eval "millctl plan | grep -A1 \"^remove *route new\" | grep \"waits: .*account list and watch routes\""'
rm "$scratch/outage"
check "the waiting deletion finishes once the 403 on Routes ends" wait_for 60 "the deletion" is_logged "Kafka/default/new is deleted"
check "the deleted Route comes back too" soon kubectl get route/c-kafka-out-bootstrap
