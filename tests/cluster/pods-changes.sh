#!/bin/bash
# While a producer in a pod counts what is acknowledged, three brokers on three nodes get all that administrators plan: new certificates, a
# new authority, another release of Kafka, a restart of one of them, a further broker that goes again. No write waits for a session
# timeout. The daemon is a pod of its own image, from its manifests.
. "$(dirname "$0")/../worlds/installed.sh"

nodes_up 3 4.2.2 4.3.1

sed 's/version: 4.3.1/version: 4.2.2/' "$specs/kraft-combined.yaml" >"$scratch/first.yaml"
brokers_up "$scratch/first.yaml"

gently() { # WHAT CMD...
        survives "$@"
        check "$1: no write waits for a session timeout" is_gentle
}
restarts_no_broker() { # WHAT CMD...
        local before
        before=$(uids)
        gently "$@"
        check "$1: no broker has restarted" same "$before" "$(uids)"
}

# --- certificates

value() { kubectl get secret "$1" -o json | jq -r --arg key "$2" '.data[$key]' | base64 -d; } # SECRET KEY
is_another_value() { differs "$3" "$(value "$1" "$2")"; }                                   # SECRET KEY VALUE
made_anew() { # SECRET ANNOTATION KEY
        local before
        before=$(value "$1" "$3")
        kubectl annotate secret "$1" "strimzi.io/$2=true" && wait_for 60 "another $3" is_another_value "$1" "$3" "$before"
}
shown() { # POD
        openssl s_client -connect "$(kubectl get pod "$1" -o 'jsonpath={.status.podIP}'):9093" </dev/null 2>/dev/null | openssl x509
}
show_what_they_have() {
        local i
        for i in 0 1 2; do same "$(value my-cluster-dual-$i my-cluster-dual-$i.crt | openssl x509)" "$(shown my-cluster-dual-$i-0)" || return; done
}
serves_with_it() { # WHAT
        check "$1: each broker serves the certificate in its Secret" show_what_they_have
        check "$1: the clients have the current CA certificate" wait_for 150 "the file" same_authority
        check "$1: messages pass over mTLS" passes in_clients $bootstrap:9094 demo "$mtls"
}
check "the clients have the cluster's CA certificate" wait_for 150 "the file" same_authority
restarts_no_broker "the cluster CA is renewed" made_anew my-cluster-cluster-ca-cert force-renew ca.crt
serves_with_it "the cluster CA is renewed"
check "the CA grace period is set to 0" kubectl annotate kafka my-cluster millrace.io/ca-grace-period=0
gently "the cluster CA gets a new key" made_anew my-cluster-cluster-ca force-replace ca.key
serves_with_it "the cluster CA gets a new key"

# --- one broker

restarted() { replaced pod/my-cluster-dual-1-0 kubectl annotate pod my-cluster-dual-1-0 strimzi.io/manual-rolling-update=true; }
others() { uids | grep -v dual-1; }
before=$(others)
gently "a broker is restarted on request" restarted
check "a requested restart of one broker restarts no other" same "$before" "$(others)"

# --- another release

runs() { # VERSION: everywhere
        same "3 localhost/millrace/kafka:$1" "$(kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -r '.items[].spec.containers[0].image' | sort | uniq -c | xargs)"
}
upgraded() { change 's/version: 4.2.2/version: 4.3.1/' && wait_for 240 "the new release" runs 4.3.1; }
gently "Kafka is upgraded to 4.3.1" upgraded

# --- a further broker

more() { kubectl apply -f - <<<"$(awk -v RS=---'\n' '/KafkaNodePool/' "$spec" | sed 's/name: dual/name: more/; s/replicas: 3/replicas: 1/; s/\[controller, broker\]/[broker]/')"; }
is_there() { kubectl wait --for=condition=Ready pod/my-cluster-more-3-0 --timeout=2s; }
brokers=4
gently "a fourth broker is added" eval 'more && wait_for 90 "the pod" is_there'
brokers=3
gone() { remove knp/more && wait_for 90 "its end" is_gone pod/my-cluster-more-3-0; }
gently "the fourth broker is removed" gone

check "the daemon logs no failed step" has_not_failed
brokers_down
