#!/bin/bash
# millrace-hostd takes nodes from hand-written units under a real systemd, and refuses what it must. No JVM runs.
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/hostd-lib.sh"

home=/home/streams
kafka=kafka.Kafka
zookeeper=org.apache.zookeeper.server.quorum.QuorumPeerMain

# A program named java. Like a broker it locks its directory, and leaves a file there after a clean shutdown.
old_java() {
        cc -x c -o "$root$home/java" - <<-'P'
		#include <fcntl.h>
		#include <signal.h>
		#include <stdio.h>
		#include <unistd.h>
		static void end(int number) { creat("clean", 0600); _exit(128 + number); }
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
        h1 useradd -m -d $home streams && old_java &&
                old_unit required $zookeeper && old_unit bound $zookeeper &&
                old_unit broker $kafka Type=forking ExecStart= "ExecStart=/bin/sh -c '$(command_of broker $kafka) &'" \
                        '[Unit]' Requires=required.service BindsTo=bound.service 'After=required.service bound.service' &&
                old_unit rooted $kafka User=root && old_unit other org.example.Shop &&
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
unit() {
        step broker '{op: "unit.write", class: "kafka", properties: {software: "kafka", version: "3.6.2", keeps_jars: true,
                main_class: "kafka.Kafka", fingerprint: "f", arguments: ["/etc/millrace/nodes/a-broker/server.properties"],
                markers: [{volume: "data", path: "meta.properties"}], volumes: [{name: "data", claim: $name, storage_class: "directory", $directory}]}}' "${1:-}"
}
verb() { step broker "{op: \"$1\", class: \"kafka\"}" "${2:-}"; }
remove_claim() { step broker '{op: "claim.remove", claim: $name, cluster_id: $id} | del(.instance)' "${1:-}"; }
run_ours() {
        apply "$(verb file.write '. + {name: "server.properties", private: true, content: ("log.dirs=" + $directory)}')" "$(unit)" "$(verb start)" &&
                wait_for 20 "our process" h1 test ! -e $home/broker/clean
}

pid_of() { h1 systemctl show -P MainPID "$1"; }
runs() { wait_for 20 "the process of $1" observe ".host.origins[\"a-$1\"].pid"; }
files() { h1 find $home/broker /etc/systemd/system /etc/millrace/nodes $data /var/lib/millrace-host -printf '%p %u %g %m\n' | sort; }

test_refusals() {
        check "a unit without a JVM is refused" apply_fails transient "does not run kafka" "$(prepare broker '.service = "missing.service"')"
        check "another Java program is refused" apply_fails transient "does not run kafka" "$(prepare other)"
        check "a broker of root is refused" apply_fails transient "needs a user of its own" "$(prepare rooted)"
        check "a broker in a unit of another user is refused" apply_fails transient "User=streams" "$(prepare switched)"
        check "data that would vanish with the unit is refused" apply_fails transient "private to" "$(prepare private)"
        check "a directory of another process is refused" apply_fails transient "keeps no data in" "$(prepare broker '.volumes[0].directory = $home + "/other"')"
        check "a forgotten directory is named" apply_fails transient "also keeps data in /srv" "$(prepare_member split)"
        check "data of another node is refused" apply_fails transient "does not say node.id=2" "$(prepare broker '.volumes[0].lines = ["node.id=2"]')"
        check "the caller cannot name a user" refused "no such member" "$(prepare broker '.user = "root"')"
        check "a unit that was not admitted is not stopped" apply_fails conflict "not being adopted" "$(move take other)"
        check "a claim cannot name just any directory" apply_fails invalid "no adopted process" "$(claim)"
        check "the refusals leave nothing behind" prints "$before" files
}

test_members() {
        local member broker
        broker=$(pid_of broker)
        for member in required bound; do
                check "the $member ZooKeeper is taken" apply "$(prepare_member $member)" "$(move take $member)"
                check "the $member ZooKeeper has shut down cleanly" h1 test -e $home/$member/clean
                check "the $member ZooKeeper runs again after its return" eval 'apply "$(move return $member)" && runs $member && apply "$(move release $member)"'
                check "the broker has outlived the $member ZooKeeper" prints "$broker" pid_of broker
        done
}

test_undo() {
        check "a forking broker in a home directory is admitted" apply "$(prepare broker)" "$(claim)"
        check "its process is observed" observes '.host.origins["a-broker"].pid' "$(pid_of broker)"
        check "its claim holds data" observes '.claims.broker | "\(.prepared) \(.lost) \(.reserve)"' "true false null"
        check "one service cannot become two nodes" apply_fails transient "as a-broker already" "$(prepare broker '.instance = "twin"')"
        check "our unit is refused while the old one runs" apply_fails transient "still runs this node" "$(unit)"
        check "the broker is taken, also twice" apply "$(move take broker)" "$(move take broker)"
        check "a restart of the old unit starts nothing" eval 'h1 systemctl restart broker && prints inactive h1 systemctl show -P ActiveState broker'
        # shellcheck disable=SC2046
        h1 systemd-run -q -u by-hand -p User=streams $(command_of broker $kafka)
        wait_for 20 "the lock" h1 test ! -e $home/broker/clean
        check "our unit is refused while another process has the lock" apply_fails transient "has locked" "$(unit)"
        h1 systemctl stop by-hand
        check "an adopted claim does not become an empty one" apply_fails invalid "not in the claim" "$(claim 'del(.directory)')"
        check "another node cannot use the claim" apply_fails invalid "another node" "$(unit '.instance = "twin" | .properties += {keeps_jars: false, version: "3.9.1"}')"
        check "our unit runs the node" run_ours
        check "the node keeps its user, groups and jars" eval 'h1 ps -ww -o user=,supgrp:60=,args= "$(pid_of kafka@a-broker)" | grep "^streams .*adm.* -cp $home/bin/../a.jar:$home/b.jar kafka"'
        check "the node cannot write beside its data" eval '{ h1 nsenter -m -t "$(pid_of kafka@a-broker)" touch $home/beside 2>&1 || true; } | contains Read-only'
        h1 rm /etc/systemd/system/broker.service.d/zz-millrace.conf
        check "a removed block is noticed" observes '.instances["a-broker"].dropin' edited
        check "a removed block is restored" eval 'apply "$(unit)" && observes ".instances[\"a-broker\"].dropin" intact'
        check "the old unit does not return while ours exists" apply_fails transient "millrace runs" "$(move return broker)"
        check "the old unit returns after ours is withdrawn" eval 'apply "$(move withdraw broker)" "$(move return broker)" && runs broker'
        check "the node is released, also twice" apply "$(move release broker)" "$(move release broker)"
        check "an undo leaves nothing behind" wait_for 5 "the old files" prints "$before" files
        check "no stop script has run" h1 test ! -e $home/stop-script-ran
}

test_finish() {
        check "the broker is adopted for good" eval 'apply "$(prepare broker)" "$(claim)" "$(move take broker)" && run_ours && apply "$(move finish broker)"'
        check "a finished adoption has no way back" apply_fails conflict "not being adopted" "$(move return broker)"
        set_up "the reboot" eval 'host crash h1 && host boot h1'
        listen
        check "our unit runs the node after a reboot" comes_to '.instances["a-broker"].state' running
        check "the old unit stays down after a reboot" prints inactive h1 systemctl show -P ActiveState broker
        check "a new version brings millrace's jars" eval 'apply "$(unit ".properties += {keeps_jars: false, version: \"3.9.1\"}")" &&
                h1 grep -x "libs /opt/kafka-3.9.1/libs" /etc/millrace/nodes/a-broker/launch'
        check "the node and its claim are removed" apply "$(verb unit.remove)" "$(remove_claim)"
        check "the claim can be restored" apply "$(observe '.host.aside[0] | {op: "claim.restore", storage_class, aside: .name} | tojson')"
        check "the claim is purged" apply "$(remove_claim '.purge = true')"
        check "the adopted directory keeps its data" prints node.id=1 h1 cat $home/broker/meta.properties
        check "a new claim of the node belongs to its old user" eval 'apply "$(claim "del(.directory)")" && prints streams h1 stat -c %U $data/broker/data'
        check "a new cluster of that name inherits nothing" eval 'apply "$(remove_claim)" "$(claim "del(.directory) | .identity.cluster_id = \"new\"")" &&
                prints kafka h1 stat -c %U $data/broker/data'
}

fresh
set_up "the old units" install_by_hand
listen
set_up "the host service" observe .version
before=$(files)
test_refusals
test_members
test_undo
test_finish
