"""Reads the scrapes of alerts.c, and prints each shipped alert that fires on them.

The arguments are the severities. The default is those above "info".
"""

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]


def series_of(scrapes):
    start = int(scrapes[0].split()[0])
    series: dict[str, list[str]] = {}
    for minute, scrape in enumerate(scrapes):
        for name, value in re.findall(r"^([a-z].*) (\S+)$", scrape, re.MULTILINE):
            # promtool's clock starts at 0.
            shift = start if "_timestamp_seconds" in name else start * 1000 if "_timestamp_ms" in name else 0
            series.setdefault(name, ["stale"] * len(scrapes))[minute] = f"{float(value) - shift:f}"
    return [{"series": name, "values": " ".join(values)} for name, values in series.items()]


def evaluate(rules, test):
    programs = subprocess.check_output([ROOT / "tests/stack/prometheus"], text=True).strip()
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "rules").write_text(json.dumps({"groups": [{"name": "millrace", "rules": rules}]}))
        Path(folder, "test").write_text(json.dumps({"rule_files": ["rules"], "tests": [test]}))
        return subprocess.run([f"{programs}/promtool", "test", "rules", "test"], cwd=folder, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def main():
    scrapes = sys.stdin.read().split("# SCRAPE ")[1:]
    groups = yaml.safe_load((ROOT / "packaging/kubernetes/monitoring/rules.yaml").read_text())["spec"]["groups"]
    severities = sys.argv[1:] or ["warning", "critical"]
    rules = [rule for group in groups for rule in group["rules"] if rule["labels"]["severity"] in severities]
    # The simulated user makes no backups.
    rules = [rule for rule in rules if rule.get("alert") != "MillraceBackupOld"]
    # promtool prints a result only if it is unexpected. So the test expects none.
    query = {"expr": f'min by (alertname) (min_over_time(timestamp(ALERTS{{alertstate="firing"}})[{len(scrapes)}m:1m])) / 60',
             "eval_time": f"{len(scrapes) - 1}m", "exp_samples": []}
    result = evaluate(rules, {"interval": "1m", "input_series": series_of(scrapes), "promql_expr_test": [query]})
    fired = re.findall(r'\{alertname="(\w+)"\} ([\d.E+]+)', result.stdout)
    if result.returncode != 0 and not fired:
        sys.exit(result.stdout)
    for name, minute in fired:
        print(f"{name} after {float(minute):.0f} minutes")


main()
