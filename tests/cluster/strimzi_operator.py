#!/usr/bin/env python3
"""Imitates Strimzi's operator in the namespace default. Keys go to DIR.

    strimzi_operator.py run VERSION DIR SERVER PKI   works while deployment/strimzi-cluster-operator has replicas
    strimzi_operator.py kafka VERSION DIR SHAPE      creates the resources of my-cluster; see strimzi-live-lib.sh
    strimzi_operator.py tenants VERSION DIR ID       creates two users and the topic with that id, as the Entity Operator leaves them

It runs every pod set, confirms every pause, and reconciles my-cluster. It follows no change of the spec, and rolls no pod."""
import http.client
import json
import os
import ssl
import sys
import time

from strimzi import CLUSTER_ID, NODES, VERSION, create, make_tenants, resource
from strimzi_objects import Cluster, idle_deployment

KAFKA, CORE = f"kafka.strimzi.io/{VERSION}", f"core.strimzi.io/{VERSION}"
# 1.2 applies these kinds, so that the fields of others stay. It replaces the rest, as 0.45 does with all.
APPLIED = {"ConfigMap", "Service", "ServiceAccount", "PersistentVolumeClaim"} if VERSION == "v1" else set()


def path_of(api, kind):
    scope = "" if kind.startswith("Cluster") else "namespaces/default/"
    return f"/{'api' if api == 'v1' else 'apis'}/{api}/{scope}{kind.lower().replace('policy', 'policie')}s"


def address(one):
    return f"{path_of(one['apiVersion'], one['kind'])}/{one['metadata']['name']}"


def condition(kind):
    return {"conditions": [{"type": kind, "status": "True"}]}


def has_condition(one, kind):
    return any(c["type"] == kind and c["status"] == "True" for c in one.get("status", {}).get("conditions", []))


class Operator:
    def __init__(self, server, pki):
        context = ssl.create_default_context(cafile=f"{pki}/ca.crt")
        context.load_cert_chain(f"{pki}/admin.crt", f"{pki}/admin.key")
        self.connection = http.client.HTTPSConnection(server.removeprefix("https://"), context=context, timeout=60)
        self.cluster = self.seen = None
        self.work = iter(())

    def call(self, method, path, body=None):
        """Returns None for what does not exist."""
        query, kind = ("&force=true", "apply-patch+yaml") if method == "PATCH" else ("", "json")
        self.connection.request(method, f"{path}?fieldManager=strimzi-kafka-operator{query}", body and json.dumps(body),
                                {"Content-Type": f"application/{kind}"})
        response = self.connection.getresponse()
        text = response.read()
        if method != "GET":
            print(time.strftime("%T"), method, path, response.status, flush=True)
        if response.status >= 400 and response.status != 404:
            raise OSError(text.decode())
        return None if response.status == 404 else json.loads(text)

    def all_of(self, api, kind):
        items = (self.call("GET", path_of(api, kind)) or {}).get("items", [])
        return {one["metadata"]["name"]: one | {"apiVersion": api, "kind": kind} for one in items}

    def write(self, one):
        if one["kind"] in APPLIED:
            return self.call("PATCH", address(one), one)
        old = self.call("GET", address(one))
        if not old:
            return self.call("POST", path_of(one["apiVersion"], one["kind"]), one)
        kept = {key: old["metadata"].get(key) for key in ("resourceVersion", "finalizers")}
        spec = {"spec": old["spec"]} if one["kind"] == "PersistentVolumeClaim" else {}
        return self.call("PUT", address(one), one | spec | {"metadata": one["metadata"] | kept})

    def set_status(self, one, status):
        status = {key: value for key, value in one.get("status", {}).items() if key == "clusterId"} | status
        if one.get("status") != status:
            self.call("PUT", f"{address(one)}/status", one | {"status": status})

    def run_pod_set(self, pod_set, pods):
        metadata, spec = pod_set["metadata"], pod_set["spec"]
        owners = {"ownerReferences": [{"apiVersion": CORE, "kind": "StrimziPodSet", "name": metadata["name"], "uid": metadata["uid"], "controller": True}]}
        listed = {one["metadata"]["name"]: one for one in spec["pods"]}
        for name, wanted in listed.items():
            if name not in pods:
                self.call("POST", path_of("v1", "Pod"), wanted | {"metadata": wanted["metadata"] | owners})
            elif not pods[name]["metadata"].get("ownerReferences"):
                self.call("PUT", address(pods[name]), pods[name] | {"metadata": pods[name]["metadata"] | owners})
        for name, pod in pods.items():
            matches = spec["selector"]["matchLabels"].items() <= pod["metadata"].get("labels", {}).items()
            is_unwanted = pod["status"]["phase"] in ("Failed", "Succeeded") if name in listed else matches
            if is_unwanted and "deletionTimestamp" not in pod["metadata"]:
                self.call("DELETE", address(pod))
        present = [pods[name] for name in listed if name in pods]
        self.set_status(pod_set, {"observedGeneration": metadata["generation"], "pods": len(listed), "currentPods": len(present),
                                  "readyPods": sum(has_condition(pod, "Ready") for pod in present)})

    def reconcile(self, kafka):
        """Yields while it waits for pods."""
        pool = self.all_of(KAFKA, "KafkaNodePool").get("dual")
        cluster = self.cluster = self.cluster or Cluster(kafka, pool)
        # Without these, the real operator would make up new ids.
        assert cluster.members or kafka["status"]["clusterId"] == CLUSTER_ID
        assert not pool or pool["status"]["nodeIds"] == list(NODES)
        for one in (*cluster.secrets(), *cluster.zookeeper(), *cluster.brokers(), *cluster.entity_operator()):
            self.write(one)
            for pod in one.get("spec", {}).get("pods", []):
                while not has_condition(self.call("GET", address(pod)) or {}, "Ready"):
                    yield
        status = {"observedGeneration": kafka["metadata"]["generation"], "kafkaVersion": cluster.version,
                  "operatorLastSuccessfulVersion": "0.45.2" if cluster.is_old else "1.2.0"}
        if cluster.is_old:
            status |= {"kafkaMetadataState": "ZooKeeper" if cluster.members else "KRaft", "registeredNodeIds": list(cluster.nodes)}
        if not cluster.members:
            status["kafkaMetadataVersion"] = f"{cluster.version[:3]}-IV0"
        self.set_status(self.call("GET", address(kafka)), condition("Ready") | status)

    def run_resource(self, one):
        is_paused = one["metadata"].get("annotations", {}).get("strimzi.io/pause-reconciliation") == "true"
        if is_paused:
            self.set_status(one, condition("ReconciliationPaused") | {"observedGeneration": 0})
        if (one["kind"], one["metadata"]["name"]) != ("Kafka", "my-cluster") or "status" not in one:
            return
        state = (one["metadata"]["generation"], is_paused)
        if state != self.seen:
            self.work = iter(()) if is_paused else self.reconcile(one)
        # After a failure it begins again.
        self.seen = None
        next(self.work, None)
        self.seen = state

    def run_once(self, deployment):
        if not self.call("GET", address(deployment))["spec"]["replicas"]:
            self.seen = None
            return
        resources = {kind: self.all_of(KAFKA, kind) for kind in ("Kafka", "KafkaConnect", "KafkaMirrorMaker2")}
        pods = self.all_of("v1", "Pod")
        for pod_set in self.all_of(CORE, "StrimziPodSet").values():
            labels = pod_set["metadata"]["labels"]
            if labels["strimzi.io/cluster"] in resources[labels["strimzi.io/kind"]] and "deletionTimestamp" not in pod_set["metadata"]:
                self.run_pod_set(pod_set, pods)
        for of_kind in resources.values():
            for one in of_kind.values():
                self.run_resource(one)


def operate(server, pki):
    operator = Operator(server, pki)
    deployment = json.loads(create({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "strimzi-cluster-operator"},
                                    "spec": idle_deployment({"name": "strimzi-cluster-operator", "strimzi.io/kind": "cluster-operator"})}))
    while True:
        try:
            operator.run_once(deployment)
        except (OSError, http.client.HTTPException) as error:
            print(error, flush=True)
            operator.connection.close()
        time.sleep(2)


def make_kafka(shape):
    has_zookeeper, has_pool = "zookeeper" in shape, shape != "0.45-zookeeper"
    jvm = {"jvmOptions": {"-Xms": "64m", "-Xmx": "256m", "-XX": {"TieredStopAtLevel": "1", "UseSerialGC": "true"}}}
    claim = {"type": "persistent-claim", "size": "1Gi"}
    nodes = jvm | {"replicas": 3, "storage": {"type": "jbod", "volumes": [claim | {"id": 0}]}}
    identity = {} if has_zookeeper else {"clusterId": CLUSTER_ID}
    spec = {"entityOperator": {"topicOperator": {}, "userOperator": {}}, "kafka": {
        "version": "4.3.1" if shape == "1.2" else "3.9.1", "authorization": {"type": "simple"},
        "config": {"default.replication.factor": 3, "min.insync.replicas": 2, "offsets.topic.num.partitions": 1, "log.cleaner.dedupe.buffer.size": 4194304},
        "listeners": [{"name": "tls", "port": 9093, "type": "internal", "tls": True, "authentication": {"type": "tls"}},
                      {"name": "outside", "port": 9094, "type": "nodeport", "tls": False},
                      {"name": "scram", "port": 9095, "type": "internal", "tls": False, "authentication": {"type": "scram-sha-512"}}]}}
    if has_zookeeper:
        spec["zookeeper"] = jvm | {"replicas": 3, "storage": claim}
    if has_pool:
        roles = {"roles": ["broker"] if has_zookeeper else ["controller", "broker"]}
        resource("KafkaNodePool", "dual", nodes | roles, identity | roles | {"nodeIds": list(NODES), "replicas": 3, "conditions": []},
                 labels={"strimzi.io/cluster": "my-cluster"})
    else:
        spec["kafka"] |= nodes
    switches = {"strimzi.io/node-pools": has_pool, "strimzi.io/kraft": not has_zookeeper}
    resource("Kafka", "my-cluster", spec, identity | condition("NotReady"),
             annotations={key: "enabled" for key, is_on in switches.items() if is_on and shape != "1.2"})


def tenants(topic_id):
    acls = [{"resource": {"type": kind, "name": "*"}, "operations": ["All"]} for kind in ("topic", "group")]
    make_tenants(3, {"topicId": topic_id}, {"authorization": {"type": "simple", "acls": acls}})


os.chdir(sys.argv[3])
{"run": operate, "kafka": make_kafka, "tenants": tenants}[sys.argv[1]](*sys.argv[4:])
