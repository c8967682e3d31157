"""The rows `release` and `release-backup` of scripts/benchmark: this jar beside that of the last release, each with its own launcher."""

import argparse
import shutil
import subprocess
from contextlib import ExitStack

from benchmarks import changes
from benchmarks.lab import Lab
from benchmarks.rows import Row, Run, compared, measure
from support import JAR, LAUNCHER
from tools import releases


def release(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Alternates the two in one-shot mode, and runs them at the same time in periodic mode."""
    released = {"reference": releases.last().built()}
    instances = lab.group(3)
    lab.etcds(instances)
    launchers = {kind: home / "scripts/etcd-aws" for kind, home in released.items()} | {"program": LAUNCHER}
    jars = {kind: home / "target/etcd-aws.jar" for kind, home in released.items()} | {"program": JAR}
    settings = {
        kind: {"JVM_JAR": str(jar), "JVM_ARCHIVE": f"{lab.work}/{kind}-archive", "ETCD_AWS_PEERS_FILE_PATH": f"{lab.work}/etcd-peers-{kind}"}
        for kind, jar in jars.items()
    }
    environments = {kind: lab.environment(instances[0], **settings[kind]) for kind in launchers}
    runs: dict[str, list[Run]] = {"reference": [], "program": []}
    for kind, launcher in launchers.items():
        subprocess.run([launcher, "--launcher-archive"], check=True, env=environments[kind])
    for _ in range(options.repetitions):
        for kind, each in runs.items():
            lab.forget_last_start()
            each.append(measure([str(launchers[kind]), "--once"], environments[kind]))
    with ExitStack() as stack:
        quick = {"ETCD_AWS_RECONCILE_INTERVAL": "100ms", "ETCD_AWS_AWS_SCAN_MAX_AGE": "1ms"}
        programs = {
            kind: stack.enter_context(lab.program(instances[0], launcher, port, **quick, **settings[kind]))
            for port, (kind, launcher) in enumerate(launchers.items(), 2400)
        }
        for program in programs.values():
            program.await_rounds(200, 600, 5)
        cpu = {kind: [1000 * program.cpu() / program.rounds()[0]] for kind, program in programs.items()}
        memory = {kind: [program.resident()] for kind, program in programs.items()}
    return [
        compared("one-shot, wall time", "program", {kind: [run.wall for run in each] for kind, each in runs.items()}),
        compared("one-shot, memory", "program", {kind: [run.resident for run in each] for kind, each in runs.items()}, "MB"),
        compared("periodic mode, CPU time per round", "program", cpu, "ms"),
        compared("periodic mode, memory", "program", memory, "MB"),
    ]


def release_backup(lab: Lab, options: argparse.Namespace) -> list[Row]:
    """Alternates the two in recording a workload, and in restoring it. Both use today's launcher."""
    old = releases.last().built() / "target/etcd-aws.jar"
    jars = {"reference": old, "program": JAR}
    recording: dict[str, list[float]] = {kind: [] for kind in jars}
    restoring: dict[str, list[float]] = {kind: [] for kind in jars}
    for _ in range(options.repetitions):
        for kind, jar in jars.items():
            (node,) = lab.group(1)
            run = changes.Run(lab, node, options.revisions)
            run.settings |= {"JVM_JAR": str(jar), "JVM_ARCHIVE": str(lab.archive(jar))}
            recording[kind].append(run.record(recording=True).cpu_seconds)
            restoring[kind].append(run.restore()[0])
            shutil.rmtree(run.home)
    return [compared("recording, CPU time", "program", recording), compared("restore, until the first write", "program", restoring)]
