# One systemd host with the package.
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"

machines=(h1)

world_up() {
        hosts_remove
        host_with_package h1
}
