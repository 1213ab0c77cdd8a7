#!/bin/bash
# What the roles view, edit, admin and millrace-team may do, in each kind of installation. The API server aggregates them for
# real. Like MicroShift, it has Routes but no builds, and its role admin has no rights for builds.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up routing
packaging=$MILLRACE_REPOSITORY/packaging
export HELM_CACHE_HOME=$scratch/helm HELM_CONFIG_HOME=$scratch/helm HELM_DATA_HOME=$scratch/helm
set_up "two namespaces" eval 'kubectl create namespace shop && kubectl create namespace millrace'
k() { kubectl -n shop "$@"; }
for role in view edit admin; do
        set_up "the user $role" k create rolebinding $role --clusterrole=$role --user=$role
done

kinds=$(basename -s .yaml "$crds"/*.yaml | paste -sd,)
reads() { k get "$kinds" "--as=$1"; } # USER
# Each CRD is in the answer, so a new kind cannot be left out.
creates_all() { same "$kinds" "$(k auth can-i --list "--as=$1" | awk '/strimzi.io .*create/ {print $1}' | LC_ALL=C sort | paste -sd,)"; } # USER
writes() { k apply -f "$single_node" "--as=$1" "${@:2}"; } # USER [OPTION...]
chart() { helm template millrace "$packaging/helm/millrace" --namespace millrace "$@"; }
roles_in() { "$@" | sed -En 's/^  name: millrace-(view|edit|team)$/\1/p' | sort | xargs; } # CMD...

must "the standard roles are aggregated" soon k get pods --as=admin
check "without millrace's roles, admin reads no Kafka" refuses Forbidden reads admin
must "the cluster-wide installation is applied" kubectl apply --server-side -k "$packaging/openshift/cluster-wide"
for role in view edit admin; do
        check "$role reads every kind" soon reads $role
        check "$role may not write by default" refuses Forbidden writes $role
done

team() { k --as=team "$@"; }
own=$MILLRACE_REPOSITORY/tests/api/team.yaml
check "millrace-team adds nothing to admin" refuses Forbidden k create -f "$own" --dry-run=server --as=admin
must "millrace-team is bound" k create rolebinding team --clusterrole=millrace-team --user=team
check "a team applies a topic, a user, a KafkaAccess and a Secret" soon team apply -f "$own"
check "a team describes them" team describe -f "$own"
for kind in kafkatopic kafkauser kafkaaccess; do
        forged=(patch "$kind" own --type=merge -p '{"status": {"observedGeneration": 77}}')
        check "a team may not write the status of a $kind" refuses Forbidden team "${forged[@]}" --subresource=status
        check "a team's patch of a $kind leaves its status alone" prints_nothing team "${forged[@]}" -o 'jsonpath={.status}'
done
rights_of() { k auth can-i --list --no-headers "--as=$1" | awk '/^[^ ]/ {print $1}' | LC_ALL=C sort; } # USER
check "a team has rights for no other kind" same "configmaps kafkaaccesses.access.strimzi.io kafkatopics.kafka.strimzi.io kafkausers.kafka.strimzi.io secrets" \
        "$(LC_ALL=C comm -13 <(rights_of nobody) <(rights_of team) | xargs)"
check "a team reads no ConfigMap but its summary" eval 'refuses NotFound team get configmap millrace-team && refuses Forbidden team get configmaps'
check "a team reads no Secret of another namespace" refuses Forbidden team get secrets -n millrace
check "a team writes no topic in another namespace" refuses "kafkatopics.kafka.strimzi.io is forbidden" team create -f "$own" -n default
check "a team deletes its resources" team delete -f "$own"

must "the option for writing is applied" kubectl apply --server-side -f "$packaging/kubernetes/edit.yaml"
for role in edit admin; do
        check "$role may create every kind" soon creates_all $role
        check "$role creates and scales a cluster" eval 'writes $role && k scale kafkanodepool dual-role --replicas=3 --as=$role'
        check "$role may not write a status" refuses Forbidden k patch kafka my-cluster --subresource=status --type=merge -p '{"status": {"clusterId": "a"}}' --as=$role
        check "$role deletes the cluster" k delete kafka/my-cluster kafkanodepool/dual-role --as=$role
done
check "view still may not write" refuses Forbidden writes view
check "admin may not write in another namespace" refuses Forbidden writes admin -n default

check "the namespaced chart has no roles for users" prints_nothing roles_in chart
check "the cluster-wide chart has no role that lets edit write" prints "team view" roles_in chart --set scope=cluster-wide
check "userRights=none drops those roles" prints_nothing roles_in chart --set scope=cluster-wide,userRights=none
check "userRights=edit gives all roles" prints "edit team view" roles_in chart --set userRights=edit
check "the chart's roles are those of the files" eval 'chart --set userRights=edit -s templates/users.yaml | kubectl diff --server-side -f -'
bundle=$("$packaging/build" --olm "$scratch/olm" | tail -n 1)
check "the bundle has no role that lets edit write" prints "team view" roles_in cat "$bundle"/manifests/*
kept() { cat "$bundle"/manifests/*.strimzi.io.yaml | kubectl apply --server-side --dry-run=server -o json -f - |
        jq -r '[.items[].metadata | select(.annotations["helm.sh/resource-policy"] == "keep").name] | join(",")'; }
check "the bundle asks OLM v1 to keep every CRD" prints "$kinds" kept

# --- MicroShift

mkdir "$scratch/overlay" && ln -s "$packaging" "$scratch/packaging"
echo "{resources: [../packaging/openshift/namespaced], namespace: shop}" >"$scratch/overlay/kustomization.yaml"
must "millrace-installer is bound" eval 'kubectl apply -f "$packaging/openshift/installer.yaml" &&
        k create rolebinding installer --clusterrole=millrace-installer --user=admin'
check "an administrator without rights for builds installs the daemon" soon kubectl --as=admin apply --server-side -k "$scratch/overlay"
platform=openshift daemon_config "$KUBECONFIG" "namespaces: [shop]"
must "the daemon starts" daemon_up
k apply -f - >/dev/null <<'END'
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: {replicas: 1, bootstrapServers: "k:9092", build: {
  output: {type: docker, image: "example.com/connect:1"}, plugins: [{name: db, artifacts: [{type: jar, url: "https://example.com/a.jar"}]}]}}}
END
check "without builds, the status says what to do instead" soon status_has kafkaconnect/c "replace spec.build with spec.image" -n shop
