#!/bin/bash
# A node cannot read another node's files, with user namespaces or with Landlock. It starts with neither, and millctl check says so.
# Each attempt is a command that the node's own process runs.
# level: ci
export MILLRACE_OWN_USERS=yes
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/hostd-lib.sh"

# It runs the line that it gets on its port, and answers with the output.
obedient_java() {
        cat >"$root/opt/fake/bin/java" <<-'P'
		#!/usr/bin/python3
		import socket, subprocess, sys
		server = socket.create_server(("127.0.0.1", int(sys.argv[-1])))
		while True:
		    with server.accept()[0] as client:
		        subprocess.run(client.makefile().readline(), shell=True, stdout=client, stderr=client)
	P
}

node() { # NUMBER
        jq -nc --arg n "$1" '{instance: ("a-" + $n), class: "kafka"} | . + {op: "file.write", name: "key", content: ("key of " + $n)},
                . + {op: "unit.write", properties: {software: "kafka", version: "3.9.1", main_class: "kafka.Kafka", fingerprint: "f",
                arguments: ["910" + $n], ready_ports: [9100 + ($n | tonumber)]}}' | paste -sd,
}
start() { h1 systemctl daemon-reload && h1 systemctl restart kafka@a-0 kafka@a-1; }
inside() { h1 bash -c 'exec 3<>/dev/tcp/127.0.0.1/9100 && echo "$0" >&3 && cat <&3' "$1"; } # COMMAND
pid_of() { h1 systemctl show -P MainPID "kafka@a-$1"; }
keys_seen() { inside "cat /etc/millrace/nodes/*/key /proc/$(pid_of 1)/root/etc/millrace/nodes/a-1/key /proc/[0-9]*/root/etc/millrace/nodes/*/key" | grep -o 'key of .' | sort -u | xargs; }
finds() { h1 sh -c '/usr/libexec/millrace/millctl check; true' | grep -E "$1"; } # REGEX
without_landlock() {
        mkdir -p "$root/etc/systemd/system/kafka@.service.d"
        printf '%s\n' '[Service]' SystemCallFilter=~landlock_create_ruleset >"$root/etc/systemd/system/kafka@.service.d/own.conf"
}

# The limit belongs to this machine's kernel, so the unit sees a file in its place.
maps_after_start() { # LIMIT
        install -m 0644 "$units/millrace-sysctl.service" "$root/etc/systemd/system/"
        printf '%s\n' '[Unit]' ConditionPathIsReadWrite= '[Service]' BindPaths=/run/vm:/proc/sys/vm |
                install -D -m 0644 /dev/stdin "$root/etc/systemd/system/millrace-sysctl.service.d/test.conf"
        h1 sh -c "mkdir -p /run/vm && echo $1 >/run/vm/max_map_count" && start && h1 cat /run/vm/max_map_count
}

fresh
program "$MILLRACE_BUILD/millctl"
obedient_java
listen
check "two nodes start" eval 'batch "$(node 0)" "$(node 1)" && start' || bail "there are no nodes"
check "a node's start raises the default of vm.max_map_count" prints 1048576 maps_after_start 65530
check "a node's start keeps a higher vm.max_map_count" prints 2147483647 maps_after_start 2147483647
check "a node reads only its own key" prints "key of 0" keys_seen
check "a node can rename a file across directories" prints moved inside \
        'mkdir /tmp/a /tmp/b && touch /tmp/a/moved && python3 -c "import os; os.rename(\"/tmp/a/moved\", \"/tmp/b/moved\")" && ls /tmp/b'
check "a node cannot make a user namespace" contains "not permitted" < <(inside "unshare -U true")
check "a process of the nodes' user outside a node reads no key" refuses "Permission denied" as kafka cat /etc/millrace/nodes/a-1/key
check "millctl check says that the nodes are isolated" finds "^OK .*isolated"

h1 sh -c 'groupadd -f docker && usermod -aG docker,adm kafka && install -m 0640 -g docker /etc/hostname /srv/docker && install -m 0640 -g adm /etc/hostname /srv/adm'
check "a new root-equivalent group of the nodes' user outdates the drop-in" observes '.instances["a-0"].dropin' edited
check "the nodes start with the new drop-in" eval 'batch "$(node 0)" "$(node 1)" && start'
check "a node keeps only the harmless groups of its user" prints /srv/adm inside 'grep -ls . /srv/docker /srv/adm'
h1 sh -c 'cp /bin/sleep /srv/java && systemd-run -q -u own -p Type=exec -p User=kafka /srv/java infinity'
check "millctl check names a foreign service of the nodes' user" finds "^WARN .*own.service runs as kafka"

host sysctl h1 user.max_user_namespaces=0
check "the nodes start just after user namespaces were switched off" start
if python3 -c 'import ctypes; exit(ctypes.CDLL(None).syscall(444, None, 0, 1) < 2)'; then
        check "with only Landlock, a node reads only its own key" prints "key of 0" keys_seen
else
        note "this kernel has no Landlock"
fi

without_landlock
check "the nodes start without user namespaces and Landlock" start
check "without user namespaces and Landlock, a node reads another node's key" prints "key of 0 key of 1" keys_seen
check "millctl check warns that nodes can read each other's keys" finds "^WARN .*can read the keys of other nodes"

host sysctl h1 user.max_user_namespaces=100
check "millctl check names the nodes that were started without isolation" finds "^WARN .*without isolation.*a-0, a-1"
check "with only user namespaces, a node reads only its own key" eval 'start && prints "key of 0" keys_seen'
host crash h1 # faster than a shutdown
