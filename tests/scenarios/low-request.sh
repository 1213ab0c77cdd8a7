# The status says when a lower request frees room, and when a quota or a dead webhook would refuse a next pod. Its advice alone leads on.
# A recreated resource whose nodes do not return is Offline.
# worlds: pods
# needs: nothing
# leaves: changed

requesting() { # MEMORY
        resource KafkaNodePool dual "replicas: 3, roles: [controller, broker], $jvm, storage: {type: persistent-claim, size: 1Gi}, resources: {requests: {memory: $1}}"
        kafka_resource "min.insync.replicas: 2"
}
quota() { kubectl apply -f - <<<"{apiVersion: v1, kind: ResourceQuota, metadata: {name: memory}, spec: {hard: {requests.memory: $1}}}"; } # SIZE
quota_uses() { prints "$1" kubectl get resourcequota memory -o 'jsonpath={.status.used.requests\.memory}'; }
messages() { status 'conditions[] | "\(.reason): \(.message)"'; }
drainable() { status_becomes 'conditions[] | select(.type == "Drainable").status' "$1" 120; }
is_kept() { # POD
        refuses "disruption budget" kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction?dryRun=All" -f - \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}
# Its Service does not exist.
dead_webhook() {
        kubectl apply -f - <<<"{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: dead}, webhooks: [{name: dead.example.com,
                admissionReviewVersions: [v1], sideEffects: None, failurePolicy: Fail, clientConfig: {service: {namespace: default, name: dead}},
                rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}"
}

must "three nodes that request 512Mi become ready" settle apply requesting 512Mi
before=$(processes)
must "a quota counts their requests" eval 'quota 2Gi && wait_for 60 "the quota" quota_uses 1536Mi'
must "the request is halved" apply requesting 256Mi
must "the nodes get the lower request in turns" settled 400
check "the lower request needs no restart" still_run "$before"
check "the quota still counts the former requests" quota_uses 1536Mi
check "the status says that the next restart frees the room" warns "RestartFreesRoom: pods of my-cluster-kafka free"

must "the quota is lowered to fit the spec" quota 768Mi
check "the status says that no pod would return" warns "CannotStart: my-cluster-dual-0 could not start again"
must "a restart is requested" millctl restart kafka my-cluster
check "the restart waits, and advises a higher quota" ready_says "raise that quota"
check "no advice is to delete a pod" lacks "delete the pod" -- messages
check "all nodes keep running under the quota" still_run "$before"
check "a way out needs no higher quota" says "'millctl stop kafka NAME'" millctl explain RestartFreesRoom
must "the cluster stops under that quota" eval 'annotate kafka my-cluster millrace.io/stop=default/my-cluster &&
        kubectl wait kafka/my-cluster --for=condition=Stopped --timeout=3m'
must "its start replaces all pods" eval 'settle annotate kafka my-cluster millrace.io/stop- && has_restarted "$before"'
check "the restart has freed the room" wait_for 60 "the quota" quota_uses 768Mi
check "the warnings about room have ended" wait_for 60 "the status" lacks -e RestartFreesRoom -e CannotStart -- messages

must "a fourth node is added under the full quota" res scale kafkanodepool dual --replicas 4
check "the plan names the quota and the way back" wait_for 30 "the plan" says "if you cannot, take the change back" millctl plan
must "the cluster settles without that node" settle res scale kafkanodepool dual --replicas 3

must "the cluster is drainable" drainable True
must "a dead webhook refuses all new pods" dead_webhook
check "drains wait under the dead webhook" drainable False
check "the status names the webhook" says dead.example.com messages
check "the budget keeps a pod under the dead webhook" wait_for 30 "the budget" is_kept my-cluster-dual-0-0
check "drains go on without the webhook" eval 'kubectl delete validatingwebhookconfiguration dead && drainable True'

must "the Kafka is deleted with its CA" eval 'kubectl delete kafka my-cluster && wait_for 120 "the end of the pods" prints_nothing processes &&
        kubectl delete secret my-cluster-cluster-ca'
must "the Kafka is created again under a new daemon" eval 'kill_daemon && apply requesting 256Mi'
check "the recreated cluster is Offline" verdict_becomes "Offline"
check "the metric of the critical alert is set" eval 'metrics | grep "^millrace_verdict{.*verdict=\"Offline\".* 1$"'
