#!/bin/bash
# Real kubectl and Helm against the TLS listener on loopback. hosts/api.sh has the verbs that need a running cluster.
# level: ci
. "$(dirname "$0")/lib.sh"

program=$(downloading "$MILLRACE_REPOSITORY/tests/stack/programs")/kubectl || bail "there is no kubectl"
k() { "$program" --kubeconfig "$scratch/${user:-edit}.kubeconfig" --cache-dir "$scratch/cache" --request-timeout 60s "$@"; }
viewer() { user=view k "$@"; }
has() { prints "$3" k get "$1" -o "jsonpath={$2}"; }                                # OBJECT PATH VALUE
gives() { "${@:4}" && has "${@:1:3}"; }                                             # OBJECT PATH VALUE CMD...
map() { printf -- '---\n{apiVersion: v1, kind: %s, metadata: {name: %s}, %s}\n' "$@"; } # KIND NAME FIELDS
pool() {                                                                            # FIELDS [NAME]
        printf -- '---\n%s\n' "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaNodePool,
                metadata: {name: ${2:-pool}, labels: {strimzi.io/cluster: c}}, spec: {roles: [broker], storage: {type: ephemeral}, $1}}"
}

watches() { # KIND FIRST LATER CMD...
        local pid status
        "$program" --kubeconfig edit.kubeconfig --cache-dir cache get "$1" -w --output-watch-events >"$1.watch" 2>&1 &
        pid=$!
        wait_for 5 "the list" grep -E "$2" "$1.watch" && "${@:4}" && wait_for 5 "the change" grep -E "$3" "$1.watch"
        status=$?
        kill "$pid"
        cat "$1.watch"
        return "$status"
}

check "the daemon starts" start_daemon || bail "no daemon"
check "millctl writes a kubeconfig for an editor" millctl kubeconfig edit --role edit
check "millctl writes a kubeconfig for a viewer" millctl kubeconfig view --role view
check "kubectl version names millrace and a release of Kubernetes" says "Server Version: v1.34.0+millrace" k version || bail "no connection"

check "kubectl apply creates a KafkaNodePool" gives knp/pool .spec.replicas 1 k apply -f <(pool "replicas: 1, jvmOptions: {-Xmx: 1g}")
check "kubectl diff shows a change" refuses "+  replicas: 2" k diff -f <(pool "replicas: 2")
check "kubectl diff writes nothing" has knp/pool .spec.replicas 1
check "kubectl apply removes an omitted field" gives knp/pool .spec.jvmOptions "" k apply -f <(pool "replicas: 2")
check "kubectl diff finds no change after an apply" k diff -f <(pool "replicas: 2")
check "kubectl apply refuses an unknown field" refuses 'unknown field "spec.replica"' k apply -f <(pool "replicas: 2, replica: 3")
check "kubectl apply names an invalid field" refuses spec.replicas k apply -f <(pool "replicas: many")
check "kubectl apply accepts a List" k apply -f <(k get knp -o yaml)
check "kubectl apply accepts a Namespace" k apply -f <(map Namespace team "")

check "kubectl apply creates a ConfigMap" k apply -f <(map ConfigMap m "data: {a: x, b: x, c: x}")
check "kubectl apply changes a ConfigMap" gives cm/m .data '{"a":"z","b":"x"}' k apply -f <(map ConfigMap m "data: {a: z, b: x}")
check "millctl's apply keeps kubectl's fields" gives cm/m .data '{"a":"z","b":"x"}' millctl apply -f - < <(map ConfigMap "m, labels: {a: b}" "")
check "a switch to kubectl apply --server-side keeps the fields" gives cm/m .data '{"a":"z","b":"x"}' k apply --server-side -f <(map ConfigMap m "data: {a: z, b: x}")
check "the managed fields name a map itself, which Argo CD's server-side diff needs" \
        has cm/m '.metadata.managedFields[?(@.manager=="kubectl")].fieldsV1.f:data' '{".":{},"f:a":{},"f:b":{}}'
check "a second field manager keeps the first one's fields" gives cm/m .data '{"a":"z","b":"x","d":"x"}' \
        k apply --server-side --field-manager second -f <(map ConfigMap m "data: {d: x}")
check "a field manager removes only its own fields" gives cm/m .data '{"a":"z","d":"x"}' k apply --server-side -f <(map ConfigMap m "data: {a: z}")

mkdir overlay
pool "replicas: 1" >overlay/pool.yaml
printf '%s\n' "resources: [pool.yaml]" "namespace: team" "secretGenerator: [{name: made, literals: [a=b]}]" >overlay/kustomization.yaml
check "kubectl apply accepts a kustomization" says "pool created" k apply -k overlay
check "kubectl apply creates labelled objects" k apply -f <(map ConfigMap "kept, labels: {app: a}" "" ConfigMap "gone, labels: {app: a}" "")
check "kubectl apply --prune deletes an omitted ConfigMap" says "configmap/gone pruned" k apply --prune -l app=a -f <(map ConfigMap "kept, labels: {app: a}" "")
check "kubectl apply --prune deletes a KafkaNodePool when its kind is allowed" says "/pool pruned" k apply -n team --prune -l strimzi.io/cluster=c \
        --prune-allowlist kafka.strimzi.io/v1beta2/KafkaNodePool -f <(pool "replicas: 1" next)

check "kubectl get has the columns of millctl get" same "$(millctl get knp | head -n 1 | xargs)" "$(k get knp | head -n 1 | xargs)"
check "kubectl get knows the category strimzi" says next k get strimzi -A
check "kubectl get accepts --sort-by" says next k get knp -A --sort-by .spec.replicas
check "kubectl get filters by set-based selectors" same configmap/m "$(k get cm -l 'app notin (a,b),!other' -o name)"
check "kubectl get lists namespaces" says team k get ns
check "kubectl get shows a CRD" has crd/kafkatopics.kafka.strimzi.io .spec.names.kind KafkaTopic
check "kubectl get -w shows the effect of kubectl scale" watches knp "pool +(c +)?2" "MODIFIED +pool +(c +)?3" k scale knp/pool --replicas 3
check "kubectl scale accepts a precondition and zero replicas" gives knp/pool .spec.replicas 0 k scale knp/pool --current-replicas 3 --replicas 0
check "kubectl describe prints the Events section" says Events: k describe knp pool
check "kubectl explain describes kafka.spec.zookeeper" says "replicas" k explain kafka.spec.zookeeper
check "OpenAPI v2 has each version of a kind, as Argo CD needs" eval 'says "KafkaTopic" k explain -o plaintext-openapiv2 kafkatopic &&
        says v1beta2 k explain -o plaintext-openapiv2 --api-version kafka.strimzi.io/v1beta2 kafkatopic'
check "kubectl explain describes a field of a built-in kind" says "base64" k explain secret.data
KUBE_EDITOR="sed -i /replicas:/s/0/4/" check "kubectl edit changes a field" gives knp/pool .spec.replicas 4 k edit knp pool
check "kubectl patch applies a merge patch" gives knp/pool .spec.replicas 5 k patch knp pool --type merge -p '{"spec":{"replicas":5}}'
check "kubectl patch applies a JSON patch" gives knp/pool .spec.roles '["controller","broker"]' \
        k patch knp pool --type json -p '[{"op":"add","path":"/spec/roles/0","value":"controller"}]'
check "a failed JSON patch says why" refuses "lacks its path" k patch knp pool --type json -p '[{"op":"remove","path":"/spec/none"}]'
check "a strategic patch of a KafkaNodePool is refused, with the type to use" refuses "--type merge" k patch knp pool -p '{"spec":{"replicas":1}}'
check "kubectl wait sees the value of a field" k wait knp/pool --for 'jsonpath={.spec.replicas}=5'

check "kubectl create makes a Secret" gives secret/s .data.a Yg== k create secret generic s --from-literal a=b
check "kubectl create makes a ConfigMap" gives cm/c .data.a b k create configmap c --from-literal a=b
check "kubectl create accepts a Namespace" k create namespace other
check "kubectl get -w shows a change of a Secret" watches secrets "ADDED +s " "MODIFIED +s " k label secret s a=b
check "kubectl apply creates a Secret from stringData" k apply -f <(map Secret t "stringData: {a: b, ca.key: CANARY}")
check "a patch of a Secret's data replaces the value from stringData" gives secret/t .data '{"a":"Yw=="}' k patch secret t -p '{"data":{"a":"Yw=="}}'
check "a patch cannot copy a CA key" refuses from k patch secret t --type json -p '[{"op":"copy","from":"/stringData/ca.key","path":"/data/b"}]'
check "kubectl apply creates a Secret with a CA key" k apply -f <(map Secret u "stringData: {ca.key: CANARY}")
check "kubectl get secrets shows no CA key, even in an annotation" lacks -e CANARY -e Q0FOQVJZ -- k get secrets -o yaml
check "a dry run of kubectl delete deletes nothing" gives cm/c .metadata.deletionTimestamp "" k delete cm c --dry-run=server
check "kubectl delete succeeds on a ConfigMap" k delete cm/c --wait=false
check "kubectl delete sets the ConfigMap's deletionTimestamp" says deletionTimestamp k get cm/c -o yaml

helm() { HOME=$scratch "${program%/*}/helm" --kubeconfig edit.kubeconfig "$@"; }
mkdir -p chart/templates && echo "{apiVersion: v2, name: c, version: 1.0.0}" >chart/Chart.yaml
{ echo "# Helm takes a text that begins with a brace for JSON." && pool "replicas: {{ .Values.n }} " charted | sed 1d; } >chart/templates/pool.yaml
check "helm install creates a pool" gives knp/charted .spec.replicas 1 helm install c ./chart --set n=1
check "helm upgrade changes the pool" gives knp/charted .spec.replicas 2 helm upgrade c ./chart --set n=2
check "helm rollback takes the change back" gives knp/charted .spec.replicas 1 helm rollback c
check "helm uninstall starts the pool's deletion" eval 'helm uninstall c && says deletionTimestamp k get knp/charted -o json'

check "kubectl auth can-i allows a viewer to list Kafkas" says yes viewer auth can-i list kafkas
check "kubectl auth can-i denies a viewer the Secrets" refuses "role edit" viewer auth can-i get secrets
check "kubectl auth whoami names the role" says "[view]" viewer auth whoami
check "a viewer cannot scale a pool" refuses Forbidden viewer scale knp/pool --replicas 1
check "impersonation is refused" refuses impersonation k --as view delete knp pool
check "kubectl get pods is refused with a hint at millctl describe" refuses "millctl describe" k get pods
check "kubectl logs is refused with a hint at millctl logs" refuses "millctl logs" k logs c-pool-0
check "a namespace cannot be deleted" refuses "delete its resources" k delete ns team
check "millctl revokes the viewer's kubeconfig" millctl kubeconfig --revoke view
check "kubectl is refused with a revoked kubeconfig, and shows why" refuses "was revoked" viewer get knp
check "the daemon ends cleanly" stop_daemon
