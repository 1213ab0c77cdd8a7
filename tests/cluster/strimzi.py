#!/usr/bin/env python3
"""Creates what Strimzi 1.2 creates, without its operator. Names, labels, owners, Secrets and the layout of the volumes are
Strimzi's. The brokers run our Kafka image and mount their Secrets.

    strimzi.py crds VERSION          turns our CRDs (JSON on stdin) into those of a Strimzi that serves only VERSION
    strimzi.py kafka VERSION DIR     creates my-cluster with three nodes, two users and a topic; keys go to DIR
    strimzi.py connect VERSION       creates my-connect with one worker and a connector
    strimzi.py bridge VERSION        creates my-bridge and my-mirror, both stopped
    strimzi.py wake VERSION DIR      reconciles my-cluster once, as the operator does when it starts or a pause ends"""
import base64
import json
import os
import subprocess
import sys
from pathlib import Path

CLUSTER_ID = "U3RyaW16aU1hZGVUaGlzMQ"
PASSWORD = "abcdefghijkl"
# Not the ids that a new pool would get.
NODES = {i: f"my-cluster-dual-{i}" for i in (0, 2, 5)}
PORTS = {"tcp-ctrlplane": 9090, "tcp-replication": 9091, "tcp-kafkaagent": 8443, "tcp-clientstls": 9093, "tcp-scram": 9095}
READY = {"conditions": [{"type": "Ready", "status": "True"}], "observedGeneration": 1}
RUNNING = {"clusterId": CLUSTER_ID, "operatorLastSuccessfulVersion": "1.2.0", "kafkaVersion": "4.3.1", "kafkaMetadataVersion": "4.3-IV0"}
SELECTOR = {"strimzi.io/cluster": "my-cluster", "strimzi.io/kind": "Kafka", "strimzi.io/name": "my-cluster-kafka"}
# The fields of all statuses in Strimzi's CRDs.
STATUS = {"conditions", "observedGeneration", "topicName", "topicId", "replicasChange", "username", "secret", "listeners",
          "kafkaNodePools", "registeredNodeIds", "clusterId", "operatorLastSuccessfulVersion", "kafkaVersion", "kafkaMetadataVersion",
          "kafkaMetadataState", "autoRebalance", "nodeIds", "roles", "replicas", "labelSelector", "sessionId", "progress",
          "optimizationResult", "url", "connectorPlugins", "connectors", "autoRestartStatuses", "connectorStatus", "autoRestart",
          "tasksMax", "topics"}
VERSION = sys.argv[2]


def run(*command, text=None):
    return subprocess.run(command, input=text, text=True, stdout=subprocess.PIPE, check=True).stdout


def create(*objects):
    return run("kubectl", "create", "--validate=false", "--field-manager=strimzi-kafka-operator", "-f", "-", "-o", "json",
               text="\n".join(map(json.dumps, objects)))


def apply(*objects):
    return run("kubectl", "apply", "--server-side", "--force-conflicts", "--validate=false", "--field-manager=strimzi-kafka-operator",
               "-f", "-", "-o", "json", text="\n".join(map(json.dumps, objects)))


def resource(kind, name, spec, status, **metadata):
    made = create({"apiVersion": f"kafka.strimzi.io/{VERSION}", "kind": kind, "metadata": {"name": name, **metadata}, "spec": spec})
    run("kubectl", "patch", kind, name, "--subresource=status", "--type=merge", "-p", json.dumps({"status": READY | status}))
    return json.loads(made)


def owned(api, kind, name, owner, labels=None, annotations=None, **body):
    labels = SELECTOR | (labels or {})
    instance = labels.get("app.kubernetes.io/instance", labels["strimzi.io/cluster"])
    common = {"managed-by": "strimzi-cluster-operator", "name": "kafka", "instance": instance, "part-of": f"strimzi-{instance}"}
    owners = [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"], "controller": kind == "Pod",
               "uid": owner["metadata"]["uid"], "blockOwnerDeletion": True}] if owner else []
    return {"apiVersion": api, "kind": kind, **body, "metadata": {
        "name": name, "annotations": annotations, "ownerReferences": owners,
        "labels": {f"app.kubernetes.io/{key}": value for key, value in common.items()} | labels}}


def secret(name, owner, values, **tags):
    data = {key: base64.b64encode(value.read_bytes() if isinstance(value, Path) else value.encode()).decode()
            for key, value in values.items()}
    return owned("v1", "Secret", name, owner, data=data, type="Opaque", **tags)


def certificate(name, subject, *options):
    run("openssl", "req", "-x509", "-config", "/dev/null", "-newkey", "rsa:2048", "-nodes", "-sha512", "-days", "365", "-subj", subject,
        "-keyout", f"{name}.key", "-out", f"{name}.crt", "-addext", "subjectKeyIdentifier=hash", *options)
    return {f"{name}.{suffix}": Path(f"{name}.{suffix}") for suffix in ("crt", "key")}


def signed_by(ca):
    return "-CA", f"{ca}.crt", "-CAkey", f"{ca}.key"


def store(name, *options):
    run("openssl", "pkcs12", "-export", "-in", f"{name}.crt", "-passout", "stdin", "-out", f"{name}.p12", *options, text=PASSWORD)
    return Path(f"{name}.p12")


def authority(name, kafka):
    certificate(name, f"/O=io.strimzi/CN={name} v0", "-addext", "basicConstraints=critical,CA:TRUE,pathlen:0",
                "-addext", "keyUsage=critical,keyCertSign,cRLSign")
    labels = {"strimzi.io/name": "strimzi", "app.kubernetes.io/name": "certificate-authority"}
    public = {"ca.crt": Path(f"{name}.crt"), "ca.p12": store(name, "-nokeys", "-caname", "ca.crt"), "ca.password": PASSWORD}
    yield secret(f"my-cluster-{name}", kafka, {"ca.key": Path(f"{name}.key")}, labels=labels,
                 annotations={"strimzi.io/ca-key-generation": "0"})
    yield secret(f"my-cluster-{name}-cert", kafka, public, labels=labels, annotations={"strimzi.io/ca-cert-generation": "2"})


def host(node):
    return f"{node}.my-cluster-kafka-brokers.default.svc"


def server_config(i, node):
    listeners = ["CONTROLPLANE-9090", "REPLICATION-9091", "TLS-9093", "SCRAM-9095"]
    return f"""node.id={i}
process.roles=broker,controller
controller.listener.names=CONTROLPLANE-9090
controller.quorum.voters={",".join(f"{k}@{host(name)}:9090" for k, name in NODES.items())}
metadata.log.dir=/var/lib/kafka/data-0/kafka-log{i}
log.dirs=/var/lib/kafka/data-0/kafka-log{i}
listeners={",".join(f"{name}://0.0.0.0:{name[-4:]}" for name in listeners)}
advertised.listeners={",".join(f"{name}://{host(node)}:{name[-4:]}" for name in listeners)}
listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,TLS-9093:SSL,SCRAM-9095:SASL_PLAINTEXT
inter.broker.listener.name=REPLICATION-9091
config.providers=dir
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
ssl.client.auth=required
ssl.keystore.type=PEM
ssl.keystore.certificate.chain=${{dir:/own:{node}.crt}}
ssl.keystore.key=${{dir:/own:{node}.key}}
ssl.truststore.type=PEM
ssl.truststore.certificates=${{dir:/trust:cluster-ca.crt}}
listener.name.tls-9093.ssl.truststore.certificates=${{dir:/trust:clients-ca.crt}}
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.scram-9095.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
default.replication.factor=3
min.insync.replicas=2
"""


def pod_spec(node):
    java = "/opt/java/openjdk/bin/java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/kafka/libs/*'"
    start = (f"{java} kafka.tools.StorageTool format -g -t {CLUSTER_ID} -r 4.3-IV0 -c /config/server.config "
             f"-S 'SCRAM-SHA-512=[name=ann,password={PASSWORD}]'; exec {java} kafka.Kafka /config/server.config")
    volumes = {"/var/lib/kafka/data-0": {"persistentVolumeClaim": {"claimName": f"data-0-{node}"}}, "/tmp": {"emptyDir": {}},
               "/config": {"configMap": {"name": node}}, "/own": {"secret": {"secretName": node}},
               "/trust": {"secret": {"secretName": "my-cluster-trustbundle"}}}
    return {"hostname": node, "subdomain": "my-cluster-kafka-brokers", "serviceAccountName": "my-cluster-kafka",
            "securityContext": {"runAsUser": 1001, "runAsGroup": 0, "fsGroup": 0}, "terminationGracePeriodSeconds": 10,
            "volumes": [{"name": Path(path).name, **source} for path, source in volumes.items()],
            "containers": [{"name": "kafka", "image": "localhost/millrace/kafka:4.3.1", "command": ["sh", "-ec", start],
                            "ports": [{"name": name, "containerPort": port} for name, port in PORTS.items()],
                            "readinessProbe": {"tcpSocket": {"port": 9093}, "periodSeconds": 2},
                            "volumeMounts": [{"name": Path(path).name, "mountPath": path} for path in volumes]}]}


def pod_set(name, owner, labels=None):
    return json.loads(apply(owned(f"core.strimzi.io/{VERSION}", "StrimziPodSet", name, owner, labels)))


def binding():
    """Pods read the address of their machine for a node port listener."""
    rbac = "rbac.authorization.k8s.io"
    yield {"apiVersion": f"{rbac}/v1", "kind": "ClusterRole", "metadata": {"name": "strimzi-kafka-broker"},
           "rules": [{"apiGroups": [""], "resources": ["nodes"], "verbs": ["get"]}]}
    yield owned(f"{rbac}/v1", "ClusterRoleBinding", "strimzi-default-my-cluster-kafka-init", None,
                roleRef={"apiGroup": rbac, "kind": "ClusterRole", "name": "strimzi-kafka-broker"},
                subjects=[{"kind": "ServiceAccount", "name": "my-cluster-kafka", "namespace": "default"}])


def shared_objects(kafka):
    ports = [{"name": name, "port": port, "targetPort": name} for name, port in PORTS.items()]
    yield from authority("cluster-ca", kafka)
    yield from authority("clients-ca", kafka)
    yield secret("my-cluster-trustbundle", kafka, {name: Path(name) for name in ("cluster-ca.crt", "clients-ca.crt")})
    yield secret("my-cluster-cluster-operator-certs", kafka,
                 certificate("cluster-operator", "/O=io.strimzi/CN=cluster-operator", *signed_by("cluster-ca")))
    yield owned("v1", "ServiceAccount", "my-cluster-kafka", kafka)
    yield owned("v1", "Service", "my-cluster-kafka-bootstrap", kafka,
                spec={"selector": SELECTOR, "ports": [port for port in ports if port["port"] > 9090]})
    yield owned("v1", "Service", "my-cluster-kafka-brokers", kafka,
                spec={"selector": SELECTOR, "ports": ports, "clusterIP": "None", "publishNotReadyAddresses": True})
    yield owned("policy/v1", "PodDisruptionBudget", "my-cluster-kafka", kafka, spec={"minAvailable": 2, "selector": {"matchLabels": SELECTOR}})
    yield owned("networking.k8s.io/v1", "NetworkPolicy", "my-cluster-network-policy-kafka", kafka,
                spec={"podSelector": {"matchLabels": SELECTOR}, "ingress": [{"ports": [{"port": port}]} for port in PORTS.values()]})


def node_objects(kafka, pool):
    pods = pod_set("my-cluster-dual", pool)
    for i, node in NODES.items():
        yield secret(node, kafka, certificate(node, "/O=io.strimzi/CN=my-cluster-kafka", *signed_by("cluster-ca"),
                                              "-addext", f"subjectAltName=DNS:{host(node)},DNS:my-cluster-kafka-bootstrap"))
        yield owned("v1", "ConfigMap", node, pool, data={"server.config": server_config(i, node), "cluster.id": CLUSTER_ID})
        yield owned("v1", "PersistentVolumeClaim", f"data-0-{node}", None, annotations={"strimzi.io/delete-claim": "false"},
                    spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}, "volumeName": f"volume-{i + 1}"})
        yield owned("v1", "Pod", node, pods, {"strimzi.io/broker-role": "true"}, spec=pod_spec(node))


def user(name, kind, username, values, spec):
    made = resource("KafkaUser", name, {"authentication": {"type": kind}} | spec, {"secret": name, "username": username},
                    labels={"strimzi.io/cluster": "my-cluster"})
    return secret(name, made, values, labels={"strimzi.io/kind": "KafkaUser", "app.kubernetes.io/instance": name,
                                              "app.kubernetes.io/managed-by": "strimzi-user-operator"})


def make_kafka():
    os.chdir(sys.argv[3])
    member = {"strimzi.io/cluster": "my-cluster"}
    kafka = resource("Kafka", "my-cluster", {"entityOperator": {"topicOperator": {}, "userOperator": {}}, "kafka": {
        "version": "4.3.1", "config": {"default.replication.factor": 3, "min.insync.replicas": 2}, "listeners": [
            {"name": "tls", "port": 9093, "type": "internal", "tls": True, "authentication": {"type": "tls"}},
            {"name": "outside", "port": 9094, "type": "nodeport", "tls": False},
            {"name": "scram", "port": 9095, "type": "internal", "tls": False, "authentication": {"type": "scram-sha-512"}}]}},
        RUNNING)
    pool = resource("KafkaNodePool", "dual", {
        "replicas": 3, "roles": ["controller", "broker"], "jvmOptions": {"-Xms": "64m", "-Xmx": "256m", "-XX": {"TieredStopAtLevel": "1"}},
        "storage": {"type": "jbod", "volumes": [{"id": 0, "type": "persistent-claim", "size": "1Gi", "kraftMetadata": "shared"}]}},
        {"clusterId": CLUSTER_ID, "nodeIds": list(NODES), "replicas": 3}, labels=member)
    create(*binding(), *shared_objects(kafka), *node_objects(kafka, pool))
    make_tenants(1, {}, {})


def make_tenants(partitions, topic_status, user_spec):
    resource("KafkaTopic", "orders", {"partitions": partitions, "replicas": 3}, {"topicName": "orders"} | topic_status,
             labels={"strimzi.io/cluster": "my-cluster"}, finalizers=["strimzi.io/topic-operator"])
    keys = certificate("user", "/CN=my-user", *signed_by("clients-ca"))
    keys |= {"ca.crt": Path("clients-ca.crt"), "user.p12": store("user", "-inkey", "user.key"), "user.password": PASSWORD}
    jaas = f'org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="{PASSWORD}";'
    create(user("my-user", "tls", "CN=my-user", keys, user_spec),
           user("ann", "scram-sha-512", "ann", {"password": PASSWORD, "sasl.jaas.config": jaas}, user_spec))


def make_connect():
    labels = {"strimzi.io/cluster": "my-connect", "strimzi.io/kind": "KafkaConnect", "strimzi.io/name": "my-connect-connect"}
    connect = resource("KafkaConnect", "my-connect", {
        "replicas": 1, "bootstrapServers": "my-cluster-kafka-bootstrap:9093", "groupId": "connect", "configStorageTopic": "configs",
        "offsetStorageTopic": "offsets", "statusStorageTopic": "statuses"}, {}, annotations={"strimzi.io/use-connector-resources": "true"})
    resource("KafkaConnector", "source", {"class": "FileStreamSource"}, {}, labels={"strimzi.io/cluster": "my-connect"})
    # A template can replace this label.
    labels["app.kubernetes.io/managed-by"] = "Helm"
    create(owned("v1", "ServiceAccount", "my-connect-connect", connect, labels),
           owned("v1", "Service", "my-connect-connect-api", connect, labels, spec={"ports": [{"name": "rest-api", "port": 8083}]}),
           owned("v1", "Pod", "my-connect-connect-0", pod_set("my-connect-connect", connect, labels), labels,
                 spec={"serviceAccountName": "my-connect-connect", "containers": [{"name": "connect", "image": "localhost/none"}]}))


def make_bridge():
    target = {"alias": "b", "bootstrapServers": "b:9092", "groupId": "mirror", "configStorageTopic": "configs",
              "offsetStorageTopic": "offsets", "statusStorageTopic": "statuses"}
    mirrors = [{"source": {"alias": "a", "bootstrapServers": "a:9092"}, "sourceConnector": {}}]
    for kind, name, service, port, spec in (
            ("KafkaBridge", "my-bridge", "bridge-service", 8080, {"bootstrapServers": "a:9092", "image": "localhost/none"}),
            ("KafkaMirrorMaker2", "my-mirror", "mirrormaker2-api", 8083, {"target": target, "mirrors": mirrors})):
        create(owned("v1", "Service", f"{name}-{service}", resource(kind, name, spec | {"replicas": 1}, {}),
                     {"strimzi.io/cluster": name, "strimzi.io/kind": kind}, spec={"ports": [{"name": "rest-api", "port": port}]}))


def replace_status(status):
    run("kubectl", "patch", "kafka", "my-cluster", "--subresource=status", "--type=json", "-p",
        json.dumps([{"op": "add", "path": "/status", "value": status}]))


def wake():
    os.chdir(sys.argv[3])
    kafka, pool = json.loads(run("kubectl", "get", "kafka/my-cluster", "kafkanodepool/dual", "-o", "json"))["items"]
    # Without these, the operator would make up new ids.
    assert kafka["status"]["clusterId"] == CLUSTER_ID and pool["status"]["nodeIds"] == list(NODES)
    if kafka["metadata"].get("annotations", {}).get("strimzi.io/pause-reconciliation") == "true":
        replace_status({"clusterId": CLUSTER_ID, "conditions": [{"type": "ReconciliationPaused", "status": "True"}]})
        return
    selector = ",".join(map("=".join, SELECTOR.items()))
    label = ("kubectl", "label", "--overwrite", "-l", "strimzi.io/cluster=my-cluster,strimzi.io/kind=Kafka")
    run(*label, "pvc,sa", "app.kubernetes.io/managed-by=strimzi-cluster-operator")
    # A binding with another role ends the reconciliation here.
    apply(*binding())
    run(*label, "services,secrets", "app.kubernetes.io/managed-by=strimzi-cluster-operator")
    pods = run("kubectl", "get", "pods", "-l", selector, "-o", "jsonpath={.items[*].metadata.name}").split()
    apply(*(one for one in node_objects(kafka, pool) if one["kind"] != "Pod" or one["metadata"]["name"] not in pods))
    for pod in set(pods) - set(NODES.values()):
        run("kubectl", "delete", "pod", pod, "--wait=false", "--ignore-not-found")
    replace_status(READY | RUNNING)


def print_crds():
    crds = json.load(sys.stdin)
    for crd in crds:
        crd["spec"]["versions"] = [version | {"storage": True} for version in crd["spec"]["versions"] if version["name"] == VERSION]
        for version in crd["spec"]["versions"]:
            status = version["schema"]["openAPIV3Schema"]["properties"]["status"]
            status["properties"] = {key: value for key, value in status["properties"].items() if key in STATUS}
            status.pop("x-kubernetes-preserve-unknown-fields", None)
    crds.append({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
                 "metadata": {"name": "strimzipodsets.core.strimzi.io"}, "spec": {
                     "group": "core.strimzi.io", "scope": "Namespaced", "names": {"kind": "StrimziPodSet", "plural": "strimzipodsets"},
                     "versions": [{"name": VERSION, "served": True, "storage": True, "subresources": {"status": {}},
                                   "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}})
    json.dump({"apiVersion": "v1", "kind": "List", "items": [crd for crd in crds if crd["spec"]["versions"]]}, sys.stdout)


if __name__ == "__main__":
    {"crds": print_crds, "kafka": make_kafka, "connect": make_connect, "bridge": make_bridge, "wake": wake}[sys.argv[1]]()
