"""Runs acceptance against the emulated account, whose instances are real machines. The alarms evaluate the metrics that they send."""

import os
import re
import subprocess
from typing import Any

import pytest
from werkzeug import Request

from emulators.machine_fleet import MachineFleet
from emulators.operator_machine import OperatorTest
from emulators.running_account import RunningAccount
from emulators.stack_members import Members
from server import listen, serve, service_of
from support import LAUNCHER_SETTINGS, SCRIPTS

pytestmark = [pytest.mark.suite(name="machines-acceptance"), pytest.mark.machines]


class AcceptanceOnMachinesTest(OperatorTest):
    def test_allStepsPassAndNothingIsLeft(self) -> None:
        report = self.directory / "report.md"
        # The waits for the alarms take their full time, or an alarm would add up the unready minutes of several steps.
        self.stub("sleep", "exec /bin/sleep $(($1 < 3 ? 0 : $1 < 120 ? 3 : $1))")
        with Members("member", size=0) as members:
            members.settings = ("ETCD_AWS_RECONCILE_INTERVAL=5s", "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN=1s")  # the commands need processor time, too
            account = RunningAccount(MachineFleet(members))

            def answer(request: Request) -> Any:
                """The jar needs the group as its members see it."""
                is_jar = "aws-sdk-java" in request.headers.get("User-Agent", "")
                return members.cloud.aws.call(request) if is_jar and service_of(request) in ("autoscaling", "ec2") else account.call(request)

            self.environment["XDG_STATE_HOME"] = str(self.directory)
            self.url = self.environment["AWS_ENDPOINT_URL"] = serve(listen(answer))
            command = [SCRIPTS / "developer/acceptance", "--java", self.java, "--report", report, "--patience", "420", "--yes"]
            code = subprocess.run(command, env=os.environ | self.environment | LAUNCHER_SETTINGS, stdin=subprocess.DEVNULL, timeout=3000).returncode
            self.assertEqual((0, ["passed"] * 9), (code, re.findall(r"(?m)^\| \d\. [^|]+ \| ([^|]+) \|", report.read_text())), report.read_text())
            print(report.read_text())
            self.assertEqual(([], [], {}), (members.denied, self.buckets(), members.cloud.machines))
            self.assertEqual([], self.client("logs").describe_log_groups()["logGroups"])
