#!/bin/bash
# The pod of a build, run by Buildah against a registry and a web server on loopback. This script plays the kubelet: directories stand
# in for the pod's volumes. The image that downloads is empty, and gets this machine's /usr and /etc.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

own_network
set_up Buildah downloading "$MILLRACE_REPOSITORY/packaging/dependencies" images
set_up Kafka downloading "$MILLRACE_REPOSITORY/tests/stack/distribution" 4.3.1
ip link add name near type veth peer name far && ip address add 10.99.0.1/24 dev near && ip link set near up && ip link set far up &&
        ip route add default dev near || exit

server_up
registry=127.0.0.1:5000
open=http://127.0.0.1:8000
private=http://me:s3cr%40t@127.0.0.1:8000/private
www=$scratch/www
servers=()
at_exit 'cd /; kill "${servers[@]}"'
export CONTAINERS_STORAGE_CONF=$scratch/storage.conf STRIMZI_DEFAULT_MAVEN_BUILDER=$registry/tools
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/graph"\nrunroot = "%s/run"\n' "$scratch" "$scratch" >"$CONTAINERS_STORAGE_CONF"

maven_put() { # ARTIFACT DEPENDENCIES
        local base=$www/private/org/example/$1/1.0/$1-1.0
        install -D "$www/note.zip" "$base.jar"
        echo "<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>$1</artifactId>
                <version>1.0</version><dependencies>$2</dependencies></project>" >"$base.pom"
}

odd=$'a\'"$(touch,x)`b`${HOME}\\;&<<E[1-2]'
serve() {
        mkdir -p "$www/private/org" "$scratch/link" && cd "$www" && echo note >note && cp note private/ && cp note "$odd" &&
                tar -czf note.tgz note && python3 -m zipfile -c note.zip note && ln -s /etc/passwd "$scratch/link/l" &&
                tar -czf link.tgz -C "$scratch/link" l || return
        maven_put top '<dependency><groupId>org.example</groupId><artifactId>below</artifactId><version>1.0</version></dependency>'
        maven_put below ''
        ln -s "$HOME"/.m2/repository/org/* private/org/ && find "$HOME/.m2/repository" -mindepth 1 -maxdepth 1 ! -name org -exec ln -s {} private/ \;
        python3 "$MILLRACE_REPOSITORY/tests/stack/artifacts.py" "$www" 2>"$scratch/www.log" &
        servers+=($!)
        echo "{version: 0.1, storage: {filesystem: {rootdirectory: $scratch/registry}}, http: {addr: '$registry'}}" >"$scratch/registry.yml"
        "$(command -v docker-registry registry | head -n 1)" serve "$scratch/registry.yml" >"$scratch/registry.log" 2>&1 &
        servers+=($!)
        wait_for 10 "the servers" curl -sf "$open/note" "http://$registry/v2/"
}

image_of() { # NAME DIRECTORY
        local container
        container=$(buildah from scratch) && buildah copy -q "$container" "$2" / &&
                buildah config --user 1000 --env PATH=/usr/bin "$container" && buildah commit -q --rm "$container" "$registry/$1" &&
                buildah push -q --tls-verify=false "$registry/$1"
}
images() {
        mkdir -p "$scratch"/tools/{usr,etc,tmp,root} "$scratch/base/opt/kafka" && echo base >"$scratch/base/opt/kafka/base" &&
                ln -s usr/bin usr/lib usr/lib64 "$scratch/tools/" && image_of tools "$scratch/tools" && image_of base "$scratch/base"
}

unpack() { # DIRECTORY; a map of files from stdin
        python3 -c 'import json, sys; [open(f"{sys.argv[1]}/{k}", "w").write(v) for k, v in json.load(sys.stdin).items()]' "$1"
}
has_pod() {
        kubectl get kafkaconnect c -o json | jq -e '.status.observedGeneration == .metadata.generation' &&
                kubectl get pods -o json | jq -e 'select(.items | length == 1) | .items[0] | select(.status.phase == "Pending")' >pod.json
}
run_pod() {
        kubectl get configmap c-connect-dockerfile -o json | jq .data | unpack dockerfile
        kubectl get secret c-connect-build-logins --ignore-not-found -o json | jq -s '.[0].data // {} | map_values(@base64d)' | unpack logins
        jq -r '.spec.containers[0].args[2]' pod.json |
                sed -e "s|/dockerfile|$PWD/dockerfile|g; s|/var/tmp|$PWD/tmp|g; s|/dev/termination-log|$PWD/message|" \
                        -e "s|--volume=/mnt/millrace-logins|--volume=$PWD/logins|; s|buildah build|& --volume=/usr:/usr:ro --volume=/etc:/etc:ro ${cache:-}|" >script
        bash -e script >log 2>&1
}
# Runs the pod for these artifacts in $scratch/pod, and reports its end.
build() { # ARTIFACTS
        local code=0
        rm -rf "$scratch/pod" && mkdir -p "$scratch"/pod/{dockerfile,logins,tmp} && cd "$scratch/pod" || return
        kubectl apply -f - <<END && wait_for 15 "the pod" has_pod || return
{apiVersion: kafka.strimzi.io/v1, kind: KafkaConnect, metadata: {name: c}, spec: {replicas: 1, bootstrapServers: "k:9092", image: "$registry/base",
  build: {output: {type: docker, image: "$registry/built:1", additionalBuildOptions: [--tls-verify=false], additionalKanikoOptions: [--insecure]},
  plugins: [{name: db, artifacts: [$1]}]}}}
END
        run_pod || { code=$?; tail -c 2048 log | tee message; }
        jq -n --argjson code $code --rawfile message message '{status: {phase: (if $code == 0 then "Succeeded" else "Failed" end), containerStatuses: [{
                name: "c-connect-build", image: "x", imageID: "", ready: false, restartCount: 0, state: {terminated: {exitCode: $code, message: $message}}}]}}' >end.json
        kubectl patch pod "$(jq -r .metadata.name pod.json)" --subresource=status --type=merge --patch-file=end.json && return $code
}
is_failure() { conditions_of kafkaconnect/c | grep " BuildFailed " | contains "$1"; } # TEXT
fails_with() { ! build "$1" && soon is_failure "$2"; } # ARTIFACTS TEXT
worker_image() { kubectl get statefulset c-connect-0 -o 'jsonpath={.spec.template.spec.containers[0].image}'; }
# Pulls the image of the termination message, and lists the files that all users can read.
files() {
        container=$(buildah from -q --pull-always --tls-verify=false "$(cat "$scratch/pod/message")") &&
                find "$(buildah mount "$container")/opt/kafka" -type f -perm -o+r -printf '%P\n' | sort | xargs
}

must "the CRDs are installed" crds_install
daemon_config "$KUBECONFIG"
check "the daemon runs" daemon_up
check "the registry and the web server run" serve || bail "there are no servers"
check "the base image and the tools image are pushed to the registry" images || bail "there are no images"
sum=$(sha512sum "$www/note" | cut -d' ' -f1)
check "a build with jar, tgz, zip and other artifacts succeeds" build "{type: jar, url: '$private/note', sha512sum: '${sum^^}'}, {type: tgz, url: '$open/note.tgz'},
        {type: zip, url: '$open/note.zip?token=s3cr'}, {type: other, url: '$open/${odd//\'/\'\'}', fileName: read.me}, {type: jar, url: '$private/../${odd//\'/\'\'}'}" ||
        bail "there is no image"
check "the image in the build's termination message has all artifacts" same \
        "base plugins/db/0/artifact.jar plugins/db/1/note plugins/db/2/note plugins/db/3/read.me plugins/db/4/artifact.jar" "$(files)"
check "the worker's StatefulSet gets the built image" wait_for 15 "the set" eval 'same "$(cat "$scratch/pod/message")" "$(worker_image)"'
buildah inspect --type image "$registry/built:1" >"$scratch/inspected"
check "the image keeps the user of its base" same 1000 "$(jq -r .OCIv1.config.User "$scratch/inspected")"
check "no login is in the Dockerfile, the log or the image" lacks s3cr -- cat "$scratch"/pod/{dockerfile/Dockerfile,log,script} "$scratch/inspected"
check "a wrong checksum fails the build" fails_with "{type: jar, url: '$open/note', sha512sum: ab}" "db.artifacts[0]: the checksum is wrong: its SHA-512 is $sum"
check "a wrong password fails the build" fails_with "{type: jar, url: '${private/s3cr/x}/note'}" "401"
check "an archive with a link fails the build" fails_with "{type: tgz, url: '$open/link.tgz'}" "it has links"
check "a zip artifact that is not an archive fails the build" fails_with "{type: zip, url: '$open/note'}" "cannot be unpacked"
check "Maven builds through a mirror with a login" build "{type: maven, group: org.example, artifact: top, version: '1.0', mirrors: [{url: '$private'}]}"
check "the image from Maven has the jar and its dependency" same "base plugins/db/0/below-1.0.jar plugins/db/0/top-1.0.jar" "$(files)"
through_proxy() { HTTP_PROXY=$open NO_PROXY=127.0.0.1,10.99.0.1,.example.com build "$@"; }
cache=--volume=$HOME/.m2/repository:/root/.m2/repository:O check "curl and Maven reach a remote http:// server through HTTP_PROXY" \
        through_proxy "{type: jar, url: 'http://files.invalid/note'},
        {type: maven, group: org.example, artifact: top, version: '1.0', repository: 'http://me:s3cr%40t@files.invalid/private'}"
