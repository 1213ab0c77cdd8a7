#!/bin/bash
# Plans on paper, by somebody who is nobody and has no network: millctl, its plugins and a file are all that it takes. The same
# bytes each time, and no key in them.
. "$(dirname "$0")/../lint/tap.sh"

mkdir "$scratch/plugins" && cp "$build/millctl" "$build/libmillrace.so" "$scratch/" &&
        cp "$build"/{kafka,zookeeper,connect,rhel-baremetal,kubernetes,openshift}.so "$scratch/plugins/" && cp etc/examples/*.yaml "$scratch/"
chmod -R a+rX,go-w "$scratch"

# Whoever may not become nobody is not root either.
as_nobody() { # CMD...
        local alone=()
        [ "$(id -u)" != 0 ] || alone=(unshare --net setpriv --reuid=65534 --regid=65534 --clear-groups --bounding-set=-all --no-new-privs)
        (cd "$scratch" && env -i LC_ALL=C.UTF-8 PATH=/usr/bin:/bin LD_LIBRARY_PATH="$scratch" MILLRACE_PLUGINS="$scratch/plugins" \
                "${alone[@]}" "$@")
}

twice() { # PLATFORM FILE FORMAT
        local n
        for n in 1 2; do
                as_nobody ./millctl --socket /nowhere plan --platform "$1" -f "$2" -o "$3" >"$scratch/$n" 2>&1 || { tail -n 3 "$scratch/$n"; return; }
        done
        [ -s "$scratch/1" ] || echo "it says nothing"
        cmp "$scratch/1" "$scratch/2" 2>&1
        grep -m 1 'PRIVATE KEY' "$scratch/1"
}

[ "$(id -u)" != 0 ] || verdict "the offline plans run as nobody, without routes or access to /etc/shadow" "$(as_nobody sh -c 'id -u; cat /proc/net/route /etc/shadow' 2>/dev/null |
        grep -v -e '^65534$' -e '^Iface')"

# Passwords where none should be, and a key somebody brought.
cat >"$scratch/careless.yaml" <<'EOF'
apiVersion: v1
kind: Secret
metadata: {name: mine}
stringData:
  a.crt: "-----BEGIN CERTIFICATE-----\ncHVibGlj\n-----END CERTIFICATE-----\n"
  a.key: "-----BEGIN PRIVATE KEY-----\nb3BlbiBzZXNhbWU=\n-----END PRIVATE KEY-----\n"
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: c}
spec:
  kafka:
    version: 3.9.1
    replicas: 1
    jvmOptions: {javaSystemProperties: [{name: db.password, value: sesame-1}]}
    config:
      my.plugin.password: sesame-2
      my.plugin.sasl.jaas.config: 'a.B required user="x" password="sesame-3";'
      my.plugin.url: https://me:sesame-4@host/
    listeners:
    - {name: plain, port: 9092, type: internal, tls: false}
    - name: own
      port: 9093
      type: internal
      tls: true
      configuration: {brokerCertChainAndKey: {secretName: mine, certificate: a.crt, key: a.key}}
    storage: {type: ephemeral}
    template: {kafkaContainer: {env: [{name: API_TOKEN, value: sesame-5}]}}
  zookeeper: {replicas: 1, storage: {type: ephemeral}}
EOF

told() { # PLATFORM FORMAT: what it says, and what of that nobody should read
        as_nobody ./millctl plan --platform "$1" -f careless.yaml -o "$2" >"$scratch/careless" 2>&1 || tail -n 3 "$scratch/careless"
        grep -m 1 -E 'sesame|b3BlbiBzZXNhbWU|PRIVATE' "$scratch/careless"
        [ "$2" != manifests ] || grep -q 'my.plugin.password=(masked c/my.plugin.password)' "$scratch/careless" || echo "the setting is missing"
}

for platform in rhel-baremetal kubernetes openshift; do
        for format in text json manifests; do
                verdict "the plan for $platform as $format shows no password or key" "$(told "$platform" "$format")"
        done
        for file in kafka-persistent kraft-single-node; do
                for format in text json manifests; do
                        verdict "the offline plan of $file for $platform as $format is the same twice" "$(twice "$platform" "$file.yaml" "$format")"
                done
        done
done

# As the manual has it for who tries a build: its plugins are found by themselves. A folder and a file are one plan.
mkdir "$scratch/specs" && cp "$scratch/kafka-persistent.yaml" "$scratch/specs/"
sed 's/my-cluster/other/' "$scratch/kraft-single-node.yaml" >"$scratch/other.yaml"
from_build() { # FILE|FOLDER...
        env -u MILLRACE_PLUGINS "$build/millctl" --socket /nowhere plan -o wide --platform rhel-baremetal "${@/#/-f$scratch/}" 2>/dev/null
}
both=$(from_build specs other.yaml)
verdict "millctl in the build tree plans a folder and a file together" "$(diff <(echo "$both") <(from_build specs && from_build other.yaml) &&
        grep -L -e '^create .*my-cluster-kafka-2' <<<"$both")"
