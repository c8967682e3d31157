"""Upgrades and rolls back the package on a machine that sends its metrics and its audit log. Each run of the timer must send once, and no alarm fires."""

import contextlib
import os
import re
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
# Notes each run of the unit. With many runs, some of them meet the installation of a package.
NOTE_RUNS = "[Service]\nExecStopPost=+/bin/sh -c 'echo $SERVICE_RESULT >>/srv/runs'\n"
INTERVAL = 6
OFTEN = f"[Timer]\nOnCalendar=\nOnCalendar=*:*:0/{INTERVAL}\n"
HALF_HOUR = 1800


class UpgradeReportsTest(unittest.TestCase):
    def setUp(self) -> None:
        released = releases.last().built()
        cloud = self.enterContext(contextlib.closing(Cloud(ROOTFS, "etcd", 1)))
        self.sent: list[dict[str, float]] = []
        self.arrivals: list[float] = []
        self.lines: list[bytes] = []
        cloud.offer(self.cloudwatch, AWS_ADDRESS, AWS_PORT + 1)
        (self.node,) = cloud.boot(*cloud.aws.instances)
        run(released / "scripts/package", released / "target/etcd-aws.jar", cloud.work / "old", JAVA_HOME=os.environ["JAVA_25"])
        self.node.put(next((cloud.work / "old").glob("*.deb")), "/root/old.deb")
        self.node.put(DEB, "/root/new.deb")
        self.node.put(etcd_release(ETCD_OF_NEW_STACKS).archive, ETCD_ARCHIVE)
        self.node.write(NOTE_RUNS, DROP_IN.format("etcd-aws-metrics.service"))
        self.node.write(OFTEN, DROP_IN.format("etcd-aws-metrics.timer"))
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
            self.lines.append(request.get_data())
        return Response(b"" if request.path == PATH else b"{}", headers=PROTOCOL | {"x-amzn-RequestId": "1"})

    def shell(self, commands: str) -> str:
        return self.node.run("bash", "-ec", commands)

    def await_next_report(self) -> dict[str, float]:
        """The first call may have been measured earlier."""
        before = len(self.sent)
        wait_until(lambda: len(self.sent) >= before + 2, lambda: f"metrics arrive:\n{self.node.journal('etcd-aws-metrics', 'etcd-aws-audit')}", 180)
        return self.sent[-1]

    def await_audit_line(self, word: str) -> None:
        self.shell(f"etcd-aws {word}")
        wait_until(lambda: any(f'\\"{word}'.encode() in line for line in self.lines), lambda: f"the line of {word} is among {self.lines}", 180)

    def await_socket(self) -> None:
        wait_until(lambda: self.node.try_run("find", "/run/etcd-aws-audit", "-type", "s").endswith(".sock\n"), "the audit log's process listens")

    def await_healthy(self) -> None:
        wait_until(lambda: all(map(self.await_next_report().get, ("Ready", "HasLeader", "Converged", "BackedUp"))), "the node reports health")

    def install_without_alarm(self, package: str) -> None:
        """Evaluates the template's alarms. Before and after the installation, the node is taken to repeat its healthy report."""
        self.await_healthy()
        first = len(self.sent) - 1
        self.shell(f"dpkg -i {package}")
        self.await_healthy()
        reports = list(zip(self.arrivals[first:], self.sent[first:], strict=False))
        (start, before), (end, after) = reports[0], reports[-1]
        reports += [(start - seconds, before) for seconds in range(INTERVAL, HALF_HOUR, INTERVAL)]
        reports += [(end + seconds, after) for seconds in range(INTERVAL, HALF_HOUR, INTERVAL)]
        # The real timer runs once a minute, and the installation can begin at any second.
        for second in range(0, 60, INTERVAL):
            of_real_timer = [(arrival, report) for arrival, report in reports if (arrival - second) % 60 < INTERVAL]
            for name, alarm in ALARMS.items():
                points = [(arrival, report[alarm["MetricName"]]) for arrival, report in of_real_timer if alarm["MetricName"] in report]
                states = [new for _, _, new in changes_of_state(alarm, points, start - HALF_HOUR / 2, end + HALF_HOUR / 2)]
                self.assertEqual(["OK"], states, f"{name} after {package}: {self.sent[first:]}")

    def test_noRunIsSentTwiceOrLeftOutAndNoAlarmFires(self) -> None:
        options = ["--group", "etcd", "--no-tls", "--metrics", "--audit-log", "/log", "--set", f"AWS_ENDPOINT_URL={AWS_URL}"]
        options += ["--set", "ETCD_AWS_SNAPSHOT_LOCATION=file:///var/lib/etcd-aws/backup"]
        self.shell("dpkg -i /root/old.deb")
        self.node.run("etcd-aws", "setup", *options, "--set", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s", *etcd_release(ETCD_OF_NEW_STACKS).setup_options())

        self.install_without_alarm("/root/new.deb")
        self.await_socket()
        self.report_without_java()

        self.shell("systemctl stop etcd-aws-audit")
        self.assertEqual(1, self.await_next_report()["HasLeader"])
        self.shell("systemctl start etcd-aws-audit")
        self.await_socket()

        self.install_without_alarm("/root/old.deb")
        self.await_audit_line("resume")
        self.shell("systemctl stop etcd-aws-metrics.timer")
        wait_until(lambda: re.match("inactive|failed", self.node.try_run("systemctl", "is-active", "etcd-aws-metrics")), "the last run has ended")
        self.assertEqual(["success"] * len(self.sent), self.shell("cat /srv/runs").split(), self.node.journal("etcd-aws-metrics"))

    def report_without_java(self) -> None:
        """The unit of the metrics cannot read the jar meanwhile."""
        drop_in = "/etc/systemd/system/etcd-aws-metrics.service.d/no-java.conf"
        self.node.write("[Service]\nInaccessiblePaths=/opt/etcd-aws/etcd-aws.jar\n", drop_in)
        self.shell("systemctl daemon-reload")
        self.await_audit_line("pause")
        self.shell("systemctl kill --signal=STOP etcd-aws")
        self.assertEqual((0, 1), tuple(map(self.await_next_report().get, ("Ready", "HasLeader"))))
        self.shell("systemctl kill --signal=CONT etcd-aws")
        # The process has a mount namespace of its own, and must still see a volume that comes later.
        self.shell("mkdir /srv/volume; mount -t tmpfs -o size=10M volume /srv/volume; head -c 8600K /dev/zero >/srv/volume/db")
        self.shell("cp /etc/etcd-aws/metrics.env /root; echo ETCD_AWS_ETCD_DATA_DIR=/srv/volume >>/etc/etcd-aws/metrics.env")
        self.assertEqual(84, self.await_next_report()["DataVolumeUsed"])
        self.shell(f"cp /root/metrics.env /etc/etcd-aws; rm {drop_in}; systemctl daemon-reload")
