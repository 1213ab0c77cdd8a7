#!/bin/bash
# packaging/build --all writes a whole release, and each part names the same image. It packs the tests' build.
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"

set_up "MkDocs and skopeo" "$MILLRACE_REPOSITORY/packaging/dependencies" manual push fetch
programs=$("$MILLRACE_REPOSITORY/tests/stack/programs") || bail "Helm and kubectl are missing"
spdx=$("$MILLRACE_REPOSITORY/tests/stack/conda" python=3.12 spdx-tools=0.8) || bail "the validator of SPDX is missing"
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
listed_files() { jq -r '.files[] | "\(.checksums[] | select(.algorithm == "SHA256").checksumValue)  \(.fileName)"' "$1" | sort; } # SBOM
real_files() { (cd "$1" && find . -type f -exec sha256sum {} + | sort); }                                                        # FOLDER
# Prints "FILE PURL" for each origin of a file.
origins() { # SBOM
        jq -r 'INDEX(.files[], .packages[]; .SPDXID) as $all | .relationships[] | select(.relationshipType == "GENERATED_FROM") |
                "\($all[.spdxElementId].fileName) \($all[.relatedSpdxElement].externalRefs[0].referenceLocator)"' "$1"
}
# Maven's repository has each jar under the name that the SBOM gives it.
are_maven_jars() { # SBOM FOLDER
        local jar purl n=0
        while read -r jar; do
                for purl in $(origins "$1" | sed -n "s|^$jar pkg:maven/||p") none; do
                        [[ $purl =~ (.*)/(.*)@(.*) ]] || { echo "no origin of $jar has its bytes" && return 1; }
                        ! cmp -s "$2/$jar" ~/.m2/repository/"${BASH_REMATCH[1]//.//}/${BASH_REMATCH[2]}/${BASH_REMATCH[3]}"/*.jar || break
                done
                n=$((n + 1))
        done < <(cd "$2" && find . -name '*.jar')
        [ "$n" -gt 0 ]
}
check_sbom() { # WHAT FILE FOLDER
        local sbom=$2.spdx.json
        check "spdx-tools accepts the SBOM of $1" "$spdx/bin/pyspdxtools" -i "$sbom"
        check "the SBOM of $1 has its checksum" says "$(sha256sum <"$2" | cut -c1-64)" jq '.packages[0].checksums' "$sbom"
        check "the SBOM of $1 has exactly its files" same "$(real_files "$3")" "$(listed_files "$sbom")"
        check "the SBOM of $1 names each jar as Maven does" are_maven_jars "$sbom" "$3"
        check "the SBOM of $1 has a library that the agent bundles" says "javaagent.jar pkg:maven/org.yaml/snakeyaml@" origins "$sbom"
}

check "a release fails if one of its parts does" refuses "install failed" build --from nowhere --image $name --all "$folder"
check "a failed release leaves its folder empty" prints_nothing ls -A "$folder"
must "build --all prints the release's folder" prints "$folder" build --image $name --all "$folder"
check "build --all refuses a folder that has files" refuses "is not empty" build --image $name --all "$folder"
cd "$folder" || exit
image=millraced-$version-$(uname -m).oci.tar package=millrace_${version}_$arch.deb
files=$(printf '%s\n' {millrace,optional/millrace-dev}"_${version}_$arch.deb" "optional/cockpit-millrace_${version}_all.deb" "$image" \
        "millrace-$version.tgz" millrace-{kubernetes,openshift}"-$version.yaml" "millrace-manual-$version.tar.gz" {"$package","$image"}.spdx.json | sort)
check "the release has exactly its ten files" same "$files" "$(find . -type f ! -name SHA256SUMS -printf '%P\n' | sort)"
check "each file matches its checksum" same "$files" "$(sha256sum -c SHA256SUMS | sed 's/: OK$//' | sort)"
check "the chart names the image" prints "$name:$version" chart_images "millrace-$version.tgz"
for platform in kubernetes openshift; do
        check "the manifest for $platform names the image" prints "$name:$version" images <"millrace-$platform-$version.yaml"
done
check "the image has that name" says "\"$name:$version\"" tar -xOf "$image" index.json
check "skopeo reads the image" unpack_image
check "the daemon in the image runs" says "$version" chroot --userspec 1000:1000 "$scratch/root" /usr/bin/millraced --version
must "the package is unpacked" dpkg-deb -x "$package" "$scratch/package"
check_sbom "the package" "$package" "$scratch/package"
check_sbom "the image" "$image" "$scratch/root"
check "the image's SBOM names the package of each library" same "$(cd "$scratch/root" && find . -name '*.so.*' | sort)" \
        "$(origins "$image.spdx.json" | sed -n 's| pkg:deb/.*||p' | sort)"
check "the image's SBOM has the version of this machine's zlib" same "$(dpkg-query -Wf '${Version}' "zlib1g:$arch")" \
        "$(jq -r '.packages[] | select(.name == "zlib1g").versionInfo' "$image.spdx.json")"
check "a second release has the same bytes" cmp SHA256SUMS "$(build --image $name --all "$scratch/second")/SHA256SUMS"
for other in "$name:1.10" "$name@sha256:$(printf %064d 1)"; do
        check "the chart can name $other" prints "$other" chart_images "$(build --helm --image "$other" "$scratch/again")"
done
