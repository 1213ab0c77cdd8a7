# The world "pods" with three Kubernetes nodes. signal_node reaches only the first.
n_machines=3
. "$(dirname "${BASH_SOURCE[0]}")/pods.sh"
