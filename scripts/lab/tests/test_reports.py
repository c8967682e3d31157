"""Runs metrics, audit and endpoints from the packed jar: against moto, and through the launcher on a node."""

import json
import subprocess
import sys
import time
import unittest

import boto3
import pytest
from werkzeug import Request, Response

from emulators.report_targets import AWS_PORT
from emulators.scratch_root import ScratchRoot
from runbooks import block
from server import MOTO, aws_cli_settings, listen, reset_moto, serve
from support import LAUNCHER_SETTINGS, SCRIPTS, DirectoryTest, run, wait_until, write

pytestmark = [pytest.mark.suite(name="node-scripts"), pytest.mark.jar, pytest.mark.root]


def journal(message: str) -> str:
    """Commands for a journalctl that knows one line."""
    entry = {"MESSAGE": message, "__CURSOR": "s=1", "__REALTIME_TIMESTAMP": str(time.time_ns() // 1000)}
    return f"[[ $* == *--after-cursor=s=1 ]] || cat <<'END'\n{json.dumps(entry, ensure_ascii=False)}\nEND"


class CloudWatchTest(DirectoryTest):
    def setUp(self) -> None:
        super().setUp()
        reset_moto()
        self.url = serve(listen(lambda _: MOTO))
        self.environment = aws_cli_settings(self.url) | LAUNCHER_SETTINGS
        self.aws = boto3.Session("test", "test", region_name="us-east-1")

    def test_theMetricsOfADeadNodeArrive(self) -> None:
        nobody = {"ETCD_AWS_MANAGEMENT_ADDRESS": "127.84.0.9:9", "ETCD_LISTEN_METRICS_URLS": "http://127.84.0.9:9"}
        self.assertEqual("", run(SCRIPTS / "etcd-aws", "metrics", ETCD_AWS_GROUP_NAME="a b", **self.environment, **nobody))
        query = {"Namespace": "etcd-aws", "MetricName": "Ready", "Dimensions": [{"Name": "Group", "Value": "a b"}], "Statistics": ["Maximum"]}
        found = self.aws.client("cloudwatch", endpoint_url=self.url).get_metric_statistics(StartTime=time.time() - 600, EndTime=time.time() + 60, Period=900, **query)
        self.assertEqual([0], [point["Maximum"] for point in found["Datapoints"]])

    def test_anAuditLineArrivesOnceInTheLogGroupOfTheManual(self) -> None:
        logs, stream = self.aws.client("logs", endpoint_url=self.url), {"logGroupName": "/etcd-aws/etcd", "logStreamName": "audit"}
        run("bash", "-ec", block("Keep the audit log", "create-log-group"), GROUP="etcd", **self.environment)
        policy = json.loads(run(SCRIPTS / "iam-policy", "audit", "--group", "etcd", **LAUNCHER_SETTINGS))["Statement"]
        (allowed,) = (each["Action"] for each in policy if "log-group:/etcd-aws/etcd:log-stream:audit" in str(each["Resource"]))
        self.assertEqual(["logs:CreateLogStream", "logs:PutLogEvents"], allowed)
        line = r'audit {"why":"it \\ ended","members":["ü"]}'
        write(self.directory / "journalctl", f"#!/bin/bash\n{journal(line)}\n", 0o755)
        unit = {"ETCD_AWS_AUDIT_LOG": stream["logGroupName"], "STATE_DIRECTORY": str(self.directory), "PATH": f"{self.directory}:/usr/bin:/bin"}
        for _ in range(2):
            self.assertEqual("", run(SCRIPTS / "etcd-aws", "audit", timeout=55, **self.environment, **unit))
        self.assertEqual([line], [event["message"] for event in logs.get_log_events(**stream)["events"]])

    def test_aLineThatIsOnItsWayAtTheStopIsNotSentAgain(self) -> None:
        arrived = []

        def answer(request: Request) -> Response:
            if request.headers["X-Amz-Target"].endswith("PutLogEvents"):
                arrived.append(request.get_data())
                time.sleep(1)
            return Response("{}", headers={"x-amzn-RequestId": "1"})

        write(self.directory / "journalctl", f"#!/bin/bash\n{journal('audit {}')}\n", 0o755)
        unit = {"ETCD_AWS_AUDIT_LOG": "audit", "STATE_DIRECTORY": str(self.directory), "PATH": f"{self.directory}:/usr/bin:/bin"}
        environment = aws_cli_settings(serve(listen(answer))) | LAUNCHER_SETTINGS | unit
        with subprocess.Popen([SCRIPTS / "etcd-aws", "audit"], env=environment) as first:
            wait_until(lambda: arrived, "the line is on its way", pause=0.05)
            first.terminate()
        run(SCRIPTS / "etcd-aws", "audit", timeout=55, **environment)
        self.assertEqual(1, len(arrived))


class LauncherTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = ScratchRoot()
        self.addCleanup(self.root.close)
        self.root.run("systemd-sysusers")
        # The settings of a proxy, with mistakes and with values that only periodic mode may use.
        settings = "PROXY_ASG=etcd ETCD_AWS_MISSPELLED=1 JVM_OPTIONS=-XX:Nonsense AWS_ENDPOINT_URL_CLOUDWATCH=http://127.0.0.1:1 AWS_SESSION_TOKEN=other"
        self.root.write("/etc/etcd-aws/etcd-aws.env", settings.replace(" ", "\n") + "\n")

    def test_theUnitsTakeOnlyTheWayToAwsFromTheSettings(self) -> None:
        self.root.stub("journalctl", journal("audit {}"))
        units = f"""{sys.executable} scripts/lab/emulators/report_targets.py
            export AWS_ENDPOINT_URL=http://127.0.0.1:{AWS_PORT} AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test
            ETCD_AWS_GROUP_NAME=etcd scripts/etcd-aws metrics
            ETCD_AWS_AUDIT_LOG=/log STATE_DIRECTORY=/srv scripts/etcd-aws audit"""
        settings = self.root.read("/etc/etcd-aws/etcd-aws.env")
        for name in ("AWS_CA_BUNDLE", "HTTPS_PROXY"):  # a refusal shows that the value was used
            self.root.write("/etc/etcd-aws/etcd-aws.env", f"{settings}{name}=socks5://nonsense\n")
            self.assertIn(name, self.root.run(units, 2))
        self.root.write("/etc/etcd-aws/etcd-aws.env", settings)
        self.root.run(units)
        self.assertRegex(self.root.read("/calls"), "(?s)/monitoring/aws4_request.*/logs/aws4_request")
        self.assertNotIn("x-amz-security-token", self.root.read("/calls"))

    def test_theSettingsMayBeQuotedAndNameTheJarAsInAnEnvironmentFile(self) -> None:
        self.root.write("/root/settings", "ONE='a b'\nJVM_JAR='/sources/pom.xml'")
        said = self.root.run("JVM_SETTINGS=/root/settings scripts/etcd-aws")
        self.assertIn("-jar /sources/pom.xml\n", said)

    def test_oldDataCountsForTheDataVolume(self) -> None:
        fill = """mkdir -p /var/lib/etcd; mount -t tmpfs -o size=10M volume /var/lib/etcd
            mkdir /var/lib/etcd/member.old-1; head -c 8600K /dev/zero >/var/lib/etcd/member.old-1/db"""
        self.assertRegex(self.root.run(f"{fill}; scripts/etcd-aws metrics --print; df --output=pcent /var/lib/etcd"), r"DataVolumeUsed 84\nUse%\n 84%")

    def test_rootWritesEndpointsWhereItWantsButFollowsNoLinkOfEtcdsUser(self) -> None:
        self.root.write("/root/peers", "ETCD_INITIAL_CLUSTER=i-1=http://10.0.0.1:2380\n", 0o600)
        endpoints = "scripts/endpoints --file /root/peers --write"
        self.assertEqual("root 644\n", self.root.run(f"umask 077; {endpoints} /etc/endpoints; stat -c '%U %a' /etc/endpoints"))
        self.root.run("install -d -o etcd /srv/state; setpriv --reuid=etcd ln -s /etc /srv/state/link")
        self.assertIn("root does not follow the link /srv/state/link", self.root.run(f"{endpoints} /srv/state/link/passwd", 1))
