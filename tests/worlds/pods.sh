# One Kubernetes node that runs real pods.
. "$(dirname "${BASH_SOURCE[0]}")/kubernetes.sh"
. "$worlds/nodes.sh"
. "$worlds/in-pods.sh"

# shellcheck disable=SC2086
nodes_prepare $MILLRACE_VERSIONS

world_up() {
        machines_up
        must "the daemon starts" daemon_install
}

# The world without its daemon.
machines_up() {
        daemon_kill
        [ -e "$scratch/millraced.tar" ] || must "the image of the daemon is made" image_make
        # shellcheck disable=SC2086
        set_up "the node" nodes_start "${n_machines:-1}" $MILLRACE_NODES_IMAGES "$scratch/millraced.tar"
        server=$(kubectl config view -o 'jsonpath={.clusters[0].cluster.server}')
        must "the CRDs are installed" crds_install
        resolver_write
}

# Without aliases, a roll waits 30 seconds after each broker. The world "installed" has none.
daemon_install() {
        kubectl apply --server-side -f "$MILLRACE_REPOSITORY/packaging/kubernetes/cluster-wide/machines.yaml" &&
                pods_config && sed -i 's/^platform_config:/&\n  aliases: true/' "$scratch/millraced.yaml" && daemon_up
}

# The addresses of pods and Services have routes here.
client() { with_etc "$scratch/resolv.conf" "$@"; }

processes() {
        kubectl get pods -l app.kubernetes.io/managed-by=millrace -o json | jq -r '.items[] | (.metadata.name | rtrimstr("-0")) as $node |
                .status.containerStatuses[0]? | select(.state.running) | "\($node) \(.containerID | sub(".*://"; ""))"' | sort
}
# Process 1 of a container ignores signals from inside, so they come from its machine.
signal_node() { node exec 1 ctr -n k8s.io tasks kill -s "SIG$1" "$(processes | awk -v node="$2" '$1 == node {print $2}')"; }
with_pid_of() {
        node exec 1 env "pid=$(node exec 1 ctr -n k8s.io tasks ls |
                awk -v id="$(processes | awk -v node="$1" '$1 == node {print $2}')" '$1 == id {print $2}')" sh -c "$2"
}
in_claim() { env -C "/var/tmp/millrace-kube/$MILLRACE_STACK/volumes/$(kubectl get pvc "$1" -o 'jsonpath={.spec.volumeName}' | cut -d- -f2 | grep . || echo none)" sh -c "$2"; }
node_file() { kubectl get configmap "$1" -o json | jq -er --arg name "$2" '.data[$name]'; }

# A volume that only this claim gets, and only this machine has.
local_volume() { # CLAIM MACHINE-NUMBER PATH
        mkdir -p "$3" && kubectl apply -f - <<<"{apiVersion: v1, kind: PersistentVolume, metadata: {name: local-$1}, spec: {capacity: {storage: 1Gi},
                accessModes: [ReadWriteOnce], storageClassName: shared, local: {path: $3}, claimRef: {namespace: default, name: $1},
                nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node$2]}]}]}}}}"
}

ready_message() { status 'conditions[] | select(.type == "Ready").message'; }
ready_says() { wait_for 60 "the condition Ready" says "$1" ready_message; } # TEXT
