#!/bin/bash
# The images of Kafka 3 and 4: made from their description, and java in them runs the
# release they are named after, also by a script of the release and with the agent of Prometheus; there is a shell and tar, and
# nothing else. The last image also gets its class-data archive, and the launcher starts java with it. It needs root.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/kubernetes.sh"

# Maven has the jars of a release, and not its scripts. This one does as they do.
release_make() { # LIBS
        rm -rf "$scratch/release" && mkdir -p "$scratch/release/bin" && ln -s "$1" "$scratch/release/libs" || return
        cat >"$scratch/release/bin/kafka-run.sh" <<-'SCRIPT'
		#!/bin/bash
		base_dir=$(dirname $0)/..
		[[ $(uname -a) =~ "CYGWIN" ]] && exit 1
		mkdir -p "$LOG_DIR" || exit
		for file in "$base_dir"/libs/*; do
		  [ -n "$(echo "$file" | egrep "(-(test|src)\.jar|jar.asc)$")" ] || CLASSPATH=$CLASSPATH:$file
		done
		exec "$JAVA_HOME/bin/java" -Xmx128m -cp "$CLASSPATH" $KAFKA_OPTS "$@"
	SCRIPT
        chmod +x "$scratch/release/bin/kafka-run.sh"
}
image_make() { # VERSION [OPTION]
        release_make "$("$MILLRACE_REPOSITORY/tests/stack/distribution" "$1")/libs" &&
                "$MILLRACE_REPOSITORY/packaging/container/assemble" --name "localhost/millrace/kafka:$1" --output "$scratch/image.tar" "${@:2}" kafka "$scratch/release/libs"
}
# As a container's file system is made of an archive: one layer over the other.
unpack() {
        local blobs=$scratch/image/blobs/sha256 manifest layer
        rm -rf "$scratch/image" "$scratch/root"
        mkdir "$scratch/image" "$scratch/root" && tar -xf "$scratch/image.tar" -C "$scratch/image" || return
        manifest=$blobs/$(jq -r '.manifests[0].digest | ltrimstr("sha256:")' "$scratch/image/index.json")
        for layer in $(jq -r '.layers[].digest | ltrimstr("sha256:")' "$manifest"); do
                tar -xf "$blobs/$layer" -C "$scratch/root" || return
        done
        config=$(jq .config "$blobs/$(jq -r '.config.digest | ltrimstr("sha256:")' "$manifest")")
}
within() { unshare --mount --pid --fork --mount-proc="$scratch/root/proc" chroot --userspec=1000:1000 "$scratch/root" "$@"; }
runs_kafka() { # VERSION
        unpack && mkdir "$scratch/root/proc" && same "$1" "$(within /opt/java/openjdk/bin/java -Xmx128m -cp '/opt/kafka/libs/*' kafka.Kafka --version)"
}

# As kubectl exec runs it: with the variables and in the directory of the image.
executed() { # COMMAND...
        local variables
        readarray -t variables < <(jq -r '.Env[]' <<<"$config")
        within /usr/bin/env -i "${variables[@]}" bash -c 'cd "$1" && shift && "$@"' bash "$(jq -r .WorkingDir <<<"$config")" "$@"
}
is_script() { same "$1" "$(executed bin/kafka-run.sh kafka.Kafka --version)" && same "$1" "$(executed kafka-run.sh kafka.Kafka --version)"; } # VERSION
is_copied() { same "$(echo ./etc/passwd)" "$(executed tar cf - -C / ./etc/passwd | tar tf -)"; }
# Where the launcher looks for it.
has_agent() { # VERSION
        local agent
        agent=$(cd "$scratch/root" && ls opt/*/jmx_prometheus_javaagent*.jar) && echo '{}' >"$scratch/root/tmp/rules.yaml" &&
                same "$1" "$(unshare --net "$BASH" -c "ip link set lo up; $(declare -f within executed); scratch=$scratch config='$config'
                        executed env KAFKA_OPTS=-javaagent:/$agent=127.0.0.1:9404:/tmp/rules.yaml kafka-run.sh kafka.Kafka --version")"
}

# The JRE and the shell with what they are linked with, the jars, the scripts, and who runs them.
nothing_else() {
        [ -d "$scratch/root/opt/kafka/libs" ] || return
        lacks -vE '^\./(opt/java/openjdk|opt/kafka/(libs|bin|classes)|opt/prometheus|usr/bin|lib|lib64)/|^\./(etc/(passwd|group)|opt/kafka/kafka\.jsa)$' -- env -C "$scratch/root" find . -type f
}
runs_zookeeper() { within /opt/java/openjdk/bin/java -Xmx128m -cp '/opt/kafka/libs/*' org.apache.zookeeper.Version | grep '^3\.'; }

architecture_on() { # MACHINE
        mkdir -p "$scratch/empty" && python3 -c 'import os, runpy, sys
system = os.uname_result([*os.uname()[:4], sys.argv.pop()])
os.uname = lambda: system
runpy.run_path(sys.argv.pop(1), run_name="__main__")' "$MILLRACE_REPOSITORY/packaging/container/assemble" \
                --name localhost/empty:1 --output "$scratch/image.tar" directory "$scratch/empty" "$1" &&
                grep -aoP '"architecture": "\K\w+' "$scratch/image.tar"
}
for pair in x86_64:amd64 aarch64:arm64 ppc64le:ppc64le s390x:s390x; do
        check "an image that is built on ${pair%:*} is for ${pair#*:}" prints "${pair#*:}" architecture_on "${pair%:*}"
done

[ "$(id -u)" = 0 ] || bail "chroot needs root"
for version in 3.9.1 4.3.1; do
        last=$version
        options=()
        [[ $version != 3.* ]] || options=(--no-archive)
        check "$version: the Kafka image is built" image_make "$version" "${options[@]}" &&
                check "$version: java in the image runs Kafka $version" runs_kafka "$version"
        check "$version: the image has no unexpected files" nothing_else
        check "$version: a script like those of the release runs in the image" is_script "$version"
        check "$version: tar copies a file out of the image" is_copied
        check "$version: Kafka runs with the image's Prometheus agent" has_agent "$version"
        [[ $version != 3.* ]] || check "$version: the image runs ZooKeeper's Version class" runs_zookeeper
        note "$version: $(($(stat -c %s "$scratch/image.tar") / 1000000)) MB"
done

# --- the class-data archive

root=$scratch/root
# A new container of a pod, with a user that the image does not know. The class only prints the version.
launched() {
        printf '%s\n' "java /opt/java/openjdk/bin/java" "other-java /usr/bin/java" "libs /opt/kafka/libs" "option -Xmx128m" \
                "option -Xlog:class+load" "class kafka.Kafka" "argument --version" >"$root/tmp/launch" &&
                unshare --mount --pid --fork --mount-proc="$root/proc" chroot --userspec=1000680000:0 "$root" /launch /tmp /tmp >"$scratch/loaded" &&
                grep -x "$last" "$scratch/loaded"
}
loads_from() { rm -f "$root/tmp/archive-tried" && launched && grep " kafka.Kafka source: $1" "$scratch/loaded"; } # SOURCE
# What a container engine runs.
archive_make() {
        rm "$root/opt/kafka/kafka.jsa" && chown 1000 "$root/opt/kafka" &&
                executed sh -c "$(sed -n 's/^RUN \(.*kafka\.jsa\)/\1/p' "$MILLRACE_REPOSITORY/packaging/container/Containerfile.kafka")"
}
damage() { dd if=/dev/zero of="$root/opt/kafka/kafka.jsa" bs=1M seek=1 count=50 conv=notrunc status=none; }

cp "$MILLRACE_BUILD/millrace-launch" "$root/launch"
jar=$root/opt/kafka/libs/kafka-clients-$last.jar
check "a node takes Kafka's classes from the class-data archive" loads_from "shared objects file"
check "a node takes Kafka's classes from the archive that the Containerfile makes" eval 'archive_make && loads_from "shared objects file"'
check "a node starts with a class-data archive that is older than a jar" eval 'touch "$jar" && loads_from file: && touch -d @1 "$jar"'
check "a node starts with a damaged class-data archive, at the latest on a retry" eval 'damage && { loads_from file: || launched; }'
check "a node starts with a truncated class-data archive" eval 'truncate -s 100 "$root/opt/kafka/kafka.jsa" && loads_from file:'
