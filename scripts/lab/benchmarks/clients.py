"""The row `clients` of scripts/benchmark: runs slow_disks.py, and packs the program for the machines of client_events.py."""

import argparse
import os
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from benchmarks.lab import Lab
from benchmarks.rows import Row
from support import JAR, SCRIPTS, run


def clients(lab: Lab, options: argparse.Namespace) -> list[Row]:
    packages = lab.work / "packages"
    os.environ.update(DEPLOY_PACKAGES=str(packages), PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}")
    run(SCRIPTS / "package", JAR, packages)
    run(SCRIPTS / "deploy", "bundle", packages / "bundle.tar.gz", "--packages", packages, "--java", "none")
    from benchmarks.client_events import Events  # noqa: PLC0415 (its import looks for the packages)

    with ThreadPoolExecutor(1) as thread:  # only that thread enters the network of the processes
        rows = thread.submit(slow_disks, lab.work).result()
    return rows + told(Events(lab, options.megabytes).measure())


def slow_disks(work: Path) -> list[Row]:
    from benchmarks.slow_disks import SlowDisks  # noqa: PLC0415 (its import requires the tools for machines)
    from emulators.proxy_processes import ProxyProcesses  # noqa: PLC0415

    with ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=work)))
        return told(SlowDisks(ProxyProcesses(directory, stack)).measure())


def told(measured: Iterator[Row]) -> list[Row]:
    rows = []
    for row in measured:
        print(row, file=sys.stderr)
        rows.append(row)
    return rows
