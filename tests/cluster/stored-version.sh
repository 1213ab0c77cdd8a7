#!/bin/bash
# The daemon writes to topics in v1 only where the API server stores v1. They need no cluster to get a status.
export MILLRACE_KUBE_AUDIT=yes
. "$(dirname "$0")/../worlds/api-server.sh"

crd=crd/kafkatopics.kafka.strimzi.io

has_status() { [ -n "$(jsonpath "kafkatopic/$1" '{.status.conditions}')" ]; } # NAME
add_topic() { # NAME
        api POST /apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkatopics <<-END && wait_for 60 "the status" has_status "$1"
		{"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "KafkaTopic", "spec": {},
		 "metadata": {"name": "$1", "labels": {"strimzi.io/cluster": "absent"}}}
	END
}
writes() { # NAME
        grep "/kafkatopics/$1/status" "/run/millrace-kube/$MILLRACE_STACK/audit.log" | jq -r .objectRef.apiVersion | xargs
}
is_written_in() { add_topic "$1" && wait_for 10 "the audit log" eval "same $2 \"\$(writes $1)\""; } # NAME VERSION
stored_hash() { api GET /apis/kafka.strimzi.io/v1 | jq -r '.resources[] | select(.name == "kafkatopics").storageVersionHash'; }
store_v1beta2() {
        kubectl get $crd -o json | jq '.spec.versions[] |= (.storage = (.name == "v1beta2"))' | kubectl replace -f - &&
                wait_for 30 "discovery" eval 'differs "$before" "$(stored_hash)"'
}

server_up
must "the CRD of topics is established" established "$crds"/kafkatopics.*.yaml
daemon_config "$KUBECONFIG"
must "the daemon starts" daemon_up
check "a topic gets one write, in v1, where v1 is stored" is_written_in first v1
daemon_down
before=$(stored_hash)
must "the CRD stores v1beta2" store_v1beta2
must "the daemon starts again" daemon_up
check "a topic gets one write, in v1beta2, where v1 is only served" is_written_in second v1beta2
check "another stored version causes no write" same v1 "$(writes first)"
