# The faults of slips.sh on a systemd host. slips-pods.sh has the same functions.

. "$stack/loop-disks.sh"
data=/var/lib/millrace-data
client_network=10.77.0 client_link=br0

# millrace itself filters by networkPolicyPeers.
enforce_peers() { :; }

unit_of() { if [[ $1 == *-zookeeper-* ]]; then echo "zookeeper@$1"; else echo "kafka@$1"; fi; } # NODE

# A node that has a file in /run/down fails at each start. Unlike a hold or a mask, that leaves it to millrace.
faults_prepare() {
        local class
        for class in kafka zookeeper; do
                mkdir -p "$(root_of h1)/etc/systemd/system/$class@.service.d"
                printf '%s\n' '[Service]' 'ExecStartPre=+/usr/bin/test ! -e /run/down/%i' \
                        >"$(root_of h1)/etc/systemd/system/$class@.service.d/down.conf"
        done
        h1 systemctl daemon-reload
}
forbid() { h1 install -D /dev/null "/run/down/$1"; } # NODE
permit_all_but() { h1 sh -c "mkdir -p /run/down && find /run/down -type f ! -name $1 -delete"; } # NODE
kill_node() { h1 systemctl kill -s KILL "$(unit_of "$1")"; } # NODE
has_ended() { same 0 "$(property "$(unit_of "$1")" MainPID)"; } # NODE
# The daemon's own start of the node can cancel the job.
end_node() { h1 systemctl stop "$(unit_of "$1")"; wait_for 120 "the end of $1" has_ended "$1"; } # NODE
cut_power() { host crash h1 && host boot h1; }

daemon_stop() { h1 systemctl stop millraced; }
daemon_start() { h1 systemctl reset-failed millraced; h1 systemctl start millraced && wait_for 60 "the daemon" ctl get kafka; }
daemon_settings() { echo "$(root_of h1)/etc/millrace/millraced.yaml"; }

# A node's unit is started once the node answers.
node_events() {
        h1 journalctl -q -o cat -t systemd | sed -nE 's/^Started (kafka|zookeeper)@(.*)\.service.*/\2 up/p
                s/^(Stopping )?(kafka|zookeeper)@(.*)\.service( - .*\.\.\.|: (Main process exited|Scheduled restart).*)$/\3 down/p'
}

state_copy() { daemon_stop && h1 sh -c 'rm -rf /var/lib/copy && cp -a /var/lib/millrace /var/lib/copy' && daemon_start; }
state_restore() { daemon_stop && h1 sh -c 'rm -rf /var/lib/millrace && mv /var/lib/copy /var/lib/millrace' && daemon_start; }
accept_review() {
        local code
        code=$({ ctl review --timeout 3m || :; } | tee /dev/stderr | awk '/^To carry out all/ {print $NF}')
        [ -z "$code" ] || ctl review accept "$code"
}

# A hardening script takes rights away. The user repairs nothing. Of a claim, only the top folder changes.
slip_files() { # chmod|chown nodes|claims
        local change="chown root:root" paths="-R /etc/millrace/nodes"
        [ "$1" = chown ] || change="chmod go-rwx"
        [ "$2" = nodes ] || paths="$data/* $data/*/data"
        h1 sh -c "$change $paths"
}

# The node's data moves to a file system of its own, which is then frozen. The user follows the advice, and thaws it later.
# Afterwards the data moves back, because other slips rename and delete claims.
slip_freeze() { # NUMBER: counts through the nodes
        local node=${running[$1 % ${#running[@]}]} disk=frozen-$((++serial))-$SECONDS
        allow_gap
        disk_new "$disk" 2G && while_down "$node" disk_take_over "$disk" h1 "$data/data-$node/data" && recovers || return
        disk_freeze "$disk" || return
        follow_disk_advice "$node" || { disk_thaw "$disk"; return 1; }
        disk_thaw "$disk" && recovers && while_down "$node" move_back "$disk" "$data/data-$node/data"
}
while_down() { stop "$1" && "${@:2}" && h1 rm "/run/down/$1" && h1 systemctl start --no-block "$(unit_of "$1")"; } # NODE CMD...
move_back() { h1 sh -c "umount -l $2 && rm -r $2/*" && cp -a "$scratch/disks/$1/." "$(root_of h1)$2"; } # DISK DIRECTORY
follow_disk_advice() { # NODE
        wait_for 60 "the verdict to name the disk" eval "status verdict.message | contains 'data-$1 on h1 does not answer'" || return
        echo "status: $(status verdict)"
        exempt "$1"
        h1 sh -c "$(status verdict.details | cut -d"'" -f2)" || return
        [[ $1 != *-brokers-* ]] || partitions_get three "all(.leader >= 0 and all(.isrs[]; . != ${1##*-}))" true
}

draw_platform_slip() { # sets $step
        pick ch{mod,own}\ {nodes,claims} && step="files $picked"
        draw 20
        pick "$step + comes_back $drawn" "$step + "{"edit queue","verb restart"} "freeze $drawn" && step=$picked
}

take_port() { h1 systemd-run --unit "other-$1" --socket-property "ListenStream=$1" sleep infinity; } # PORT
free_port() { h1 systemctl stop "other-$1.*"; } # PORT

ask_for_new_disk() { # NODE
        remedy annotate kafka my-cluster strimzi.io/delete-pod-and-pvc-
        annotate kafka my-cluster "strimzi.io/delete-pod-and-pvc=$1"
}

# The disk is kept, so that it can return if millrace does not let the node start without it.
unplug() { h1 mkdir -p /var/lib/unplugged && h1 mv "$data/data-$1" "/var/lib/unplugged/$1" && h1 rm "/run/down/$1"; } # NODE
plug_in() {
        local name
        for name in $(h1 ls /var/lib/unplugged 2>/dev/null); do
                h1 systemctl stop millraced || return
                if has_ended "$name" && ! h1 sh -c "ls $data/data-$name/data/*/meta.properties"; then
                        echo "$name gets its disk back"
                        h1 sh -c "systemctl stop $(unit_of "$name") && rm -rf $data/data-$name && mv /var/lib/unplugged/$name $data/data-$name"
                else
                        echo "$name has started with an empty disk"
                        h1 rm -r "/var/lib/unplugged/$name"
                fi || return
                h1 systemctl reset-failed millraced
                h1 systemctl start millraced || return
        done
}

report_nodes() {
        local unit
        section "the units" 40 h1 journalctl -q -t systemd -g my-cluster -n 40
        for unit in $(units); do
                section "$unit" 12 h1 journalctl -q -o cat -n 12 -u "$unit"
        done
}
