"""The objects of a running my-cluster, as Strimzi 1.2.0 and 0.45.2 were recorded to make them. The start scripts are ours: they
give Kafka the recorded configuration, but read the keys as PEM from mounted Secrets."""
import functools
import json
from pathlib import Path

from strimzi import (
    CLUSTER_ID,
    SELECTOR,
    authority,
    binding,
    certificate,
    host,
    owned,
    secret,
    signed_by,
)

PORTS = {"tcp-kafkaagent": 8443, "tcp-ctrlplane": 9090, "tcp-replication": 9091, "tcp-clientstls": 9093, "tcp-scram": 9095}
ZOOKEEPER_PORTS = {"tcp-clients": 2181, "tcp-clustering": 2888, "tcp-election": 3888}
LISTENERS = {"CONTROLPLANE-9090": "SSL", "REPLICATION-9091": "SSL", "TLS-9093": "SSL", "OUTSIDE-9094": "PLAINTEXT", "SCRAM-9095": "SASL_PLAINTEXT"}
SUPER_USERS = [f"my-cluster-{name}" for name in ("kafka", "entity-topic-operator", "entity-user-operator", "kafka-exporter", "cruise-control")]
PROVIDERS = "org.apache.kafka.common.config.provider"
GENERATION = {"strimzi.io/cluster-ca-cert-generation": "2"}
LOGGING = {"log4j.properties": "log4j.rootLogger=INFO, out\nlog4j.appender.out=org.apache.log4j.ConsoleAppender\n"
                               "log4j.appender.out.layout=org.apache.log4j.PatternLayout\nlog4j.appender.out.layout.ConversionPattern=%d %p %m%n\n",
           "log4j2.properties": "rootLogger=INFO, out\nappender.out.type=Console\nappender.out.name=out\n"}

JAVA = ("java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/kafka/libs/*' -Dlog4j.configuration=file:custom-config/log4j.properties "
        "$([ ! -e custom-config/log4j2.properties ] || echo -Dlog4j2.configurationFile=custom-config/log4j2.properties)")
STORES = """mkdir -p /tmp/kafka
cat default/my-cluster-*s/$HOSTNAME.{key,crt} >/tmp/kafka/cluster.keystore.p12
for ca in cluster clients; do cat default/my-cluster-$ca-ca-cert/*.crt >/tmp/kafka/$ca.truststore.p12; done
"""
CONFIGURE = f"""echo "nodeport.default.address=$HOST_IP" >init/external.address
while read -r line; do [[ $line = *store.password=* ]] || echo "${{line/PKCS12/PEM}}"; done <custom-config/server.config >/tmp/server.properties
echo config.providers.strimzisecrets.class={PROVIDERS}.DirectoryConfigProvider >>/tmp/server.properties
"""
FORMAT = f"""rm -f /var/lib/kafka/*/*/__cluster_metadata-0/quorum-state
[ -e /var/lib/kafka/*/*/meta.properties ] ||
    {JAVA} kafka.tools.StorageTool format -t `cat custom-config/cluster.id` -r `cat custom-config/metadata.version` -c /tmp/server.properties
"""


def component(name):
    return {"strimzi.io/name": f"my-cluster-{name}", "strimzi.io/component-type": name, "app.kubernetes.io/name": name}


def selector_of(name):
    return SELECTOR | {"strimzi.io/name": f"my-cluster-{name}"}


def lines(options):
    return "".join(f"{key}={value}\n" for key, value in options.items())


def service_names(name):
    return [f"my-cluster-{name}{suffix}" for suffix in ("", ".default", ".default.svc", ".default.svc.cluster.local")]


@functools.cache
def leaf(name, common_name, *names):
    extension = ("-addext", "subjectAltName=" + ",".join(f"DNS:{one}" for one in names)) if names else ()
    return certificate(name, f"/O=io.strimzi/CN={common_name}", *signed_by("cluster-ca"), *extension)


def idle_deployment(labels):
    return {"replicas": 1, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": {
        "terminationGracePeriodSeconds": 1, "containers": [{"name": "operator", "image": "localhost/pause:1"}]}}}


class Cluster:
    """Makes the CAs once, in the current directory."""

    def __init__(self, kafka, pool):
        self.kafka, self.pool = kafka, pool or kafka
        self.api = kafka["apiVersion"].split("/")[1]
        self.is_old = self.api != "v1"
        self.version = kafka["spec"]["kafka"]["version"]
        self.members = kafka["spec"].get("zookeeper", {}).get("replicas", 0)
        self.pool_name = pool["metadata"]["name"] if pool else "kafka"
        ids = pool["status"]["nodeIds"] if pool else range(kafka["spec"]["kafka"]["replicas"])
        self.nodes = {i: f"my-cluster-{self.pool_name}-{i}" for i in ids}
        self.storage = (pool["spec"] if pool else kafka["spec"]["kafka"])["storage"]
        self.authorities = [*authority("cluster-ca", kafka), *authority("clients-ca", kafka)]

    def store(self, prefix, kind, name):
        if self.is_old:
            values = {"location": f"/tmp/kafka/{'cluster' if kind == 'key' else name}.{kind}store.p12", "type": "PKCS12",
                      "password": "${strimzienv:CERTS_STORE_PASSWORD}"}
        elif kind == "key":
            values = {"certificate.chain": f"${{strimzisecrets:default/{name}:{name}.crt}}", "type": "PEM",
                      "key": f"${{strimzisecrets:default/{name}:{name}.key}}"}
        else:
            values = {"certificates": f"${{strimzisecrets:default/my-cluster-trustbundle:{name}-ca.crt}}", "type": "PEM"}
        return {f"{prefix}.ssl.{kind}store.{key}": value for key, value in values.items()}

    def metadata_options(self, i):
        if self.members:
            return self.store("zookeeper", "key", None) | self.store("zookeeper", "trust", "cluster") | {
                "broker.id": i, "control.plane.listener.name": "CONTROLPLANE-9090", "zookeeper.connect": "my-cluster-zookeeper-client:2181",
                "zookeeper.clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty", "zookeeper.ssl.client.enable": "true",
                "inter.broker.protocol.version": self.version[:3], "log.message.format.version": self.version[:3],
                "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer"}
        domain = ".cluster.local" if self.is_old else ""
        return {"process.roles": "broker,controller", "controller.listener.names": "CONTROLPLANE-9090",
                "controller.quorum.voters": ",".join(f"{k}@{host(node)}{domain}:9090" for k, node in self.nodes.items()),
                "metadata.log.dir": f"/var/lib/kafka/data-0/kafka-log{i}",
                "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}

    def server_config(self, i, node):
        addresses = {name: f"{host(node)}:{name[-4:]}" for name in LISTENERS}
        addresses["OUTSIDE-9094"] = f"${{strimzifile:/opt/kafka/init/external.address:nodeport.default.address}}:{31000 + i}"
        providers = {f"strimzi{name[:n].lower()}": f"{PROVIDERS}.{name}ConfigProvider" for name, n in (("EnvVar", 3), ("File", 4), ("Directory", 3))}
        if not self.is_old:
            providers["strimzisecrets"] = "io.strimzi.kafka.KubernetesSecretConfigProvider"
        options = {
            "node.id": i, "log.dirs": f"/var/lib/kafka/data-0/kafka-log{i}", "inter.broker.listener.name": "REPLICATION-9091",
            "listeners": ",".join(f"{name}://0.0.0.0:{name[-4:]}" for name in LISTENERS),
            "advertised.listeners": ",".join(map("://".join, addresses.items())),
            "listener.security.protocol.map": ",".join(map(":".join, LISTENERS.items())),
            "listener.name.scram-9095.scram-sha-512.sasl.jaas.config": "org.apache.kafka.common.security.scram.ScramLoginModule required ;",
            "listener.name.scram-9095.sasl.enabled.mechanisms": "SCRAM-SHA-512", "sasl.enabled.mechanisms": "",
            "ssl.endpoint.identification.algorithm": "HTTPS", "config.providers": ",".join(providers),
            "super.users": ";".join(f"User:CN={name},O=io.strimzi" for name in (*SUPER_USERS, "cluster-operator")),
            **{f"config.providers.{name}.class": value for name, value in providers.items()}}
        for name, ca in (("controlplane-9090", "cluster"), ("replication-9091", "cluster"), ("tls-9093", "clients")):
            prefix = f"listener.name.{name}"
            options |= self.store(prefix, "key", node) | self.store(prefix, "trust", ca) | {f"{prefix}.ssl.client.auth": "required"}
        return lines(options | self.metadata_options(i) | self.kafka["spec"]["kafka"]["config"])

    def zookeeper_config(self, i):
        options = {"dataDir": "/var/lib/zookeeper/data", "4lw.commands.whitelist": "*", "standaloneEnabled": "false", "reconfigEnabled": "true",
                   "serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory", "secureClientPort": 2181, "sslQuorum": "true",
                   "tickTime": 2000, "initLimit": 5, "syncLimit": 2, "admin.enableServer": "false", "skipACL": "yes", "electionPortBindRetry": 0}
        for prefix in ("ssl", "ssl.quorum"):
            options[f"{prefix}.clientAuth"] = "need"
            for kind in ("key", "trust"):
                options |= {f"{prefix}.{kind}Store.location": f"/tmp/kafka/cluster.{kind}store.p12", f"{prefix}.{kind}Store.type": "PEM"}
        for k in range(self.members):
            name = "$own" if k == i else f"my-cluster-zookeeper-{k}.my-cluster-zookeeper-nodes.default.svc"
            options[f"server.{k + 1}"] = f"{name}:2888:3888:participant;127.0.0.1:12181"
        return lines(options | self.kafka["spec"]["zookeeper"].get("config", {}))

    def pod(self, node, labels, script, ports, annotations):
        name = labels["strimzi.io/component-type"]
        service, config, volume, path = (("my-cluster-kafka-brokers", node, "data-0", "kafka/data-0") if name == "kafka" else
                                         ("my-cluster-zookeeper-nodes", "my-cluster-zookeeper-config", "data", "zookeeper"))
        secrets = (service, "my-cluster-cluster-ca-cert", "my-cluster-clients-ca-cert") if self.is_old else (node, "my-cluster-trustbundle")
        volumes = {f"/var/lib/{path}": {"name": volume, "persistentVolumeClaim": {"claimName": f"{volume}-{node}"}},
                   "/tmp": {"name": "strimzi-tmp", "emptyDir": {}}, "/opt/kafka/init": {"name": "rack-volume", "emptyDir": {}},
                   "/opt/kafka/custom-config/": {"name": f"{name}-metrics-and-logging", "configMap": {"name": config}},
                   **{f"/opt/kafka/default/{one}": {"name": one, "secret": {"secretName": one}} for one in secrets}}
        labels = labels | self.pod_label(node) | {"strimzi.io/pod-name": node, "strimzi.io/controller": "strimzipodset",
                                                  "strimzi.io/controller-name": node.rsplit("-", 1)[0]}
        return owned("v1", "Pod", node, None, labels, GENERATION | {"strimzi.io/cluster-ca-key-generation": "0"} | annotations, spec={
            "hostname": node, "subdomain": service, "serviceAccountName": f"my-cluster-{name}", "securityContext": {"fsGroup": 0},
            "terminationGracePeriodSeconds": 30, "volumes": list(volumes.values()), "containers": [{
                "name": name, "image": f"localhost/strimzi/kafka:latest-kafka-{self.version}", "workingDir": "/opt/kafka",
                "command": ["sh", "-ec", (STORES if self.is_old else "") + script],
                "env": [{"name": "HOST_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.hostIP"}}}],
                "ports": [{"name": key, "containerPort": port} for key, port in ports.items()],
                "readinessProbe": {"tcpSocket": {"port": 9094 if name == "kafka" else 2181}, "periodSeconds": 5},
                "volumeMounts": [{"name": one["name"], "mountPath": at} for at, one in volumes.items()]}]})

    def pod_label(self, node):
        return {"statefulset.kubernetes.io/pod-name" if self.is_old else "strimzi.io/pod-name": node}

    def service(self, name, labels, selector, ports, owner=None, node_port=None, **spec):
        ports = [{"name": key, "port": port, "targetPort": port if self.is_old else key} | ({"nodePort": node_port} if node_port else {})
                 for key, port in ports.items()]
        return owned("v1", "Service", f"my-cluster-{name}", owner or self.kafka, labels,
                     spec={"selector": selector, "ports": ports, "type": "NodePort" if node_port else "ClusterIP", **spec})

    def surroundings(self, name, headless, ports, count):
        labels, selector = component(name), {"matchLabels": selector_of(name)}
        peers = [{"podSelector": {"matchLabels": one}} for one in ({"strimzi.io/cluster": "my-cluster"}, {"strimzi.io/kind": "cluster-operator"})]
        rules = [{"ports": [{"port": port}]} | ({"from": peers} if port < 9092 else {}) for port in ports.values()]
        yield owned("networking.k8s.io/v1", "NetworkPolicy", f"my-cluster-network-policy-{name}", self.kafka, labels,
                    spec={"podSelector": selector, "ingress": rules})
        yield owned("v1", "ServiceAccount", f"my-cluster-{name}", self.kafka, labels)
        yield self.service(f"{name}-{headless}", labels, selector_of(name), ports, clusterIP="None", publishNotReadyAddresses=True)
        yield owned("policy/v1", "PodDisruptionBudget", f"my-cluster-{name}", self.kafka, labels, spec={"minAvailable": count - 1, "selector": selector})

    @staticmethod
    def claim(name, labels):
        return owned("v1", "PersistentVolumeClaim", name, None, labels, {"strimzi.io/delete-claim": "false"},
                     spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}})

    def secrets(self):
        labels = {"strimzi.io/name": "strimzi"}
        yield from self.authorities
        yield secret("my-cluster-cluster-operator-certs", self.kafka, leaf("cluster-operator", "cluster-operator"), labels=labels, annotations=GENERATION)
        if not self.is_old:
            yield secret("my-cluster-trustbundle", self.kafka, {name: Path(name) for name in ("cluster-ca.crt", "clients-ca.crt")}, labels=labels)

    def zookeeper(self):
        if not self.members:
            return
        labels, keys, pods = component("zookeeper"), {}, []
        client, headless = service_names("zookeeper-client"), service_names("zookeeper-nodes")[2:]
        yield from self.surroundings("zookeeper", "nodes", ZOOKEEPER_PORTS, self.members)
        yield self.service("zookeeper-client", labels, selector_of("zookeeper"), {"tcp-clients": 2181})
        for i in range(self.members):
            node = f"my-cluster-zookeeper-{i}"
            keys |= leaf(node, "my-cluster-zookeeper", node, *client, *(f"{node}.{name}" for name in headless),
                         *(f"*.{name}" for name in client[2:] + headless))
            # A member lists itself as 0.0.0.0, and then takes the ensemble's list. The real operator reconfigures that to have
            # only names. Here the first start has them.
            script = (f"own={node}.{headless[0]}; until (: </dev/udp/$own/1); do sleep 1; done\n"
                      "[ ! -e /var/lib/zookeeper/data ] || own=0.0.0.0\n"
                      f"mkdir -p /var/lib/zookeeper/data; echo {i + 1} >/var/lib/zookeeper/data/myid\n"
                      f'echo "{self.zookeeper_config(i)}" >/tmp/zookeeper.properties\n'
                      f"exec {JAVA} org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zookeeper.properties")
            pods.append(self.pod(node, labels, script, ZOOKEEPER_PORTS, {}))
            yield self.claim(f"data-{node}", labels)
        yield secret("my-cluster-zookeeper-nodes", self.kafka, keys, labels=labels, annotations=GENERATION)
        yield owned("v1", "ConfigMap", "my-cluster-zookeeper-config", self.kafka, labels,
                    data={"log4j.properties": LOGGING["log4j.properties"], "zookeeper.node-count": str(self.members)})
        yield owned(f"core.strimzi.io/{self.api}", "StrimziPodSet", "my-cluster-zookeeper", self.kafka, labels,
                    {"strimzi.io/storage": json.dumps(self.kafka["spec"]["zookeeper"]["storage"])},
                    spec={"selector": {"matchLabels": selector_of("zookeeper")}, "pods": pods})

    def broker_secrets(self):
        labels, rbac = component("kafka"), "rbac.authorization.k8s.io"
        keys = {node: leaf(node, "my-cluster-kafka", host(node), f"{host(node)}.cluster.local", *service_names("kafka-bootstrap"),
                           *service_names("kafka-brokers")) for node in self.nodes.values()}
        if self.is_old:
            keys = {"my-cluster-kafka-brokers": {key: value for one in keys.values() for key, value in one.items()}}
        else:
            yield owned(f"{rbac}/v1", "Role", "my-cluster-kafka", self.kafka, labels, rules=[
                {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"], "resourceNames": [*keys, "my-cluster-trustbundle"]}])
            yield owned(f"{rbac}/v1", "RoleBinding", "my-cluster-kafka-role", self.kafka, labels,
                        roleRef={"apiGroup": rbac, "kind": "Role", "name": "my-cluster-kafka"},
                        subjects=[{"kind": "ServiceAccount", "name": "my-cluster-kafka", "namespace": "default"}])
        for name, values in keys.items():
            yield secret(name, self.kafka, values, labels=labels, annotations=GENERATION)

    def brokers(self):
        shared, pool, outside = component("kafka"), {"strimzi.io/pool-name": self.pool_name}, {"tcp-outside": 9094}
        labels, version, pods = shared | pool, {"strimzi.io/kafka-version": self.version}, []
        roles = {"strimzi.io/broker-role": "true", "strimzi.io/controller-role": "false" if self.members else "true"}
        brokers = SELECTOR if self.members else SELECTOR | {"strimzi.io/broker-role": "true"}
        protocols = {f"strimzi.io/{name}-version": self.version[:3] for name in ("inter-broker-protocol", "log-message-format") if self.members}
        logging = "log4j.properties" if self.is_old else "log4j2.properties"
        data = {logging: LOGGING[logging]} | ({"metadata.state": "0" if self.members else "4"} if self.is_old else {})
        if not self.members:
            data |= {"cluster.id": CLUSTER_ID, "metadata.version": f"{self.version[:3]}-IV0"}
        script = f"{CONFIGURE}{'' if self.members else FORMAT}exec {JAVA} kafka.Kafka /tmp/server.properties"
        yield from (self.claim(f"data-0-{node}", labels) for node in self.nodes.values())
        # A binding with another role ends the reconciliation here.
        yield from binding()
        yield from self.surroundings("kafka", "brokers", PORTS, len(self.nodes))
        yield self.service("kafka-bootstrap", shared, brokers, {key: port for key, port in PORTS.items() if port > 9090})
        yield self.service("kafka-outside-bootstrap", shared, brokers, outside, node_port=31100)
        yield from self.broker_secrets()
        for i, node in self.nodes.items():
            yield self.service(f"{self.pool_name}-outside-{i}", labels, SELECTOR | pool | self.pod_label(node), outside, self.pool, 31000 + i)
            yield owned("v1", "ConfigMap", node, self.pool, labels | {"strimzi.io/pod-name": node}, data=data | {"server.config": self.server_config(i, node)})
            pods.append(self.pod(node, labels | roles, script, PORTS | outside, version | protocols | {"strimzi.io/clients-ca-cert-generation": "2"}))
        yield owned(f"core.strimzi.io/{self.api}", "StrimziPodSet", f"my-cluster-{self.pool_name}", self.pool, labels,
                    version | {"strimzi.io/storage": json.dumps(self.storage)}, spec={"selector": {"matchLabels": SELECTOR | pool}, "pods": pods})

    def entity_operator(self):
        made = owned("apps/v1", "Deployment", "my-cluster-entity-operator", self.kafka, component("entity-operator"),
                     spec=idle_deployment(selector_of("entity-operator")))
        made["spec"]["template"]["metadata"] = {"labels": made["metadata"]["labels"]}
        yield made
