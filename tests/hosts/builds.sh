#!/bin/bash
# spec.build on a host: Kafka's file connectors from a server on loopback, as a jar, in archives and by Maven.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/connect.sh"

libs=$MILLRACE_TEST_CACHE/dist/kafka-4.3.1/libs
jar=$libs/connect-file-4.3.1.jar
worker=connect@c-connect-0.service
open=http://127.0.0.1:8000
private=http://me:s3cr%40t@127.0.0.1:8000/private

build() { # ARTIFACTS [FIELDS]
        object KafkaConnect c "spec: {version: 4.3.1, replicas: 1, bootstrapServers: 'a-kafka-bootstrap:9092', $heap, $(group c),${2:+ $2,}
  config: {$light}${1:+, build: {plugins: [{name: files, artifacts: [$1]\}]\}}}" | ctl apply -f -
}
plugins() { h1 curl -sf http://h1:8083/connector-plugins; }
set_in_use() { h1 sed -n 's/^plugin.path=.*,//p' /etc/millrace/nodes/c-connect-0/connect.properties; }
files_in_use() { h1 find "$(set_in_use)" -type f -printf '%P\n' | sort | xargs; }
sets() { h1 find /var/lib/millrace-dist -maxdepth 1 -type d -name 'artifacts-*'; }
state() { echo "$(property $worker MainPID) $(set_in_use)"; }
has_files() { same "$1" "$(files_in_use)"; }
rolls_to() { wait_for 120 "the new set" has_files "$1" && settles_as kafkaconnect/c && plugins | contains FileStreamSource; }
has_line() { h1 timeout 20 kcat -C -b h1:9092 -t lines -c 1 | contains "$1"; }
only_one_set() { same "$(set_in_use)" "$(sets)"; }

maven_put() { # ARTIFACT DEPENDENCIES JAR
        local base=$www/private/org/example/$1/1.0/$1-1.0
        install -D -m 0644 "$3" "$base.jar"
        echo "<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>$1</artifactId>
                <version>1.0</version><dependencies>$2</dependencies></project>" >"$base.pom"
}

serve() {
        root=$(root_of h1) www=$(root_of h1)/srv/www
        install -D -m 0644 "$jar" "$www/private/file.jar"
        tar -C "$www" -czf "$www/file.tgz" private/file.jar
        echo note >"$www/note"
        (cd "$www" && python3 -m zipfile -c note.zip note)
        maven_put top '<dependency><groupId>org.example</groupId><artifactId>file</artifactId><version>1.0</version></dependency>
                <dependency><groupId>org.example</groupId><artifactId>late</artifactId><version>1.0</version><scope>runtime</scope></dependency>' "$www/note.zip"
        maven_put late '' "$www/note.zip"
        maven_put file '' "$jar"
        # Maven's own plugin comes from what assembled the distribution, so that Maven asks only this server.
        # The second mirror blocks loopback as Maven's own settings block every other http:// repository.
        h1 ln -s "$HOME/.m2/repository" /srv/www/central
        echo "<settings><mirrors><mirror><id>test</id><mirrorOf>*,!artifacts</mirrorOf><url>$open/central</url></mirror>
                <mirror><id>blocker</id><mirrorOf>*</mirrorOf><url>$open/blocked</url><blocked>true</blocked></mirror></mirrors></settings>" |
                h1 tee /etc/maven/settings.xml >/dev/null
        cp "$MILLRACE_REPOSITORY/tests/stack/artifacts.py" "$root/srv/"
        h1 systemd-run -q --unit=www python3 /srv/artifacts.py /srv/www
}

without_file_connectors() {
        h1 sh -c "mkdir -p /opt/plain/libs && ln -s $libs/* /opt/plain/libs && rm /opt/plain/libs/connect-file-*"
        h1 sed -i 's,directory: .*,directory: /opt/plain,' /etc/millrace/hostd.yaml
}

world_up
serve
without_file_connectors
secured_kafka a 4.3.1 | ctl apply -f - >/dev/null
build "" >/dev/null
must "a worker runs" settles_as kafkaconnect/c
check "a worker without a build has no file connectors" lacks FileStream -- plugins

sum=$(sha512sum "$jar" | cut -d' ' -f1)
build "{type: jar, url: '${private/s3cr/s3crx}/file.jar', sha512sum: $sum}" >/dev/null
check "a wrong password is reported" status_says kafkaconnect/c "files.artifacts[0]: the download: HTTP 401"
build "{type: jar, url: '$private/file.jar', sha512sum: $sum}" >/dev/null
must "the worker gets the jar with the right password" rolls_to files/0/artifact.jar
check "a connector of the downloaded jar is created" wait_for 60 "the connector" h1 curl -s --fail-with-body -X PUT -H 'Content-Type: application/json' \
        -d '{"connector.class": "FileStreamSource", "topic": "lines", "file": "/etc/os-release"}' http://h1:8083/connectors/source/config
check "the connector of the downloaded jar sends lines" wait_for 60 "a line" has_line NAME
check "a second pass plans nothing" second_pass

before=$(state)
build "{type: tgz, url: '$open/file.tgz', sha512sum: $sum}" >/dev/null
check "a wrong checksum is reported" status_says kafkaconnect/c "its SHA-512 is $(sha512sum "$www/file.tgz" | cut -d' ' -f1)"
check "the worker keeps running with its old artifacts after a wrong checksum" same "$before" "$(state)"
check "a build with a wrong checksum leaves no artifact directory" only_one_set

build "{type: tgz, url: '$open/file.tgz'}, {type: zip, url: '$open/note.zip'}, {type: other, url: '$open/note', fileName: read.me}" >/dev/null
check "archives are unpacked, and the worker rolls" rolls_to "files/0/private/file.jar files/1/note files/2/read.me"

build "{type: maven, repository: '$private', group: org.example, artifact: absent, version: '1.0'}" >/dev/null
check "Maven's error is reported" wait_for 60 "Maven" status_says kafkaconnect/c "org.example:absent:jar:1.0"
top="{type: maven, repository: '$open/absent', mirrors: [{url: '$private'}], includeScope: compile, group: org.example, artifact: top, version: '1.0'}"
build "$top" >/dev/null
check "Maven brings a jar with its dependencies from a mirror, and a scope leaves one out" rolls_to "files/0/file-1.0.jar files/0/top-1.0.jar"

check "no password is in the journal, the status or a plan" eval '{ h1 journalctl --no-pager && ctl get kafkaconnect c -o json | jq .status &&
        ctl get kafkaconnect c -o yaml | ctl plan --platform rhel-baremetal -f - -o manifests; } >"$scratch/all" && ! grep s3cr "$scratch/all"'
check "no password is in a file that a worker can read" eval 'h1 grep -rq s3cr /var/lib/millrace-host &&
        lacks -v ":0$" -- h1 runuser -u kafka-connect -- sh -c "grep -rcs s3cr /var/lib/millrace-host /var/lib/millrace-dist /etc/millrace; [ \$? -le 2 ]"'

h1 sh -c 'touch -d "2 hours ago" /var/lib/millrace-host/artifacts/*'
build "$top" "resources: {limits: {cpu: 2}}" >/dev/null
check "the next change on the host removes the old artifacts that are not in use" wait_for 60 "the removal" only_one_set
