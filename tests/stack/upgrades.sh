# An upgrade of millrace under two running clusters, for the worlds one-host and installed. The script defines these:
#
#   earlier_up     builds the world with the release in $earlier
#   upgrade        installs this version over it
#   upgraded       more checks, or nothing
. "$worlds/../stack/applications.sh"
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/workers.sh"

# Sets $earlier to the folder of that release.
earlier_build() { # [COMMIT]
        earlier=$("$worlds/../stack/earlier" "$@" 2>"$scratch/earlier")
        case $? in
        0) ;;
        77) echo "ok - an earlier release # SKIP it needs a full clone" && exit 0 ;;
        *) bail "the earlier release does not build: $(tail -n 20 "$scratch/earlier")" ;;
        esac
}
version_of() { sed -n "s/^  version: '\(.*\)',/\1/p" "$1/meson.build" | head -n 1; } # SOURCES
is_at_least() { printf '%s\n' "$1" "$(version_of "$earlier")" | sort -CV; }            # VERSION: of the earlier release
has_applications() { is_at_least 0.7; }
has_workers() { is_at_least 0.9; }

earlier_on_hosts() { MILLRACE_PACKAGE=$(echo "$earlier"/build/packages/millrace_*.deb) "$@"; } # CMD...: it makes hosts
upgrade_host() {
        cp "${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")}" "$(root_of h1)/var/tmp/this.deb" &&
                h1 dpkg --force-confold -i /var/tmp/this.deb
}

# --- the clusters

# A filter for the file of a cluster. It turns ACLs on, and adds a listener for passwords.
with_logins() { # PORT
        has_applications || { cat && return; }
        sed "s/^    listeners:/    authorization: {type: simple, superUsers: [ANONYMOUS]}\n&\n    - {name: scram, port: $1, type: internal, tls: false, \
authentication: {type: scram-sha-512}}/"
}

# my-cluster has ZooKeeper. "other" has no version, a separate controller, and an option for brokers that 0.1 also gave to controllers.
both_clusters() {
        local specs=$MILLRACE_REPOSITORY/tests/specs each='    - {name: each, port: 19094, type: cluster-ip, tls: false}\n'
        ! on_hosts || each=
        sed -E -e 's/(replicas|factor|isr): [23]/\1: 1/; s/10Gi/1Gi/' \
                -e '/^  zookeeper:/,/^[^ ]/{/jvmOptions:/d; s/^    storage:/    resources: {limits: {memory: 1Gi}}\n&/}' "$specs/zookeeper.yaml" |
                with_logins 9095
        echo ---
        sed -E -e 's/(replicas|factor): [23]/\1: 1/; s/my-cluster/other/; s/my-user/other-user/; s/909([23])/1909\1/; /^    version:/d' \
                -e "s/^    config:/$each&\n      group.initial.rebalance.delay.ms: 0/" "$specs/kraft-dedicated.yaml" | with_logins 19095
}

application_resources() { # CLUSTER
        local head="apiVersion: kafka.strimzi.io/v1, metadata: {labels: {strimzi.io/cluster: $1}, name:"
        local rules="authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Write]}]}"
        printf -- '---\n%s\n' \
                "{kind: KafkaTopic, $head $1-orders}, spec: {topicName: orders, partitions: 3, config: {retention.ms: 2592000000}}}" \
                "{kind: KafkaUser, $head $1-shop}, spec: {authentication: {type: scram-sha-512}, $rules}}" \
                "{kind: KafkaUser, $head $1-till}, spec: {authentication: {type: tls}, $rules}}" \
                "{kind: KafkaUser, $head $1-guest}, spec: {authentication: {type: scram-sha-512}}}" \
                "{kind: KafkaAccess, apiVersion: access.strimzi.io/v1alpha1, metadata: {name: $1-web}, spec: {kafka: {name: $1},
                        user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: $1-shop}}}"
}
all_application_resources() { application_resources my-cluster && application_resources other; }
application_resources_are_ready() {
        res wait kafkatopic/{my-cluster,other}-orders kafkauser/{my-cluster,other}-{shop,till,guest} kafkaaccess/{my-cluster,other}-web \
                --for condition=Ready --timeout 240s
}
listener_of() { field "kafka/$1" ".status.listeners[] | select(.name | test(\"$2\")).bootstrapServers" | grep .; } # CLUSTER REGEX
applications_of() { # CLUSTER
        application_with_access "$1-web" && application_with_certificate "$1-till" "$(listener_of "$1" tls)" "$1" &&
                application_with_password "$1-guest" "$(listener_of "$1" scram)" &&
                wait_for 30 "the logins" is_everywhere accepted orders "$1"-{web,till} && writers_start orders 3 "$1"-{web,till}
}

# --- a worker and a bridge

# In 0.9, no pod starts with a password for JMX.
workers_of_other() {
        local jmx=
        ! on_hosts || { bridge_install >&2 && jmx=", jmxOptions: {authentication: {type: password}}"; }
        object KafkaConnect c "spec: {version: 4.3.1, replicas: 1, bootstrapServers: 'other-kafka-bootstrap:19092', $heap, $(group c), config: {$light, db.password: words}
                $jmx}" | sed 's/jvmOptions: {/&javaSystemProperties: [{name: db.password, value: words}], /'
        object KafkaBridge b "spec: {bootstrapServers: 'other-kafka-bootstrap:19095', $heap, http: {port: 8090},
                authentication: {type: scram-sha-512, username: other-shop, passwordSecret: {secretName: other-shop, password: password}}}"
}
workers_are_ready() { settles_as kafkaconnect/c && settles_as kafkabridge/b; }
bridge_serves() { says orders "$(on_hosts && echo h1 || echo client)" curl -sSf -m 20 "$(field kafkabridge/b .status.url)/topics"; }
check_workers() {
        check "the worker and the bridge are ready" workers_are_ready
        check "the bridge still serves its client" bridge_serves
        check "the worker gets the advice to read only committed messages" gets kafkaconnect/c 'any(.status.conditions[]; .message // "" | test("read_committed"))'
        ! on_hosts || check "the worker's JMX port still admits other machines" client timeout 10 bash -c ': >/dev/tcp/h1/9999'
        on_hosts || check "the bridge gets no NetworkPolicy" is_absent kubectl get networkpolicy b-bridge
        if on_hosts; then
                local old=$(processes | grep ^c-connect)
                must "the worker restarts" eval 'millctl restart c-connect-0 && wait_for 120 "the restart" has_restarted "$old" && workers_are_ready'
                check "its password has left the command line" lacks words -- h1 cat "/proc/$(property connect@c-connect-0 MainPID)/cmdline"
                check "Java reads the file with the password" says java.options h1 cat "/proc/$(property connect@c-connect-0 MainPID)/cmdline"
        fi
        must "the worker and the bridge are deleted" res delete kafkaconnect/c kafkabridge/b
}

# --- what must stay

in_both() { # CMD...: with $bootstrap of each cluster
        local name bootstrap
        for name in my-cluster other; do bootstrap=$(listener_of $name plain) && "$@" || return; done
}
send_messages() { seq 100 | kcat -P -t kept -X acks=all -X message.timeout.ms=120000; }
are_managed_by() { # SOURCES
        local name
        for name in my-cluster other; do
                is_ready $name && is kafka/$name .status.operatorLastSuccessfulVersion "$(version_of "$1")" || return
        done
        unplanned
}
cluster_facts() { field kafka/my-cluster '.status | .clusterId, .kafkaVersion' && field kafka/other '.status | .clusterId, .kafkaVersion'; }
# The first releases showed a Secret on a host only as files.
secret_of() { # NAME
        on_hosts || { kubectl get secret "$1" -o json | jq -ceS .data && return; }
        h1 sh -ec 'rm -rf /root/secret; millctl secret get "$0" -o /root/secret >/dev/null; cd /root/secret; grep -ar ^ . | sort' "$1"
}
credentials() {
        local name names=({my-cluster,other}-{cluster,clients}-ca-cert {my,other}-user)
        ! has_applications || names+=({my-cluster,other}-{shop,till,guest,web})
        for name in "${names[@]}"; do secret_of "$name" >"$scratch/secret" && echo "$name $(sha256sum <"$scratch/secret")" || return; done
}

upgrade_from() { # [COMMIT]
        local before facts issued
        earlier_build "$@"
        check_prefix="from $(version_of "$earlier")${1:+ ($1)}: "
        earlier_up
        must "two clusters are applied" apply both_clusters
        must "both clusters become ready" wait_for 150 "the clusters" are_managed_by "$earlier"
        must "both clusters take messages" in_both send_messages
        if has_applications; then
                must "topics, users and KafkaAccess resources become ready" eval 'apply all_application_resources && application_resources_are_ready'
                must "applications write" eval 'applications_start && applications_of my-cluster && applications_of other'
        fi
        ! has_workers || must "a worker and a bridge run" eval 'apply workers_of_other && workers_are_ready && bridge_serves'
        before=$(processes) facts=$(cluster_facts) issued=$(credentials)

        must "this version is installed" upgrade
        must "this version takes over both clusters" wait_for 60 "the clusters" are_managed_by "$MILLRACE_REPOSITORY"
        check "the upgrade restarts no node" still_run "$before"
        check "each cluster keeps its id and its release of Kafka" same "$facts" "$(cluster_facts)"
        check "the upgrade changes no CA and no user's Secret" same "$issued" "$(credentials)"
        check "the messages are still there" in_both holds kept 100
        [ "$(field kafka/other .status.kafkaVersion)" = 4.3.2 ] || check "a warning names the release with the security fixes" warning "upgrade to 4.3.2" other
        upgraded
        check "the new daemon is killed" kill_daemon
        check "the next daemon has nothing to do" wait_for 60 "the clusters" are_managed_by "$MILLRACE_REPOSITORY"
        check "the next daemon restarts no node" still_run "$before"
        check "the upgrade is not taken for an old state" lacks "The state is older" -- daemon_log
        ! has_workers || check_workers
        if has_applications; then
                check "topics, users and KafkaAccess resources are ready" application_resources_are_ready
                check "the applications log in" is_everywhere accepted orders {my-cluster,other}-{web,till}
                check "a user without rules is still denied" is_everywhere denied orders {my-cluster,other}-guest
                check "users of the earlier release are deleted" res delete kafkauser {my-cluster,other}-guest --timeout 240s
                check "the deleted users cannot log in" wait_for 10 "the refusals" is_everywhere locked-out orders {my-cluster,other}-guest
                writers_noticed_nothing "during the upgrade" {my-cluster,other}-{web,till}
                applications_stop
        fi
        before=$(processes_of kafka-0)
        check "a static option is changed" apply eval 'both_clusters | sed "s/^      inter.broker.protocol/      queued.max.requests: 400\n&/"'
        check "the broker restarts for the option" wait_for 90 "the restart" has_restarted "$before"
        check "the cluster settles after the restart" settles
        check "the restarted broker has its messages" in_both holds kept 100
}
