"""The rows `restore` and `go-back` of scripts/benchmark: from the command to the first write, after all instances were lost, or while they serve."""

import argparse
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median

from benchmarks.etcd_client import ask, encode, fill, put
from benchmarks.lab import KEYS, Lab
from benchmarks.rows import Row, compared, spread
from server import Aws
from support import ETCD_OF_NEW_STACKS, JAR, LAUNCHER, etcd_command, wait_until
from tools import releases

QUOTA = f"--quota-backend-bytes={8 << 30}"
RESTORE = (str(LAUNCHER), "snapshot", "restore", "--yes")
LEASED_KEYS = 1000
# As etcd.service does it, with its RestartSec.
UNIT = 'while :; do "$0" --once && (set -a && . "$ETCD_AWS_PEERS_FILE_PATH" && exec "$@"); sleep 3; done'


@contextmanager
def service(command: list[str], environment: dict[str, str], log: Path) -> Iterator[None]:
    with log.open("wb") as output, subprocess.Popen(command, env=environment, stdout=output, stderr=output, start_new_session=True) as process:
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def etcd_unit(node: dict[str, str], home: Path) -> list[str]:
    etcd = etcd_command(ETCD_OF_NEW_STACKS, "", home / "data", f"http://{node['address']}")
    return ["sh", "-c", UNIT, str(LAUNCHER), *(word for word in etcd if not word.startswith(("--name", "--initial-cluster"))), QUOTA]


def writes(address: str) -> bool:
    try:
        put(f"http://{address}:2379", "first", b"write")
    except OSError:
        return False
    return True


def peak_memory(pid: int) -> float:
    """MB, without the child processes, which are etcd and its tool."""
    return max((int(found) / 1024 for found in re.findall(r"VmHWM:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())), default=0)


class Disaster:
    """A group of three new instances, and the last snapshot of their predecessors in a bucket."""

    def __init__(self, lab: Lab, bucket: str, megabytes: int) -> None:
        self.lab, self.bucket = lab, bucket
        self.settings = {
            "PATH": f"{Path(sys.executable).parent}:{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}",
            "ETCD_AWS_SNAPSHOT_ENDPOINT": bucket,
        }
        self.location = f"s3://backups/{megabytes}"
        (old,) = lab.group(1)
        (etcd,) = lab.etcds([old | {"id": "i-0000dead"}])
        fill(f"http://{old['address']}:2379", megabytes)
        environment = lab.environment(old, ETCD_AWS_SNAPSHOT_LOCATION=self.location, **self.settings)
        said = subprocess.run([LAUNCHER, "snapshot", "save"], env=environment, check=True, stdout=subprocess.PIPE, text=True).stdout
        self.snapshot: str = re.findall(r"saved (\S+)", said)[0]
        etcd.kill()
        etcd.wait()

    @contextmanager
    def group(self) -> Iterator[tuple[str, dict[str, str]]]:
        """Boots the three instances. Gives the address of the first one, and the environment of a command there."""
        lab = self.lab
        with ExitStack() as stack:
            aws = Aws("benchmark", f"127.{lab.network}.9", 3)
            stack.callback(aws.stop)
            aws.ask(f"set-tag etcd-aws:cluster-id {self.snapshot.split('/')[0]}")
            lab.url = aws.ask(f"https {lab.work}/aws.p12 benchmark")
            environments = [self.boot(node, stack) for node in aws.instances]
            # A copy of the location, so that the first snapshot of the new cluster is not the latest of the next run.
            location = f"{self.location}-{time.time_ns()}"
            subprocess.run(self.aws("s3", "cp", "--recursive", "--quiet", self.location, location), env=self.settings | KEYS, check=True)
            yield aws.instances[0]["address"], environments[0] | {"ETCD_AWS_SNAPSHOT_LOCATION": location}

    def restore(self) -> tuple[float, float]:
        """The seconds until the first write, and the command's memory in MB."""
        with self.group() as (address, environment):
            start, memory = time.perf_counter(), 0.0
            with subprocess.Popen([*RESTORE, "latest"], env=environment, stdout=sys.stderr) as process:
                while process.poll() is None and not writes(address):
                    memory = max(memory, peak_memory(process.pid))
                    time.sleep(0.05)
                took = time.perf_counter() - start
            assert process.returncode == 0, f"the restore ended with {process.returncode}"
            return took, memory

    def go_back(self, jar: Path) -> float:
        """The seconds until the first write, if this jar takes the serving cluster back to the snapshot."""
        archive = self.lab.archive(jar)
        with self.group() as (address, environment):
            subprocess.run([*RESTORE, "latest"], env=environment, stdout=sys.stderr, check=True)
            url = f"http://{address}:2379"
            wait_until(lambda: sum("clientURLs" in it and not it.get("isLearner") for it in ask(url, "cluster/member/list")["members"]) == 3, "three voters", 900, 1)
            lease = ask(url, "lease/grant", TTL=86400)["ID"]
            for number in range(LEASED_KEYS):
                ask(url, "kv/put", key=encode(f"leased/{number}".encode()), lease=lease)
            environment |= {"JVM_JAR": str(jar), "JVM_ARCHIVE": str(archive)}
            start = time.perf_counter()
            with subprocess.Popen([*RESTORE, self.snapshot, "--replace"], env=environment, stdout=subprocess.PIPE, text=True) as process:
                assert process.stdout and any("restored data is in place" in line for line in process.stdout), "the restore has failed"
                wait_until(lambda: writes(address), "the first write", pause=0.05)
                took = time.perf_counter() - start
                process.communicate()
            assert process.returncode == 0, f"the restore ended with {process.returncode}"
            return took

    def boot(self, node: dict[str, str], stack: ExitStack) -> dict[str, str]:
        """Starts the two services of a node, and waits until it misses the old cluster."""
        home = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=self.lab.work)))
        paths = {"ETCD_AWS_ETCD_DATA_DIR": f"{home}/data", "ETCD_AWS_PEERS_FILE_PATH": f"{home}/peers"}
        environment = self.lab.environment(node, ETCD_AWS_MANAGEMENT_ADDRESS=f"{node['address']}:2378", **paths, **self.settings)
        log = self.lab.work / f"{node['id']}.log"
        stack.enter_context(service([str(LAUNCHER)], environment, home / "periodic.log"))
        stack.enter_context(service(etcd_unit(node, home), environment, log))
        wait_until(lambda: "wait" in log.read_text() + (home / "periodic.log").read_text(), "the node waits")
        return environment

    def aws(self, *arguments: str) -> list[str]:
        return ["aws", "--region", "us-east-1", "--endpoint-url", self.bucket, *arguments]

    def by_hand(self) -> float:
        """The seconds that the usual tools need until the first write."""
        address = f"127.{self.lab.network}.9.200"
        with tempfile.TemporaryDirectory(dir=self.lab.work) as home:
            download = self.aws("s3", "cp", "--quiet", f"{self.location}/benchmark/{self.snapshot}.db.gz", f"{home}/db.gz")
            member = f"--name=a --initial-cluster=a=http://{address}:2380 --initial-advertise-peer-urls=http://{address}:2380"
            etcd = [*etcd_command(ETCD_OF_NEW_STACKS, "a", f"{home}/data", f"http://{address}"), QUOTA]
            steps = f"{shlex.join(download)}; gunzip {home}/db.gz; etcdutl snapshot restore {home}/db --data-dir={home}/data {member}; {shlex.join(etcd)}"
            start = time.perf_counter()
            with service(["sh", "-ec", steps], self.settings | KEYS, self.lab.work / "by-hand.log"):
                wait_until(lambda: writes(address), "the first write", pause=0.05)
                return time.perf_counter() - start


def restore(lab: Lab, options: argparse.Namespace) -> list[Row]:
    bucket = lab.bucket()
    repetitions = range(min(options.repetitions, 3))
    small = Disaster(lab, bucket, 0)
    quick = [small.restore()[0] for _ in repetitions]
    large = Disaster(lab, bucket, options.megabytes)
    runs = [(large.by_hand(), *large.restore()) for _ in repetitions]
    times = {"reference": [run[0] for run in runs], "program": [run[1] for run in runs]}
    return [
        Row("restore of a small database, until the first write", median(quick), "s", spread(quick)),
        compared(f"restore of {options.megabytes} MB, until the first write", "program", times, target=1.2),
        Row("its resident memory at most", median(run[2] for run in runs), "MB", ""),
    ]


def go_back(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Alternates this jar with that of the last release. Both use today's launcher, and today's program runs the nodes."""
    disaster = Disaster(lab, lab.bucket(), options.megabytes)
    jars = {"reference": releases.last().built() / "target/etcd-aws.jar", "program": JAR}
    times: dict[str, list[float]] = {kind: [] for kind in jars}
    for _ in range(min(options.repetitions, 3)):
        for kind, jar in jars.items():
            times[kind].append(disaster.go_back(jar))
    return [compared(f"going back with {options.megabytes} MB, against the last release", "program", times, target=1.3)]
