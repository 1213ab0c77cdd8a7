#!/bin/bash
# What leads clients to brokers from outside, on an API server that says of it what clouds, controllers of ingresses and gateways say:
# load balancers, ingresses and TLS routes are made, brokers and the status tell where they are, and what is taken away comes back.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

world_up

cluster() {
        cat <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: both, labels: {strimzi.io/cluster: my-cluster}}
		spec: {replicas: 2, roles: [controller, broker], storage: {type: ephemeral}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: my-cluster}
		spec:
		  kafka:
		    version: 4.3.1
		    listeners:
		    - {name: lb, port: 9094, type: loadbalancer, tls: true}
		    - name: in
		      port: 9095
		      type: ingress
		      tls: true
		      configuration: {class: nginx, hostTemplate: "in-{nodeId}.example.com", bootstrap: {host: in.example.com}}
		    - name: gate
		      port: 9096
		      type: tlsroute
		      tls: true
		      configuration: {parentRefs: [{name: gateway}], hostTemplate: "gate-{nodeId}.example.com", bootstrap: {host: gate.example.com}}
	YAML
}

check "a cluster with loadbalancer, ingress and tlsroute listeners is applied" eval 'cluster | kubectl apply -f -'

# The daemon looked for routes when it began, and there were none.
check "the status says that the API server lacks the kind TLSRoute" soon status_has kafka/my-cluster "does not know the kind TLSRoute"
# As Gateway API was before 1.5.
older() { # FILE
        kubectl patch --local -f "$1" --type=json -o yaml -p '[{"op": "replace", "path": "/spec/versions/0/served", "value": false},
                {"op": "replace", "path": "/spec/versions/1/served", "value": true}]' >"$scratch/older.yaml"
}
routes=$(third_party_crds)
check "the Gateway API CRDs are installed with TLSRoute v1alpha2" eval 'older "$(grep tlsroutes <<<"$routes")" && established $(grep -v tlsroutes <<<"$routes") "$scratch/older.yaml"'

balancers="my-cluster-kafka-lb-bootstrap my-cluster-both-lb-0 my-cluster-both-lb-1"
is_balancer() { same LoadBalancer "$(kubectl get "service/$1" -o 'jsonpath={.spec.type}')"; } # SERVICE
for name in $balancers; do
        check "the Service $name is created with type LoadBalancer" wait_for 20 "the service" is_balancer "$name"
done
set_of=my-cluster-both-0
waits_for_address() { kubectl get tlsroute/my-cluster-both-gate-0 && status_has kafka/my-cluster my-cluster-both-lb-0; }
check "a broker gets no StatefulSet before its load balancer has an address" eval 'soon waits_for_address && another_pass &&
        is_absent kubectl get "sts/$set_of"'

# As a cloud says it.
assign() { # SERVICE ADDRESS
        kubectl patch "service/$1" --subresource=status --type=merge -p "{\"status\":{\"loadBalancer\":{\"ingress\":[{\"ip\":\"$2\"}]}}}"
}
all_assigned() {
        local balancer n=0
        for balancer in $balancers; do
                n=$((n + 1))
                assign "$balancer" "192.0.2.$n" || return
        done
}
advertised() { kubectl get "cm/$set_of" -o json | jq -r '.data["server.properties"]' | sed -n 's/^advertised.listeners=//p' | tr , '\n' | grep -oE '[^/]*$'; }
advertises() { advertised | grep -qxF "$1" || { advertised; return 1; }; } # ADDRESS
in_status() { same "$2" "$(kubectl get kafka my-cluster -o json | jq -r --arg name "$1" '.status.listeners[] | select(.name == $name) | .bootstrapServers')"; } # LISTENER ADDRESS
check "the load balancers are given addresses" all_assigned
check "a broker gets its StatefulSet once the load balancers have addresses" wait_for 20 "the set" kubectl get "sts/$set_of"
check "a broker advertises the address of its load balancer" advertises 192.0.2.2:9094
check "a broker advertises the host of its Ingress" advertises in-0.example.com:443
check "a broker advertises the host of its TLSRoute" advertises gate-0.example.com:443
check "the status has the bootstrap address of the loadbalancer listener" wait_for 20 "the status" in_status lb 192.0.2.1:9094
check "the status has the bootstrap address of the ingress listener" in_status in in.example.com:443
check "the status has the bootstrap address of the tlsroute listener" in_status gate gate.example.com:443

leads_to() { # OBJECT FIELDS...: what there is of it, in a line
        kubectl get "$1" -o json | jq -r "[${*:2}] | map(tostring) | join(\" \")"
}
check "a broker's Ingress passes TLS through to its Service" same "nginx in-0.example.com my-cluster-both-in-0 true" "$(leads_to ingress/my-cluster-both-in-0 '.spec.ingressClassName,
        .spec.rules[0].host, .spec.rules[0].http.paths[0].backend.service.name, .metadata.annotations["nginx.ingress.kubernetes.io/ssl-passthrough"]')"
check "a broker's TLSRoute leads to its Service" same "gateway gate-0.example.com my-cluster-both-gate-0" "$(leads_to tlsroute/my-cluster-both-gate-0 '.spec.parentRefs[0].name,
        .spec.hostnames[0], .spec.rules[0].backendRefs[0].name')"

# --- what is taken away comes back

for object in ingress/my-cluster-both-in-0 tlsroute/my-cluster-both-gate-0 service/my-cluster-both-in-0 service/my-cluster-both-lb-0; do
        check "a deleted $object is created again" comes_back "$object"
done
served() { kubectl get --raw /apis/gateway.networking.k8s.io | jq -r '[.versions[].version] | join(" ")'; }
check "the API server serves only v1alpha2 of Gateway API before the upgrade" same v1alpha2 "$(served)"
check "Gateway API is upgraded to v1" eval 'established "$(grep tlsroutes <<<"$routes")" && wait_for 20 "its version" eval "same v1 \"\$(served)\""'
kubectl api-resources >/dev/null # kubectl has cached the former version
check "a deleted TLSRoute is created again after the upgrade to v1" comes_back tlsroute/my-cluster-both-gate-0
check "a recreated load balancer is given another address" assign my-cluster-both-lb-0 192.0.2.9
# A pod that cannot run is replaced at once, when it would run with something else.
check "a broker advertises the new address of its load balancer" eval 'pod_fails $set_of-0 && wait_for 60 "the configuration" advertises 192.0.2.9:9094'

# --- they go with their listeners

only() { cluster | sed '/name: in$/,$d' | kubectl apply -f -; }
none() {
        prints_nothing kubectl get ingresses,tlsroutes -o name
}
check "the ingress and tlsroute listeners are removed from the spec" only
check "Ingresses and TLSRoutes are deleted once no broker advertises them" eval 'pod_fails $set_of-0 && pod_fails my-cluster-both-1-0 && wait_for 60 "their end" none'
# A write in the former version fails until the watch has found the new one.
check "the daemon logs no failed step except for the missing TLSRoute kind" no_step_failed_but "does not know the kind TLSRoute|TLSRoute .* answers 404" cat "$scratch/log"
check "the daemon stops with exit status 0" daemon_down
