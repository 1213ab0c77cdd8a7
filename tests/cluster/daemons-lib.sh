# Several daemons at once, each somebody of its own to the API server and on a way of its own, on which things happen; sourced after
# lib.sh or nodes-lib.sh.
directory=/run/millrace-kube/$MILLRACE_STACK
declare -A pid=() ways=()

# WHO NAMESPACES [MORE]: writes a daemon's settings, and starts its proxy. With ends_tls=yes, the proxy can read the requests.
prepare() {
        local at=$scratch/$1
        mkdir -p "$at/resources.d" "$at/way"
        "$kube/kube" certificate "$MILLRACE_STACK" "$1" "/O=${4:-system:masters}/CN=$1"
        "$MILLRACE_REPOSITORY/tests/stack/kube/way" "${server##*:}" "$at/way" ${ends_tls:+"$directory/pki"} 2>"$at/way.log" &
        ways[$1]=$!
        wait_for 5 "the way of $1" test -e "$at/way/port" || return
        sed "s|$server|https://127.0.0.1:$(cat "$at/way/port")|" "$directory/$1.conf" >"$at/kubeconfig"
        printf '%s\n' "platform: kubernetes" "resources: $at/resources.d" "socket: $at/api.sock" "state: ':memory:'" \
                "platform_config:" "  kubeconfig: $at/kubeconfig" "  namespaces: $2" ${3:+"  $3"} >"$at/millraced.yaml"
}
mode() { echo "${@:2}" >"$scratch/$1/way/mode.new" && mv "$scratch/$1/way/mode.new" "$scratch/$1/way/mode"; } # WHO MODE
up() { # WHO [VARIABLE=VALUE...]
        rm -f "$scratch/$1/api.sock"
        env "${@:2}" "$MILLRACE_BUILD/millraced" --config "$scratch/$1/millraced.yaml" >>"$scratch/$1/log" 2>&1 &
        pid[$1]=$!
        wait_for 10 "the local API of $1" test -S "$scratch/$1/api.sock"
}
down() { # WHO
        local it=${pid[$1]:-}
        unset "pid[$1]"
        [ -z "$it" ] || { kill "$it" 2>/dev/null; kill -CONT "$it" 2>/dev/null; wait "$it" 2>/dev/null; }
}
all_down() {
        local who
        for who in "${!pid[@]}"; do down "$who"; done
        for who in "${!ways[@]}"; do kill "${ways[$who]}" 2>/dev/null; done
}

news() { tail -n "+$((${seen[$1]:-0} + 1))" "$scratch/$1/log"; } # WHO: the log since forget
told() { count_of "$2" news "$1"; }                               # WHO WORDS: how often
forget() { seen[$1]=$(wc -l <"$scratch/$1/log"); } # WHO
declare -A seen=()

# With the rights of an installation for all namespaces, and no other: a policy or a quota may hold for it.
rights() { kubectl create -k "$MILLRACE_REPOSITORY/packaging/kubernetes/cluster-wide" --dry-run=client -o json |
        jq -s '[.[] | (.items[]?, .) | select(.kind == "ClusterRole")] | {apiVersion: "v1", kind: "List", items: .}'; }
give() { # WHO
        rights >"$scratch/rights" && kubectl apply -f "$scratch/rights" &&
                kubectl create clusterrolebinding "$1" --clusterrole=millrace "--user=$1" &&
                kubectl create clusterrolebinding "$1-adoption" --clusterrole=millrace-adoption "--user=$1" &&
                kubectl create clusterrolebinding "$1-machines" --clusterrole=millrace-machines "--user=$1"
}

# LD_PRELOAD=$scratch/skew.so MILLRACE_SKEW=SECONDS: how far the clock of a process is ahead.
skew() { ${CC:-cc} -shared -fPIC -O2 -D_GNU_SOURCE -o "$scratch/skew.so" "$MILLRACE_REPOSITORY/tests/stack/skew.c"; }

# By a policy, which says "no RESOURCE in this place" to whoever makes or changes one.
forbid() { # NAMESPACE GROUP RESOURCE [OPERATIONS]
        kubectl apply -f - <<-YAML
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicy
		metadata: {name: forbidden}
		spec:
		  matchConstraints:
		    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $1}}
		    resourceRules:
		    - {apiGroups: ["$2"], apiVersions: [v1], operations: [${4:-CREATE, UPDATE}], resources: [$3]}
		  validations: [{expression: "false", message: "no $3 in this place"}]
		---
		apiVersion: admissionregistration.k8s.io/v1
		kind: ValidatingAdmissionPolicyBinding
		metadata: {name: forbidden}
		spec: {policyName: forbidden, validationActions: [Deny]}
	YAML
}
forbid_no_more() { kubectl delete validatingadmissionpolicybinding/forbidden validatingadmissionpolicy/forbidden; }

# How much the server does at a time for somebody, 0: one thing; what is more it refuses with 429.
level() { # SHARES SUBJECT GROUP...
        kubectl apply -f - <<-YAML
		apiVersion: flowcontrol.apiserver.k8s.io/v1
		kind: PriorityLevelConfiguration
		metadata: {name: millrace}
		spec: {type: Limited, limited: {nominalConcurrencyShares: $1, lendablePercent: 0, borrowingLimitPercent: 0, limitResponse: {type: Reject}}}
		---
		apiVersion: flowcontrol.apiserver.k8s.io/v1
		kind: FlowSchema
		metadata: {name: millrace}
		spec:
		  matchingPrecedence: 100
		  priorityLevelConfiguration: {name: millrace}
		  rules:
		  - subjects: [$2]
		    resourceRules: [{verbs: ["*"], apiGroups: [$(printf '"%s", ' "${@:3}")], resources: ["*"], namespaces: ["*"], clusterScope: true}]
	YAML
}
level_no_more() { kubectl delete flowschema/millrace prioritylevelconfiguration/millrace; }
refusals() { # how many there were
        kubectl get --raw /metrics | awk '/^apiserver_flowcontrol_rejected_requests_total{/ && /priority_level="millrace"/ {n += $NF} END {print n + 0}'
}
