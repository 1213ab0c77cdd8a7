#!/bin/bash
# Every way to install the daemon into a cluster has the same objects: kustomize, Helm's chart and the bundle of the Operator
# Lifecycle Manager; and a real API server takes all of them with strict validation.
. "$(dirname "$0")/lib.sh"

packaging=$MILLRACE_REPOSITORY/packaging
chart=$packaging/helm/millrace
"$MILLRACE_REPOSITORY/tests/stack/packaging/build" >"$scratch/programs" || bail "the validators do not build"
server_up
PATH=$(cat "$scratch/programs"):$PATH
export HELM_CACHE_HOME=$scratch/helm HELM_CONFIG_HOME=$scratch/helm HELM_DATA_HOME=$scratch/helm

check "the definitions are established" established "$crds"/*.yaml
check "so are types of others" established $("$kube/types" routing operators)
check "there is a namespace" kubectl create namespace millrace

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
                check "$platform, $scope: kustomize is accepted" accepted "$scratch/objects.yaml"
                check "$platform, $scope: the chart makes the same" equal "$platform/$scope" --set "platform=$platform,scope=$scope"
        done
done
# What it may do on its machine, how it is looked at, and what it asks for.
is_modest() { # OBJECTS: one a line
        jq -es 'map(select(.kind == "Deployment") | .spec.template.spec) | length == 1 and all(.[];
                .securityContext == {runAsNonRoot: true, seccompProfile: {type: "RuntimeDefault"}} and (.hostNetwork // .hostPID // .hostIPC | not) and
                all(.volumes[]; has("hostPath") | not) and all(.containers[];
                        .securityContext == {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: ["ALL"]}} and
                        .resources == {requests: {cpu: "10m", memory: "64Mi"}, limits: {memory: "512Mi"}} and
                        .livenessProbe.httpGet.path == "/healthz" and .readinessProbe.httpGet.path == "/readyz"))' >"$scratch/modest"
}
check "the daemon is no root, writes nowhere, has no capabilities, and asks for little" eval 'kustomized kubernetes/namespaced | is_modest'
check_fails "a root that is written is seen" eval 'kustomized kubernetes/namespaced | sed "s/\"readOnlyRootFilesystem\": *true/\"readOnlyRootFilesystem\": false/" | is_modest'
# Beside nodes, the policies of a cluster let in whoever has certain labels, in any namespace.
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
check "network policies of clusters let the daemon in" is_let_in "$labels"
check_fails "and nobody without its labels" is_let_in '{"app.kubernetes.io/name": "millrace"}'
check_fails "another value is a difference" equal kubernetes/namespaced --set replicas=2
# The patch of the manual.
without_adoption() { # FOLDER
        mkdir -p "$scratch/narrow" && ln -sfn "$packaging" "$scratch/packaging" &&
                echo "{resources: [../packaging/$1], patches: [$(grep -oP '\| overlay \| add `\K[^`]+' "$packaging/doc/kubernetes.md")]}" >"$scratch/narrow/kustomization.yaml" &&
                kubectl kustomize "$scratch/narrow" | documents objects | jq -cS . | sort
}
for scope in namespaced cluster-wide; do
        check "$scope: the manual's patch and Helm's value drop the same rights" same "$(without_adoption "kubernetes/$scope")" \
                "$(rendered --set "scope=$scope,adoption=false" | documents objects | without_note)"
        check "$scope: no right of an adoption is left" lacks -E 'strimzipodsets|"deployments"|millrace-adoption' -- without_adoption "kubernetes/$scope"
        check "$scope: Helm's value drops the rights for cert-manager" lacks -E 'certificaterequests|millrace-cert-manager' -- \
                rendered --set "scope=$scope,certManager=false"
done
check_fails "another right is one" equal kubernetes/namespaced --set platform=openshift

# --- an installation, as the manual has it

# The overlay of the manual, in a directory beside the clone.
overlay() {
        mkdir "$scratch/overlay" && ln -s "$MILLRACE_REPOSITORY" "$scratch/millrace" &&
                sed -n '/^# kustomization.yaml/,/^```/{/^```/!p}' "$packaging/doc/kubernetes.md" >"$scratch/overlay/kustomization.yaml" &&
                kubectl create namespace kafka && kubectl apply --server-side --validate=strict -k "$scratch/overlay"
}
is_at_home() { # what gives rights, who gets them, and what is cared for
        same "kafka kafka kafka kafka" "$(kubectl -n kafka get rolebinding millrace millrace-adoption -o 'jsonpath={.items[*].metadata.namespace} {..subjects[*].namespace}')" &&
                same metadata.namespace "$(variable STRIMZI_NAMESPACE .valueFrom.fieldRef.fieldPath)" && prints_nothing kubectl -n millrace get rolebindings -o name
}
variable() { kubectl -n kafka get deployment millrace -o json | jq -r ".spec.template.spec.containers[0].env[] | select(.name == \"$1\") | $2"; } # NAME EXPRESSION
check "an overlay names another namespace" overlay
check "where everything is" is_at_home
check "the launcher comes from the image that it names" same registry.example.com/millraced:0.4.0 "$(variable MILLRACE_LAUNCHER_IMAGE .value)"
check "and Kafka from others" contains 4.3.2=registry.example.com/kafka:4.3.2 <<<"$(variable STRIMZI_KAFKA_IMAGES .value)"
check "there are to be two of them" kubectl -n kafka scale deployment/millrace --replicas=2
check "it is applied again, as for a new version" kubectl apply --server-side -k "$scratch/overlay"
check "there still are" same 2 "$(kubectl -n kafka get deployment millrace -o 'jsonpath={.spec.replicas}')"
rights_of_kinds() { kustomized kubernetes/namespaced | jq -r 'select(.kind == "Role") | .rules[] | select(.apiGroups != [""] and (.apiGroups[0] | endswith("strimzi.io"))) | .resources[]' | cut -d/ -f1 | sort -u; }
check "its rights are for our kinds and Strimzi's pod sets" same "$(cat "$crds"/*.yaml | documents objects | jq -r .spec.names.plural | sort; echo strimzipodsets)" "$(rights_of_kinds)"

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
refuses() { # TEXT VALUE...
        fails rendered "${@:2}" >"$scratch/refused" 2>&1 || return
        contains "$1" <"$scratch/refused"
}
settings_hold() { # the daemon itself reads them
        documents objects <"$scratch/all.yaml" | jq 'select(.kind == "ConfigMap") | .data["millraced.yaml"] | .platform_config.kubeconfig = "/nonexistent/kubeconfig" |
                .state = ":memory:" | .resources = "/nonexistent" | .socket = "/nonexistent/socket"' >"$scratch/millraced.yaml"
        timeout 10 "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml" >"$scratch/said" 2>&1
        contains "/nonexistent/kubeconfig" <"$scratch/said"
}
check "the chart has no faults" helm lint --strict "$chart"
check "every value has an effect that is accepted" with_all
check "all Roles are in each namespace" eval 'same "default default default millrace millrace millrace " "$(all_of Role .metadata.namespace | jq -r . | sort | tr "\n" " ")"'
check "which the daemon looks at" all_has ConfigMap '.data["millraced.yaml"].platform_config == {lease: {name: "millrace"}, namespaces: ["millrace", "default"], selector: "team=a"}'
check "settings are what the daemon knows" settings_hold
check "and probes ask where it listens" all_has Deployment '.spec.template.spec.containers[0].ports == [{name: "http", containerPort: 9000}]'
check "images of Kafka, a line for each version" all_has Deployment '.spec.template.spec.containers[0].env | any(.name == "STRIMZI_KAFKA_IMAGES" and
        .value == "3.9.1=registry.example.com/kafka:3.9.1\n4.3.2=registry.example.com/kafka:4.3.2")'
check "a value that nobody knows is refused" refuses colour --set colour=red
check "a platform that is none is refused" refuses platform --set platform=nomad
check "a version that is none is refused" refuses "does not match" --set-string kafkaImages.latest=a
check "namespaces of a cluster-wide daemon are refused" refuses "cares for all" --set 'scope=cluster-wide,namespaces={a}'

# An archive has no links, and is what is installed.
archive() { archive=$("$packaging/build" --helm "$scratch/$1" | tail -n 1) && [ -f "$archive" ]; } # DIRECTORY
release() { kubectl -n millrace get deployment,configmap,role,rolebinding,serviceaccount -l app.kubernetes.io/name=millrace --no-headers | wc -l; }
check "it is packed" archive one
check "again, and has the same bytes" eval 'before=$archive && archive two && cmp "$before" "$archive"'
check "it is the chart" eval 'diff <(helm template millrace "$archive" --namespace millrace --include-crds) <(rendered --include-crds)'
kubectl delete -f "$crds" >"$scratch/deleted" 2>&1
check "it is installed" helm install millrace "$archive" --namespace millrace
check "with the definitions" established "$crds"/*.yaml
check "and all objects" eval 'same 9 "$(release)"'
check_fails "another one beside it is refused" helm install other "$archive" --namespace millrace
check "it is upgraded" helm upgrade millrace "$archive" --namespace millrace --set replicas=2
check "and uninstalled" eval 'helm uninstall millrace --namespace millrace && same 0 "$(release)"'
check "which leaves the definitions" established "$crds"/*.yaml

# --- the bundle

bundle() { bundle=$("$packaging/build" --olm "$scratch/$1" | tail -n 1) && [ -d "$bundle" ]; } # DIRECTORY
# It ends well whatever it finds; what it says of itself is no fault of ours.
verified() { # BUNDLE
        operator-verify manifests --operatorhub_validate --object_validate "$1" >"$scratch/verified" 2>&1 || { cat "$scratch/verified"; return 1; }
        fails grep -v 'validator is deprecated' "$scratch/verified"
}
refuted() { # TEXT, after a change by SED-EXPRESSION of FILE
        rm -rf "$scratch/broken" && cp -r "$bundle" "$scratch/broken" && sed -i "$2" "$scratch/broken/manifests/"$3 || return
        fails verified "$scratch/broken" >"$scratch/refuted" && contains "$1" <"$scratch/refuted"
}
csv() { documents objects <"$bundle/manifests/millrace.v$version.clusterserviceversion.yaml" | jq -cS "$1"; } # EXPRESSION
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" "$MILLRACE_REPOSITORY/meson.build" | head -n 1)
check "the bundle is made" bundle olm
check "again, and has the same bytes" eval 'before=$bundle && bundle again && diff -r "$before" "$bundle"'
check "the Operator Framework's validator finds nothing" verified "$bundle"
check "it finds a kind without a definition" refuted 'owned CRD' 's/kind: KafkaUser$/kind: KafkaGuest/' '*clusterserviceversion.yaml'
check "and an example of no kind" refuted 'example must have a provided API' 's/"kind": "KafkaUser"/"kind": "KafkaGuest"/' '*clusterserviceversion.yaml'
for file in "$bundle"/manifests/*; do
        check "$(basename "$file") is accepted" accepted "$file" --namespace millrace
done

of() { kustomized openshift/cluster-wide | jq -cS "select(.kind == \"$1\" and .metadata.name == \"$2\") | $3"; } # KIND NAME EXPRESSION
check "its rights are those of the daemon, with entries for adoptions and cert-manager" same \
        "$(for role in millrace{,-adoption,-cert-manager}; do of ClusterRole "$role" .rules; done)" "$(csv '.spec.install.spec.permissions[] | .rules')"
check "and across the cluster, those of machines" same "$(of ClusterRole millrace-machines .rules)" "$(csv '.spec.install.spec.clusterPermissions[] | .rules')"
check "the deployment is that of kustomize but for its settings, and told which namespaces" same \
        "$(of Deployment millrace '.spec | del(.template.spec.volumes[0]) | .template.spec.containers[0].env += [{name: "STRIMZI_NAMESPACE", valueFrom: {fieldRef: {fieldPath: "metadata.annotations['"'olm.targetNamespaces'"']"}}}]')" \
        "$(csv '.spec.install.spec.deployments[] | select(.name == "millrace") | .spec | del(.template.spec.volumes[0])')"
check "the bundle has the default settings, and not those of the user" same millrace-default-settings \
        "$(cat "$bundle"/manifests/*configmap* | documents objects | jq -r .metadata.name)"
check "it upgrades the release before it, and all older ones" same \
        "millrace.v$(sed -n 's/^millrace (\(.*\)) .*/\1/p' "$packaging/debian/changelog" | sed -n 2p) <$version" \
        "$(csv '.spec.replaces, .metadata.annotations["olm.skipRange"]' | xargs)"
default_images() {
        for file in "$MILLRACE_REPOSITORY"/etc/examples/*.yaml; do
                "$MILLRACE_BUILD/millctl" plan --platform openshift -o manifests -f "$file" 2>/dev/null | sed -n 's/^[ -]*image: //p'
        done
        echo docker.io/apache/kafka:4.3.1 # clusters that were made by 0.3 keep it
        grep -rhoP '^#define (BUILDER|FETCH)_IMAGE "\K[^"]+' "$MILLRACE_REPOSITORY/platforms"
}
check "its related images are those of the examples, the former default and builds" same "$(default_images | sort -u)" "$(csv '.spec.relatedImages[].image' | jq -r . | sort)"
check "--image replaces the placeholder everywhere in the bundle" lacks registry.invalid -- \
        cat "$("$packaging/build" --image registry.example.com/millraced:mine --olm "$scratch/named")"/manifests/*
check "it owns every definition" same "$(cat "$crds"/*.yaml | documents objects | jq -r .metadata.name | sort)" "$(csv '.spec.customresourcedefinitions.owned[].name' | jq -r . | sort)"
check "in the version that is stored" same "$(cat "$crds"/*.yaml | documents objects | jq -r '.spec.versions[] | select(.storage) | .name' | sort -u)" \
        "$(csv '.spec.customresourcedefinitions.owned[].version' | jq -r . | sort -u)"
# All versions of a kind have the same fields, and the validator checks the version.
examples() {
        {
                for file in "$MILLRACE_REPOSITORY"/{etc/examples/*,tests/golden/specs/mirror-aliases}.yaml; do documents objects <"$file"; done
                for file in "$packaging"/doc/{topics,scaling}.md; do sed '1,/^```yaml$/d; /^```$/,$d' "$file" | documents objects; done
                sed -n '/^apiVersion: access/,/^```$/p' "$packaging/doc/users.md" | sed '$d' | documents objects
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
check "its examples are ours" eval 'csv ".metadata.annotations[\"alm-examples\"] | fromjson[] | del(.apiVersion)" | are_examples'
check "labels of the image are its annotations" same "$(documents objects <"$bundle/metadata/annotations.yaml" | jq -r '.annotations | to_entries[] | "\(.key)=\(.value)"' | sort)" \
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
                kubectl apply -f "$file" && established "$crds"/*.yaml
}
for platform in openshift kubernetes; do
        check "$platform: one file is made" one_file "$platform" "one-$platform"
        check "$platform: again, and has the same bytes" eval 'before=$file && one_file "$platform" "again-$platform" && cmp "$before" "$file"'
        check "$platform: it has all objects" is_whole "$platform"
        check "$platform: the image is set in one place" same 1 "$(grep -v '^#' "$file" | grep -c "millrace/millraced:$version")"
done
check "it is installed by kubectl apply -f" installs
check "with the image that was set" same "registry.example.com/millraced:mine registry.example.com/millraced:mine" \
        "$(kubectl -n millrace get deployment millrace -o 'jsonpath={.spec.template.spec.containers[0].image} {.spec.template.spec.containers[0].env[0].value}')"

# --- versions, and what the Prometheus Operator reads

check "the chart, the bundle and the image are of this version" same "$version $version $version registry.invalid/millrace/millraced:$version" \
        "$(documents objects <"$chart/Chart.yaml" | jq -r '"\(.version) \(.appVersion)"') $(csv .spec.version | jq -r .) $(of Deployment millrace '.spec.template.spec.containers[0].image' | jq -r .)"
monitoring() { kustomized kubernetes/monitoring | jq 'select(.apiVersion != "v1")' | jq -r '"---\n\(tojson)"'; }
check "monitors and rules have fields of the Prometheus Operator only" eval 'monitoring | documents monitoring'
check_fails "another field is seen" eval 'monitoring | sed "s/podMetricsEndpoints/endpoints/" | documents monitoring'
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
check "the monitor of the daemon finds it" finds_daemon
check "that of nodes finds them" finds_nodes
prometheus=$(kubectl kustomize "$packaging/kubernetes/monitoring" | documents objects | jq -rs 'map("--api-versions \(.apiVersion)/\(.kind)") | unique | join(" ")')
monitoring_equals() {
        diff <(rendered --set monitoring=true $prometheus | documents objects |
                jq -cS 'select(.kind == "Service" or .metadata.name == "millrace-dashboard" or (.apiVersion | startswith("monitoring")))' | sort) \
                <(kustomized kubernetes/monitoring | jq -cS . | sort)
}
check "the chart has the same" monitoring_equals
check "the chart has no monitors without their CRDs" lacks ^monitoring -- eval 'rendered --set monitoring=true | documents objects | jq -r .apiVersion'
# Every name of a metric in the rules is one the daemon shows.
shown() {
        local name
        for name in $(grep -o 'millrace_[a-z_]*' "$packaging/kubernetes/monitoring/rules.yaml" | sort -u); do
                grep -rqF -e "\"$name\"" -e "# TYPE $name " -e "$name %zu" "$MILLRACE_REPOSITORY/daemon" || { echo "$name"; return 1; }
        done
}
check "rules ask for metrics that there are" shown
