#!/bin/bash
# With root's consent, millrace-hostd takes nodes from hand-written units under a real systemd, and refuses what it must.
# No JVM runs.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

home=/home/streams
kafka=kafka.Kafka
zookeeper=org.apache.zookeeper.server.quorum.QuorumPeerMain

# A program named java. Like a broker it locks its directory, and leaves a file there after a clean shutdown.
# That takes as long as the file "slow" is there.
old_java() {
        cc -x c -o "$root$home/java" - <<-'P'
		#include <fcntl.h>
		#include <signal.h>
		#include <stdio.h>
		#include <unistd.h>
		static void end(int number) { while (access("slow", F_OK) == 0) usleep(100000); creat("clean", 0600); _exit(128 + number); }
		int main(int argc, char **argv) {
		        char directory[256];
		        if (fscanf(fopen(argv[argc - 1], "r"), "%*[^=]=%255[^,\n]", directory) != 1 || chdir(directory) ||
		            lockf(creat(".lock", 0600), F_TLOCK, 0))
		                return 1;
		        unlink("clean");
		        signal(SIGTERM, end);
		        pause();
		}
	P
}

command_of() { echo "$home/java -cp $home/bin/../a.jar:$home/b.jar $2 /etc/$1.properties"; } # NAME CLASS
old_unit() { # NAME CLASS LINE...: its data is in $home/NAME
        local key=log.dirs
        [ "$2" = $kafka ] || key=dataDir
        echo "$key=$home/$1" >"$root/etc/$1.properties"
        printf '%s\n' '[Install]' WantedBy=multi-user.target '[Service]' User=streams SupplementaryGroups=adm Restart=always \
                "ExecStart=$(command_of "$1" "$2")" "ExecStop=/bin/touch $home/stop-script-ran" "${@:3}" >"$root/etc/systemd/system/$1.service"
        as streams sh -ec "mkdir $home/$1; cd $home/$1; echo node.id=1 | tee myid >meta.properties"
}

install_by_hand() {
        h1 groupadd -f docker && h1 groupadd -f lxd && h1 useradd -m -d $home -G docker,lxd streams && old_java &&
                old_unit required $zookeeper && old_unit bound $zookeeper &&
                old_unit broker $kafka TimeoutStopSec=1800 Type=forking ExecStart= "ExecStart=/bin/sh -c '$(command_of broker $kafka) &'" \
                        '[Unit]' Requires=required.service BindsTo=bound.service 'After=required.service bound.service' &&
                old_unit rooted $kafka User=root && old_unit other org.example.Shop && old_unit idle $kafka &&
                old_unit switched $kafka User= ExecStart= "ExecStart=/usr/bin/setpriv --reuid=streams $(command_of switched $kafka)" &&
                old_unit private $kafka "TemporaryFileSystem=$home/private:mode=1777" &&
                old_unit split $zookeeper && echo dataLogDir=/srv >>"$root/etc/split.properties" &&
                h1 systemctl daemon-reload && h1 systemctl enable -q --now required bound broker &&
                h1 systemctl start rooted other switched private split
}

# --- steps. The instance a-NAME replaces NAME.service. Each takes a jq filter last.

step() { jq -nc --arg name "$1" --arg home $home --arg id $id "(\$home + \"/\" + \$name) as \$directory | {instance: (\"a-\" + \$name)} + $2 | ${3:-.}"; }
move() { step "$2" "{op: \"origin.$1\"}"; } # VERB NAME
prepare() {
        step "$1" '{op: "origin.prepare", class: "kafka", service: ($name + ".service"), owner: "Kafka/default/a", cluster_id: $id,
                version: "3.6.2", volumes: [{claim: $name, $directory, marker: "meta.properties", lines: ["node.id=1"]}]}' "${2:-}"
}
prepare_member() { prepare "$1" '.class = "zookeeper" | .volumes[0].marker = "myid"'; }
claim() {
        step broker '{op: "claim.create", class: "kafka", claim: $name, storage_class: "directory", $directory, marker: "meta.properties",
                delete: true, identity: {cluster: "default/a", cluster_id: $id, role: "kafka", node_id: 1}}' "${1:-}"
}
unit_step() {
        step broker '{op: "unit.write", class: "kafka", properties: {software: "kafka", version: "3.6.2", keeps_jars: true,
                main_class: "kafka.Kafka", fingerprint: "f", arguments: ["/etc/millrace/nodes/a-broker/server.properties"],
                markers: [{volume: "data", path: "meta.properties"}], volumes: [{name: "data", claim: $name, storage_class: "directory", $directory}]}}' "${1:-}"
}
verb() { step broker "{op: \"$1\", class: \"kafka\"}" "${2:-}"; }
remove_claim() { step broker '{op: "claim.remove", claim: $name, cluster_id: $id} | del(.instance)' "${1:-}"; }
run_ours() {
        batch "$(verb file.write '. + {name: "server.properties", private: true, content: ("log.dirs=" + $directory)}')" "$(unit_step)" "$(verb start)" &&
                wait_for 20 "our process" h1 test ! -e $home/broker/clean
}

pid_of() { h1 systemctl show -P MainPID "$1"; }
runs() { wait_for 20 "the process of $1" observe ".host.origins[\"a-$1\"].pid"; }
files() { h1 find $home/broker /etc/systemd/system /etc/millrace/nodes $data /var/lib/millrace-host ! -path '*-host/claims' -printf '%p %u %g %m\n' | sort; }

by_root() { h1 /usr/libexec/millrace/millctl "$@" >/dev/null; }
consent() { by_root adopt consent "${@/%/.service}"; } # NAME...
inspects() { call millrace-remote Inspect '{}' | jq -r '.data[0]' | jq -r "$1"; } # FILTER
status_of() { h1 sed -n "s/^$2:\s*//p" "/proc/$(pid_of "$1")/status"; } # UNIT KEY
# shellcheck disable=SC2046
groups_of_node() { h1 getent group $(status_of kafka@a-broker Groups) | cut -d: -f1 | sort | xargs; }

test_consent() {
        check "hostd has only the capabilities for files" prints 000000000000000b status_of millrace-hostd CapBnd
        check "without consent, Inspect reads no service" prints "0 true" inspects '"\(.processes | length) \(.withheld | any(. == "broker.service"))"'
        check "without consent, no service is taken" batch_fails transient "millctl adopt consent broker.service" "$(prepare broker)"
        check "only root can consent to an adoption" refuses "only root" h1 setpriv --reuid=millrace /usr/libexec/millrace/millctl adopt consent broker.service
        check "a unit that does not exist gets no consent" refuses "has no unit brokre.service" consent brokre
        check "the user millrace cannot connect to the inspect socket" refuses "Permission denied" as millrace python3 -c 'import socket; socket.socket(socket.AF_UNIX).connect("/run/millrace-inspect.socket")'
        check "a consent covers one service" eval 'consent broker && prints broker.service inspects ".processes[].unit"'
        check "Inspect names the root-equivalent groups of a service" prints docker,lxd inspects '.processes[0].root_groups'
        check "Inspect reads no service after the consent is revoked" eval 'by_root adopt revoke broker.service && prints 0 inspects ".processes | length"'
}

test_refusals() {
        local all=(idle other rooted switched private split broker)
        consent "${all[@]}"
        check "Inspect names the obstacle of a unit without User=" eval 'inspects ".processes[].obstacles[]?" | contains User=streams'
        check "adoption of a unit without a JVM is refused" batch_fails transient "does not run kafka" "$(prepare broker '.service = "idle.service"')"
        check "adoption of a Java program other than Kafka is refused" batch_fails transient "does not run kafka" "$(prepare other)"
        check "adoption of a broker that runs as root is refused" batch_fails transient "needs a user of its own" "$(prepare rooted)"
        check "adoption of a broker that runs as another user than its unit is refused" batch_fails transient "User=streams" "$(prepare switched)"
        check "adoption of data that would vanish with the unit is refused" batch_fails transient "private to" "$(prepare private)"
        check "adoption of another process's directory is refused" batch_fails transient "keeps no data in" "$(prepare broker '.volumes[0].directory = $home + "/other"')"
        check "adoption is refused with the name of a data directory that was left out" batch_fails transient "also keeps data in /srv" "$(prepare_member split)"
        check "adoption of data with another node id is refused" batch_fails transient "does not say node.id=2" "$(prepare broker '.volumes[0].lines = ["node.id=2"]')"
        check "the caller of origin.prepare cannot name a user" refused "no such member" "$(prepare broker '.user = "root"')"
        check "a unit that was not admitted is not stopped" batch_fails conflict "not being adopted" "$(move take other)"
        check "a claim cannot name a directory that no adopted process uses" batch_fails invalid "no adopted process" "$(claim)"
        by_root adopt revoke "${all[@]/%/.service}"
        check "refused adoptions leave no files behind" prints "$before" files
}

test_members() {
        local member broker
        broker=$(pid_of broker)
        for member in required bound; do
                consent $member
                check "the $member ZooKeeper is taken from its old unit" batch "$(prepare_member $member)" "$(move take $member)"
                check "the $member ZooKeeper has shut down cleanly" h1 test -e $home/$member/clean
                check "the $member ZooKeeper runs again after its return to the old unit" eval 'batch "$(move return $member)" && runs $member && batch "$(move release $member)"'
                check "the broker keeps its process while the $member ZooKeeper is taken and returned" prints "$broker" pid_of broker
        done
}

test_undo() {
        consent broker
        check "a forking broker in a home directory is admitted" batch "$(prepare broker)" "$(claim)"
        check "hostd reports the pid of the admitted broker" observes '.host.origins["a-broker"].pid' "$(pid_of broker)"
        check "the admitted broker's claim is reported as holding data" observes '.claims.broker | "\(.prepared) \(.lost) \(.reserve)"' "true false null"
        check "one service cannot become two nodes" batch_fails transient "as a-broker already" "$(prepare broker '.instance = "twin"')"
        check "millrace's unit is refused while the old unit runs" batch_fails transient "still runs this node" "$(unit_step)"
        touch "$root$home/broker/slow"
        check "a slow stop of the old unit ends its batch" ends_early 1 "$(move take broker)" "$(unit_step)"
        check "the old unit is reported as stopping, with its own timeout" observes '.host.origins["a-broker"] | "\(.stopping) \(.stop_sec)"' "true 1800"
        check "the old unit keeps its longer stop timeout" prints 30min h1 systemctl show -P TimeoutStopUSec broker
        rm "$root$home/broker/slow"
        check "origin.take succeeds twice for the same broker" batch "$(move take broker)" "$(move take broker)"
        check "a restart of the old unit starts nothing" eval 'h1 systemctl restart broker && prints inactive h1 systemctl show -P ActiveState broker'
        # shellcheck disable=SC2046
        h1 systemd-run -q -u by-hand -p User=streams $(command_of broker $kafka)
        wait_for 20 "the lock" h1 test ! -e $home/broker/clean
        check "millrace's unit is refused while another process has locked the data" batch_fails transient "has locked" "$(unit_step)"
        h1 systemctl stop by-hand
        check "an adopted claim cannot be created again without its directory" batch_fails invalid "not in the claim" "$(claim 'del(.directory)')"
        check "another node cannot use an adopted claim" batch_fails invalid "another node" "$(unit_step '.instance = "twin" | .properties += {keeps_jars: false, version: "3.9.1"}')"
        check "millrace's unit runs the adopted node" run_ours
        check "the adopted node keeps its user, groups and jars" eval 'h1 ps -ww -o user=,supgrp:60=,args= "$(pid_of kafka@a-broker)" | grep "^streams .*adm.* -cp $home/bin/../a.jar:$home/b.jar kafka"'
        check "the adopted node keeps no root-equivalent group" prints "adm kafka streams" groups_of_node
        check "the adopted node has no capability" same "0000000000000000 0000000000000000" "$(status_of kafka@a-broker CapPrm) $(status_of kafka@a-broker CapBnd)"
        check "the adopted user reaches no node's files through the group kafka" refuses "Permission denied" \
                h1 setpriv --reuid=streams --regid=streams --groups=kafka ls /etc/millrace/nodes/a-broker
        check "the adopted node cannot write outside its data directory" eval '{ h1 nsenter -m -t "$(pid_of kafka@a-broker)" touch $home/beside 2>&1 || true; } | contains Read-only'
        h1 rm /etc/systemd/system/broker.service.d/zz-millrace.conf
        check "hostd notices that the drop-in that blocks the old unit is removed" observes '.instances["a-broker"].dropin' edited
        check "unit.write restores the drop-in that blocks the old unit" eval 'batch "$(unit_step)" && observes ".instances[\"a-broker\"].dropin" intact'
        check "origin.return is refused while millrace's unit exists" batch_fails transient "millrace runs" "$(move return broker)"
        mv "$root/etc/systemd/system/broker.service" "$root/etc/"
        check "hostd notices that the old unit's file is removed" observes '.host.origins["a-broker"].unit' missing
        check "millrace's unit is not withdrawn while the old unit's file is missing" batch_fails conflict "broker.service is missing" "$(move withdraw broker)"
        mv "$root/etc/broker.service" "$root/etc/systemd/system/"
        touch "$root$home/broker/slow"
        check "the old unit does not return while millrace's unit stops" ends_early 0 "$(move withdraw broker)" "$(move return broker)"
        rm "$root$home/broker/slow"
        check "the old unit runs again after millrace's unit is withdrawn" eval 'batch "$(move withdraw broker)" "$(move return broker)" && runs broker'
        check "origin.release succeeds twice for the same node" batch "$(move release broker)" "$(move release broker)"
        check "an undone adoption leaves no files behind" wait_for 5 "the old files" prints "$before" files
        check "the old units' ExecStop has never run" h1 test ! -e $home/stop-script-ran
}

# The node that millrace runs is a service like any other, but it has a control host.
test_own_node() {
        local again
        again=$(prepare broker '.instance = "b-broker" | .service = "kafka@a-broker.service" | .volumes[0].claim = "again"')
        consent kafka@a-broker
        check "Inspect does not read a managed node, even with consent" prints 0 inspects '.processes | length'
        check "a managed node is not taken, even with consent" batch_fails transient "millctl host leave" "$again"
        by_root adopt revoke kafka@a-broker.service
        h1 sh "$MILLRACE_REPOSITORY/packaging/ssh/millrace-enrol" leave
        check "after host leave, a node is not taken without consent" batch_fails transient "has not consented" "$again"
        consent kafka@a-broker
        check "after host leave, a node is taken with consent" batch "$again" "$(step broker '{op: "origin.release", instance: "b-broker"}')"
        consent kafka@a-broker
        check "unit.write after host leave makes the node managed again" eval 'batch "$(unit_step)" && batch_fails transient "millctl host leave" "$again"'
}

test_finish() {
        by_root adopt consent broker.service --keep-groups lxd
        check "the broker's adoption is finished" eval 'batch "$(prepare broker)" "$(claim)" "$(move take broker)" && run_ours && batch "$(move finish broker)"'
        check "origin.return is refused after the adoption is finished" batch_fails conflict "not being adopted" "$(move return broker)"
        set_up "the reboot" eval 'host crash h1 && host boot h1'
        listen
        check "millrace's unit runs the adopted node after a reboot" comes_to '.instances["a-broker"].state' running
        check "the adopted node keeps a group that --keep-groups names" prints "adm kafka lxd streams" groups_of_node
        check "the consent ends with the adoption" observes '.host.consents | length' 0
        test_own_node
        check "the old unit stays down after a reboot" prints inactive h1 systemctl show -P ActiveState broker
        check "a version change moves the adopted node to millrace's jars" eval 'batch "$(unit_step ".properties += {keeps_jars: false, version: \"3.9.1\"}")" &&
                h1 grep -x "libs /opt/kafka-3.9.1/libs" /etc/millrace/nodes/a-broker/launch'
        check "the adopted node and its claim are removed" batch "$(verb unit.remove)" "$(remove_claim)"
        check "the removed adopted claim can be restored" batch "$(observe '.host.aside[0] | {op: "claim.restore", storage_class, aside: .name} | tojson')"
        check "the adopted claim is purged" batch "$(remove_claim '.purge = true')"
        check "the adopted directory keeps its data after the claim is purged" prints node.id=1 h1 cat $home/broker/meta.properties
        check "a new claim of the adopted node belongs to its old user" eval 'batch "$(claim "del(.directory)")" && prints streams h1 stat -c %U $data/broker/data'
        check "a claim of a new cluster with the same name belongs to the user kafka" eval 'batch "$(remove_claim)" "$(claim "del(.directory) | .identity.cluster_id = \"new\"")" &&
                prints kafka h1 stat -c %U $data/broker/data'
}

fresh
program "$MILLRACE_BUILD/millctl"
set_up "the old units" install_by_hand
listen
set_up "the host service" observe .version
before=$(files)
test_consent
test_refusals
test_members
test_undo
test_finish
