#!/usr/bin/env python3
"""strimzi_workers.py RESOURCE VERSION IMAGE: creates the objects that Strimzi was recorded to make for a KafkaConnect or a
KafkaMirrorMaker2. The start script is ours. It offers the Secret a-scram in the ways of both Strimzi 1.2 and 0.45."""
import json
import sys

from strimzi import VERSION, create, owned, run
from strimzi_objects import JAVA, LOGGING, PROVIDERS, lines

OWNER = json.loads(run("kubectl", "get", sys.argv[1], "-o", "json"))
SPEC = OWNER["spec"]
IS_MIRROR = "target" in SPEC
GROUP = f"{OWNER['metadata']['name']}-{'mirrormaker2' if IS_MIRROR else 'connect'}"
SELECTOR = {"strimzi.io/cluster": OWNER["metadata"]["name"], "strimzi.io/kind": OWNER["kind"], "strimzi.io/name": GROUP}
LABELS = SELECTOR | {"app.kubernetes.io/name": "kafka-mirror-maker-2" if IS_MIRROR else "kafka-connect"}
CONTROLLER = {"strimzi.io/controller": "strimzipodset", "strimzi.io/controller-name": GROUP}
START = f"""echo "old.sasl.password=`cat default/a-scram/password`" >/tmp/strimzi-mirrormaker2-connector.properties
export ADVERTISED_HOSTNAME=$HOSTNAME.{GROUP}.default.svc
exec {JAVA} org.apache.kafka.connect.cli.ConnectDistributed custom-config/kafka-connect.properties"""


def options():
    home = SPEC.get("target", SPEC)
    providers = {"strimzienv": "EnvVar", "file": "File", "strimzisecrets": "Directory"}
    return {"bootstrap.servers": home["bootstrapServers"], "group.id": home["groupId"], "config.providers": ",".join(providers),
            "rest.advertised.host.name": "${strimzienv:ADVERTISED_HOSTNAME}", "rest.advertised.port": 8083,
            **{f"{name}.storage.topic": home[f"{name}StorageTopic"] for name in ("config", "offset", "status")},
            **{f"{name}.converter": "org.apache.kafka.connect.converters.ByteArrayConverter" for name in ("key", "value")},
            **{f"config.providers.{name}.class": f"{PROVIDERS}.{kind}ConfigProvider" for name, kind in providers.items()},
            **home["config"]}


def pod(name):
    volumes = {"/tmp": {"name": "strimzi-tmp", "emptyDir": {}}, "/mnt/in": {"name": "in", "configMap": {"name": "in"}},
               "/opt/kafka/custom-config/": {"name": "kafka-connect-configurations", "configMap": {"name": f"{GROUP}-config"}},
               "/opt/kafka/default/a-scram": {"name": "login", "secret": {"secretName": "a-scram"}}}
    return owned("v1", "Pod", name, None, LABELS | CONTROLLER | {"strimzi.io/pod-name": name}, spec={
        "hostname": name, "subdomain": GROUP, "serviceAccountName": GROUP, "volumes": list(volumes.values()), "containers": [{
            "name": GROUP, "image": sys.argv[3], "workingDir": "/opt/kafka", "command": ["sh", "-ec", START],
            "ports": [{"name": "rest-api", "containerPort": 8083}],
            "readinessProbe": {"httpGet": {"path": "/health", "port": "rest-api"}, "periodSeconds": 5, "timeoutSeconds": 20},
            "volumeMounts": [{"name": one["name"], "mountPath": at} for at, one in volumes.items()]}]})


def made(api, kind, suffix="", **body):
    return owned(api, kind, GROUP + suffix, OWNER, LABELS, **body)


def objects():
    rbac, service = "rbac.authorization.k8s.io", {"selector": SELECTOR, "ports": [{"name": "rest-api", "port": 8083, "targetPort": "rest-api"}]}
    yield made("v1", "ServiceAccount")
    yield made(f"{rbac}/v1", "Role", rules=[{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"], "resourceNames": ["a-scram"]}])
    yield made(f"{rbac}/v1", "RoleBinding", "-role", roleRef={"apiGroup": rbac, "kind": "Role", "name": GROUP},
               subjects=[{"kind": "ServiceAccount", "name": GROUP, "namespace": "default"}])
    yield made("networking.k8s.io/v1", "NetworkPolicy", spec={"podSelector": {"matchLabels": SELECTOR}, "ingress": [{"ports": [{"port": 8083}]}]})
    yield made("v1", "Service", "-api", spec=service)
    yield made("v1", "Service", spec=service | {"clusterIP": "None", "publishNotReadyAddresses": True})
    yield made("policy/v1", "PodDisruptionBudget", spec={"minAvailable": SPEC["replicas"] - 1, "selector": {"matchLabels": SELECTOR}})
    yield made("v1", "ConfigMap", "-config", data=LOGGING | {"kafka-connect.properties": lines(options())})
    if "build" in SPEC:
        yield made("v1", "ConfigMap", "-dockerfile", data={"Dockerfile": "FROM strimzi\n"})
    yield made(f"core.strimzi.io/{VERSION}", "StrimziPodSet",
               spec={"selector": {"matchLabels": SELECTOR | CONTROLLER}, "pods": [pod(f"{GROUP}-{i}") for i in range(SPEC["replicas"])]})


create(*objects())
