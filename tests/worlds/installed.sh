# As pods, but the daemon is a pod too, with the rights of its installation and no other.
. "$worlds/pods.sh"
. "$worlds/../cluster/installed-lib.sh"

# The world's end takes the pod with it.
daemon_down() { :; }
daemon_install() { daemon_config && daemon_up; }
kill_daemon() { in_millrace delete pod -l app.kubernetes.io/name=millrace --grace-period=1 && wait_for 60 "the next daemon" is_up; }
daemon_clock() { echo "the daemon's image has no library that shifts its clock; use the world 'pods'" >&2 && return 1; }
daemon_never_crashed() { same 0 "$(in_millrace get pods -o json | jq '[.items[].status.containerStatuses[].restartCount] | add')"; }
metrics() { curl -sf "http://$(in_millrace get pods -o 'jsonpath={.items[0].status.podIP}'):8085/metrics"; }
# Each call of millctl would start a process in the pod.
field() { kubectl get "$1" -o json | jq -cr "$2"; }
