#!/bin/bash
# Runs the commands of kubernetes-start.md, from the installation to a client in a pod. Then real pods get each fault of
# pod-errors.md, and kubectl must show the words that the page quotes.
# level: gate-kubernetes
[ -n "${MILLRACE_NODES_IMAGES:-}" ] || "$(dirname "$0")/../../packaging/dependencies" images push >&2 || { echo "not ok 1 - the tools are installed" && exit 1; }
export KAFKA_VERSION=4.3.2
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/../stack/pages.sh"

# shellcheck disable=SC2086 # a list of files
set_up "a node without the daemon's image" nodes_start 1 $MILLRACE_NODES_IMAGES
registry_up
set_up "the default image of Kafka" node exec 1 ctr -n k8s.io images tag localhost/millrace/kafka:4.3.2 docker.io/apache/kafka:4.3.2

# --- the first page

mkdir "$scratch/bin"
PATH=$scratch/bin:$PATH

# The page's registry and /usr/local/bin become the test's own, and deploy takes the finished build.
as_reader() { # COMMAND
        local command=${1/registry.example.com/--from $MILLRACE_BUILD --insecure $registry}
        command=${command/packaging\//$MILLRACE_REPOSITORY/packaging/}
        command=${command/%\/usr\/local\/bin/$scratch/bin}
        cd "$scratch" && sh -c "${command#sudo }"
}
export -f as_reader
export registry scratch
follow() { follow_page "$1" "$scratch" kubernetes-start bash -c 'as_reader "$0"'; } # MARK

follow first-pods || bail "the rest needs the page's installation"
check "secret get writes the user's files on this machine" eval 'kubectl millrace secret get shop -o "$scratch/secret" &&
        secret_entry shop password | cmp - "$scratch/secret/password"'
follow first-pods-back
check "the page leaves no pod and no claim" wait_for 30 "their end" prints_nothing kubectl get pods,pvc -o name

# --- pods that do not start

# Each fault has a cluster of its own, with the name of the fault.
faulty() { # NAME FIELDS-OF-THE-POOL [FIELDS-OF-KAFKA]
        kubectl apply -f - <<-YAML
		{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: $1, labels: {strimzi.io/cluster: $1}},
		 spec: {replicas: 1, roles: [controller, broker], $2}}
		---
		{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: $1},
		 spec: {kafka: {version: 4.3.2, listeners: [{name: plain, port: 9092, type: internal, tls: false}], ${3:-}}}}
	YAML
}
claim="type: persistent-claim, size: 1Gi"
# The kubelet applies no fsGroup to a hostPath, as to NFS.
volume_of_root() {
        mkdir -m 755 "$scratch/disk" && kubectl apply -f - <<<"{apiVersion: v1, kind: PersistentVolume, metadata: {name: of-root},
                spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: of-root, hostPath: {path: $scratch/disk}}}"
}

# The rows of the page's table that quote a message, in their order.
faults=(class large image launcher memory owner option)
mapfile -t rows < <(sed -n '/^## Find the cause/,/^## /p' "$doc/pod-errors.md" | sed '1,/^|---/d' | grep '^|' | grep -vF '| |')

quotes() { cut -d'|' -f"$(($2 + 1))" <<<"$1" | grep -oP '`\K[^`,]+(?=`)'; } # ROW COLUMN
shows() { # NAME ROW
        local state
        for state in $(quotes "$2" 1); do
                grep "^$1-$1-0-0 " "$scratch/watched" | contains " $state " || return
        done
        kubectl describe kafka "$1" | tr -s ' \n' ' ' | contains "$(quotes "$2" 2 || echo "a quote")"
}
check_row() { # NAME
        local i
        for i in "${!faults[@]}"; do
                [ "${faults[i]}" != "$1" ] || check "$1: kubectl shows what the page quotes" wait_for 60 "the words" slowly shows "$1" "${rows[i]}"
        done
}
remove_clusters() { kubectl delete kafka,kafkanodepool "$@"; } # NAME...

must "the test has a fault for each row of the page" same "${#faults[@]}" "${#rows[@]}"
# Some states last only seconds.
kubectl get pods -w >"$scratch/watched" &
at_exit "kill $!"
set_up "a volume that belongs to root" volume_of_root
must "the faulty clusters are applied" eval 'faulty class "storage: {$claim, class: nowhere}" &&
        faulty large "storage: {$claim}, resources: {requests: {memory: 60Ti}}" &&
        faulty image "storage: {$claim}" "image: $registry/nowhere:4.3.2" &&
        faulty memory "storage: {$claim}, resources: {limits: {memory: 64Mi}}, jvmOptions: {-Xmx: 48m}" &&
        faulty owner "storage: {$claim, class: of-root}" &&
        faulty option "storage: {$claim}, jvmOptions: {-XX: {Nonsense: \"true\"}}"'
for fault in class large image memory owner option; do
        check_row "$fault"
done
check "option: the page's command shows the error" wait_for 30 "the log" says Nonsense kubectl logs option-option-0-0 -c kafka --previous
must "the other faulty clusters are deleted" remove_clusters class large image memory option
check "owner: the node starts by itself after the page's chown" eval 'chown -R 1000:1000 "$scratch/disk" &&
        kubectl wait kafka/owner --for=condition=Ready --timeout=10m'

must "the daemon names a launcher that does not exist" eval 'remove_clusters owner &&
        kubectl -n millrace set env deployment/millrace "MILLRACE_LAUNCHER_IMAGE=$registry/nowhere:1" &&
        kubectl -n millrace rollout status deployment/millrace --timeout=3m && faulty launcher "storage: {$claim}"'
check_row launcher
