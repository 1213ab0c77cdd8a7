#!/bin/bash
# packaging/deploy takes an empty cluster to a running daemon. The node pulls the daemon's and Kafka's images from a real
# registry, and millctl in the daemon's pod sends and reads messages.
. "$(dirname "$0")/../worlds/pods.sh"

[ -n "${MILLRACE_NODES_IMAGES:-}" ] || set_up "the tools" "$MILLRACE_REPOSITORY/packaging/dependencies" images push
nodes_prepare 4.3.2
read -r pause dns _ <<<"$MILLRACE_NODES_IMAGES"
set_up "a node without our images" nodes_start 1 "$pause" "$dns"
registry_up

deploy() { "$MILLRACE_REPOSITORY/packaging/deploy" --from "$MILLRACE_BUILD" "$@" 2>&1 | tee "$scratch/said"; }
deploy_all() { deploy --insecure --kafka "$MILLRACE_TEST_CACHE/dist/kafka-4.3.2" "$registry/team"; }
in_millrace() { kubectl -n millrace "$@"; }
millctl() { in_millrace exec -i deployment/millrace -- millctl "$@"; }
versions() { in_millrace get deployment/millrace configmap/millrace-settings -o json | jq -c '.items[] | [.metadata.generation, .data]'; }
edit_settings() { in_millrace get configmap millrace-settings -o json | jq '.data[] += "# edited\n" | {data}' | in_millrace patch configmap millrace-settings --patch-file /dev/stdin; }

check "a URL is refused as a registry" refuses "is not a registry" deploy "http://$registry"
check "a directory without Kafka is refused" refuses "is not an unpacked Kafka release" deploy --kafka "$scratch" "$registry"
check "plain HTTP needs --insecure" refuses "add --insecure" deploy "$registry"
check "a failed push applies nothing" prints_nothing kubectl get namespace/millrace crd/kafkas.kafka.strimzi.io --ignore-not-found
check "one command installs millrace" deploy_all || bail "there is no daemon"
check "the commands that deploy suggests give a ready cluster" sh -ec "$(grep '^  kubectl' "$scratch/said")" || bail "there is no cluster"
check "the broker's images were pulled from the registry" same "$registry/team/millraced $registry/team/millrace-kafka" \
        "$(kubectl get pod my-cluster-dual-role-0-0 -o json | jq -r '.status | .initContainerStatuses[], .containerStatuses[] | .imageID' | sed 's/@.*//' | xargs)"
check "millctl in the pod creates a topic" millctl kafka topics create t </dev/null
check "millctl in the pod sends messages" millctl kafka produce t < <(seq 5)
check "millctl in the pod reads the messages back" same "$(seq 5)" "$(millctl kafka consume t </dev/null)"

set_up "edited settings" edit_settings
before=$(versions)
check "a second run of deploy succeeds" deploy_all
check "a second run of deploy keeps the daemon and its edited settings" same "$before" "$(versions)"
check "a second run of deploy keeps Kafka's image" contains "which the registry already has" <"$scratch/said"
check "deploy advises no switch for a sound image" lacks zstd -- cat "$scratch/said"

# The node has the real image under this tag, so the broker keeps running.
old=$registry/team/millrace-kafka:4.3.2
digest_of() { skopeo inspect --tls-verify=false --format '{{.Digest}}' "docker://$1"; } # IMAGE
broker_runs() { same "$1 true" "$(kubectl get pod my-cluster-dual-role-0-0 -o 'jsonpath={.spec.containers[0].image} {.status.containerStatuses[0].ready}')"; } # IMAGE
set_up "the registry of an earlier release" eval 'skopeo delete --tls-verify=false "docker://$old-r2" &&
        skopeo copy --dest-tls-verify=false "oci-archive:$pause" "docker://$old"'
digest=$(digest_of "$old")
check "deploy without --kafka says how to repair an earlier image" eval 'deploy --insecure "$registry/team" | contains "run this again with --kafka"'
check "deploy builds a repaired image beside an earlier one" deploy_all
check "deploy keeps the earlier image" same "$digest" "$(digest_of "$old")"
check "deploy does not switch to the repaired image by itself" same "$before" "$(versions)"
check "the printed command for the switch succeeds" sh -ec "$(grep '^  kubectl.* set env' "$scratch/said" || echo false)"
check "the broker restarts with the repaired image" wait_for 180 "the broker" broker_runs "$old-r2"
before=$(versions)
check "deploy keeps the repaired image after the switch" eval 'deploy_all && same "$before" "$(versions)"'

set_up "another installation" in_millrace annotate deployment millrace millrace.io/installed-by-
check "an installation by other means is left alone" refuses "installed in another way" deploy --insecure "$registry"
