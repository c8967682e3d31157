"""The row `choice` of scripts/benchmark: a restore from a backup with many snapshots, under the launcher's heap."""

import argparse
import json
import shutil
from datetime import datetime, timedelta
from pathlib import Path
from statistics import median

from benchmarks.changes import Run
from benchmarks.lab import JAVA, Lab
from benchmarks.rows import Row, measure, spread
from support import JAR, LAUNCHER, ROOT, run

NAME = "%Y-%m-%dT%H%M%S%z"
MEMBERS = [{"name": f"i-{number:017x}", "peerUrl": f"http://127.0.9.{number}:2380"} for number in (1, 2, 3)]


def add_earlier_snapshots(store: Path, total: int) -> None:
    """One for every 30 minutes before the only one, with the same data, and with three members."""
    (newest,) = store.glob("*/*/*.json")
    description = json.loads(newest.read_text())
    for number in range(1, total):
        at = datetime.strptime(newest.stem, NAME) - number * timedelta(minutes=30)
        name, time = f"{at:%Y-%m-%dT%H%M%SZ}", f"{at:%Y-%m-%dT%H:%M:%SZ}"
        earlier = {"id": f"{newest.parent.name}/{name}", "takenAt": time, "reachedBy": time, "notPassedAt": time, "members": MEMBERS}
        newest.with_name(f"{name}.json").write_text(json.dumps(description | earlier))
        newest.with_name(f"{name}.db.gz").hardlink_to(newest.with_suffix(".db.gz"))


def choice(lab: Lab, options: argparse.Namespace) -> list[Row]:
    rows = []
    alone = [f"{JAVA}/bin/java", "-Xmx42m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", f"{ROOT}/target/test-classes:{JAR}"]
    for snapshots in (1440, 14_400):
        times = [float(run(*alone, "io.etcdaws.backup.restore.rules.LargeBackup", str(snapshots))) for _ in range(options.repetitions)]
        (node,) = lab.group(1)
        cluster = Run(lab, node, 1000)
        cluster.record(recording=True)
        add_earlier_snapshots(cluster.home / "store", snapshots)
        listing = measure([str(LAUNCHER), "snapshot", "list", "--output", "json"], lab.environment(node, **cluster.settings))
        took, memory = cluster.restore()
        shutil.rmtree(cluster.home)
        rows += [
            Row(f"choice among {snapshots:,} snapshots", median(times), "s", spread(times)),
            Row("the whole restore, until the first write", took, "s", f"{memory:.0f} MB"),
            Row("snapshot list", listing.wall, "s", f"{listing.resident:.0f} MB"),
        ]
    return rows
