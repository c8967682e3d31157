"""The row `clients` of scripts/benchmark: packs the program for the machines of client_events.py."""

import argparse
import os
import sys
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

    events = Events(lab, options.megabytes)
    rows = []
    for row in events.measure():
        print(row, file=sys.stderr)
        rows.append(row)
    return rows
