# An API server with its controllers, but no node. Pods never run, so no cluster settles.
. "$(dirname "${BASH_SOURCE[0]}")/kubernetes.sh"

poll_pauses=(.2 .5 1)
single_node=$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml

processes() { :; }
client() { "$@"; }

world_up() {
        control_plane_up
        daemon_config "$KUBECONFIG"
        must "the daemon starts" daemon_up
}

# The world without its daemon. A script that needs no controllers calls server_up and crds_install instead.
# shellcheck disable=SC2120 # scripts pass arguments
control_plane_up() { # [GROUP...]: of third_party_crds
        daemon_kill
        "$kube/kube" down "$MILLRACE_STACK"
        server_up
        # shellcheck disable=SC2046 # a list of files
        must "the CRDs are installed" established "$crds" $([ $# = 0 ] || third_party_crds "$@")
        set_up "the controllers" "$kube/kube" manage "$MILLRACE_STACK"
}

soon() { wait_for 30 "$*" "$@"; } # CMD...

# --- the daemon

first_pass_ends() { soon is_logged "The first pass over"; }
restart_daemon() { daemon_down && forget_steps && daemon_up && first_pass_ends; }
restart_without_state() { daemon_down && rm -f "$scratch"/state.db* && restart_daemon; }
# Whatever the daemon would do is done and logged.
comes_to_rest() { another_pass && soon unplanned; }

# The daemon's verbs keep their files in $scratch, so another folder gives another daemon.
replica() { # NAME CMD...
        local scratch=$scratch/$1 told=0
        mkdir -p "$scratch" && "${@:2}"
}

# A proxy with faults before the API server; stack/kube/way has its modes. With PKI, it can read the requests.
# $scratch/proxy.conf is KUBECONFIG with the proxy's address.
proxy_up() { # KUBECONFIG [PKI]
        mkdir "$scratch/proxy" || return
        "$kube/way" "${server##*:}" "$scratch/proxy" "${@:2}" 2>"$scratch/proxy.log" &
        at_exit "kill $!"
        soon test -s "$scratch/proxy/port" && sed "s|$server|https://127.0.0.1:$(<"$scratch/proxy/port")|" "$1" >"$scratch/proxy.conf"
}
proxy_mode() { echo "$*" >"$scratch/proxy/new" && mv "$scratch/proxy/new" "$scratch/proxy/mode"; } # MODE...

# Prints the administrator's kubeconfig with a token of the account in place of the certificate.
account_config() { # ACCOUNT [OPTION...]
        local token
        token=$(kubectl create token "$@") && kubectl config view --raw -o json | jq --arg token "$token" '.users[0].user = {$token}'
}

# These need MILLRACE_KUBE_AUDIT=yes.
audit_time() { date -u +%Y-%m-%dT%H:%M:%S.%6NZ; }
# Prints "VERB NAMESPACE RESOURCE/NAME CODE" for each attempt to change an object. Statuses, Events and Leases are left out.
audited_writes() { # USER [SINCE]
        jq -r --arg who "$1" --arg since "${2:-}" 'select(.user.username == $who and .requestReceivedTimestamp > $since and
                (.verb | IN("create", "update", "patch", "delete")) and (.objectRef | .subresource != "status" and (.resource | IN("events", "leases") | not))) |
                "\(.verb) \(.objectRef | "\(.namespace) \(.resource)/\(.name)") \(.responseStatus.code)"' "$directory/audit.log"
}

# --- objects

# Prints "TYPE STATUS REASON MESSAGE" of each condition that the API server has.
conditions_of() { kubectl get "$@" -o json | jq -r '.status.conditions[]? | "\(.type) \(.status) \(.reason) \(.message)"'; } # OBJECT [OPTION...]
status_has() { conditions_of "$1" "${@:3}" | contains "$2"; }                                        # OBJECT TEXT [OPTION...]
is_observed() { kubectl get "$@" -o json | jq -e '.status.observedGeneration == .metadata.generation'; } # OBJECT [OPTION...]

comes_back() { # OBJECT [OPTION...]: it is deleted, and created again
        local uid
        uid=$(uid_of "$*") && remove "$@" && soon is_another "$*" "$uid"
}

# As a kubelet says it.
pod_runs() { # POD [OPTION...]
        merge "pod/$1" "{\"status\": {\"phase\": \"Running\", \"containerStatuses\": null, \"initContainerStatuses\": null,
                \"conditions\": [{\"type\": \"Ready\", \"status\": \"True\", \"lastTransitionTime\": \"$(date -u +%FT%TZ)\"}]}}" --subresource=status "${@:2}"
}

# A volume that a claim can bind. Nothing writes to it.
add_volume() { # NAME SIZE [CLASS]
        kubectl create -f - <<<"{apiVersion: v1, kind: PersistentVolume, metadata: {name: $1},
                spec: {capacity: {storage: $2}, accessModes: [ReadWriteOnce], storageClassName: '${3:-}', hostPath: {path: /nonexistent}}}"
}

# The garbage collector has caught up when an object goes whose owner was deleted later.
garbage_is_collected() {
        kubectl create configmap owner && kubectl get configmap owner -o json | jq '{apiVersion, kind, metadata: {name: "dependent",
                ownerReferences: [{apiVersion, kind, name: "owner", uid: .metadata.uid}]}}' | kubectl create -f - &&
                kubectl delete configmap owner && soon is_absent kubectl get configmap dependent
}

# A policy answers "no RESOURCES in this place". It takes a moment to come and to go, so CMD tries such a request as a dry run.
forbid() { # NAMESPACE GROUP RESOURCES OPERATIONS CMD...
        forbidden_request=("${@:5}" --dry-run=server)
        kubectl apply -f - <<-YAML && soon refuses "in this place" "${forbidden_request[@]}"
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicy
		metadata: {name: forbidden}
		spec:
		  matchConstraints:
		    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $1}}
		    resourceRules: [{apiGroups: ["$2"], apiVersions: [v1], operations: [$4], resources: [$3]}]
		  validations: [{expression: "false", message: "no $3 in this place"}]
		---
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicyBinding
		metadata: {name: forbidden}
		spec: {policyName: forbidden, validationActions: [Deny]}
	YAML
}
forbid_no_more() { kubectl delete validatingadmissionpolicy{binding,}/forbidden && soon "${forbidden_request[@]}"; }

# --- a real broker on loopback that millrace does not run

# Sets $bootstrap to its plain listener, and $scram to the one with passwords and TLS.
broker_up() {
        set_up Kafka downloading "$MILLRACE_REPOSITORY/tests/stack/distribution" "$release"
        mkdir "$scratch/broker"
        PYTHONPATH=$MILLRACE_REPOSITORY/tests/stack setpriv --pdeathsig KILL python3 -B -c 'if True:
                import signal, sys, brokers
                with brokers.Brokers(*sys.argv[1:]) as kafka:
                        print(kafka.direct[0], kafka.scram[0], flush=True)
                        signal.pause()' "$scratch/broker" "$release" >"$scratch/addresses" &
        broker=$!
        at_exit broker_down
        wait_for 60 "the broker's addresses" test -s "$scratch/addresses" && read -r bootstrap scram <"$scratch/addresses" &&
                wait_for 90 "the broker" kcat -L -m 2 || bail "the broker does not start"
}
broker_down() { [ -z "${broker:-}" ] || { kill "$broker" && broker=; }; }
