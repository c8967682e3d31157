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

    def test_theDashboardCountsTheMemberOfADeadMachineOnce(self) -> None:
        (panel,) = (panel for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"] if panel["title"] == "Members")
        # i-2 dies after the first minute. i-1 is no longer ready in the fifth.
        values = {("i-1", "healthy"): "3 3 2x3", ("i-1", "unhealthy"): "0 0 1x3", ("i-2", "healthy"): "3 3", ("i-2", "unhealthy"): "0 0"}
        series = {f'etcd_aws_members{{group="etcd", instance="{node}", role="voter", state="{state}"}}': each for (node, state), each in values.items()}
        series |= {'etcd_aws_ready{group="etcd", instance="i-1"}': "1x4 0", 'etcd_aws_ready{group="etcd", instance="i-2"}': "1 1"}
        expected = [{"labels": f'{{role="voter", state="{state}"}}', "value": count} for state, count in (("healthy", 2), ("unhealthy", 1))]
        test = {
            "interval": "1m",
            "input_series": [{"series": name, "values": each} for name, each in series.items()],
            "promql_expr_test": [{"expr": panel["targets"][0]["expr"].replace("$group", "etcd"), "eval_time": at, "exp_samples": expected} for at in ("2m", "5m")],
        }
        run(PROMTOOL, "test", "rules", write(self.directory / "test.yaml", yaml.safe_dump({"tests": [test]})))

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
