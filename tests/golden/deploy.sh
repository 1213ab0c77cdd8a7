#!/bin/bash
# Which commands packaging/deploy and packaging/dependencies choose. Scripts that record their arguments stand for the tools.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

mkdir -p "$scratch"/{bin,packaging/container,etc/examples,kafka/libs}
cp meson.build "$scratch" && cp packaging/deploy "$scratch/packaging" && touch "$scratch/kafka/libs/kafka-clients-4.3.2.jar"
export calls=$scratch/calls PATH=$scratch/bin:$PATH
tool() { printf '%s\n' '#!/bin/bash' 'echo "${0##*/} $*" >>"$calls"' "${2:-}" >"$scratch/$1" && chmod +x "$scratch/$1"; } # PATH [CODE]
for name in bin/{kind,minikube,k3s,sudo,rpm,subscription-manager} packaging/dependencies; do tool "$name"; done
tool packaging/build 'echo /dev/null'
tool packaging/container/assemble 'echo image >"$4"'
tool bin/kubectl 'case $* in
        *current-context) echo mine ;; *providerID*) echo "$provider" ;; *labels.minikube*) echo "$profile" ;;
        *kubeletVersion*) echo "$kubelet" ;; *bootID*) echo "$boot" ;; esac'
tool bin/skopeo '[ "$1" = inspect ] || exit 0
        if grep -q "copy.*millrace-kafka" "$calls"; then echo "${later:-$answer}"; else echo "$answer"; fi >&2; exit 1'

deploy() { : >"$calls" && "$scratch/packaging/deploy" --from build "$@" >"$scratch/said" 2>&1; }
runs() { deploy "${@:2}" && grep -q -- "$1" "$calls" || cat "$scratch/said" "$calls"; }            # PATTERN ARGUMENT...
refuses() { ! deploy "${@:2}" && grep -q -- "$1" "$scratch/said" || cat "$scratch/said" "$calls"; } # PATTERN ARGUMENT...

verdict "deploy imports into the kind cluster of the nodes" \
        "$(provider='kind://docker/dev/a kind://docker/dev/b' runs '^kind load image-archive --name dev /.*tar$')"
verdict "deploy imports into the minikube profile of the nodes" "$(profile='dev dev' runs '^minikube image load --profile dev /.*tar$')"
own=$(</proc/sys/kernel/random/boot_id)
verdict "deploy imports into k3s on this machine" "$(kubelet=v1.34.1+k3s1 boot=$own runs 'k3s ctr -n k8s.io images import /.*tar$')"
verdict "deploy refuses k3s with a second node" "$(kubelet=v1.34.1+k3s1 boot="$own other" refuses 'has other nodes')"
verdict "deploy asks for a registry for any other cluster" "$(refuses 'name a registry, or use --import')"
verdict "deploy imports and uses an image of Kafka" "$(runs "IMAGES=4.3.2=localhost/millrace/millrace-kafka:4.3.2$" --import kind --kafka "$scratch/kafka")"
verdict "a failed import applies nothing" "$(refuses 'cannot import' --import false; grep apply "$calls")"

with_kafka=(--kafka "$scratch/kafka" registry.invalid)
for text in 'requested access to the resource is denied' 'unauthorized: not found' 'certificate signed by unknown authority'; do
        verdict "deploy overwrites no tag after the answer: $text" \
                "$(answer=$text refuses 'cannot tell whether' "${with_kafka[@]}"; grep -E 'copy.*:4.3.2(-r2)?$' "$calls")"
done
verdict "deploy pushes to a registry that denies access to a missing repository" \
        "$(answer=denied later='manifest unknown' runs 'copy.*:4.3.2$' "${with_kafka[@]}")"

tool bin/dnf '[[ $* != *repolist* ]] || printf "%s Name disabled\n" baseos-rhui-rpms "$id" "${id%-rpms}"-{debug,source}-rpms'
for name in crb codeready-builder-for-rhel-9-rhui-rpms rhui-codeready-builder-for-rhel-9-x86_64-rhui-rpms; do
        : >"$calls"
        id=$name bash -c "$(sed -n '/^\(crb_ids\|redhat_install\)()/,/^}/p' packaging/dependencies); redhat_install meson"
        verdict "dependencies enables the repository $name" "$(grep -q -- "--set-enabled $name$" "$calls" || cat "$calls" - <<<'it does not')"
done
