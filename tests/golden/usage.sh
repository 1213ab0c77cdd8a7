#!/bin/bash
# Each script in packaging answers --help and refuses an unknown option, before it does anything. dpkg alone calls those in debian/.
# level: short
. "$(dirname "$0")/../stack/lib.sh"

# A script that goes on anyway has no root, cannot write to its copy, and reaches no server.
cp -r "$MILLRACE_REPOSITORY"/{packaging,meson.build} "$scratch/" && mkdir "$scratch/bin" && chmod -R a+rX "$scratch" || exit
for program in kubectl mvn curl firewall-cmd; do ln -s /bin/false "$scratch/bin/$program"; done
cd "$scratch/packaging" || exit
user=()
[ "$(id -u)" != 0 ] || user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
run() { "${user[@]}" env "PATH=$scratch/bin:/usr/bin:/bin" "./$1" "${@:2}" </dev/null; } # SCRIPT ARGUMENT...
helps() { run "$@" --help 2>/dev/null | grep -E "$(basename "${1//-/.}")|millctl host"; }

while read -r command; do
        check "$command --help prints its usage" helps $command
        complete=${command/assemble/assemble daemon}
        check "$command refuses an unknown option" refuses --colour run ${complete/sbom/sbom a.deb 1} --colour
done < <(find . -type f -perm -u+x ! -path './debian/*' -printf '%P\n' | sort
        printf '%s\n' 'quickstart '{remove,zookeeper,enter} 'dependencies --list build' 'build --helm folder')

check "quickstart enter leaves later options to its command" refuses "root is needed" run quickstart enter millctl --help
check "build refuses an option without its value" refuses "--image needs a value" run build --image --all
check "build refuses two formats" refuses "not both" run build --deb --helm
check "build refuses two folders" refuses "only one folder" run build a b
check "build --all asks for the image's name" refuses "add --image" run build --all
check "build --all refuses a digest" refuses "give --image a tag" run build --all --image example.com/a@sha256:0
check "build refuses an empty tag" refuses "not the name of an image" run build --all --image example.com/a:
