"""Upgrades and rolls back the package on a machine that sends its metrics and its audit log. Each line and each minute is sent once, and no alarm fires."""

import contextlib
import json
import os
import time
import unittest

import pytest
from werkzeug import Request, Response

from emulators.alarms import changes_of_state
from emulators.cloudwatch_cbor import PATH, PROTOCOL, decode
from emulators.machine_image import (
    DEB,
    ETCD_ARCHIVE,
    ROOTFS,
    etcd_release,
)
from nodes import AWS_ADDRESS, AWS_PORT, AWS_URL, Cloud
from support import ETCD_OF_NEW_STACKS, run, wait_until
from test_alarms import ALARMS
from tools import releases

pytestmark = [pytest.mark.suite(name="machines-upgrade"), pytest.mark.machines]

DROP_IN = "/etc/systemd/system/{}.d/test.conf"
HALF_HOUR = 1800


class UpgradeReportsTest(unittest.TestCase):
    def setUp(self) -> None:
        released = releases.last().built()
        cloud = self.enterContext(contextlib.closing(Cloud(ROOTFS, "etcd", 1)))
        self.sent: list[dict[str, float]] = []
        self.arrivals: list[float] = []
        self.lines: list[str] = []
        cloud.offer(self.cloudwatch, AWS_ADDRESS, AWS_PORT + 1)
        (self.node,) = cloud.boot(*cloud.aws.instances)
        run(released / "scripts/package", released / "target/etcd-aws.jar", cloud.work / "old", JAVA_HOME=os.environ["JAVA_25"])
        self.node.put(next((cloud.work / "old").glob("*.deb")), "/root/old.deb")
        self.node.put(DEB, "/root/new.deb")
        self.node.put(etcd_release(ETCD_OF_NEW_STACKS).archive, ETCD_ARCHIVE)
        # Class archives would cost more time than they save here.
        self.node.write("[Service]\nExecStart=\nExecStart=/bin/true\n", DROP_IN.format("etcd-aws-archive.service"))
        self.node.environment |= {"AWS_ENDPOINT_URL": AWS_URL, "JVM_ARCHIVE": "/dev/null/archive"}
        endpoints = (f"AWS_ENDPOINT_URL_{service}=http://{AWS_ADDRESS}:{AWS_PORT + 1}" for service in ("CLOUDWATCH", "CLOUDWATCH_LOGS"))
        self.node.run("systemctl", "set-environment", *endpoints)

    def cloudwatch(self, request: Request) -> Response:
        if request.path == PATH:
            self.arrivals.append(time.time())
            self.sent.append({each["MetricName"]: each["Value"] for each in decode(request.get_data())["MetricData"]})
        else:
            self.lines += [each["message"] for each in json.loads(request.get_data())["logEvents"]]
        return Response(b"" if request.path == PATH else b"{}", headers=PROTOCOL | {"x-amzn-RequestId": "1"})

    def shell(self, commands: str) -> str:
        return self.node.run("bash", "-ec", commands)

    def await_next_report(self) -> dict[str, float]:
        before = len(self.sent)
        wait_until(lambda: len(self.sent) > before, lambda: f"metrics arrive:\n{self.node.journal('etcd-aws', 'etcd-aws-audit')}", 150)
        return self.sent[-1]

    def journal_lines(self) -> list[str]:
        return self.shell("journalctl -q -u etcd-aws -u etcd -o cat --grep 'audit [{]'").splitlines()

    def await_audit_line(self, word: str) -> None:
        before = len(self.lines)
        self.shell(f"etcd-aws {word}")
        wait_until(lambda: any(f'"{word}' in line for line in self.lines[before:]), lambda: f"the line of {word} is among {self.lines}", 180)

    def await_healthy(self) -> None:
        wait_until(lambda: all(map(self.await_next_report().get, ("Ready", "HasLeader", "Converged", "BackedUp"))), "the node reports health", 300)

    def install_without_alarm(self, commands: str) -> None:
        """Evaluates the template's alarms. Before and after the installation, the node is taken to repeat its healthy report."""
        first = len(self.sent) - 1
        self.shell(commands)
        self.await_healthy()
        reports = list(zip(self.arrivals[first:], self.sent[first:], strict=False))
        (start, before), (end, after) = reports[0], reports[-1]
        reports += [(start - seconds, before) for seconds in range(60, HALF_HOUR, 60)]
        reports += [(end + seconds, after) for seconds in range(60, HALF_HOUR, 60)]
        points = {metric: [(arrival, report[metric]) for arrival, report in reports if metric in report] for metric in before | after}
        for name, alarm in ALARMS.items():
            states = [new for _, _, new in changes_of_state(alarm, points, (start - HALF_HOUR / 2) // 60 * 60, end + HALF_HOUR / 2)]
            self.assertEqual(["OK"], states, f"{name} after {commands}: {self.sent[first:]}")

    def units(self) -> list[str]:
        """Those of the reports that run, wait or have failed."""
        return [line.split()[0] for line in self.shell("systemctl list-units --plain --no-legend 'etcd-aws-audit*' 'etcd-aws-metrics*'").splitlines()]

    def set_up_last_release(self, *options: str) -> None:
        settings = [f"AWS_ENDPOINT_URL={AWS_URL}", "ETCD_AWS_SNAPSHOT_LOCATION=file:///var/lib/etcd-aws/backup", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s"]
        options += ("--group", "etcd", "--no-tls", "--metrics", "--audit-log", "/log", *(word for setting in settings for word in ("--set", setting)))
        self.shell("dpkg -i /root/old.deb")
        self.node.run("etcd-aws", "setup", *options, *etcd_release(ETCD_OF_NEW_STACKS).setup_options())

    def assert_nothing_is_lost_or_sent_twice(self) -> None:
        wait_until(lambda: self.lines == self.journal_lines(), lambda: f"{self.lines} are {self.journal_lines()}")
        self.assertTrue(self.lines)
        self.assertEqual(len(self.arrivals), len({arrival // 60 for arrival in self.arrivals}))

    def test_periodicModeTakesOverTheReportsAndGivesThemBack(self) -> None:
        self.set_up_last_release()
        self.await_healthy()

        self.install_without_alarm("dpkg -i /root/new.deb")
        self.assertEqual(1, self.sent[-1]["Nodes"])
        self.assertEqual([], self.units())
        self.assertEqual("1\n", self.shell("pgrep -cx java"))
        self.assertIn("nothing to change", self.shell("etcd-aws setup --again"))
        self.await_audit_line("pause")

        # The journalctl that follows the journal is frozen, so only the stop can send this line.
        self.shell("pkill -STOP -x journalctl; etcd-aws resume")
        wait_until(lambda: len(self.journal_lines()) > len(self.lines), "the journal has another line", 120)
        self.shell("systemctl stop etcd-aws")
        self.assertEqual(self.journal_lines(), self.lines)
        self.shell("systemctl start etcd-aws")

        self.install_without_alarm("dpkg -i /root/old.deb; etcd-aws setup --again")
        self.await_audit_line("pause")
        self.assert_nothing_is_lost_or_sent_twice()

    def test_aNodeWithoutPeriodicModeKeepsItsReportsUntilItGetsThatMode(self) -> None:
        self.set_up_last_release("--role", "once")
        self.shell("dpkg -i /root/new.deb")
        wait_until(lambda: self.await_next_report()["HasLeader"], "the node reports a leader", 200)
        self.assertEqual(["etcd-aws-audit.service"], self.units())

        self.shell("etcd-aws setup --again --role member")
        wait_until(lambda: "Nodes" in self.await_next_report(), "periodic mode reports", 200)
        self.assertEqual([], self.units())
        self.await_audit_line("pause")
        self.assert_nothing_is_lost_or_sent_twice()
