#!/bin/bash
# Users on a real broker, under Strimzi's CRDs and without a state file: long names, and rights that are removed while no daemon runs.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/standalone-lib.sh"
. "$(dirname "$0")/strimzi-lib.sh"
. "$(dirname "$0")/../stack/tenants.sh"

in_kafka() { "$MILLRACE_BUILD/millctl" kafka "$1" list --bootstrap-server "$plain" -o json; } # acls|users
loses() { wait_for 20 "the revocation" lacks "$2" -- in_kafka "$1"; }                         # acls|users NAME
# Lets a spec through that the daemon cannot decode.
drop_rules() { kubectl get crd kafkausers.kafka.strimzi.io -o json | jq 'del(.. | objects | .["x-kubernetes-validations"])' | kubectl replace -f -; }
password="authentication: {type: scram-sha-512}"
# A cut after 63 characters leaves a dash at the end of both labels.
long=$(printf 'u%053d-%07d-%0190d' 0 0 0)

server_up
at_exit broker_down
broker_up 4.3.1
daemon_config "$KUBECONFIG"
echo "standalone: {bootstrap_servers: '$plain'}" >>"$scratch/millraced.yaml"
must "a daemon starts under Strimzi's CRDs" eval 'strimzi_crds v1 && drop_rules && daemon_up'
for who in annie bobby carol david; do
        must "the user $who gets a password and a right" eval 'put KafkaUser $who "$password, $(may Read)" && says $who in_kafka acls && says $who in_kafka users'
done
check "users with names of 56, 65 and 253 characters become ready" \
        eval 'put KafkaUser "${long:0:56}" "$password" && put KafkaUser "${long:0:65}" "$password" && put KafkaUser "$long" "$password"'
check "a refused Secret shows the field" \
        eval 'tenant KafkaUser wordy "$password, template: {secret: {metadata: {annotations: {a: $(printf "x%0300000d" 0)}}}}" | kubectl create -f - &&
        wait_for 20 "the refusal" says metadata.annotations field kafkauser/wordy "{.status}"'

must "rights are removed while no daemon runs" eval 'daemon_down && write KafkaUser annie "$password" && write KafkaUser bobby "$(may Read)" &&
        write KafkaUser carol "authentication: {type: scram-sha-512, validityDays: 5}" && write KafkaUser david "$password" &&
        merge kafkauser/david "{\"status\": {\"conditions\": null}}" --subresource=status && restart_without_state'
check "a new daemon revokes the ACLs" loses acls annie
check "a new daemon revokes the password" loses users bobby
check "a revocation outlasts a refused spec" eval 'unready kafkauser/carol validityDays && put KafkaUser carol "$password" && loses acls carol'
check "a user without a record loses nothing" eval 'ready kafkauser/david && says david in_kafka acls'
