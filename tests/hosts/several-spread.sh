#!/bin/bash
# A cluster that the first release made on one host gains two hosts, and spreads out under load.
# patience: 3600
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

earlier=$(MILLRACE_UPGRADE_FROM=4af726a "$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
# A test host has a disk of 4 GiB.
sed s/10Gi/1Gi/ "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" >"$spec"

MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/*.deb) hosts_fresh h1 h2 h3
check "a cluster is applied under the earlier release" ctl apply -f - <"$spec"
check "the cluster becomes ready under the earlier release" settled 300
check "a producer starts" load_begin h1
before=$(pids_on h1)
cp "$package" "$(root_of h1)/var/tmp/this.deb"
check "this version is installed over the earlier release" h1 dpkg --force-confold -i /var/tmp/this.deb
calm "the cluster settles after the upgrade of millrace"
check "two hosts are added" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
calm "the cluster settles after hosts are added"
check "neither the upgrade nor the added hosts restart a node" same "$before" "$(pids_on h1)"
check "describe says that the loss of h1 can stop the cluster" eval 'ctl describe kafka my-cluster | contains "the loss of one host can stop it: h1 has"'
hints=$(described '.hints[]')
check "describe suggests four moves away from h1" same 4 "$(grep -c ' could move from h1 to h[23]' <<<"$hints")"
mark
while read -r node _ _ _ _ _ to _; do
        check "millctl move accepts the move of $node to $to" ctl move "$node" "$to"
done <<<"$hints"
check "each host gets one node of each role" wait_for 600 "the moves" is_spread h1 h2 h3
check "the cluster settles after the moves" settles 400
check "describe says that the cluster survives the loss of any one host" survives
note_gap "the moves"
load_end
