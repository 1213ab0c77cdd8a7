#!/usr/bin/python3
"""verbs.py BUILD...: the work of verbs.sh, in its directory.

A figure is the least of three runs, in milliseconds of the client and its daemon together. The builds take turns. A dash says that the
command failed, as a verb does that the build lacks. The daemons reach no host, so they store resources and run nothing.
The first apply creates the resources, so its figure is that of an apply without a change.
"""
import contextlib
import os
import re
import resource
import subprocess
import sys
import time

SIZES = {"small": (3, 5), "large": (60, 1000)}  # brokers; topics and users each
HEAD = "---\napiVersion: kafka.strimzi.io/v1\nkind: {}\nmetadata: {{name: {}, labels: {{strimzi.io/cluster: c}}}}\nspec:\n"
KAFKA = """  entityOperator: {topicOperator: {}, userOperator: {}}
  kafka:
    version: 4.1.0
    authorization: {type: simple}
    config: {auto.create.topics.enable: false, log.retention.hours: 72, log.segment.bytes: %d}
    listeners:
    - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}
"""
POOL = "  replicas: %d\n  roles: [%s]\n  storage: {type: persistent-claim, size: 10Gi}\n"
TOPIC = "  partitions: 6\n  replicas: 3\n  config: {cleanup.policy: delete, retention.ms: %d}\n"
USER = """  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
    - {resource: {type: topic, name: t%d}, operations: [Read, Write, Describe]}
"""
CURL = "curl -sf --unix-socket api.sock http://localhost"
ROWS = [
    "millctl init c --platform hosts",
    "millctl explain kafka.spec.kafka.listeners",
    "millctl explain retention",
    "millctl explain PKIX path building failed",
    "millctl crd",
    "millctl plan --platform rhel-baremetal -f ../new.yaml",
    "millctl plan --platform kubernetes -f ../new.yaml",
    "millctl plan --platform kubernetes -f ../new.yaml -o manifests",
    "millctl plan --platform kubernetes -f ../new.yaml -o json",
    "millctl plan --platform rhel-baremetal --before ../old.yaml -f ../new.yaml",
    "millctl plan --platform kubernetes --before ../old.yaml -f ../new.yaml",
    "millctl --socket api.sock apply -f ../new.yaml",
    "millctl --socket api.sock get kafkatopics",
    "millctl --socket api.sock get kafkausers -o yaml",
    "millctl --socket api.sock get kafkausers -o json",
    "millctl --socket api.sock describe kafka c",
    f"{CURL}/metrics",
    f"{CURL}/apis/kafka.strimzi.io/v1/kafkatopics",
    f"{CURL}/openapi/v2",
]


def write_input(name, brokers, tenants, number):
    documents = [HEAD.format("Kafka", "c") + KAFKA % number]
    documents += [HEAD.format("KafkaNodePool", role) + POOL % (n, role) for role, n in (("broker", brokers), ("controller", 3))]
    for i in range(tenants):
        documents += [HEAD.format("KafkaTopic", f"t{i}") + TOPIC % number, HEAD.format("KafkaUser", f"u{i}") + USER % i]
    with open(f"{name}.yaml", "w", encoding="utf-8") as file:
        file.writelines(documents)


class Build:
    def __init__(self, stack, programs, directory):
        os.makedirs(f"{directory}/resources")
        directory = os.path.abspath(directory)
        with open(f"{directory}/settings.yaml", "w", encoding="utf-8") as file:
            file.write(f"socket: {directory}/api.sock\nstate: {directory}/state.db\nresources: {directory}/resources\n")
        self.where = {"cwd": directory, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL, "env": os.environ | {
            "PATH": f"{programs}:{os.environ['PATH']}", "MILLRACE_PLUGINS": programs, "DBUS_SYSTEM_BUS_ADDRESS": "unix:path=no-bus"}}
        self.daemon = stack.enter_context(subprocess.Popen(["millraced", "-c", "settings.yaml"], **self.where))
        stack.callback(self.daemon.kill)
        while self.milliseconds("millctl --socket api.sock get storageclasses") is None:
            if self.daemon.poll() is not None:
                sys.exit(f"the daemon of {programs} does not start")
            time.sleep(0.2)

    def spent(self):
        with open(f"/proc/{self.daemon.pid}/schedstat", encoding="utf-8") as file:
            return int(file.read().split()[0]) / 1e6 + sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) * 1e3

    def milliseconds(self, command):
        before = self.spent()
        status = subprocess.run(command.split(), check=False, **self.where).returncode
        return self.spent() - before if status == 0 else None


def measure(size, brokers, tenants):
    write_input("old", brokers, tenants, 100_000_000)
    write_input("new", brokers, tenants, 200_000_000)
    with contextlib.ExitStack() as stack:
        builds = [Build(stack, programs, f"{size}{i}") for i, programs in enumerate(sys.argv[1:])]
        for row in ROWS:
            name = re.sub(r"millctl |--socket api.sock |--platform | -f \S+| \.\./old.yaml", "", row.replace(CURL, "GET "))
            has_input = re.search(r"\.yaml|api\.sock", row)
            if (has_input or size == "small") and re.search(os.environ.get("MILLRACE_BENCH_ONLY", ""), f"{size}: {name}"):
                runs = [[build.milliseconds(row) for build in builds] for _ in range(3)]
                figures = ("-" if None in own else f"{min(own):.1f}" for own in zip(*runs))
                print(f"{f'(e) {size}: {name}':<56}", *(f"{figure:>10}" for figure in figures), "ms", flush=True)


for key, numbers in SIZES.items():
    measure(key, *numbers)
