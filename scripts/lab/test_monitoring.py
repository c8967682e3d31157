"""Checks the alerts and the dashboard in monitoring/."""

import json
import os
import re
from pathlib import Path

import yaml

from runbooks import anchors
from support import ROOT, DirectoryTest, etcd_command, run, running, wait_until, write

MONITORING = ROOT / "monitoring"
SOURCE = ROOT / "src/main/java/io/etcdaws"
PROMETHEUS_OWN = {"up", "ALERTS"}
PROMTOOL = os.environ["PROMTOOL"]


def alerts() -> list[dict]:
    return yaml.safe_load((MONITORING / "alerts.yaml").read_text())["groups"][0]["rules"]


def dashboard_expressions() -> list[str]:
    panels = json.loads((MONITORING / "dashboard.json").read_text())["panels"]
    return [target["expr"] for panel in panels for target in panel["targets"]]


def metrics_in(expression: str) -> set[str]:
    """The metric names in a PromQL expression."""
    bare = re.sub(r"\{[^}]*\}|\[[^]]*\]|\b(by|on|ignoring) \([^)]*\)|\boffset \w+", "", expression)
    return set(re.findall(r"\b[A-Za-z_]\w*\b(?! *\()", bare)) - {"or", "and", "unless"}


def metrics_of_etcd_aws() -> set[str]:
    source = (SOURCE / "health/server/PrometheusMetrics.java").read_text()
    counters = re.findall(r'counter\(\s*"(\w+)"', source)
    gauges = re.findall(r'gauge\(\s*"(\w+)"', source)
    return {f"etcd_aws_{name}" for name in [*gauges, *(f"{counter}_total" for counter in counters)]}


def metrics_of_etcd(version: str, data: Path) -> set[str]:
    """Starts this version of etcd, and reads which metrics it has."""
    host = "http://127.86.0.1"
    with running(*etcd_command(version, "one", data, host), f"--listen-metrics-urls={host}:2381"):
        text = wait_until(lambda: run("curl", "-fs", "--noproxy", "*", f"{host}:2381/metrics", code=None), "etcd serves its metrics")
    return set(re.findall(r"^(\w+)", text, flags=re.MULTILINE))


class MonitoringTest(DirectoryTest):
    def test_eachAlertFiresForItsProblemAlone(self) -> None:
        run(PROMTOOL, "test", "rules", MONITORING / "alerts.test.yaml")

    def test_eachAlertIsTested(self) -> None:
        tests = (MONITORING / "alerts.test.yaml").read_text()
        self.assertEqual([], [alert["alert"] for alert in alerts() if f'alertname="{alert["alert"]}"' not in tests])

    def test_prometheusUnderstandsTheDashboard(self) -> None:
        rules = [{"record": f"panel:{number}", "expr": expression} for number, expression in enumerate(dashboard_expressions())]
        file = write(self.directory / "rules.yaml", yaml.safe_dump({"groups": [{"name": "dashboard", "rules": rules}]}))
        run(PROMTOOL, "check", "rules", file)

    def test_allMetricsExist(self) -> None:
        expressions = [*(alert["expr"] for alert in alerts()), *dashboard_expressions()]
        used = set().union(*map(metrics_in, expressions)) - PROMETHEUS_OWN
        for version in ("ETCD_35", "ETCD_36"):
            with self.subTest(version):
                self.assertEqual(set(), used - metrics_of_etcd_aws() - metrics_of_etcd(version, self.directory / version))

    def test_allConditionsExist(self) -> None:
        kinds = re.findall(r"^ +([A-Z_]+)\(", (SOURCE / "model/check/Condition.java").read_text(), flags=re.MULTILINE)
        used = {kind for alert in alerts() for names in re.findall(r'kind!?=~?"([^"]+)"', alert["expr"]) for kind in names.split("|")}
        self.assertEqual(set(), used - {kind.lower() for kind in kinds})

    def test_eachAlertLinksToASectionThatExists(self) -> None:
        for alert in alerts():
            document, _, heading = alert["annotations"]["runbook_url"].partition("#")
            self.assertIn(heading, anchors(ROOT / document), alert["alert"])
