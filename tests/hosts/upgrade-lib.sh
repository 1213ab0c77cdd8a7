# The upgrade of stack/upgrades.sh on a host. Its clients are on no Host, and the spec names no peers, as before 0.9.
MILLRACE_VERSIONS="3.9.1 4.3.1 4.3.2"
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/../stack/upgrades.sh"

earlier_up() {
        outside_clients=
        ! is_at_least 0.9 || outside_clients=yes
        earlier_on_hosts world_up
}
upgrade() { upgrade_host; }
upgraded() {
        check "a running node has no MemoryHigh" same infinity "$(property "$(zookeeper 0)" MemoryHigh)"
        is_at_least 0.9 || check "a warning has the lines that close the open listener" warning networkPolicyPeers
}
