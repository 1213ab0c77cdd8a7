#!/usr/bin/python3
"""texts.py [SHAPE...]: the work of texts.sh, in its directory.

Each resource goes through a daemon (apply, apply of a change, a viewer's read, a restart) and through an offline plan.
A large cluster is also planned for Kubernetes, as a new one and as one that runs.
"""
import json
import os
import re
import resource
import subprocess
import sys
import time

BUILD = os.environ["MILLRACE_BUILD"]
PATIENCE = 120
VIEWER = ("--kubeconfig", "view.kubeconfig")
BYTES, VALUES = 3_400_000, 150_000


def text(pattern, share):
    count = int(BYTES * share) // len(pattern.replace("#", 7 * "#"))
    return "".join(pattern.replace("#", f"{i * 7919 % 1000003:07}") for i in range(count))


def names(share, each=1):
    return [f"n{i * 7919 % 1000003}" for i in range(int(VALUES * share) // each)]


def made(kind, **rest):
    version = "kafka.strimzi.io/v1" if kind.startswith("Kafka") else "v1"
    return {"apiVersion": version, "kind": kind, "metadata": {"name": "c", "labels": {"strimzi.io/cluster": "c"}}} | rest


def config_map(**data):
    return [made("ConfigMap", data=data)]


def kafka(**more):
    listeners = [{"name": "plain", "port": 9092, "type": "internal", "tls": False}]
    pool = {"replicas": 1, "roles": ["controller", "broker"], "storage": {"type": "ephemeral"}}
    return [made("Kafka", spec={"kafka": {"listeners": listeners} | more, "entityOperator": {"topicOperator": {}, "userOperator": {}}}),
            made("KafkaNodePool", spec=pool)]


def cluster(brokers, listeners):
    resource, pool = kafka(listeners=[{"name": f"l{i}", "port": 10000 + 500 * i, "type": "internal", "tls": True} for i in range(listeners)])
    nodes = made("KafkaNodePool", spec=pool["spec"] | {"replicas": brokers, "roles": ["broker"]})
    nodes["metadata"]["name"] = "b"
    return [resource, pool, nodes]


def connect(config, connector=None):
    spec = {"replicas": 1, "bootstrapServers": "k:9092", "groupId": "g", "configStorageTopic": "a", "offsetStorageTopic": "b",
            "statusStorageTopic": "c", "config": config}
    workers = made("KafkaConnect", spec=spec)
    workers["metadata"]["annotations"] = {"strimzi.io/use-connector-resources": "true"}
    return [made("KafkaConnector", spec={"class": "C", "config": connector}), workers] if connector else [workers]


def user(acls):
    return [made("KafkaUser", spec={"authorization": {"type": "simple", "acls": acls}}), *kafka(authorization={"type": "simple"})]


SHAPES = {
    "pairs": lambda share: config_map(a=text("user=u#,token=t#;", share)),
    "nested": lambda share: config_map(a=text("pw=#&", share)),
    "late": lambda share: config_map(a=text("color=# ", share / 2) + text("pw=# ", share / 2)),
    "quoted": lambda share: config_map(a=text("pw=#-the-same-end\n", share / 2), b=text("#-the-same-end ", share / 2)),
    "addresses": lambda share: config_map(a=text("x://a:b/#", share)),
    "elements": lambda share: config_map(a=text("<password #", share)),
    "keys": lambda share: config_map(**dict.fromkeys(names(share), "a b")),
    "secret": lambda share: [made("Secret", stringData={name: name for name in names(share)})],
    "unknown": lambda share: kafka(**dict.fromkeys(names(share), 1)),
    "options": lambda share: kafka(config=dict.fromkeys(names(share), "a")),
    "option": lambda share: kafka(config={"a": text("pw=#,", share)}),
    "properties": lambda share: kafka(jvmOptions={"javaSystemProperties": [{"name": name, "value": "a"} for name in names(share, 3)]}),
    "loggers": lambda share: kafka(logging={"type": "inline", "loggers": dict.fromkeys(names(share), "INFO")}),
    "brokers": lambda share: cluster(int(400 * share), 1),
    "listeners": lambda share: cluster(30, int(60 * share)),
    "acls": lambda share: user([{"resource": {"type": "topic", "name": name}, "operations": ["Read"]} for name in names(share, 6)]),
    "topic": lambda share: [made("KafkaTopic", spec={"config": dict.fromkeys(names(share), "a")}), *kafka()],
    "workers": lambda share: connect({"a": text("${a:b:#}", share)}),
    "connector": lambda share: connect({}, {f"{name}.pw": name for name in names(share, 2)}),
}


def millctl(*arguments, access=("--socket", "api.sock")):
    return subprocess.run([f"{BUILD}/millctl", *access, *arguments], capture_output=True, text=True, check=False, timeout=PATIENCE)


def with_daemon(*commands):
    environment = os.environ | {"DBUS_SYSTEM_BUS_ADDRESS": "unix:path=no-bus"}
    with subprocess.Popen([f"{BUILD}/millraced", "-c", "settings.yaml"], env=environment, stderr=subprocess.DEVNULL) as daemon:
        try:
            while daemon.poll() is None and millctl("get", "storageclasses").returncode != 0:
                time.sleep(0.2)
            for command in commands:
                result = command()
                if result.returncode != 0:
                    sys.exit(f"{result.args}: {result.stderr[:300]}")
        finally:
            daemon.kill()


def store(kind):
    with_daemon(lambda: millctl("apply", "-f", "first.json"), lambda: millctl("apply", "-f", "second.json"),
                lambda: millctl("get", "configmaps" if kind == "Secret" else kind, "-o", "json", access=VIEWER))
    with_daemon()
    for name in ("state.db", "state.db-wal", "state.db.backup"):
        if os.path.exists(name):
            os.remove(name)


def offline(platform, *arguments):
    result = millctl("plan", "--platform", platform, *arguments, "-f", "all.yaml")
    if result.returncode != 0:
        print("# the plan is refused:", result.stderr.strip()[-150:], file=sys.stderr)


def plan(_):
    offline("rhel-baremetal", "-o", "manifests")


def pods(_):
    offline("kubernetes", "-o", "manifests")


def review(_):
    offline("kubernetes", "--before", "all.yaml")


def seconds(work, documents):
    texts = [json.dumps(document, separators=(",", ":")) for document in documents]
    changed = re.sub(r'"n(\d)', r'"m\1', texts[0])
    for name, content in (("first.json", texts[0]), ("second.json", changed), ("all.yaml", "\n---\n".join(texts))):
        with open(name, "w", encoding="utf-8") as file:
            file.write(content)
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    work(documents[0]["kind"])
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


for shape in sys.argv[1:] or SHAPES:
    for step in (store, plan, pods, review) if shape in ("brokers", "listeners") else (store, plan):
        reference, whole = 10 * seconds(step, SHAPES[shape](0.1)), seconds(step, SHAPES[shape](1))
        print(f"{f'(e) linear: {step.__name__}, {shape}':<44} {whole:10.2f} s    {reference:10.2f} {whole / reference:6.2f}",
              "ok" if whole <= 1.5 * reference else "missed", flush=True)
