# A host with millrace-hostd alone, and calls to it as the daemon's user.

units=$MILLRACE_REPOSITORY/units
data=/var/lib/millrace-data
id=AbCdEfGhIjKlMnOpQrStUv

as() { # USER CMD...
        local user=$1
        shift
        h1 setpriv "--reuid=$user" "--regid=$(h1 id -g "$user")" --clear-groups "$@"
}

# --- the host: units, programs, and something that stands for java

program() { # FILE: the private library beside it, where its run path looks
        local folder=$root/usr/libexec/millrace
        install -D -t "$folder" "$1" "$MILLRACE_BUILD/libmillrace.so"
}

# Binds the port its last argument names, as a broker would, and ends on SIGTERM as a JVM does.
# It ignores that signal while /opt/fake/slow exists.
java() {
        install -d "$root/opt/fake/bin" "$root/opt/kafka-3.9.1/libs"
        touch "$root/opt/kafka-3.9.1/libs/kafka.jar"
        echo 'JAVA_VERSION="17.0.99"' >"$root/opt/fake/release"
        cat >"$root/opt/fake/bin/java" <<-'P'
		#!/usr/bin/python3
		import os, signal, socket, sys
		signal.signal(signal.SIGTERM, lambda *a: os.path.exists("/opt/fake/slow") or sys.exit(143))
		s = socket.create_server(("127.0.0.1", int(sys.argv[-1])))
		while True:
		    signal.pause()
	P
        chmod +x "$root/opt/fake/bin/java"
}

# shellcheck disable=SC2120 # the tests pass one
config() { # [ADDRESS]
        install -d "$root/etc/millrace"
        cat >"$root/etc/millrace/hostd.yaml" <<-P
		java: /opt/fake/bin/java
		address: ${1:-h1.example.com}
		distributions:
		- {software: kafka, version: 3.9.1, directory: /opt/kafka-3.9.1}
	P
}

fresh() {
        host up h1 || bail "the host does not boot"
        root=$(root_of h1)
        program "${MILLRACE_HOSTD:-$MILLRACE_BUILD/millrace-hostd}"
        program "${MILLRACE_LAUNCH:-$MILLRACE_BUILD/millrace-launch}"
        install -m 0644 "$units"/*@.service "$MILLRACE_BUILD"/units/*@.service "$units"/millrace-{hostd.service,inspect.socket} \
                "$root/usr/lib/systemd/system/"
        install -m 0644 "$units/org.millrace.Host1.conf" "$root/usr/share/dbus-1/system.d/"
        install -m 0644 "$units/org.millrace.Host1.service" "$root/usr/share/dbus-1/system-services/"
        install -m 0644 "$units/millrace.sysusers" "$root/usr/lib/sysusers.d/millrace.conf"
        install -m 0644 "$units/millrace.tmpfiles" "$root/usr/lib/tmpfiles.d/millrace.conf"
        java
        config
        h1 systemd-sysusers
        h1 systemd-tmpfiles --create millrace.conf
        h1 systemctl daemon-reload
        h1 systemctl reload dbus
}

# --- the bus

call() { # USER METHOD [ARGUMENT]: prints the answer
        as "$1" busctl --json=short call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 "$2" ${3+s "$3"}
}

observe() { call millrace Observe | jq -r '.data[0]' >"$scratch/observed" && jq -e -r "$1" "$scratch/observed"; }
observes() { # FILTER VALUE
        same "$2" "$(observe "$1")"
}
comes_to() { wait_for "${3:-20}" "$1 = $2" observes "$1" "$2"; }

# Everything hostd says, one JSON a line, and a subscriber that stays, as the daemon does.
listen() {
        h1 sh -c 'busctl --json=short monitor org.millrace.Host1 >>/run/said 2>/dev/null & echo $! >/run/monitor'
        subscriber >"$root/opt/fake/subscriber"
        h1 sh -c "setpriv --reuid=millrace --regid=millrace --clear-groups /usr/bin/python3 /opt/fake/subscriber & echo \$! >/run/subscriber"
        sleep 1
}

# It subscribes again and again, because the service may have been restarted meanwhile.
subscriber() {
        cat <<-'P'
		import socket, struct, threading, time, os
		def call(serial, name, path, interface, member):
		    fields = b""
		    for code, kind, text in (1, b"o", path), (2, b"s", interface), (3, b"s", member), (6, b"s", name):
		        fields += bytes(-len(fields) % 8) + bytes([code, 1]) + kind + b"\0"
		        fields += struct.pack("<I", len(text)) + text + b"\0"
		    return struct.pack("<cBBBIII", b"l", 1, 0, 1, 0, serial, len(fields)) + fields + bytes(-len(fields) % 8)
		bus = socket.socket(socket.AF_UNIX)
		bus.connect("/run/dbus/system_bus_socket")
		bus.sendall(b"\0AUTH EXTERNAL " + str(os.getuid()).encode().hex().encode() + b"\r\n")
		bus.recv(4096)
		bus.sendall(b"BEGIN\r\n" + call(1, b"org.freedesktop.DBus", b"/org/freedesktop/DBus", b"org.freedesktop.DBus", b"Hello"))
		threading.Thread(target=lambda: [None for _ in iter(lambda: bus.recv(65536), b"")], daemon=True).start()
		for serial in range(2, 100000):
		    bus.sendall(call(serial, b"org.millrace.Host1", b"/org/millrace/Host1", b"org.millrace.Host1", b"Subscribe"))
		    time.sleep(.5)
	P
}
said() { h1 cat /run/said | jq -Rc --arg member "$1" 'fromjson? | select(.type == "signal" and .member == $member) | .payload.data'; }

# Sends a batch as user millrace and waits for the end of its job: succeeds when all steps did.
batch_once() { # STEP...
        local steps job
        steps=$(IFS=,; echo "$*")
        job=$(call millrace Apply "{\"version\":${protocol:-7},\"steps\":[$steps]}" | jq -r '.data[0]') && [ -n "$job" ] || return 1
        wait_for 60 "the end of $job" ended "$job" || return 1
        said JobDone | jq -r --arg job "$job" 'select(.[0] == $job) | .[1]' >"$scratch/outcome"
        cat "$scratch/outcome"
        jq -e '.error == null' "$scratch/outcome" >/dev/null
}
ended() { said JobDone | jq -e --arg job "$1" 'select(.[0] == $job)' >/dev/null; }

# Like the daemon, it waits for a slow stop, and then sends the remaining steps.
batch() { # STEP...
        while batch_once "$@"; do
                jq -e .stopping "$scratch/outcome" >/dev/null || return 0
                shift "$(jq .done "$scratch/outcome")"
                wait_for 120 "the stop" observes '[.instances[], .host.origins[]? | select(.state == "stopping" or .stopping)] | length' 0 || return
        done
        return 1
}

ends_early() { # DONE STEP...: a slow stop ends the batch after so many steps
        batch_once "${@:2}" && same "$1 true" "$(jq -r '"\(.done) \(.stopping)"' "$scratch/outcome")"
}

batch_fails() { # KIND TEXT STEP...
        local kind=$1 text=$2
        shift 2
        ! batch "$@" || return 1
        same "$kind" "$(jq -r .error.kind "$scratch/outcome")" || return 1
        jq -r .error.message "$scratch/outcome" | contains "$text"
}

refused() { # TEXT STEP: before anything is done
        ! call millrace Apply "{\"version\":7,\"steps\":[$2]}" >"$scratch/refused" 2>&1 || { echo "accepted: $2"; return 1; }
        contains "$1" <"$scratch/refused"
}

changed() { said Changed | jq -r '.[0]' | grep -qxF -- "$1"; }
forget() { h1 truncate -s 0 /run/said; }
