#!/usr/bin/env python3
"""Checks the alerts and the dashboard in monitoring/: LAB_PYTHON scripts/lab/test_monitoring.py

Requires PROMTOOL, ETCD_35 and ETCD_36 in the environment, see test-deploy.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml

from runbooks import ROOT, anchors

MONITORING = ROOT / "monitoring"
SOURCE = ROOT / "src/main/java/io/etcdaws"
PROMETHEUS_OWN = {"up", "ALERTS"}
PATIENCE_SECONDS = 60  # other tests may run at the same time


def promtool(*arguments: str | Path) -> None:
    result = subprocess.run([os.environ["PROMTOOL"], *arguments], capture_output=True, text=True)
    if result.returncode:
        raise AssertionError(result.stdout + result.stderr)


def alerts() -> list[dict]:
    return yaml.safe_load((MONITORING / "alerts.yaml").read_text())["groups"][0]["rules"]


def dashboard_expressions() -> list[str]:
    panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
    return [target["expr"] for panel in panels for target in panel["targets"]]


def metrics_in(expression: str) -> set[str]:
    """The metric names in a PromQL expression."""
    bare = re.sub(r"\{[^}]*\}|\[[^]]*\]|\bby \([^)]*\)", "", expression)
    return set(re.findall(r"\b[A-Za-z_]\w*\b(?! *\()", bare)) - {"or", "and", "unless"}


def metrics_of_etcd_aws() -> set[str]:
    source = (SOURCE / "management/Metrics.java").read_text()
    counters = re.findall(r'counter\(\s*"(\w+)"', source)
    gauges = re.findall(r'gauge\(\s*"(\w+)"', source)
    return {f"etcd_aws_{name}" for name in [*gauges, *(f"{counter}_total" for counter in counters)]}


def metrics_of_etcd(version: str) -> set[str]:
    """Starts this version of etcd, and reads which metrics it has."""
    url = "http://127.86.0.1:2381/metrics"
    with tempfile.TemporaryDirectory() as data:
        urls = [f"--{kind}=http://127.86.0.1:{port}" for kind, port in (
            ("listen-client-urls", 2379), ("advertise-client-urls", 2379), ("listen-peer-urls", 2380),
            ("initial-advertise-peer-urls", 2380), ("listen-metrics-urls", 2381),
        )]  # fmt: skip
        command = [f"{os.environ[version]}/bin/etcd", f"--data-dir={data}", "--initial-cluster=default=http://127.86.0.1:2380", *urls]
        etcd = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            until_it_answers = ["--retry", str(PATIENCE_SECONDS), "--retry-delay", "1", "--retry-connrefused"]
            text = subprocess.run(["curl", "-fsS", "--noproxy", "*", *until_it_answers, url], check=True, capture_output=True, text=True).stdout
            return set(re.findall(r"^(\w+)", text, flags=re.MULTILINE))
        finally:
            etcd.kill()
            etcd.wait()


class MonitoringTest(unittest.TestCase):
    def test_eachAlertFiresForItsProblemAlone(self) -> None:
        promtool("test", "rules", MONITORING / "alerts.test.yaml")

    def test_eachAlertIsTested(self) -> None:
        tests = (MONITORING / "alerts.test.yaml").read_text()
        self.assertEqual([], [alert["alert"] for alert in alerts() if f'alertname="{alert["alert"]}"' not in tests])

    def test_prometheusUnderstandsTheDashboard(self) -> None:
        rules = [{"record": f"panel:{number}", "expr": expression} for number, expression in enumerate(dashboard_expressions())]
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            yaml.safe_dump({"groups": [{"name": "dashboard", "rules": rules}]}, file)
            file.flush()
            promtool("check", "rules", file.name)

    def test_allMetricsExist(self) -> None:
        expressions = [*(alert["expr"] for alert in alerts()), *dashboard_expressions()]
        used = set().union(*map(metrics_in, expressions)) - PROMETHEUS_OWN
        for version in ("ETCD_35", "ETCD_36"):
            with self.subTest(version):
                self.assertEqual(set(), used - metrics_of_etcd_aws() - metrics_of_etcd(version))

    def test_allConditionsExist(self) -> None:
        kinds = re.findall(r"^ +([A-Z_]+),?$", (SOURCE / "membership/Condition.java").read_text(), flags=re.MULTILINE)
        used = {kind for alert in alerts() for names in re.findall(r'kind!?=~?"([^"]+)"', alert["expr"]) for kind in names.split("|")}
        self.assertEqual(set(), used - {kind.lower() for kind in kinds})

    def test_eachAlertLinksToASectionThatExists(self) -> None:
        for alert in alerts():
            document, _, heading = alert["annotations"]["runbook_url"].partition("#")
            self.assertIn(heading, anchors(ROOT / document), alert["alert"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
