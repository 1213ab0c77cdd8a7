#!/bin/bash
# The control host of the last release is upgraded first. The other hosts are outdated until millctl host upgrade, and no node restarts.
export MILLRACE_VERSIONS=3.9.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"

earlier=$("$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
# A test host has a disk of 4 GiB.
sed s/10Gi/1Gi/ "$MILLRACE_REPOSITORY/tests/specs/zookeeper.yaml" >"$spec"

MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/*.deb) hosts_fresh h1 h2 h3
must "the earlier release adds three hosts" ctl host add root@h1 root@h2 root@h3 --zones a,b,c
must "a cluster is applied under the earlier release" ctl apply -f - <"$spec"
must "the cluster becomes ready under the earlier release" settled 600
must "a producer starts" load_begin h1 h2 h3
before=$(pids_on h1 h2 h3)
cp "$package" "$(root_of h1)/var/tmp/this.deb"
must "this version is installed on the control host" h1 dpkg --force-confold -i /var/tmp/this.deb
check "another host is outdated" becomes h2 Outdated
check "its status has the command that upgrades it" says "millctl host upgrade h2" ctl get host h2 -o yaml
check "its nodes count as running" wait_for 60 "the nodes" are h2 running
check "the cluster is ready" ctl wait kafka/my-cluster --for=condition=Ready --timeout 3m
check "an outdated host cannot be replaced as a lost one" refuses "is not lost" ctl host replace h2 root@h3 --lose-data
check "the new daemon restarts before the other hosts are upgraded" h1 systemctl restart millraced
check "the load goes on beside outdated hosts" load_goes_on
check "millctl host upgrade upgrades the other hosts" wait_for 30 "the daemon" ctl host upgrade
check "the upgraded host is online" becomes h2 Online
check "the cluster settles after the upgrade of all hosts" settled 300
check "no node has restarted" same "$before" "$(pids_on h1 h2 h3)"
check "the load goes on after the upgrade" load_goes_on
load_end
