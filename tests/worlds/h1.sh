# The verbs that look into the host h1: its daemon, its units and clients that run there.

apply_spec() { apply cat "$spec"; }
unit() { echo "kafka@my-cluster-$1.service"; } # POOL-ID
kafka() { echo "kafka@my-cluster-kafka-$1.service"; }
zookeeper() { echo "zookeeper@my-cluster-zookeeper-$1.service"; }
directory() { echo "/etc/millrace/nodes/my-cluster-$1-$2"; } # ROLE NUMBER

setting() { # LINE...: of /etc/millrace/millraced.yaml
        printf '%s\n' "$@" >>"$(root_of h1)/etc/millrace/millraced.yaml"
        h1 systemctl reload-or-restart millraced
}

# --- what the daemon says

api() { h1 curl -sf --unix-socket /run/millrace/api.sock "http://localhost$1"; } # TARGET
own() { api "/apis/millrace.io/v1/namespaces/default/kafkas/${2:-my-cluster}/$1"; } # plan|events|describe [NAME]

# Events are looked for from the last mark on. Their time is in whole seconds.
starts() { count_of '^Started ' h1 journalctl -u "$1" --no-pager -o cat --since "@$mark"; } # UNIT
events() { own events "${1:-my-cluster}" | jq -r --argjson since "${mark%.*}" \
        '.[] | select(.time >= $since) | "\(.type) \(.reason) \(.node): \(.message)"'; }
event_says() { # LINE: type, reason, node and words of an event; * stands for anything
        local line
        while IFS= read -r line; do
                # shellcheck disable=SC2053
                [[ $line != $1 ]] || return 0
        done < <(events "${2:-}")
        echo "no event '$1' in:"
        events "${2:-}"
        return 1
}
tells() { wait_for 180 "the event" event_says "$1" "${2:-}"; }
# Events end with the daemon, the journal stays.
journal_says() { h1 journalctl -u millraced --no-pager -o cat --since "@$mark" | grep -- "$1"; } # REGEX
# A spec change is one event. The journal has the step for each object.
step_logged() { # LINE: * stands for anything
        local line
        while IFS= read -r line; do
                # shellcheck disable=SC2053
                [[ $line != $1 ]] || return 0
        done < <(journal_says .)
        echo "no step '$1' in:"
        journal_says .
        return 1
}

# A second pass plans nothing: after another round nothing was done, nothing failed and nothing is planned.
second_pass() {
        local before
        before="$(metric steps_total) $(metric failures_total)"
        another_pass && unplanned && same "$before" "$(metric steps_total) $(metric failures_total)"
}

settles() { settled "$@" && second_pass; } # [SECONDS [NAME]]

# --- processes

pids() { # UNIT...
        local unit
        for unit; do property "$unit" MainPID; done | tr '\n' ' '
}
# shellcheck disable=SC2046 # a list of units
all_pids() { pids $(units); }
units() { h1 systemctl list-units --plain --no-legend 'kafka@*' 'zookeeper@*' | cut -d' ' -f1 | sort; }
no_units() { prints_nothing units; }
kept_running() { same "$1" "$(all_pids)"; } # PIDS
started_anew() { [ "$(property "$1" MainPID)" != "$2" ] && [ "$(property "$1" ActiveState)" = active ]; } # UNIT PID
state_of() { property "$1" ActiveState; }
is_state() { same "$2" "$(state_of "$1")"; } # UNIT STATE
is_down() { differs active "$(state_of "$1")"; } # UNIT
# Limits as the kernel has them, under cgroup v1 or v2: bytes, and processors with two digits.
cgroup_file() { # UNIT CONTROLLER V1-FILE V2-FILE
        local path
        path=$(h1 sed -n "s/^[0-9]*:\([^:]*,\)*$2\(,[^:]*\)*://p" "/proc/$(property "$1" MainPID)/cgroup")
        h1 sh -c "cat /sys/fs/cgroup/$2$path/$3 2>/dev/null || cat /sys/fs/cgroup$(property "$1" ControlGroup)/$4"
}
memory_limit() { cgroup_file "$1" memory memory.limit_in_bytes memory.max; } # UNIT
processors() { # UNIT
        local text
        text=$(cgroup_file "$1" cpu cpu.cfs_quota_us cpu.max)
        case $text in
        *' '*) awk '{printf "%.2f", $1 / $2}' <<<"$text" ;;
        *) awk -v quota="$text" '{printf "%.2f", quota / $1}' <<<"$(cgroup_file "$1" cpu cpu.cfs_period_us cpu.max)" ;;
        esac
}
command_line() { h1 cat "/proc/$(property "$1" MainPID)/cmdline" | tr '\0' '\n'; }

# --- clients; files of the user are in /root/USER

secret_files() { # USER: user.crt, user.key and the cluster's ca.crt, as one would fetch them
        h1 rm -rf "/root/$1"
        h1 sh -c "umask 077 && millctl secret get $1 -o /root/$1 && millctl secret get ${2:-my-cluster}-cluster-ca-cert -o /root/$1" >/dev/null
}
tls_options() { # USER
        echo "-X security.protocol=ssl -X ssl.ca.location=/root/$1/ca.crt" \
                "-X ssl.certificate.location=/root/$1/user.crt -X ssl.key.location=/root/$1/user.key"
}
# 100 messages there and back; OPTIONS are kcat's.
passes() { # BOOTSTRAP TOPIC OPTIONS...
        local bootstrap=$1 topic=$2 text
        shift 2
        text=m$RANDOM
        h1 sh -c "seq -f '$text-%g' 100 | kcat -P -b $bootstrap -t $topic -X acks=all -X message.timeout.ms=60000 $*" &&
                wait_for 60 "100 messages in $topic" passed "$bootstrap" "$topic" "$text" "$@"
}
passed() {
        local bootstrap=$1 topic=$2 text=$3
        shift 3
        same 100 "$(h1 sh -c "kcat -C -q -e -o beginning -b $bootstrap -t $topic $* | grep -c '^$text-'")"
}
broker_count() { # BOOTSTRAP OPTIONS...
        local bootstrap=$1
        shift
        h1 sh -c "kcat -L -J -m 20 -b $bootstrap $*" | jq '.brokers | length'
}

# Java's own tools, over the listener that needs no credentials unless SETTINGS, a file on the host, says otherwise.
java_tool() { # CLASS ARGUMENT...
        h1 java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-XX:SharedArchiveFile=/var/lib/millrace-dist/archives/kafka-$release.jsa" -Xlog:cds=off -Xlog:class+path=off \
                -cp "$MILLRACE_TEST_CACHE/dist/kafka-$release/libs/*" "$@"
}
