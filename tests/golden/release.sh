#!/bin/bash
# packaging/build --all writes a whole release, and each part names the same image. It packs the tests' build.
. "$(dirname "$0")/../stack/lib.sh"

set_up "MkDocs and skopeo" "$MILLRACE_REPOSITORY/packaging/dependencies" manual push fetch
programs=$("$MILLRACE_REPOSITORY/tests/stack/programs") || bail "Helm and kubectl are missing"
PATH=$programs:$PATH
version=$(meson introspect "$MILLRACE_BUILD" --projectinfo | jq -r .version) arch=$(dpkg --print-architecture)
name=registry.example.com:5000/team/millraced folder="a release"
cd "$scratch" || exit

build() { "$MILLRACE_REPOSITORY/packaging/build" --from "$MILLRACE_BUILD" "$@"; }
images() { grep -oP '^[^#]*\s"?\K[^\s"]*registry\.[^\s"]+/millraced[^\s"]*' | sort -u; }
chart_images() { helm template millrace "$1" | images; } # CHART
unpack_image() {
        local layer
        skopeo copy -q "oci-archive:$image" "dir:$scratch/image" && mkdir "$scratch/root" || return
        for layer in $(jq -r '.layers[].digest[7:]' "$scratch/image/manifest.json"); do
                tar -C "$scratch/root" -xf "$scratch/image/$layer" || return
        done
}

check "a release fails if one of its parts does" refuses "install failed" build --from nowhere --image $name --all "$folder"
check "a failed release leaves its folder empty" prints_nothing ls -A "$folder"
must "build --all prints the release's folder" prints "$folder" build --image $name --all "$folder"
check "build --all refuses a folder that has files" refuses "is not empty" build --image $name --all "$folder"
cd "$folder" || exit
image=millraced-$version-$(uname -m).oci.tar
files=$(printf '%s\n' {millrace,optional/millrace-dev}"_${version}_$arch.deb" "optional/cockpit-millrace_${version}_all.deb" "$image" \
        "millrace-$version.tgz" millrace-{kubernetes,openshift}"-$version.yaml" "millrace-manual-$version.tar.gz" | sort)
check "the release has exactly its eight files" same "$files" "$(find . -type f ! -name SHA256SUMS -printf '%P\n' | sort)"
check "each file matches its checksum" same "$files" "$(sha256sum -c SHA256SUMS | sed 's/: OK$//' | sort)"
check "the chart names the image" prints "$name:$version" chart_images "millrace-$version.tgz"
for platform in kubernetes openshift; do
        check "the manifest for $platform names the image" prints "$name:$version" images <"millrace-$platform-$version.yaml"
done
check "the image has that name" says "\"$name:$version\"" tar -xOf "$image" index.json
check "skopeo reads the image" unpack_image
check "the daemon in the image runs" says "$version" chroot --userspec 1000:1000 "$scratch/root" /usr/bin/millraced --version
check "a second build of the manual has the same bytes" cmp "millrace-manual-$version.tar.gz" "$(build --manual "$scratch/again")"
for other in "$name:1.10" "$name@sha256:$(printf %064d 1)"; do
        check "the chart can name $other" prints "$other" chart_images "$(build --helm --image "$other" "$scratch/again")"
done
