#!/bin/bash
# With or without a rack, each role spreads over the zones, and a quorum in one zone or on one machine gets a warning.
# The API server, its controllers and the scheduler are real. This script plays the kubelets.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

MILLRACE_KUBE_CONTROLLERS='*,-nodelifecycle' control_plane_up
"$kube/kube" schedule "$MILLRACE_STACK" || bail "the scheduler does not start"

zone=topology.kubernetes.io/zone controllers=strimzi.io/controller-role=true brokers=strimzi.io/broker-role=true

# The first letter of a machine is its zone. Those in a are many and large, so the scheduler would prefer them.
machines() {
        local name
        for name in a1 a2 a3 a4 a5 a6 b1 c1; do
                jq -n --arg name $name --arg zone $zone '{apiVersion: "v1", kind: "Node",
                        metadata: {$name, labels: {"kubernetes.io/hostname": $name, ($zone): $name[:1]}},
                        status: {capacity: ({pods: "99"} + if $name < "b" then {cpu: "256", memory: "1Ti"} else {cpu: "32", memory: "128Gi"} end)}}'
        done | kubectl create -f - && kubectl taint nodes --all node.kubernetes.io/not-ready-
}
three() { # NAME ROLES [POD-TEMPLATE]
        echo "---
        {apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $1, labels: {strimzi.io/cluster: c}},
         spec: {replicas: 3, roles: [$2], storage: {type: ephemeral}, resources: {requests: {cpu: 1, memory: 2Gi}}, template: {pod: {${3:-}}}}}"
}
kafka() { # [MORE-OF-KAFKA [MORE-OF-SPEC]]
        echo "---
        {apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: c},
         spec: {kafka: {rack: {topologyKey: $zone}, listeners: [{name: plain, port: 9092, type: internal, tls: false}], ${1:-}}, ${2:-}}}"
}
zones_of() { kubectl -n "$1" get pods -l "$2" -o json | jq -r '[.items[].spec.nodeName[:1]] | sort | add'; } # NAMESPACE SELECTOR

# --- the spread. No Kafka runs, so a daemon would not start every role.

planned() { # NAMESPACE: creates the sets of the spec on the standard input
        cat >"$scratch/spec.yaml" && kubectl create namespace "$1" &&
                millctl plan --platform kubernetes -f "$scratch/spec.yaml" -o manifests >"$scratch/manifests" || return
        awk -v RS='---\n' -v ORS='---\n' '/\nkind: (StatefulSet|ServiceAccount)\n/' "$scratch/manifests" |
                sed '/^  namespace: /d; /^  ownerReferences:/,/^    uid: /d' | kubectl -n "$1" create -f -
}
must "three zones have machines" machines
must "the sets of separate roles are valid" planned split < <(kafka; three brokers broker; three voters controller)
check "each zone gets one controller" soon prints abc zones_of split $controllers
check "each zone gets one broker" soon prints abc zones_of split $brokers
must "the sets of mixed roles are valid" planned mixed < <(kafka; three brokers broker; three dual "broker, controller")
check "each zone gets one of the brokers that vote" soon prints abc zones_of mixed $controllers
three="replicas: 3, storage: {type: ephemeral}, resources: {requests: {cpu: 1, memory: 2Gi}}"
must "the sets of a cluster with ZooKeeper are valid" planned old < <(kafka "version: 3.9.1, $three" "zookeeper: {$three}")
check "each zone gets one member of ZooKeeper" soon prints abc zones_of old strimzi.io/name=c-zookeeper
must "the sets without a rack are valid" planned plain < <(kafka | sed 's/rack: {[^}]*}, //'; three brokers broker; three voters controller)
check "each zone gets one controller without a rack" soon prints abc zones_of plain $controllers
own="topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {strimzi.io/name: c-kafka}}}]"
must "the sets with a user's constraints are valid" planned own < <(kafka; three brokers broker; three voters controller "$own")
check "a user's constraints replace the spread over zones" soon prints aaa zones_of own $controllers

# --- the warning

warnings() { conditions_of kafka/c; }
runs() { pod_runs "c-voters-$1-0"; } # ID
machine_of() { jsonpath "pod/c-voters-$1-0" '{.spec.nodeName}' | grep .; }
# From 1.35 on, Kubernetes adds this label.
starts() { soon machine_of "$1" && kubectl label --overwrite "pod/c-voters-$1-0" "$zone=$(machine_of "$1" | cut -c1)" && runs "$1"; } # ID
restarts() { kubectl delete "pod/c-voters-$1-0" --force && starts "$1"; } # ID

daemon_config "$KUBECONFIG" "namespaces: [default]"
must "a cluster starts while only one machine has room" eval 'kubectl cordon a{2..6} b1 c1 && daemon_up &&
        { three brokers broker; three voters controller; kafka; } | kubectl apply -f - && starts 3 && starts 4 && starts 5'
check "a warning names the machine of the quorum" soon says "SharedHost the loss of one host can stop it: a1 has 3 of 3 voters" warnings
must "two voters move within the zone" eval 'kubectl uncordon a2 a3 && restarts 3 && restarts 4'
check "a warning names the zone of the quorum" soon says "SharedZone the loss of one zone can stop it: zone a has 3 of 3 voters" warnings
must "the other zones get room" kubectl uncordon b1 c1
check "the warning stays while a zone has the majority" eval 'restarts 3 && soon says "zone a has 2 of 3 voters; make room for c-voters-4" warnings'
check "the advised restart ends the warning" eval 'restarts 4 && soon lacks Shared -- warnings && prints abc zones_of default $controllers'

# Before 1.35, only these slices tell the daemon the zones for its moves. The selector is that of kinds.c.
slice_zone() { # POD
        kubectl get endpointslices -l service.kubernetes.io/headless,app.kubernetes.io/managed-by=millrace -o json |
                jq -r --arg pod "$1" '[.items[].endpoints[]? | select(.targetRef.name == $pod).zone] | unique[]'
}
must "a pod gets an address" merge pod/c-voters-5-0 '{"status": {"podIP": "10.1.0.5", "podIPs": [{"ip": "10.1.0.5"}]}}' --subresource=status
check "the slice of the headless Service has its zone" soon prints a slice_zone c-voters-5-0

# --- sets from before the spread of roles

as_before() { # ID
        kubectl patch "statefulset/c-voters-$1" --type=json -p '[{"op": "remove", "path": "/spec/template/spec/topologySpreadConstraints/1"},
                {"op": "remove", "path": "/spec/template/spec/topologySpreadConstraints/0/labelSelector/matchLabels/strimzi.io~1broker-role"}]' && restarts "$1"
}
keys_of() { jsonpath "statefulset/c-voters-$1" '{.spec.template.spec.topologySpreadConstraints[*].topologyKey}'; }
voters() { jsonpath pods '{range .items[*]}{.metadata.uid} {.metadata.deletionTimestamp}{end}' -l $controllers; }
must "a running and a failed pod have the former constraints" eval 'daemon_down && as_before 3 && as_before 4 && pod_fails c-voters-4-0'
before=$(voters)
check "the set of the running pod gets the spread" eval 'daemon_up && soon says $zone keys_of 3'
check "the failed pod is only reported" eval 'soon says "does not start" warnings && prints kubernetes.io/hostname keys_of 4'
check "its set gets the spread once it runs" eval 'runs 4 && soon says $zone keys_of 4'
check "no pod was replaced, and no restart is planned" eval 'prints "$before" voters && lacks "^restart  *c-" -- millctl plan'

# --- no pod at all

verdict() { jsonpath kafka/c '{.status.verdict.state}'; }
must "the cluster counts as once ready" eval 'daemon_down && rm -f "$scratch"/state.db* &&
        merge kafka/c "{\"status\": {\"operatorLastSuccessfulVersion\": \"0.6.0\"}}" --subresource=status && daemon_up'
check "a cluster whose pods cannot be created is offline" eval 'kubectl create quota none --hard=pods=0 &&
        kubectl delete pods --all --force && soon prints Offline verdict'
must "its logging names a missing ConfigMap" merge kafka/c '{"spec": {"kafka": {"logging": {"type": "external", "valueFrom": {"configMapKeyRef": {"name": "log", "key": "k"}}}}}}'
check "it stays offline without a plan" eval 'soon says "no ConfigMap log" warnings && prints Offline verdict'
