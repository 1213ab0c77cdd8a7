#!/bin/bash
# Hosts of Routes and TLSRoutes change while a router answers late or refuses. The router answers only when this script lets it.
# pods-openshift.sh does the same with real clients.
. "$(dirname "$0")/routes-lib.sh"

server_up
check "the API server treats Routes as OpenShift does" openshift_up routing
openshift_config "$KUBECONFIG"
daemon_up >/dev/null
kubectl create namespace other >/dev/null
for name in taken taken-too; do route_for other "$name.example.com" | sed "s/name: web,/name: $name,/" | kubectl create -f - >/dev/null; done

# shellcheck disable=SC2120 # the calls with arguments are in checks
listener() { # [BROKER-HOST [BOOTSTRAP-HOST]]
        cluster c "{name: out, port: 9094, type: ${type:-route}, tls: true, configuration: {${type:+parentRefs: [{name: gate\}],}
                brokers: [{broker: 0${1:+, host: $1}}], bootstrap: {${2:+host: $2}}}}" && soon is_planned kafka/c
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
check "a broker advertises the generated host" soon eval 'router && advertises "$generated" && kubectl get pod/c-c-0-0 && is_settled'
before=$(broker_state)

# --- refused hosts

check "the daemon asks for a broker host that another project holds" eval 'listener taken.example.com taken-too.example.com && soon is_asked_for taken.example.com'
check "the broker is unchanged while the router has not answered" is_untouched
check "the status says that it waits for a router to admit the host" soon status_says kafka/c "waits for a router to admit taken.example.com"
router
check "the status reports the router's refusal of a host" soon status_says kafka/c "a route in another namespace holds taken.example.com"
check "the broker is unchanged after the router refuses its new host" is_untouched
check "the broker's old host is still served after the refusal" serves c-c-out-0 "$generated"
check "the old bootstrap host is still served and in the status after the refusal" eval 'serves c-kafka-out-bootstrap "$bootstrap" && same "$bootstrap:443" "$(first_contact)"'
check "a restart of the daemon leaves the broker with a refused host unchanged" eval 'daemon_down && daemon_up && soon is_untouched'
check "removing the refused hosts from the spec restarts nothing" eval 'listener && soon lacks -F taken.example.com -- route_specs && soon is_settled && is_untouched'

# --- admitted hosts

check "the daemon asks for the free broker and bootstrap hosts of the spec" eval 'listener own.example.com boot.example.com && soon is_asked_for own.example.com && soon is_asked_for boot.example.com'
check "the old and the new host both lead to the broker until it restarts" serves c-c-out-0 "$generated own.example.com"
check "the broker's certificate gets the admitted hosts" soon eval 'has_name own.example.com && has_name boot.example.com'
check "the old bootstrap host is served until the broker has the new certificate" serves c-kafka-out-bootstrap "boot.example.com $bootstrap"
check "the status names the old bootstrap host until the broker restarts" same "$bootstrap:443" "$(first_contact)"
check "the broker's new certificate keeps the old bootstrap host" has_name "$bootstrap"
check "the broker advertises its new host only when its pod is replaced" eval 'advertises "$generated" && turn && advertises own.example.com'
check "one Route each remains for the broker and the bootstrap Service" soon eval 'router && same "c-c-out-0 c-kafka-out-bootstrap" "$(kubectl get routes -o "jsonpath={.items[*].metadata.name}")"'
check "the broker's Route and the bootstrap address have the new hosts" soon eval 'serves c-c-out-0 own.example.com && same boot.example.com:443 "$(first_contact)" && is_settled'

# --- removed hosts

check "the spec drops the broker's host" listener "" boot.example.com
check "the plan has a restart of the broker whose host was dropped" soon eval 'millctl plan | grep -E "^restart +c-c-0"'
check "the Route keeps a dropped host until the broker's pod is replaced" same own.example.com "$(host_of c-c-out-0)"
pod_fails c-c-0-0 >/dev/null
check "the Route gets a generated host after the broker's pod fails" soon eval 'same "$generated" "$(host_of c-c-out-0)"'
check "the broker advertises its old host until the generated one is admitted" advertises own.example.com
check "the broker advertises the generated host once it is admitted" soon eval 'router && advertises "$generated"'
check "the broker's dropped host is no longer served after the move" soon serves c-c-out-0 "$generated"
check "the cluster settles after the broker returns to its generated host" eval 'soon is_settled && before=$(broker_state)'
check "a dropped bootstrap host is generated again" eval 'listener && soon eval "router && same $bootstrap:443 \$(first_contact)"'
check "the return to the generated bootstrap host restarts nothing" eval 'soon serves c-kafka-out-bootstrap "$bootstrap" && soon is_settled && is_untouched'

before=$(broker_state)
check "the cluster settles when the spec names the generated bootstrap host" eval 'listener "" "$bootstrap" && soon is_settled'
check "dropping the generated bootstrap host from the spec restarts nothing" eval 'listener && soon eval "serves c-kafka-out-bootstrap $bootstrap && is_settled" && is_untouched'

# An earlier release left the host on the Route, without owning it, and wrote no annotation on the Service.
daemon_down
kubectl patch route/c-kafka-out-bootstrap --type=merge -p '{"spec": {"host": "left.example.com"}}' >/dev/null
kubectl annotate service/c-kafka-out-bootstrap millrace.io/host- >/dev/null
router
daemon_up >/dev/null
check "a host that an earlier release dropped gives a warning" soon status_says kafka/c "HostNotInSpec route c-kafka-out-bootstrap keeps the host left.example.com"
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
check "the listener moves to a gateway" eval 'listener g0.example.com g.example.com && soon has_name g0.example.com && turn && soon is_settled && gateway'
before=$(broker_state)
check "the status reports the gateway's refusal of a host" eval 'listener g0.example.org g.example.com && soon is_asked_for g0.example.org && gateway &&
        soon status_says kafka/c NoMatchingListenerHostname'
check "the broker keeps its old host when the gateway refuses the new one" eval 'is_untouched && is_asked_for g0.example.com'
check "the broker moves to a host that the gateway accepts" eval 'listener g1.example.com g.example.com && soon is_asked_for g1.example.com && gateway &&
        soon has_name g1.example.com && turn && advertises g1.example.com && soon lacks -F g0.example.com -- route_specs'
check "no step has failed, apart from the pods that this script fails" lacks -P "a step failed(?!.*no such image)" -- cat "$scratch/log"
