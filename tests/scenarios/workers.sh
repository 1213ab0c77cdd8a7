# Connect's workers: credentials, mounts and variables, an aborted transaction, a roll, a group that is taken, and a mirror. On a
# host, also the closed REST port, a crash, a new password and a bridge. In pods, also the support bundle.
# worlds: one-host installed
# needs: secured
# leaves: cluster
. "$worlds/connect.sh"

last=100
placeholder='${strimzisecrets:default/second:file}'

# A pod could read the Secret of that option only with Strimzi's provider.
connect() { # CLIENT
        object Secret second "stringData: {file: more}" v1
        file_connect "$release" 2 "$("$1" my-cluster)" "$(on_hosts && echo "my.file: '$placeholder'")" |
                sed 's|{name: c}|{name: c, annotations: {strimzi.io/use-connector-resources: "true"}}|
                        s|file: out}|file: out, variable: CANARY-variable, mounted: CANARY-mounted}|
                        s|connectContainer: {|&env: [{name: DB_PASSWORD, value: CANARY-env}, {name: PLANTED, valueFrom: {secretKeyRef: {name: where, key: variable}}}], |'
}
own_password() {
        object Secret own "stringData: {password: another-password}" v1
        resource KafkaUser my-cluster-scram "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: {name: own, key: password}}}}"
}
has_all() { same "$(seq -s ' ' "$last")" "$("$@" | sort -un | xargs)"; } # CMD...
gets_all() { wait_for 60 "$last lines" has_all "$@"; }                   # CMD...
has_last() { written out | grep -x "$last"; }
flows() { echo $((++last)) >"$scratch/line" && kcat -P -t lines -l "$scratch/line" && wait_for 60 "line $last" has_last; }

one_at_a_time() {
        h1 journalctl -u 'connect@c-*' --since "@$mark" --no-pager -o cat | sed -n 's/^\(Stopping\|Started\) connect@c-connect-\(.\).*/\1 \2/p' |
                xargs | tee /dev/stderr | grep -xE 'Stopping (.) Started \1 Stopping (.) Started \2'
}
rolls() { # CMD...: applies what it prints
        local before=$(workers)
        ! on_hosts || mark
        apply "$@" && wait_for 120 "new workers" has_restarted "$before" && settles_as kafkaconnect/c && { ! on_hosts || one_at_a_time; }
}

test_on_a_host() {
        local before node=/etc/millrace/nodes/c-connect-0
        check "the status has the address and the number of the workers" has kafkaconnect/c '.status.url == "http://h1:8083" and .status.replicas == 2'
        check "the workers' host reaches the REST port" h1 curl -sf http://h1:8083/
        check "a machine that reaches Kafka does not reach the REST port" eval 'kcat -L -m 20 && refuses "curl: (7)" client curl -sS -m 3 http://h1:8083/'
        check "a worker sees no broker's files" prints c-connect-0 h1 ls "/proc/$(property connect@c-connect-0 MainPID)/root/etc/millrace/nodes"
        check "no option, argument or log has the workers' password" lacks -F -e "$(secret my-cluster-scram password)" -- \
                h1 sh -c "cat $node/connect.properties $node/launch $node/manifest.json && journalctl -u 'connect@*' -u millraced"

        before=$(workers)
        check "a sink writes to the file that a Secret names" eval \
                'put_connector second "class: FileStreamSink, config: {topics: lines, file: \"$placeholder\"}" && gets_all written more'
        check "a Secret that the workers' options name needs no further roll" still_run "$before"
        before=$(property connect@c-connect-0 MainPID)
        check "a killed worker comes back" eval 'signal_node KILL c-connect-0 && wait_for 60 "the worker" started_anew connect@c-connect-0 "$before"'
        check "the tasks go on after a worker was killed" flows
        check "a new password restarts one worker at a time" rolls own_password
        check "the tasks go on with the new password" flows
        must "the second sink is deleted" res delete kafkaconnector second
}

# The sink fails, and the worker's log quotes its path: a password from the spec, a variable and a mounted file.
test_bundle() {
        local bundle=$scratch/bundle.tar.gz
        must "a sink with secrets in its options fails" eval 'write_connector leaky "class: FileStreamSink, config: {topics: lines,
          db.password: CANARY-option, consumer.override.sasl.jaas.config: \"a.Module required username=u password=CANARY-login;\",
          file: \"/nowhere/CANARY-option/CANARY-login/CANARY-env/\${strimzienv:PLANTED}/\${strimzidir:/mnt/where:mounted}\"}" &&
                status_says kafkaconnector/leaky "has failed"'
        kubectl create -f - >/dev/null <<<"{apiVersion: v1, kind: Event, metadata: {name: planted}, reason: Planted, message: 'it read CANARY-mounted',
          involvedObject: {kind: Pod, name: c-connect-0-0, namespace: default}}"
        must "a worker's own log has the secrets" says /nowhere/CANARY-option/CANARY-login/CANARY-env/CANARY-variable/CANARY-mounted \
                kubectl logs -l strimzi.io/cluster=c --tail=2000
        must "the plugin writes a bundle" "$MILLRACE_REPOSITORY/packaging/kubectl-millrace" bundle "$bundle"
        bundled() { tar -xzOf "$bundle" --wildcards "$@"; }
        check "the bundle has none of the planted secrets" lacks CANARY -- bundled
        check "the bundle has no value of a Secret" eval 'kubectl get secrets -o json |
                jq -r ".items[] | select(.metadata.name != \"where\") | .data // {} | to_entries[] | \"\(.key) \(.value)\"" | "$worlds/../stack/revealed.py" "$bundle"'
        check "the bundle has the worker's error, masked" says "/nowhere/(masked" bundled 'logs/default/c-connect-*'
        check "the bundle has the broker's log" says "kafka.server" bundled 'logs/default/my-cluster-*/kafka.log'
        check "the bundle has the daemon's log" says my-cluster bundled 'logs/millrace/*/millraced.log'
        check "the bundle has the events, masked" says "it read (masked" bundled events.txt
        check "the bundle lists the pods" says c-connect-1-0 bundled pods.txt
        check "the bundle describes the connector" says "has failed" bundled kafkaconnectors/default/leaky/describe.json
        must "the failed sink is deleted" res delete kafkaconnector leaky
}

test_bridge() {
        bridge_install >/dev/null
        apply object KafkaBridge b "spec: {$(by_mtls my-cluster), $heap, http: {port: 8090}}" >/dev/null
        must "a stand-in for the bridge runs from its distribution" settles_as kafkabridge/b
        topics_at() { "$1" curl -sSf "$(field kafkabridge/b .status.url)/topics"; } # h1|client
        check "the bridge's host lists topics at the address in its status" says lines topics_at h1
        check "the bridge rejects another machine" refuses "curl: (7)" topics_at client
        must "an annotation names that machine" annotate kafkabridge b millrace.io/allowed-networks=10.77.0.1/32
        check "the bridge admits the named machine" wait_for 30 "the topics" says lines topics_at client
        must "the bridge is deleted" res delete kafkabridge b
}

must "two workers join over mTLS" eval 'apply connect by_mtls && settles_as kafkaconnect/c'
check "a source connector that uses a variable and a mounted ConfigMap becomes ready" put_connector source \
        'class: FileStreamSource, config: {topic: "${strimzienv:TOPIC}", file: /opt/kafka/external-configuration/in/lines}'
check "a sink connector that uses a mounted Secret becomes ready" put_connector sink 'class: FileStreamSink, config: {topics: lines, file: "${strimzidir:/mnt/where:file}"}'
must "lines go from the source's file to the sink's" gets_all written out
must "a transaction is aborted" client python3 -B "$worlds/../stack/transactions.py" abort "$bootstrap" lines
check "the topic has its message" says t read_all lines -X isolation.level=read_uncommitted
check "the sink leaves that message out" eval 'flows && lacks -x t -- written out'
check "the cluster settles with running workers" settles
on_hosts || test_bundle

apply object KafkaConnect twin "spec: {version: $release, replicas: 1, bootstrapServers: 'my-cluster-kafka-bootstrap.default.svc:9092', $(group twin | sed s/twin/c/)}" >/dev/null
check "a second KafkaConnect with the same group is refused" status_says kafkaconnect/twin "the KafkaConnect c already uses c"
check "a refused KafkaConnect has no worker, and can be deleted" eval 'worker_is_absent twin-connect-0 && res delete kafkaconnect twin'

must "a change from mTLS to SCRAM restarts both workers" rolls connect by_scram
check "the tasks go on with SCRAM" flows
! on_hosts || test_on_a_host
check "a scale-down removes the second worker" eval 'res scale kafkaconnect c --replicas 1 && worker_goes c-connect-1'
check "the last worker takes over the tasks" flows
check "the cluster settles after a scale-down of the workers" settles
must "a deleted KafkaConnect takes its worker with it" eval 'res delete kafkaconnect c && worker_goes c-connect-0'
must "connectors without workers are deleted" res delete kafkaconnector source sink

apply object KafkaMirrorMaker2 m "spec: {version: $release, replicas: 1, $heap, target: {alias: b, $(by_mtls my-cluster), $(group m), config: {$light}},
  mirrors: [{source: {alias: a, $(by_scram my-cluster)}, topicsPattern: lines, sourceConnector: {config: {$single_copies}}}]}" >/dev/null
check "MirrorMaker 2 copies a topic within one Kafka" eval 'settles_as kafkamirrormaker2/m && gets_all read_all a.lines'
must "the mirror is deleted" eval 'res delete kafkamirrormaker2 m && worker_goes m-mirrormaker2-0'
! on_hosts || test_bridge
connect_end
