#!/bin/bash
# millraced at work on a real API server, as a process with a kubeconfig: what a spec wants is made, nothing is done
# twice, what somebody edits or deletes is put back, what others add stays, and what is deleted leaves its claims.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

server_up
set_up "the controllers" "$kube/kube" manage "$MILLRACE_STACK"
set_of=my-cluster-dual-role-0
kinds=statefulset,persistentvolumeclaim,service,configmap,secret,poddisruptionbudget,networkpolicy,serviceaccount

ours() { kubectl get "$kinds" -A --show-managed-fields -l app.kubernetes.io/managed-by=millrace -o json; }
versions() { ours | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.metadata.uid) \(.metadata.generation) \(.metadata.managedFields |
        map(select(.manager == "millrace") | .time))"'; }
# What objects say, without what the server adds as time passes.
content() { ours | jq -S '[.items[] | {kind, name: .metadata.name, labels: .metadata.labels, annotations: (.metadata.annotations // {} |
        with_entries(select(.key | startswith("millrace.io")))), data, template: .spec.template, ports: .spec.ports, type,
        limits: [.spec.minAvailable, .spec.maxUnavailable], ingress: .spec.ingress, volumes: .spec.resources}] | sort_by(.kind, .name) | map(del(.ports[]?.nodePort))'; }
count() { count_of . kubectl get "$1" -A -l app.kubernetes.io/managed-by=millrace -o name; }

# --- it is made

# A removed file deletes its cluster at once.
configure() { daemon_config "$KUBECONFIG" && echo "file_grace_seconds: 0" >>"$scratch/millraced.yaml"; }
configure
check "a PersistentVolume is created" add_volume disk 10Gi
check "the daemon starts" daemon_up
cp "$single_node" "$scratch/resources.d/"
check "a spec file in resources.d gives a pod" soon kubectl get pod "$set_of-0"
check "the plan is empty after the cluster is created" soon unplanned
check "the node's claim is bound" soon eval 'same Bound "$(jsonpath "pvc/data-0-$set_of" "{.status.phase}")"'
check "the cluster has the expected number of objects of each kind" eval 'same "1 1 2 1 7 1 1 1" "$(for kind in ${kinds//,/ }; do count "$kind"; done | paste -sd " ")"'
check "a CA key is stored in the cluster's objects" eval 'ours | contains "\"ca.key\""'
check "the claim's annotation names its cluster, cluster id and node" eval 'jsonpath "pvc/data-0-$set_of" "{.metadata.annotations.millrace\.io/identity}" |
        jq -e ".cluster == \"default/my-cluster\" and (.cluster_id | length) == 22 and .node == \"$set_of\""'
check "objects of a spec file have no owner references" prints_nothing eval 'ours | jq -r ".items[].metadata.ownerReferences // empty"'

# --- nothing is done twice

content >"$scratch/before"
versions >"$scratch/versions"
check "a restarted daemon applies no step" eval 'restart_daemon && comes_to_rest && prints 0 steps'
check "the daemon's restart changes no object" same "$(cat "$scratch/versions")" "$(versions)"

# --- what leaves the cluster for whoever is to help

bundle=$scratch/bundle.tar.gz
secrets() { kubectl get secrets -A -o json | jq -r '.items[] | .metadata.name as $name | .data // {} | to_entries[] | "\($name)/\(.key) \(.value)"'; }
replayed() { MILLRACE_BUNDLE=$bundle "$MILLRACE_BUILD/tests/test_sim_replay" 2>&1 | contains "kafkas/default/my-cluster/record.json: 0 steps"; }
check "millctl writes a support bundle" millctl bundle "$bundle"
check "the bundle contains no secret" eval 'secrets | "$MILLRACE_REPOSITORY/tests/stack/revealed.py" "$bundle"'
check "the bundle's record names Kubernetes and is marked faithful" eval 'tar -xzOf "$bundle" kafkas/default/my-cluster/record.json | jq -e ".facts.platform == \"kubernetes\" and .faithful"'
check "the simulator replays the bundle with an empty plan" replayed

# --- what is taken away or edited comes back

is_restored() { same "$(cat "$scratch/before")" "$(content)"; }
# An object, after something was done to it, is what it was.
restored() { # NAME CMD...
        check "the daemon restores $1" restores "${@:2}"
}
restores() { "$@" && soon is_restored && soon unplanned; } # CMD...

restored "an edited server.properties in a ConfigMap" merge "cm/$set_of" '{"data":{"server.properties":"broker.id=7"}}'
restored "an edited Secret" merge secret/my-cluster-trustbundle '{"data":{"cluster-ca.crt":"aGFoYQ=="}}'
restored "an edited image of a StatefulSet" kubectl set image "sts/$set_of" kafka=example.com/other:1
restored "a PodDisruptionBudget that was switched to maxUnavailable" merge pdb/my-cluster-kafka '{"spec":{"minAvailable":null,"maxUnavailable":3}}'
restored "a port that was removed from the bootstrap Service" kubectl patch svc/my-cluster-kafka-bootstrap --type=json -p '[{"op":"remove","path":"/spec/ports/0"}]'
restored "a deleted Secret and ServiceAccount" remove "secret/$set_of" sa/my-cluster-kafka
restored "objects of six kinds that were deleted at once" remove svc,cm,secret,pdb,networkpolicy,sts -l app.kubernetes.io/managed-by=millrace
another_pod() { is_another "pod/$set_of-0" "$uid"; }
uid=$(jsonpath "pod/$set_of-0" "{.metadata.uid}")
restored "a deleted pod" remove "pod/$set_of-0"
check "a deleted pod is replaced by a new one" soon another_pod
check "a StatefulSet that was scaled down returns to one replica" eval 'kubectl scale "sts/$set_of" --replicas=0 &&
        soon eval "same 1 \$(jsonpath sts/$set_of {.spec.replicas})"'
check "a StatefulSet that was scaled up returns to one replica" eval 'kubectl scale "sts/$set_of" --replicas=3 &&
        soon eval "same 1 \$(jsonpath sts/$set_of {.spec.replicas})"'

# What a pod has lost it gets back while it runs, and its set, which has let it go, takes it again.
pod=pod/$set_of-0
tags() { kubectl get "$pod" -o json | jq -cS '.metadata | [.uid, (.labels | del(."controller-revision-hash")), .annotations, .ownerReferences[0].name]'; }
whole() { same "$whole" "$(tags)"; }
gets_back() { "$@" && soon whole && soon unplanned; } # CMD...
check "the pod is owned by its StatefulSet" soon eval 'unplanned && tags | contains "\"$set_of\"]"'
whole=$(tags)
check "the pod gets back the value of a changed strimzi.io/cluster label" gets_back kubectl label "$pod" strimzi.io/cluster=other --overwrite
check "the pod gets back its removed millrace.io annotations" gets_back kubectl annotate "$pod" millrace.io/fingerprint- millrace.io/settings- millrace.io/version-
check "the pod gets back its labels after all were removed" gets_back merge "$pod" '{"metadata":{"labels":null}}'
uid=$(jsonpath "$pod" "{.metadata.uid}")
check "the image of a ready pod is changed by hand" eval 'pod_runs "$set_of-0" && kubectl set image "$pod" kafka=example.com/other:1'
check "a pod whose image was changed by hand is replaced" soon another_pod
check "the log says that another client changed the pod's image" is_logged "another client has given its container the image example.com/other:1"

check "another client adds a label, a ConfigMap key and a Service field" eval 'kubectl label "cm/$set_of" team=red && merge "cm/$set_of" "{\"data\":{\"note\":\"mine\"}}" &&
        merge svc/my-cluster-kafka-bootstrap "{\"spec\":{\"sessionAffinity\":\"ClientIP\"}}"'
check "the additions of another client cause no step" eval 'forget_steps && comes_to_rest && prints 0 steps'
check "a label and a ConfigMap key of another client stay" prints "red mine" jsonpath "cm/$set_of" '{.metadata.labels.team} {.data.note}'

# --- pods that cannot run

is_told() { kafka_status | contains "ImagePullBackOff: no such image"; }
kafka_status() { millctl get kafka my-cluster -o json | jq -r '.status.conditions[].message'; }
image_is() { same "$1" "$(jsonpath "pod/$set_of-0" "{.spec.containers[0].image}")"; }
use_image() { # IMAGE
        sed "s|^  kafka:|  kafka:\n    image: $1|" "$single_node" >"$scratch/new" &&
                mv "$scratch/new" "$scratch/resources.d/kraft-single-node.yaml"
}
check "the pod is marked as ImagePullBackOff" pod_fails "$set_of-0"
check "the Kafka status reports the ImagePullBackOff" soon is_told
uid=$(uid_of "$pod")
check "a pod that fails with the current spec is not replaced" eval 'another_pass && prints "$uid" uid_of "$pod"'
check "the spec gets another image" use_image example.com/better:1
check "the failing pod gets the new image of the spec" soon image_is example.com/better:1

# --- the API server refuses one object

add_cluster() { sed 's/my-cluster/new/; s/dual-role/fresh/' "$single_node" >"$scratch/new" && mv "$scratch/new" "$scratch/resources.d/new.yaml"; }
must "a policy refuses ServiceAccounts" eval 'pod_runs "$set_of-0" && forbid default "" serviceaccounts "CREATE, UPDATE" kubectl create serviceaccount probe'
check "the status quotes the refusal" eval 'remove sa/my-cluster-kafka && soon says "no serviceaccounts in this place" kafka_status'
check "a deleted Service comes back meanwhile" comes_back service/my-cluster-kafka-bootstrap
check "a new cluster gets its Service, but no StatefulSet" eval 'add_cluster && soon kubectl get service/new-kafka-bootstrap && another_pass &&
        is_absent kubectl get sts/new-fresh-0'
check "the refused objects come once the policy is gone" eval 'forbid_no_more && soon kubectl get sa/my-cluster-kafka sts/new-fresh-0'
must "the new cluster is removed" eval 'rm "$scratch/resources.d/new.yaml" && soon is_absent millctl get kafka new && kubectl delete pvc data-0-new-fresh-0'

# --- it goes

id=$(jsonpath "pvc/data-0-$set_of" "{.metadata.annotations.millrace\.io/identity}" | jq -r .cluster_id)
authority=$(jsonpath secret/my-cluster-cluster-ca "{.data.ca\.key}")
only_claims() { same "0 1 0 0 4 0 0 0" "$(for kind in ${kinds//,/ }; do count "$kind"; done | paste -sd " ")"; }
check "the cluster's spec file is removed" rm "$scratch/resources.d/kraft-single-node.yaml"
check "removing the spec file deletes all objects but the claim and the CAs" soon only_claims
check "removing the spec file deletes the Kafka resource" soon eval '[ "$(millctl get kafka -o json | jq ".items | length")" = 0 ]'
cp "$single_node" "$scratch/resources.d/"
check "the cluster gets its pod again" soon kubectl get pod "$set_of-0"
check "the recreated cluster has its former CA" same "$authority" "$(jsonpath secret/my-cluster-cluster-ca "{.data.ca\.key}")"
check "the recreated cluster has its former cluster id" eval 'kubectl get cm "$set_of" -o json | contains "$id"'

# --- a node that goes with its data, and comes back

brokers() { # NUMBER [ANNOTATION]
        cat <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: c, labels: {strimzi.io/cluster: scaled}}
		spec: {replicas: 1, roles: [controller], storage: {type: ephemeral}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: b, labels: {strimzi.io/cluster: scaled}}
		spec: {replicas: $1, roles: [broker], storage: {type: persistent-claim, size: 1Gi, deleteClaim: true}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: scaled, annotations: {strimzi.io/skip-broker-scaledown-check: "true"${2:+, $2}}}
		spec: {kafka: {version: 4.3.1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}
	YAML
}
scale_to() { brokers "$@" >"$scratch/new" && mv "$scratch/new" "$scratch/resources.d/scaled.yaml"; }
# As kubelets would say it.
all_ready() {
        local pod
        for pod in $(kubectl get pods -l strimzi.io/cluster=scaled -o name); do pod_runs "${pod#pod/}" || return; done
}
last=scaled-b-1
is_last_known() { [ -n "$(jsonpath "cm/$last" "{.data.known}")" ]; }
is_last_gone() { is_absent kubectl get "sts/$last" && is_absent kubectl get "pvc/data-$last" && is_absent kubectl get "secret/$last"; }
check "a pool of two brokers gets the pod of its last broker" eval 'scale_to 2 && soon kubectl get "pod/$last-0"'
check "the data of the last broker is recorded once the pods are ready" eval 'all_ready && soon is_last_known'
# No Kafka runs here, so nothing shows that the broker and its claim are empty.
removal_token() { millctl get kafka scaled -o json | jq -er '.status.approvals[] | select(.reason == "RemoveBroker") | .token'; }
check "the removal of a broker waits for approval" eval 'scale_to 1 "millrace.io/discard-claim: data-$last" && soon removal_token'
check "the removal of the broker is approved" millctl approve kafka scaled "$(removal_token)"
check "the removed broker's StatefulSet, claim and Secret are deleted" soon is_last_gone
# Nothing shows either that its id has no partitions.
awaits_other_brokers() { millctl get kafka scaled -o json | contains "the id of $last has no partitions"; }
check "the removed broker waits as a new one when the pool grows again" eval 'scale_to 2 && soon awaits_other_brokers'
loss_token() { millctl get kafka scaled -o json | jq -er '.status.approvals[] | select(.reason != "RemoveBroker") | .token'; }
check "start-empty asks for approval while the partitions are unknown" eval 'millctl start-empty --yes "$last" && soon loss_token'
check "the new broker gets its claim once that is approved" eval 'millctl approve kafka scaled "$(loss_token)" && soon kubectl get "pvc/data-$last"'
check "the scaled cluster is deleted" eval 'rm "$scratch/resources.d/scaled.yaml" && soon is_absent kubectl get sts/scaled-b-0'

# --- larger ones

made() { # SETS
        same "$1" "$(count statefulset)" && same "$1" "$(kubectl get pods -A --no-headers | wc -l)"
}
make_spec() { # FILE
        rm -f "$scratch/resources.d/"*
        soon eval 'same 0 "$(count statefulset)"' && cp "$1" "$scratch/resources.d/"
}
sed '/^metadata:/a\  namespace: prod' "$MILLRACE_REPOSITORY/etc/examples/kafka-persistent.yaml" >"$scratch/prod.yaml"
misses_namespace() { daemon_log | contains 'namespaces "prod" not found'; }
check "a spec of six nodes is written for a missing namespace" make_spec "$scratch/prod.yaml"
check "the daemon logs that the namespace prod is not found" soon misses_namespace
check "the namespace prod is created" kubectl create namespace prod
check "six StatefulSets and pods are created once their namespace exists" soon made 6
check "a spec with dedicated controllers and brokers is written" make_spec "$MILLRACE_REPOSITORY/tests/golden/specs/shape-4.1-dedicated.yaml"
names_claim() { millctl get kafka my-cluster -o json | jq -r '.status.conditions[] | select(.reason == "NodeIdInUse") | .message' | contains "data-0-$set_of"; }
check "the status names the former cluster's claim as NodeIdInUse" soon names_claim
check "no node is created while the former cluster's claim exists" made 0
check "the former cluster's claim is deleted" kubectl delete "pvc/data-0-$set_of"
check "four nodes are created once the former cluster's claim is gone" soon made 4

# --- a listener that changes while nodes run

two_brokers() { # LISTENER
        cat <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: my-cluster}
		spec: {kafka: {version: 4.3.1, listeners: [{$1, tls: false}]}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: both, labels: {strimzi.io/cluster: my-cluster}}
		spec: {replicas: 2, roles: [controller, broker], storage: {type: ephemeral}}
	YAML
}
listens() { two_brokers "$1" >"$scratch/two.yaml" && cp "$scratch/two.yaml" "$scratch/resources.d/"; } # LISTENER
# What leads to it from a service: "NAME PORT TARGET", without the port of brokers among themselves.
ports_are() { same "$1" "$(kubectl get svc my-cluster-kafka-bootstrap -o json | jq -r '[.spec.ports[1:][] | "\(.name) \(.port) \(.targetPort)"] | join(", ")')"; }
# As a kubelet says it. None of them restarts before it is known that the other one does well.
pods_run() { pod_runs my-cluster-both-0-0 && pod_runs my-cluster-both-1-0; }
pods_fail() { pod_fails my-cluster-both-0-0 && pod_fails my-cluster-both-1-0; }
is_there() { kubectl get svc my-cluster-kafka-out-bootstrap; }
check "a cluster of two brokers with one listener is created" eval 'two_brokers "name: in, port: 9095, type: internal" >"$scratch/two.yaml" && make_spec "$scratch/two.yaml" && soon made 2'
check "the plan is empty once both brokers are ready" eval 'pods_run && soon unplanned'
check "the listener's port changes from 9095 to 9096 in the spec" listens "name: in, port: 9096, type: internal"
check "the bootstrap Service has both the old and the new port" soon ports_are "tcp-in-9095 9095 tcp-in, tcp-in 9096 tcp-in"
check "the listener gets a new name and its first port in the spec" listens "name: within, port: 9095, type: internal"
check "the Service targets the renamed listener by its port number" soon eval 'ports_are "tcp-within 9095 9095, tcp-in 9096 tcp-in"'
check "both pods with the old listener are marked as failing" pods_fail
check "the Service ends with one port that targets the new listener name" soon ports_are "tcp-within 9095 tcp-within"
check "a nodeport listener gets its own bootstrap Service" eval 'listens "name: out, port: 9095, type: nodeport" && pods_fail && soon unplanned && is_there && pods_run'
check "an internal listener replaces the nodeport listener" eval 'listens "name: in, port: 9095, type: internal" && soon ports_are "tcp-in 9095 tcp-in"'
check "the nodeport Service stays while pods with that listener run" eval 'another_pass && is_there'
check "the nodeport Service is deleted once no pod serves it" eval 'pods_fail && soon is_absent is_there'
check "the log has no unexpected failed step" no_step_failed_but \
        "ImagePullBackOff|in this place|namespaces|is not gone yet|belongs to the cluster with id|data-0-$set_of has data of this cluster" cat "$scratch/log"

check "the daemon exits with status 0" daemon_down
