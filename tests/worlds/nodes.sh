# The making of Kubernetes nodes. The script runs once more in a network of its own, which has routes to pods and Services.

specs=$MILLRACE_REPOSITORY/tests/specs
spec=$scratch/spec.yaml

# What comes over the network is there before it is gone.
nodes_prepare() { # VERSION...
        [ "$(id -u)" = 0 ] || bail "nodes need root"
        if [ -z "${MILLRACE_NODES_IMAGES:-}" ]; then
                trap - EXIT
                rm -rf "$scratch"
                "$MILLRACE_REPOSITORY/packaging/dependencies" nodes >&2 || exit 1
                MILLRACE_NODES_IMAGES=$("$kube/images" "$@" | xargs) || { echo "not ok 1 - images are made"; exit 1; }
                export MILLRACE_NODES_IMAGES
                exec unshare --net "$0" "${script_arguments[@]}"
        fi
        at_exit 'daemon_kill; node down'
        eval "$("$kube/kube" env "$MILLRACE_STACK")"
}

nodes_start() { # NUMBER IMAGE...
        node down
        ip link del nodes 2>/dev/null # the bridge of a failed attempt
        node up "$@"
}

image_make() {
        "$MILLRACE_REPOSITORY/packaging/container/assemble" --name localhost/millrace/millraced:test \
                --output "$scratch/millraced.tar" daemon 2>"$scratch/sizes" || { cat "$scratch/sizes"; return 1; }
}

node() { "$kube/nodes" "$1" "$MILLRACE_STACK" "${@:2}"; } # VERB I ...

# Sets registry. The nodes allow plain HTTP for that address.
registry_up() {
        registry=10.200.0.1:5000
        echo "{version: 0.1, storage: {delete: {enabled: true}, filesystem: {rootdirectory: $scratch/registry}}, http: {addr: '$registry'}}" >"$scratch/registry.yml"
        "$(command -v docker-registry registry | head -n 1)" serve "$scratch/registry.yml" >"$scratch/registry.log" 2>&1 &
        at_exit "kill $!"
        set_up "the registry" wait_for 10 "the registry" curl -sf "http://$registry/v2/"
}

# With this file, a program outside the pods asks the cluster's DNS.
resolver_write() {
        printf '%s\n' "nameserver $(kubectl -n kube-system get service dns -o 'jsonpath={.spec.clusterIP}')" \
                "search default.svc.cluster.local svc.cluster.local cluster.local" "options ndots:5" >"$scratch/resolv.conf"
}

# A host h1, and a way between its network and that of the nodes.
way() {
        local there=millrace_$MILLRACE_STACK
        ip link add way type veth peer name way netns "$there" && ip addr add 10.78.0.1/30 dev way && ip link set way up &&
                ip -n "$there" addr add 10.78.0.2/30 dev way && ip -n "$there" link set way up &&
                ip route add 10.77.0.0/24 via 10.78.0.2 && ip -n "$there" route add default via 10.78.0.1 &&
                h1 ip route add default via 10.77.0.1 && sysctl -qw net.ipv4.ip_forward=1 &&
                nsenter --net="/run/netns/$there" sysctl -qw net.ipv4.ip_forward=1
}

# --- the daemon

kafka_versions() { # that there are images of
        local path
        for path in $MILLRACE_NODES_IMAGES; do
                basename "$path" | sed -n 's/^kafka-\(.*\)-.*/\1/p'
        done
}
images_of() { kafka_versions | sed 's|.*|"&": "localhost/millrace/kafka:&", |' | tr -d '\n'; }

pods_config() {
        mkdir -p "$scratch/resources.d"
        printf '%s\n' "platform: ${platform:-kubernetes}" "platform_config:" "  kubeconfig: $KUBECONFIG" \
                "  launcher_image: localhost/millrace/millraced:test" "  images: {kafka: {$(images_of)}}" \
                "resources: $scratch/resources.d" "socket: $scratch/api.sock" "state: $scratch/state.db" >"$scratch/millraced.yaml"
}
