"""Instances for a RunningAccount that take no time. Commands run here, with stand-ins for the programs of a node, and a directory for etcd's keys."""

import base64
import contextlib
import itertools
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

from moto.cloudwatch.models import cloudwatch_backends
from moto.logs.models import logs_backends
from moto.s3.models import s3_backends

from emulators import alarms
from emulators.account_server import ACCOUNT, Answer
from emulators.running_account import AlarmChange
from emulators.stack_server import Stack
from support import PATIENCE_SECONDS, write

# They run in the fleet's directory. A file with the name of a fault turns it on.
STAND_INS = {
    "etcd-aws": """case $1 in
        status) [[ ! -e lost ]] || { echo No working cluster found; exit 10; }
            [[ ! -e degraded ]] || { echo Degraded; exit 10; }
            printf 'Healthy\\n%s us-east-1a InService leader\\n' "$(<leader)" ;;
        doctor) [[ ! -e ill ]] || { echo a check has failed; exit 10; }
            [[ ! -e left ]] || echo an instance has left the volume vol-1 ;;
        snapshot) if [[ $2 == save ]]; then touch saves; else rm lost; fi ;;
        *) echo "etcd-aws 1.2.3" ;;
    esac""",
    "etcdctl": """[[ ! -e lost ]] && case $1 in put) echo "$3" >"keys/$3" ;; get) cat keys/* ;; member) cat members ;; esac""",
    "aws-request": """code=UnauthorizedOperation
        for id in $(<instances); do [[ $3 != *"InstanceId=$id&Attribute=blockDeviceMapping"* && ! -e allows_all ]] || code=DryRunOperation; done
        echo "<Code>$code</Code>"; exit 22""",
    "etcd": "echo etcd Version: 3.7.5",
    "journalctl": "cat journal",
    "sleep": "exec /bin/sleep 0.1",
    "systemd-run": 'while [[ $1 != bash ]]; do shift; done; setsid "$@" </dev/null &>/dev/null & echo $! >client.pid',
    "systemctl": 'kill -- "-$(<client.pid)"; rm client.pid',
}


class StandInFleet:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.states: dict[str, str] = {}
        self.members: list[str] = []
        self.launches = itertools.count(1)
        self.snapshots = itertools.count()
        self.saves_last_snapshot, self.completes_hooks, self.joins = True, True, True
        self.fired: list[AlarmChange] = []  # of NotReadyAlarm
        self.seconds_for_each_node = alarms.SECONDS_FOR_EACH_NODE
        self.replacements: list[tuple[float, int]] = []  # when they began, and of how many nodes in a row
        self.before: dict[str, Callable[[], object]] = {}  # what happens once at an event: see the calls of `at`
        (directory / "keys").mkdir(parents=True)
        for name, text in {"boot_id": "first", "members": "a b c", "journal": "a line of the journal\n"}.items():
            write(directory / name, text)
        for name, commands in STAND_INS.items():
            write(directory / "bin" / name, f"#!/bin/bash\n{commands}\n", 0o755)

    def at(self, event: str) -> None:
        if event in self.before:
            self.before.pop(event)()

    def close(self) -> None:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            os.killpg(int((self.directory / "client.pid").read_text()), signal.SIGKILL)

    def create(self, stack: Stack) -> None:
        if stack.has("NodeRole"):
            self.group, self.bucket = stack.name, stack.resources["SnapshotBucket"]["PhysicalResourceId"]
            (self.directory / "lost").unlink(missing_ok=True)
            logs_backends[ACCOUNT]["us-east-1"].create_log_group(f"/etcd-aws/{stack.name}/id-1", {})
            s3 = s3_backends[ACCOUNT]["aws"]
            for name in ("kept", "pruned"):
                s3.put_object(self.bucket, f"@changes/{self.group}/{name}", b"")
            s3.delete_object(self.bucket, f"@changes/{self.group}/pruned")
            self.save_snapshot()
            self.at("restore" if stack.parameters["RestoreFrom"] else "create")

    def save_snapshot(self) -> None:
        now = datetime.now(UTC) + timedelta(seconds=next(self.snapshots))
        for ending in ("db.gz", "json"):
            s3_backends[ACCOUNT]["aws"].put_object(self.bucket, f"{self.group}/{self.cluster()}/{now:%Y-%m-%dT%H%M%SZ}.{ending}", b"")

    def launch(self, stack: Stack) -> str:
        instance = f"i-{next(self.launches):08x}"
        self.states[instance] = "InService" if self.joins else "Pending:Wait"
        if stack.has("NodeRole"):
            self.members.append(instance)
            write(self.directory / "leader", instance)
            write(self.directory / "instances", " ".join(self.members))
            leader = {"MetricName": "HasLeader", "Dimensions": [{"Name": "Group", "Value": stack.name}], "Value": 1, "Timestamp": datetime.now(UTC).replace(tzinfo=None) - timedelta(seconds=5)}
            cloudwatch_backends[ACCOUNT]["us-east-1"].put_metric_data("etcd-aws", [leader])
        return instance

    def set_desired(self, capacity: int) -> None:
        if capacity > 3:
            self.at("grow")
            self.replacements.append((time.time(), capacity - 1))
        if not capacity and self.saves_last_snapshot:
            self.save_snapshot()

    def lifecycle(self, instance: str) -> str:
        with contextlib.suppress(FileNotFoundError):  # the account asks this at each call
            (self.directory / "saves").unlink()
            self.save_snapshot()
        return self.states[instance]

    def signal(self, instance: str) -> str:
        return "SUCCESS"

    def retire(self, instance: str) -> None:
        self.at("retire")
        if instance in self.members:
            self.replacements.append((time.time(), 1))
        self.states[instance] = "Terminating:Proceed" if self.completes_hooks or instance not in self.members else "Terminating:Wait"

    def end(self, instance: str) -> None:
        if instance in self.members:
            self.members.remove(instance)
            if self.states[instance] != "Terminating:Proceed":
                write(self.directory / "left", "")
            if not self.members:
                write(self.directory / "lost", "")
                self.at("loss")

    def reboot(self, instance: str) -> None:
        write(self.directory / "boot_id", "second")
        self.at("reboot")

    def run(self, instance: str, command: str) -> tuple[int, str, str]:
        """Moves the node's files into the directory: those of the script, and those of the client within it."""

        def relocated(text: str) -> str:
            text = re.sub(r"(?<=echo )\S+(?= \| base64 -d)", lambda found: base64.b64encode(relocated(base64.b64decode(found[0]).decode()).encode()).decode(), text)
            return re.sub("/var/tmp|/proc/sys/kernel/random|/usr/local(?=/bin)", str(self.directory), text)

        shell = ["sh", "-c", relocated(command)]
        result = subprocess.run(shell, cwd=self.directory, env={"PATH": "/usr/bin:/bin"}, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE_SECONDS)
        return result.returncode, result.stdout, result.stderr

    def cluster(self) -> str:
        return "c1"

    def fire_alarm(self) -> None:
        """It is OK again at once, so only its history shows it."""
        self.fired += [(time.time(), "OK", "ALARM"), (time.time(), "ALARM", "OK")]

    def alarm_changes(self, name: str, alarm: Answer, created: float) -> list[AlarmChange]:
        """A replacement takes no time here, but the alarm gets the metrics of one that takes minutes."""
        times = [at for at, count in self.replacements if alarms.fires(alarm, alarms.points_of_replacements(count, self.seconds_for_each_node))]
        fired = [change for at in times for change in ((at, "OK", "ALARM"), (at, "ALARM", "OK"))]
        return [(created, "INSUFFICIENT_DATA", "OK"), *fired, *(self.fired if "NotReadyAlarm" in name else [])]
