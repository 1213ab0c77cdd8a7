# The verbs that look at pods, and clients that run in one.

ready_pods() { kubectl get pods -l app.kubernetes.io/managed-by=millrace -o json | jq '[.items[].status.conditions[]? | select(.type == "Ready" and .status == "True")] | length'; }
are_ready() { same "$1" "$(ready_pods)"; } # NUMBER
is_gone() { is_absent kubectl get "$1"; } # OBJECT

# --- clients in a pod, which has the authority of the cluster and the user my-user when these are there

clients_up() {
        kubectl apply -f - >/dev/null <<-YAML
		apiVersion: v1
		kind: Pod
		metadata: {name: clients}
		spec:
		  terminationGracePeriodSeconds: 0
		  nodeSelector: {kubernetes.io/hostname: node1}
		  containers:
		  - {name: clients, image: "localhost/clients:1", imagePullPolicy: Never, command: [sleep, "1000000"], volumeMounts: [{name: authority, mountPath: /authority}, {name: user, mountPath: /user}]}
		  volumes:
		  - {name: authority, secret: {secretName: my-cluster-cluster-ca-cert, optional: true}}
		  - {name: user, secret: {secretName: my-user, optional: true}}
	YAML
        check "the pod for clients becomes ready" kubectl wait --for=condition=Ready pod/clients --timeout=60s
}

within() { kubectl exec clients -- "$@"; }
in_clients() { within sh -c "$*"; }
has_file() { within test -e "$1"; }
tls="-X security.protocol=ssl -X ssl.ca.location=/authority/ca.crt"
mtls="$tls -X ssl.certificate.location=/user/user.crt -X ssl.key.location=/user/user.key"

# 100 messages there and back, by a client that CMD runs.
passes() { # CMD BOOTSTRAP TOPIC OPTIONS
        local run=$1 bootstrap=$2 topic=$3 options=$4 text=m$RANDOM
        $run "seq 100 | sed 's,^,$text-,' | kcat -P -b $bootstrap -t $topic -X acks=all -X message.timeout.ms=60000 $options" &&
                wait_for 60 "100 messages in $topic" passed "$run" "$bootstrap" "$topic" "$options" "$text"
}
passed() {
        same 100 "$($1 "kcat -C -q -e -o beginning -b $2 -t $3 $4 | grep -c '^$5-'")"
}
outside() { sh -c "$*"; }
# Options of a client outside, with what was handed over to it.
outside_options() {
        local name
        for name in user.crt user.key; do
                kubectl get secret my-user -o json | jq -r --arg name "$name" '.data[$name]' | base64 -d >"$scratch/$name"
        done
        kubectl get secret my-cluster-cluster-ca-cert -o json | jq -r '.data["ca.crt"]' | base64 -d >"$scratch/ca.crt"
        echo "-X security.protocol=ssl -X ssl.ca.location=$scratch/ca.crt -X ssl.certificate.location=$scratch/user.crt -X ssl.key.location=$scratch/user.key"
}

# One of Kafka's own tools, beside a node of tests/specs/kraft-combined.yaml.
tool() { # CLASS ARGUMENT...
        kubectl exec -i "my-cluster-${tool_pool:-dual}-0-0" -c kafka -- /opt/java/openjdk/bin/java -Xmx128m -XX:TieredStopAtLevel=1 -cp '/opt/kafka/libs/*' "$@"
}

# Files of a pod follow their Secret after a while.
same_authority() {
        same "$(kubectl get secret my-cluster-cluster-ca-cert -o json | jq -r '.data["ca.crt"]' | base64 -d)" "$(within cat /authority/ca.crt)"
}

# --- clusters, one after the other

spec_use() { # FILE
        cp "$1" "$spec" && kubectl apply -f "$spec"
}

# What it kept is given up, too.
cluster_end() { # WHAT
        check "$1: the cluster is deleted" kubectl delete -f "$spec" --wait=false
        check "$1: all pods terminate with a grace period of at most 30 s" wait_for 10 "the pods" are_in_a_hurry
        check "$1: the deleted cluster's pods are gone" pods_go
        check "$1: the remaining claims are deleted" kubectl delete pvc --all --timeout=30s
}
are_in_a_hurry() {
        kubectl get pods -l app.kubernetes.io/managed-by=millrace -o json | jq -e '[.items[].metadata | .deletionTimestamp and .deletionGracePeriodSeconds <= 30] | all'
}
are_none() { prints_nothing kubectl get pods -l app.kubernetes.io/managed-by=millrace -o name; }
# If the garbage collector deletes a pod before the daemon does, the kubelet keeps its grace period of 900 seconds.
pods_go() { wait_for 240 "the pods" are_none; }

becomes_ready() { # WHAT FILE PODS
        local from
        from=$(seconds)
        check "$1: the cluster is applied" spec_use "$2"
        check "$1: the cluster settles" settled 600
        note "$1: ready after $(since "$from") s"
        check "$1: $3 pods are ready" are_ready "$3"
        check "$1: the daemon logs no failed step" has_not_failed
}
# Documents of a file come and go one after the other, so that a cluster may be without its pools for a moment.
has_not_failed() { no_step_failed_but "the cluster has no nodes|no node pool with replicas" daemon_entries; }

# --- three brokers on three nodes, and a load that counts

# Something is done, and all is as it was, with the load going on.
brokers=3
replaced() { # OBJECT CMD...: another one is there under its name
        local object=$1 uid
        uid=$(uid_of "$object")
        shift
        "$@" && wait_for 60 "another $object" is_another "$object" "$uid"
}
change() { sed -i "$1" "$spec" && kubectl apply -f "$spec"; } # SED

uids() { kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -r '.items[] | "\(.metadata.name) \(.metadata.uid)"' | sort; }

# A roll, by something a broker is told when it starts.
roll_begin() { # NUMBER: another than before
        local i
        rolled=()
        for i in 0 1 2; do rolled+=("$(uid_of "pod/my-cluster-dual-$i-0")"); done
        change "/queued.max.requests/d; s/^      default.replication/      queued.max.requests: $1\n&/"
}
is_rolling() { # one of them has been replaced
        local i
        for i in 0 1 2; do ! is_another "pod/my-cluster-dual-$i-0" "${rolled[$i]}" || return 0; done
        return 1
}
roll_end() {
        local i
        for i in 0 1 2; do
                wait_for 120 "another my-cluster-dual-$i-0" is_another "pod/my-cluster-dual-$i-0" "${rolled[$i]}" || return
        done
}

# A broker's, and not that of the clients.
node_with_broker() { kubectl get pods -l strimzi.io/cluster=my-cluster -o json | jq -r '[.items[] | select(.spec.nodeName != "node1")][0].spec.nodeName'; }
is_missed() { kubectl get node "$1" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}' | contains Unknown; } # NODE
