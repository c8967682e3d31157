"""The rows `s3-…` of scripts/benchmark: the backup in a model of S3, beside a release with its own launcher."""

import argparse
import calendar
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import median

from benchmarks.aged_backup import (
    DAY,
    FILE_SECONDS,
    GROUP,
    WATCHED_KEY,
    AgedBackup,
    iso_time,
    name_time,
)
from benchmarks.etcd_client import fill, healthy
from benchmarks.lab import KEYS, Lab
from benchmarks.restore import QUOTA, etcd_unit, peak_memory, service, writes
from benchmarks.rows import Row, Run, compared, measure, spread
from emulators.distant_bucket import BUCKET, Bucket, File
from server import Aws
from support import ETCD_OF_NEW_STACKS, JAR, LAUNCHER, etcd_command, run, wait_until
from tools import releases

RELEASED = "last release"
HALF_AN_HOUR = 1800
# The versions of pruned files expire after 14 days, so an older bucket has no more files.
DAYS_OF_FILES = 15
PATH = f"{Path(sys.executable).parent}:{os.environ.get(ETCD_OF_NEW_STACKS)}/bin:{os.environ['PATH']}"
WITH_PEAK = """import os, sys
_, status, usage = os.wait4(os.posix_spawn(sys.argv[2], sys.argv[2:], os.environ), 0)
with open(sys.argv[1], "w") as peak:
    peak.write(str(usage.ru_maxrss))
sys.exit(os.waitstatus_to_exitcode(status))"""


def real_backup(lab: Lab, megabytes: int = 0) -> AgedBackup:
    """Saves a snapshot of an etcd whose revision leaves room for weeks of earlier changes."""
    (node,) = lab.group(1)
    home, host = Path(tempfile.mkdtemp(dir=lab.work)), f"http://{node['address']}"
    with service(etcd_command(ETCD_OF_NEW_STACKS, node["id"], home / "empty", host), {}, lab.work / "etcd.log"):
        wait_until(lambda: healthy(node["address"]), "etcd is healthy")
        run("etcdctl", f"--endpoints={host}:2379", "snapshot", "save", home / "empty.db", PATH=PATH)
    member = [f"--name={node['id']}", f"--initial-cluster={node['id']}={host}:2380", f"--initial-advertise-peer-urls={host}:2380"]
    run("etcdutl", "snapshot", "restore", home / "empty.db", f"--data-dir={home}/data", "--bump-revision=100000000", "--mark-compacted", *member, PATH=PATH)
    with service([*etcd_command(ETCD_OF_NEW_STACKS, node["id"], home / "data", host), QUOTA], {}, lab.work / "etcd.log"):
        wait_until(lambda: healthy(node["address"]), "etcd is healthy")
        fill(f"{host}:2379", max(1, megabytes))
        measure([str(LAUNCHER), "snapshot", "save"], lab.environment(node, ETCD_AWS_SNAPSHOT_LOCATION=f"file://{home}/store"))
    shutil.rmtree(home / "data")
    return AgedBackup(home / "store")


@dataclass
class Node:
    """The only instance of a group, after its predecessor was terminated."""

    instance: dict[str, str]
    home: Path
    launcher: str
    environment: dict[str, str]
    bucket: Bucket

    def measure(self, command: str) -> Run:
        """A child of this large process would inherit its peak of memory, so the command is the child of a small one."""
        peak = self.home / "peak"
        took = measure([sys.executable, "-S", "-c", WITH_PEAK, str(peak), self.launcher, *shlex.split(command)], self.environment)
        return replace(took, resident=int(peak.read_text()) / 1024)


@contextmanager
def new_node(lab: Lab, kind: str, backup: AgedBackup, files: dict[str, File], **settings: str) -> Iterator[Node]:
    with ExitStack() as stack:
        aws = Aws(GROUP, f"127.{lab.network}.9", 1)
        stack.callback(aws.stop)
        lost = aws.instances[0]["id"]
        aws.ask(f"remove {lost}")
        instance = aws.launch()
        aws.ask(f"set-tag etcd-aws:cluster-id {backup.cluster}")
        lab.url = aws.ask(f"https {lab.work}/aws.p12 benchmark")
        last = max((int(name.split("/")[-1][:19]) for name in files if name.startswith("@changes")), default=backup.revision)
        at = backup.newest + (last - backup.revision) // 2
        sign = {f"@alive/{GROUP}/{name_time(at, '.000')}_{backup.cluster}_{last}.txt": File(at, lambda: f"1 voter {lost}\nend\n".encode())}
        bucket = Bucket(files | sign)
        home = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=lab.work)))
        jar, launcher = JAR, LAUNCHER
        if kind != "program":
            tree = releases.last().built()
            jar, launcher = tree / "target/etcd-aws.jar", tree / "scripts/etcd-aws"
        environment = lab.environment(instance) | settings
        environment |= {
            "PATH": PATH, "JVM_JAR": str(jar), "JVM_ARCHIVE": str(lab.archive(jar)),
            "ETCD_AWS_SNAPSHOT_ENDPOINT": stack.enter_context(bucket.serving(f"127.{lab.network}.255.2")),
            "ETCD_AWS_SNAPSHOT_LOCATION": f"s3://{BUCKET}", "ETCD_AWS_MANAGEMENT_ADDRESS": f"{instance['address']}:2378",
            "ETCD_AWS_ETCD_DATA_DIR": f"{home}/data", "ETCD_AWS_PEERS_FILE_PATH": f"{home}/peers",
        }  # fmt: skip
        yield Node(instance, home, str(launcher), environment, bucket)
        print(f"{kind}: requests {dict(bucket.requests)}, most reads of a file {max(bucket.reads.values(), default=0)}", file=sys.stderr)


def side_by_side(options: argparse.Namespace, one: Callable[[str], tuple[float, ...]]) -> list[dict[str, list[float]]]:
    """For each figure of a run, its values by kind."""
    runs = {kind: [one(kind) for _ in range(min(options.repetitions, 3))] for kind in (RELEASED, "program")}
    return [{kind: [each[figure] for each in ran] for kind, ran in runs.items()} for figure in range(len(runs[RELEASED][0]))]


def row(what: str, unit: str, values: dict[str, list[float]]) -> Row:
    return Row(what, median(values["program"]), unit, f"{spread(values['program'])}; {RELEASED} {spread(values[RELEASED])}")


def memory_row(values: dict[str, list[float]]) -> Row:
    return row("its resident memory at most", "MB", values)


def restore_until_first_write(node: Node) -> tuple[float, float, float]:
    """The seconds until the trial begins and until the first write, and the memory."""
    log = node.home / "unit.log"
    unit = [node.launcher if word == str(LAUNCHER) else word for word in etcd_unit(node.instance, node.home)]
    with service(unit, node.environment, log):
        wait_until(lambda: "wait" in log.read_text(), "the node waits")
        start, prepared, memory = time.perf_counter(), 0.0, 0.0
        with subprocess.Popen([node.launcher, "snapshot", "restore", "latest", "--yes"], env=node.environment, stdout=sys.stderr) as process:
            while not (prepared and writes(node.instance["address"])):
                assert process.poll() is None, f"the restore ended with {process.returncode}"
                memory = max(memory, peak_memory(process.pid))
                if not prepared and any((node.home / "data").glob("*/*/files/trial")):
                    prepared = time.perf_counter() - start
                time.sleep(0.05)
            took = time.perf_counter() - start
            process.kill()  # It would now save the first snapshot.
    return prepared, took, memory


def by_hand(node: Node) -> float:
    (name,) = (name for name in node.bucket.present if name.endswith(".db.gz"))
    endpoint = node.environment["ETCD_AWS_SNAPSHOT_ENDPOINT"]
    download = f"aws --region us-east-1 --endpoint-url {endpoint} s3 cp --quiet s3://{BUCKET}/{name} db.gz"
    return measure(["sh", "-ec", f"cd {node.home}; {download}; gunzip db.gz; etcdutl snapshot restore db --data-dir=new"], {"PATH": PATH, **KEYS}).wall


def download(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab, options.megabytes)
    tools = []

    def one(kind: str) -> tuple[float, ...]:
        if kind == "program":
            with new_node(lab, kind, backup, backup.grow(snapshots_every=DAY, days=0)) as node:
                tools.append(by_hand(node))
        with new_node(lab, kind, backup, backup.grow(snapshots_every=DAY, days=0)) as node:
            return restore_until_first_write(node)

    prepared, whole, memory = side_by_side(options, one)
    size = f"{backup.description['size'] / 1e6:.0f} MB, {len(backup.data) / 1e6:.0f} MB compressed"
    first = compared(f"restore of {size}, until its trial, beside the AWS CLI, gunzip and etcdutl", "program", prepared | {"reference": tools})
    has_sha = {"sha_ni", "sha2"} & set(Path("/proc/cpuinfo").read_text().split())
    first.detail += f"; {RELEASED} {prepared[RELEASED][0]:.2f} s; {'with' if has_sha else 'without'} SHA instructions"
    return [
        first,
        row("the same until the first write", "s", whole),
        memory_row(memory),
    ]


def catalog(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab)

    def one(kind: str) -> tuple[float, ...]:
        runs = []
        for days in (0, DAYS_OF_FILES):
            with new_node(lab, kind, backup, backup.grow(snapshots_every=60, days=days, files_after_newest=6)) as node:
                runs.append(node.measure("snapshot restore latest --dry-run"))
        return runs[1].wall - runs[0].wall, runs[1].wall, runs[1].resident

    more, whole, memory = side_by_side(options, one)
    first = row("plan of restore latest with 1,440 snapshots a day, more than with one", "s", more)
    first.detail += f"; in all {median(whole['program']):.2f}"
    return [first, memory_row(memory)]


def history(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab)

    def one(kind: str) -> tuple[float, ...]:
        with new_node(lab, kind, backup, backup.grow(snapshots_every=HALF_AN_HOUR, days=DAYS_OF_FILES, files_after_newest=180)) as node:
            took = node.measure(f"history --prefix {WATCHED_KEY} --since 24h --from s3://{BUCKET}/{GROUP}")
        listed = len(re.findall(rf"revision \d+ .*{WATCHED_KEY}/", took.output))
        assert DAY / FILE_SECONDS - 20 < listed <= DAY / FILE_SECONDS, f"history has listed {listed} changes"
        return took.wall, took.resident

    seconds, memory = side_by_side(options, one)
    return [row("history of 24 hours", "s", seconds), memory_row(memory)]


def as_of(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab)

    def one(kind: str) -> tuple[float, ...]:
        with new_node(lab, kind, backup, backup.grow(snapshots_every=HALF_AN_HOUR, days=DAYS_OF_FILES, files_after_newest=300)) as node:
            at = backup.newest + 600
            took = node.measure(f"snapshot restore latest --dry-run --at {iso_time(at)} --as-of {iso_time(at + 600)}")
            assert f"(revision {backup.revision_at(at)}," in took.output, took.output
            return node.bucket.requests["versions"], took.wall

    pages, seconds = side_by_side(options, one)
    return [row("plan of restore --at --as-of", "pages of versions", pages), row("its time", "s", seconds)]


def prune(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab)

    def one(kind: str) -> tuple[float, ...]:
        with new_node(lab, kind, backup, backup.grow(snapshots_every=HALF_AN_HOUR, days=DAYS_OF_FILES, pruned_after=2 * DAY)) as node:
            took = node.measure("snapshot prune")
            left = sum(name.startswith("@changes") for name in node.bucket.present)
            assert left == DAY / FILE_SECONDS, f"{left} files of changes are left"
            return (took.wall,)

    return [row("prune of a day of changes", "s", side_by_side(options, one)[0])]


def recovery(lab: Lab, options: argparse.Namespace) -> list[Row]:
    backup = real_backup(lab)
    settings = {"ETCD_AWS_RECOVERY_AUTOMATIC": "on", "ETCD_AWS_RECOVERY_AFTER": "20s"}

    def one(kind: str) -> tuple[float, ...]:
        with new_node(lab, kind, backup, backup.grow(snapshots_every=HALF_AN_HOUR, days=DAYS_OF_FILES, files_after_newest=360), **settings) as node:
            log = lab.work / "periodic.log"
            with service([node.launcher], node.environment, log):
                wait_until(lambda: "automatic recovery: Data to restore" in log.read_text(), "the recovery has its plan", 200, pause=0.1)
                ended = time.time()
                reads = max(count for name, count in node.bucket.reads.items() if not name.startswith("@alive"))
        announced = re.findall(r"recovery begins on this node at (\S+)Z", log.read_text())[0]
        return reads, ended - calendar.timegm(time.strptime(announced, "%Y-%m-%dT%H:%M:%S"))

    reads, seconds = side_by_side(options, one)
    return [row("automatic recovery, most reads of one file", "reads", reads), row("from the end of its countdown to its plan", "s", seconds)]


ROWS = {"s3-download": download, "s3-catalog": catalog, "s3-history": history, "s3-as-of": as_of, "s3-prune": prune, "s3-recovery": recovery}
