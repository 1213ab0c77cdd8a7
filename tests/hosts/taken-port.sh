#!/bin/bash
# A socket unit holds port 9090, as Cockpit's does. A new node gets other internal ports, and clients keep 9092. The node
# keeps its ports and its process after that socket and the stored ports are gone.
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/one-host.sh"

config=$(directory dual-role 0)/server.properties
occupy() { h1 systemd-run --unit "other-$1" --socket-property "ListenStream=$1" sleep infinity; } # PORT
java_ports() { h1 ss -Hltnp | awk '/"java"/ {sub(/.*:/, "", $4); print $4}' | grep -E '^1?9...$' | sort -n | xargs; }
forget_ports() {
        h1 systemctl stop millraced other-9090.socket || return
        python3 - "$(root_of h1)/var/lib/millrace/state.db" <<-'PY' || return
		import sqlite3, sys
		db = sqlite3.connect(sys.argv[1], isolation_level=None)
		assert db.execute("DELETE FROM remembered WHERE key LIKE 'port/%'").rowcount == 4
		db.close()
	PY
        h1 systemctl start millraced
}

world_up
set_up "another program on port 9090" occupy 9090
example kraft-single-node >"$scratch/spec"
check "a cluster is applied" ctl apply -f - <"$scratch/spec"
set_up "the node's files" wait_for 120 "its configuration" h1 test -e "$config"
check "the control plane listens on 19090 when 9090 is taken" h1 grep '^listeners=.*:19090' "$config" || bail "the node cannot start"
check "the cluster becomes ready" settles || bail "there is no cluster"
check "the node moves only its internal ports when 9090 is taken" same "9092 9093 19090 19091" "$(java_ports)"
processes=$(all_pids)
steps=$(metric steps_total)

set_up "an unrelated socket" occupy 7000
calm "the cluster stays ready beside an unrelated socket"
check "an unrelated socket causes no reconciliation step" same "$steps" "$(metric steps_total)"

check "the daemon loses its stored ports, and 9090 becomes free" forget_ports
calm "the cluster stays ready without its stored ports"
check "the node keeps its process after the stored ports are lost" kept_running "$processes"
check "the node keeps its ports after the stored ports are lost" same "9092 9093 19090 19091" "$(java_ports)"
