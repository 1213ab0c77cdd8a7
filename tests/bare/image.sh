#!/bin/bash
# Buildah compiles the daemon's image from the clone, by Containerfile.source. debootstrap makes the base, so no registry is needed.
# It does not optimize, which saves minutes. MILLRACE_KEEP=yes keeps the images.
# patience: 3600
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/bare.sh"

cd "$MILLRACE_REPOSITORY" || exit
storage=$(mktemp -d -p /var/tmp)
if [ -n "${MILLRACE_KEEP:-}" ]; then note "the images are in $storage"; else at_exit 'rm -rf --one-file-system "$storage"'; fi
export BUILDAH_ISOLATION=chroot
buildah() { command buildah --root "$storage/root" --runroot "$storage/run" --storage-driver vfs "$@"; }

make_base() {
        local container root
        container=$(buildah from scratch) && root=$(buildah mount "$container") && bare_copy bookworm "$root" &&
                chroot "$root" sh -c 'update-ca-certificates && apt-get clean && rm -rf /usr/share/man/*' &&
                buildah commit -q --rm "$container" localhost/base
}
run() { buildah run -v "$PWD/etc/examples:/specs:ro" --workingdir /specs daemon -- "$@"; }

set_up Buildah packaging/dependencies buildah
set_up "the base image" make_base
must "the image builds from the clone" buildah build --pull-never --build-arg BASE=localhost/base --build-arg CFLAGS=-O0 \
        -f packaging/container/Containerfile.source -t localhost/millraced .
must "a container is made of the image" buildah from --pull-never --name daemon localhost/millraced
check "the image starts the daemon, as a user that runAsNonRoot accepts" prints "[/usr/bin/millraced] 1000:1000" \
        buildah inspect --format '{{.OCIv1.Config.Entrypoint}} {{.OCIv1.Config.User}}' daemon
check "each program and plugin finds its libraries" lacks "not found" -- \
        run sh -c 'ldd /usr/bin/mill* /usr/libexec/millrace/millrace-place /usr/lib/millrace/plugins/*'
check "the daemon accepts the settings of an installation" run sh -c 'echo "$0" >/tmp/a.yaml && millraced --check -c /tmp/a.yaml' \
        "$(sed -n 's/^    //p' packaging/kubernetes/daemon/settings.yaml)"
for platform in kubernetes openshift hosts; do
        check "millctl plans for $platform from the image" says my-cluster run millctl plan --platform $platform -f kraft-persistent.yaml
done
check "the image has the launcher and the jars for pods" run bash -c 'ls /usr/libexec/millrace/millrace-launch \
        /usr/share/millrace/jars/{jmx_prometheus_javaagent,kafka-kubernetes-config-provider,kafka-oauth-common}/*.jar'
check "the image has no compiler and no sources" run test ! -e /usr/bin/gcc -a ! -e /src/meson.build
