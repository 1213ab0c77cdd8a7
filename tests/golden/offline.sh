#!/bin/bash
# Plans on paper, by somebody who is nobody and has no network: millctl, its plugins and a file are all that it takes. The same
# bytes each time, and no key in them.
# level: short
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

verdict "a change is planned without a daemon, a network or root" "$(as_nobody ./millctl --socket /nowhere plan --platform kubernetes \
        --before kraft-persistent.yaml -f /dev/null 2>&1 | errors_of grep '^loss ')"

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
        [ "$2" != manifests ] || grep -qE 'my.plugin.password(=|":")\(masked ' "$scratch/careless" || echo "the setting is missing"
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

lacked() { # PLATFORM NAMES CONFIGURATION: the hosts that the plan misses in a certificate for CN=cn.example.com
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=cn.example.com -addext "subjectAltName=$2" \
                -keyout "$scratch/own.key" -out "$scratch/own.crt" 2>/dev/null
        install -m 644 /dev/stdin "$scratch/own.yaml" <<EOF
{apiVersion: v1, kind: Secret, metadata: {name: own}, data: {crt: $(base64 -w0 "$scratch/own.crt"), key: $(base64 -w0 "$scratch/own.key")}}
---
{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: c}, spec: {zookeeper: {replicas: 1, storage: {type: ephemeral}},
  kafka: {replicas: 1, storage: {type: ephemeral}, listeners: [{name: own, port: 9093, tls: true, type: ${3%% *},
    configuration: {brokerCertChainAndKey: {secretName: own, certificate: crt, key: key}, ${3#* }}}]}}}
EOF
        as_nobody ./millctl plan --platform "$1" -f own.yaml >"$scratch/own" 2>&1 || tail -n 3 "$scratch/own"
        grep -oP 'the certificate lacks \K.*(?=, so clients)' "$scratch/own" | sed 's/ ([^)]*)//g; s/, /,/g' | grep . || echo nothing
}

while read -r platform names expected listener; do
        verdict "on $platform, a certificate for $names lacks $expected for the listener $listener" \
                "$(lacked "$platform" "$names" "$listener " | grep -vxF "$expected")"
done <<'EOF'
rhel-baremetal DNS:a.example.com nothing internal
rhel-baremetal DNS:A.Example.com nothing internal advertisedHostTemplate: a.example.COM
rhel-baremetal DNS:*.example.com nothing internal advertisedHostTemplate: a.example.com
rhel-baremetal DNS:*.example.com a.b.example.com internal advertisedHostTemplate: a.b.example.com
rhel-baremetal DNS:*.example.com example.com internal advertisedHostTemplate: example.com
rhel-baremetal DNS:a.example.com cn.example.com internal advertisedHostTemplate: cn.example.com
rhel-baremetal IP:192.0.2.1 nothing internal advertisedHostTemplate: cn.example.com
rhel-baremetal IP:192.0.2.1 nothing internal advertisedHostTemplate: 192.0.2.1
rhel-baremetal DNS:192.0.2.1 192.0.2.1 internal advertisedHostTemplate: 192.0.2.1
rhel-baremetal IP:2001:db8:0::1 nothing internal brokers: [{broker: 0, advertisedHost: "[2001:db8::1]"}]
kubernetes DNS:*.default.svc c-kafka-0-0.c-kafka-brokers.default.svc internal
kubernetes DNS:*.c-kafka-brokers.default.svc c-kafka-bootstrap.default.svc internal
kubernetes DNS:*.default.svc nothing cluster-ip
kubernetes DNS:*.default.svc.cluster.local,DNS:*.c-kafka-brokers.default.svc.cluster.local nothing internal useServiceDnsDomain: true
kubernetes DNS:a.example.com nothing internal advertisedHostTemplate: a.example.com
kubernetes DNS:a.example.com nothing loadbalancer
openshift DNS:a.example.com all.example.com,b0.example.com route bootstrap: {host: all.example.com}, hostTemplate: "b{nodeId}.example.com"
EOF

# A cluster "shop" with three pools. The variables metadata, kafka and pool add fields.
plan_shop() { # DOCUMENT...
        local name
        {
                echo "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: shop, ${metadata-}}, spec: {kafka: {
  listeners: [{name: login, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}], ${kafka-}}}}"
                for name in east north west; do
                        printf -- '---\n%s\n' "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $name, labels: {strimzi.io/cluster: shop}},
  spec: {replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi}, ${pool-}}}"
                done
                printf -- '---\n%s\n' "$@"
        } | install -m 644 /dev/stdin "$scratch/shop.yaml"
        as_nobody ./millctl plan --platform rhel-baremetal -f shop.yaml -o manifests >"$scratch/shop" 2>&1
}
says() { # COUNT TEXT: lines of that plan
        [ "$(grep -cF -- "$2" "$scratch/shop")" = "$1" ] || { echo "not $1 times: $2" && head -n 5 "$scratch/shop"; }
}
logs_in() { echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: logs, namespace: $1}, data: {file: '$2'}}"; }
external='logging: {type: external, valueFrom: {configMapKeyRef: {name: logs, key: file}}}'

pool='template: {pod: {securityContext: {fsGroup: 2000}}}' plan_shop
verdict "a warning of three pools stands once, and names them" "$(says 1 'ignored here' && says 1 '(KafkaNodePool east, north, west)')"
kafka=$external plan_shop "$(logs_in default appender.out.layout.type=JsonTemplateLayout)"
verdict "external logging warns of a layout that Kafka lacks" "$(says 1 log4j-layout-template-json)"
kafka=$external plan_shop "$(logs_in default '#appender.out.layout.type=JsonTemplateLayout')"
verdict "a comment that names such a layout gives no warning" "$(says 3 '#appender.out' && says 0 log4j-layout-template-json)"
kafka='logging: {type: inline, loggers: {appender.console.layout.type: JsonLayout}}' plan_shop
verdict "another layout gets no pattern" "$(says 3 layout.type=JsonLayout && says 0 layout.pattern)"
kafka=$external plan_shop "$(logs_in streams rootLogger.level=INFO)"
verdict "the error for a ConfigMap in another namespace names both" \
        "$(says 1 'configMapKeyRef: the ConfigMap logs is in the namespace streams, but the Kafka shop is in default' && says 1 '-n streams')"
kafka='template: {pod: {volumes: [{name: v, secret: {secretName: keys}}]}}' plan_shop '{apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: streams}}'
verdict "a warning names a Secret in another namespace" "$(says 1 'warning: the Secret keys is in the namespace streams')"
for case in none:1 mtls:0; do
        metadata="annotations: {strimzi.io/internal-cluster-security: '{\"authentication\": {\"type\": \"${case%:*}\"}}'}" plan_shop
        verdict "the internal authentication ${case%:*} gives ${case#*:} warnings" \
                "$(says 3 layout.pattern && says "${case#*:}" 'internal-cluster-security has no effect')"
done
plan_shop "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: till, labels: {strimzi.io/cluster: shop}}, spec: {authentication: {type: scram-sha-512}}}" \
        "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: typo},
  spec: {kafka: {name: shop, listener: logni}, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: till}}}"
verdict "a KafkaAccess finds its cluster and user in the file, and warns of a wrong listener" "$(says 1 'warning: the Kafka default/shop has no listener logni')"

plan_for() { as_nobody ./millctl plan --platform "$1" -f kraft-single-node.yaml -o manifests; } # PLATFORM
settings() { echo "$1" >"$scratch/settings" && MILLRACE_PLUGINS=$build "$build/millraced" --check -c "$scratch/settings"; } # YAML
has_error() { [[ $("${@:2}" 2>&1) == *"$1"* ]] || echo "'${*:2}' does not say: $1"; } # TEXT CMD...
verdict "hosts is another name for rhel-baremetal" "$(
        diff <(plan_for hosts 2>&1) <(plan_for rhel-baremetal 2>&1)
        errors_of settings "{platform: hosts, resources: $scratch/plugins}"
        has_error "undo each other's work" settings 'platforms: [{name: b, platform: hosts}]'
)"
verdict "a wrong platform gets the choices" "$(
        has_error "kubernetes, openshift, hosts" plan_for host
        has_error "kubernetes, openshift, hosts" settings 'platform: host'
)"

kafka='config: {log.retention.hour: 72, transaction.state.log.replication.factors: 3, group.min.session.timeout.m: 9, retention.ms: 1,
        num.io.threads: 4, rsm.config.chunk.size: 1, x.num.io.threads: 1}' plan_shop
verdict "a misspelled option of brokers gets the nearest name, and one of a plugin no warning" "$(says 4 'did you mean'
        for name in log.retention.{hours,ms} transaction.state.log.replication.factor group.min.session.timeout.ms; do says 1 "mean $name?"; done)"
plan_shop "{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: t, labels: {strimzi.io/cluster: shop}}, spec: {config: {mn.compaction.lag.ms: 1}}}"
verdict "a misspelled option of topics gets the nearest name" "$(says 1 'use min.compaction.lag.ms')"
plan_shop "{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaConnect, metadata: {name: c}, spec: {replicas: 1, bootstrapServers: 'shop-kafka-bootstrap:9093',
        config: {key.convertor: a, producer.linger.m: 1, consumer.fetch.min.bytes: 1, key.converter.schemas.enable: false}}}"
verdict "a misspelled option of workers gets the nearest name, and one of a plugin no warning" \
        "$(says 2 'did you mean' && says 1 'mean key.converter?' && says 1 'mean producer.linger.ms?')"
kafka='metadataVersion: 4.2' plan_shop
verdict "the advice for a version that YAML reads as a number has quotes" "$(says 1 'such as "4.3" or "4.3-IV0", in quotes')"
