#!/bin/bash
# spec.build on Kubernetes and OpenShift, with the daemon's installed rights. This script plays the kubelet and OpenShift's build
# controller: it writes the status of what the daemon creates. buildah.sh runs a build's pod for real.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up builds
packaging=$MILLRACE_REPOSITORY/packaging
daemon_state=:memory:
kubectl create namespace millrace >/dev/null

k() { kubectl -n millrace "$@"; }
has() { k get "$1" -o json | jq -e "$2"; } # OBJECT CONDITION
digest() { printf 'sha256:%064d' "$1"; } # NUMBER

install_for() { # PLATFORM [MORE-OF-PLATFORM-CONFIG]
        kubectl apply --server-side --force-conflicts -k "$packaging/$1/namespaced" && k delete deployment millrace &&
                account_config millrace -n millrace >"$scratch/kubeconfig" &&
                platform=$1 daemon_config "$scratch/kubeconfig" "namespaces: [millrace]${2:+, $2}" && daemon_up
}

connect() { # ARTIFACT [FIELDS]; with $output
        k apply --validate=strict -f - <<END
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: {replicas: 1, bootstrapServers: "k:9092", ${2:-}
  build: {output: {$output}, resources: {limits: {memory: 1Gi, cpu: 1}}, plugins: [{name: db, artifacts: [$1]}]}}}
END
}
jar() { echo "{type: jar, url: 'https://${2:+$2@}example.com/$1.jar', sha512sum: ab}"; } # NAME [LOGIN]

status_says() { status_has kafkaconnect/c "$1" -n millrace; }
runs() { k get "$run_kind" -l app.kubernetes.io/name=kafka-connect-build -o name; }
# Sets $run to the only build, which is not the former one.
next_run() { found=$(runs) && [ "$(wc -w <<<"$found")" = 1 ] && [ "$(uid_of "-n millrace $found")" != "${run_uid:-}" ] && run=$found && run_uid=$(uid_of "-n millrace $run"); }
no_run() { prints_nothing runs; }
set_status() { k patch "$1" --subresource=status --type=merge -p "{\"status\": $2}"; } # OBJECT STATUS
worker="pod/c-connect-0-0"
worker_has() { has $worker ".spec.containers[0].image == \"$1\""; } # IMAGE
worker_runs() { pod_runs c-connect-0-0 -n millrace; }
rolls_to() { soon worker_has "$1" && worker_runs && soon no_run; } # IMAGE
state() { k get $worker statefulset/c-connect-0 configmap/c-connect-0 -o json | jq -c '.items[] | [.metadata.uid, .spec, .data]' | sha256sum; }
restart() { restart_daemon && another_pass; }
all_gone() { prints_nothing k get "$1,secrets,serviceaccounts" -l app.kubernetes.io/instance=c -o name; } # KINDS

# --- Kubernetes

run_kind=pods
image=registry.example.com:5000/connect
output="type: docker, image: '$image:1', pushSecret: push, additionalBuildOptions: [--retry=2], additionalPushOptions: [--tls-verify=false]"
templates="template: {buildPod: {metadata: {labels: {a: b}}, tolerations: [{key: t, operator: Exists}]},
  buildContainer: {env: [{name: A, value: b}]}, buildServiceAccount: {metadata: {annotations: {role: pusher}}}},"
pod_ends() { # EXIT-CODE MESSAGE [TIME]
        set_status "$run" "$(jq -n --argjson code "$1" --arg message "$2" --arg time "${3:-$(date -u +%FT%TZ)}" '{phase: (if $code == 0 then "Succeeded" else "Failed" end),
                containerStatuses: [{name: "c-connect-build", image: "x", imageID: "", ready: false, restartCount: 0,
                state: {terminated: {exitCode: $code, message: $message, finishedAt: $time}}}]}')"
}

check "the daemon runs with the rights for Kubernetes" install_for kubernetes
check "a KafkaConnect with a build is accepted" connect "$(jar one)" "$templates"
check "the build waits for its push secret" soon status_says "the key .dockerconfigjson of secret push"
k create secret docker-registry push --docker-server=registry.example.com --docker-username=me --docker-password=x >/dev/null
check "a build pod is created once the push secret exists" soon next_run || { k get kafkaconnect c -o yaml; bail "there is no build"; }
check "the build pod has the templates, resources and options of the spec" has "$run" '.metadata.labels.a == "b" and .spec.tolerations[0].key == "t" and
        (.spec.containers[0] | .env[1].name == "A" and .resources.limits.memory == "1Gi" and (.args[2] | test("build .*--retry=2.*\n.*push .*--tls-verify=false")))'
check "the build's ServiceAccount has the annotation of its template" has serviceaccount/c-connect-build '.metadata.annotations.role == "pusher"'
check "the status names the build pod" soon status_says "which pod ${run#*/} builds"
check "no worker exists before the first build ends" prints_nothing k get statefulsets -o name
check "a new daemon keeps the running build pod" eval 'restart && same "$run_uid" "$(uid_of "-n millrace $run")" && same "$run" "$(runs)"'
pod_ends 0 "$image@$(digest 1)" >/dev/null
check "the worker gets the image by its digest, and the build pod is deleted" rolls_to "$image@$(digest 1)"
before=$(state)
check "a new daemon builds nothing on Kubernetes" eval 'restart && no_run && same "$before" "$(state)"'

connect "$(jar two me:s3cret)" "$templates config: {a: b}," >/dev/null
check "a changed artifact starts a new build" soon next_run
check "the artifact's login is in a Secret" eval 'k get secret c-connect-build-logins -o json | jq -r ".data[] | @base64d" | contains s3cret'
check "the artifact's password is in no pod, ConfigMap, event, status or log" lacks s3cret -- eval 'k get pods,configmaps,events -o json && k get kafkaconnect/c -o json | jq -e .status && cat "$scratch/log"'
pod_ends 1 $'STEP 4\nmillrace: db.artifacts[0]: the checksum is wrong\nError: exit status 1\n' >/dev/null
check "the status has the error of the failed build pod" soon status_says "failed to build: db.artifacts[0]: the checksum is wrong"
check "the worker keeps its image and its options after a failed build" same "$before" "$(state)"
check "the failed build pod stays for its log" same "$run_uid" "$(uid_of "-n millrace $run")"
connect "$(jar two me:other)" "$templates config: {a: b}," >/dev/null
check "a new password repeats the build at once" soon next_run
pod_ends 1 "no network" 2020-01-01T00:00:00Z >/dev/null
check "a build that failed long ago is retried at once" soon next_run
pod_ends 0 "no digest" >/dev/null
check "a build result without a digest is a failure" soon status_says "it reported no image with a digest"
connect "$(jar one)" "$templates" >/dev/null
check "the former spec needs no build and no restart" eval 'soon no_run && soon is_absent k get secret c-connect-build-logins && same "$before" "$(state)"'

k annotate kafkaconnect c strimzi.io/force-rebuild=true >/dev/null
check "force-rebuild starts a new build pod" soon next_run
check "the force-rebuild annotation is removed" soon has kafkaconnect/c '.metadata.annotations["strimzi.io/force-rebuild"] == null'
pod_ends 0 "$image@$(digest 3)" >/dev/null
check "the worker rolls to the new digest" rolls_to "$image@$(digest 3)"

connect "$(jar one)" "plugins: [{name: oci, artifacts: [{type: image, reference: 'example.com/plugin:1'}]}]," >/dev/null
check "spec.plugins gives a pod with an image volume" soon has $worker 'any(.spec.volumes[]; .image.reference == "example.com/plugin:1")'
check "spec.plugins starts no build and keeps the worker's image" eval 'worker_runs && no_run && worker_has "$image@$(digest 3)"'
output="type: imagestream, image: 'connect:1'" connect "$(jar one)" >/dev/null
check "an image stream is refused on Kubernetes" soon status_says "Kubernetes has no image streams"
k patch kafkaconnect c --type=json -p '[{"op": "remove", "path": "/spec/build"}]' >/dev/null
check "without spec.build the worker gets Kafka's image" soon has $worker '.spec.containers[0].image | startswith("docker.io/apache/kafka")'
check "the objects of the build are removed" soon prints_nothing k get configmaps,serviceaccounts -l app.kubernetes.io/name=kafka-connect-build -o name
connect "$(jar one me:s3cret)" >/dev/null
check "a deletion during a build leaves nothing" eval 'soon next_run && k delete kafkaconnect c && soon all_gone pods,configmaps,statefulsets'
daemon_down

# --- OpenShift

run_kind=builds
image="image-registry.openshift-image-registry.svc:5000/millrace/connect"
output="type: imagestream, image: connect"
templates="template: {buildConfig: {pullSecret: pull, metadata: {labels: {a: b}}}},"
build_ends() { set_status "$run" "{\"phase\": \"Complete\", \"outputDockerImageReference\": \"$image:latest\", \"output\": {\"to\": {\"imageDigest\": \"$(digest "$1")\"}}}"; }

kubectl apply --server-side -f "$kube/restricted-v2.yaml" >/dev/null
set_up "the project" make_project millrace pod-security.kubernetes.io/enforce=restricted
check "the daemon runs with the rights for OpenShift" install_for openshift "image_pull_secrets: [global]"
check "the rights for OpenShift include Docker builds" same yes "$(k auth can-i create builds.build.openshift.io --subresource=docker --as=system:serviceaccount:millrace:millrace 2>/dev/null)"
connect "$(jar one me:s3cret)" "$templates" >/dev/null
check "a Build is created" soon next_run || { k get kafkaconnect c -o yaml; bail "there is no build"; }
check "the Build has the ImageStream output, template, resources and logins" has "$run" '.metadata.labels.a == "b" and (.spec | .output.to == {kind: "ImageStreamTag", name: "connect:latest"} and
        .resources.limits == {memory: "1Gi", cpu: "1"} and (.strategy.dockerStrategy | .pullSecret.name == "pull" and .volumes[0].source.secret.secretName == "c-connect-build-logins"))'
check "the BuildConfig has the same spec as the Build" same "$(has "$run" .spec)" "$(has buildconfig/c-connect-build '.spec | del(.runPolicy)')"
set_status "$run" '{"phase": "New", "reason": "InvalidOutputReference"}' >/dev/null
check "the status reports a missing ImageStream" soon status_says "create the ImageStream"
build_ends 4 >/dev/null
check "the worker gets the image by its digest, and the Build is deleted" rolls_to "$image@$(digest 4)"
check "restricted-v2 admits the worker" has $worker '.metadata.annotations["openshift.io/scc"] == "restricted-v2" and .spec.containers[0].securityContext.runAsUser == 1000680000'
check "the worker's pod names no imagePullSecrets on OpenShift" has $worker '.spec.imagePullSecrets == null'
before=$(state)
check "a new daemon builds nothing on OpenShift" eval 'restart && no_run && same "$before" "$(state)"'

image=registry.example.com/connect
output="type: docker, image: '$image:latest', pushSecret: push"
connect "$(jar one)" >/dev/null
check "a docker output gives a new Build with its image and push secret" eval 'soon next_run && has "$run" ".spec.output == {to: {kind: \"DockerImage\", name: \"$image:latest\"}, pushSecret: {name: \"push\"}}"'
set_status "$run" "{\"phase\": \"Failed\", \"reason\": \"DockerBuildFailed\", \"logSnippet\": \"millrace: db.artifacts[0]: the download: 404\\nerror: build error\"}" >/dev/null
check "the status has the error of the failed Build" soon status_says "DockerBuildFailed: db.artifacts[0]: the download: 404"
check "the worker is unchanged after a failed Build" same "$before" "$(state)"
k annotate kafkaconnect c strimzi.io/force-rebuild=true >/dev/null
check "force-rebuild repeats the failed Build" soon next_run
build_ends 5 >/dev/null
check "the worker rolls to the image of the repeated Build" rolls_to "$image@$(digest 5)"
check "deleting the KafkaConnect leaves none of its objects on OpenShift" eval 'k delete kafkaconnect c && soon all_gone pods,configmaps,builds,buildconfigs'
check "nothing that the daemon needs is forbidden" lacks forbidden -- cat "$scratch/log"
