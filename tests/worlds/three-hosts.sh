# Three systemd hosts in the zones a, b and c. The first has the package, and has added all three over ssh.
. "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"
. "$worlds/../stack/several.sh"

machines=(h1 h2 h3)

world_up() {
        hosts_remove
        hosts_fresh "${machines[@]}"
        must "three hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
}
