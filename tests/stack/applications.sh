# Applications with a name: Kafka's Java clients, which log in and count their writes. Applications.java runs them all.
# The script defines "res", and "client CMD...", which runs a program of this machine where it reaches the brokers.

applications=$scratch/applications

applications_start() {
        rm -rf "$applications" && mkdir "$applications" && mkfifo "$applications"/{requests,answers} || return
        client sh -c 'echo $$ >"$0" && exec "$@"' "$applications/pid" java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xlog:disable \
                -Dlog4j2.level=OFF -cp "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1/libs/*" "$MILLRACE_REPOSITORY/tests/stack/Applications.java" \
                "$applications" <"$applications/requests" >"$applications/answers" 2>"$applications/log" &
        exec {application_requests}>"$applications/requests" {application_answers}<"$applications/answers"
        at_exit applications_stop
}
applications_stop() { [ ! -e "$applications/pid" ] || { kill "$(<"$applications/pid")" && rm "$applications/pid"; }; }

# It runs in a subshell, which a broken pipe may end.
applications_ask() ( # VERB NAME ARGUMENT...
        echo "$*" >&"$application_requests" && read -r result answer <&"$application_answers" || { cat "$applications/log" && exit 1; }
        echo "$answer"
        [ "$result" = ok ]
)

# --- settings. An application keeps its copy of a Secret, as a real one does

secret_copy() { # SECRET DIRECTORY
        local json key value
        json=$(res get secret "$1" -o json) && mkdir -p "$2" || return
        while read -r key value; do
                base64 -d <<<"$value" >"$2/$key"
        done < <(jq -r '.data | to_entries[] | "\(.key) \(.value)"' <<<"$json")
}
application_set() { printf '%s\n' "${@:2}" >"$applications/$1.properties"; } # NAME PROPERTY...
application_anonymous() { application_set "$1" "bootstrap.servers=$2"; }     # NAME BOOTSTRAP

# The listener has no TLS. A file of properties doubles each backslash.
application_with_password() { # USER BOOTSTRAP
        secret_copy "$1" "$applications/$1" &&
                application_set "$1" "bootstrap.servers=$2" security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 \
                        "sasl.jaas.config=$(sed 's/\\/&&/g' "$applications/$1/sasl.jaas.config")"
}

application_with_certificate() { # USER BOOTSTRAP [CLUSTER]
        local at=$applications/$1
        secret_copy "$1" "$at" && secret_copy "${3:-my-cluster}-cluster-ca-cert" "$at/cluster" &&
                application_set "$1" "bootstrap.servers=$2" security.protocol=SSL ssl.{key,trust}store.type=PEM \
                        "ssl.keystore.location=$at/user.pem" "ssl.truststore.location=$at/cluster/ca.crt"
}

# The KafkaAccess is for a user with a password, on a listener without TLS.
application_with_access() { # KAFKA-ACCESS
        local at=$applications/$1 key
        secret_copy "$1" "$at" || return
        for key in bootstrap.servers security.protocol sasl.mechanism sasl.jaas.config; do
                echo "$key=$(<"$at/$key")"
        done >"$at.properties"
}

# --- logins

# Logs in at each bootstrap address, and asks for the topic. For each it prints accepted, denied (by the ACLs), locked-out or failed.
visits() { applications_ask visit "$1" "$2" "$(sed -n 's/^bootstrap.servers=//p' "$applications/$1.properties")"; } # NAME TOPIC
is_everywhere() { # OUTCOME TOPIC NAME...
        local name outcomes
        for name in "${@:3}"; do
                outcomes=$(visits "$name" "$2") && [ "$(xargs -n 1 <<<"$outcomes" | sort -u)" = "$1" ] || { echo "$name: $outcomes" && return 1; }
        done
}

# --- writes, about three a second for each application

writers_start() { # TOPIC PARTITIONS NAME...
        local name
        for name in "${@:3}"; do
                : >"$applications/$name.writes" && applications_ask write "$name" "$1" "$2" || return
        done
        writers_go_on "${@:3}"
}
accepted() { grep -c accepted "$applications/$1.writes"; } # NAME
accepted_over() { [ "$(accepted "$1")" -gt "$2" ] || { tail -n 3 "$applications/$1.writes" && false; }; } # NAME NUMBER
writers_go_on() { # NAME...
        local name
        for name; do
                wait_for 30 "writes of $name" accepted_over "$name" $(($(accepted "$name") + 6)) || return
        done
}

# It covers the writes since the last call for this application, and prints their counts.
all_writes_passed() { # NAME
        local writes=$applications/$1.writes from=0 stalls=
        [ ! -e "$writes.seen" ] || from=$(<"$writes.seen")
        writers_go_on "$1" 2>/dev/null || stalls=yes
        tail -n "+$((from + 1))" "$writes" >"$writes.new"
        echo $((from + $(wc -l <"$writes.new"))) >"$writes.seen"
        awk -v name="$1" '!count[$3]++ {first[$3] = $1} {last[$3] = $1} $3 != "accepted" {refused = 1}
                END {for (outcome in count) print name ": " count[outcome], outcome, "from", first[outcome], "to", last[outcome]; exit refused}' \
                "$writes.new" && [ -z "$stalls" ]
}
writers_noticed_nothing() { # WHEN NAME...
        local name
        for name in "${@:2}"; do
                check "every write of $name is accepted $1" all_writes_passed "$name" && note "$(<"$scratch/check")"
        done
}
