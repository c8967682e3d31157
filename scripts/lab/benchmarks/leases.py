"""The row `leases` of scripts/benchmark: how far the backup falls behind if each write has a new lease, beside the jar of 0.5.0."""

import argparse
import os
import shutil
import sys
from pathlib import Path
from statistics import median

from benchmarks.changes import Run
from benchmarks.etcd_client import encode
from benchmarks.lab import Lab
from benchmarks.rows import Row, spread
from benchmarks.workload import Recorded, Requests, Workload
from support import JAR
from tools import releases

LEASES = 10_000
LEASES_PER_SECOND = 1000
# Each lease takes two writes to etcd's log, so fewer clients would not reach the rate.
CLIENTS = 40


def leased_writes(client: int, revisions: int) -> Requests:
    for number in range(revisions):
        lease = 1 + client + CLIENTS * number
        put = {"key": encode(f"load/{lease}".encode()), "value": encode(b"x" * 100), "lease": lease}
        yield [("lease/grant", {"ID": lease, "TTL": 86400}), ("kv/put", put)]


def leases(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Alternates the two jars. Both use today's launcher."""
    old = releases.last().built() / "target/etcd-aws.jar"
    runs: dict[Path, list[Recorded]] = {old: [], JAR: []}
    for _ in range(min(options.repetitions, 3)):
        for jar, recorded in runs.items():
            (node,) = lab.group(1)
            run = Run(lab, node, LEASES)
            run.workload = Workload(node["address"], LEASES, leased_writes, CLIENTS, LEASES_PER_SECOND)
            run.settings |= {"JVM_JAR": str(jar), "JVM_ARCHIVE": str(lab.archive(jar)), "ETCD_AWS_CHANGES_INTERVAL": "1s"}
            recorded.append(run.record(recording=True))
            print(f"{jar}: {recorded[-1]}, load {os.getloadavg()[0]:.1f}", file=sys.stderr)
            shutil.rmtree(run.home)

    def row(what: str, field: str, unit: str) -> Row:
        ours, reference = ([getattr(it, field) for it in runs[jar]] for jar in (JAR, old))
        return Row(what, median(ours), unit, f"{spread(ours)}; last release {spread(reference)}")

    rates = [it.per_second for it in runs[JAR]]
    return [
        row(f"writes lost at the worst moment, with {LEASES_PER_SECOND} new leases a second and changes.interval = 1s", "lost_seconds", "s"),
        Row(f"time that the clients needed for {LEASES_PER_SECOND} leases", LEASES_PER_SECOND / median(rates), "s", f"{spread(rates)} a second"),
        row("resident memory meanwhile", "megabytes", "MB"),
    ]
