# The verbs that are the same in each world. They build on these, which each world defines:
#
#   world_up                   builds the world anew, with a running daemon and no cluster
#   millctl ARGUMENT...        talks to the daemon
#   res ARGUMENT...            get, apply, scale, wait or delete by the user's own tool: millctl or kubectl
#   annotate KIND NAME K=V|K-  sets, changes or removes an annotation
#   has_heard                  the daemon has the resources as the user's tool shows them
#   settles                    as settled. On hosts, another pass must then do nothing
#   kill_daemon                returns when the next daemon answers. On Kubernetes, that one has no state
#   reload_daemon              sends it SIGHUP
#   daemon_clock SECONDS       puts only the daemon's clock so far ahead, or back if negative. The first call restarts the daemon
#   daemon_log                 prints what the daemons have logged
#   metrics                    prints the daemon's metrics
#   client CMD...              runs a program of this machine where it reaches the nodes by their names
#   processes                  prints "NODE ID" for each running node. A restart changes the id
#   signal_node SIGNAL NODE    KILL crashes it, and STOP freezes it
#   with_pid_of NODE COMMAND   runs a shell command on its machine, with its process id in $pid
#   claims                     prints the names of the claims
#   in_claim CLAIM COMMAND     runs a shell command in the claim's directory
#   node_file NODE FILE        prints a file of the node's configuration

poll_pauses=(.5 1)
# tests/worlds/run sets these. A script may set KAFKA_VERSION, MILLRACE_VERSIONS and quorum before it sources its world.
release=${KAFKA_VERSION:-4.3.1} quorum=${quorum:-kraft} scenario=${scenario:-$MILLRACE_STACK}
export MILLRACE_VERSIONS=${MILLRACE_VERSIONS:-$release}

on_hosts() { [ -n "${machines:-}" ]; }
has_zookeeper() { [ "$quorum" = zookeeper ]; }
explain() { millctl describe kafka my-cluster; processes; daemon_log | tail -n 15; }
skew_build() { ${CC:-cc} -shared -fPIC -O2 -D_GNU_SOURCE -o "$1" "$MILLRACE_REPOSITORY/tests/stack/skew.c"; } # FILE

metric() { metrics | awk -v name="millrace_$1" '$1 == name {print $2; found = 1} END {exit !found}'; } # NAME
has_passed_since() { [ "$(metric rounds_total)" -gt "$1" ]; } # ROUNDS
# The daemon goes through all its resources once more. A check that it does not do something comes after this.
another_pass() {
        local rounds
        rounds=$(metric rounds_total) && reload_daemon && wait_for 30 "another pass" has_passed_since "$rounds"
}

# --- resources

resource() { # KIND NAME SPEC [ANNOTATIONS]
        local version=v1
        ! has_zookeeper || version=v1beta2
        printf '%s\n' --- "apiVersion: kafka.strimzi.io/$version" "kind: $1" \
                "metadata: {name: $2, labels: {strimzi.io/cluster: my-cluster}, annotations: {${4:-}}}" "spec: {$3}"
}

# The daemon's view, which is cheaper to poll than kubectl's.
field() { millctl get "$1" -o json | jq -cr "$2"; } # KIND/NAME FILTER
is() { same "$3" "$(field "$1" "$2")"; }            # KIND/NAME FILTER VALUE
becomes() { wait_for "${4:-60}" "$2 of $1 to be $3" is "${@:1:3}"; } # KIND/NAME FILTER VALUE [SECONDS]
status() { field kafka/my-cluster ".status.$1"; }   # PATH
status_is() { is kafka/my-cluster ".status.$1" "$2"; }                # PATH VALUE
status_becomes() { becomes kafka/my-cluster ".status.$1" "${@:2}"; }  # PATH VALUE [SECONDS]
verdict_is() { status 'verdict | "\(.state): \(.message); \(.details // "")"' | contains "$1"; } # TEXT
verdict_becomes() { local from=$SECONDS && wait_for 150 "the verdict" verdict_is "$1" && echo "the verdict took $((SECONDS - from)) s"; } # TEXT
condition() { # TYPE [NAME]: prints "STATUS REASON: MESSAGE" of each condition of this type
        field "kafka/${2:-my-cluster}" ".status.conditions[]? | select(.type == \"$1\")"' | "\(.status) \(.reason): \(.message)"'
}
warning() { condition Warning "${2:-}" | contains "$1"; }                             # TEXT [NAME]
lacks_warning() { condition Warning "${2:-}" | prints_nothing matching -F -- "$1"; } # TEXT [NAME]
warns() { wait_for 60 "the warning" warning "$@"; }                                   # TEXT [NAME]

plans() { millctl plan | sed '/^#/d; /^$/d; /^waits  /d; /^warning  /d; /^loss  /d; /^Nothing to do\( now\)\?\.$/d'; }
unplanned() { prints_nothing plans; }
is_ready() { # [NAME]
        is "kafka/${1:-my-cluster}" '.status.observedGeneration == .metadata.generation and
                ([.status.conditions[]? | select(.status == "True").type] | index("Ready") and (index("Reconciling") | not))' true
}
is_settled() { is_ready "${1:-}" && has_heard && unplanned; } # [NAME]
calm() { check "$1, and a second pass plans nothing" settles; } # WHAT
settled() { wait_for "${1:-300}" "${2:-my-cluster} to be ready with nothing left to do" is_settled "${2:-my-cluster}"; } # [SECONDS [NAME]]
settle() { "$@" && settled 300; } # CMD...
preview_has() { "${@:2}" | millctl plan -f - | contains "$1"; }
# A preview lacks the sizes while a broker answers too slowly.
previews() { wait_for 60 "the preview" preview_has "$@"; } # TEXT CMD...

is_resource_ready() { # KIND/NAME
        is "$1" '.status.observedGeneration == .metadata.generation and any(.status.conditions[]?; .type == "Ready" and .status == "True")' true
}
topic() { # NAME PARTITIONS REPLICAS [OPTIONS]
        apply resource KafkaTopic "$1" "partitions: $2, replicas: $3, config: {${4:-}}"
}
new_topic() { topic "$@" && wait_for 60 "the topic $1" is_resource_ready "kafkatopic/$1"; } # as topic
delete_topics() { annotate kafkatopic "$@" millrace.io/confirm-deletion=true && res delete kafkatopic "$@" --timeout 240s; } # NAME...
throttle() { annotate kafka my-cluster "millrace.io/replication-throttle=$1"; } # RATE

# --- nodes

nodes() { processes | cut -d' ' -f1; }
processes_of() { processes | grep -E "^my-cluster-($1) "; } # REGEX, such as kafka-[0-2]
has_restarted() { # PROCESSES: each of these nodes runs with another id
        local now
        now=$(processes) && [ -n "$1" ] && same "$(cut -d' ' -f1 <<<"$1")" "$(join <(echo "$1") <(echo "$now") | awk '$2 != $3 {print $1}')"
}
still_run() { [ -n "$1" ] && same "$1" "$(processes | grep -xF "$1")"; } # PROCESSES

. "$worlds/clusters.sh"
. "$worlds/clients.sh"
