#!/bin/bash
# Plans for the files in java/, which expect the variables, classes and user of Strimzi's image. java/fingerprints.tsv has what
# release 0.2 gave their nodes. It is never regenerated, because another fingerprint means a restart at the upgrade.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

plan() { # PLATFORM NAME
        MILLRACE_PLUGINS=$build "$build/millctl" plan --platform "$1" -n "${namespace:-default}" -f "${folder:-tests/golden/java}/$2.yaml" -o manifests 2>&1
}
shows() { # WHAT PLATFORM NAME PATTERN...: one that begins with ! must be absent
        local text pattern
        text=$(plan "$2" "$3") || echo "$text" >&2
        verdict "$2: $1" "$(for pattern in "${@:4}"; do
                case $pattern in
                !*) grep -E -- "${pattern#!}" <<<"$text" ;;
                *) grep -qE -- "$pattern" <<<"$text" || echo "missing: $pattern" ;;
                esac
        done)"
}
host=rhel-baremetal

for platform in $host kubernetes; do
        shows "KAFKA_HEAP_OPTS sets the heap" $platform host-java-variables '(option|-) "?-Xmx4g' '!-Xmx1024m'
        shows "references in JVM options are expanded" $platform more-variables \
                ' "?-Da=one"?$' ' "?-Db=\$\(A\)"?$' ' "?-Dc=\$\(LATER\)"?$' ' "?-Dd=@\{lib\}"?$'
        shows "variables without an effect are named" $platform more-variables 'KAFKA_JMX_OPTS has no effect' 'KAFKA_HEAP_OPTS gives the JVM no'
        shows "a mirror gets Kafka's identity policy" $platform former-classes 'org.apache.kafka.connect.mirror.IdentityRep' '!io.strimzi.kafka'
        shows "a mirror has the config provider named file" $platform former-classes 'config.providers=file,' 'config.providers.file.class=.*FileConfigProvider'
        shows "a worker gets Kafka's EnvVarConfigProvider" $platform more-classes 'providers.env.class=org.apache.kafka.*EnvVarConfigProvider'
        shows "the bridge's loggers need no names" $platform bridge 'logger.bridge.level=DEBUG' 'logger.healthy.level=INFO' '!has no effect'
done
shows "a missing class is named with its jar" $host more-classes 'LoginCallbackHandler, which .* kafka-oauth-client' '!has no kafka-kub'
shows "a worker gets the jars for OAuth" kubernetes more-classes 'value: .*kafka-oauth-common' '!LoginCallbackHandler, which' '!has no kafka-kub'
shows "an environment variable may refer to an earlier one" $host host-java-variables 'variable_env_B.expanded' 'one-two'
shows "the expansion of environment variables is bounded" $host more-variables 'variable_env_C.expanded' '!HUGE.expanded'
shows "JVM options that hostd refuses are left out" $host more-variables 'option -agentlib:jdwp, which' '!- "?-(agentlib|XX:OnError)'
shows "CLASSPATH gives a warning" $host class-path 'CLASSPATH has no effect on a host'
shows "Kaniko's options are accepted" $host build-option
shows "Kaniko's options become Buildah's" kubernetes build-option 'buildah push .*--tls-verify=false' '!--insecure'
shows "the launcher supplies Strimzi's config provider" kubernetes provider-jar MILLRACE_SUPPLY 'automountServiceAccountToken: true'
shows "a pool's broker gets Strimzi's config provider and a token" kubernetes broker-classes MILLRACE_SUPPLY 'automountServiceAccountToken: true'
shows "pods get the ServiceAccount token that their spec names" kubernetes account-token 'automountServiceAccountToken: true' '!Token: false'
shows "the ServiceAccount token restarts no pod at an upgrade" kubernetes account-token 'fingerprint: "?f309198703f0dabe'
sed '$a\  template: {pod: {automountServiceAccountToken: false}}' tests/golden/java/account-token.yaml >"$scratch/declined.yaml"
folder=$scratch shows "a template can decline the ServiceAccount token" kubernetes declined 'automountServiceAccountToken: false'
shows "a template can ask for the token and a projected volume" kubernetes pod-volumes 'Token: true' 'serviceAccountToken:' \
        '!(projected|Token): unknown'
shows "only what is left out of the pod is called ignored" kubernetes pod-volumes 'path: "?/srv/example' \
        'hostPath: unknown field, passed on' 'workingDir: unknown field, ignored' '!/nowhere'
verdict "the CRDs have no hostPath" "$(grep -rl hostPath packaging/kubernetes/crds)"
shows "a broker's missing classes are named" $host broker-classes 'SecretConfigProvider, which' 'lacks; use org.apache.*EnvVarConfigProvider'
shows "the default image has a registry and user 1000" kubernetes class-path 'image: "?docker.io/apache/kafka:' 'runAsUser: 1000' '!MILLRACE_SUPPLY'
shows "Maven may use an http:// repository" kubernetes maven-http '<mirrorOf>artifacts</mirrorOf>'
shows "a user's image runs as Strimzi's user" kubernetes own-image 'runAsUser: 1001' 'runAsGroup: 0'
namespace=shop shows "the platform assigns the user of a user's image" openshift own-image '!runAsUser'
shows "in the namespace default, a user's image runs as Strimzi's user" openshift own-image 'runAsUser: 1001' 'runAsGroup: 0'
shows "an image without a version gets settings for both log libraries" kubernetes own-image \
        '-Dlog4j.configuration=' 'log4j.rootLogger=WARN' '-Dlog4j2.configurationFile=' 'rootLogger.level=WARN'

# These plans see no nodes, so the files name what a running resource keeps: its release, its image and its isolation level.
folder=$scratch
while read -r platform name fingerprint; do
        file=tests/golden/java/$name.yaml
        if grep -q '^  version:' "$file"; then cat "$file"; else sed 's/^spec:$/&\n  version: 4.3.1/' "$file"; fi >"$folder/$name.yaml"
        shows "an upgrade restarts no node of $name.yaml" "$platform" "$name" "fingerprint: \"?$fingerprint"
done <tests/golden/java/fingerprints.tsv
