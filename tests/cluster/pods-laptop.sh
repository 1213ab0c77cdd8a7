#!/bin/bash
# packaging/deploy installs without a registry, by an import into the node's containerd. Then a user with only the documented
# rights works through the kubectl plugin, and a client through port-forward.
# level: gate-kubernetes
[ -n "${MILLRACE_NODES_IMAGES:-}" ] || "$(dirname "$0")/../../packaging/dependencies" images push >&2 || { echo "not ok 1 - the tools are installed" && exit 1; }
export KAFKA_VERSION=4.3.2
. "$(dirname "$0")/../worlds/pods.sh"
. "$worlds/manual.sh"

# shellcheck disable=SC2086 # a list of files
set_up "a node without the daemon's image" nodes_start 1 $MILLRACE_NODES_IMAGES
PATH=$MILLRACE_REPOSITORY/packaging:$PATH
broker=my-cluster-dual-role-0

in_millrace() { kubectl -n millrace "$@"; }
plugin() { timeout 400 kubectl millrace --as ann "$@"; }
ends() { # STATUS TEXT CMD...
        local status=0
        "${@:3}" >"$scratch/said" 2>&1 || status=$?
        contains "$2" <"$scratch/said" && same "$1" "$status"
}
grant() { # NAMESPACE NAME VERBS RESOURCES
        kubectl -n "$1" create role "$2" --verb="$3" --resource="$4" && kubectl -n "$1" create rolebinding "$2" --role="$2" --user=ann
}
set_variables() { in_millrace set env deployment/millrace "$@" && in_millrace rollout status deployment/millrace --timeout=3m; }
selects() { same "$(jsonpath node/node1 '{.status.nodeInfo.architecture}')" "$(jsonpath "$1" '{..nodeSelector.kubernetes\.io/arch}' "${@:2}")"; }

check "deploy installs without a registry" "$MILLRACE_REPOSITORY/packaging/deploy" --from "$MILLRACE_BUILD" --import "$kube/nodes load $MILLRACE_STACK" ||
        bail "there is no daemon"
check "the daemon runs only on machines of its architecture" selects deployment/millrace -n millrace
arch=$(in_millrace set env deployment/millrace --list | grep ^MILLRACE_LAUNCHER_ARCH=)
set_up "a daemon that selects no architecture" set_variables MILLRACE_LAUNCHER_ARCH- STRIMZI_KAFKA_IMAGES=4.3.2=localhost/millrace/kafka:4.3.2
cp "$KUBECONFIG" "$scratch/kube config"
export KUBECONFIG="$scratch/kube config"
set_up "a context with a namespace" eval 'kubectl create namespace shop && kubectl config set-context --current --namespace shop'
manual_block port-forward laptop | sed 1d | sed '/^    listeners:/r /dev/stdin' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml" >"$spec"
check "apply creates resources in the API server" eval 'kubectl millrace apply -f "$spec" && kubectl get -n shop kafka/my-cluster'

# --- reading

check "a user without rights gets kubectl's refusal" ends 1 'cannot list resource "pods"' plugin get kafka
set_up "the rights" eval 'grant millrace find get,list pods && grant millrace leader list leases && grant millrace exec get,create pods/exec && grant shop logs get pods,pods/log'
check "get uses the context's namespace" wait_for 60 "the Kafka" ends 0 my-cluster plugin get kafka
check "-n overrides the context" ends 1 "namespace other" plugin describe kafka my-cluster -nother
check "an unknown context is refused" ends 1 nowhere plugin describe kafka my-cluster --context nowhere
check "a timeout keeps its exit code" ends 3 "my-cluster" plugin wait kafka/my-cluster --for=delete --timeout 1s
mkdir "$scratch/my files"
sed 's/^  kafka:/&\n    config: {queued.max.requests: 400}/' "$spec" >"$scratch/my files/a.yaml"
sed 's/replicas: 1$/replicas: many/' "$spec" >"$scratch/bad.yaml"
check "an error names the local file and its line" ends 1 "$scratch/bad.yaml:11:" plugin plan -f "$spec" --filename="$scratch/bad.yaml"
check "a missing file is refused" ends 1 "cannot read none.yaml" plugin plan -f none.yaml
check "a verb for hosts is refused" ends 1 "the kubectl plugin has no backup" plugin backup file
check "millctl with a kubeconfig of Kubernetes names the plugin" eval 'kubectl config view --flatten >"$scratch/flat" &&
        ends 1 "run the same verb with" "$MILLRACE_BUILD/millctl" --kubeconfig "$scratch/flat" describe kafka my-cluster'

watchers() { same "$1" "$(node exec 1 pgrep -cf '^millctl --relay')"; }
timeout 300 kubectl millrace get kafka -w >/dev/null 2>&1 &
watch=$!
check "a watch runs in the pod" wait_for 60 "the watch" watchers 1
kill "$watch"
check "an interrupted watch leaves no process in the pod" wait_for 30 "its end" watchers 0

check "wait ends when the cluster is ready" plugin wait kafka/my-cluster --timeout 6m || bail "there is no cluster"
check "describe shows the nodes" ends 0 "$broker" plugin describe kafka my-cluster
check "logs prints a node's last lines" same 3 "$(plugin logs --lines 3 "$broker" 2>/dev/null | wc -l)"
check "plan reads a local directory" ends 0 restart plugin plan -f "$scratch/my files"
check "plan reads standard input" wait_for 30 "an empty plan" eval 'ends 0 "Nothing to do" plugin plan -f - <"$spec"'
check "kafka creates a topic" plugin kafka topics create t
check "kafka produce reads standard input" plugin kafka produce t <<<"millctl plan"
check "kafka consume prints the message unchanged" same "millctl plan" "$(plugin kafka consume t)"
check "top prints the brokers" wait_for 30 "the first sample" ends 0 BROKER plugin top

# --- a client on the laptop

eval "$(manual_block port-forward port-forward)" >/dev/null
forwards=($!)
kubectl port-forward "$broker-0" 9510:9092 >/dev/null &
forwards+=($!)
at_exit 'kill "${forwards[@]}"'
advertised() { timeout 60 kcat -b "localhost:$1" -L -J | jq -r '.brokers[].name'; } # PORT
check "through port-forward, an ordinary listener advertises a name that only pods resolve" wait_for 30 "the broker" says .svc:9092 advertised 9510
check "through port-forward, the manual's listener advertises localhost" wait_for 30 "the broker" says localhost:9500 advertised 9500
check "a client sends through port-forward" timeout 60 kcat -b localhost:9500 -P -t t <<<forwarded
check "a client reads through port-forward" says forwarded timeout 60 kcat -b localhost:9500 -C -t t -e -q
check "the manual's listener leaves the cluster healthy" ends 0 Healthy plugin get kafka

# --- changing

paused() { jsonpath kafka/my-cluster '{.metadata.annotations.strimzi\.io/pause-reconciliation}'; }
check "a change needs the user's own rights" ends 1 'User "ann" cannot' plugin pause kafka my-cluster
set_up "the right to change" grant shop change get,patch,create kafkas,kafkanodepools,kafkarebalances
check "pause advises the plugin with the same options" ends 0 "; kubectl millrace --as=ann -n shop resume ends" plugin pause kafka my-cluster -n shop
check "pause annotates the resource in the API server" same true "$(paused)"
check "scale changes the pool" eval 'plugin scale kafkanodepool dual-role --replicas 2 && same 2 "$(jsonpath kafkanodepool/dual-role {.spec.replicas})"'
check "scale sees its earlier change" ends 0 "from 2 to 1" plugin scale kafkanodepool dual-role --replicas 1
check "resume removes the annotation" eval 'plugin resume kafka my-cluster && prints_nothing paused'
check "annotate holds procedures back" plugin annotate kafka my-cluster millrace.io/procedure=pause
check "procedure resume lets them go on" eval 'plugin procedure resume kafka my-cluster --timeout 1m &&
        prints_nothing jsonpath kafka/my-cluster "{.metadata.annotations.millrace\.io/procedure}"'

mkdir "$scratch/tools"
for name in cat grep mkfifo mktemp rm sed tail tr; do ln -s "$(command -v busybox)" "$scratch/tools/$name"; done
ln -s "$(command -v kubectl)" "$scratch/tools"
in_shell() { env -u KUBECONFIG PATH="$scratch/tools" $shell "$(command -v kubectl-millrace)" --kubeconfig "$KUBECONFIG" "$@"; }
for shell in "/bin/bash --posix" "$(command -v busybox) sh"; do
        text="it's \"$shell\" \\n  \$HOME * millctl plan"
        check "$shell passes a value unchanged" eval 'in_shell annotate kafka my-cluster "note=$text" &&
                same "$text" "$(jsonpath kafka/my-cluster {.metadata.annotations.note})"'
        check "$shell sends files" ends 0 restart in_shell plan -f "$scratch/my files"
done

# --- advice

set_up "an unknown annotation" kubectl annotate kafka my-cluster millrace.io/xyzzy=1
check "a status advises the plugin" wait_for 60 "the warning" ends 0 "'kubectl millrace explain" jsonpath kafka/my-cluster '{.status.conditions}'
check "an event advises the plugin" wait_for 30 "the event" ends 0 "'kubectl millrace explain" kubectl get events
check "millctl in the pod advises the plugin for a change" \
        ends 2 "kubectl millrace pause kafka" in_millrace exec deployment/millrace -- millctl pause

# --- an upgrade, and two replicas

uid=$(uid_of "pod/$broker-0")
set_up "two replicas" in_millrace scale deployment/millrace --replicas=2
check "the daemon gets the architecture from deploy" set_variables "$arch"
check "the broker's next pod selects that architecture" wait_for 60 "the selector" selects "statefulset/$broker"
check "the plugin finds the active replica" wait_for 60 "the plan" ends 0 "Nothing to do" plugin plan
check "the selector restarts no broker" same "$uid" "$(uid_of "pod/$broker-0")"
