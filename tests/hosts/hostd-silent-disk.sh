#!/bin/bash
# hostd names a frozen file system, a hung device, and a file server on which even stat() hangs. It goes on serving the other disks,
# and lets a node leave such a disk.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/loop-disks.sh"
. "$(dirname "$0")/hostd-lib.sh"

claim() { # NODE CLASS [SIZE]
        jq -cn --arg claim "data-$1" --arg class "$2" --arg id "$id" --argjson size "${3:-1000000}" '{op: "claim.create", $claim, class: "kafka",
                storage_class: $class, $size, identity: {cluster: "default/a", cluster_id: $id, role: "kafka", node_id: 0, quorum: "zookeeper"}}'
}
unit_step() { # NODE CLASS
        jq -cn --arg instance "$1" --arg class "$2" '{op: "unit.write", $instance, class: "kafka", properties: {software: "kafka", version: "3.9.1",
                main_class: "kafka.Kafka", fingerprint: "f", ready_ports: [9000], volumes: [{name: "data", claim: "data-\($instance)", storage_class: $class}]}}'
}
node() { batch "$(claim "$@")" "$(unit_step "$@")"; } # NODE CLASS
silent='[.instances | to_entries[] | select(any(.value.start_faults[]?; .silent)).key] | tojson'
children() { h1 pgrep -c -P "$(h1 systemctl show -P MainPID millrace-hostd)"; }
remote=/var/lib/millrace-disks/remote
# A finished adoption, with Java and jars beside its data on the file server.
adopted_node() {
        h1 sh -ec "mkdir -p /srv/old /srv/exported/.old/libs /srv/exported/.old/logs /var/lib/millrace-host/origins
                cp /opt/fake/bin/java /srv/exported/.old; chown kafka: /srv/exported/.old/logs; mount --bind $remote/.old /srv/old" &&
                jq -n --arg id "$id" --argjson gid "$(h1 id -g kafka)" '{class: "kafka", service: "old.service", owner: "Kafka/default/a", cluster_id: $id,
                        version: "3.9.1", directories: {"data-old": "/srv/old/logs"}, user: "kafka", $gid, java: "/srv/old/java",
                        class_path: "/srv/old/libs/*", consented: true, taken: true, finished: true}' | h1 tee /var/lib/millrace-host/origins/old &&
                batch "$(claim old directory | jq -c '. + {instance: "old", directory: "/srv/old/logs"}')" \
                        "$(unit_step old directory | jq -c '.properties |= (.keeps_jars = true | .volumes[0].directory = "/srv/old/logs")')"
}
# Each step waits briefly for another disk, so that one is under way when the file server falls silent.
steps_until_silent() {
        for _ in {1..30}; do
                chmod 0 "$scratch/disks/frozen/data" && disk_freeze frozen || return
                { sleep 2 && disk_thaw frozen; } &
                batch '{"op":"permissions.repair","instance":"frozen"}' && wait $! || return
                ! says "$remote does not answer" h1 journalctl -q -u millrace-hostd || return 0
        done
        return 1
}
hang_and_restart() { h1 systemctl kill -s STOP server && h1 systemctl restart millrace-hostd; }
remote_is_unknown() { comes_to 'any(.host.problems[]; .name == "remote" and (.message | test("does not answer")))' true 60; }

set_up "the tools for disks" disk_tools
MILLRACE_DEVICES=/dev/fuse fresh
echo "storage_classes: [{name: directory, path: $data}, {name: remote, path: $remote}]" >>"$root/etc/millrace/hostd.yaml"
must "the disks are mounted" eval 'disk_new frozen 64M && disk_new below 128M && disk_on=below disk_new hung 64M &&
        disk_mount frozen h1 $data/data-frozen && disk_mount hung h1 $data/data-hung && h1 mkdir -p $remote /srv/exported &&
        h1 systemd-run --unit server bindfs -f -o attr_timeout=0,entry_timeout=0 /srv/exported $remote && wait_for 20 "the mount" h1 mountpoint $remote'
at_exit 'h1 systemctl kill -s CONT server'
listen
must "each disk gets a node" eval 'node frozen directory && node hung directory && node sound directory && node remote remote'
must "an adopted node has its software on the file server" adopted_node
h1 chmod 0 $remote/data-remote/data /srv/old/libs
faults='[.instances | to_entries[] | select(any(.value.start_faults[]?; .silent | not)).key] | tojson'
check "both nodes on the file server have a start fault" observes "$faults" '["old","remote"]'
check "no working disk is silent" observes "$silent" '[]'
claims=$(observe '.claims | map_values(.identity) | tojson')

h1 systemctl kill -s STOP server
check "Observe answers right after stat() began to hang, with every claim" observes '.claims | map_values(.identity) | tojson' "$claims"
check "start faults stay while their disk is slow" prints '["old","remote"]' jq -r "$faults" "$scratch/observed"
check "a disk that falls silent kills no step on another disk" steps_until_silent
check "hostd names the nodes on the hung file server" comes_to "$silent" '["old","remote"]' 60
check "only the start fault that asks for a repair ends on a silent disk" observes "$faults" '["old"]'
check "a hung file server is no problem of the whole host" observes '.host.problems | length' 0
check "a step on the hung file server fails, and says why" batch_fails transient "$remote does not answer" "$(unit_step remote remote)"
check "a unit on another disk is written meanwhile" batch "$(unit_step sound directory)"
check "hostd restarts beside a hung file server" eval 'observe .version && h1 systemctl restart millrace-hostd'
check "the next hostd names the same nodes" comes_to "$silent" '["old","remote"]' 60
check "the next hostd lists every claim" observes '.claims | map_values(.identity) | tojson' "$claims"
check "the next hostd has no problem, and calls no unread claim empty" observes '[.host.problems, .claims["data-remote"].used] | tojson' '[[],null]'
h1 systemctl kill -s CONT server
must "a claim is made after the last observation" eval 'comes_to "$silent" "[]" && batch "$(claim late remote)" && hang_and_restart'
check "claims that the next hostd has never seen do not look deleted" remote_is_unknown
h1 systemctl kill -s CONT server
check "the claims return with the file server" comes_to '.claims | del(.["data-late"]) | map_values(.identity) | tojson' "$claims"
h1 rm /srv/old/java
check "an adopted node's missing Java is reported" comes_to .host.origins.old.missing_java /srv/old/java
claims=$(observe '.claims | map_values(.identity) | tojson')

must "a file system is frozen, and a device hangs" eval 'disk_freeze frozen && disk_freeze below'
check "a step that runs into the frozen disk ends, and says why" batch_fails transient "does not answer" "$(claim frozen directory 2000000)"
check "hostd names the nodes on both disks, and no other" comes_to "$silent" '["frozen","hung"]' 60
check "their claims are still listed" observes '.claims | map_values(.identity) | tojson' "$claims"
check "a claim on a silent disk is not removed" batch_fails transient "does not answer" "{\"op\":\"claim.remove\",\"claim\":\"data-hung\",\"cluster_id\":\"$id\"}"
check "a repair passes a silent disk" batch '{"op":"permissions.repair","instance":"frozen"}'
check "a new node is made on another disk" node new directory
must "the hung device is detached" h1 umount -l $data/data-hung
check "a claim can be made in the place of a detached disk" wait_for 30 "the claim" batch "$(claim hung directory)"
forget
must "both disks return" eval 'disk_thaw frozen && disk_thaw below'
check "hostd signals their return" wait_for 20 "the signal" changed ""
check "no disk is silent any more" comes_to "$silent" '[]'
check "the failed step can be repeated" batch "$(claim frozen directory 2000000)"
check "no child of hostd is left" wait_for 20 "the children" eval 'same 0 "$(children)"'

# A node whose process is stuck in the kernel leaves the frozen disk.
step() { jq -cn --arg op "$1" "{\$op, instance: \"frozen\", class: \"kafka\"} + {${2:-}}"; } # OP [MEMBERS]
abandon() { batch_once "{\"op\":\"claim.remove\",\"claim\":\"data-$1\",\"cluster_id\":\"$id\",\"abandon\":true}"; } # NODE
crash() { h1 systemctl kill -s KILL millrace-hostd && h1 systemctl restart millrace-hostd; }
is_stuck() { same deactivating "$(h1 systemctl show -P ActiveState kafka@frozen)"; }
sed -i "s|signal.pause()|open('$data/data-frozen/data/log', 'a').write('x'); __import__('time').sleep(.1)|" "$root/opt/fake/bin/java"
must "a node writes to its disk" eval 'batch "$(unit_step frozen directory | jq -c ".properties.arguments = [\"9000\"]")" "$(step start)" &&
        comes_to .instances.frozen.state running'
must "its disk is frozen" eval 'h1 cp /etc/hostname $data/data-frozen/data/kept && disk_freeze frozen && comes_to "$silent" "[\"frozen\"]" 60'
check "the host names the silent disk" observes '.host.silent | tojson' "[\"$data/data-frozen\"]"
check "a stop that hangs is no kill" eval 'ends_early 1 "$(step stop)" && observes .instances.frozen.state stopping'
check "a killed node counts as stopped" eval 'batch_once "$(step stop "kill: true")" && is_stuck && observes .instances.frozen.state stopped'
check "its claim is abandoned, and no longer listed" eval 'abandon frozen && observes "[.claims | has(\"data-frozen\")] | tojson" "[false]"'
check "its unit is removed while the kernel keeps the process" eval 'batch_once "$(step unit.remove)" && is_stuck'
must "hostd crashes beside the frozen disk" eval 'crash && comes_to ".host.silent | length" 1 60'
check "the next hostd shows nothing of that node" observes '[.instances.frozen, .claims["data-frozen"], .host.problems] | tojson' '[null,null,[]]'
check "a claim on a disk that answers is removed at once" eval 'batch "$(claim spare directory)" && abandon spare && h1 test ! -e $data/data-spare'
must "the frozen disk answers again" disk_thaw frozen
check "the abandoned data is then set aside" comes_to '[.host.aside[].claim] | tojson' '["data-frozen"]' 60

must "the disk of a node is missing" eval 'disk_new missing 16M && disk_mount missing h1 $data/data-missing && node missing directory &&
        observe .version && h1 umount $data/data-missing'
must "the node leaves without it" eval 'batch_once "$(step unit.remove "instance: \"missing\", abandon: true")" &&
        h1 sh -c "mount /dev/test-missing $data/data-missing"'
check "its claim is not listed when the disk is mounted again" observes '[.claims | has("data-missing")] | tojson' '[false]'

# The file server hangs for good, and no hostd remembers it.
must "a claim on the file server has data" eval 'h1 chmod 0750 $remote/data-remote/data && h1 cp /etc/hostname $remote/data-remote/data/marker &&
        batch "$(claim remote remote | jq -c ".marker = \"marker\"")" \
                "$(unit_step remote remote | jq -c ".properties.markers = [{volume: \"data\", path: \"marker\"}]")" &&
        comes_to ".claims[\"data-remote\"].prepared" true'
must "hostd crashes beside the hung file server" eval 'h1 systemctl kill -s STOP server && crash && remote_is_unknown'
check "a claim with data is known after the crash" observes '.claims["data-remote"].identity.cluster_id' "$id"
check "its node is named after the crash" comes_to '.instances.remote.start_faults | any(.silent)' true 60
check "a claim of another class can be changed" batch "$(claim sound directory 2000000)"
check "a claim on the hung file server is abandoned" eval 'abandon remote && observes "[.claims | has(\"data-remote\")] | tojson" "[false]"'
h1 systemctl kill -s CONT server
check "it is set aside when the file server returns" comes_to 'any(.host.aside[]; .claim == "data-remote")' true 90

# Like an adopted directory, this one is read-only in hostd's sandbox.
sed -i 's|^storage_classes: \[|&{name: other, path: /srv/other}, |' "$root/etc/millrace/hostd.yaml"
must "a disk outside of hostd's writable paths is frozen" eval 'disk_new other 16M && disk_mount other h1 /srv/other &&
        h1 systemctl restart millrace-hostd && disk_freeze other'
check "hostd finds that disk too" wait_for 60 "its log" says "/srv/other does not answer" h1 journalctl -q -u millrace-hostd
disk_thaw other
wait_for 20 "the thaw" says "/srv/other answers again" h1 journalctl -q -u millrace-hostd && sleep 2

forget
h1 hostname renamed
check "hostd signals a new name of the host" wait_for 20 "the signal" changed ""
check "hostd reports that name without a restart" observes .host.hostname renamed
