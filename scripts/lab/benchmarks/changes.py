"""The rows `changes` and `tenfold` of scripts/benchmark: what recording costs, what it loses, and how long the replay takes."""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from typing import Any

from benchmarks.etcd_client import healthy
from benchmarks.lab import Lab
from benchmarks.restore import QUOTA, UNIT, peak_memory, service, writes
from benchmarks.rows import Row, compared, spread
from benchmarks.workload import Recorded, Workload
from support import ETCD_OF_NEW_STACKS, LAUNCHER, etcd_command, wait_until


def quiet_interval() -> str:
    """About the usual time between snapshots, chosen so that none is due during a run."""
    return f"{max(range(1800, 1900), key=lambda seconds: seconds - time.time() % seconds)}s"


class Run:
    """A cluster of one member with its snapshots in a directory, from its start to its restore."""

    def __init__(self, lab: Lab, node: dict[str, str], revisions: int) -> None:
        self.lab, self.node = lab, node
        self.home = Path(tempfile.mkdtemp(dir=lab.work))
        self.workload = Workload(node["address"], revisions)
        self.written: Any = []
        self.settings = {
            "PATH": f"{Path(sys.executable).parent}:{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}",
            "ETCD_AWS_SNAPSHOT_LOCATION": f"file://{self.home}/store",
            "ETCD_AWS_ETCD_DATA_DIR": f"{self.home}/data",
            "ETCD_AWS_PEERS_FILE_PATH": f"{self.home}/peers",
        }

    def etcd_command(self) -> list[str]:
        return [*etcd_command(ETCD_OF_NEW_STACKS, self.node["id"], self.home / "data", f"http://{self.node['address']}"), QUOTA]

    @contextmanager
    def etcd(self) -> Iterator[None]:
        """It keeps its whole log, for its own replay, and is killed at the end."""
        with service([*self.etcd_command(), "--snapshot-count=1000000000"], {}, self.lab.work / "etcd.log"):
            wait_until(lambda: healthy(self.node["address"]), "etcd is healthy", pause=0.05)
            yield

    def saved(self) -> int:
        return max((int(file.name[:19]) for file in self.home.glob("store/@changes/*/*/*.changes")), default=0)

    def record(self, recording: bool) -> Recorded:
        settings: dict[str, Any] = self.settings | {"ETCD_AWS_SNAPSHOT_INTERVAL": quiet_interval()}
        if not recording:
            settings["ETCD_AWS_CHANGES_INTERVAL"] = "off"
        with self.etcd(), self.lab.program(self.node, **settings) as program:
            wait_until(lambda: any(self.home.glob("store/*/*/*.drilled")), "the first snapshot and its drill are done")
            wait_until(lambda: not recording or "recording the changes" in (self.lab.work / "program.log").read_text(), "it records")
            recorded = self.workload.beside(program, self.saved if recording else None)
            self.written = self.workload.keys()
            program.process.kill()
        return recorded

    def own_replay(self) -> float:
        """The seconds until etcd serves, after it has lost its database but not its log."""
        (self.home / "data/member/snap/db").unlink()
        start = time.perf_counter()
        with self.etcd():
            took = time.perf_counter() - start
            assert self.workload.keys() == self.written, "etcd's own replay has other keys"
        return took

    def restore(self) -> tuple[float, float]:
        """The seconds from the command to the first write on a node that has lost all data, and the command's memory in MB."""
        shutil.rmtree(self.home / "data")
        for file in self.home.glob("peers*"):
            file.unlink()
        environment = self.lab.environment(self.node, **self.settings)
        etcd = [word for word in self.etcd_command() if not word.startswith(("--name", "--initial-cluster"))]
        log = self.lab.work / "unit.log"
        with service(["sh", "-c", UNIT, str(LAUNCHER), *etcd], environment, log):
            wait_until(lambda: "wait" in log.read_text(), "the node waits")
            start, memory = time.perf_counter(), 0.0
            with subprocess.Popen([LAUNCHER, "snapshot", "restore", "latest", "--yes"], env=environment, stdout=sys.stderr) as process:
                while process.poll() is None and not writes(self.node["address"]):
                    memory = max(memory, peak_memory(process.pid))
                    time.sleep(0.05)
                took = time.perf_counter() - start
            assert process.returncode == 0, f"the restore ended with {process.returncode}"
            assert self.workload.keys() == self.written, "the restore has other keys, revisions or leases"
        return took, memory


def record_once(lab: Lab, revisions: int, **settings: str) -> Recorded:
    (node,) = lab.group(1)
    run = Run(lab, node, revisions)
    run.settings |= settings
    recorded = run.record(recording=True)
    shutil.rmtree(run.home)
    return recorded


def tenfold(lab: Lab, options: argparse.Namespace) -> list[Row]:
    times = {kind: [record_once(lab, factor * options.revisions).cpu_seconds] for kind, factor in (("reference", 1), ("program", 10))}
    return [compared("CPU time of periodic mode at ten times the workload", "program", times)]


def changes(lab: Lab, options: argparse.Namespace) -> list[Row]:
    off: list[Recorded] = []
    on: list[Recorded] = []
    replays, restores = [], []
    for _ in range(min(options.repetitions, 3)):
        (node,) = lab.group(1)  # A restore leaves the tag of another cluster.
        without, run = Run(lab, node, options.revisions), Run(lab, node, options.revisions)
        off.append(without.record(recording=False))
        shutil.rmtree(without.home)
        on.append(run.record(recording=True))
        print(f"without: {off[-1]}\nwith: {on[-1]}", file=sys.stderr)
        replays.append(run.own_replay())
        restores.append(run.restore())
        shutil.rmtree(run.home)

    def more(what: str, field: str, unit: str) -> Row:
        ours, reference = [getattr(it, field) for it in on], [getattr(it, field) for it in off]
        return Row(what, median(ours) - median(reference), unit, f"{spread(ours)} {unit}; without {spread(reference)} {unit}")

    fast = record_once(lab, options.revisions, ETCD_AWS_CHANGES_INTERVAL="1s")
    lost = [it.lost_seconds for it in on]
    latencies = {"program": [it.percentile_99_ms for it in on], "reference": [it.percentile_99_ms for it in off]}
    times = {"program": [took for took, _ in restores], "reference": replays}
    return [
        Row("writes lost at the worst moment", max(lost), "s", f"{spread(lost)}, at {median(it.per_second for it in on):.0f} revisions a second"),
        Row("the same with changes.interval = 1s", fast.lost_seconds, "s", f"at {fast.per_second:.0f} revisions a second"),
        more(f"more CPU time to record {options.revisions} revisions", "cpu_seconds", "s"),
        more("more resident memory meanwhile", "megabytes", "MB"),
        compared("99th percentile of the clients' writes", "program", latencies, "ms"),
        compared("their restore until the first write, beside etcd's own replay", "program", times),
        Row("its resident memory at most", median(memory for _, memory in restores), "MB", ""),
    ]
