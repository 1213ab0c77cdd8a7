#!/bin/bash
# millrace-hostd on a real host: everything a daemon asks of it, and everything a hostile one may try.
# MILLRACE_HOSTD and MILLRACE_LAUNCH name the programs under test.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

# --- steps

identity() { echo "{\"cluster\":\"default/a\",\"cluster_id\":\"${2:-$id}\",\"role\":\"kafka\",\"node_id\":$1,\"quorum\":\"zookeeper\"}"; }
claim() { # N [CLUSTER-ID]
        echo "{\"op\":\"claim.create\",\"claim\":\"data-a-$1\",\"class\":\"kafka\",\"storage_class\":\"directory\",\"size\":1000000,\"identity\":$(identity "$@")}"
}
file() { # N TEXT
        echo "{\"op\":\"file.write\",\"instance\":\"a-$1\",\"class\":\"kafka\",\"name\":\"server.properties\",\"content\":\"$2\"}"
}
properties() { # N MORE
        tr -d '\n' <<<"{\"software\":\"kafka\",\"version\":\"3.9.1\",\"main_class\":\"kafka.Kafka\",\"fingerprint\":\"f0\",
                \"volumes\":[{\"name\":\"data\",\"claim\":\"data-a-$1\",\"storage_class\":\"directory\"}],
                \"directories\":[\"$data/data-a-$1/data/log\"],\"settings\":{\"a\":\"b\"},
                \"arguments\":[\"/etc/millrace/nodes/a-$1/server.properties\",\"$((9100 + $1))\"],\"ready_ports\":[$((9100 + $1))]$2}"
}
unit_step() { echo "{\"op\":\"unit.write\",\"instance\":\"a-$1\",\"class\":\"kafka\",\"properties\":$(properties "$1" "${2:-}")}"; }
verb() { echo "{\"op\":\"$1\",\"instance\":\"a-$2\",\"class\":\"kafka\"}"; }

reloads() { h1 journalctl -b --no-pager -o cat _PID=1 | grep -c '^Reloading\.'; }
hostd_pid() { h1 systemctl show -P MainPID millrace-hostd; }
node_pid() { h1 systemctl show -P MainPID "kafka@a-$1"; }
mode_of() { h1 stat -c '%U:%G %a' "$1"; }

# --- what is shown

test_calls() {
        check "the first D-Bus call starts hostd" call root Observe
        check "user millrace may call hostd" call millrace Observe
        check "user nobody may not call hostd" refuses denied call nobody Observe
        check "user nobody may not take hostd's bus name" refuses denied as nobody timeout 5 /usr/libexec/millrace/millrace-hostd
        check "hostd's Version property is 7" eval 'as millrace busctl get-property org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Version | contains "u 7"'
        check "hostd reports the host's name, address, Java, Kafka, storage and memory" observes '.host | [.hostname, .address, .java.version, .distributions[0].state, .storage_classes.directory, (.memory > 1000000)] | join(" ")' \
                "h1 h1.example.com 17.0.99 ready $data true"
        check "hostd rereads hostd.yaml when the file changes" eval 'config h1.elsewhere.com; observes .host.address h1.elsewhere.com'
        echo "jav: x" >"$root/etc/millrace/hostd.yaml"
        check "hostd reports an error in hostd.yaml with its line" eval 'observe ".host.problems[].message" | contains "/etc/millrace/hostd.yaml:1:"'
        check "hostd refuses a batch while hostd.yaml is invalid" refused "/etc/millrace/hostd.yaml:1:" "$(claim 7)"
        config
        check "hostd reports no problem once hostd.yaml is fixed" observes '.host.problems | length' 0
        h1 install -d -m 0777 /srv/open
        printf '%s\n' "storage_classes: [{name: directory, path: $data}, {name: open, path: /srv/open}, {name: none, path: x}]" \
                >>"$root/etc/millrace/hostd.yaml"
        check "hostd reports an invalid storage class and a world-writable one" observes \
                '.host | [(.problems | map(.entry + " " + .name) | sort[]), .storage_classes.directory] | join(", ")' \
                "storage_classes none, storage_classes open, $data"
        config
}

test_first_node() {
        local before
        before=$(reloads)
        check "one batch creates and starts a node" batch "$(claim 0)" "$(file 0 'a=b\n')" "$(unit_step 0)" "$(verb start 0)" '{"op":"distribution.ensure","software":"kafka","version":"3.9.1"}'
        check "the first node runs" comes_to '.instances["a-0"].state' running
        check "creating a node reloads systemd once" same $((before + 1)) "$(reloads)"
        check "Observe reports a node's class, unit, drop-in and process" observes '.instances["a-0"] | [.class, .enabled, .dropin, .restarts, .unit.settings.a, .running.fingerprint, (.pid > 0), (.since > 0)] | map(tostring) | join(" ")' \
                "kafka true intact 0 b f0 true true"
        check "Observe reports the SHA-256 of a node's file" observes '.instances["a-0"].files["server.properties"]' "$(printf 'a=b\n' | sha256sum | cut -d' ' -f1)"
        check "Observe reports a claim's path, identity and class" observes '.claims["data-a-0"] | [.path, .identity.cluster_id, .identity.node_id, .class] | map(tostring) | join(" ")' "$data/data-a-0 $id 0 kafka"
        check "a claim's directory belongs to root" same "root:root 755" "$(mode_of $data/data-a-0)"
        check "a claim's data directory belongs to user kafka" same "kafka:kafka 750" "$(mode_of $data/data-a-0/data)"
        check "a node's file has owner root:kafka and mode 640" same "root:kafka 640" "$(mode_of /etc/millrace/nodes/a-0/server.properties)"
        check "user nobody cannot read a node's file" refuses "Permission denied" as nobody cat /etc/millrace/nodes/a-0/server.properties
        check "systemd-analyze accepts a node's unit and drop-in" h1 systemd-analyze verify --man=no kafka@a-0.service
        check "a node sees its own claim, and not another node's" eval 'batch "$(claim 9)" && h1 nsenter -t "$(node_pid 0)" -m ls '"$data"' | grep -qx data-a-0 && lacks -x data-a-9 -- h1 nsenter -t "$(node_pid 0)" -m ls "$data"'
        check "repeating a batch does not restart the node" eval 'p=$(node_pid 0); batch "$(claim 0)" "$(file 0 "a=b\n")" "$(unit_step 0)" "$(verb start 0)" && same "$p" "$(node_pid 0)"'
        check "a node's environment has only PATH, LANG and TZ" lacks -zvE '^(PATH|LANG|TZ)=' -- h1 cat "/proc/$(node_pid 0)/environ"
        check "a node's unit is enabled for boot" h1 test -L /etc/systemd/system/multi-user.target.wants/kafka@a-0.service
}

test_changes() {
        local pid before
        pid=$(node_pid 0)
        before=$(reloads)
        check "hostd accepts new memory and CPU limits for a running node" batch "$(unit_step 0 ',"memory_limit":134217728,"cpu_limit":1500')"
        check "systemd gets the new memory limit without a restart of the node" eval 'same 134217728 "$(h1 systemctl show -P MemoryMax kafka@a-0)" && same "$pid" "$(node_pid 0)"'
        check "the running node's cgroup has the new memory limit" eval '[ "$(h1 cat "/sys/fs/cgroup/memory$(h1 systemctl show -P ControlGroup kafka@a-0)/memory.limit_in_bytes")" = 134217728 ]'
        check "a change of limits reloads systemd once" same $((before + 1)) "$(reloads)"
        check "a batch that changes several running units reloads systemd once" eval 'b=$(reloads); batch "$(claim 1)" "$(unit_step 1)" "$(verb start 1)" "$(unit_step 0)" "$(unit_step 1 ",\"memory_limit\":100000000")" && same $((b + 1)) "$(reloads)"'
        forget
        check "a restart replaces the node's process" eval 'batch "$(unit_step 0 ",\"stop_timeout_sec\":20")" "$(verb restart 0)" && comes_to ".instances[\"a-0\"].state" running && [ "$(node_pid 0)" != "$pid" ]'
        check "hostd signals Changed after a unit is rewritten and restarted" changed a-0
        forget
        h1 systemctl stop kafka@a-0
        check "hostd signals Changed when a node is stopped by hand" wait_for 5 Changed changed a-0
        check "Observe reports a node that was stopped by hand as stopped" observes '.instances["a-0"] | [.state, .pid, .running] | map(tostring) | join(" ")' "stopped 0 null"
        check "a stop returns when the node is down" eval 'batch "$(verb start 0)" && comes_to ".instances[\"a-0\"].state" running && batch "$(verb stop 0)" && observes ".instances[\"a-0\"].state" stopped'
        check "stopping a stopped node succeeds" batch "$(verb stop 0)"
        batch "$(verb start 0)" >/dev/null
        comes_to '.instances["a-0"].state' running >/dev/null
        h1 sh -c 'mv /opt/fake/bin/java /opt/fake/bin/java.away'
        h1 systemctl kill -s KILL kafka@a-0
        check "the message of a node that cannot start points to its journal" comes_to '.instances["a-0"].message | contains("journalctl -u kafka@a-0")' true
        h1 mv /opt/fake/bin/java.away /opt/fake/bin/java
        check "a node runs again once its missing java is back" comes_to '.instances["a-0"].state' running 60
        check "Observe counts a node's restarts" observes '.instances["a-0"].restarts > 0' true
}

# With a java that fails right after each start.
test_cause() {
        h1 mv /opt/fake/bin/java /opt/fake/bin/java.away
        printf '%s\n' '#!/bin/sh' 'echo "2026-12-24 08:00:00,123 ERROR cannot log in with hunter2 (a.B) [main]"' 'exit 1' \
                >"$root/opt/fake/bin/java"
        chmod +x "$root/opt/fake/bin/java"
        batch "$(file 0 'a=b\nthe.password=hunter2\n')" >/dev/null
        h1 systemctl kill -s KILL kafka@a-0
        check "a failing node's message has its last logged error, without the password" \
                comes_to '.instances["a-0"].message | contains("cannot log in with …")' true 60
        check "a failing node's message says that it waits before the next start" comes_to '.instances["a-0"].message | contains("waiting before the next start")' true 60
        check "Observe reports no running configuration for a failing node" observes '.instances["a-0"].running' null
        h1 mv /opt/fake/bin/java.away /opt/fake/bin/java
        batch "$(file 0 'a=b\n')" >/dev/null
        check "a failing node runs again once its java is fixed" comes_to '.instances["a-0"].state' running 60
}

# systemd reads a new file in a folder it knows when it is told to, so "unread" is as good as "intact".
foreign_dropin_stays() { # FOLDER
        h1 sh -c "mkdir -p $1; printf '[Service]\nNice=1\n' >$1/override.conf"
        observes '.instances["a-0"].dropin | IN("intact", "unread")' true &&
                batch "$(unit_step 0 ',"stop_timeout_sec":20')" &&
                observes '.instances["a-0"].dropin' intact &&
                observes '.instances["a-0"].state' running && h1 test -s "$1/override.conf"
}

test_drift() {
        local dropin=/etc/systemd/system/kafka@a-0.service.d/50-millrace.conf node=/etc/millrace/nodes/a-0
        forget
        h1 sh -c "echo '# mine' >>$dropin"
        check "hostd signals Changed when a drop-in is edited" wait_for 5 Changed changed a-0
        check "Observe reports an edited drop-in" observes '.instances["a-0"].dropin' edited
        h1 rm -r "${dropin%/*}"
        check "Observe reports a removed drop-in as missing" observes '.instances["a-0"].dropin' missing
        check "unit.write restores a removed drop-in" eval 'batch "$(unit_step 0 ",\"stop_timeout_sec\":20")" && observes ".instances[\"a-0\"].dropin" intact'
        forget
        h1 sh -c "echo c=d >>$node/server.properties"
        check "hostd signals Changed when a node's file is edited" wait_for 5 Changed changed a-0
        check "Observe reports the new digest of an edited file" observes '.instances["a-0"].files["server.properties"]' "$(printf 'a=b\nc=d\n' | sha256sum | cut -d' ' -f1)"
        h1 rm "$node/server.properties"
        check "Observe no longer lists a node's removed file" observes '.instances["a-0"].files["server.properties"]' null
        check "unit.write keeps an administrator's drop-in" foreign_dropin_stays "${dropin%/*}"
        forget
        h1 systemctl mask --runtime kafka@a-0
        check "hostd signals Changed when a unit is masked" wait_for 5 Changed changed ""
        h1 systemctl stop kafka@a-0
        check "Observe reports a masked node as held" observes '.instances["a-0"].state' held
        check "Observe lists a masked unit as masked, intact and enabled" observes '[.host.masked[], (.instances["a-0"] | .dropin, .enabled)] | map(tostring) | join(" ")' \
                "a-0 intact true"
        check "hostd refuses to start a masked node, and suggests systemctl unmask" batch_fails denied "systemctl unmask" "$(verb start 0)"
        check "unit.write succeeds for a masked node" batch "$(unit_step 0)"
        h1 systemctl unmask --runtime kafka@a-0
        check "a node starts once it is unmasked" eval 'batch "$(verb start 0)" && comes_to ".instances[\"a-0\"].state" running'
        h1 systemctl disable kafka@a-0
        check "Observe reports a disabled unit" observes '.instances["a-0"].enabled' false
        check "unit.write enables a disabled unit again" eval 'batch "$(unit_step 0)" && observes ".instances[\"a-0\"].enabled" true'
}

test_failures() {
        check "claim.create refuses another cluster's claim, and names both clusters" batch_fails invalid "holds data of cluster default/a (id $id), not of default/a (id other); move it away" "$(claim 0 other)"
        check "a batch stops at the first failure, and reports which step failed" eval '! batch "$(file 0 x)" "$(claim 0 other)" "$(file 0 y)"; same "1 steps[1]" "$(jq -r "[.done, .error.path] | map(tostring) | join(\" \")" "$scratch/outcome")" && same x "$(h1 cat /etc/millrace/nodes/a-0/server.properties)"'
        check "unit.write is refused when the claim does not exist" batch_fails invalid "create it first" "$(unit_step 5)"
        check "claim.remove is refused with another cluster id" batch_fails invalid "is not removed" '{"op":"claim.remove","claim":"data-a-0","cluster_id":"other"}'
        h1 sh -c 'mkdir /run/tiny && mount -t tmpfs -o size=32k,mode=755 tiny /run/tiny && mount --bind /run/tiny /etc/millrace/nodes && systemctl restart millrace-hostd'
        check "a write to a full disk fails as transient, and names the path" batch_fails transient "/etc/millrace/nodes/a-0/server.properties: No space left on device; the disk is full" "$(file 0 "$(printf 'x%.0s' {1..60000})")"
        h1 sh -c 'mount -o remount,ro /run/tiny; mount -o remount,ro,bind /etc/millrace/nodes; systemctl restart millrace-hostd'
        check "a write to a read-only file system fails as transient" batch_fails transient "read-only" "$(file 0 x)"
        h1 sh -c 'umount /etc/millrace/nodes && umount /run/tiny && systemctl restart millrace-hostd'
        check "file.write succeeds once the file system is writable again" batch "$(file 0 'a=b\n')"
}

# A client that has taken over user millrace. What it may not: any file of others, any program of its own as root.
test_hostile() {
        local step
        files >"$scratch/before"
        while IFS= read -r step; do
                [ -n "$step" ] || continue
                check "hostd refuses the step ${step:0:110}" refused "" "$step"
        done <<-P
		{"op":"file.write","instance":"../../etc","class":"kafka","name":"passwd","content":"x"}
		{"op":"file.write","instance":"a-0","class":"kafka","name":"../../../passwd","content":"x"}
		{"op":"file.write","instance":"a-0","class":"kafka","name":"launch","content":"java /bin/sh"}
		{"op":"file.write","instance":"a-0","class":"root","name":"x","content":"x"}
		{"op":"unit.write","instance":"a-0","class":"ssh","properties":$(properties 0 '')}
		{"op":"unit.write","instance":"a-0.service.d","class":"kafka","properties":$(properties 0 ',"user":"root"')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"exec_start":["/bin/sh"]')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"memory_limit":"1\nUser=root"')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"prepare_class":"x\njava /bin/sh"')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"jvm_options":["-Da=b\njava /bin/sh"]')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"jvm_options":["-XX:OnError=id"]')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"jvm_options":["-javaagent:/tmp/x.jar"]')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ',"contents":{"/etc/cron.d/x":"1"}')}
		{"op":"unit.write","instance":"a-0","class":"kafka","properties":$(properties 0 ",\"contents\":{\"$data/data-a-0/data/../../../../../etc/x\":\"1\"}")}
		{"op":"claim.create","claim":"../../etc","class":"kafka","storage_class":"directory","identity":$(identity 0)}
		{"op":"claim.create","claim":"x","class":"kafka","storage_class":"/etc","identity":$(identity 0)}
		{"op":"claim.remove","claim":"..","cluster_id":"$id"}
		{"op":"distribution.ensure","software":"kafka","version":"../../x"}
		{"op":"start","instance":"a-0@x","class":"kafka"}
		{"op":"start","instance":"ssh","class":"ssh"}
	P
        files >"$scratch/after"
        check "the listing of the host's files includes a node's server.properties" contains nodes/a-0/server.properties <"$scratch/before"
        check "the refused steps changed no file" diff "$scratch/before" "$scratch/after"
        # systemd leaves the decision to polkit, which this host has masked.
        check "user millrace cannot stop a node through systemd" refuses polkit.service as millrace busctl call org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager StopUnit ss kafka@a-0.service replace
        check "user millrace cannot create a file in a node's directory" refuses "Permission denied" as millrace touch /etc/millrace/nodes/a-0/x
        check "hostd refuses 100 000 bytes of random input" refused "" "$(head -c 75000 /dev/urandom | base64 -w0)"
        check "hostd still answers after invalid input" call millrace Observe
        test_planted
}

# What the host has written. It also sees the files of this machine, where another test may install a package.
files() (
        cd "$root/../upper" || bail "the host has no upper layer"
        find . -regex '\./\(etc\|opt\|usr/local\|root\|var/lib/millrace-data\)/.*' ! -path "*/.millrace*" -printf "%p %U %m %s %l\n" | sort
)

# What a node's user can plant in its data, and root must not fall for.
test_planted() {
        h1 sh -c 'mkdir -p /root/precious && echo precious >/root/precious/file && chmod 755 /root/precious &&
                head -c 4000000 /dev/urandom >/root/precious/large && cp /run/kafka/a-0/manifest.json /root/precious/'
        batch "$(claim 7)" >/dev/null
        as kafka sh -c "cd $data/data-a-7/data && ln -s /root/precious evil && ln -s /root/precious/file file && mkfifo pipe &&
                for i in \$(seq 200); do mkdir d && cd -P d || exit; done; ln -s /root/precious deep"
        check "Observe reports a small size for a claim that contains symlinks" observes '.claims["data-a-7"].used < 3000000' true
        check "user kafka can neither move a claim's data directory nor add a symlink beside it" refuses "Permission denied" as kafka sh -c "mv $data/data-a-7/data $data/data-a-7/away || ln -s /root $data/data-a-7/x"
        check "claim.remove succeeds for a claim that contains symlinks" batch "{\"op\":\"claim.remove\",\"claim\":\"data-a-7\",\"cluster_id\":\"$id\"}"
        check "a removed claim is set aside" observes '.host.aside[0].claim' data-a-7
        check "claim.purge succeeds for a claim that was set aside" batch "$(call millrace Observe | jq -c '.data[0] | fromjson | .host.aside[0] | {op: "claim.purge", storage_class, aside: .name}')"
        check "the removed claim leaves no directory" prints_nothing h1 find "$data" -maxdepth 1 \( -name data-a-7 -o -name ".*" \) ! -name .millrace-reserve
        check "purging a claim leaves the target of its symlinks intact" same precious "$(h1 cat /root/precious/file)"
        # Both hold a valid manifest, so only the guard keeps them from being read.
        check "Observe reports the running configuration from a plain manifest.json" observes '.instances["a-0"].running | type' object
        as kafka sh -c "cd /run/kafka/a-0 && mv manifest.json valid && ln -s /root/precious/manifest.json ."
        check "Observe reports no running configuration when manifest.json is a symlink" observes '.instances["a-0"].running' null
        as kafka sh -c "cd /run/kafka/a-0 && rm manifest.json && yes '' | head -c 3000000 | cat valid - >manifest.json"
        check "Observe reports no running configuration when manifest.json is huge" observes '.instances["a-0"].running' null
}

test_end() {
        local n steps=() pss
        for n in 2 3 4 5; do
                steps+=("$(claim "$n")" "$(file "$n" 'a=b\n')" "$(unit_step "$n")" "$(verb start "$n")")
        done
        check "one batch creates and starts four more nodes" batch "${steps[@]}"
        check "all six nodes run" eval 'wait_for 60 "six nodes" observes "[.instances[] | select(.state == \"running\")] | length" 6'
        for _ in {1..30}; do call millrace Observe >/dev/null; done
        pss=$(h1 awk '/^Pss:/ {print $2}' "/proc/$(hostd_pid)/smaps_rollup")
        check "hostd's memory stays below 6 MiB with six nodes ($pss KiB)" test "$pss" -lt 6144
        check "unit.remove succeeds for a node" batch '{"op":"unit.remove","instance":"a-0","class":"kafka"}'
        check "a removed node is stopped, and its files and drop-in are gone" eval 'h1 test ! -e /etc/millrace/nodes/a-0 && h1 test ! -e /etc/systemd/system/kafka@a-0.service.d/50-millrace.conf && differs active "$(h1 systemctl is-active kafka@a-0)"'
        check "a removed node's claim stays" observes '.claims["data-a-0"].identity.cluster_id' "$id"
        check "Observe no longer lists a removed node" observes '.instances | has("a-0")' false
        check "removing a node twice succeeds" batch '{"op":"unit.remove","instance":"a-0","class":"kafka"}'
        check "claim.remove with the right cluster id purges the claim" eval 'batch "{\"op\":\"claim.remove\",\"claim\":\"data-a-0\",\"cluster_id\":\"$id\",\"purge\":true}" && h1 test ! -e '"$data"'/data-a-0'
        check "removing a claim twice succeeds" batch "{\"op\":\"claim.remove\",\"claim\":\"data-a-0\",\"cluster_id\":\"$id\"}"
}

# Six nodes stay while the service goes: stopping it stops none of them.
test_idle() {
        h1 sh -c 'kill $(cat /run/subscriber) $(cat /run/monitor)'
        check "hostd exits when no client is subscribed" wait_for 45 "its end" eval 'same inactive "$(h1 systemctl is-active millrace-hostd)"'
        check "hostd's idle exit is a success for systemd" same success "$(h1 systemctl show -P Result millrace-hostd)"
        check "a node keeps running after hostd exits" same active "$(h1 systemctl is-active kafka@a-1)"
        check "the next call starts hostd again after an idle exit" eval 'observes ".instances[\"a-1\"].state" running'
}

fresh
listen
test_calls
test_first_node
test_changes
test_cause
test_drift
test_failures
test_hostile
test_end
test_idle
