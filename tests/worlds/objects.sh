# The verbs for objects of Kubernetes.

# shellcheck disable=SC2086
uid_of() { kubectl get $1 -o 'jsonpath={.metadata.uid}'; }          # OBJECT
is_another() { [ "$(uid_of "$1")" != "$2" ] && [ -n "$(uid_of "$1")" ]; } # OBJECT UID
jsonpath() { kubectl get "$1" "${@:3}" -o "jsonpath=$2"; }    # OBJECT PATH [OPTION...]
merge() { kubectl patch "${@:3}" "$1" --type=merge -p "$2"; } # OBJECT PATCH [OPTION...]
remove() { kubectl delete "$@" --wait=false; }

# The alerts of OpenShift and kube-prometheus on budgets and rollouts, without their delays. Prints those that fire.
stock_alerts() {
        kubectl get pdb,sts -o json | jq -r '.items[] | .status as $s | .metadata.name + " " +
                if $s.observedGeneration != .metadata.generation then "is not counted yet"
                elif .kind == "StatefulSet" then
                        select($s.currentRevision != $s.updateRevision and .spec.replicas != ($s.updatedReplicas // 0)) | "KubeStatefulSetUpdateNotRolledOut"
                elif $s.currentHealthy < $s.desiredHealthy then "PodDisruptionBudgetLimit KubePdbNotEnoughHealthyPods"
                else select($s.currentHealthy == $s.desiredHealthy and $s.expectedPods > 0) | "PodDisruptionBudgetAtLimit" end'
}

# The namespace becomes a project of OpenShift, for the admission that stack/kube/restricted-v2.yaml imitates.
make_project() { # NAMESPACE [LABEL...]
        { kubectl get namespace "$1" 2>/dev/null || kubectl create namespace "$1"; } && kubectl label namespace "$1" scc=restricted-v2 "${@:2}" &&
                kubectl annotate namespace "$1" openshift.io/sa.scc.uid-range=1000680000/10000 \
                        openshift.io/sa.scc.supplemental-groups=1000680000/10000 openshift.io/sa.scc.mcs=s0:c26,c15
}

secret_entry() { kubectl get secret "$1" "${@:3}" -o json | jq -ej --arg key "$2" '.data[$key] // empty | @base64d'; } # SECRET KEY [OPTION...]

# As a kubelet says it.
pod_fails() { # POD
        kubectl patch "pod/$1" --subresource=status --type=merge -p '{"status":{"conditions":[],"containerStatuses":[{"name":"kafka",
                "image":"x","imageID":"","ready":false,"restartCount":0,"state":{"waiting":{"reason":"ImagePullBackOff","message":"no such image"}}}]}}'
}
