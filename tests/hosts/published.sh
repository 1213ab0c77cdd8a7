#!/bin/bash
# The releases that are tested are all that Maven's repository has whole, so a new one is missed by nobody: it gets a row in
# plugins/common/version.c and a line in tests/stack/releases. Needs no host.
. "$(dirname "$0")/../worlds/one-host.sh"

kafka=https://repo.maven.apache.org/maven2/org/apache/kafka # where Maven looks unless it is told otherwise
# Releases of which the repository lacks a part, and the part: RELEASE/ARTIFACT.
incomplete=(4.0.1/connect-api)

current() { sed -n '/^3\.8\.0$/,$p' | xargs; } # older lines get no more releases
# Candidates of releases have letters in their names.
published() {
        curl -sSf --retry 5 -m 60 "$kafka/kafka_2.13/maven-metadata.xml" | sed -nE 's,.*<version>([0-9.]+)</version>.*,\1,p' | sort -V | current
}
known() { sed 's/.* use one of //; s/, / /g' "$MILLRACE_REPOSITORY/tests/golden/bad/version-newer.message"; }
tested() { { cut -d' ' -f1 "$MILLRACE_REPOSITORY/tests/stack/releases"; printf '%s\n' "${incomplete[@]%/*}"; } | sort -V | current; }
is_lacking() { # RELEASE/ARTIFACT
        same 404 "$(curl -sS --retry 5 -m 60 -o /dev/null -w '%{http_code}' "$kafka/${1#*/}/${1%/*}/${1#*/}-${1%/*}.jar")"
}

found=$(published)
check "Maven Central lists Kafka releases" [ -n "$found" ]
check "millrace knows every published Kafka release since 3.8.0" same "$found" "$(known)"
check "every published Kafka release since 3.8.0 is tested or listed as incomplete" same "$found" "$(tested)"
for one in "${incomplete[@]}"; do
        check "Kafka ${one%/*} still lacks ${one#*/} on Maven Central" is_lacking "$one"
done
