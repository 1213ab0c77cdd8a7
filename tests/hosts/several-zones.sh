#!/bin/bash
# The zones were forgotten. A repeated host add spreads the waiting nodes, also after it has failed or was killed midway.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

add=(millctl host add root@h1 root@h2 root@h3)
plan_says() { ctl plan | contains "$1"; }
is_unplaced() { same "3 0" "$(described '"\(.nodes | length) \([.nodes[].host | values] | length)"')"; }

sed '/^    version:/a\    rack: {topologyKey: topology.kubernetes.io/zone}' "$MILLRACE_REPOSITORY/tests/specs/kraft-combined.yaml" >"$spec"
hosts_fresh h1 h2 h3
check "three hosts are added without zones" h1 "${add[@]}" || bail "there are no hosts"
check "a cluster with racks is applied" ctl apply -f - <"$spec"
check "the nodes wait for the rack label" wait_for 60 "the plan" plan_says "lacks the rack label"

settings=$(root_of h2)/etc/millrace/hostd.yaml
cp "$settings" "$scratch/settings"
echo '[' >>"$settings"
check "a host add that fails at its second host says that nodes wait" refuses "no new node is placed" on h1 "${add[@]}" --zones a,b,c
check "the plan names the failed host add" wait_for 60 "the plan" plan_says "has not finished for h1;"
check "the first host of a failed host add gets no node" is_unplaced
cp "$scratch/settings" "$settings"

check "a host add is killed after its second host" h1 sh -c "${add[*]} --zones a,b,c >/dev/null 2>&1 &
        while kill -0 \$! && ! millctl get host h2 -o json | grep -q millrace.io/adding; do :; done; kill -KILL \$!"
check "the plan names the killed host add" wait_for 60 "the plan" plan_says "has not finished for h1, h2"
check "the hosts of a killed host add get no node" is_unplaced

check "host add is repeated with zones" h1 "${add[@]}" --zones a,b,c
check "each host gets one of the waiting nodes" wait_for 60 "the placement" is_spread h1 h2 h3
check "two hosts are put into one zone" h1 "${add[@]}" --zones a,a,c
check "the plan warns of the voters in one zone" wait_for 60 "the plan" plan_says "zone a has 2 of 3 voters"
check "a wait for the pool begins with that warning" eval '{ ctl wait kafkanodepool/dual --timeout 1s 2>&1 || :; } | sed -n 1p | contains "zone a has 2 of 3 voters"'
