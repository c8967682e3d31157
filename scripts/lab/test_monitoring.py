"""Checks the alerts and the dashboard in monitoring/."""

import base64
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

    def test_thePanelQuorumFollowsTheSurvivor(self) -> None:
        (panel,) = (panel for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"] if panel["title"] == "Quorum")

        def case(name: str, nodes: tuple[str, ...], shown: dict[int, int | None]) -> dict[str, object]:
            """Each node has a value or a gap for each 5 seconds. `shown` is by the second."""
            metrics = {"etcd": "etcd_server_has_leader", "etcd-aws": "etcd_aws_ready"}
            return {
                "name": name,
                "interval": "5s",
                "input_series": [
                    {"series": f'{metric}{{job="{job}", group="etcd", instance="i-{number}"}}', "values": values.strip()}
                    for number, values in enumerate(nodes)
                    for job, metric in metrics.items()
                ],
                "promql_expr_test": [
                    {
                        "expr": panel["targets"][0]["expr"].replace("$group", "etcd"),
                        "eval_time": f"{second}s",
                        "exp_samples": [] if value is None else [{"labels": "{}", "value": value}],
                    }
                    for second, value in shown.items()
                ],
            }

        yes, no, minute = "1 _ _ ", "0 _ _ ", "_ " * 11
        # The machines that die have their last sample at 120 s.
        tests = [
            case("two machines die with their agents", (yes * 9 + no * 20, yes * 9, yes * 9), {130: 1} | dict.fromkeys(range(150, 400, 5), 0)),
            case("two machines cannot be scraped", (yes * 9 + no * 20, yes * 9 + "stale", yes * 9 + "stale"), {130: 1, 135: 0}),
            case("a node is isolated", (yes * 9 + no * 20, "_ " + yes * 29), dict.fromkeys(range(0, 400, 5), 1)),
            case("the same with a scrape each minute", (f"0 {minute}" * 8, "_ " * 6 + f"1 {minute}" * 8), dict.fromkeys(range(30, 400, 5), 1)),
            case("all machines die", (yes * 9,), {135: 1, 215: None}),
        ]
        run(PROMTOOL, "test", "rules", write(self.directory / "test.yaml", yaml.safe_dump({"evaluation_interval": "5s", "tests": tests})))

    def test_etcdServesOnlyMetricsAndHealthOnItsMetricsPort(self) -> None:
        host = "http://127.86.0.1"

        def ask(port: int, path: str, *options: str) -> str:
            return run("curl", "-s", "-m", "5", "--noproxy", "*", "-w", "\n%{http_code}", *options, f"{host}:{port}{path}", code=None)

        pair = {"key": base64.b64encode(b"/private-key").decode(), "value": base64.b64encode(b"private-value").decode()}
        # The client port answers these, so a 404 is not the result of a wrong request.
        of_clients = {
            "/v3/kv/put": ("-d", json.dumps(pair)),
            "/v3/kv/range": ("-d", json.dumps({"key": pair["key"]})),
            "/v3/cluster/member/list": ("-d", "{}"),
            "/debug/pprof/heap?debug=1": (),
            "/debug/pprof/cmdline": (),
            "/debug/vars": (),
            "/version": (),
        }
        for version in ("ETCD_34", "ETCD_35", "ETCD_36", "ETCD_37"):
            command = etcd_command(version, "one", self.directory / version, host)
            with self.subTest(version), running(*command, f"--listen-metrics-urls={host}:2381", "--enable-pprof", "--metrics=extensive"):
                wait_until(lambda: ask(2381, "/health").endswith("200"), "etcd is healthy")
                for path, options in of_clients.items():
                    self.assertEqual(["200", "404"], [ask(port, path, *options)[-3:] for port in (2379, 2381)], path)
                for path in ("/", "/config/local/log", "/v2/keys/a", "/members", "/raft", "/debug/requests", "/v3/maintenance/snapshot"):
                    for method in ("GET", "PUT", "POST"):
                        self.assertEqual("404", ask(2381, path, "-X", method, "-d", '{"Level": "DEBUG"}')[-3:], f"{method} {path}")
                before = ask(2379, "/v3/kv/range", *of_clients["/v3/kv/range"])
                for path in ("/metrics", "/health", "/livez?verbose", "/readyz?verbose"):
                    for method in ("GET", "PUT", "POST", "DELETE"):
                        self.assertNotRegex(ask(2381, path, "-X", method), "|".join(["private-", *pair.values()]))
                self.assertIn("etcd_server_has_leader 1", ask(2381, "/metrics"))
                self.assertIn(pair["value"], before)
                self.assertEqual(before, ask(2379, "/v3/kv/range", *of_clients["/v3/kv/range"]))
                etcdctl = (Path(command[0]).with_name("etcdctl"), "--command-timeout=1s", "get", "/private-key")
                self.assertIn("private-value", run(*etcdctl, f"--endpoints={host}:2379"))
                self.assertNotIn("private-value", run(*etcdctl, f"--endpoints={host}:2381", code=1))

    def test_theManualHasEachAlertAndAlarmWithItsSeverity(self) -> None:
        table = (ROOT / "docs/operate/monitoring.md").read_text().split("## Alerts and alarms")[1].split("\n## ")[0]
        self.assertEqual({alert["alert"]: alert["labels"]["severity"] for alert in alerts()}, dict(re.findall(r"(?m)^\| `(Etcd\w+)` \| (\w+) \|", table)))
        templates = "".join(path.read_text() for path in (ROOT / "cloudformation").glob("*.yaml"))
        self.assertEqual(set(re.findall(r"(\w+):\n +Type: AWS::CloudWatch::Alarm", templates)), set(re.findall(r"`(\w+Alarm)`", table)))

    def test_allMetricsExist(self) -> None:
        expressions = [*(alert["expr"] for alert in alerts()), *dashboard_expressions()]
        used = set().union(*map(metrics_in, expressions)) - PROMETHEUS_OWN
        for version in ("ETCD_35", "ETCD_36", "ETCD_37"):
            with self.subTest(version):
                self.assertEqual(set(), used - metrics_of_etcd_aws() - metrics_of_etcd(version, self.directory / version))

    def test_allConditionsExist(self) -> None:
        kinds = re.findall(r"([A-Z_]+)\(\s*HealthCheckName\.\w+,\s+Source\.(?!DIAGNOSIS)", (SOURCE / "model/check/Finding.java").read_text())
        used = {kind for alert in alerts() for names in re.findall(r'kind!?=~?"([^"]+)"', alert["expr"]) for kind in names.split("|")}
        self.assertEqual(set(), used - {kind.lower() for kind in kinds})

    def test_eachAlertLinksToASectionThatExists(self) -> None:
        for alert in alerts():
            document, _, heading = alert["annotations"]["runbook_url"].partition("#")
            self.assertIn(heading, anchors(ROOT / document), alert["alert"])
