# Users, ACLs and a KafkaAccess in the clusters my-cluster and other, and applications that write through an upgrade of millrace.
# The script of a release that has all these sets upgrade_applications=yes. Without that, the functions here do nothing.
. "$MILLRACE_REPOSITORY/tests/stack/applications.sh"

has_applications() { [ -n "${upgrade_applications:-}" ]; }

# A filter for the file of a cluster. It turns ACLs on, and adds a listener for passwords.
with_logins() { # PORT
        has_applications || { cat && return; }
        sed "s/^    listeners:/    authorization: {type: simple, superUsers: [ANONYMOUS]}\n&\n    - {name: scram, port: $1, type: internal, tls: false, \
authentication: {type: scram-sha-512}}/"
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
application_secrets() { local name && for name in {my-cluster,other}-{shop,till,guest,web}; do res get secret "$name" -o json | jq -ceS .data || return; done | sha256sum; }
bootstrap_of() { res get kafka "$1" -o json | jq -er ".status.listeners[] | select(.name | test(\"$2\")).bootstrapServers"; } # CLUSTER LISTENER-REGEX

applications_of() { # CLUSTER
        application_with_access "$1-web" && application_with_certificate "$1-till" "$(bootstrap_of "$1" tls)" "$1" &&
                application_with_password "$1-guest" "$(bootstrap_of "$1" scram)" &&
                wait_for 30 "the logins" is_everywhere accepted orders "$1"-{web,till} && writers_start orders 3 "$1"-{web,till}
}

applications_before_upgrade() {
        has_applications || return 0
        must "topics, users and KafkaAccess resources become ready under the earlier release" \
                eval 'apply all_application_resources && application_resources_are_ready'
        must "applications write under the earlier release" eval 'applications_start && applications_of my-cluster && applications_of other'
        application_secrets=$(application_secrets)
}

applications_after_upgrade() {
        has_applications || return 0
        check "topics, users and KafkaAccess resources are ready after the upgrade" application_resources_are_ready
        check "the upgrade has changed no Secret of a user or a KafkaAccess" prints "$application_secrets" application_secrets
        check "the applications log in after the upgrade" is_everywhere accepted orders {my-cluster,other}-{web,till}
        check "a user without rules is still denied after the upgrade" is_everywhere denied orders {my-cluster,other}-guest
        check "users from the earlier release are deleted" res delete kafkauser {my-cluster,other}-guest --timeout 240s
        check "the deleted users cannot log in" wait_for 10 "the refusals" is_everywhere locked-out orders {my-cluster,other}-guest
        writers_noticed_nothing "during the upgrade" {my-cluster,other}-{web,till}
}
