# An API server with its controllers, but no node. Pods never run, so there are no clients and no cluster settles.
. "$(dirname "${BASH_SOURCE[0]}")/kubernetes.sh"

processes() { :; }

world_up() {
        daemon_kill
        "$kube/kube" down "$MILLRACE_STACK"
        server_up
        set_up "the controllers" "$kube/kube" manage "$MILLRACE_STACK"
        must "the CRDs are installed" crds_install
        daemon_config "$KUBECONFIG"
        must "the daemon starts" daemon_up
}
