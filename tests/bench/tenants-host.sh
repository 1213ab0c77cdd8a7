#!/bin/bash
# (u) N topics and N users from files, for a cluster of one node on this host. Half of the users have certificates and half have
# passwords. No API server takes part, and the daemon's state is on disk. The daemon and the reference each have a fresh
# cluster. The second argument gives the seconds of idleness.
. "$(dirname "$0")/lib.sh"

n=${1:-10000} half=$((${1:-10000} / 2)) idle=${2:-600}
per_file=1000 node=kafka@many-both-0

# Only the benchmark's own client uses the plain listener.
cluster() { # ENTITY-OPERATOR
        cat <<-YAML
		apiVersion: kafka.strimzi.io/v1
		kind: KafkaNodePool
		metadata: {name: both, labels: {strimzi.io/cluster: many}}
		spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}, jvmOptions: {-Xmx: 1g}}
		---
		apiVersion: kafka.strimzi.io/v1
		kind: Kafka
		metadata: {name: many}
		spec:
		  entityOperator: $1
		  kafka:
		    version: 3.9.1
		    authorization: {type: simple, superUsers: [ANONYMOUS]}
		    listeners:
		      - {name: plain, port: 9092, type: internal, tls: false}
		      - {name: scram, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}
		    config: {log.index.size.max.bytes: 4096}
	YAML
}

load() { "$bench/tenants-load" "$@"; }
has_settled() { [ "$(metric millrace_resources_settled)" = "$1" ]; } # RESOURCES
is_empty() { [ "$(metric millrace_resources)" = "$others" ]; }
pid_of() { systemctl show -P MainPID "${1:-millraced}"; } # [UNIT]
resident() { awk '/^VmRSS/ {printf "%.2f", $2 / 1024}' "/proc/$(pid_of)/status"; } # MiB
cpu() { awk -v tick="$(getconf CLK_TCK)" '{print ($14 + $15) / tick}' "/proc/$(pid_of "$@")/stat"; } # [UNIT]: seconds
version() { api http://localhost/apis/kafka.strimzi.io/v1/namespaces/default/kafkas | jq -r .metadata.resourceVersion; }

# Sets $plain to the address of the plain listener.
begin() { # ENTITY-OPERATOR
        cluster "$1" | place many.yaml >/dev/null
        until_true 30 millctl get kafka many >/dev/null 2>&1 && millctl wait kafka/many --timeout=5m >/dev/null || die "the cluster does not come up"
        until_true 60 has_settled "$(metric millrace_resources)" || die "the cluster does not settle"
        plain=$(millctl get kafka many -o json | jq -r '.status.listeners[] | select(.name == "plain").bootstrapServers')
}

# The cluster goes first, so the deletion of its topics and users needs no confirmation.
end() {
        take_down many
        rm -f "$resources"/{topic,tls,scram}-*.yaml
        local plural
        for plural in kafkatopics kafkausers; do
                millctl get "$plural" 2>/dev/null | grep -o '^[a-z]*-late-[0-9]*' | xargs -r -I{} curl -sf -o /dev/null -X DELETE \
                        --unix-socket /run/millrace/api.sock "http://localhost/apis/kafka.strimzi.io/v1/namespaces/default/$plural/{}"
        done
        until_true 300 is_empty || die "the topics and users are not removed"
}

# Sets $took to the seconds from the first file until all have settled. The first resource has a file of its own.
add() { # topic|tls|scram NUMBER
        local from to spent by_node expected=$(($(metric millrace_resources_settled) + $2))
        mkdir -p "$resources/.new"
        for ((from = 0, to = 1; from < $2; from = to, to += per_file)); do
                load - print "$1" "$from" $((to < $2 ? to : $2)) many >"$resources/.new/$1-$from.yaml"
        done
        spent=$(cpu) by_node=$(cpu "$node")
        took=$(load "$resources" settle "$expected" "$resources"/.new/*) || die "the resources do not settle"
        note "$2 of $1 took $took s; CPU: the daemon $(difference "$spent" "$(cpu)") s, Kafka $(difference "$by_node" "$(cpu "$node")") s"
        rmdir "$resources/.new"
}

# Sets $topics_took.
topics() { # N
        add topic "$1"
        topics_took=$took
        told "(u) topics a second, $1" "$(rate "$1" "$took")" ""
}

# Sets $reference. Without an entityOperator the daemon imports none of these topics.
by_plain_requests() { # N
        local created written
        begin null
        read -r created written < <(load "$work" raw-host "$1" "$plain" <"$work/topic.json") || die "plain requests fail"
        rm -f "$work"/raw-*.db*
        note "CreateTopics for $1 took $created s, the statuses $written s"
        reference=$(difference "-$created" "$written")
        end
}

compare_topics() { figure_against "(u) $1 topics to Ready" "$topics_took" s "$reference" 1.5 0; } # N

users() {
        add scram $half
        told "(u) SCRAM users a second" "$(rate $half "$took")" ""
        add tls $half
        told "(u) users with EC keys a second, $half" "$(rate $half "$took")" ""
}

one_change() {
        load "$resources" change-host 21 "$plain" >"$work/changes" || die "no change reaches Kafka"
        told "(u) one change among $n until visible" "$(cut -d' ' -f1 "$work/changes" | median)" ms
        told "(u) the same without Kafka's own time" "$(awk '{print $1 - $2}' "$work/changes" | median)" ms
}

# Every write to the store raises its version.
restart() {
        local before=$(version)
        took=$(load - restart "$(metric millrace_resources)") || die "the resources do not settle after a restart"
        figure "(u) start beside $((2 * n)) to all settled" "$took" s 15
        told "(u) its CPU" "$(cpu)" s
        sleep 5
        figure "(u) its writes, to the store and to Kafka" $(($(version) - before + $(metric millrace_steps_total))) "" 0
}

# From the moment when systemd calls the daemon started until all have settled, a user creates and changes topics and users.
busy_restart() {
        load - restart-busy "$(metric millrace_resources)" >"$work/waits" || die "a user's work does not end after a restart"
        note "what, when after the restart, and how long: $(paste -sd , "$work/waits")"
        figure "(u) a user's wait after a start, median" "$(cut -d' ' -f3 "$work/waits" | median)" s 2
        figure "(u) a user's wait after a start, longest" "$(cut -d' ' -f3 "$work/waits" | sort -g | tail -n 1)" s 2
}

# The log shows the cause of any write.
rest() {
        local since=$EPOCHSECONDS spent=$(cpu) before=$(($(version) + $(metric millrace_steps_total)))
        sleep "$idle"
        figure "(u) CPU, idle for $idle s" "$(rate "$(difference "$spent" "$(cpu)")" "$(rate "$idle" 100)")" % 1
        figure "(u) writes, idle" $(($(version) + $(metric millrace_steps_total) - before)) "" 0
        journalctl -q -u millraced -o cat -n 5 --since "@$since" | sed 's/^/# /' >&2
        figure "(u) resident memory, idle" "$(resident)" MiB 200
}

both='{topicOperator: {}, userOperator: {}}'
others=$(metric millrace_resources)

# The reference writes copies of a real status.
begin "$both"
add topic 1
api http://localhost/apis/kafka.strimzi.io/v1/namespaces/default/kafkatopics/topic-0 >"$work/topic.json"
end

by_plain_requests "$n"
begin "$both"
# Users come before topics, whose logs keep the broker busy long after it has accepted them.
users
topics "$n"
compare_topics "$n"
# The first change waits until the broker has made all logs. The restart would otherwise measure that.
one_change
figure "(u) resident memory, $n topics and $n users" "$(resident)" MiB 200
restart
[ "$idle" = 0 ] || rest
busy_restart
end
