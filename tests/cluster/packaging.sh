#!/bin/bash
# Every way to install the daemon into a cluster has the same objects: kustomize, Helm's chart and the bundle of the Operator
# Lifecycle Manager; and a real API server takes all of them with strict validation.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

packaging=$MILLRACE_REPOSITORY/packaging
chart=$packaging/helm/millrace
own_network
downloading "$MILLRACE_REPOSITORY/tests/stack/packaging/build" >"$scratch/programs" || bail "the validators do not build"
server_up
PATH=$(cat "$scratch/programs"):$PATH
export HELM_CACHE_HOME=$scratch/helm HELM_CONFIG_HOME=$scratch/helm HELM_DATA_HOME=$scratch/helm

must "the CRDs are installed" crds_install
# shellcheck disable=SC2046 # a list of files
check "the third-party CRDs for routing and operators are established" established $(third_party_crds routing operators)
check "the namespace millrace is created" kubectl create namespace millrace

accepted() { # FILE [OPTION...]
        kubectl apply --server-side --dry-run=server --validate=strict -f "$@"
}

# --- kustomize, and Helm

# One object a line.
kustomized() { kubectl kustomize "$packaging/$1" | documents objects; } # FOLDER

# What helm says of links is no fault.
helm() {
        { command helm "$@" 2>&1 >&3 | grep -v 'found symbolic link' >&2; } 3>&1
        return "${PIPESTATUS[0]}"
}
rendered() { helm template millrace "$chart" --namespace millrace "$@"; } # VALUE...

# The one difference: pods of the chart begin anew when the settings change, which a kustomization could not know.
without_note() { jq -cS 'if .kind == "Deployment" then del(.spec.template.metadata.annotations["millrace.io/settings"] | select(test("^[0-9a-f]{64}$"))) |
        if .spec.template.metadata.annotations == {} then del(.spec.template.metadata.annotations) else . end else . end' | sort; }

equal() { # FOLDER VALUE...
        local folder=$1
        shift
        kustomized "$folder" | jq -cS . | sort >"$scratch/kustomized" && rendered "$@" | documents objects | without_note >"$scratch/rendered" || return
        [ -s "$scratch/kustomized" ] && diff "$scratch/kustomized" "$scratch/rendered"
}

for platform in kubernetes openshift; do
        for scope in namespaced cluster-wide; do
                kubectl kustomize "$packaging/$platform/$scope" >"$scratch/objects.yaml"
                check "$platform, $scope: the API server accepts the output of kustomize" accepted "$scratch/objects.yaml"
                check "$platform, $scope: the chart renders the same objects as kustomize" equal "$platform/$scope" --set "platform=$platform,scope=$scope"
        done
done
# What it may do on its machine, how it is looked at, and what it asks for.
is_modest() { # OBJECTS: one a line
        jq -es 'map(select(.kind == "Deployment") | .spec.template.spec) | length == 1 and all(.[];
                .securityContext == {runAsNonRoot: true, seccompProfile: {type: "RuntimeDefault"}} and (.hostNetwork // .hostPID // .hostIPC | not) and
                all(.volumes[]; has("hostPath") | not) and all(.containers[];
                        .securityContext == {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: ["ALL"]}} and
                        .resources == {requests: {cpu: "10m", memory: "64Mi"}, limits: {memory: "512Mi"}} and
                        .livenessProbe.httpGet.path == "/healthz" and .readinessProbe.httpGet.path == "/readyz"))'
}
check "the daemon's pod is non-root, read-only, unprivileged, small and has probes" eval 'kustomized kubernetes/namespaced | is_modest'
check "the check of the daemon's pod detects a writable root file system" refuses false eval 'kustomized kubernetes/namespaced | sed "s/\"readOnlyRootFilesystem\": *true/\"readOnlyRootFilesystem\": false/" | is_modest'
# Beside nodes, the policies of a cluster let in whoever has certain labels in the daemon's namespace.
peers() { # KIND-OF-CLUSTER
        millctl plan --platform kubernetes -f "$MILLRACE_REPOSITORY/etc/examples/$1.yaml" -o manifests | documents objects |
                jq -cs '[.[] | select(.kind == "NetworkPolicy") | .spec.ingress[].from[]? | select(.namespaceSelector) | .podSelector.matchLabels] | unique'
}
is_let_in() { # LABELS: the daemon's pod, by the policies of all clusters
        local kind
        for kind in kafka-persistent kraft-single-node; do
                jq -en --argjson own "$1" --argjson peers "$(peers "$kind")" '$peers != [] and all($peers[]; . as $peer | $own | contains($peer))' || return
        done
}
labels=$(kustomized kubernetes/namespaced | jq -c 'select(.kind == "Deployment") | .spec.template.metadata.labels')
check "the NetworkPolicies of clusters admit the daemon's pod" is_let_in "$labels"
check "the NetworkPolicies of clusters do not admit a pod with only the name label" refuses false is_let_in '{"app.kubernetes.io/name": "millrace"}'
check "the comparison of chart and kustomization detects other replicas" refuses '"replicas":2' equal kubernetes/namespaced --set replicas=2
# The patch of the manual.
without_adoption() { # FOLDER
        mkdir -p "$scratch/narrow" && ln -sfn "$packaging" "$scratch/packaging" &&
                echo "{resources: [../packaging/$1], patches: [$(grep -oP '\| overlay \| add `\K[^`]+' "$packaging/doc/kubernetes-rbac.md")]}" >"$scratch/narrow/kustomization.yaml" &&
                kubectl kustomize "$scratch/narrow" | documents objects | jq -cS . | sort
}
for scope in namespaced cluster-wide; do
        check "$scope: the manual's patch and Helm's value drop the same rights" same "$(without_adoption "kubernetes/$scope")" \
                "$(rendered --set "scope=$scope,adoption=false" | documents objects | without_note)"
        check "$scope: the manual's patch leaves no right for adoptions" lacks -E 'strimzipodsets|"deployments"|millrace-adoption' -- without_adoption "kubernetes/$scope"
        check "$scope: Helm's value drops the rights for cert-manager" lacks -E 'certificaterequests|millrace-cert-manager' -- \
                rendered --set "scope=$scope,certManager=false"
done
check "the comparison of chart and kustomization detects another platform" refuses route.openshift.io equal kubernetes/namespaced --set platform=openshift

# --- an installation, as the manual has it

# The overlay of the manual, in a directory beside the clone.
overlay() {
        mkdir "$scratch/overlay" && ln -s "$MILLRACE_REPOSITORY" "$scratch/millrace" &&
                sed -n '/^# kustomization.yaml/,/^```/{/^```/!p}' "$packaging/doc/kubernetes-install.md" >"$scratch/overlay/kustomization.yaml" &&
                kubectl create namespace kafka && kubectl apply --server-side --validate=strict -k "$scratch/overlay"
}
is_at_home() { # what gives rights, who gets them, and what is cared for
        same "kafka kafka kafka kafka" "$(kubectl -n kafka get rolebinding millrace millrace-adoption -o 'jsonpath={.items[*].metadata.namespace} {..subjects[*].namespace}')" &&
                same metadata.namespace "$(variable STRIMZI_NAMESPACE .valueFrom.fieldRef.fieldPath)" && prints_nothing kubectl -n millrace get rolebindings -o name
}
variable() { kubectl -n kafka get deployment millrace -o json | jq -r ".spec.template.spec.containers[0].env[] | select(.name == \"$1\") | $2"; } # NAME EXPRESSION
check "the manual's overlay installs the daemon into another namespace" overlay
check "the overlay's RoleBindings and watched namespace follow its namespace" is_at_home
check "the launcher's image is the one that the overlay names" same registry.example.com/millraced:0.10.0 "$(variable MILLRACE_LAUNCHER_IMAGE .value)"
check "the overlay sets the image of Kafka" contains 4.3.2=registry.example.com/kafka:4.3.2 <<<"$(variable STRIMZI_KAFKA_IMAGES .value)"
check "the daemon's Deployment is scaled to two replicas" kubectl -n kafka scale deployment/millrace --replicas=2
check "the overlay is applied again, as for an upgrade" kubectl apply --server-side -k "$scratch/overlay"
check "the Deployment keeps two replicas when the overlay is applied again" same 2 "$(kubectl -n kafka get deployment millrace -o 'jsonpath={.spec.replicas}')"
rights_of_kinds() { kustomized kubernetes/namespaced | jq -r 'select(.kind == "Role") | .rules[] | select(.apiGroups != [""] and (.apiGroups[0] | endswith("strimzi.io"))) | .resources[]' | cut -d/ -f1 | sort -u; }
check "the Role's strimzi.io resources are millrace's kinds and StrimziPodSets" same "$(cat "$crds"/*.yaml | documents objects | jq -r .spec.names.plural | sort; echo strimzipodsets)" "$(rights_of_kinds)"

# --- the chart

cat >"$scratch/values.yaml" <<'YAML'
scope: namespaced
namespaces: [default]
replicas: 2
image: {repository: registry.example.com/millraced, digest: "sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", pullPolicy: Always}
imagePullSecrets: [registry]
kafkaImages: {"3.9.1": registry.example.com/kafka:3.9.1, "4.3.2": registry.example.com/kafka:4.3.2}
settings: {log_level: debug, platform_config: {selector: team=a}, http: {port: 9000}}
env: [{name: STRIMZI_LOG_LEVEL, value: DEBUG}]
podLabels: {team: a}
podAnnotations: {who: we}
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: a, operator: Exists}]
affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}}}
priorityClassName: system-cluster-critical
YAML
with_all() { rendered -f "$scratch/values.yaml" >"$scratch/all.yaml" && accepted "$scratch/all.yaml"; }
all_of() { documents objects <"$scratch/all.yaml" | jq -c "select(.kind == \"$1\") | $2"; } # KIND EXPRESSION
all_has() { same true "$(all_of "$@")"; }
settings_hold() { # the daemon itself reads them
        documents objects <"$scratch/all.yaml" | jq 'select(.kind == "ConfigMap") | .data["millraced.yaml"] | .platform_config.kubeconfig = "/nonexistent/kubeconfig" |
                .state = ":memory:" | .resources = "/nonexistent" | .socket = "/nonexistent/socket"' >"$scratch/millraced.yaml"
        timeout 10 "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml" >"$scratch/said" 2>&1
        contains "/nonexistent/kubeconfig" <"$scratch/said"
}
check "the chart passes helm lint --strict" helm lint --strict "$chart"
check "the API server accepts the chart rendered with custom values" with_all
check "the chart puts three Roles in each watched namespace" eval 'same "default default default millrace millrace millrace " "$(all_of Role .metadata.namespace | jq -r . | sort | tr "\n" " ")"'
check "the chart's settings have the lease, the namespaces and the selector" all_has ConfigMap '.data["millraced.yaml"].platform_config == {lease: {name: "millrace"}, namespaces: ["millrace", "default"], selector: "team=a"}'
check "the daemon parses the settings that the chart renders" settings_hold
check "the container's port follows the chart's http.port setting" all_has Deployment '.spec.template.spec.containers[0].ports == [{name: "http", containerPort: 9000}]'
check "the chart lists one Kafka image per version in STRIMZI_KAFKA_IMAGES" all_has Deployment '.spec.template.spec.containers[0].env | any(.name == "STRIMZI_KAFKA_IMAGES" and
        .value == "3.9.1=registry.example.com/kafka:3.9.1\n4.3.2=registry.example.com/kafka:4.3.2")'
check "the chart refuses an unknown value" refuses colour rendered --set colour=red
check "the chart refuses an unknown platform" refuses platform rendered --set platform=nomad
check "the chart refuses an invalid Kafka version in kafkaImages" refuses "does not match" rendered --set-string kafkaImages.latest=a
check "the chart refuses a list of namespaces for a cluster-wide daemon" refuses "cares for all" rendered --set 'scope=cluster-wide,namespaces={a}'

# An archive has no links, and is what is installed.
archive() { archive=$("$packaging/build" --helm "$scratch/$1" | tail -n 1) && [ -f "$archive" ]; } # DIRECTORY
release() { count_of . kubectl -n millrace get deployment,configmap,role,rolebinding,serviceaccount -l app.kubernetes.io/name=millrace -o name; }
check "the chart is packed into an archive" archive one
check "a second build of the chart's archive has the same bytes" eval 'before=$archive && archive two && cmp "$before" "$archive"'
check "the archive renders the same objects as the chart's directory" eval 'diff <(helm template millrace "$archive" --namespace millrace --include-crds) <(rendered --include-crds)'
kubectl delete -f "$crds" >"$scratch/deleted" 2>&1
check "Helm installs the chart's archive" helm install millrace "$archive" --namespace millrace
check "the CRDs are established after helm install" established "$crds"
check "the Helm release has all nine objects" eval 'same 9 "$(release)"'
check "Helm refuses a second release in the same namespace" refuses "invalid ownership metadata" helm install other "$archive" --namespace millrace
check "Helm upgrades the release" helm upgrade millrace "$archive" --namespace millrace --set replicas=2
check "helm uninstall removes the release's objects" eval 'helm uninstall millrace --namespace millrace && same 0 "$(release)"'
check "the CRDs are established after helm uninstall" established "$crds"

# --- what pods need outlasts the daemon

leaves_role() { kubectl get clusterrole millrace-machine-reader && is_absent kubectl get clusterrole millrace-machines && is_absent kubectl -n millrace get deployment millrace; }
helm_comes_and_goes() { # RELEASE
        helm install "$1" "$archive" --namespace millrace --set scope=cluster-wide && helm upgrade "$1" "$archive" --namespace millrace --reuse-values &&
                helm uninstall "$1" --namespace millrace && leaves_role
}
check "helm uninstall keeps the role by which pods read their machine" helm_comes_and_goes millrace
check "the same release can be installed over that role" helm_comes_and_goes millrace
check "a release of another name can be installed over that role" helm_comes_and_goes other
check "the manual's command for an overlay keeps that role" eval 'kubectl delete clusterrole millrace-machine-reader &&
        kubectl apply --server-side -k "$packaging/kubernetes/cluster-wide" &&
        kubectl delete -k "$packaging/kubernetes/cluster-wide" -l app.kubernetes.io/name=millrace && leaves_role'

# --- the bundle

bundle() { bundle=$("$packaging/build" --olm "$scratch/$1" | tail -n 1) && [ -d "$bundle" ]; } # DIRECTORY
# It ends well whatever it finds; what it says of itself is no fault of ours.
verified() { # BUNDLE
        operator-verify manifests --operatorhub_validate --object_validate "$1" >"$scratch/verified" 2>&1 || { cat "$scratch/verified"; return 1; }
        prints_nothing matching -v 'validator is deprecated' "$scratch/verified"
}
refuted() { # TEXT, after a change by SED-EXPRESSION of FILE
        rm -rf "$scratch/broken" && cp -r "$bundle" "$scratch/broken" && sed -i "$2" "$scratch/broken/manifests/"$3 || return
        refuses "$1" verified "$scratch/broken"
}
csv() { documents objects <"$bundle/manifests/millrace.v$version.clusterserviceversion.yaml" | jq -cS "$1"; } # EXPRESSION
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" "$MILLRACE_REPOSITORY/meson.build" | head -n 1)
check "the OLM bundle is built" bundle olm
check "a second build of the OLM bundle has the same bytes" eval 'before=$bundle && bundle again && diff -r "$before" "$bundle"'
check "the Operator Framework's validator finds no fault in the bundle" verified "$bundle"
check "the bundle's validator reports an owned kind without a CRD" refuted 'owned CRD' 's/kind: KafkaUser$/kind: KafkaGuest/' '*clusterserviceversion.yaml'
check "the bundle's validator reports an example of an unknown kind" refuted 'example must have a provided API' 's/"kind": "KafkaUser"/"kind": "KafkaGuest"/' '*clusterserviceversion.yaml'
for file in "$bundle"/manifests/*; do
        check "$(basename "$file") is accepted" accepted "$file" --namespace millrace
done

of() { kustomized openshift/cluster-wide | jq -cS "select(.kind == \"$1\" and .metadata.name == \"$2\") | $3"; } # KIND NAME EXPRESSION
check "the bundle has the daemon's rights, with those for adoptions and cert-manager" same \
        "$(for role in millrace{,-adoption,-cert-manager}; do of ClusterRole "$role" .rules; done)" "$(csv '.spec.install.spec.permissions[] | .rules')"
check "the bundle's cluster-wide rights are those of millrace-machines" same "$(of ClusterRole millrace-machines .rules)" "$(csv '.spec.install.spec.clusterPermissions[] | .rules')"
check "the bundle's Deployment is kustomize's, except for settings and namespaces" same \
        "$(of Deployment millrace '.spec | del(.template.spec.volumes[0]) | .template.spec.containers[0].env += [{name: "STRIMZI_NAMESPACE", valueFrom: {fieldRef: {fieldPath: "metadata.annotations['"'olm.targetNamespaces'"']"}}}, {name: "MILLRACE_OLM", value: "true"}]')" \
        "$(csv '.spec.install.spec.deployments[] | select(.name == "millrace") | .spec | del(.template.spec.volumes[0])')"
check "the bundle's only ConfigMap is millrace-default-settings" same millrace-default-settings \
        "$(cat "$bundle"/manifests/*configmap* | documents objects | jq -r .metadata.name)"
check "the bundle replaces the previous release and skips all older ones" same \
        "millrace.v$(sed -n 's/^millrace (\(.*\)) .*/\1/p' "$packaging/debian/changelog" | sed -n 2p) <$version" \
        "$(csv '.spec.replaces, .metadata.annotations["olm.skipRange"]' | xargs)"
default_images() {
        for file in "$MILLRACE_REPOSITORY"/etc/examples/*.yaml; do
                "$MILLRACE_BUILD/millctl" plan --platform openshift -o manifests -f "$file" 2>/dev/null | sed -n 's/^[ -]*image: //p'
        done
        echo docker.io/apache/kafka:4.3.1 # clusters that were made by 0.3 keep it
        grep -rhoP '^#define (BUILDER|FETCH)_IMAGE "\K[^"]+' "$MILLRACE_REPOSITORY/platforms"
}
check "the bundle's related images are those of examples, builds and the former default" same "$(default_images | sort -u)" "$(csv '.spec.relatedImages[].image' | jq -r . | sort)"
check "--image replaces the placeholder everywhere in the bundle" lacks registry.invalid -- \
        cat "$("$packaging/build" --image registry.example.com/millraced:mine --olm "$scratch/named")"/manifests/*
check "the bundle owns every CRD" same "$(cat "$crds"/*.yaml | documents objects | jq -r .metadata.name | sort)" "$(csv '.spec.customresourcedefinitions.owned[].name' | jq -r . | sort)"
check "the bundle owns the CRDs in their storage version" same "$(cat "$crds"/*.yaml | documents objects | jq -r '.spec.versions[] | select(.storage) | .name' | sort -u)" \
        "$(csv '.spec.customresourcedefinitions.owned[].version' | jq -r . | sort -u)"
# All versions of a kind have the same fields, and the validator checks the version.
examples() {
        {
                for file in "$MILLRACE_REPOSITORY"/{etc/examples/*,tests/golden/specs/mirror-aliases}.yaml; do documents objects <"$file"; done
                for file in "$packaging"/doc/{topics,kafka-access,rebalance-resource}.md; do sed -n '/^```yaml$/,/^```$/ {s/^```yaml$/---/; /^```/!p}' "$file" | documents objects; done
        } | jq -cS 'del(.apiVersion)'
}
are_examples() { # what stdin has, one a line
        local document n=0
        while IFS= read -r document; do
                examples | contains "$document" || return
                n=$((n + 1))
        done
        [ "$n" -gt 0 ]
}
check "the bundle's examples come from the repository's specs and manual" eval 'csv ".metadata.annotations[\"alm-examples\"] | fromjson[] | del(.apiVersion)" | are_examples'
check "the labels of the bundle's image equal the bundle's annotations" same "$(documents objects <"$bundle/metadata/annotations.yaml" | jq -r '.annotations | to_entries[] | "\(.key)=\(.value)"' | sort)" \
        "$(sed -n 's/^LABEL //p' "$bundle/Containerfile" | sort)"

# --- one file

one_file() { file=$("$packaging/build" "--$1" "$scratch/$2" | tail -n 1) && [ -f "$file" ]; } # PLATFORM DIRECTORY
of_file() { documents objects <"$file" | jq -cS "$1" | sort; }                                # EXPRESSION
is_whole() { # PLATFORM
        diff <(of_file 'select(.kind | . != "Namespace" and . != "CustomResourceDefinition")') <(kustomized "$1/cluster-wide" | jq -cS . | sort) &&
                same "$(cat "$crds"/*.yaml | documents objects | jq -cS 'del(.. | .description? | strings)' | sort)" "$(of_file 'select(.kind == "CustomResourceDefinition")')"
}
# As its first lines say, on a cluster that has nothing yet.
installs() {
        kubectl delete --ignore-not-found -f "$crds" && sed -i 's|registry.invalid/millrace/millraced:[0-9.]*$|registry.example.com/millraced:mine|' "$file" &&
                kubectl apply -f "$file" && established "$crds"
}
for platform in openshift kubernetes; do
        check "$platform: the single-file manifest is built" one_file "$platform" "one-$platform"
        check "$platform: a second build of the single-file manifest has the same bytes" eval 'before=$file && one_file "$platform" "again-$platform" && cmp "$before" "$file"'
        check "$platform: the single-file manifest has all objects and CRDs" is_whole "$platform"
        check "$platform: the single-file manifest sets the image in one place" same 1 "$(grep -v '^#' "$file" | grep -c "millrace/millraced:$version")"
done
check "kubectl apply -f installs the single-file manifest" installs
check "the daemon and the launcher use the image set in the single-file manifest" same "registry.example.com/millraced:mine registry.example.com/millraced:mine" \
        "$(kubectl -n millrace get deployment millrace -o 'jsonpath={.spec.template.spec.containers[0].image} {.spec.template.spec.containers[0].env[0].value}')"
check "the manual's command for the manifest keeps the role of pods" eval 'kubectl delete -f "$file" -l app.kubernetes.io/name=millrace && leaves_role'

# --- versions, and what the Prometheus Operator reads

check "the chart, the bundle and the image have the version of meson.build" same "$version $version $version registry.invalid/millrace/millraced:$version" \
        "$(documents objects <"$chart/Chart.yaml" | jq -r '"\(.version) \(.appVersion)"') $(csv .spec.version | jq -r .) $(of Deployment millrace '.spec.template.spec.containers[0].image' | jq -r .)"
monitoring() { kustomized kubernetes/monitoring | jq 'select(.apiVersion != "v1")' | jq -r '"---\n\(tojson)"'; }
check "the monitors and rules have only fields that the Prometheus Operator knows" eval 'monitoring | documents monitoring'
check "the check of the monitors detects an unknown field" refuses endpoints eval 'monitoring | sed "s/podMetricsEndpoints/endpoints/" | documents monitoring'
# A monitor that selects nothing is a valid object.
finds='def finds($selector; $labels): $selector | length > 0 and (to_entries | all($labels[.key] == .value)); '
one() { jq -c "select(.kind == \"$1\")"; } # KIND
finds_daemon() {
        jq -en "$finds"'finds($monitor.spec.selector.matchLabels; $service.metadata.labels) and $monitor.spec.endpoints[0].port == $service.spec.ports[0].name and
                finds($service.spec.selector; $daemon.spec.template.metadata.labels) and
                any($daemon.spec.template.spec.containers[].ports[]; .name == $service.spec.ports[0].targetPort)' \
                --argjson monitor "$(kustomized kubernetes/monitoring | one ServiceMonitor)" --argjson service "$(kustomized kubernetes/monitoring | one Service)" \
                --argjson daemon "$(kustomized kubernetes/namespaced | one Deployment)"
}
finds_nodes() {
        "$MILLRACE_BUILD/millctl" plan --platform kubernetes -f "$MILLRACE_REPOSITORY/tests/golden/specs/knobs-kraft.yaml" -o manifests | documents objects | one StatefulSet |
                jq -es --argjson monitor "$(kustomized kubernetes/monitoring | one PodMonitor)" "$finds"'length > 0 and all(.[].spec.template;
                        finds($monitor.spec.selector.matchLabels; .metadata.labels) and any(.spec.containers[].ports[]; .name == $monitor.spec.podMetricsEndpoints[0].port))'
}
check "the ServiceMonitor selects the daemon's Service, pod and port" finds_daemon
check "the PodMonitor selects the pods and metrics port of Kafka nodes" finds_nodes
prometheus=$(kubectl kustomize "$packaging/kubernetes/monitoring" | documents objects | jq -rs 'map("--api-versions \(.apiVersion)/\(.kind)") | unique | join(" ")')
monitoring_equals() {
        diff <(rendered --set monitoring=true $prometheus | documents objects |
                jq -cS 'select(.kind == "Service" or .metadata.name == "millrace-dashboard" or (.apiVersion | startswith("monitoring")))' | sort) \
                <(kustomized kubernetes/monitoring | jq -cS . | sort)
}
check "the chart renders the same monitoring objects as kustomize" monitoring_equals
check "the chart has no monitors without their CRDs" lacks ^monitoring -- eval 'rendered --set monitoring=true | documents objects | jq -r .apiVersion'
# Every name of a metric in the rules is one the daemon shows.
shown() {
        local name
        for name in $(grep -o 'millrace_[a-z_]*' "$packaging/kubernetes/monitoring/rules.yaml" | sort -u); do
                grep -rqF -e "\"$name\"" -e "# TYPE $name " -e "$name %zu" "$MILLRACE_REPOSITORY/daemon" || { echo "$name"; return 1; }
        done
}
check "the Prometheus rules use only metrics that the daemon's source has" shown
