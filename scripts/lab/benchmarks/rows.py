"""Measures processes, and turns measurements into the rows of the table."""

import os
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from statistics import median


@dataclass
class Row:
    """One line of the table. Lower values are better. A line without a target only measures a figure."""

    what: str
    reached: float
    unit: str
    detail: str
    target: float | None = None

    @property
    def holds(self) -> bool:
        return self.target is None or self.reached <= self.target


@dataclass
class Run:
    """The time (seconds), the peak resident memory (MB) and the output of a process."""

    wall: float
    cpu: float
    resident: float
    output: str


def measure(command: list[str], environment: dict[str, str]) -> Run:
    start = time.perf_counter()
    with tempfile.TemporaryFile() as said:
        process = subprocess.Popen(command, env=environment, stdout=said, stderr=said)
        _, status, usage = os.wait4(process.pid, 0)
        wall = time.perf_counter() - start
        process.returncode = os.waitstatus_to_exitcode(status)
        said.seek(0)
        output = said.read().decode(errors="replace")
    if process.returncode:
        sys.exit(f"{command} ended with {process.returncode}:\n{output}")
    return Run(wall, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, output)


def spread(values: list[float]) -> str:
    return f"{median(values):.2f} ({min(values):.2f}–{max(values):.2f})"


def compared(what: str, kind: str, values: dict[str, list[float]], unit: str = "s", target: float | None = None) -> Row:
    ours, reference = values[kind], values["reference"]
    return Row(what, median(ours) / median(reference), "of reference", f"{spread(ours)} {unit}; reference {spread(reference)} {unit}", target)
