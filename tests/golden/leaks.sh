#!/bin/bash
# Offline plans let in only those whom the spec names, and print no secret.
# shellcheck disable=SC2016
# level: short
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build

resource() { echo "--- {apiVersion: kafka.strimzi.io/${api:-v1}, kind: $1, metadata: {name: $2, labels: {strimzi.io/cluster: c}, annotations: {${4:-}}}, spec: {$3}}"; }
kafka() { # LISTENERS [FIELDS [ANNOTATIONS]]
        resource KafkaNodePool p 'replicas: 1, roles: [controller, broker], storage: {type: persistent-claim, size: 1Gi}'
        resource Kafka c "kafka: {version: ${release:-4.3.2}, listeners: [$1], ${2:-}}" "${3:-}"
}
plain='{name: plain, port: 9092, type: internal, tls: false}'
with_zookeeper() { # FIELDS-OF-ZOOKEEPER
        api=v1beta2 resource Kafka c "kafka: {version: 3.9.1, replicas: 1, listeners: [$plain], storage: {type: ephemeral}},
                zookeeper: {replicas: 1, storage: {type: ephemeral}, $1}"
}
connect() { resource KafkaConnect c "version: 4.3.2, replicas: 1, bootstrapServers: 'a:9092', groupId: g, configStorageTopic: c, statusStorageTopic: s, offsetStorageTopic: o, $1"; }
plan() { "$build/millctl" plan --platform "${platform:-kubernetes}" "$@" 2>&1; }
manifests() { plan -o manifests -f - <<<"$1"; }
review() { echo "$1" >"$scratch/old.yaml" && echo "$2" >"$scratch/new.yaml" && plan --before "$scratch/old.yaml" -f "$scratch/new.yaml"; }
shows() { # WHAT TEXT PATTERN...: one that begins with ! must be absent
        local pattern
        verdict "$1" "$(for pattern in "${@:3}"; do
                case $pattern in
                !*) grep -E -- "${pattern#!}" <<<"$2" | cut -c1-300 ;;
                *) grep -qE -- "$pattern" <<<"$2" || echo "missing: $pattern in: ${2:0:600}" ;;
                esac
        done)"
}
refused() { shows "refused: $1" "$(plan -f - <<<"$2" && echo accepted)" "$3" '!^accepted'; } # WHAT SPEC PATTERN
accepted() { shows "accepted: $1" "$(plan -f - <<<"$2" && echo accepted)" '^accepted'; }

# --- unsigned tokens

package=org.apache.kafka.common.security.oauthbearer
handler=oauthbearer.sasl.server.callback.handler.class
validator=$package.OAuthBearerValidatorCallbackHandler unsecured=$package.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler
keys="sasl.oauthbearer.jwks.endpoint.url: 'https://sso.example.com/keys'"
tokens() { # OPTIONS
        echo "{name: t, port: ${port:-9093}, type: internal, tls: true, authentication: {type: custom, sasl: true, listenerConfig: {
                sasl.enabled.mechanisms: '${mechanisms:-OAUTHBEARER}', oauthbearer.sasl.jaas.config: '$package.OAuthBearerLoginModule required;', $1}}}"
}
unsigned() { refused "$1" "$(kafka "$plain, $(tokens "$2")" "${3:-}")" 'listeners\[1\].authentication: .*(unsigned|no signature)'; }
unsigned "no handler" ''
mechanisms='SCRAM-SHA-512 , OAUTHBEARER' unsigned "no handler for one of two mechanisms" ''
mechanisms='${strimzienv:MECHANISMS}' unsigned "no handler for mechanisms from a provider" ''
mechanisms='\u004fAUTHBEARER' unsigned "no handler for a mechanism with an escape" ''
unsigned "an empty handler" "$handler: ''"
unsigned "a handler that lacks the mechanism's prefix" "${handler#*.}: $validator, $keys"
unsigned "the unsecured handler" "$handler: $unsecured"
unsigned "the unsecured handler before a line break" "$handler: \"$unsecured\\n\""
unsigned "the validator of clients" "$handler: $validator, $keys, sasl.oauthbearer.jwt.validator.class: $package.ClientJwtValidator"
release=4.1.1 unsigned "a release that needs no keys" "$handler: $validator"
accepted "Kafka's validator with keys" "$(kafka "$(tokens "$handler: $validator, $keys")")"
accepted "a handler of one's own" "$(kafka "$(tokens "$handler: com.example.Handler")")"
open=$(kafka "$(tokens '')")
shows "a cluster that has such a listener takes other changes" "$(review "$open" "$(kafka "$(tokens '')" 'config: {num.partitions: 7}')")" num.partitions '!\.authentication: .*unsigned'
shows "that listener cannot change" "$(review "$open" "$(kafka "$(port=9094 tokens '')")")" '\.authentication: .*unsigned'
shows "a listener cannot lose its handler" "$(review "$(kafka "$(tokens "$handler: com.example.Handler")")" "$open")" '\.authentication: .*unsigned'

# --- teams

teams() { kafka "$plain" "${2:-}" "millrace.io/teams: '{$1}'"; } # RULES [FIELDS]
shop='shop: {prefixes: [shop.]}' lab='lab: {prefixes: [lab.]}' acls='authorization: {type: simple}'
unbound='would use no ACLs'
refused "teams without an authorizer" "$(teams "$shop")" "$unbound"
refused "teams with an authorizer that takes no ACLs" "$(teams "$shop" 'authorization: {type: custom, authorizerClass: a.B}')" "$unbound"
accepted "teams with ACLs" "$(teams "$shop" "$acls")"
shows "a cluster without ACLs gets no further team" "$(review "$(teams "$shop")" "$(teams "$shop, $lab")")" "$unbound, so the rules for lab"
shows "it keeps one team and loses another" "$(review "$(teams "$shop, $lab")" "$(teams "$shop" 'config: {num.partitions: 7}')")" num.partitions "!$unbound"
shows "a cluster with teams keeps its ACLs" "$(review "$(teams "$shop" "$acls")" "$(teams "$shop")")" "$unbound"

# --- NetworkPolicies

for spec in "$(connect '')" "$(kafka "$plain")" "$(with_zookeeper '')"; do
        shows "the daemon's label counts only in its namespace" "$(manifests "$spec")" 'kubernetes.io/metadata.name: millrace' '!namespaceSelector: \{\}'
done

# --- secret values

variable() { echo "env: [{name: AWS_SECRET_ACCESS_KEY, value: $1-7}]"; }
brokers() { # WORD
        kafka "{name: own, port: 9093, type: internal, tls: true, authentication: {type: custom, sasl: true, listenerConfig: {sasl.enabled.mechanisms: PLAIN,
                        plain.sasl.jaas.config: 'org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"$1-1\";', vault.token: $1-2}}}" \
                "config: {delegation.token.secret.key: $1-3, audit.url: 'https://me:$1-4@example.com/', audit.api.key: $1-5},
                tieredStorage: {type: custom, remoteStorageManager: {className: a.B, config: {storage.aws.secret.access.key: $1-6}}},
                template: {kafkaContainer: {$(variable "$1")}}"
}
workers() { connect "config: {config.providers.vault.param.token: $1-1, value.converter.basic.auth.user.info: 'me:$1-2', key.converter.schema.registry.url: 'https://me:$1-3@example.com'}"; }
members() { with_zookeeper "config: {audit.password: $1-1}"; }
bridge() { resource KafkaBridge c "replicas: 1, bootstrapServers: 'a:9092', image: example.com/bridge, http: {port: 8080}, producer: {config: {audit.password: $1-1}}"; }
mirror() {
        api=v1beta2 resource KafkaMirrorMaker c "version: 3.9.1, replicas: 1, include: a, consumer: {groupId: g, bootstrapServers: 'a:1'},
                producer: {bootstrapServers: 'b:1', config: {audit.password: $1-1}}"
}
for platform in kubernetes rhel-baremetal; do
        for kind in brokers workers members bridge mirror; do
                printed=$(manifests "$($kind hunter)")
                shows "$platform: the plan for $kind has no secret, and no digest that confirms one" "$printed" 'fingerprint: ' '!hunter' '!\(hidden, ' \
                        "!$(for i in {1..7}; do printf %s "hunter-$i" | sha256sum | cut -c1-6; done | paste -sd '|' | sed 's/.*/\\b(&)/')"
                # A plan masks more than a node's record does. Only the record has this form.
                shows "$platform: the record of $kind has masks" "$printed" '\(masked [0-9a-f]{2}\)'
                shows "$platform: new secrets restart the $kind" "$(review "$($kind hunter)" "$($kind gatherer)")" 'restart' '!hunter|gatherer'
                shows "$platform: another change of the $kind names no secret option" \
                        "$(review "$($kind hunter)" "$($kind hunter | sed 's/\(version: [0-9.]*,\|image: [a-z./]*,\)/& jvmOptions: {-Xmx: 300m},/')")" \
                        restart '!masked|audit|secret|token|credentials|converter|jaas'
        done
done
shows "a file with a mask has no digest" "$(manifests "$(members hunter)" | sed -n '/^# File .*zoo.cfg$/,/^---/p')" masked '!^digest'
unset platform

# --- the load balancers of a relocation

balancer="{name: open, port: 9094, type: loadbalancer, tls: true}, {name: inner, port: 9095, type: loadbalancer, tls: true, configuration: {
        class: example.com/private, loadBalancerSourceRanges: [10.0.0.0/8], bootstrap: {annotations: {metallb.io/loadBalancerIPs: 10.1.1.1}},
        perBrokerAnnotationsTemplate: {example.com/pool: office, external-dns.alpha.kubernetes.io/hostname: 'b{nodeId}.example.com'}}}"
between() { # KIND TYPE LISTENERS [FIELDS]
        manifests "$(kafka "$3" "${4:-}" "millrace.io/node-addresses: $2, millrace.io/quorum: dynamic")" | sed -nE "/^# $1 .*-(ctrl|repl)\$/,/^---/p"
}
shows "they get the limits of the restricted listener, but not its names" "$(between Service loadbalancer "$balancer")" \
        'loadBalancerClass: example.com/private' '10.0.0.0/8' 'example.com/pool: office' '!metallb|external-dns'
shows "the ranges of a template replace those of the listener" \
        "$(between Service loadbalancer "$balancer" 'template: {perPodService: {metadata: {annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: 10.2.0.0/16}}}}')" \
        'loadBalancerClass' '10.2.0.0/16' '!10.0.0.0/8'
shows "Routes get the allow list of a listener" \
        "$(platform=openshift between Route route '{name: r, port: 9094, type: route, tls: true, configuration: {perBrokerAnnotationsTemplate: {haproxy.router.openshift.io/ip_allowlist: 10.0.0.0/8}}}')" \
        'ip_allowlist: "?10.0.0.0/8'
