#!/bin/bash
# While a producer in a pod counts what is acknowledged, three brokers on three nodes lose pods, sets, Services and Secrets, find
# what they are made of edited, are rolled, get an image that nobody has, and lose a node: all of it comes back, one broker at a time, and no message is lost.
. "$(dirname "$0")/../worlds/pods.sh"

nodes_up 3 4.3.1

brokers_up

# --- what is taken away comes back

for object in pod/my-cluster-dual-0-0 statefulset/my-cluster-dual-1 service/my-cluster-kafka-brokers service/$bootstrap \
        secret/my-cluster-dual-2 secret/my-cluster-cluster-ca-cert; do
        survives "a deleted $object is recreated" replaced "$object" remove "$object"
done

# --- what others change is put right, and no broker is touched for it

patch() { kubectl patch "$1" --type=json -p "[{\"op\": \"replace\", \"path\": \"$2\", \"value\": \"$3\"}]"; } # OBJECT PATH VALUE
value() { kubectl get "$1" -o json | jq -r --arg path "$2" 'getpath($path[1:] | split("/") | map(gsub("~1"; "/") | if test("^[0-9]+$") then tonumber else . end))'; }
edited() { # OBJECT PATH [VALUE]
        local was
        was=$(value "$1" "$2") && patch "$1" "$2" "${3:-b3RoZXI=}" && wait_for 30 "the former value" eval "same '$was' \"\$(value '$1' '$2')\""
}
harms_no_pod "an edited StatefulSet is restored" edited statefulset/my-cluster-dual-0 /spec/template/spec/containers/0/image
harms_no_pod "an edited Service is restored" edited service/$bootstrap /spec/selector/strimzi.io~1cluster other
harms_no_pod "an edited Secret is restored" edited secret/my-cluster-dual-2 /data/my-cluster-dual-2.crt
harms_no_pod "an edited ConfigMap is restored" edited configmap/my-cluster-dual-1 /data/server.properties

harms_no_pod "a pod's removed strimzi.io/cluster label is restored" eval 'kubectl label pod/my-cluster-dual-1-0 strimzi.io/cluster- &&
        wait_for 30 "the label" eval "kubectl get pods -l strimzi.io/cluster=my-cluster -o name | grep -x pod/my-cluster-dual-1-0"'

# --- a namespace goes, with a cluster in it

other() { kubectl -n other "$@"; }
other_runs() { other wait --for=condition=Ready kafka/my-cluster --timeout=2s; }
made_elsewhere() {
        kubectl create namespace other && example kraft-single-node | sed 's/size: .*/size: 1Gi/' >"$scratch/other.yaml" &&
                other apply -f "$scratch/other.yaml" && wait_for 150 "the other cluster" other_runs
}
goes_and_comes() {
        local id
        made_elsewhere && id=$(other get pvc -o json | jq -r '.items[0].metadata.uid') &&
                other delete kafka my-cluster --cascade=foreground --timeout=90s && kubectl delete namespace other --timeout=120s &&
                made_elsewhere && [ "$id" != "$(other get pvc -o json | jq -r '.items[0].metadata.uid')" ] &&
                kubectl delete namespace other --wait=false
}
harms_no_pod "another namespace with a cluster is deleted and recreated" goes_and_comes

# --- a roll

all_replaced() { roll_begin 400 && roll_end; }
survives "a roll replaces all broker pods" all_replaced
check "a roll: no write waits for a session timeout" is_gentle

# --- an image that nobody has

# Whoever needs it is told of; the others run on with what they have.
stuck() { same 1 "$(kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq '[.items[] | select(any(.status.containerStatuses[]?; .state.waiting.reason | IN("ErrImagePull", "ImagePullBackOff")))] | length')"; }
is_told() { condition Ready | contains "ImagePull" || condition Warning | contains "ImagePull"; }
check "a spec with an image that does not exist is applied" change 's/^    version: 4.3.1/&\n    image: localhost\/nobody\/has:1/'
check "one broker's pod fails to pull the missing image" wait_for 90 "the pod" stuck
check "a condition reports the failed image pull" wait_for 30 "the condition" is_told
sleep 15
check "the missing image stops only one broker, and two stay ready" eval 'stuck && are_ready 2'
check "writes are acknowledged while one broker cannot pull its image" goes_on
survives "the missing image is removed from the spec" change '/localhost.nobody/d'
check "the return to a valid image: no write waits for a session timeout" is_gentle

# --- a disk that is lost, and one that is given up

claim=$(kubectl get pod my-cluster-dual-2-0 -o json | jq -r '[.spec.volumes[].persistentVolumeClaim.claimName | values][0]')
lost() { remove "pvc/$claim" && remove pod/my-cluster-dual-2-0 && wait_for 60 "the status" is_missed_disk; }
is_missed_disk() { condition Ready | contains "the disk of a known node is empty"; }
check "the Ready condition reports an empty disk after a broker's claim is deleted" lost
check "a broker whose claim is deleted gets no new one by itself" eval 'sleep 10; is_gone "pvc/$claim" && are_ready 2'
check "writes are acknowledged while a broker has no disk" goes_on
survives "millctl start-empty accepts the broker that lost its claim" millctl start-empty --yes my-cluster-dual-2
check "the Ready condition reports an empty disk after a second loss of the claim" lost
check "the Ready condition advises the delete-pod-and-pvc annotation" eval 'condition Ready | contains "StatefulSet my-cluster-dual-2 with strimzi.io/delete-pod-and-pvc=true"'
survives "the StatefulSet without a claim is annotated with delete-pod-and-pvc" kubectl annotate statefulset my-cluster-dual-2 strimzi.io/delete-pod-and-pvc=true

claim=${claim/dual-2/dual-1}
survives "delete-pod-and-pvc on a pod replaces its claim" replaced "pvc/$claim" \
        kubectl annotate pod my-cluster-dual-1-0 strimzi.io/delete-pod-and-pvc=true
check "delete-pod-and-pvc on a pod: no write waits for a session timeout" is_gentle

# --- a node without power

victim=$(node_with_broker)
power_lost() { node kill "${victim#node}" && wait_for 40 "the node to be missed" is_missed "$victim"; }
power_back() { node start "${victim#node}"; }
line=$(wc -l <"$scratch/acks")
check "$victim loses power" power_lost
check "two broker pods are ready after a node loses power" wait_for 60 "the pods" are_ready 2
check "writes are acknowledged while a node has no power" goes_on
note "$victim without power: longest gap $(gap "$line") s"
survives "the node that lost power is started again" power_back

brokers_down
