# As pods, but the daemon is a pod too, with the rights of its installation and no other.
. "$(dirname "${BASH_SOURCE[0]}")/pods.sh"

installation=kubernetes/cluster-wide

in_millrace() { kubectl -n millrace "$@"; }

# What an administrator writes: an overlay that names the images of this place, and a log for programs.
overlay_write() {
        mkdir -p "$scratch/overlay" "$scratch/packaging"
        cp -r "$MILLRACE_REPOSITORY"/packaging/{kubernetes,openshift} "$scratch/packaging/"
        cat >"$scratch/overlay/kustomization.yaml" <<-YAML
		resources: [../packaging/$installation]
		images:
		- {name: registry.invalid/millrace/millraced, newName: localhost/millrace/millraced, newTag: test}
		- {name: millrace/millraced, newName: localhost/millrace/millraced, newTag: test} # its former name
		patches:
		- target: {kind: Deployment, name: millrace}
		  patch: |
		    - {op: replace, path: /spec/template/spec/containers/0/env/0/value, value: "localhost/millrace/millraced:test"}
		    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: MILLRACE_LOG_FORMAT, value: json}}
		    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: STRIMZI_KAFKA_IMAGES, value: "$(kafka_versions | sed 's|.*|&=localhost/millrace/kafka:&\\n|' | tr -d '\n')"}}
	YAML
        kubectl create namespace millrace && kubectl label namespace millrace pod-security.kubernetes.io/enforce=restricted
}

daemon_up() {
        kubectl apply --server-side -k "$scratch/overlay" && wait_for 60 "the deployment" is_up || { in_millrace describe pods | tail -n 20; return 1; }
}
is_up() { in_millrace rollout status deployment/millrace --timeout=2s; }

# A script whose cluster is not in the namespace "default" sets $cluster_namespace.
millctl() { in_millrace exec deployment/millrace -- millctl "$@" ${cluster_namespace:+-n "$cluster_namespace"}; }
daemon_entries() { in_millrace logs deployment/millrace; }

# The world's end takes the pod with it.
daemon_kill() { :; }
daemon_down() { daemon_never_crashed && kubectl delete -k "$scratch/overlay" --timeout=60s; }
daemon_install() { overlay_write && daemon_up; }
kill_daemon() { in_millrace delete pod -l app.kubernetes.io/name=millrace --grace-period=1 && wait_for 60 "the next daemon" is_up; }
daemon_clock() { echo "the daemon's image has no library that shifts its clock; use the world 'pods'" >&2 && return 1; }
daemon_never_crashed() { same 0 "$(in_millrace get pods -o json | jq '[.items[].status.containerStatuses[].restartCount] | add')"; }
metrics() { curl -sf "http://$(in_millrace get pods -o 'jsonpath={.items[0].status.podIP}'):8085/metrics"; }
# Each call of millctl would start a process in the pod.
field() { kubectl get "$1" -o json | jq -cr "$2"; }
