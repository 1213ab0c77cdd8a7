#!/bin/bash
# The quickstart behind a proxy, with an empty cache, where Java 11 is the default. It gets the tests' package in place of a build.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/proxy.sh"

# What the quickstart fetches, as a repository of Maven.
central=$MILLRACE_TEST_CACHE/central
central_fill() (
        export MAVEN_OPTS="-Dmaven.repo.local=$central -XX:TieredStopAtLevel=1" MILLRACE_TEST_CACHE=$scratch
        "$MILLRACE_REPOSITORY/tests/stack/distribution" 4.3.2 && "$MILLRACE_REPOSITORY/packaging/metrics-agent" "$scratch"
)

clone() {
        rm -rf "$root/root/.m2" "$root/srv/trusted" && mkdir -p "$root/root/millrace" &&
                tar -C "$MILLRACE_REPOSITORY" -c etc packaging tests/stack | tar -C "$root/root/millrace" -x &&
                cp "$package" "$root/root/millrace.deb" && printf '#!/bin/sh\necho /root/millrace.deb\n' >"$root/root/millrace/packaging/build" &&
                h1 keytool -importcert -noprompt -file /etc/ssl/certs/ca-certificates.crt -keystore /srv/trusted -storetype JKS -storepass public &&
                echo 'MAVEN_OPTS="-Djavax.net.ssl.trustStore=/srv/trusted -XX:TieredStopAtLevel=1"' >"$root/etc/mavenrc"
}
quickstart() { proxied h1 MILLRACE_TEST_CACHE=/root/cache "$@" /root/millrace/packaging/quickstart 2>&1 | tee "$scratch/said"; } # VARIABLE=VALUE...

package=${MILLRACE_PACKAGE:-$("$MILLRACE_REPOSITORY/packaging/build")} || bail "the package does not build"
set_up "Maven's repository" central_fill
set_up "the hosts" host up h1 gate
root=$(root_of h1)
set_up "the proxy" proxy_start h1
ln -s "$central" "$www/maven2"
set_up "the clone" clone
set_up "Java 11" java_11_outranks h1

check "the quickstart obeys no_proxy, and names the variables when it fails" refuses "set https_proxy" quickstart no_proxy=localhost,.apache.org
must "the quickstart sends and reads its messages" says "Kafka is ready" quickstart
check "Kafka came through the proxy" prints 1 downloads_of kafka_2.13-4.3.2.jar
check "Prometheus' agent came through the proxy" h1 sh -c 'ls /root/millrace/build/jmx_prometheus_javaagent-*.jar'
check "Java 11 is still the default" says 'version "11.' h1 java -version
check "the Kafka command that the quickstart suggests works" says "Topic: quickstart-" h1 sh -c "$(grep kafka-topics.sh "$scratch/said")"
host crash h1 # faster than a shutdown
