#!/bin/bash
# The files of tests/specs, byte for byte those that run in pods (tests/cluster/pods*.sh), on a host: each becomes ready,
# and a client sends messages over every listener, with what that listener asks for.
. "$(dirname "$0")/../worlds/one-host.sh"

cluster() { ctl get kafka my-cluster -o json | jq -r "$1"; } # JQ
bootstrap() { cluster ".status.listeners[] | select(.name == \"$1\").bootstrapServers"; } # LISTENER
password() { ctl wait kafkauser/ann >&2 && ctl get secret ann -o json | jq -r '.data.password | @base64d'; }
options() { # LISTENER
        case $(cluster ".spec.kafka.listeners[] | select(.name == \"$1\") | \"\(.tls) \(.authentication.type)\"") in
        "true tls") tls_options my-user ;;
        "true null") echo "-X security.protocol=ssl -X ssl.ca.location=/root/ca/ca.crt" ;;
        "false null") ;;
        esac
}
listener_passes() { # LISTENER
        if [ "$1" = scram ]; then
                scram_passes java_tool "$(bootstrap scram)" words /root/ca/ca.crt ann "$(password)"
        else
                passes "$(bootstrap "$1")" demo "$(options "$1")"
        fi
}

test_file() { # VERSION NODES
        local name from listener
        KAFKA_VERSION=$1
        name=$(basename "$spec" .yaml)
        from=$(seconds)
        check "$name is applied" ctl apply -f - <"$spec"
        calm "$name: the cluster becomes ready"
        note "$name: ready after $(since "$from") s"
        check "$name: the expected number of nodes runs" same "$2" "$(units | wc -l)"
        h1 sh -c "rm -rf /root/ca && umask 077 && millctl secret get my-cluster-cluster-ca-cert -o /root/ca" >/dev/null
        ! grep -q 'name: my-user' "$spec" || check "$name: a client has its certificate" secret_files my-user
        for listener in $(cluster '.spec.kafka.listeners[].name'); do
                check "$name: messages pass over $listener" listener_passes "$listener"
        done
        deleted_soon "$name"
        # What it keeps would keep another cluster of this name from beginning.
        h1 sh -c "rm -rf /var/lib/millrace-data/*"
}

world_up
for spec in "$MILLRACE_REPOSITORY"/tests/specs/*.yaml; do
        case $spec in
        */zookeeper.yaml) test_file 3.9.1 6 ;;
        */kraft-one.yaml) test_file 4.3.1 1 ;;
        */kraft-combined.yaml) test_file 4.3.1 3 ;;
        *) test_file 4.3.1 6 ;;
        esac
done
