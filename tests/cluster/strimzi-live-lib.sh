# A cluster that an imitation of Strimzi runs in real pods, and its clients; sourced after strimzi-lib.sh.
#
# SHAPE                  image                nodes
# 1.2                    strimzi-4.3.1        my-cluster-dual-{0,2,5}
# 0.45-kraft             strimzi-3.9.1        the same
# 0.45-zookeeper-pools   strimzi-3.9.1        the same as brokers, and my-cluster-zookeeper-{0,1,2}
# 0.45-zookeeper         strimzi-3.9.1        my-cluster-{kafka,zookeeper}-{0,1,2}
operator=(python3 -B "$MILLRACE_REPOSITORY/tests/cluster/strimzi_operator.py")

strimzi_operator_up() { # SHAPE
        strimzi_api=v1beta2 strimzi_kafka=$release
        [ "$1" != 1.2 ] || strimzi_api=v1
        # A CRD cannot drop a version that it has stored.
        [ "$1" = 1.2 ] || kubectl delete crd --all || return
        strimzi_crds "$strimzi_api" || return
        "${operator[@]}" run "$strimzi_api" "$scratch" "$server" "$directory/pki" >"$scratch/strimzi.log" 2>&1 &
        at_exit "kill $!"
}
strimzi_scale() { kubectl scale deployment strimzi-cluster-operator "--replicas=$1"; } # 0|1
strimzi_is_ready() {
        kubectl wait --for=condition=Ready kafka/my-cluster --timeout=900s || { tail "$scratch/strimzi.log" && kubectl get pods && false; }
}

strimzi_up() { # SHAPE
        local ids
        strimzi_operator_up "$1" && "${operator[@]}" kafka "$strimzi_api" "$scratch" "$1" && counter_up && strimzi_is_ready || return
        ids=$(counter prepare) || { echo "$ids" && return 1; }
        cluster_id=${ids% *}
        kubectl patch kafka my-cluster --subresource=status --type=merge -p "{\"status\": {\"clusterId\": \"$cluster_id\"}}" &&
                "${operator[@]}" tenants "$strimzi_api" "$scratch" "${ids#* }"
}

# --- clients in one pod. They keep the keys that they got from Strimzi

counter_up() {
        mkdir "$scratch/counter" && javac -J-XX:TieredStopAtLevel=1 -proc:none -d "$scratch/counter" \
                -cp "$("$kube/../distribution" "$strimzi_kafka")/libs/*" "$kube/../Counter.java" &&
                kubectl create configmap counter "--from-file=$scratch/counter" && kubectl apply -f - <<-YAML || return
		apiVersion: v1
		kind: Pod
		metadata: {name: counter}
		spec:
		  restartPolicy: Never
		  terminationGracePeriodSeconds: 0
		  containers:
		  - name: counter
		    image: localhost/strimzi/kafka:latest-kafka-$strimzi_kafka
		    command: [java, -Xmx128m, -XX:TieredStopAtLevel=1, -XX:+UseSerialGC, -cp, "/counter:/opt/kafka/libs/*", Counter, my-cluster-kafka-bootstrap]
		    startupProbe: {tcpSocket: {port: 8080}, periodSeconds: 2, failureThreshold: 300}
		    volumeMounts: [{name: counter, mountPath: /counter}]
		  volumes: [{name: counter, configMap: {name: counter}}]
	YAML
        kubectl wait --for=condition=Ready pod/counter --timeout=600s && counter_address=$(kubectl get pod counter -o 'jsonpath={.status.podIP}')
}
counter() { # VERB [KEY]
        cat "$scratch/${2:-cluster-operator}".{key,crt} "$scratch/cluster-ca.crt" |
                curl -sS --noproxy '*' --fail-with-body --max-time 900 --data-binary @- "http://$counter_address:8080/$1"
}

counting_begin() { counter begin user; }
counting_goes_on() { counter progress; }
# Fails if a send has failed, or an acknowledged message is missing.
counting_end() { counter end; }
# What an adoption must not change.
identity() { counter identity && credentials; }
