"""The start of a member with its own data, as after a power failure."""

from __future__ import annotations

import argparse

from benchmarks.lab import Lab
from benchmarks.rows import Row, Run, compared, measure
from support import JAR, LAUNCHER
from tools import releases


def own_data(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Measures one-shot mode on a stopped member of three, alternating with the last release."""
    instances = lab.group(3)
    etcd, *_ = lab.etcds(instances)
    last = releases.last().built()
    kinds = {
        kind: ([str(launcher), "--once"], lab.environment(instances[0], JVM_JAR=str(jar), JVM_ARCHIVE=str(lab.archive(jar))))
        for kind, launcher, jar in (("reference", last / "scripts/etcd-aws", last / "target/etcd-aws.jar"), ("program", LAUNCHER, JAR))
    }
    for _, environment in kinds.values():
        environment["ETCD_AWS_ETCD_DATA_DIR"] = instances[0]["data"]
    measure(*kinds["program"])  # writes the peers file and the tag, and claims the data
    etcd.terminate()
    etcd.wait()
    runs: dict[str, list[Run]] = {kind: [] for kind in kinds}
    for _ in range(options.repetitions):
        for kind, (command, environment) in kinds.items():
            (lab.work / "etcd-peers.lock").unlink(missing_ok=True)  # Otherwise the last start would seem to have failed.
            runs[kind].append(measure(command, environment))
    return [
        compared("start with own data, against the last release", "program", {kind: [it.wall for it in each] for kind, each in runs.items()}, target=1.05),
        compared("the same, CPU time", "program", {kind: [it.cpu for it in each] for kind, each in runs.items()}, target=1.05),
    ]
