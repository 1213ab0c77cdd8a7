# Jars that a node may have beside Kafka's, from the profiles of pom.xml. Sourced after lib.sh and cluster.sh.

# Several scripts may want the same jars at once.
maven_once() ( # DIRECTORY ARGUMENT...
        exec 9>"$1.lock" && flock 9 || return
        [ ! -e "$1" ] || return 0
        rm -rf "$1.new"
        mvn -q -B -ntp -f "$MILLRACE_REPOSITORY/tests/stack/pom.xml" "${@:2}" "-DoutputDirectory=$1.new" </dev/null &&
                chmod -R a+rX "$1.new" && mv -T "$1.new" "$1"
)

# It sets $extras. The groups leave out what Kafka has.
extras_fetch() { # extras|oauth
        local groups=io.prometheus.jmx,io.prometheus,io.strimzi
        [ "$1" != oauth ] || groups=io.strimzi,com.nimbusds,com.jayway.jsonpath,net.minidev,org.ow2.asm
        extras=$MILLRACE_TEST_CACHE/dist/extras-$1
        maven_once "$extras" -P "$1" dependency:copy-dependencies "-DincludeGroupIds=$groups"
}

extras_use() {
        sed -i "s|^  directory:.*|&\n  extras: $extras|" "$(root_of h1)/etc/millrace/hostd.yaml"
        h1 systemctl try-restart millrace-hostd
}
