"""The row `keep-up` of scripts/benchmark: whether the recorder keeps up with the loads that cost it most."""

import argparse
import itertools
import os
import random
import shutil
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import boto3  # type: ignore[import-untyped]

from benchmarks.changes import quiet_interval
from benchmarks.etcd_client import ask
from benchmarks.grpc_load import Client, Write, field
from benchmarks.lab import Lab, Program
from benchmarks.rows import Row
from support import ETCD_OF_NEW_STACKS, LAUNCHER, wait_until

KEYS, SECONDS = 3000, 30


def puts(size: int) -> Iterator[Write]:
    """The values are random, as encrypted ones are."""
    pool = random.randbytes(4 << 20)
    for number in itertools.count():
        at = random.randrange(len(pool) - size)
        yield [("KV/Put", field(1, f"load/{number % KEYS}".encode()) + field(2, pool[at : at + size]))]


def leased_puts() -> Iterator[Write]:
    for lease, ((_, put),) in enumerate(puts(100), 1):
        yield [("Lease/LeaseGrant", field(1, 3600) + field(2, lease)), ("KV/Put", put + field(3, lease))]


@dataclass(frozen=True)
class Load:
    name: str
    rate: int
    writes: Callable[[], Iterator[Write]]


LOADS = [Load("100 bytes", 4800, lambda: puts(100)), Load("a new lease for each key", 3550, leased_puts), Load("100 KB", 480, lambda: puts(100_000))]


class Backup:
    """The last revision in the files of changes, and how many gaps they have."""

    def __init__(self, url: str, prefix: str) -> None:
        self.s3 = boto3.client("s3", endpoint_url=url, region_name="us-east-1", aws_access_key_id="lab", aws_secret_access_key="lab")
        self.prefix, self.gaps = prefix, 0

    def names(self, below: str = "") -> list[str]:
        return [each["Key"].rpartition("/")[2] for each in self.s3.list_objects_v2(Bucket="backups", Prefix=f"{self.prefix}/{below}").get("Contents", [])]

    def revision(self) -> int:
        names = self.names("@changes/")
        self.gaps = sum(name.endswith(".gap") for name in names)
        return max((int(name[:19]) for name in names if name.endswith(".changes")), default=1)


def measure(lab: Lab, url: str, number: int) -> list[Row]:
    load, backup, (node,) = LOADS[number], Backup(url, f"load-{number}"), lab.group(1)
    (process,) = lab.etcds([node])
    etcd = Program(process, "")
    settings = {
        "PATH": f"{os.environ[ETCD_OF_NEW_STACKS]}/bin:{os.environ['PATH']}", "ETCD_AWS_ETCD_DATA_DIR": node["data"],
        "ETCD_AWS_SNAPSHOT_LOCATION": f"s3://backups/{backup.prefix}", "ETCD_AWS_SNAPSHOT_ENDPOINT": url, "ETCD_AWS_SNAPSHOT_INTERVAL": quiet_interval(),
    }  # fmt: skip
    lab.forget_last_start()
    with lab.program(node, LAUNCHER, 2378, **settings) as program, ThreadPoolExecutor() as background:
        wait_until(lambda: any(name.endswith(".drilled") for name in backup.names()), "the first snapshot and its drill are done")
        wait_until(lambda: "recording the changes" in (lab.work / "program.log").read_text(), "it records")
        ours, theirs = program.cpu(), etcd.cpu()
        saved: list[tuple[int, float]] = []
        writing = background.submit(Client(node["address"]).write, load.writes(), load.rate, SECONDS)
        end = time.perf_counter() + 4 * SECONDS
        while not saved or (time.perf_counter() < end and not (writing.done() and saved[-1][0] > len(writing.result()))):
            time.sleep(0.25)
            saved.append((backup.revision(), time.perf_counter()))
        ours, theirs, answers, megabytes = program.cpu() - ours, etcd.cpu() - theirs, writing.result(), program.resident()
        snapshots = sum(name.endswith(".json") for name in backup.names()) - 1
    assert int(ask(f"http://{node['address']}:2379", "maintenance/status")["header"]["revision"]) == 1 + len(answers), "etcd has refused writes"
    process.kill()
    process.wait()
    shutil.rmtree(node["data"])
    behind = max((at - answers[revision - 1] for revision, at in saved if revision <= len(answers)), default=0)
    times = f"{1e6 * ours / len(answers):.0f} µs for a write; etcd {1e6 * theirs / len(answers):.0f} µs; {megabytes:.0f} MB"
    return [
        Row(f"CPU time of periodic mode, {load.name}", ours / theirs, "of etcd's", times, 0.5),
        Row("the backup is behind by", behind, "s", f"at {len(answers) / SECONDS:.0f} writes a second; {backup.gaps} gaps, {snapshots} extra snapshots", 10),
    ]


def keep_up(lab: Lab, _: argparse.Namespace) -> list[Row]:
    url = lab.bucket()
    return [row for number in range(len(LOADS)) for row in measure(lab, url, number)]
