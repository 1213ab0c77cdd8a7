# The faults of slips.sh in pods. slips-one-host.sh has the same functions.

# The user's verbs go through the real plugin. This world's daemon has no pod, so a kubectl in between finds it and runs its millctl.
ctl() { PATH=$scratch/bin:$PATH "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" --daemon-namespace millrace "$@"; }
faults_prepare() {
        rm -rf "$scratch"/{down,unplugged} && mkdir -p "$scratch"/{bin,down,unplugged} || return
        # A step that failed on the last cluster may have left the clock wrong.
        [ ! -L "$scratch/skew" ] || daemon_clock 0 || return
        : >"$scratch/pod-states"
        in_background bash -c "$(declare -f watch_pods); watch_pods" >>"$scratch/pod-states" 2>/dev/null
        install /dev/stdin "$scratch/bin/kubectl" <<-SH
		#!/bin/bash
		case "\$*" in
		"get pods "*app.kubernetes.io/name=millrace*) echo millrace/daemon ;;
		"exec "*)
		        while [ "\$1" != millctl ]; do shift; done
		        exec "$MILLRACE_BUILD/millctl" "\${@:2:4}" --socket "$scratch/api.sock" "\${@:6}" ;;
		*) exec "$(command -v kubectl)" "\$@" ;;
		esac
	SH
}

# The test's network plugin ignores NetworkPolicies. So this turns the cluster's policy into a packet filter on the machine, for the
# two addresses of the applications. The filter sees a packet after a Service has chosen the pod and its port.
client_network=10.200.0 client_link=nodes
enforce_peers() { in_background bash -c "$(declare -f follow_policy); follow_policy $kube/nodes '$near, $far'" >>"$applications/errors" 2>&1; }
follow_policy() { # NODES-PROGRAM ADDRESSES
        local rules
        while sleep 1; do
                kubectl get networkpolicy my-cluster-network-policy-kafka --watch -o json | jq --unbuffered -r '[.spec.ingress[] |
                        "tcp dport \(.ports[0].port) \((.from // [{ipBlock: {cidr: "0.0.0.0/0"}}])[].ipBlock.cidr | values | "ip saddr \(.)") accept;"] | join(" ")' |
                        while read -r rules; do
                                "$1" exec "$MILLRACE_STACK" 1 nft "add table ip peers; delete table ip peers; add table ip peers; add chain ip peers pods {
                                        type filter hook forward priority 0; ip saddr != {$2} accept; ct state established accept; $rules meta l4proto tcp reject; }"
                        done
        done
}

# The node's next pod gets no machine. Unlike a hold, that leaves the node to millrace.
forbid() { # NODE
        cat >"$scratch/down/$1" <<-YAML
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicy
		metadata: {name: $1}
		spec:
		  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods/binding]}]}
		  validations: [{expression: "request.name != '$1-0'", message: the test keeps it down}]
		---
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicyBinding
		metadata: {name: $1}
		spec: {policyName: $1, validationActions: [Deny]}
	YAML
        kubectl apply -f "$scratch/down/$1" && wait_for 30 "the policy" refuses "keeps it down" try_binding "$1-0"
}
try_binding() { # POD
        jq -n --arg name "$1" '{apiVersion: "v1", kind: "Binding", metadata: {$name}, target: {name: "node1"}}' |
                kubectl create --raw "/api/v1/namespaces/default/pods/$1/binding?dryRun=All" -f -
}
permit() { kubectl delete -f "$scratch/down/$1" && rm "$scratch/down/$1"; } # NODE
permit_all_but() { # NODE
        local path
        for path in "$scratch"/down/*; do
                [[ ! -e $path || $path == */"$1" ]] || permit "${path##*/}" || return
        done
}

# The kubelet would start the container of a forbidden node again in the same pod.
kill_node() { signal_node KILL "$1"; [ ! -e "$scratch/down/$1" ] || end_node "$1"; } # NODE
end_node() { kubectl delete pod "$1-0" --ignore-not-found --timeout 8m; } # NODE
cut_power() { node kill 1 && node start 1; }

daemon_stop() { daemon_kill; }
daemon_start() { daemon_up; }
daemon_settings() { echo "$scratch/millraced.yaml"; }

# Prints "NODE CONTAINER READY" at each change. CONTAINER is "-" if none runs, or if the pod is being deleted.
watch_pods() {
        while sleep 1; do
                kubectl get pods -l app.kubernetes.io/managed-by=millrace --watch -o json | jq --unbuffered -r '.status.containerStatuses[0] as $it |
                        [(.metadata.name | rtrimstr("-0")), if $it.state.running and (.metadata.deletionTimestamp | not) then $it.containerID else "-" end,
                        $it.ready == true] | join(" ")'
        done
}
node_events() {
        awk 'up[$1] != "" && up[$1] != $2 { print $1, "down"; up[$1] = "" }
                up[$1] == "" && $2 != "-" && $3 == "true" { print $1, "up"; up[$1] = $2 }' "$scratch/pod-states"
}

state_copy() { "$kube/kube" backup "$MILLRACE_STACK" "$scratch/etcd"; }
state_restore() { daemon_stop && "$kube/kube" restore "$MILLRACE_STACK" "$scratch/etcd" && daemon_start; }
accept_review() { :; }

# At each write of a pod, a policy gives its containers the same image from a mirror.
slip_policy() {
        local image=millrace/kafka:$release
        remedy kubectl delete mutatingadmissionpolicy,mutatingadmissionpolicybinding mirror
        node exec 1 ctr -n k8s.io images tag --force "localhost/$image" "localhost/mirror/$image" && kubectl apply -f - <<-YAML &&
		apiVersion: admissionregistration.k8s.io/v1beta1
		kind: MutatingAdmissionPolicy
		metadata: {name: mirror}
		spec:
		  reinvocationPolicy: Never
		  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]}
		  matchConditions: [{name: kafka, expression: "object.spec.containers[0].image == 'localhost/$image'"}]
		  mutations:
		  - patchType: JSONPatch
		    jsonPatch: {expression: "[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'localhost/mirror/$image'}]"}
		---
		apiVersion: admissionregistration.k8s.io/v1beta1
		kind: MutatingAdmissionPolicyBinding
		metadata: {name: mirror}
		spec: {policyName: mirror}
	YAML
                wait_for 30 "the policy" says /mirror/ kubectl run try --image "localhost/$image" --dry-run=server -o yaml
}

# Two quotas are full. The first has room for a pod that is replaced, and the second has none.
slip_quota() {
        local pods
        pods=$(kubectl get pods -o name | wc -l)
        remedy kubectl delete quota a-full b-exceeded
        kubectl create quota a-full --hard "pods=$pods" && kubectl create quota b-exceeded --hard "pods=$((pods - 1))" &&
                kubectl wait quota --all --for "jsonpath={.status.used.pods}=$pods"
}
slip_all_run() { linger && wait_for 30 "the nodes" are_up "${running[@]}"; }

slip_kubelet() { node kubelet 1 TERM; }

# A broker's files move to a small disk without room. The status must name that, although the kubelet's probes fail too.
slip_full_volume() {
        choose other && stop "$victim" || return
        remedy enlarge_volume "$victim"
        on_volume "$victim" 'mount -t tmpfs -o "size=$(($(du -sm . | cut -f1) + 32))m" small "$PWD"; cp -a . "$PWD"; ! cat /dev/zero >"$PWD/filler"' &&
                permit "$victim" && warns "VolumeFull: the volume of $victim is full"
}
enlarge_volume() { # NODE
        forbid "$1" && end_node "$1" && on_volume "$1" 'rm filler; umount -l "$PWD"; find "$PWD" -mindepth 1 -delete; cp -a . "$PWD"'
}
# After a mount or an unmount, "." is the former disk and $PWD the new one.
on_volume() { # NODE COMMAND
        local path
        path=$(in_claim "data-$1" pwd) && node exec 1 env -C "$path" sh -ec "$2"
}

draw_platform_slip() { # sets $step
        pick "policy + edit "{probe,probe,queue} "quota + "{"edit queue","verb restart"}" + all_run" "verb restart + wait "{5,20}" + kubelet" \
                full_volume && step=$picked
}

take_port() { kubectl create service nodeport "other-$1" --tcp 80 --node-port "$1"; } # PORT
free_port() { kubectl delete service "other-$1"; } # PORT

ask_for_new_disk() { # NODE
        remedy try annotate statefulset "$1" strimzi.io/delete-pod-and-pvc-
        annotate statefulset "$1" strimzi.io/delete-pod-and-pvc=true
}

# The files are kept, so that they can return if millrace does not let the node start without them.
unplug() { in_claim "data-$1" "cp -a . $scratch/unplugged/$1 && find . -mindepth 1 -delete" && permit "$1"; } # NODE
plug_in() {
        local path name
        for path in "$scratch"/unplugged/*; do
                name=${path##*/}
                [ -e "$path" ] || continue
                if in_claim "data-$name" "! ls */meta.properties" && forbid "$name" && end_node "$name" &&
                        in_claim "data-$name" "! ls */meta.properties"; then
                        echo "$name gets its disk back"
                        in_claim "data-$name" "find . -mindepth 1 -delete && cp -a $path/. ." || return
                else
                        echo "$name has started with an empty disk"
                fi
                rm -r "$path"
        done
}

report_nodes() {
        local pod
        section "the objects" 40 kubectl get pods,pvc,pdb
        section "the warnings of Kubernetes" 20 kubectl get events --field-selector type=Warning --sort-by .lastTimestamp
        for pod in $(kubectl get pods -o name); do
                section "$pod" 12 kubectl logs --tail 12 "$pod"
        done
}
