"""The checks of monitoring.sh that need YAML. Usage: monitoring.py alerts|labels BUILD SCRATCH"""

import json
import os
import re
import socket
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import yaml

BUILD, SCRATCH = Path(sys.argv[2]), Path(sys.argv[3])
FOLDER = Path("packaging/kubernetes/monitoring")
MIRROR_RULES = Path("etc/examples/two-sites/alerts.rules")
CLUSTER = 'kind="Kafka",namespace="ns",resource_namespace="ns",strimzi_io_cluster="c",name="c"'

# Spec → the matchers in Strimzi's dashboards. Each pod of the spec must satisfy them.
WANTED = {
    "parity/kafka-metrics.yaml": {
        "strimzi_io_cluster": "my-cluster", "strimzi_io_name": "my-cluster-kafka", "container": "kafka",
        "kubernetes_pod_name": r"my-cluster-[a-z]+-\d", "node": r"my-cluster-[a-z]+-\d", "strimzi_io_pool_name": ".+"},
    "parity/zk-kafka-metrics.yaml": {
        "strimzi_io_kind": "Kafka", "strimzi_io_name": "my-cluster-(kafka|zookeeper)",
        "kubernetes_pod_name": r"my-cluster-(kafka|zookeeper)-\d"},
    "parity/workers-connect-full.yaml": {
        "strimzi_io_kind": "KafkaConnect.*", "strimzi_io_cluster": ".+", "kubernetes_pod_name": r".+-connect-\d"},
    "parity/workers-bridge-full.yaml": {"container": ".+-bridge"},
}
WITHOUT_METRICS = "parity/workers-bridge-https.yaml"


def load(path):
    return yaml.safe_load(path.read_text())


def save(name, value):
    (SCRATCH / name).write_text(json.dumps(value))
    return str(SCRATCH / name)


def span_of(value):
    if value in ("_", "NaN"):
        return " ".join([value] * 120)
    return value.replace("+-", "-") + "x119" if "+" in value else f"{value}+0x119"


def series_of(line):
    name, *values = line.replace("@", CLUSTER).split()
    return {"series": name, "values": " ".join(map(span_of, values))}


def test_of(case, rule):
    kept = dict(re.findall(r'(\w+)="([^"]*)"', case.get("labels", "").replace("@", CLUSTER)))
    alert = {"exp_labels": kept | rule["labels"], "exp_annotations": rule["annotations"] | {"summary": case["summary"]}}
    assert "runbook_url" in rule["annotations"], rule
    return {"interval": "1m", "input_series": [series_of(line) for line in case["series"]], "alert_rule_test": [
        {"alertname": case["alert"], "eval_time": "119m", "exp_alerts": []},
        {"alertname": case["alert"], "eval_time": f"{120 + case['minutes']}m", "exp_alerts": [alert]}]}


def alerts():
    shipped = load(BUILD / "packaging/rules.yaml")
    assert shipped == load(FOLDER / "rules.yaml")["spec"], "the rules for hosts differ"
    rules = {rule["alert"]: rule for rule in shipped["groups"][0]["rules"] + load(MIRROR_RULES)["groups"][0]["rules"]}
    cases = load(Path("tests/golden/alerts.yaml"))
    assert set(rules) == {case["alert"] for case in cases}, "each alert needs a case"
    files = []
    # Evaluating all rules for each case would take twenty times as long.
    for i, case in enumerate(cases):
        rule = rules[case["alert"]]
        alone = save(f"rule-{i}", {"groups": [{"name": "millrace", "rules": [rule]}]})
        files.append(save(f"test-{i}", {"rule_files": [alone], "tests": [test_of(case, rule)]}))
    subprocess.run(["promtool", "test", "rules", *files], check=True)


def pods_of(spec):
    text = subprocess.check_output(
        [BUILD / "millctl", "--socket", "/nowhere", "plan", "--platform", "kubernetes", "-o", "manifests",
         "-f", f"tests/golden/{spec}"], env=os.environ | {"MILLRACE_PLUGINS": str(BUILD)})
    return [item for item in yaml.load_all(text, yaml.CSafeLoader) if item and item["kind"] == "StatefulSet"]


def job_of(monitor, endpoint, spec, item, address):
    """What the Prometheus Operator makes of an endpoint, with the pod as a static target. None if it is not selected."""
    pod, name = item["spec"]["template"], item["metadata"]["name"] + "-0"
    container = pod["spec"]["containers"][0]
    if (not monitor["selector"]["matchLabels"].items() <= pod["metadata"]["labels"].items()
            or endpoint["port"] not in [port["name"] for port in container["ports"]]):
        return None
    found = {f"__meta_kubernetes_pod_{tag}_" + re.sub(r"\W", "_", key): value
             for tag in ("label", "annotation") for key, value in pod["metadata"][tag + "s"].items()}
    found |= {"__meta_kubernetes_pod_name": name, "pod": name, "container": container["name"], "spec": spec}
    return {"job_name": f"{spec}/{name}/{endpoint['port']}", "static_configs": [{"targets": [address], "labels": found}],
            "relabel_configs": [{key.replace("Label", "_label"): value for key, value in step.items()}
                                for step in endpoint["relabelings"]]}


def targets_of(jobs, address):
    with subprocess.Popen(["prometheus", "--config.file", save("config", {"scrape_configs": jobs}), "--log.level=warn",
                           "--storage.tsdb.path", SCRATCH / "data", "--web.listen-address", address]) as server:
        try:
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            for _ in range(240):
                time.sleep(0.5)
                assert server.poll() is None, "Prometheus has exited"
                try:
                    targets = json.load(direct.open(f"http://{address}/api/v1/targets"))["data"]
                except OSError:
                    continue
                if len(targets["activeTargets"] + targets["droppedTargets"]) == len(jobs):
                    return [target["labels"] for target in targets["activeTargets"]]
        finally:
            server.kill()
    sys.exit("Prometheus does not list all targets")


def labels():
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    monitor = load(FOLDER / "nodes.yaml")["spec"]
    pods = {spec: pods_of(spec) for spec in [*WANTED, WITHOUT_METRICS]}
    jobs = [job_of(monitor, endpoint, spec, item, address)
            for spec in pods for item in pods[spec] for endpoint in monitor["podMetricsEndpoints"]]
    targets = targets_of([job for job in jobs if job], address)
    assert pods[WITHOUT_METRICS] and all(target["spec"] in WANTED for target in targets), "a bridge without metrics is scraped"
    for spec, matchers in WANTED.items():
        found = [target for target in targets if target["spec"] == spec]
        assert len(found) == len(pods[spec]) > 0, f"{spec}: {len(found)} targets for {len(pods[spec])} pods"
        for target in found:
            assert all(re.fullmatch(value, target.get(key, "")) for key, value in matchers.items()), (matchers, target)


{"alerts": alerts, "labels": labels}[sys.argv[1]]()
