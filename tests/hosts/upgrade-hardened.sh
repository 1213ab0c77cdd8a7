#!/bin/bash
# A node of the second release gets the new memory settings without a restart, and an executable /tmp at its next start.
. "$(dirname "$0")/../worlds/one-host.sh"

unit=kafka@c-p-0.service
has_limits() { same "$1" "$(property $unit MemoryHigh) $(property system-kafka.slice MemoryMin) $(property system.slice MemoryMin)"; }
tmp_options() { h1 findmnt -N "$(property $unit MainPID)" -no VFS-OPTIONS /tmp | tail -n 1; }

earlier=$(MILLRACE_UPGRADE_FROM=60889930 "$MILLRACE_REPOSITORY/tests/stack/earlier")
case $? in
0) ;;
77) echo "ok - an earlier package # SKIP it needs a full clone" && exit 0 ;;
*) bail "the earlier package does not build" ;;
esac
package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
MILLRACE_VERSIONS=4.3.1 MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/*.deb) host_with_package h1
set_up "a noexec /tmp" h1 mount --bind -o noexec /tmp /tmp
check "the cluster is applied" ctl apply -f - < <(sed 's/, class: disks//' "$MILLRACE_REPOSITORY/tests/vm/cluster.yaml")
check "the cluster becomes ready under the earlier release" settled 300 c
check "the earlier release sets MemoryHigh, and nothing on the slices" has_limits "1006632960 0 0"
check "the earlier release passes noexec on to the node's /tmp" contains noexec < <(tmp_options)

before=$(all_pids)
cp "$package" "$(root_of h1)/var/tmp/this.deb"
check "this version is installed" h1 dpkg --force-confold -i /var/tmp/this.deb
check "the running node gets the new memory settings" wait_for 60 "the limits" has_limits "infinity 268435456 268435456"
check "the cluster is ready with an empty plan after the upgrade" settles 300 c
check "the upgrade restarted no node" kept_running "$before"

check "the node is restarted by hand" h1 systemctl restart $unit
check "the node's /tmp is executable" lacks noexec -- tmp_options
check "the cluster is deleted" ctl delete kafka c
check "the slices' MemoryMin returns to 0 when the cluster is deleted" wait_for 60 "the limits" has_limits "infinity 0 0"
