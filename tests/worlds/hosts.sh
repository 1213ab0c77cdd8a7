# What the worlds of systemd hosts share. The daemon runs on h1.
. "$(dirname "${BASH_SOURCE[0]}")/../stack/lib.sh"
. "$worlds/verbs.sh"
. "$worlds/h1.sh"

# A shutdown in good order would wait for the nodes.
hosts_remove() { MILLRACE_STACK_PATIENCE=0 host down; }
[ -n "${MILLRACE_KEEP:-}" ] || at_exit hosts_remove

millctl() { ctl "$@"; }
has_heard() { :; }
annotate() { ctl annotate "$@"; }
daemon_log() { h1 journalctl -u millraced --no-pager -o cat; }
metrics() { api /metrics; }
reload_daemon() { h1 systemctl reload millraced; }
# Clients are on the bridge, so they outlive each host.
outside_clients=yes
client() { with_etc "$(root_of h1)/etc/hosts" nsenter "--net=/run/netns/millrace_$MILLRACE_STACK" "$@"; }

kill_daemon() {
        local before
        before=$(property millraced MainPID)
        h1 systemctl kill -s KILL millraced && wait_for 60 "the next daemon" started_anew millraced "$before" &&
                wait_for 60 "its answer" ctl get kafka
}

daemon_clock() {
        local root drop_in=etc/systemd/system/millraced.service.d
        root=$(root_of h1) && ln -sfn -- "$1" "$root/etc/skew" || return
        [ ! -e "$root/$drop_in/skew.conf" ] || return 0
        skew_build "$root/usr/lib/daemon-skew.so" && mkdir -p "$root/$drop_in" &&
                printf '%s\n' '[Service]' 'Environment=LD_PRELOAD=/usr/lib/daemon-skew.so MILLRACE_SKEW=/etc/skew' >"$root/$drop_in/skew.conf" &&
                h1 systemctl daemon-reload && kill_daemon
}

on_each() { for machine in "${machines[@]}"; do on "$machine" "$@" || return; done; } # CMD...
running_units() { # HOST: prints "UNIT PID"
        on "$1" systemctl show -p Id -p MainPID 'kafka@*' 'zookeeper@*' 'connect@*' |
                awk -F= '{value[$1] = $2} value["Id"] && "MainPID" in value {if (value["MainPID"]) print value["Id"], value["MainPID"]; delete value}'
}
processes() { for machine in "${machines[@]}"; do running_units "$machine"; done | sed 's/^[a-z]*@//; s/\.service / /' | sort; }
host_of() { # NODE
        for machine in "${machines[@]}"; do
                [ ! -d "$(root_of "$machine")/etc/millrace/nodes/$1" ] || echo "$machine"
        done | grep .
}
signal_node() { on "$(host_of "$2")" kill -s "$1" "$(processes | awk -v node="$2" '$1 == node {print $2}')"; }
with_pid_of() { on "$(host_of "$1")" env "pid=$(processes | awk -v node="$1" '$1 == node {print $2}')" sh -c "$2"; }
claims() { on_each ls /var/lib/millrace-data; }
in_claim() { on "$(host_of "my-cluster-${1#*my-cluster-}")" sh -c "cd /var/lib/millrace-*/$1/data && $2"; }
node_file() { cat "$(root_of "$(host_of "$1")")/etc/millrace/nodes/$1/$2"; }

# --- for scenarios that only hosts have

outputs() { { "${@:2}" 2>&1 || :; } | contains "$1"; } # TEXT CMD...: whether it fails or not
plan_says() { wait_for 60 "the plan" outputs "$1" ctl plan; } # TEXT
# The file of /etc/millrace is put back when the scenario ends.
configure() { # millraced|hostd LINE...
        local file=/etc/millrace/$1.yaml unit=${1/hostd/millrace-hostd}
        h1 cp -pn "$file" "$file.before" && at_exit "! h1 mv $file.before $file 2>/dev/null || h1 systemctl try-restart $unit"
        printf '%s\n' "${@:2}" >>"$(root_of h1)$file"
        h1 systemctl try-restart "$unit" && wait_for 30 "the daemon" ctl get kafka
}
set_aside_ids() { ctl list set-aside | awk '/my-cluster/ {print $1}' | uniq; }
has_no_data() { prints_nothing h1 ls -A /var/lib/millrace-data; }
purge() { for id in $(set_aside_ids); do ctl delete-data "$id" --yes; done && has_no_data; }
delete() { "$@" | ctl delete --timeout 4m -f -; } # CMD...: deletes what it prints
# It takes less time than a new world.
cluster_down() { must "the cluster is deleted, and its data is purged" eval "delete ${*@Q} && wait_for 30 'the purge' purge"; } # CMD...
