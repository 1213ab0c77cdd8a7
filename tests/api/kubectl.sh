#!/bin/bash
# Real kubectl against the TLS listener on loopback. hosts/api.sh has the verbs that need a running cluster.
. "$(dirname "$0")/lib.sh"

program=$("$MILLRACE_REPOSITORY/tests/stack/programs")/kubectl || bail "there is no kubectl"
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
check "version names millrace and a release of Kubernetes" says "Server Version: v1.34.0+millrace" k version || bail "no connection"

check "apply creates" gives knp/pool .spec.replicas 1 k apply -f <(pool "replicas: 1, jvmOptions: {-Xmx: 1g}")
check "diff shows a change" refused "+  replicas: 2" k diff -f <(pool "replicas: 2")
check "diff writes nothing" has knp/pool .spec.replicas 1
check "apply removes an omitted field" gives knp/pool .spec.jvmOptions "" k apply -f <(pool "replicas: 2")
check "diff finds no change after the apply" k diff -f <(pool "replicas: 2")
check "apply refuses an unknown field" refused 'unknown field "spec.replica"' k apply -f <(pool "replicas: 2, replica: 3")
check "apply names an invalid field" refused spec.replicas k apply -f <(pool "replicas: many")
check "apply takes a List" k apply -f <(k get knp -o yaml)
check "apply takes a Namespace" k apply -f <(map Namespace team "")

check "apply creates a ConfigMap" k apply -f <(map ConfigMap m "data: {a: x, b: x, c: x}")
check "apply changes a ConfigMap" gives cm/m .data '{"a":"z","b":"x"}' k apply -f <(map ConfigMap m "data: {a: z, b: x}")
check "millctl's apply keeps kubectl's fields" gives cm/m .data '{"a":"z","b":"x"}' millctl apply -f - < <(map ConfigMap "m, labels: {a: b}" "")
check "a change to --server-side keeps the fields" gives cm/m .data '{"a":"z","b":"x"}' k apply --server-side -f <(map ConfigMap m "data: {a: z, b: x}")
check "the managed fields name a map itself, which Argo CD's server-side diff needs" \
        has cm/m '.metadata.managedFields[?(@.manager=="kubectl")].fieldsV1.f:data' '{".":{},"f:a":{},"f:b":{}}'
check "a second manager keeps the first one's fields" gives cm/m .data '{"a":"z","b":"x","d":"x"}' \
        k apply --server-side --field-manager second -f <(map ConfigMap m "data: {d: x}")
check "a manager removes only its own fields" gives cm/m .data '{"a":"z","d":"x"}' k apply --server-side -f <(map ConfigMap m "data: {a: z}")

mkdir overlay
pool "replicas: 1" >overlay/pool.yaml
printf '%s\n' "resources: [pool.yaml]" "namespace: team" "secretGenerator: [{name: made, literals: [a=b]}]" >overlay/kustomization.yaml
check "apply takes a kustomization" says "pool created" k apply -k overlay
check "apply creates labelled objects" k apply -f <(map ConfigMap "kept, labels: {app: a}" "" ConfigMap "gone, labels: {app: a}" "")
check "apply prunes" says "configmap/gone pruned" k apply --prune -l app=a -f <(map ConfigMap "kept, labels: {app: a}" "")
check "apply prunes our kinds when they are listed" says "/pool pruned" k apply -n team --prune -l strimzi.io/cluster=c \
        --prune-allowlist kafka.strimzi.io/v1beta2/KafkaNodePool -f <(pool "replicas: 1" next)

check "get has the columns of millctl" same "$(millctl get knp | head -n 1 | xargs)" "$(k get knp | head -n 1 | xargs)"
check "get knows the category strimzi" says next k get strimzi -A
check "get sorts by a field" says next k get knp -A --sort-by .spec.replicas
check "get takes set selectors" same configmap/m "$(k get cm -l 'app notin (a,b),!other' -o name)"
check "get lists namespaces" says team k get ns
check "get shows a definition" has crd/kafkatopics.kafka.strimzi.io .spec.names.kind KafkaTopic
check "get -w shows the effect of scale" watches knp "pool +(c +)?2" "MODIFIED +pool +(c +)?3" k scale knp/pool --replicas 3
check "scale takes a precondition and zero" gives knp/pool .spec.replicas 0 k scale knp/pool --current-replicas 3 --replicas 0
check "describe shows the spec and asks for events" says Events: k describe knp pool
check "explain knows a field of another operand" says "replicas" k explain kafka.spec.zookeeper
check "OpenAPI v2 has each version of a kind, as Argo CD needs" eval 'says "KafkaTopic" k explain -o plaintext-openapiv2 kafkatopic &&
        says v1beta2 k explain -o plaintext-openapiv2 --api-version kafka.strimzi.io/v1beta2 kafkatopic'
check "explain knows a built-in kind" says "base64" k explain secret.data
KUBE_EDITOR="sed -i /replicas:/s/0/4/" check "edit changes a field" gives knp/pool .spec.replicas 4 k edit knp pool
check "patch merges" gives knp/pool .spec.replicas 5 k patch knp pool --type merge -p '{"spec":{"replicas":5}}'
check "patch takes a JSON patch" gives knp/pool .spec.roles '["controller","broker"]' \
        k patch knp pool --type json -p '[{"op":"add","path":"/spec/roles/0","value":"controller"}]'
check "a failed JSON patch says why" refused "lacks its path" k patch knp pool --type json -p '[{"op":"remove","path":"/spec/none"}]'
check "a strategic patch of our kinds names the type to use" refused "--type merge" k patch knp pool -p '{"spec":{"replicas":1}}'
check "wait sees a field" k wait knp/pool --for 'jsonpath={.spec.replicas}=5'

check "create makes a Secret" gives secret/s .data.a Yg== k create secret generic s --from-literal a=b
check "create makes a ConfigMap" gives cm/c .data.a b k create configmap c --from-literal a=b
check "create takes a namespace" k create namespace other
check "get -w shows a change of a Secret" watches secrets "ADDED +s " "MODIFIED +s " k label secret s a=b
check "apply creates a Secret from text" k apply -f <(map Secret t "stringData: {a: b, ca.key: CANARY}")
check "a patch of data replaces that text" gives secret/t .data '{"a":"Yw=="}' k patch secret t -p '{"data":{"a":"Yw=="}}'
check "a patch cannot copy a CA key" refused from k patch secret t --type json -p '[{"op":"copy","from":"/stringData/ca.key","path":"/data/b"}]'
check "apply creates a Secret with a CA key" k apply -f <(map Secret u "stringData: {ca.key: CANARY}")
check "no annotation shows a CA key" lacks -e CANARY -e Q0FOQVJZ -- k get secrets -o yaml
check "delete takes a dry run" gives cm/c .metadata.deletionTimestamp "" k delete cm c --dry-run=server
check "delete succeeds" k delete cm/c --wait=false
check "delete begins the deletion" says deletionTimestamp k get cm/c -o yaml

check "can-i allows a viewer to list" says yes viewer auth can-i list kafkas
check "can-i denies a viewer the Secrets" refused "role edit" viewer auth can-i get secrets
check "whoami names the role" says "[view]" viewer auth whoami
check "a viewer cannot scale" refused Forbidden viewer scale knp/pool --replicas 1
check "impersonation is refused" refused impersonation k --as view delete knp pool
check "get pods says what to use" refused "millctl describe" k get pods
check "logs says what to use" refused "millctl logs" k logs c-pool-0
check "a namespace cannot be deleted" refused "delete its resources" k delete ns team
check "millctl revokes the viewer" millctl kubeconfig --revoke view
check "kubectl shows the revocation" refused "was revoked" viewer get knp
check "the daemon ends cleanly" stop_daemon
