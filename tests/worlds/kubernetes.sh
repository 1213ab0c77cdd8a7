# What the worlds with an API server share. The daemon is a process with a kubeconfig.
# server_up starts the script again in a network of its own. Whatever downloads after it needs `downloading`.
. "$(dirname "${BASH_SOURCE[0]}")/../stack/lib.sh"
. "$worlds/verbs.sh"
. "$worlds/objects.sh"

kube=$MILLRACE_REPOSITORY/tests/stack/kube
directory=/run/millrace-kube/$MILLRACE_STACK
crds=$MILLRACE_REPOSITORY/packaging/kubernetes/crds
export MILLRACE_PLUGINS=$MILLRACE_BUILD MILLRACE_LOG_FORMAT=json

millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/api.sock" "$@"; }
res() { kubectl "$@"; }

third_party_crds() { downloading "$kube/types" "$@"; } # GROUP...

server_prepare() {
        own_network
        set_up kubectl downloading "$kube/../programs"
        set_up Kubernetes downloading "$kube/../programs" "${MILLRACE_KUBERNETES:-}"
}

server_up() {
        server_prepare
        at_exit 'daemon_kill; "$kube/kube" down "$MILLRACE_STACK"'
        set_up "the API server" "$kube/kube" up "$MILLRACE_STACK"
        eval "$("$kube/kube" env "$MILLRACE_STACK")"
        server=$(kubectl config view -o 'jsonpath={.clusters[0].cluster.server}')
}

# One request; the body of a POST or PUT from stdin. What the server refuses is printed, and is a failure.
api() { # METHOD PATH
        local pki=$directory/pki body=()
        [[ $1 != P* ]] || body=(-H "Content-Type: application/json" --data-binary @-)
        curl -sS --fail-with-body -X "$1" --cacert "$pki/ca.crt" --cert "$pki/admin.crt" --key "$pki/admin.key" \
                "${body[@]}" "$server$2"
}

established() { # CRD-FILE...
        kubectl apply --server-side "${@/#/--filename=}" && wait_for 30 "the CRDs" kubectl wait --for=condition=Established "${@/#/--filename=}"
}

annotate() { kubectl annotate --overwrite "$@"; }
daemon_entries() { cat "$scratch/log"; } # as JSON
daemon_log() { daemon_entries | jq -rR 'fromjson? | .MESSAGE'; }
metrics() { curl -sf --unix-socket "$scratch/api.sock" http://localhost/metrics; }
settles() { settled "$@"; }
claims() { kubectl get pvc -o name | cut -d/ -f2; }
crds_install() { established "$crds"; }

# The user "daemon" gets the rights of an installation for all namespaces. $scratch/rights has the roles, and
# $directory/daemon.conf is the user's kubeconfig.
grant_installed_rights() {
        local role
        "$kube/kube" certificate "$MILLRACE_STACK" daemon /CN=daemon &&
                kubectl kustomize "$MILLRACE_REPOSITORY/packaging/kubernetes/cluster-wide" | kubectl create -f - --dry-run=client -o json |
                jq -s '{apiVersion: "v1", kind: "List", items: map(.items[]?, . | select(.kind == "ClusterRole"))}' >"$scratch/rights" &&
                kubectl apply -f "$scratch/rights" || return
        for role in "" -adoption -machines; do
                kubectl create clusterrolebinding "daemon$role" "--clusterrole=millrace$role" --user=daemon || return
        done
}

# --- the daemon

# A script may set $platform, and daemon_state=:memory: as a pod has it.
daemon_config() { # KUBECONFIG [MORE-OF-PLATFORM-CONFIG]
        mkdir -p "$scratch/resources.d"
        printf '%s\n' "platform: ${platform:-kubernetes}" "platform_config: {kubeconfig: $1${2:+, $2}}" "resources: $scratch/resources.d" \
                "socket: $scratch/api.sock" "state: '${daemon_state:-$scratch/state.db}'" >"$scratch/millraced.yaml"
}

daemon_up() {
        local skew=() dns=()
        [ ! -e "$scratch/skew.so" ] || skew=("LD_PRELOAD=$scratch/skew.so" "MILLRACE_SKEW=$scratch/skew")
        # As in a pod, it asks the cluster's DNS.
        [ ! -e "$scratch/resolv.conf" ] ||
                dns=(unshare --mount --propagation slave sh -c 'mount --bind "$0" /etc/resolv.conf && exec "$@"' "$scratch/resolv.conf")
        rm -f "$scratch/api.sock"
        daemon_run "${dns[@]}" env "${skew[@]}" "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml"
        wait_for 60 "the daemon" test -S "$scratch/api.sock" -a -s "$scratch/daemon.pid"
}
# Its id is in a file, because a scenario may start a daemon that the next one kills.
daemon_run() { # CMD...
        rm -f "$scratch"/daemon.{pid,status}
        ({
                # An interrupted script still waits for the status.
                trap : TERM
                "$@" &
                echo $! >"$scratch/daemon.pid"
                wait $! 2>/dev/null
                echo $? >"$scratch/daemon.status"
        } >>"$scratch/log" 2>&1 </dev/null &)
}
daemon_pid() { cat "$scratch/daemon.pid"; }
daemon_status() { wait_for 30 "the daemon's end" test -s "$scratch/daemon.status" && rm "$scratch/daemon.pid" && cat "$scratch/daemon.status"; }
daemon_signal() { [ ! -e "$scratch/daemon.pid" ] || { kill -s "$1" "$(daemon_pid)" 2>/dev/null; daemon_status; }; } # SIGNAL: prints the exit status
daemon_down() { [ ! -e "$scratch/daemon.pid" ] || same 0 "$(daemon_signal TERM)"; }
# The state goes with it, as with a pod.
daemon_kill() { daemon_signal KILL >/dev/null && rm -f "$scratch"/state.db*; }

kill_daemon() { daemon_kill && daemon_up && wait_for 60 "its answer" millctl get kafka; }
daemon_clock() {
        [ -e "$scratch/skew.so" ] || { ln -sfn 0 "$scratch/skew" && skew_build "$scratch/skew.so" && kill_daemon; } || return
        ln -sfn -- "$1" "$scratch/skew"
}

reload_daemon() { kill -HUP "$(daemon_pid)"; }

# kubectl returns before the daemon has heard of a change.
generations() { "$1" get kafka,kafkanodepool -o json | jq -c '[.items[] | [.kind, .metadata.name, .metadata.generation]] | sort'; } # TOOL
has_heard() { same "$(generations kubectl)" "$(generations millctl)"; }

# What it has carried out since the last time this was asked.
step_entry='"MILLRACE_STATION": "apply"'
steps() { count_of "$step_entry" recent_log; }
forget_steps() { told=$(wc -l <>"$scratch/log"); }
recent_log() { tail -n "+$((${told:-0} + 1))" "$scratch/log"; }
is_logged() { recent_log | contains "$1"; } # TEXT
no_step_failed_but() { lacks -P "^(?!.*($1)).*a step failed" -- "${@:2}"; } # REGEX CMD...: it prints the log
