# A broker on a host resolves Strimzi's placeholders for variables and Secrets.
# worlds: one-host
# needs: nothing
# leaves: nothing

cluster_providers() { # LIMIT
        echo '{apiVersion: v1, kind: Secret, metadata: {name: values}, stringData: {partitions: "3"}}'
        pool dual 1 "controller, broker"
        kafka_resource 'message.max.bytes: "${strimzienv:LIMIT}", num.partitions: "${strimzisecrets:default/values:partitions}"' \
                "template: {kafkaContainer: {env: [{name: LIMIT, value: '$1'}]}}"
}
send() { head -c "$1" /dev/zero | kcat -P -t demo -X message.timeout.ms=30000; } # BYTES

cluster_up providers 50000
check "the broker takes an option from a variable" outputs "too large" send 60000
check "the broker takes an option from a Secret" partitions_have demo length 3
check "a changed variable takes effect" eval 'settle apply cluster_providers 70000 && send 60000'
cluster_down cluster_providers 70000
